import Containerd
import Foundation
import ResourceModel
import TestSupport

/// A server with `--runtime containerd` in a network namespace that has no route out. In it a
/// registry on loopback mirrors docker.io, with `busybox` to begin with.
final class ContainerCluster {
    static let isPossible = ContainerdHost.obstacle() == nil
    static let mirror = "127.0.0.1:5000"
    static let kubectl = BuiltPrograms.tools + "/kubectl/bin/kubectl"

    let directory = NSTemporaryDirectory() + "keelson-ct-" + UUID().uuidString.prefix(8)
    var data: String { directory + "/data" }
    var serverLog: String { Shell.read(directory + "/server.log") }
    /// Further flags of the server.
    var flags: [String] = []
    /// Keeps the namespace alive.
    private var holder: pid_t = 0
    private var helpers: [pid_t] = []
    private var server: pid_t?

    /// Runs a test, and removes all that it started.
    /// - Parameter prepare: runs before the server starts.
    static func run(
        prepare: (ContainerCluster) throws -> Void = { _ in },
        _ body: (ContainerCluster) throws -> Void
    ) async throws {
        let cluster = ContainerCluster()
        var failure: (any Error)?
        do {
            try cluster.setUp()
            try prepare(cluster)
            try cluster.startServer()
            try body(cluster)
        } catch {
            let events = try? cluster.attempt("get", "events", "--field-selector=type=Warning").text
            failure = Failure(
                description: "\(error)\n\(events ?? "")\n\(cluster.serverLog.suffix(2_000))")
        }
        try await cluster.tearDown()
        if let failure { throw failure }
    }

    private func setUp() throws {
        try FileManager.default.createDirectory(
            atPath: data + "/node/cni", withIntermediateDirectories: true)
        holder = try Shell.start(["unshare", "--net", "sleep", "3600"], output: "/dev/null")
        helpers.append(holder)
        try until("the network namespace") { Shell.read("/proc/\(holder)/comm") == "sleep\n" }
        try Shell.run(inside("ip", "link", "set", "lo", "up"))
        try write(
            """
            {"cniVersion": "1.0.0", "name": "keelson", "plugins": [
              {"type": "bridge", "bridge": "kbr0", "isGateway": true, "hairpinMode": true,
               "ipam": {"type": "host-local", "dataDir": "\(data)/node/ipam",
                        "ranges": [[{"subnet": "10.244.0.0/24"}]], "routes": [{"dst": "0.0.0.0/0"}]}},
              {"type": "portmap", "capabilities": {"portMappings": true}}]}
            """, to: "data/node/cni/10-keelson.conflist")
        try startRegistry(port: 5_000)
        try push(try busybox(), as: "busybox:latest")
    }

    private func tearDown() async throws {
        stopServer(SIGTERM)
        defer {
            for helper in helpers.reversed() {
                kill(helper, SIGKILL)
                Shell.wait(helper)
            }
        }
        // Purging would start a containerd outside the namespace.
        if FileManager.default.fileExists(atPath: data + "/node/containerd.toml"),
            containerd() == nil
        {
            try startServer()
            stopServer(SIGTERM)
        }
        try await ContainerdHost.purge(nodeDirectory: data + "/node")
        let left = Shell.read("/proc/self/mountinfo").split(separator: "\n").filter {
            $0.contains(directory)
        }
        guard left.isEmpty, containerd() == nil else {
            throw Failure(description: "purge left \(left)")
        }
        try FileManager.default.removeItem(atPath: directory)
    }

    /// A command, as it runs in the cluster's network namespace.
    func inside(_ words: String...) -> [String] {
        ["nsenter", "--net=/proc/\(holder)/ns/net"] + words
    }

    /// Starts a program in the namespace that ends with the cluster.
    func background(_ words: [String], log: String) throws {
        helpers.append(try Shell.start(inside() + words, output: directory + "/" + log))
    }

    func write(_ text: String, to name: String) throws {
        try text.write(toFile: directory + "/" + name, atomically: false, encoding: .utf8)
    }

    func startServer() throws {
        let before = serverLog.utf8.count
        server = try Shell.start(
            inside(
                BuiltPrograms.keelson, "server", "--data-dir", data, "--node-name", "node",
                "--runtime",
                "containerd", "--registry-mirror", "docker.io=http://\(Self.mirror)") + flags,
            output: directory + "/server.log")
        try until("the server") {
            String(decoding: serverLog.utf8.dropFirst(before), as: UTF8.self)
                .contains("ready to serve client requests")
        }
        try until("containerd") { try keelson("image", "list", "--data-dir", data).code == 0 }
    }

    func stopServer(_ signal: Int32) {
        guard let server = server.take() else { return }
        kill(server, signal)
        Shell.wait(server)
    }

    /// The process of the node's containerd.
    func containerd() -> pid_t? {
        ((try? FileManager.default.contentsOfDirectory(atPath: "/proc")) ?? []).compactMap {
            pid_t($0)
        }
        .first { Shell.read("/proc/\($0)/cmdline").hasSuffix("\(data)/node/containerd.toml\0") }
    }

    func keelson(_ words: String...) throws -> Shell.Result {
        try Shell.attempt(inside(BuiltPrograms.keelson) + words)
    }

    var kubectlCommand: [String] {
        [Self.kubectl, "--kubeconfig", data + "/kubeconfig", "--cache-dir", directory + "/cache"]
    }

    /// Runs kubectl.
    func attempt(_ words: String..., input: String = "") throws -> Shell.Result {
        try Shell.attempt(inside() + kubectlCommand + words, input: input)
    }

    /// The output of a kubectl that must succeed.
    @discardableResult
    func kubectl(_ words: String..., input: String = "") throws -> String {
        try Shell.run(inside() + kubectlCommand + words, input: input)
    }

    func apply(_ manifests: String...) throws {
        try kubectl(
            "apply", "--validate=false", "-f", "-", input: manifests.joined(separator: "\n---\n"))
    }

    /// Waits until a pod is as wanted, and returns its status.
    @discardableResult
    func status(of pod: String, until holds: (JSON) -> Bool) throws -> JSON {
        var last = ""
        return try eventually("pod \(pod): \(last.suffix(900))") {
            last = try keelson(
                "get", "pod", pod, "-o", "json", "--kubeconfig", data + "/kubeconfig"
            ).text
            let status = (try? JSON(parsing: Array(last.utf8)))["status"]
            last = String(decoding: status?.encoded ?? [], as: UTF8.self)
            return status.flatMap { holds($0) ? $0 : nil }
        }
    }

    @discardableResult
    func ready(_ pod: String) throws -> JSON { try status(of: pod, until: \.isReady) }

    /// The log of a pod that must run to its end.
    func output(of pod: String) throws -> String {
        try status(of: pod) { $0["phase"] == "Succeeded" || $0["phase"] == "Failed" }
        return try kubectl("logs", pod)
    }

    /// The message of a pod's first container, once that waits for this reason.
    func waiting(_ pod: String, _ reason: String) throws -> String {
        try status(of: pod) { $0.first["state"]["waiting"]["reason"].stringValue == reason }
            .first["state"]["waiting"]["message"].stringValue ?? ""
    }

    /// The body behind a URL; nil if there is none.
    func fetch(_ url: String) throws -> String? {
        let result = try Shell.attempt(inside("curl", "-fsS", "--max-time", "20", url))
        return result.code == 0 ? result.text : nil
    }
}

extension JSON {
    /// Of a pod's status.
    var isReady: Bool {
        (self["conditions"].arrayValue ?? []).contains {
            $0["type"] == "Ready" && $0["status"] == "True"
        }
    }

    /// The status of a pod's first container.
    var first: JSON? { self["containerStatuses"][0] }
}

/// A pod with one container, in YAML's flow style. It is not restarted unless `spec` says so.
func pod(_ name: String, _ container: String, spec: String = "restartPolicy: Never") -> String {
    """
    {apiVersion: v1, kind: Pod, metadata: {name: \(name)}, spec: {terminationGracePeriodSeconds: 1,
     \(spec), containers: [{name: main, \(container)}]}}
    """.replacing(#/\A\{/#, with: "# \(name)\n{")
}

/// The fields of a container that runs a shell script.
func script(_ text: String, image: String = "busybox") -> String {
    let quoted = String(decoding: JSON.string(text).encoded, as: UTF8.self)
    return "image: \(image), command: [sh, -c, \(quoted)]"
}
