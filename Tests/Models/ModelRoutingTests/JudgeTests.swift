import Foundation
import TestThreads
import Testing

/// Rolls out a sound version and a worse one for each seed from `first` on, until there are
/// `least` of each and `budget` is used.
private func expectFigures(
    of least: Int, from first: UInt64 = 0, budget: Duration = .zero, isFast: Bool = false
) {
    var (sound, worse) = ([SeededRollout.Ending: Int](), [SeededRollout.Ending: Int]())
    var count = 0
    let end = ContinuousClock.now + budget
    while count < least || ContinuousClock.now < end {
        func ending(worse: Double) -> SeededRollout.Ending {
            var rollout = SeededRollout(seed: first + UInt64(count), worse: worse, isFast: isFast)
            return rollout.run()
        }
        sound[ending(worse: 0), default: 0] += 1
        worse[ending(worse: 0.2), default: 0] += 1
        count += 1
    }
    print("of \(count) rollouts from seed \(first), sound: \(sound); 20 points worse: \(worse)")
    #expect(
        sound[.rolledBack, default: 0] <= count / 100 && worse[.kept, default: 0] <= count / 100)
    // A judge that never decides would pass the line above.
    #expect(sound[.held, default: 0] <= count / 50 && worse[.held, default: 0] <= count / 50)
}

@Suite struct JudgeTests {
    @Test func `sound versions stay and worse ones go`() { expectFigures(of: 300) }

    @Test func `a version that fails everything is gone within 20 requests`() {
        for seed: UInt64 in 0..<200 {
            var rollout = SeededRollout(seed: seed, worse: 1, nodes: 1, isFast: seed >= 190)
            #expect(rollout.run() == .rolledBack && rollout.failedRequests <= 20, "seed \(seed)")
        }
    }
}

/// The least counts keep chance from crossing the limits.
@Suite(.heavy) struct FullJudgeTests {
    private let seed = ProcessInfo.processInfo.environment["KEELSON_SEED"].flatMap { UInt64($0) }
    private let budget = Duration.seconds(
        ProcessInfo.processInfo.environment["SEED_SECONDS"].flatMap { Int($0) } ?? 120)

    @Test func `the limits hold for new seeds`() {
        expectFigures(of: 2_000, from: seed ?? 0, budget: budget)
    }

    @Test func `they hold at thousands of requests a second`() {
        expectFigures(of: 500, from: seed ?? 0, budget: budget, isFast: true)
    }
}

@Suite(.heavy) struct FullReleaseJudgeTests {
    @Test func `the figures of the manual hold over 10,000 rollouts`() { expectFigures(of: 10_000) }
}
