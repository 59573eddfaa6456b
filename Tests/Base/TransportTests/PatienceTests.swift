import Dispatch
import NIOCore
import NIOPosix
import Testing

@testable import Transport

/// How long somebody is waited for.
@Suite struct PatienceTests {
    /// Runs `body` on a loop of its own, with what is to be called at the end.
    private func run(
        _ body: @escaping @Sendable (any EventLoop, @escaping @Sendable () -> Void) -> Void
    ) async throws {
        let group = MultiThreadedEventLoopGroup(numberOfThreads: 1)
        let loop = group.next()
        let done = loop.makePromise(of: Void.self)
        loop.execute { body(loop) { done.succeed(()) } }
        try await done.futureResult.get()
        try await group.shutdownGracefully()
    }

    @Test func `a loop that stood still has not waited`() async throws {
        try await run { loop, done in
            var isGivenUp = false
            _ = Patience(.milliseconds(500), on: loop) {
                isGivenUp = true
                done()
            }
            // Three times as long as the patience.
            _ = DispatchSemaphore(value: 0).wait(timeout: .now() + .milliseconds(1_500))
            // Due behind the first part, and before the second.
            loop.assumeIsolated().scheduleTask(in: .zero) { #expect(!isGivenUp) }
        }
    }

    @Test func `who has answered is not given up`() async throws {
        try await run { loop, done in
            let patience = Patience(.milliseconds(50), on: loop) { Issue.record("given up") }
            patience.end()
            // It would have come first.
            _ = Patience(.milliseconds(100), on: loop, giveUp: done)
        }
    }
}
