/// The memory that one child process may use. A restart cures a leak, but what a process takes soon after
/// its start is what the cluster's objects need: it may keep that, and half as much again.
package struct ChildMemoryLimit: Sendable {
    private static let startTime: Duration = .seconds(300)

    private let limit: Int64
    private let ceiling: Int64
    private var need: Int64 = 0
    private var used: Int64 = 0

    package init(limit: Int64, machineBytes: Int64) {
        (self.limit, ceiling) = (limit, machineBytes / 2)
    }

    /// - Parameter isOnOneObject: the work for one object has lasted since the last call, and may be running away.
    /// - Returns: why the process must end.
    package mutating func objection(toUsing bytes: Int64, at age: Duration, isOnOneObject: Bool)
        -> String?
    {
        used = bytes
        if age < Self.startTime, !isOnOneObject { need = max(need, bytes) }
        let allowed: Int64 = max(limit, min(need * 3 / 2, ceiling))
        guard bytes > allowed else { return nil }
        return "more than \(allowed >> 20)Mi of memory"
            + (need > allowed ? "; \(advice), or use a larger machine" : "")
    }

    /// For `keelson status`, after the name of the process.
    package var shortage: String? {
        used > limit ? "needs more memory than its limit of \(limit >> 20)Mi: \(advice)" : nil
    }

    private var advice: String { "set --process-memory-limit \(((need * 3 / 2) >> 26 + 1) << 6)Mi" }
}
