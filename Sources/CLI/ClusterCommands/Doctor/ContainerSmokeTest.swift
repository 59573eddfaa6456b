internal import ClusterAccess
internal import ClusterPlanning
internal import CommandSupport
internal import Containerd
internal import FoundationEssentials
internal import HostSystem
internal import Objects
internal import Primitives
internal import ResourceModel

/// Starts a container on this machine's node, and reaches it through a Service: from the machine
/// by its address, and in the pod network also from the container by its name.
struct ContainerSmokeTest {
    private static let startTimeout: Duration = .seconds(300)
    private static let reachTimeout: Duration = .seconds(45)
    /// A pod that has waited this long for a reason that it names will not start.
    private static let troubleTimeout: Duration = .seconds(15)
    private static let jobs: String = TestPod.jobs
    private static let core: String = TestPod.core

    private let session: Session
    private let node: JSON
    private let name: String = "keelson-doctor-" + UUID().uuidString.prefix(8).lowercased()

    init(_ session: Session, node: JSON) {
        self.session = session
        self.node = node
    }

    /// - Returns: the problems.
    func run() -> [String] {
        defer { remove() }
        do {
            let test = TestPod(
                name: name, node: Node(node),
                programFiles: SmokeTestServer.files(of: LocalNode.program),
                image: PauseImage.name, port: SmokeTestServer.port)
            let arguments: [String] =
                [SmokeTestServer.verb, name, "$(POD_IP)"]
                + (test.runsImages ? [name + ".kube-system.svc"] : [])
            let owner: JSON = try create(test.job(arguments: arguments), in: Self.jobs)
            let service: JSON = try create(test.service(of: owner), in: Self.core + "/services")
            let pod: String = try runningPod()
            let address: String = CoreV1.Service(service).spec.clusterIP
            var (outside, inside): (String?, String?) = (nil, nil)
            _ = try Interruption.wait(Self.reachTimeout) { () -> Bool? in
                outside = SmokeTestServer.failure(toReach: address, expecting: name)
                inside = test.runsImages ? try failure(inside: pod) : nil
                return outside == nil && inside == nil ? true : nil
            }
            return [
                outside.map {
                    "this machine does not reach the container at its Service \(address): \($0)"
                },
                inside.map { "the container does not reach its own Service by name: \($0)" },
            ].compactMap { $0 }
        } catch {
            return [String(session.text(error).trimmingPrefix("error: "))]
        }
    }

    private func runningPod() throws -> String {
        var trouble: String = "no pod was created; see: keelson events -n kube-system"
        var troubledSince: ContinuousClock.Instant?
        let found: String?? = try Interruption.wait(Self.startTimeout) { () -> String?? in
            guard let pod = try list("pods", "labelSelector", "app=" + name).first.map(Pod.init)
            else {
                return nil
            }
            if pod.phase == .running { return .some(pod.name) }
            let warning: String? = try list(
                "events", "fieldSelector", "involvedObject.name=" + pod.name
            )
            .map(CoreV1.Event.init).last { $0.type == "Warning" }?.message
            let reason: String? =
                warning
                ?? pod.status.containerStatuses.compactMap { $0.state.waiting?.message }.first {
                    !$0.isEmpty
                }
            trouble =
                reason ?? "its pod is still \(pod.phase.rawValue)"
            if pod.phase == .failed {
                trouble += ((try? lastLine(of: pod.name)) ?? nil).map { ": " + $0 } ?? ""
                return .some(nil)
            }
            // A node that has just started passes through these, slowly on a slow machine.
            let isStarting: Bool = ["network is not ready", "is unavailable"].contains(
                where: trouble.contains)
            troubledSince = reason == nil || isStarting ? nil : troubledSince ?? .now
            return troubledSince.map { $0 + Self.troubleTimeout < .now } == true ? .some(nil) : nil
        }
        guard let pod = found ?? nil else {
            throw CommandFailure("the container does not start: \(trouble)")
        }
        return pod
    }

    private func failure(inside pod: String) throws -> String? {
        let line: String = try lastLine(of: pod) ?? "its first lookup or connection has no response"
        return line == SmokeTestServer.success ? nil : line
    }

    private func lastLine(of pod: String) throws -> String? {
        let log: Bytes = try Interruption.retrying {
            try session.client.bytes(
                ClusterClient.Request("GET", "\(Self.core)/pods/\(pod)/log"))
        }
        return String(decoding: log, as: UTF8.self).split(separator: "\n").last.map(String.init)
    }

    /// What is not deleted here expires with the Job.
    private func remove() {
        _ = try? send("DELETE", "\(Self.core)/services/\(name)")
        _ = try? send(
            "DELETE", "\(Self.jobs)/\(name)",
            MetaV1.DeleteOptions.with { $0.propagationPolicy = "Background" }.json)
        _ = try? Interruption.wait(.seconds(10)) {
            try list("pods", "labelSelector", "app=" + name).isEmpty ? true : nil
        }
    }

    private func list(_ resource: String, _ key: String, _ selector: String) throws -> [JSON] {
        var request: ClusterClient.Request = ClusterClient.Request(
            "GET", "\(Self.core)/\(resource)")
        request.query = [(key, selector)]
        return try Interruption.retrying { try session.client.json(request) }["items"].arrayValue
            ?? []
    }

    private func create(_ object: JSON, in path: String) throws -> JSON {
        try Interruption.retrying {
            do {
                return try send("POST", path, object)
            } catch {
                // Only the response may have been lost.
                guard let created = try? send("GET", "\(path)/\(name)") else { throw error }
                return created
            }
        }
    }

    private func send(_ method: String, _ path: String, _ body: JSON? = nil) throws -> JSON {
        var request: ClusterClient.Request = ClusterClient.Request(method, path)
        request.body = body?.encoded
        return try session.client.json(request)
    }
}
