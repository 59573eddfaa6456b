import ClusterConnection
import Foundation
import HTTPClient
import Primitives
import ResourceModel
import TestSupport
import TestThreads
import Testing

@Suite(.ownThreads) final class CredentialTests {
    private let directory = NSTemporaryDirectory() + "keelson-credentials-" + UUID().uuidString
    private static let version = "client.authentication.k8s.io/v1"
    private static let exec = "exec: {apiVersion: \(version), interactiveMode: Never, "

    init() throws {
        try FileManager.default.createDirectory(
            atPath: directory + "/.kube", withIntermediateDirectories: true)
    }

    deinit { try? FileManager.default.removeItem(atPath: directory) }

    private func write(_ text: String, to name: String) throws {
        try text.write(toFile: directory + "/" + name, atomically: true, encoding: .utf8)
    }

    private func endpoint(user: String, server: String = "https://s") throws -> ClusterEndpoint {
        try write(
            """
            current-context: a
            clusters: [{name: a, cluster: {server: "\(server)"}}]
            users: [{name: a, user: {\(user)}}]
            contexts: [{name: a, context: {cluster: a, user: a}}]
            """, to: "config")
        return try Kubeconfig.load(directory + "/config", inCluster: .never)
            .access(readFile: Kubeconfig.read)
    }

    /// Its token counts its runs.
    private func plugin(status: String = "") throws -> ClusterEndpoint {
        try Spawning.writeExecutable(
            """
            #!/bin/sh
            echo "$KUBERNETES_EXEC_INFO" >> "$0.runs"
            printf '{"kind": "ExecCredential", "apiVersion": "\(Self.version)",
              "status": {\(status) "token": "%s"}}' "$1$NAME$(wc -l < "$0.runs")"
            """, to: directory + "/plugin")
        return try endpoint(
            user: Self.exec
                + "command: ./plugin, args: [a], env: [{name: NAME, value: b}],"
                + " provideClusterInfo: true}")
    }

    /// The Authorization header of each attempt at a server that always responds 401.
    private func rejected(_ endpoint: ClusterEndpoint, between: () throws -> Void = {}) throws
        -> [String]
    {
        var attempts = RequestAttempts(HTTPRequest("GET", "https://s/"), to: endpoint)
        var sent: [String] = []
        repeat {
            sent += attempts.next(try endpoint.credentials?.current()).request.headers.map(\.value)
            try between()
        } while try attempts.delay(afterStatus: 401, header: { _ in nil }) != nil
        return sent
    }

    @Test func `a plugin runs once, and again after a 401`() throws {
        let endpoint = try plugin()
        #expect(try endpoint.credentials?.current().token == "ab1")
        #expect(try rejected(endpoint) == ["Bearer ab1", "Bearer ab2"])
        let runs = try String(contentsOfFile: directory + "/plugin.runs", encoding: .utf8)
        let info = try JSON(parsing: String(runs.prefix { $0 != "\n" }))
        #expect(info["spec"] == ["interactive": false, "cluster": ["server": "https://s"]])
    }

    @Test func `an expired credential is replaced`() throws {
        let endpoint = try plugin(status: #""expirationTimestamp": "2001-01-01T00:00:00Z","#)
        #expect(
            try (1...2).map { _ in try endpoint.credentials?.current().token } == ["ab1", "ab2"])
    }

    @Test(arguments: [
        ("command: no-such-plugin, installHint: get it", "not found\n\nget it"),
        ("command: sh, args: [-c, exit 3]", "failed with exit code 3"),
        ("command: echo, args: [secret]", "did not print an ExecCredential in JSON"),
        ("command: 'yes'", "printed more than 1 MiB"),
    ])
    func `a plugin's failure names the cause`(entry: String, ending: String) throws {
        let endpoint = try endpoint(user: Self.exec + entry + "}")
        let failure = #expect(throws: HTTPFailure.self) { try endpoint.credentials?.current() }
        #expect(failure?.description.hasSuffix(ending) == true)
    }

    @Test func `no plugin runs beside a token, without TLS, or from a file nobody named`() throws {
        let exec = Self.exec + "command: a}"
        #expect(try endpoint(user: "token: a, " + exec).credentials == nil)
        let plain = try endpoint(user: exec, server: "http://s")
        #expect(plain.credentials == nil && plain.withholdsCredentials)
        var configuration = Kubeconfig()
        let text: Bytes = try Kubeconfig.read(directory + "/config")
        #expect(throws: Kubeconfig.Failure.self) {
            try configuration.merge(text, from: "config", allowsPlugins: false)
        }
    }

    @Test func `a token file is read again, and its last token outlives it`() throws {
        try write("one\n", to: "token")
        let endpoint = try endpoint(user: "tokenFile: token")
        let sent = try rejected(endpoint) { try write("two\n", to: "token") }
        #expect(sent == ["Bearer one", "Bearer two"])
        try FileManager.default.removeItem(atPath: directory + "/token")
        #expect(try rejected(endpoint) == ["Bearer two", "Bearer two"])
    }

    @Test func `a pod uses its service account`() throws {
        for (name, text) in ["token": "t", "ca.crt": "ca", "namespace": "shop\n"] {
            try write(text, to: name)
        }
        func load(_ rank: Kubeconfig.InCluster) throws -> Kubeconfig {
            let environment = [
                "KUBERNETES_SERVICE_HOST": "fd00::1", "KUBERNETES_SERVICE_PORT": "443",
                "HOME": directory,
            ]
            return try Kubeconfig.load(
                nil, inCluster: rank, environment: environment, serviceAccount: directory)
        }
        let endpoint = try load(.last).access(readFile: Kubeconfig.read)
        #expect(endpoint.server == "https://[fd00::1]:443" && endpoint.namespace == "shop")
        #expect(endpoint.identity.authorities == Bytes("ca".utf8))
        #expect(try endpoint.credentials?.current().token == "t")
        #expect(try load(.never).currentContext == "")
        try write("current-context: home", to: ".kube/config")
        #expect(try load(.last).currentContext == "home")
        #expect(try load(.first).currentContext == "in-cluster")
    }
}
