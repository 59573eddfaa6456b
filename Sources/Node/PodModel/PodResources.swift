package import ResourceModel

/// What a pod as a whole requests and may use, as the kubelet adds it up.
package struct PodResources: Sendable, Equatable {
    package enum QOSClass: String, Sendable, CaseIterable {
        case guaranteed = "Guaranteed"
        case burstable = "Burstable"
        case bestEffort = "BestEffort"
    }

    package var qosClass: QOSClass = .bestEffort
    package var cpuRequestThousandths: Int64 = 0
    /// Nil unless every container has a limit, like the next.
    package var cpuThousandthsMax: Int64?
    package var memoryBytesMax: Int64?
    /// The sum over the containers that have a limit.
    package var ephemeralBytesMax: Int64?

    /// Those of a pod that requests nothing.
    package init() {}

    package init(of pod: JSON) {
        qosClass = pod["status"]["qosClass"].stringValue.flatMap(QOSClass.init) ?? .bestEffort
        func limit(_ name: String) -> Int64? {
            let isLimited: Bool = PodContainers.all(of: pod).allSatisfy {
                Self.amount($0["resources"]["limits"], name) > 0
            }
            return isLimited ? Self.total("limits", name, of: pod) : nil
        }
        cpuRequestThousandths = Self.total("requests", "cpu", of: pod)
        cpuThousandthsMax = limit("cpu")
        memoryBytesMax = limit("memory")
        let storage: Int64 = Self.total("limits", "ephemeral-storage", of: pod)
        ephemeralBytesMax = storage > 0 ? storage : nil
    }

    /// A member of a resource list: `cpu` in thousandths, all else in units; 0 if it is absent.
    package static func amount(_ list: JSON?, _ name: String) -> Int64 {
        // What was admitted is a quantity.
        guard let quantity = list[name].flatMap({ try? Quantity($0) }) else { return 0 }
        return min(name == "cpu" ? quantity.thousandthsRoundedUp : quantity.roundedUp, amountMax)
    }

    /// Beyond every machine, and small enough to add.
    private static let amountMax: Int64 = 1 << 60

    /// The most that runs at once: sidecars run beside the containers, and beside the init
    /// containers after them. The RuntimeClass's overhead comes on top.
    static func total(_ field: String, _ name: String, of pod: JSON) -> Int64 {
        var (running, peak): (Int64, Int64) = (0, 0)
        for container in PodContainers.initial(of: pod) {
            let sum: Int64 = min(running + amount(container["resources"][field], name), amountMax)
            if container["restartPolicy"] == "Always" { running = sum }
            peak = max(peak, sum)
        }
        for container in PodContainers.main(of: pod) {
            running = min(running + amount(container["resources"][field], name), amountMax)
        }
        return max(running, peak) + amount(pod["spec"]["overhead"], name)
    }
}
