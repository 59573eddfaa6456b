import Primitives
import Testing

@Suite struct BackoffTests {
    private let backoff = Backoff(firstMilliseconds: 100, longestMilliseconds: 500)

    @Test func `the delay doubles up to its bound`() {
        let delays = [-1, 0, 1, 2, 3, .max].map { backoff.milliseconds(retry: $0) }
        #expect(delays == [100, 100, 200, 400, 500, 500])
    }

    @Test func `jitter takes up to half off, also at the bound`() {
        #expect([0, 0.5, 1].map { backoff.milliseconds(retry: 9, jitter: $0) } == [500, 375, 250])
    }
}
