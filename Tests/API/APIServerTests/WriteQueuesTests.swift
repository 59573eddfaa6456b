import NIOCore
import NIOPosix
import Synchronization
import TestThreads
import Testing

@testable import APIServer

private final class Counter: Sendable {
    let value = Mutex(0)
}

@Suite(.ownThreads) struct WriteQueuesTests {
    private let loop = MultiThreadedEventLoopGroup.singleton.next()

    @Test func `writers of one queue do not overlap`() async {
        let queues = WriteQueues(holdMax: .hours(1))
        let counter = Counter()
        await withDiscardingTaskGroup { group in
            for _ in 0..<50 {
                group.addTask {
                    let ticket = await queues.acquire(.serviceAllocation, on: loop)
                    let read = counter.value.withLock { $0 }
                    await Task.yield()
                    counter.value.withLock { $0 = read + 1 }
                    queues.release(ticket)
                }
            }
        }
        #expect(counter.value.withLock { $0 } == 50)
    }

    @Test func `a holder that hangs is passed`() async {
        let queues = WriteQueues(holdMax: .milliseconds(20))
        let start = NIODeadline.now()
        let hanging = await queues.acquire(.quota(namespace: "a"), on: loop)
        let next = await queues.acquire(.quota(namespace: "a"), on: loop)
        #expect(NIODeadline.now() >= start + .milliseconds(20))
        queues.release(hanging)
        queues.release(next)
    }
}
