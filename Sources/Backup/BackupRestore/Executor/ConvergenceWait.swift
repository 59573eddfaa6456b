internal import BackupPlan
internal import Objects
internal import Primitives
internal import ResourceModel

/// Waits until controllers have seen the objects that a restore wrote, and have stopped changing them.
enum ConvergenceWait {
    private struct State: Equatable {
        /// A hash of all but the status, which may never stop changing.
        var content: Int
        var isObserved: Bool
    }

    private static let quietPeriod: Duration = .seconds(1)
    /// A controller that makes no progress for so long may not be running.
    private static let idleMax: Duration = .seconds(5)
    private static let timeout: Duration = .seconds(30)

    /// - Returns: a warning for each object that has not settled in time.
    static func wait(for records: [RestoreRecord], in writer: any ObjectWriter)
        async throws -> [RestoreFinding]
    {
        let names: [ObjectName] = records.filter { $0.writes && $0.error == nil }.map(\.name)
        guard !names.isEmpty else { return [] }
        func read() async throws -> [ObjectName: State] {
            try await writer.read(names).reduce(into: [:]) { states, entry in
                states[entry.key] = entry.value.map { state(of: $0, entry.key) }
            }
        }
        let start: ContinuousClock.Instant = .now
        var last: [ObjectName: State] = try await read()
        let firstRead: ContinuousClock.Instant = .now
        // The more there is to read, the less often.
        let interval: Duration = min(max((firstRead - start) * 4, .milliseconds(100)), quietPeriod)
        var changed: [ObjectName: ContinuousClock.Instant] = [:]
        while true {
            try await Task.sleep(for: interval)
            let asked: ContinuousClock.Instant = .now
            let now: [ObjectName: State] = try await read()
            for name in names where now[name] != last[name] { changed[name] = .now }
            let open: [ObjectName] = names.filter {
                asked - (changed[$0] ?? firstRead) < quietPeriod || now[$0]?.isObserved == false
            }
            if open.isEmpty || asked - (changed.values.max() ?? firstRead) >= idleMax
                || .now > start + timeout
            {
                return open.map {
                    RestoreFinding(
                        $0,
                        now[$0]?.isObserved == false
                            ? "was read back before its controller had seen it"
                            : "was read back while it was still changing")
                }
            }
            last = now
        }
    }

    private static func state(of value: Bytes, _ name: ObjectName) -> State {
        // What is encrypted at rest is compared as it is.
        guard var json = try? JSON(parsing: value) else {
            return State(content: value.hashValue, isObserved: true)
        }
        let object: Resource = Resource(json)
        let isWorkload: Bool = name.group == "apps" && name.resource != "controllerrevisions"
        let observed: Int = object.integer("status.observedGeneration") ?? (isWorkload ? 0 : .max)
        json["status"] = nil
        for field in ["resourceVersion", "managedFields"] { json["metadata"]?[field] = nil }
        return State(
            content: json.encoded.hashValue,
            isObserved: object.isTerminating || name.kind == "pods"
                || observed >= object.generation)
    }
}
