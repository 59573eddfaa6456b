import Foundation
import TestThreads
import Testing

@testable import EndToEndSupport

/// `keelson apply --prune` where somebody steps in between.
@Suite(.ownThreads) struct PruneTests {
    /// A server that lists an object which has been replaced by the time that it is deleted. Says
    /// its port first.
    private static let server = """
        import http.server, json

        class Site(http.server.BaseHTTPRequestHandler):
            def answer(self, status, body):
                text = json.dumps(body).encode()
                self.send_response(status)
                self.send_header('Content-Length', str(len(text)))
                self.end_headers()
                self.wfile.write(text)

            def body(self):
                return json.loads(self.rfile.read(int(self.headers['Content-Length'])))

            def do_GET(self):
                if 'limit=' not in self.path:
                    return self.answer(404, {})
                if 'persistentvolumeclaims' in self.path:
                    return self.answer(200, {'metadata': {'resourceVersion': '1'}, 'items': []})
                metadata = {'name': 'old', 'namespace': 'default', 'uid': 'first',
                            'managedFields': [{'manager': 'kubectl', 'operation': 'Apply'}]}
                self.answer(200, {'metadata': {}, 'items': [{'metadata': metadata}]})

            def do_POST(self):
                self.answer(201, self.body())

            def do_DELETE(self):
                if self.body().get('preconditions', {}).get('uid', 'second') == 'second':
                    return self.answer(200, {})
                self.answer(409, {'kind': 'Status', 'status': 'Failure', 'reason': 'Conflict',
                                  'code': 409, 'message': 'Precondition failed'})

            def log_message(self, *arguments):
                pass

        server = http.server.HTTPServer(('127.0.0.1', 0), Site)
        print(server.server_port, flush=True)
        server.serve_forever()
        """

    @Test func `what has taken the place of an object to be pruned stays`() throws {
        let server = try ChildProcess(["/usr/bin/python3", "-c", Self.server])
        defer { server.end() }
        let port = try server.listen(for: "port") { $0.hasSuffix("\n") }
            .trimmingCharacters(in: .newlines)
        let answer = try ChildProcess.run(
            [
                Programs.keelson, "apply", "--server=http://127.0.0.1:\(port)", "--filename=-",
                "--prune", "--all", "--prune-allowlist=core/v1/ConfigMap",
            ], variables: ["KUBECONFIG": "/none"],
            input: "{apiVersion: v1, kind: ConfigMap, metadata: {name: kept}}")
        #expect(answer.output == "configmap/kept created\n")
        #expect(answer.errors == "Error from server (Conflict): Precondition failed\n")
        #expect(answer.exitCode == 1)
    }
}
