import ClusterConnection
import Foundation
import Testing

/// Which cluster a command reaches without `--kubeconfig`.
@Suite final class ClusterChoiceTests {
    private let home = NSTemporaryDirectory() + "keelson-choice-" + UUID().uuidString
    private var directory: String { home + "/.keelson/server" }

    init() throws {
        for folder in ["/.kube", "/.keelson/server"] {
            try FileManager.default.createDirectory(
                atPath: home + folder, withIntermediateDirectories: true)
        }
        try write(Self.file("keelson", "https://local"), to: ".keelson/server/kubeconfig")
    }

    deinit { try? FileManager.default.removeItem(atPath: home) }

    private static func file(_ context: String, _ server: String) -> String {
        """
        current-context: \(context)
        clusters: [{name: keelson, cluster: {server: "\(server)"}}]
        contexts:
        - {name: \(context), context: {cluster: keelson}}

        """
    }

    private func write(_ text: String, to name: String) throws {
        try text.write(toFile: home + "/" + name, atomically: true, encoding: .utf8)
    }

    private func reached(context: String? = nil, files: String = "") throws -> String {
        var overrides = Kubeconfig.Overrides()
        overrides.context = context
        return try Kubeconfig.load(
            nil, inCluster: .last, context: context,
            environment: ["HOME": home, "KUBECONFIG": files]
        )
        .access(overrides, readFile: Kubeconfig.read).server
    }

    @Test func `a server's own file serves where nothing is selected, also after it has stopped`()
        throws
    {
        #expect(try reached() == "https://local")
        try write("contexts: []", to: ".kube/config")
        try write(Kubeconfig.stoppedMark, to: ".keelson/server/server.lock")
        #expect(try reached() == "https://local")
    }

    @Test func `the current context counts beside a server that up has selected before`() throws {
        let added = """
            - name: keelson-local
              context:
                extensions:
                - {name: keelson.dev/up, extension: {directory: "\(directory)", machine: any}}
                - {name: keelson.dev/selected, extension: {}}
            """
        try write(Self.file("prod", "https://prod") + added, to: ".kube/config")
        #expect(try reached() == "https://prod")
    }

    @Test func `beside a server that was never selected, a command refuses and names both`() throws
    {
        try write(Self.file("prod", "https://prod"), to: ".kube/config")
        let refusal = #expect(throws: Kubeconfig.UnclearChoice.self) { try self.reached() }
        #expect(
            refusal?.description.contains("\"prod\"") == true
                && refusal?.description.contains(directory) == true)
        #expect(try reached(context: "prod") == "https://prod")
        #expect(try reached(context: "keelson") == "https://local")
        try write(Kubeconfig.stoppedMark, to: ".keelson/server/server.lock")
        #expect(try reached() == "https://prod")
    }

    @Test func `a copy of the server's file is no second cluster`() throws {
        try write(Self.file("mine", "https://local"), to: ".kube/config")
        #expect(try reached() == "https://local")
    }

    @Test func `a current context that is gone leads to no other cluster`() throws {
        try write("current-context: test", to: ".kube/config")
        try write(Kubeconfig.stoppedMark, to: ".keelson/server/server.lock")
        let failure = #expect(throws: Kubeconfig.Failure.self) { try self.reached() }
        #expect(failure?.description == "context \"test\" does not exist")
    }

    @Test func `a context whose cluster an earlier file hides is refused`() throws {
        try write(Self.file("second", "https://second"), to: "second")
        let files = directory + "/kubeconfig:" + home + "/second"
        #expect(try reached(files: files) == "https://local")
        #expect(throws: Kubeconfig.UnclearChoice.self) {
            try self.reached(context: "second", files: files)
        }
    }
}
