import Foundation
import TestThreads
import Testing

@testable import EndToEndSupport

/// Pods of other nodes, reached through any server.
@Suite(.ownThreads) struct ElsewhereTests {
    private static let manifest = """
        apiVersion: v1
        kind: Pod
        metadata: {name: far}
        spec:
          nodeName: m1
          terminationGracePeriodSeconds: 0
          restartPolicy: Never
          containers:
          - name: c
            image: host
            command:
            - sh
            - -c
            - |
              echo before
              until [ -e SCRATCH/go ]; do sleep 0.05; done
              echo after
          - name: web
            image: host
            command: [python3, -m, http.server, --bind, $(POD_IP), "8080"]
            workingDir: SCRATCH
            env: [{name: POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}]
            readinessProbe: {httpGet: {port: 8080}, periodSeconds: 1}
        """

    @Test func `any server leads to any pod`() throws {
        let planes = try ControlPlane.three(roles: nil)
        let pods = planes.map(PodProcesses.init(of:))
        defer { for node in pods { node.end() } }
        let (plane, other) = (planes[0], planes[1])
        let folder = plane.scratch.path
        let manifest = Self.manifest.replacing("SCRATCH", with: folder)
        try plane("apply", "-f", "-", input: manifest)
        try plane("wait", "pod/far", "--for=condition=Ready", "--timeout=100s")
        #expect(pods[0].all.isEmpty && !pods[1].all.isEmpty)

        // Servers tell each other the way just after their start.
        try eventually("the way to it") { try plane("logs", "far", "-c", "c") }
        try Self.run(plane, other)
        try Self.reachPort(of: plane)

        try Self.speakEarly(to: plane)

        // A log is heard while it is written, and to its end.
        let listener = try plane.start("logs", "-f", "far", "-c", "c")
        try listener.listen(for: "what it says") { $0.contains("before\n") }
        try Data().write(to: URL(filePath: folder + "/go"))
        #expect(try listener.finish().output == "before\nafter\n")

        // Who may not ask here may not ask there.
        let path = "/api/v1/namespaces/default/pods/far/log?container=c"
        let stranger = try ChildProcess.run([
            "/usr/bin/curl", "--silent", "--cacert", plane.certificateAuthority, "-H",
            "Authorization: Bearer " + ControlPlane.strangersToken, plane.address + path,
        ])
        #expect(stranger.output.contains("\"code\":403"), "\(stranger.output)")

        // Who is stopped does not wait for those whom it leads elsewhere.
        let reader = try planes[2].start("logs", "-f", "far", "-c", "web")
        try reader.listen(for: "the page that was read") { $0.contains("GET / ") }
        try planes[2].stop()
        _ = try reader.finish()
        // It may have led the store.
        try eventually("the others to answer") { try plane("get", "pod", "far") }
        try plane("delete", "pod", "far")
        try eventually("all processes to end") { pods.allSatisfy(\.all.isEmpty) ? true : nil }
    }

    /// Commands give the same whichever server is asked.
    private static func run(_ plane: ControlPlane, _ other: ControlPlane) throws {
        let lines = [
            "kubectl exec far -c c -- sh -c 'echo out; echo err >&2; exit 7' 2>/dev/null",
            "kubectl exec far -c c -- sh -c 'echo out; echo err >&2; exit 7' >/dev/null",
            "head -c 3000000 /dev/zero | kubectl exec -i far -c c -- cksum",
            "kubectl exec far -c c -- nonsense",
            "kubectl logs far -c nobody",
            "kubectl logs far -c c --previous",
            "kubectl logs far -c c --timestamps",
            "'\(Programs.keelson)' exec far -c c -- sh -c 'echo hi; exit 3'",
            "'\(Programs.keelson)' logs far -c c",
        ]
        for line in lines {
            let (here, there) = (try other.shell(line), try plane.shell(line))
            #expect(there.output == here.output && !there.output.isEmpty, "\(line)")
            #expect(there.exitCode == here.exitCode, "\(line)")
        }
    }

    /// A client that says something before it knows that it may.
    private static func speakEarly(to plane: ControlPlane) throws {
        let script = """
            import socket, ssl, sys
            trust = ssl.create_default_context(cafile=sys.argv[1])
            plain = socket.create_connection(('127.0.0.1', int(sys.argv[2])), 100)
            server = trust.wrap_socket(plain, server_hostname='127.0.0.1')
            path = '/api/v1/namespaces/default/pods/far/exec'
            head = ['GET ' + path + '?container=c&command=cat&stdin=1&stdout=1 HTTP/1.1',
                'Host: a', 'Authorization: Bearer ' + sys.argv[3], 'Connection: Upgrade',
                'Upgrade: websocket', 'Sec-WebSocket-Version: 13',
                'Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==',
                'Sec-WebSocket-Protocol: v5.channel.k8s.io', '', '']
            # On channel 0 "early", and that this is all.
            words = bytes([0x82, 0x86, 0, 0, 0, 0, 0]) + b'early'
            words += bytes([0x82, 0x82, 0, 0, 0, 0, 255, 0])
            server.sendall('\\r\\n'.join(head).encode() + words)
            heard = b''
            while b'Success' not in heard:
                heard += server.recv(1000) or sys.exit(str(heard))
            print(b'\\x01early' in heard)
            """
        let answer = try ChildProcess.run([
            "/usr/bin/python3", "-c", script, plane.certificateAuthority, "\(plane.apiPort)",
            ControlPlane.token,
        ])
        #expect(answer.output == "True\n", "\(answer)")
    }

    private static func reachPort(of plane: ControlPlane) throws {
        let forward = try plane.start("port-forward", "pod/far", ":8080")
        let said = try forward.listen(for: "the port") { $0.contains(" -> 8080\n") }
        let port = try #require(said.firstMatch(of: #/127\.0\.0\.1:(\d+) ->/#)?.1)
        let page = try plane.shell("curl --silent --max-time 100 http://127.0.0.1:\(port)/")
        #expect(page.output.contains("Directory listing"), "\(page)")
        forward.end()
    }
}
