package import ClusterHost
internal import Containerd
internal import FoundationEssentials
internal import HostSystem
internal import MachineChecks
internal import NodeAgent
internal import PodModel
internal import ResourceModel
internal import StoreCommands

/// The flags that a server and an agent share.
extension MachineSettings {
    /// Takes them out of the arguments.
    package init(taking arguments: inout [String]) throws {
        let given: [String] = arguments
        let isOptedOut: Bool = OwnFlags.takeSwitch("disable-upgrades", from: &arguments)
        let registration = try NodeRegistration(taking: &arguments)
        var skipped: [String] = []
        let providers: [CredentialProvider] = try CredentialProviderFlags.take(
            from: &arguments, skipped: &skipped)
        let (runtime, remaining): (RuntimeSettings, [String]) = try RuntimeFlags.take(
            from: arguments, skipped: &skipped)
        let (network, others): (NetworkSettings, [String]) = try NetworkFlags.take(from: remaining)
        let values: [String: String]
        (values, arguments) = try OwnFlags.take(
            [
                "system-reserved", "shutdown-grace-period", "node-name", "pods-on-exit", "max-pods",
                "model-cache", "eviction-hard", "process-memory-limit", "manifests",
                "registry-auth-file",
            ], from: others)
        if let name = values["node-name"], !NodeName.isValid(name) {
            throw InvalidFlagValue(flag: "node-name", text: name, expected: NodeName.expected)
        }
        self.init(
            nodeName: values["node-name"] ?? NodeName.ofHost(ProcessInfo.processInfo.hostName))
        endsPods = try Self.endsPods(values["pods-on-exit"])
        podsMax = try Self.podsMax(values["max-pods"])
        modelBytesMax = try Self.size(values["model-cache"], of: "model-cache")
        (self.runtime, self.network) = (runtime, network)
        (self.registration, credentialProviders) = (registration, providers)
        guard providers.isEmpty || runtime.usesContainerd else {
            throw FlagError("--image-credential-provider-config needs --runtime containerd")
        }
        if let path = values["registry-auth-file"] {
            guard runtime.usesContainerd else {
                throw FlagError("--registry-auth-file needs --runtime containerd")
            }
            registryAuthFile = path
        }
        (flags, skippedFiles) = (given, skipped)
        acceptsUpgrades = !isOptedOut
        if let path = values["manifests"] {
            guard !path.isEmpty, HostFiles.status(path) == nil || HostFiles.isFolder(path) else {
                throw InvalidFlagValue(flag: "manifests", text: path, expected: "a directory")
            }
            manifests = path
        }
        processBytesMax = try Self.size(values["process-memory-limit"], of: "process-memory-limit")
        if let text = values["system-reserved"] { reserved = try Self.reserved(text) }
        if let text = values["shutdown-grace-period"] {
            shutdownGracePeriod = try Self.gracePeriod(text)
        }
        hasNodeName = values["node-name"] != nil
        guard let text = values["eviction-hard"] else { return }
        guard let given = Eviction(flag: text) else {
            throw InvalidFlagValue(
                flag: "eviction-hard", text: text,
                expected: "thresholds such as memory.available<100Mi,nodefs.available<10%")
        }
        eviction = given
    }

    /// - Throws: if the node's own containerd could not run pods from this data directory.
    func checkRuntime(in dataDirectory: String) throws(RuntimeFlags.Obstacle) {

        guard roles.contains(.node), runtime.usesContainerd, runtime.endpoint == nil,
            let obstacle = ContainerdHost.obstacle(
                nodeDirectory: DataDirectory(dataDirectory).node, settings: runtime.containerd)
        else { return }
        throw RuntimeFlags.Obstacle(description: obstacle)
    }

    /// Reads `--pods-on-exit`.
    private static func endsPods(_ text: String?) throws(InvalidFlagValue) -> Bool {
        switch text {
        case nil, "keep": false
        case "stop": true
        default:
            throw InvalidFlagValue(flag: "pods-on-exit", text: text ?? "", expected: "keep or stop")
        }
    }

    /// Reads `--max-pods`.
    private static func podsMax(_ text: String?) throws(InvalidFlagValue) -> Int {
        guard let text else { return 250 }
        guard let count = Int(text), (1...5_000).contains(count) else {
            throw InvalidFlagValue(flag: "max-pods", text: text, expected: "1 to 5000")
        }
        return count
    }

    /// Reads `--model-cache` and `--process-memory-limit`.
    private static func size(_ text: String?, of flag: String) throws(InvalidFlagValue) -> Int64? {
        guard let text else { return nil }
        do {
            let size: Int64 = try Quantity(parsing: text).roundedUp
            if size > 0 { return size }
        } catch {
            // It is wrong in either case.
        }
        throw InvalidFlagValue(flag: flag, text: text, expected: "a size, as in 64Gi")
    }

    private static func reserved(_ text: String) throws(InvalidFlagValue) -> SystemReserved {
        let machine: ProcessInfo = ProcessInfo.processInfo
        guard let reserved = SystemReserved(flag: text) else {
            throw InvalidFlagValue(
                flag: "system-reserved", text: text,
                expected: "a list such as cpu=500m,memory=1Gi,ephemeral-storage=10Gi")
        }
        guard reserved.cpuThousandths < machine.activeProcessorCount * 1_000,
            reserved.memoryBytes < machine.physicalMemory
        else {
            throw InvalidFlagValue(
                flag: "system-reserved", text: text,
                expected: "less than this machine's \(machine.activeProcessorCount) CPUs and "
                    + "\(machine.physicalMemory >> 20)Mi of memory")
        }
        return reserved
    }

    private static func gracePeriod(_ text: String) throws(InvalidFlagValue) -> Duration {
        // systemd forces a reboot that takes 30 minutes.
        guard let time = GoDuration.parse(text).map({ Duration.nanoseconds($0.nanoseconds) }),
            (.zero ... .seconds(1_500)).contains(time)
        else {
            throw InvalidFlagValue(flag: "shutdown-grace-period", text: text, expected: "0s to 25m")
        }
        return time
    }
}
