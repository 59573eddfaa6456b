internal import NIOCore
internal import Synchronization

/// Orders writes that would conflict with each other, such as those that allocate a Service's IP
/// address or charge a quota. Left to retry, n of them would take n² attempts.
///
/// The store's compares alone make such writes correct, also between servers. So a holder that is
/// slow, in a webhook for instance, can be passed.
final class WriteQueues: Sendable {
    enum Name: Hashable {
        case serviceAllocation
        case quota(namespace: String)
        /// Of the store's history to the front of a watch cache.
        case history(RegistryKeys)
    }

    struct Ticket: Sendable {
        fileprivate let name: Name
        fileprivate let number: UInt64
        fileprivate var expiry: Scheduled<Void>?
    }

    private struct Queue {
        var holder: UInt64
        var waiting: [(number: UInt64, continuation: CheckedContinuation<Void, Never>)] = []
    }

    private let holdMax: TimeAmount
    private let issued: Atomic<UInt64> = Atomic(0)
    private let queues: Mutex<[Name: Queue]> = Mutex([:])

    init(holdMax: TimeAmount = .milliseconds(250)) { self.holdMax = holdMax }

    /// Waits for those that came earlier. Every ticket must be released.
    func acquire(_ name: Name, on loop: any EventLoop) async -> Ticket {
        let number: UInt64 = issued.wrappingAdd(1, ordering: .relaxed).newValue
        await withCheckedContinuation { (continuation: CheckedContinuation<Void, Never>) in
            let isFirst: Bool = queues.withLock { queues in
                guard queues[name] != nil else {
                    queues[name] = Queue(holder: number)
                    return true
                }
                queues[name]?.waiting.append((number, continuation))
                return false
            }
            if isFirst { continuation.resume() }
        }
        let expiry: Scheduled<Void> = loop.scheduleTask(in: holdMax) {
            self.release(Ticket(name: name, number: number))
        }
        return Ticket(name: name, number: number, expiry: expiry)
    }

    func release(_ ticket: Ticket?) {
        guard let ticket else { return }
        ticket.expiry?.cancel()
        let next: CheckedContinuation<Void, Never>? = queues.withLock { queues in
            guard queues[ticket.name]?.holder == ticket.number else { return nil }
            guard let first = queues[ticket.name]?.waiting.first else {
                queues[ticket.name] = nil
                return nil
            }
            queues[ticket.name]?.waiting.removeFirst()
            queues[ticket.name]?.holder = first.number
            return first.continuation
        }
        next?.resume()
    }
}
