public import Operators
public import Planning
public import ResourceModel

/// What users do to a cluster, for checking that controllers reach the same state whatever fails
/// on the way.
///
///     var scenario = Scenario { [WebsiteController()] }
///     scenario.apply(site)
///     scenario.settle()
///     scenario.delete(reference)
///     #expect(try await scenario.check() == nil)
///
/// A run is a function of its seed, provided that the controllers use no clock, randomness or
/// concurrency of their own.
public struct Scenario: Sendable {
    enum Action: Sendable {
        case apply(JSON)
        case patch(ObjectReference, JSON)
        case setStatus(ObjectReference, JSON)
        case delete(ObjectReference)
        case settle
    }

    let controllers: @Sendable () -> [any Controller]
    private(set) var actions: [Action] = []
    /// Empties the fakes of outside systems before each run.
    public var resetOutside: @Sendable () -> Void = {}
    /// The state of those fakes, which is compared like the objects.
    public var outsideState: @Sendable () -> JSON = { .null }
    /// A run that has not settled after so many reconciles fails.
    public var reconcilesMax: Int = 2_000

    /// - Parameter controllers: called at each start and restart, so that a crash loses what the
    ///   controllers keep in memory. The CRDs of their kinds are installed.
    public init(_ controllers: @escaping @Sendable () -> [any Controller]) {
        self.controllers = controllers
    }

    /// Server-side applies a manifest, after waiting for a deletion in progress to finish.
    public mutating func apply(_ object: JSON) { actions.append(.apply(object)) }

    /// Sends a merge patch. Like `setStatus` and `delete`, it first waits for the object to exist.
    public mutating func patch(_ reference: ObjectReference, _ patch: JSON) {
        actions.append(.patch(reference, patch))
    }

    /// Stands in for another controller, such as the one that reports a Deployment's ready pods.
    public mutating func setStatus(_ reference: ObjectReference, _ status: JSON) {
        actions.append(.setStatus(reference, status))
    }

    public mutating func delete(_ reference: ObjectReference) { actions.append(.delete(reference)) }

    /// Waits until the controllers are idle, and compares the state there as well as at the end.
    /// Without it, the next action races with them.
    public mutating func settle() { actions.append(.settle) }

    /// Runs without faults.
    /// - Returns: the final state, for assertions of your own.
    /// - Throws: `OperatorError` if an action fails or the controllers never settle.
    public func run() async throws -> InMemoryAPI {
        try await reference().api
    }

    /// Runs once with a crash after each of the controllers' writes, then `randomRuns` times with
    /// crashes, failed writes, lost responses, stale caches and missed events.
    /// - Returns: the first run whose state differs from the run without faults.
    public func check(randomRuns: Int = 100) async throws -> Divergence? {
        let reference: Simulation = try await reference()
        for seed in 0..<reference.writes + max(0, randomRuns) {
            if let found = await divergence(seed + 1, from: reference) { return found }
        }
        return nil
    }

    /// Repeats one run of `check`.
    public func replay(seed: Int) async throws -> Divergence? {
        await divergence(seed, from: try await reference())
    }

    private func reference() async throws -> Simulation {
        let simulation: Simulation = Simulation(self, faults: .none)
        try await simulation.run()
        return simulation
    }

    private func divergence(_ seed: Int, from reference: Simulation) async -> Divergence? {
        let simulation: Simulation = Simulation(
            self, faults: seed <= reference.writes ? .crash(afterWrite: seed) : .random(seed: seed))
        var differences: [String] = []
        do {
            try await simulation.run()
        } catch {
            differences = [Engine.text(error)]
        }
        for (index, (expected, actual)) in zip(reference.states, simulation.states).enumerated() {
            let found: [String] = actual.differences(from: expected)
            guard !found.isEmpty else { continue }
            let place: String = index + 1 == reference.states.count ? "end" : "settle \(index + 1)"
            differences = found.map { "\(place): \($0)" }
            break
        }
        guard !differences.isEmpty else { return nil }
        return Divergence(seed: seed, differences: differences, trace: simulation.trace)
    }
}

/// A run that reached another state than the run without faults.
public struct Divergence: Sendable, Equatable, CustomStringConvertible {
    /// For `Scenario.replay`.
    public let seed: Int
    public let differences: [String]
    /// The actions, writes and faults of the run, in order.
    public let trace: [String]

    public var description: String {
        (["seed \(seed) diverges:"] + differences.map { "  " + $0 } + ["trace:"]
            + trace.suffix(200).map { "  " + $0 }).joined(separator: "\n")
    }
}
