internal import Glibc
package import HostSystem
internal import Objects
package import PodModel
internal import Primitives
package import ResourceModel

/// What a node has made ready for a pod's containers.
package struct PodGround: Sendable {
    package typealias Failure = HostFailure

    /// The pod's sandbox.
    package var sandboxID: String
    /// The paths of its volumes by name.
    package var volumes: [String: String]
    /// Where its logs go, `CONTAINER/ATTEMPT.log`.
    package var logFolder: String
    /// The container's image; nil for a host process.
    package var image: ImageRecord?
    /// The node's memory, which weighs the container's OOM score.
    package var memoryBytes: Int64 = 0
    /// Gives the source of the Nth mount, from the volume's path and a `subPath`.
    package var resolveSubPath: @Sendable (Int, String, String) throws(Failure) -> String = {
        $1 + "/" + $2
    }

    /// What is ready.
    package init(sandboxID: String, volumes: [String: String], logFolder: String) {
        self.sandboxID = sandboxID
        self.volumes = volumes
        self.logFolder = logFolder
    }
}

extension ContainerSpec {
    /// Where programs are looked for if the container does not say.
    static let defaultPath =
        "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"

    /// What a container of a pod is to be, as its specification says.
    /// - Throws: what it asks for and cannot be had, in words for `CreateContainerConfigError`.
    package init(
        _ container: JSON, of pod: JSON, attempt: Int, _ environment: ContainerEnvironment,
        _ ground: PodGround
    ) throws(ConfigurationFailure) {
        let name = container["name"].stringValue ?? ""
        let command = try environment.expand(container["command"].strings ?? [])
        let arguments = try environment.expand(container["args"].strings ?? [])
        self.init(
            sandboxID: ground.sandboxID, name: name, attempt: attempt, command: command,
            log: LogPolicy(path: "\(ground.logFolder)/\(name)/\(attempt).log"))
        self.environment = environment.settings
        workingDirectory = container["workingDir"].stringValue ?? ""
        if let image = ground.image {
            self.image = image.id
            self.arguments = arguments
            hasInput = container["stdin"].boolValue == true
            hasInputOnce = container["stdinOnce"].boolValue == true
            hasTerminal = container["tty"].boolValue == true
        } else {
            self.command += arguments
            let image = container["image"].stringValue ?? ""
            guard ImageReference.isHost(image) else {
                throw ConfigurationFailure(PodFieldSupport.refusal(ofImage: image))
            }
            if self.command.isEmpty { throw ConfigurationFailure("no command specified") }
            if environment["PATH"] == nil { self.environment.append(Self.defaultPath) }
            if environment["HOSTNAME"] == nil {
                let host: String = PodHosts.kernelName(of: pod)
                self.environment.append("HOSTNAME=\(host)")
            }
            if workingDirectory.isEmpty { workingDirectory = "/" }
        }
        weigh(container, of: pod, nodeMemoryBytes: ground.memoryBytes)
        let readOnly = (pod.value(at: "spec.volumes").arrayValue ?? [])
            .filter { $0["persistentVolumeClaim"]["readOnly"] == true }
            .compactMap { $0["name"].stringValue }
        mounts = try Self.mounts(of: container, environment, ground, readOnly: readOnly)
        limits.memoryBytesMax = PodResources.limit("memory", of: container["resources"], in: pod)
        limits.cpuThousandthsMax = PodResources.limit("cpu", of: container["resources"], in: pod)
        let (own, podwide) = (container["securityContext"], pod.value(at: "spec.securityContext"))
        user = (own["runAsUser"] ?? podwide["runAsUser"]).integerValue
        group = (own["runAsGroup"] ?? podwide["runAsGroup"]).integerValue
        security = try ContainerSecurity(container, of: pod)
        if (own["runAsNonRoot"] ?? podwide["runAsNonRoot"]).boolValue == true {
            try checkNonRoot(ground.image)
        }
        if let image = ground.image, user == nil, group != nil {
            // CRI takes no group without a user.
            userName = image.userName
            user = userName.isEmpty ? image.user ?? 0 : nil
        }
    }

    /// Sets the CPU weight and the OOM score, as the kubelet does by quality of service.
    private mutating func weigh(_ container: JSON, of pod: JSON, nodeMemoryBytes: Int64) {
        func request(_ name: String) -> Quantity? {
            let resources = container["resources"]
            return Self.quantity(resources["requests"][name] ?? resources["limits"][name])
        }
        cpuRequestThousandths = request("cpu")?.thousandthsRoundedUp ?? 0
        let share = (request("memory")?.roundedUp ?? 0) / max(1, nodeMemoryBytes / 1_000)
        oomScoreAdjustment =
            switch Pod(pod).qosClass {
            case .guaranteed: -997
            case .burstable: min(999, max(3, 1_000 - share))
            case .bestEffort: 1_000
            }
        if pod.value(at: "spec.priorityClassName") == "system-node-critical" {
            oomScoreAdjustment = -997
        }
    }

    private static func quantity(_ value: JSON?) -> Quantity? {
        // What was admitted is a quantity.
        value.flatMap { try? Quantity($0) }
    }

    private static func mounts(
        of container: JSON, _ environment: ContainerEnvironment, _ ground: PodGround,
        readOnly: [String]
    ) throws(ConfigurationFailure) -> [Mount] {
        var mounts: [Mount] = []
        for mount in container["volumeMounts"].arrayValue ?? [] {
            let name = mount["name"].stringValue ?? ""
            guard var source = ground.volumes[name] else {
                throw ConfigurationFailure("volumeMount \(GoText.quoted(name)) names no volume")
            }
            let expanded = try environment.expand(subPath: CoreV1.VolumeMount(mount).subPathExpr)
            let path = mount["subPath"].stringValue ?? expanded
            guard path.utf8.count < PATH_MAX else {
                throw ConfigurationFailure(
                    "the subPath of volumeMount \(GoText.quoted(name)) exceeds \(PATH_MAX - 1) bytes")
            }
            if !BytePath(path).isLocal {
                throw ConfigurationFailure("invalid subPath \(GoText.quoted(path))")
            }
            do throws(HostFailure) {
                if !path.isEmpty { source = try ground.resolveSubPath(mounts.count, source, path) }
            } catch {
                let reason = error.code == EXDEV ? "it leads out of the volume" : "\(error)"
                throw ConfigurationFailure(
                    "failed to prepare subPath for volumeMount \(GoText.quoted(name)): \(reason)")
            }
            mounts.append(
                Mount(
                    source: source, target: mount["mountPath"].stringValue ?? "",
                    isReadOnly: mount["readOnly"] == true || readOnly.contains(name)))
            mounts[mounts.count - 1].propagation = mount["mountPropagation"].stringValue ?? "None"
            mounts[mounts.count - 1].recursiveReadOnly = mount["recursiveReadOnly"].stringValue ?? "Disabled"
        }
        return mounts
    }
}
