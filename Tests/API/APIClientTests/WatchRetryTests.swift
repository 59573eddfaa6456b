import APIClient
import ResourceModel
import Testing

@Suite struct WatchRetryTests {
    @Test(arguments: [(410, true), (404, true), (403, false), (429, false), (503, false)])
    func `only an expired version or a missing kind needs a list`(code: Int, needsList: Bool) {
        var retry = WatchRetry()
        let step = retry.next(
            after: APIFailure(code, .unknown, ""), openFor: .zero, hasAdvanced: false)
        #expect(step.needsList == needsList)
    }

    @Test(arguments: [(0, true, 50), (6, false, 50), (1, false, 300)])
    func `the delay grows until a watch works`(seconds: Int, hasAdvanced: Bool, milliseconds: Int) {
        var retry = WatchRetry(longestDelay: .milliseconds(300))
        let delays = (0..<4).map { _ in
            retry.next(after: nil, openFor: .zero, hasAdvanced: false, jitter: 0).delay
        }
        #expect(delays == [50, 100, 200, 300].map { Duration.milliseconds($0) })
        let step = retry.next(
            after: nil, openFor: .seconds(seconds), hasAdvanced: hasAdvanced, jitter: 0)
        #expect(step.delay == .milliseconds(milliseconds))
    }
}
