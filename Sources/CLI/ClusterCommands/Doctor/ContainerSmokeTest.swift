internal import ClusterAccess
internal import CommandSupport
internal import Containerd
internal import FoundationEssentials
internal import HostNetwork
internal import HostSystem
internal import Objects
internal import Primitives
internal import ResourceModel
internal import Runtimes

/// Starts a container on this machine's node, and reaches it through a Service: from the machine
/// by its address, and in the pod network also from the container by its name.
///
/// It needs no registry: the container runs this program, mounted into the built-in pause image.
/// It belongs to a Job that expires and owns the Service, so a killed client leaves nothing behind.
struct ContainerSmokeTest {
    private static let startTimeout: Duration = .seconds(300)
    private static let reachTimeout: Duration = .seconds(45)
    /// A pod that has waited this long for a reason that it names will not start.
    private static let troubleTimeout: Duration = .seconds(15)
    private static let jobs: String = "/apis/batch/v1/namespaces/kube-system/jobs"
    private static let core: String = "/api/v1/namespaces/kube-system"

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
            let owner: JSON = try create(job, in: Self.jobs)
            let service: JSON = try create(self.service(of: owner), in: Self.core + "/services")
            let pod: String = try runningPod()
            let address: String = CoreV1.Service(service).spec.clusterIP
            var (outside, inside): (String?, String?) = (nil, nil)
            _ = try Interruption.wait(Self.reachTimeout) { () -> Bool? in
                outside = SmokeTestServer.failure(toReach: address, expecting: name)
                inside = LocalNode.runsImages(node) ? try failure(inside: pod) : nil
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

    private var job: JSON {
        var container = Container.with {
            $0.name = "doctor"
            $0.image = "host"
            $0.command = [LocalNode.program]
            $0.args = [SmokeTestServer.verb, name, "$(POD_IP)"]
            $0.env = [CoreV1.EnvVar("POD_IP", field: "status.podIP")]
            $0.resources.requests = ResourceAmounts(["memory": "0"])
            $0.resources.limits = ResourceAmounts(["memory": "256Mi"])
        }
        var spec = PodSpec.with {
            $0.nodeName = node.objectName
            $0.restartPolicy = "Never"
            $0.terminationGracePeriodSeconds = 0
            $0.automountServiceAccountToken = false
            $0.tolerations = [.with { $0.operator = "Exists" }]
        }
        if LocalNode.runsImages(node) {
            let files: [(source: String, target: String)] = Self.programFiles()
            container.image = PauseImage.name
            container.imagePullPolicy = "Never"
            container.command = ["/keelson"]
            container.args.append(name + ".kube-system.svc")
            container.env.append(CoreV1.EnvVar("LD_LIBRARY_PATH", "/libraries"))
            container.securityContext = CoreV1.SecurityContext.with {
                $0.runAsUser = 0
                $0.capabilities = .with {
                    $0.drop = ["ALL"]
                    $0.add = ["DAC_OVERRIDE"]
                }
            }
            for (index, file) in files.enumerated() {
                container.volumeMounts.append(.init("f\(index)", at: file.target, readOnly: true))
                spec.volumes.append(
                    .with {
                        $0.name = "f\(index)"
                        $0.hostPath = .with { $0.path = file.source }
                    })
            }
        }
        spec.containers = [container]
        return Job.with {
            $0.metadata.name = name
            $0.spec.backoffLimit = 0
            $0.spec.activeDeadlineSeconds = 600
            $0.spec.ttlSecondsAfterFinished = 30
            $0.spec.template.metadata.labels = ["app": name]
            $0.spec.template.spec = spec
        }.json
    }

    /// This program, its loader and its libraries, as the loader lists them.
    private static func programFiles() -> [(source: String, target: String)] {
        // Without the list the container fails, and says which file it lacks.
        let listing: String =
            (try? HostCommand.run(["env", "LD_TRACE_LOADED_OBJECTS=1", LocalNode.program])) ?? ""
        // The archive's binary finds all three by its own path.
        if let directory = Distribution.directory, listing.contains("/lib/keelson/libc.so") {
            return [(LocalNode.program, "/keelson"), (directory, "/lib/keelson")]
        }
        return [(LocalNode.program, "/keelson")]
            + listing.split(separator: "\n").compactMap { line in
                // `NAME => PATH (ADDRESS)`, or `PATH (ADDRESS)` for the loader.
                let parts: [Substring] = line.dropFirst().prefix { $0 != "(" }.dropLast().split(
                    separator: " => ")
                guard let name = parts.first, let path = parts.last, BytePath(path).isAbsolute,
                    let source = HostMounts.canonical(String(path))
                else { return nil }
                return (source, BytePath(name).isAbsolute ? String(name) : "/libraries/" + name)
            }
    }

    private func service(of job: JSON) -> JSON {
        let owner = MetaV1.OwnerReference.with {
            $0.apiVersion = "batch/v1"
            $0.kind = "Job"
            $0.name = name
            $0.uid = Job(job).uid
        }
        return CoreV1.Service.with {
            $0.metadata.name = name
            $0.metadata.ownerReferences = [owner]
            $0.spec.selector = ["app": name]
            $0.spec.ports = [.with { $0.port = Int(SmokeTestServer.port) }]
        }.json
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
