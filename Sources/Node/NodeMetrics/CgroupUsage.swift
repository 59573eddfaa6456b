/// What the kernel has counted for a cgroup, in cAdvisor's terms. A value is nil where the cgroup
/// lacks the controller.
package struct CgroupUsage: Sendable, Equatable {
    /// Gives a file of the cgroup: in the version 1 hierarchy of a controller, or for nil in the
    /// unified one.
    package typealias Reader = (_ controller: String?, _ file: String) -> String?

    package struct Disk: Sendable, Equatable {
        package var reads: Int64 = 0
        package var writes: Int64 = 0
        package var readBytes: Int64 = 0
        package var writtenBytes: Int64 = 0
    }

    package var cpuNanoseconds: Int64?
    package var userNanoseconds: Int64?
    package var systemNanoseconds: Int64?
    /// These three only under a CPU limit.
    package var periods: Int64?
    package var throttledPeriods: Int64?
    package var throttledNanoseconds: Int64?
    package var quotaMicroseconds: Int64?
    package var periodMicroseconds: Int64?
    package var shares: Int64?
    package var memoryBytes: Int64?
    /// Without the inactive page cache, which the kernel reclaims first.
    package var workingSetBytes: Int64?
    package var rssBytes: Int64?
    package var cacheBytes: Int64?
    package var swapBytes: Int64?
    /// Zero without a limit.
    package var memoryLimitBytes: Int64?
    package var pageFaults: Int64?
    package var majorPageFaults: Int64?
    package var oomKills: Int64?
    package var threads: Int64?
    /// By `MAJOR:MINOR`.
    package var disks: [String: Disk] = [:]

    package init() {}

    /// Each controller is read from version 1 if it is there, so hybrid machines work too.
    package init(_ read: Reader) {
        readCPU(read)
        readMemory(read)
        readDisks(read)
        threads = KernelText.number(read("pids", "pids.current") ?? read(nil, "pids.current"))
    }

    /// The CPU time and working set of several, for a pod that has no cgroup.
    package init(sum parts: [CgroupUsage]) {
        guard !parts.isEmpty else { return }
        cpuNanoseconds = parts.compactMap(\.cpuNanoseconds).reduce(0, &+)
        workingSetBytes = parts.compactMap(\.workingSetBytes).reduce(0, &+)
    }

    private mutating func readCPU(_ read: Reader) {
        let unified: [Substring: Int64] = KernelText.table(read(nil, "cpu.stat"))
        cpuNanoseconds = unified["usage_usec"].map { $0 &* 1_000 }
        userNanoseconds = unified["user_usec"].map { $0 &* 1_000 }
        systemNanoseconds = unified["system_usec"].map { $0 &* 1_000 }
        // On a hybrid machine some processes join only one of the two hierarchies.
        if let total = KernelText.number(read("cpuacct", "cpuacct.usage")),
            total >= cpuNanoseconds ?? 0
        {
            let ticks: [Substring: Int64] = KernelText.table(read("cpuacct", "cpuacct.stat"))
            cpuNanoseconds = total
            userNanoseconds = ticks["user"].map { $0 &* KernelText.tickNanoseconds }
            systemNanoseconds = ticks["system"].map { $0 &* KernelText.tickNanoseconds }
        }
        var throttling: [Substring: Int64] = unified
        if let period = KernelText.number(read("cpu", "cpu.cfs_period_us")) {
            periodMicroseconds = period
            quotaMicroseconds = KernelText.number(read("cpu", "cpu.cfs_quota_us")).flatMap {
                $0 > 0 ? $0 : nil
            }
            shares = KernelText.number(read("cpu", "cpu.shares"))
            throttling = KernelText.table(read("cpu", "cpu.stat"))
        } else if let words = KernelText.rows(read(nil, "cpu.max")).first, words.count == 2 {
            (quotaMicroseconds, periodMicroseconds) = (Int64(words[0]), Int64(words[1]))
            // The inverse of the kubelet's conversion.
            shares = KernelText.number(read(nil, "cpu.weight")).map {
                2 &+ ($0 &- 1) &* 262_142 / 9_999
            }
        }
        guard quotaMicroseconds != nil else { return }
        (periods, throttledPeriods) = (throttling["nr_periods"], throttling["nr_throttled"])
        throttledNanoseconds =
            throttling["throttled_time"] ?? throttling["throttled_usec"].map { $0 &* 1_000 }
    }

    private mutating func readMemory(_ read: Reader) {
        let inactive: Int64?
        if let usage = KernelText.number(read("memory", "memory.usage_in_bytes")) {
            let stat: [Substring: Int64] = KernelText.table(read("memory", "memory.stat"))
            (memoryBytes, rssBytes, cacheBytes) = (usage, stat["total_rss"], stat["total_cache"])
            (pageFaults, majorPageFaults) = (stat["total_pgfault"], stat["total_pgmajfault"])
            (swapBytes, inactive) = (stat["total_swap"] ?? 0, stat["total_inactive_file"])
            memoryLimitBytes = KernelText.number(read("memory", "memory.limit_in_bytes")).map {
                $0 < 1 << 62 ? $0 : 0
            }
            oomKills = KernelText.table(read("memory", "memory.oom_control"))["oom_kill"]
        } else {
            let stat: [Substring: Int64] = KernelText.table(read(nil, "memory.stat"))
            guard let anonymous = stat["anon"], let file = stat["file"] else { return }
            // The root has no memory.current.
            memoryBytes = KernelText.number(read(nil, "memory.current")) ?? anonymous &+ file
            (rssBytes, cacheBytes, inactive) = (anonymous, file, stat["inactive_file"])
            (pageFaults, majorPageFaults) = (stat["pgfault"], stat["pgmajfault"])
            swapBytes = KernelText.number(read(nil, "memory.swap.current")) ?? 0
            memoryLimitBytes = KernelText.number(read(nil, "memory.max")) ?? 0
            oomKills = KernelText.table(read(nil, "memory.events"))["oom_kill"]
        }
        workingSetBytes = memoryBytes.map { max(0, $0 &- (inactive ?? 0)) }
    }

    private mutating func readDisks(_ read: Reader) {
        guard let bytes = read("blkio", "blkio.throttle.io_service_bytes_recursive") else {
            for row in KernelText.rows(read(nil, "io.stat")) where row.count > 1 {
                func field(_ name: String) -> Int64 {
                    row.first { $0.hasPrefix(name) }.flatMap { Int64($0.dropFirst(name.count)) }
                        ?? 0
                }
                disks[String(row[0])] = Disk(
                    reads: field("rios="), writes: field("wios="), readBytes: field("rbytes="),
                    writtenBytes: field("wbytes="))
            }
            return
        }
        func take(
            _ text: String?, _ reads: WritableKeyPath<Disk, Int64>,
            _ writes: WritableKeyPath<Disk, Int64>
        ) {
            for row in KernelText.rows(text) where row.count == 3 {
                guard row[1] == "Read" || row[1] == "Write", let count = Int64(row[2]), count > 0
                else { continue }
                disks[String(row[0]), default: Disk()][keyPath: row[1] == "Read" ? reads : writes] =
                    count
            }
        }
        take(bytes, \.readBytes, \.writtenBytes)
        take(read("blkio", "blkio.throttle.io_serviced_recursive"), \.reads, \.writes)
    }
}
