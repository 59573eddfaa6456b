internal import Backups
internal import Objects
internal import Primitives
internal import ResourceModel

/// Waits until controllers have seen the objects that a restore wrote, and have stopped changing them.
enum Settling {
    private struct State: Equatable {
        /// A hash of all but the status, which may never stop changing.
        var content: Int
        var isObserved: Bool
    }

    private static let interval: Duration = .seconds(1)
    /// A controller that makes no progress for so many intervals may not be running.
    private static let idleIntervalsMax: Int = 5
    private static let timeout: Duration = .seconds(30)

    /// - Returns: a warning for each object that has not settled in time.
    static func wait(for records: [RestoreRecord], in destination: any RestoreDestination)
        async throws -> [RestoreEngine.Finding]
    {
        let names: [ObjectName] = records.filter { $0.writes && $0.error == nil }.map(\.name)
        guard !names.isEmpty else { return [] }
        func read() async throws -> [ObjectName: State] {
            try await destination.read(names).reduce(into: [:]) { states, entry in
                states[entry.key] = entry.value.map { state(of: $0, entry.key) }
            }
        }
        let deadline: ContinuousClock.Instant = .now + timeout
        var (last, idleIntervals): ([ObjectName: State], Int) = (try await read(), 0)
        while true {
            try await Task.sleep(for: interval)
            let now: [ObjectName: State] = try await read()
            let open: [ObjectName] = names.filter {
                now[$0] != last[$0] || now[$0]?.isObserved == false
            }
            idleIntervals = now == last ? idleIntervals + 1 : 0
            if open.isEmpty || idleIntervals >= idleIntervalsMax || .now > deadline {
                return open.map {
                    RestoreEngine.Finding(
                        name: $0,
                        text: now[$0]?.isObserved == false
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
                || observed >= object.integer("metadata.generation") ?? 0)
    }
}
