internal import HostSystem
internal import Logging
internal import Runtimes

/// Repairs running sandboxes. The CNI plugins set a pod's network up once and never look again.
extension CRIRuntime {
    /// What is wrong with a sandbox. One that is being stopped looks broken for a moment, so a fault
    /// counts when two rounds in a row find it.
    enum SandboxFault: Hashable {
        case lostLink(String)
        case lostHostPorts(String)
        case stoppedShim(Int32)
        case failedRepair
    }

    package func repairSandboxes() async -> [String] {
        // An engine that is away is reported by its supervisor.
        guard outage == nil, let all = try? await sandboxes() else { return [] }
        let pods: [String: String] = Dictionary(
            all.filter { $0.isReady && !stoppingSandboxes.contains($0.id) }
                .map { ($0.id, "\($0.spec.namespace)/\($0.spec.name)") }
        ) { $1 }
        let before: Set<SandboxFault> = exchange(&sandboxFaults, with: [])
        func persists(_ fault: SandboxFault) -> Bool {
            sandboxFaults.insert(fault)
            return before.contains(fault)
        }
        var problems: [String] = []
        for (id, pod) in pods {
            guard let shim = sandboxDetails[id]?.process.flatMap(Self.stoppedParent),
                persists(.stoppedShim(shim))
            else { continue }
            problems.append("the containerd shim of pod \(pod) is stopped. Run: kill -CONT \(shim)")
        }
        do {
            let networks: [SandboxNetwork] = try await offPoolUntilCancelled {
                pods.keys.compactMap(SandboxNetwork.init)
            }
            guard !networks.isEmpty else { return problems.sorted() }
            let (repaired, lost) = try await offPoolUntilCancelled {
                try SandboxNetwork.reconnect(networks)
            }
            for id in repaired {
                log.warning("reconnected pod to the bridge", metadata: ["pod": "\(pods[id] ?? "")"])
            }
            // A stopped shim would hold the call up.
            for id in lost where persists(.lostLink(id)) && problems.isEmpty {
                log.warning(
                    "pod lost its network interface; replacing its sandbox",
                    metadata: ["pod": "\(pods[id] ?? "")"])
                try await stopSandbox(id)
            }
            for network in try await offPoolUntilCancelled({
                try SandboxNetwork.lackingHostPorts(networks)
            })
            where persists(.lostHostPorts(network.sandbox))
                && !stoppingSandboxes.contains(network.sandbox)
            {
                try await offPoolUntilCancelled { try network.restoreHostPorts() }
                log.warning(
                    "restored the rules of host ports",
                    metadata: ["pod": "\(pods[network.sandbox] ?? "")"])
            }
        } catch {
            if persists(.failedRepair) {
                problems.append(
                    "the pods' links or host ports cannot be restored: \(error). Delete the pods that "
                        + "are unreachable")
            }
        }
        return problems.sorted()
    }

    /// The parent of a process, if a signal has stopped it.
    private static func stoppedParent(of process: Int64) -> Int32? {
        func fields(_ process: some StringProtocol) -> [Substring] {
            (HostFiles.text("/proc/\(process)/stat")?.split(separator: ")").last ?? "")
                .split(separator: " ", maxSplits: 2)
        }
        guard let parent = fields("\(process)").dropFirst().first else { return nil }
        return fields(parent).first == "T" ? Int32(parent) : nil
    }
}
