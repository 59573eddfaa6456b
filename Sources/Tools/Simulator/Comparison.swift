internal import Primitives
internal import StoreModel
internal import Verification

/// Closed-loop puts in place of a seed's own mix of requests.
enum WriteLoad: Sendable {
    /// Without a leader, the first member stands in for it.
    case atLeader
    case atFollower
    /// Client n uses member n.
    case spread
}

/// What members spend from `start` until the load ends.
struct Meter {
    let start: Int64
    var messages: Int = 0
    var bytes: Int = 0
    var syncs: Int = 0
}

extension Simulation {
    var isMetering: Bool { liveness == nil && now >= meter?.start ?? .max }

    func machine(under load: WriteLoad, client: Int) -> Int? {
        let running: [Int] = runningSlots
        guard let leader = leaderSlot ?? running.first else { return nil }
        return switch load {
        case .atLeader: leader
        case .atFollower: running.last { $0 != leader }
        case .spread: running[client % running.count]
        }
    }
}

/// The measurements of docs/internals/CONSENSUS.md for one algorithm and cluster size. Every run is
/// checked like any other.
package struct Comparison {
    package struct Figures {
        package var messagesPerWrite: Double
        package var bytesPerWrite: Double
        package var syncsPerWrite: Double
        package var medianMilliseconds: Double
        package var writesPerSecond: Double
    }

    /// The first election is over by then.
    private static let start: Int64 = 3 * second
    private static let window: Int64 = 2 * second

    private let consensus: Consensus
    private let members: Int
    private let seeds: ClosedRange<UInt64>

    package init(_ consensus: Consensus, members: Int, seeds: ClosedRange<UInt64>) {
        self.consensus = consensus
        self.members = members
        self.seeds = seeds
    }

    package func atLeader(clients: Int, lossPercent: Int = 0) throws(RunFailure) -> Figures {
        try measure(.atLeader, clients: clients, lossPercent: lossPercent)
    }

    package func atFollower() throws(RunFailure) -> Figures { try measure(.atFollower, clients: 1) }

    package func competing(clients: Int) throws(RunFailure) -> Figures {
        try measure(.spread, clients: clients)
    }

    /// The median time from the leader's crash until a write that began after it is acknowledged.
    /// Without a leader, one of the proposers crashes.
    package func recoveryMilliseconds() throws(RunFailure) -> Double {
        var times: [Int64] = []
        for seed in seeds.lowerBound...seeds.upperBound * 5 {
            var knobs: Knobs = knobs(.spread, clients: members)
            knobs.safetyNanoseconds = Self.start + 6 * second
            knobs.operationsPerSecond = 100 * members
            knobs.clientTimeout = 50 * millisecond
            let crash: FaultKind = .crash(.leader, .now, downtime: 60 * second)
            let writes: [Range<Int64>] = try run(seed, knobs, faults: [(Self.start, crash)]).writes
            guard let first = writes.map(\.upperBound).min() else {
                throw RunFailure("Liveness", "seed \(seed): no write after the crash")
            }
            times.append(first - Self.start)
        }
        return Self.median(times)
    }

    private func measure(
        _ load: WriteLoad, clients: Int, lossPercent: Int = 0
    ) throws(RunFailure) -> Figures {
        var knobs: Knobs = knobs(load, clients: clients)
        knobs.lossPermille = 10 * lossPercent
        var meters: [Meter] = []
        var latencies: [Int64] = []
        for seed in seeds {
            let result: (meter: Meter, writes: [Range<Int64>]) = try run(seed, knobs)
            meters.append(result.meter)
            latencies += result.writes.map { $0.upperBound - $0.lowerBound }
        }
        guard !latencies.isEmpty else { throw RunFailure("Liveness", "no write was acknowledged") }
        func each(_ part: (Meter) -> Int) -> Double {
            Double(meters.map(part).reduce(0, +)) / Double(latencies.count)
        }
        return Figures(
            messagesPerWrite: each(\.messages), bytesPerWrite: each(\.bytes),
            syncsPerWrite: each(\.syncs), medianMilliseconds: Self.median(latencies),
            writesPerSecond: Double(latencies.count) / Double(seeds.count)
                / (Double(Self.window) / 1e9))
    }

    private func run(
        _ seed: UInt64, _ knobs: Knobs, faults: [(at: Int64, kind: FaultKind)] = []
    ) throws(RunFailure) -> (meter: Meter, writes: [Range<Int64>]) {
        var request: RunRequest = RunRequest(seed: seed, profile: .calm)
        request.consensus = consensus
        var simulation: Simulation = Simulation(
            RunPlan(request, .calm, [], knobs, schedule: faults))
        simulation.meter = Meter(start: Self.start)
        if let failure = simulation.run().failure { throw failure }
        let writes: [Range<Int64>] = simulation.calls.history.compactMap { operation in
            guard case .completed(let end, _, _) = operation.outcome,
                operation.invokedAt >= Self.start, end <= knobs.safetyNanoseconds
            else { return nil }
            return operation.invokedAt..<end
        }
        return (simulation.meter ?? Meter(start: 0), writes)
    }

    private func knobs(_ load: WriteLoad, clients: Int) -> Knobs {
        var random: SplitMix64 = SplitMix64(seed: 1)
        var knobs: Knobs = Knobs(.calm, IngredientSet(), using: &random)
        (knobs.members, knobs.clients, knobs.load) = (members, clients, load)
        knobs.safetyNanoseconds = Self.start + Self.window
        (knobs.delayMin, knobs.delayJitter) = (500 * microsecond, 250 * microsecond)
        (knobs.syncNanoseconds, knobs.turnNanoseconds) = (millisecond, 20 * microsecond)
        (knobs.electionTicks, knobs.requestTimeoutTicks) = (10, 70)
        (knobs.keepsUp, knobs.clientTimeout) = (true, second)
        (knobs.operationsPerSecond, knobs.operationsMax) = (1_000_000, .max)
        (knobs.commitTicks, knobs.commitRecordsMax, knobs.commitBytesMax) = (50, 10_000, 16 << 20)
        (knobs.keys, knobs.valueBytesMax, knobs.requestsMax) = (100, 200, 10_000)
        return knobs
    }

    private static func median(_ times: [Int64]) -> Double {
        Double(times.sorted()[times.count / 2]) / 1e6
    }
}
