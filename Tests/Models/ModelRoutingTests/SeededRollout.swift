import GatewayModel
import ModelRouting
import Primitives

/// A rollout on several nodes, with the gateways' judges and the controller's decisions as they
/// ship. Time passes in requests.
struct SeededRollout {
    enum Ending { case kept, rolledBack, held }

    private struct Node {
        /// Its requests are whether the input is bad.
        var judge: CanaryAnalyzer<Bool>
        var reported = CanaryReport(id: "t")
    }

    private(set) var failedRequests = 0
    private var random: SplitMix64
    private var nodes: [Node] = []
    private let worse: Double
    /// Failures of a sound revision, and the share of bad input from noisy clients.
    private let flaky: Double
    private let noise: Double
    private let isHostile: Bool
    private let requestsPerSecond: Double
    private let shares: [Double]
    private var burst = 0
    private var clock = 0.0

    /// - Parameter worse: how much more often the candidate fails than the stable revision.
    init(seed: UInt64, worse: Double, nodes count: Int? = nil, isFast: Bool = false) {
        var random = SplitMix64(seed: seed)
        func any<Value>(_ values: Value...) -> Value { values.randomElement(using: &random)! }
        (flaky, noise, isHostile) = (any(0, 0, 0.01, 0.05), any(0, 0, 0.05, 0.3), any(false, true))
        requestsPerSecond = isFast ? any(1_000, 1_000, 2_000, 5_000) : any(1.0 / 60, 1, 30, 100)
        shares = any([1], [0.5, 1], [0.2, 0.5, 1])
        let (history, count) = (any(0, 30, 200), count ?? any(1, 2, 5))
        (self.random, self.worse) = (random, worse)
        for _ in 0..<count {
            var track = RevisionOutcomes()
            for _ in 0..<history / count {
                track.record(.write, isFailure: isBadInput() || chance(flaky), microseconds: 1)
            }
            let trial = Trial(id: "t", candidate: "new", stable: "old")
            nodes.append(Node(judge: CanaryAnalyzer(trial, before: track)))
        }
    }

    private mutating func chance(_ rate: Double) -> Bool {
        Double(random.next() >> 11) / Double(1 << 53) < rate
    }

    private mutating func isBadInput() -> Bool {
        if isHostile, burst == 0, chance(0.01) { burst = 40 }
        burst = max(0, burst - 1)
        return burst > 0 || chance(noise)
    }

    /// The steps, `Verifying`, and then the time in which the old revision is the fallback.
    mutating func run() -> Ending {
        var (stage, start, hasStable) = (0, 0, true)
        var (stageBegan, lastReport) = (0.0, 0.0)
        // Replays and reports take time, whatever the rate.
        for _ in 0..<max(3_000, Int(30 * requestsPerSecond)) {
            let second = Int(clock)
            clock += 1 / requestsPerSecond
            for index in nodes.indices where Int(clock) > second {
                nodes[index].judge.tick(hasStable: hasStable, isTimed: true)
            }
            serve(share: shares[min(stage, shares.count - 1)], hasStable: hasStable)
            guard clock - lastReport >= 0.5 else { continue }
            lastReport = clock
            var sum = CanaryReport(id: "t")
            for index in nodes.indices {
                // Reports are late or lost.
                if chance(0.6) { nodes[index].reported = nodes[index].judge.report }
                sum.add(nodes[index].reported)
            }
            let margins = RolloutMargins()
            if sum.verdict ?? RolloutAnalysis.verdict(on: sum, margins) != nil {
                return .rolledBack
            }
            if stage >= shares.count {
                hasStable = RolloutAnalysis.needsReplays(sum, margins)
                if !hasStable, RolloutAnalysis.isCleared(sum, margins) { return .kept }
            } else if RolloutAnalysis.allowsNextStep(sum, margins),
                stage == shares.count - 1 ? clock - stageBegan >= 2 : sum.main.telling - start >= 20
            {
                (stage, start, stageBegan) = (stage + 1, sum.main.telling, clock)
            }
        }
        return .held
    }

    private mutating func serve(share: Double, hasStable: Bool) {
        let (index, isBad) = (Int.random(in: nodes.indices, using: &random), isBadInput())
        let route = chance(0.04) ? "POST /explain" : "POST /infer"
        if chance(share), !nodes[index].judge.holdsBack {
            let fails = isBad || chance(flaky + worse / (1 - noise))
            if fails, !isBad { failedRequests += 1 }
            nodes[index].judge.recordCandidate(
                .write, route: route, isFailure: fails, microseconds: 1, request: isBad)
        } else if hasStable {
            let fails = isBad || chance(flaky)
            nodes[index].judge.recordStable(.write, route: route, isFailure: fails, microseconds: 1)
        }
        while hasStable, let replay = nodes[index].judge.nextReplay() {
            let fails = replay.request || chance(flaky)
            nodes[index].judge.finish(replay, stableFailed: fails)
        }
    }
}
