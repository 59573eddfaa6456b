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
            let address: String = service["spec"]["clusterIP"].stringValue ?? ""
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
            guard let pod = try list("pods", "labelSelector", "app=" + name).first else {
                return nil
            }
            if pod["status"]["phase"] == "Running" { return .some(pod.objectName) }
            let warning: String? = try list(
                "events", "fieldSelector", "involvedObject.name=" + pod.objectName
            )
            .last { $0["type"] == "Warning" }?["message"].stringValue
            let reason: String? =
                warning
                ?? Pod(pod).status.containerStatuses.compactMap { $0.state.waiting?.message }.first
            { !$0.isEmpty }
            trouble =
                reason ?? "its pod is still \(pod["status"]["phase"].stringValue ?? "Pending")"
            if pod["status"]["phase"] == "Failed" {
                trouble += ((try? lastLine(of: pod.objectName)) ?? nil).map { ": " + $0 } ?? ""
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
        var container: JSON = [
            "name": "doctor", "image": "host", "command": [.string(LocalNode.program)],
            "args": [.string(SmokeTestServer.verb), .string(name), "$(POD_IP)"],
            "env": [["name": "POD_IP", "valueFrom": ["fieldRef": ["fieldPath": "status.podIP"]]]],
            "resources": ["requests": ["memory": "0"], "limits": ["memory": "256Mi"]],
        ]
        var spec: JSON = [
            "nodeName": .string(node.objectName), "restartPolicy": "Never",
            "terminationGracePeriodSeconds": 0, "automountServiceAccountToken": false,
            "tolerations": [["operator": "Exists"]],
        ]
        if LocalNode.runsImages(node) {
            let files: [(source: String, target: String)] = Self.programFiles()
            container["image"] = .string(PauseImage.name)
            container["imagePullPolicy"] = "Never"
            container["command"] = ["/keelson"]
            container["args"]?.withItems { $0.append(.string(name + ".kube-system.svc")) }
            container["env"]?.withItems {
                $0.append(["name": "LD_LIBRARY_PATH", "value": "/libraries"])
            }
            container["securityContext"] = [
                "runAsUser": 0, "capabilities": ["drop": ["ALL"], "add": ["DAC_OVERRIDE"]],
            ]
            container["volumeMounts"] = .array(
                files.enumerated().map {
                    ["name": .string("f\($0)"), "mountPath": .string($1.target), "readOnly": true]
                })
            spec["volumes"] = .array(
                files.enumerated().map {
                    ["name": .string("f\($0)"), "hostPath": ["path": .string($1.source)]]
                })
        }
        spec["containers"] = [container]
        return [
            "apiVersion": "batch/v1", "kind": "Job", "metadata": ["name": .string(name)],
            "spec": [
                "backoffLimit": 0, "activeDeadlineSeconds": 600, "ttlSecondsAfterFinished": 30,
                "template": ["metadata": ["labels": ["app": .string(name)]], "spec": spec],
            ],
        ]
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
        let owner: JSON = [
            "apiVersion": "batch/v1", "kind": "Job", "name": .string(name),
            "uid": job["metadata"]["uid"] ?? "",
        ]
        return [
            "apiVersion": "v1", "kind": "Service",
            "metadata": ["name": .string(name), "ownerReferences": [owner]],
            "spec": [
                "selector": ["app": .string(name)],
                "ports": [["port": .integer(Int64(SmokeTestServer.port))]],
            ],
        ]
    }

    /// What is not deleted here expires with the Job.
    private func remove() {
        _ = try? send("DELETE", "\(Self.core)/services/\(name)")
        _ = try? send("DELETE", "\(Self.jobs)/\(name)", ["propagationPolicy": "Background"])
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
