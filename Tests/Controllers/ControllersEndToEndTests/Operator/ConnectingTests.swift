import Foundation
import TestSupport
import TestThreads
import Testing

@testable import EndToEndSupport

/// The client that the command line and the library share.
@Suite(.ownThreads) struct ConnectingTests {
    private func write(_ text: String, to path: String) throws {
        try text.write(toFile: path, atomically: true, encoding: .utf8)
    }

    private func kubeconfig(_ scratch: Scratch, cluster: String, user: String = "") throws -> String
    {
        try write(
            """
            current-context: a
            clusters: [{name: a, cluster: {\(cluster)}}]
            users: [{name: a, user: {\(user)}}]
            contexts: [{name: a, context: {cluster: a, user: a}}]
            """, to: scratch.path + "/config")
        return scratch.path + "/config"
    }

    @Test func `a plugin's rejected token is replaced`() throws {
        let plane = try ControlPlane()
        let script = plane.scratch.path + "/plugin"
        try write(
            """
            if rm "$0.ran" 2> /dev/null; then token=\(ControlPlane.token); else touch "$0.ran"; fi
            echo '{"kind": "ExecCredential", "apiVersion": "client.authentication.k8s.io/v1beta1",
                "status": {"token": "'${token:-old}'"}}'
            """, to: script)
        let config = try kubeconfig(
            plane.scratch,
            cluster:
                "server: '\(plane.address)', certificate-authority: \(plane.certificateAuthority)",
            user: "exec: {apiVersion: client.authentication.k8s.io/v1beta1, command: sh,"
                + " args: [\(script)]}")
        let answer = try plane.shell("keelson --kubeconfig \(config) get namespace default -o name")
        #expect(answer.output == "namespace/default\n")
        let process = try WebsiteStory(scratch: plane.scratch, kubeconfig: config).start()
        defer { process.end() }
        try eventually("the operator's CRD") { try plane("get", "crd", "websites.example.org") }
    }

    @Test func `a certificate of another CA grants nothing, and does not hinder a token`() throws {
        let plane = try ControlPlane()
        let answer = try plane.shell(
            """
            openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -keyout key \
                -out crt -subj /O=system:masters/CN=admin 2> /dev/null
            options='--cert crt --key key --output /dev/null --write-out %{http_code},'
            api GET /api/v1/secrets $options
            curl --silent --cacert \(plane.certificateAuthority) $options \(plane.address)/api/v1/secrets
            """)
        #expect(["200,401,", "200,403,"].contains(answer.output), "\(answer.output)")
    }

    @Test func `both clients wait after a 429 and follow a redirect`() throws {
        let scratch = try Scratch()
        let server = try ChildProcess([
            "/usr/bin/python3", "-uc",
            """
            import http.server, itertools
            count = itertools.count()
            class Handler(http.server.BaseHTTPRequestHandler):
                def do_GET(self):
                    status = 400 if self.path == "/moved" else (429, 307)[next(count) % 2]
                    body = b'{"kind":"Status","status":"Failure","code":%d,"message":"got %d"}'
                    self.send_response(status)
                    self.send_header("Retry-After", "1")
                    self.send_header("Location", "/moved")
                    self.end_headers()
                    self.wfile.write(body % (status, status))
            server = http.server.HTTPServer(("127.0.0.1", 0), Handler)
            print(server.server_port)
            server.serve_forever()
            """,
        ])
        defer { server.end() }
        let port = try server.listen(for: "the port") { $0.hasSuffix("\n") }.dropLast()
        let config = try kubeconfig(scratch, cluster: "server: 'http://127.0.0.1:\(port)'")
        for command in [
            [Programs.keelson, "get", "pod", "a"],
            [BuiltPrograms.besideTests("websites"), "--health-address", "none"],
        ] {
            let answer = try ChildProcess.run(command, variables: ["KUBECONFIG": config])
            #expect(answer.exitCode == 1 && answer.errors.contains("got 400"), "\(answer.errors)")
        }
    }
}
