internal import HostSystem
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

    package func resize(_ id: String, to limits: CgroupLimits, in pod: SandboxSpec)
        throws(RuntimeFailure)
    {
        guard var spec = entries[id]?.record.spec, let groups = entries[id]?.folder.groups() else {
            throw .unknown(id: id)
        }
        (spec.limits.cpuThousandthsMax, spec.limits.memoryBytesMax) = (
            limits.cpuThousandthsMax, limits.memoryBytes
        )
        guard !groups.paths.isEmpty || spec.limits.isEmpty else {
            throw .unsupported("the container has no cgroup; it gets the limits at its next start")
        }
        knownSandboxes[spec.sandboxID]?.spec.resources = pod.resources
        // On cgroup v1 a pod's CPU quota cannot be below a container's: one of the two attempts succeeds.
        _ = try? prepareParent(of: spec)
        let parent: String = knownSandboxes[spec.sandboxID]?.spec.cgroupParent ?? ""
        try host { () throws(HostFailure) in
            try ContainerGroups(paths: groups.paths, isInPod: podCgroups != nil || !parent.isEmpty)
                .create(spec.limits, cpuRequestThousandths: limits.cpuRequestThousandths)
        }
        _ = try prepareParent(of: spec)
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
