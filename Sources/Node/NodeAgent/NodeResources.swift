internal import PodModel
internal import ResourceModel
internal import Runtimes

/// What a node has, and what of it is left for pods.
struct NodeResources: Sendable {
    private let settings: NodeSettings
    private let diskBytes: Int64

    init(_ settings: NodeSettings) {
        self.settings = settings
        diskBytes = NodePressure.disk(of: settings.dataFolder)?.capacity ?? 0
    }

    var capacity: JSON { list(Int64(settings.processors) * 1_000, settings.memoryBytes, diskBytes) }

    /// What the scheduler may hand out.
    var allocatable: JSON {
        list(
            cpuThousandths, allocatableMemoryBytes,
            spare(.disk, diskBytes, settings.reserved.ephemeralBytes))
    }

    var allocatableMemoryBytes: Int64 {
        spare(.memory, settings.memoryBytes, settings.reserved.memoryBytes)
    }

    /// Of the cgroup above all pods. It leaves the eviction threshold to the pods, so that they are
    /// evicted before the kernel kills.
    var podLimits: CgroupLimits {
        let reserved: Int64 = settings.reserved.memoryBytes
        return CgroupLimits(
            cpuRequestThousandths: cpuThousandths,
            memoryBytes: reserved > 0 ? settings.memoryBytes - reserved : nil)
    }

    private var cpuThousandths: Int64 {
        max(0, Int64(settings.processors) * 1_000 - settings.reserved.cpuThousandths)
    }

    private func spare(_ signal: Eviction.Signal, _ capacity: Int64, _ reserved: Int64) -> Int64 {
        max(
            0,
            max(0, capacity - reserved)
                - settings.eviction.threshold(of: signal, capacity: capacity))
    }

    private func list(_ cpuThousandths: Int64, _ memoryBytes: Int64, _ diskBytes: Int64) -> JSON {
        func size(_ bytes: Int64) -> JSON {
            .string(Quantity(bytes & ~1_023, form: .binary).description)
        }
        return [
            "cpu": .string(Quantity(billionths: Int128(cpuThousandths) * 1_000_000).description),
            "ephemeral-storage": size(diskBytes), "memory": size(memoryBytes),
            "pods": .string(Quantity(Int64(settings.podsMax)).description),
        ]
    }
}
