import Foundation
import TestThreads
import Testing

@testable import EndToEndSupport

/// `keelson logs` of several pods at once.
@Suite(.ownThreads) struct LogsTests {
    /// A server with two pods, one of which says half a line and the rest once it is told to. Says
    /// its port first.
    private static let server = """
        import http.server, json, sys, threading

        begun = threading.Event()

        class Site(http.server.BaseHTTPRequestHandler):
            def say(self, text):
                self.wfile.write(text.encode())
                self.wfile.flush()

            def do_GET(self):
                self.send_response(200)
                self.end_headers()
                if '/a/log' in self.path:
                    self.say('aa')
                    begun.set()
                    sys.stdin.readline()
                    self.say('aa\\n')
                elif '/b/log' in self.path:
                    begun.wait(60)
                    self.say('bb\\n')
                else:
                    spec = {'containers': [{'name': 'c'}]}
                    pods = [{'metadata': {'name': name, 'namespace': 'default'}, 'spec': spec}
                            for name in 'ab']
                    self.say(json.dumps({'metadata': {}, 'items': pods}))

            def log_message(self, *arguments):
                pass

        server = http.server.ThreadingHTTPServer(('127.0.0.1', 0), Site)
        print(server.server_port, flush=True)
        server.serve_forever()
        """

    @Test func `lines of several logs are not mixed`() throws {
        let server = try ChildProcess(["/usr/bin/python3", "-c", Self.server])
        defer { server.end() }
        let port = try server.listen(for: "port") { $0.hasSuffix("\n") }
            .trimmingCharacters(in: .newlines)
        let reader = try ChildProcess(
            [
                Programs.keelson, "logs", "--server=http://127.0.0.1:\(port)", "--follow",
                "--selector=app=web",
            ], variables: ["KUBECONFIG": "/none"])
        try reader.listen(for: "the second pod") { $0.contains("bb\n") }
        server.write("\n")
        let answer = try reader.finish()
        #expect(answer.output == "bb\naaaa\n")
        #expect(answer.exitCode == 0, "\(answer.errors)")
    }
}
