package import PodModel

/// The CPU share and the limits of a cgroup, in the kernel's units.
package struct CgroupLimits: Sendable, Equatable {
    package static let cpuPeriodMicroseconds: Int64 = 100_000

    package var cpuRequestThousandths: Int64
    package var cpuThousandthsMax: Int64?
    package var memoryBytes: Int64?

    package init(
        cpuRequestThousandths: Int64, cpuThousandthsMax: Int64? = nil, memoryBytes: Int64? = nil
    ) {
        self.cpuRequestThousandths = cpuRequestThousandths
        self.cpuThousandthsMax = cpuThousandthsMax
        self.memoryBytes = memoryBytes
    }

    package init(_ pod: PodResources) {
        self.init(
            cpuRequestThousandths: pod.cpuRequestThousandths,
            cpuThousandthsMax: pod.cpuThousandthsMax, memoryBytes: pod.memoryBytesMax)
    }

    /// Of cgroup v1 and CRI: 2 to 262,144.
    package var cpuShares: Int64 { max(2, min(cpuRequestThousandths, 256_000) * 1_024 / 1_000) }

    /// Of cgroup v2 and systemd: 1 to 10,000, by the kubelet's conversion.
    package var cpuWeight: Int64 { 1 + (cpuShares - 2) * 9_999 / 262_142 }

    /// For each period. The kernel takes none under a millisecond.
    package var cpuQuotaMicroseconds: Int64? {
        guard let cpuThousandthsMax, cpuThousandthsMax > 0 else { return nil }
        return min(max(10, cpuThousandthsMax), 1 << 32) * Self.cpuPeriodMicroseconds / 1_000
    }

    /// The files of both cgroup versions; a cgroup has those of its own.
    var files: [(name: String, value: String)] {
        let quota: String? = cpuQuotaMicroseconds.map { "\($0)" }
        let memory: String? = memoryBytes.map { "\($0)" }
        return [
            ("cpu.weight", "\(cpuWeight)"), ("cpu.shares", "\(cpuShares)"),
            ("cpu.max", "\(quota ?? "max") \(Self.cpuPeriodMicroseconds)"),
            ("cpu.cfs_quota_us", quota ?? "-1"),
            ("memory.max", memory ?? "max"), ("memory.limit_in_bytes", memory ?? "-1"),
        ]
    }
}
