internal import ResourceModel

extension Container {
    /// For an init container: whether it keeps running beside the main containers.
    public var isSidecar: Bool { restartPolicy == "Always" }
}

/// What a pod takes according to its spec. A node uses this, since it applies resizes itself.
extension PodSpec {
    /// Whether `spec.resources` may name a resource.
    public static func isPodLevel(resource name: String) -> Bool {
        name == "cpu" || name == "memory" || name.hasPrefix("hugepages-")
    }

    /// The main containers and the sidecars.
    public var longRunningContainers: [Container] {
        containers + initContainers.filter(\.isSidecar)
    }

    public var podLevelRequests: ResourceAmounts {
        resources?.requests.filter(Self.isPodLevel) ?? ResourceAmounts()
    }

    public var podLevelLimits: ResourceAmounts {
        resources?.limits.filter(Self.isPodLevel) ?? ResourceAmounts()
    }

    public var hasPodLevelResources: Bool { !podLevelRequests.isEmpty || !podLevelLimits.isEmpty }

    /// The most that the containers request at one time.
    public var containerRequests: ResourceAmounts { peak { $0.resources.requests } }

    /// The same for the limits of those that have one.
    public var containerLimits: ResourceAmounts { peak { $0.resources.limits } }

    /// Without the overhead, as a LimitRange judges them.
    public var requests: ResourceAmounts { requests(ofContainers: containerRequests) }

    public var limits: ResourceAmounts { limits(ofContainers: containerLimits) }

    public var effectiveRequests: ResourceAmounts { requests + overhead }

    public var effectiveLimits: ResourceAmounts { addingOverhead(toLimits: limits) }

    /// Init containers run one at a time, each beside the sidecars that were started before it.
    fileprivate func peak(_ amounts: (Container) -> ResourceAmounts) -> ResourceAmounts {
        var sidecars: ResourceAmounts = ResourceAmounts()
        var startup: ResourceAmounts = ResourceAmounts()
        for container in initContainers {
            let running: ResourceAmounts = amounts(container) + sidecars
            if container.isSidecar { sidecars = running }
            startup = startup.raised(to: running)
        }
        let main: ResourceAmounts = containers.reduce(ResourceAmounts()) { $0 + amounts($1) }
        return (main + sidecars).raised(to: startup)
    }

    /// A valid pod-level request covers the containers'. The maximum keeps a pod that was stored
    /// without that check from hiding them.
    fileprivate func requests(ofContainers sum: ResourceAmounts) -> ResourceAmounts {
        podLevelRequests.raised(to: sum)
    }

    fileprivate func limits(ofContainers sum: ResourceAmounts) -> ResourceAmounts {
        podLevelLimits.merging(sum) { podLevel, _ in podLevel }
    }

    /// Overhead does not turn an unlimited resource into a limited one.
    fileprivate func addingOverhead(toLimits limits: ResourceAmounts) -> ResourceAmounts {
        limits + overhead.filter(limits.has)
    }
}

/// What a pod takes as the control plane sees it. During a resize a container counts with the
/// larger of what it asks for and what it has, or with the latter if its node can never do it.
extension Pod {
    public var effectiveRequests: ResourceAmounts {
        let sum: ResourceAmounts = resizedPeak(\.requests) { $0.allocatedResources }
        return spec.requests(ofContainers: sum) + spec.overhead
    }

    public var effectiveLimits: ResourceAmounts {
        let sum: ResourceAmounts = resizedPeak(\.limits) { _ in ResourceAmounts() }
        return spec.addingOverhead(toLimits: spec.limits(ofContainers: sum))
    }

    /// A verdict on an earlier generation does not count: the next resize would escape its quota.
    private var isResizeInfeasible: Bool {
        let pending: JSON? = Conditions(self)["PodResizePending"]
        return pending["reason"] == "Infeasible"
            && pending["observedGeneration"].integerValue ?? generation >= generation
    }

    private func resizedPeak(
        _ amounts: (ResourceRequirements) -> ResourceAmounts,
        allocated: (ContainerStatus) -> ResourceAmounts
    ) -> ResourceAmounts {
        let statuses: [ContainerStatus] = status.containerStatuses + status.initContainerStatuses
        return spec.peak { container in
            let wanted: ResourceRequirements = container.resources
            guard let status = statuses.first(where: { $0.name == container.name }),
                let applied = status.resources
            else { return amounts(wanted) }
            let present: ResourceAmounts = amounts(applied).raised(to: allocated(status))
            if applied.json == wanted.json || isResizeInfeasible { return present }
            return amounts(wanted).raised(to: present)
        }
    }
}
