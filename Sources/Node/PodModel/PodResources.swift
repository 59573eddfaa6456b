package import Objects
package import ResourceModel

/// What a pod as a whole requests and may use.
package struct PodResources: Sendable, Equatable {
    package var qosClass: QOSClass = .bestEffort
    package var cpuRequestThousandths: Int64 = 0
    /// Nil unless the pod or every container has a limit, like the next.
    package var cpuThousandthsMax: Int64?
    package var memoryBytesMax: Int64?
    /// The sum over the containers that have a limit.
    package var ephemeralBytesMax: Int64?

    /// Those of a pod that requests nothing.
    package init() {}

    package init(of pod: JSON) {
        let spec: PodSpec = Pod(pod).spec
        let limits: ResourceAmounts = spec.effectiveLimits
        func limit(_ name: String) -> Int64? {
            let isLimited: Bool =
                spec.podLevelLimits.has(name)
                || (spec.initContainers + spec.containers).allSatisfy {
                    $0.resources.limits.has(name)
                }
            return isLimited && limits.has(name) ? Self.amount(limits, name) : nil
        }
        qosClass = Pod(pod).qosClass
        cpuRequestThousandths = Self.amount(spec.effectiveRequests, "cpu")
        cpuThousandthsMax = limit("cpu")
        memoryBytesMax = limit("memory")
        let storage: Int64 = Self.amount(limits, "ephemeral-storage")
        ephemeralBytesMax = storage > 0 ? storage : nil
    }

    /// A member of a resource list: `cpu` in thousandths, all else in units; 0 if it is absent.
    package static func amount(_ list: JSON?, _ name: String) -> Int64 {
        amount(ResourceAmounts(list), name)
    }

    /// The limit of a container's cgroup, as `amount` counts it: its own, or else its pod's. Programs
    /// size their heaps and thread pools by it, and cannot see the pod's cgroup.
    package static func limit(_ name: String, of resources: JSON?, in pod: JSON) -> Int64? {
        [ResourceRequirements(resources ?? .null).limits, Pod(pod).spec.podLevelLimits]
            .map { amount($0, name) }.first { $0 > 0 }
    }

    static func request(_ name: String, of pod: JSON) -> Int64 {
        amount(Pod(pod).spec.effectiveRequests, name)
    }

    /// At most what is beyond every machine, and small enough to add.
    private static func amount(_ amounts: ResourceAmounts, _ name: String) -> Int64 {
        min(amounts.units(of: name), 1 << 60)
    }
}
