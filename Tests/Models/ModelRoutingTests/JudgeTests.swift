import TestThreads
import Testing

private func endings(of count: UInt64, worse: Double, isFast: Bool) -> [SeededRollout.Ending: Int] {
    (0..<count).reduce(into: [:]) { endings, seed in
        var rollout = SeededRollout(seed: seed, worse: worse, isFast: isFast)
        endings[rollout.run(), default: 0] += 1
    }
}

private func expectFigures(of count: UInt64, isFast: Bool = false) {
    let (sound, worse) = (
        endings(of: count, worse: 0, isFast: isFast), endings(of: count, worse: 0.2, isFast: isFast)
    )
    print("of \(count) rollouts, sound: \(sound); 20 points worse: \(worse)")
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

@Suite(.heavy) struct FullJudgeTests {
    @Test func `the figures of the manual hold over 10,000 rollouts`() { expectFigures(of: 10_000) }

    @Test func `they hold at thousands of requests a second`() {
        expectFigures(of: 500, isFast: true)
    }
}
