internal import PodModel

/// Where the cgroups of host containers lie: in their pod's, if the pod has one.
extension ProcessRuntime {
    /// The slice of a host container whose sandbox is older than pod cgroups.
    private static let fallbackSlice: String = "/keelson.slice"

    /// Takes what all pods together may use.
    package func limitPods(to allocatable: CgroupLimits) throws(RuntimeFailure) {
        self.allocatable = allocatable
        try updateClassShares()
    }

    func updateClassShares() throws(RuntimeFailure) {
        guard let podCgroups, let allocatable else { return }
        let burstable: Int64 = knownSandboxes.values
            .filter { $0.isReady && $0.spec.resources.qosClass == .burstable }
            .reduce(0) { $0 + min($1.spec.resources.cpuRequestThousandths, 1 << 32) }
        guard appliedShares.map({ $0 != (allocatable, burstable) }) ?? true else { return }
        try podCgroups.limitAll(to: allocatable, burstableCPUThousandths: burstable)
        appliedShares = (allocatable, burstable)
    }

    /// Creates the pod's cgroup where that is this runtime's job. A sandbox outlives a reboot and
    /// its cgroup does not, so this runs for each container.
    /// - Returns: the cgroup that the container goes below; empty for the agent's own.
    func prepareParent(of spec: ContainerSpec) throws(RuntimeFailure) -> String {
        guard let sandbox = knownSandboxes[spec.sandboxID]?.spec else { return "" }
        if let given = sandbox.cgroupParent {
            return given.isEmpty && podCgroups != nil ? Self.fallbackSlice : given
        }
        guard let podCgroups else { return "" }
        try updateClassShares()
        return try podCgroups.create(pod: sandbox.uid, sandbox.resources)
    }

    func removePodCgroup(of sandbox: SandboxSpec) throws(RuntimeFailure) {
        guard let podCgroups, sandbox.cgroupParent == nil,
            !knownSandboxes.values.contains(where: { $0.isReady && $0.spec.uid == sandbox.uid })
        else { return }
        try podCgroups.remove(podCgroups.name(ofPod: sandbox.uid, sandbox.resources.qosClass))
        try updateClassShares()
    }

    /// The cgroups of a container that has no scope.
    func groups(of id: String, _ limits: ContainerLimits, below parent: String) -> ContainerGroups {
        guard let cgroups, !PodCgroups.isSlice(parent) else { return ContainerGroups(paths: []) }
        guard !parent.isEmpty else { return ContainerGroups(paths: cgroups.paths(of: id, limits)) }
        let layout: CgroupLayout = cgroups.layout
        let mounts: Set<String> = Set(
            layout.limitingMounts + (layout.unifiedMount.map { [$0] } ?? []))
        return ContainerGroups(paths: mounts.sorted().map { "\($0)\(parent)/\(id)" }, isInPod: true)
    }
}
