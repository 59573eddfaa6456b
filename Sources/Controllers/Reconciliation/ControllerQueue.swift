package import Environment
internal import HostSystem
internal import Planning
internal import Synchronization

/// How the work on a key has ended.
package enum WorkOutcome: Sendable {
    case done
    case requeue(after: Duration)
    /// It is tried again after a back-off.
    case failed
    /// Nothing was tried, so its earlier failures still count.
    case postponed
}

/// A work queue with its workers and metrics. Planners and operators both run on it.
package final class ControllerQueue<Key: Hashable & Comparable & Sendable>: Sendable {
    private struct State {
        var queue: WorkQueue<Key> = WorkQueue()
        var alarms: Alarms = Alarms()
        var queuedAt: [Key: MonotonicInstant] = [:]
        var startedAt: [Key: MonotonicInstant] = [:]
        var metrics: QueueMetrics = QueueMetrics()
        var isDraining: Bool = false
        var wake: AsyncStream<Void>.Continuation?
    }

    private static var delayMax: Duration { .seconds(10 * 365 * 86_400) }

    private let workers: Int
    private let clockwork: Clockwork
    private let state: Mutex<State> = Mutex(State())

    package init(workers: Int, clockwork: Clockwork) {
        self.workers = workers
        self.clockwork = clockwork
    }

    /// No worker takes one of them before all are in.
    package func add(_ keys: [Key]) {
        guard !keys.isEmpty else { return }
        let now: MonotonicInstant = clockwork.monotonic()
        change { state in
            for key in keys where state.queuedAt[key] == nil {
                state.queue.add(key)
                state.queuedAt[key] = now
                state.metrics.adds += 1
            }
        }
    }

    package func add(_ key: Key, at instant: MonotonicInstant) {
        change { $0.queue.add(key, at: instant) }
    }

    /// Starts no further work.
    package func drain() { change { $0.isDraining = true } }

    package var isIdle: Bool { state.withLock { $0.startedAt.isEmpty } }

    /// Whether no key is worked on, waits, or becomes due until then.
    func isAtRest(until instant: MonotonicInstant) -> Bool {
        state.withLock { state in
            state.startedAt.isEmpty && state.queue.count == 0
                && state.queue.nextDeadline.map { instant < $0 } ?? true
        }
    }

    package var metrics: QueueMetrics {
        let now: MonotonicInstant = clockwork.monotonic()
        return state.withLock { state in
            var metrics: QueueMetrics = state.metrics
            metrics.depth = state.queue.count
            metrics.running = state.startedAt.values.map { Self.seconds(from: $0, to: now) }
            return metrics
        }
    }

    /// Until the task is cancelled.
    package func run(_ work: @escaping @Sendable (Key) async -> WorkOutcome) async {
        let wakes: AsyncStream<Void> = AsyncStream(bufferingPolicy: .bufferingNewest(1)) { wake in
            change { $0.wake = wake }
        }
        await withDiscardingTaskGroup { group in
            for await _ in wakes {
                while !Task.isCancelled, let key = take() {
                    group.addTask { self.finish(key, await work(key)) }
                }
                guard let alarm = nextAlarm(), !PlantedBug.missesTimers.isActive else { continue }
                group.addTask {
                    await self.clockwork.wait(alarm)
                    self.change { $0.alarms.remove(alarm) }
                }
            }
        }
    }

    private func change(_ body: (inout State) -> Void) {
        let wake: AsyncStream<Void>.Continuation? = state.withLock { state in
            body(&state)
            return state.wake
        }
        wake?.yield()
    }

    private func take() -> Key? {
        let now: MonotonicInstant = clockwork.monotonic()
        return state.withLock { state in
            guard hasRoom(state), let key = state.queue.take(now: now) else { return nil }
            let queued: MonotonicInstant? = state.queuedAt.removeValue(forKey: key)
            // It came from a timer.
            if queued == nil { state.metrics.adds += 1 }
            state.metrics.waits.observe(Self.seconds(from: queued ?? now, to: now))
            state.startedAt[key] = now
            return key
        }
    }

    /// None while all workers are busy: a deadline that has passed would wake the loop for ever.
    private func nextAlarm() -> MonotonicInstant? {
        state.withLock { state in
            guard hasRoom(state), let next = state.queue.nextDeadline else { return nil }
            return state.alarms.add(next) ? next : nil
        }
    }

    private func hasRoom(_ state: State) -> Bool {
        !state.isDraining && state.startedAt.count < workers
    }

    private func finish(_ key: Key, _ outcome: WorkOutcome) {
        let now: MonotonicInstant = clockwork.monotonic()
        change { state in
            let start: MonotonicInstant = state.startedAt.removeValue(forKey: key) ?? now
            state.metrics.durations.observe(Self.seconds(from: start, to: now))
            switch outcome {
            case .failed where PlantedBug.dropsFailedWork.isActive: break
            case .done:
                state.metrics.successes += 1
                state.queue.forgetFailures(of: key)
            case .requeue(let delay):
                state.metrics.requeues += 1
                state.queue.forgetFailures(of: key)
                let bounded: Duration = min(max(delay, .milliseconds(1)), Self.delayMax)
                state.queue.add(
                    key, at: now.adding(milliseconds: Int64(bounded / .milliseconds(1))))
            case .failed:
                state.metrics.errors += 1
                state.queue.addAfterFailure(key, now: now)
            case .postponed: break
            }
            state.queue.finish(key)
        }
    }

    private static func seconds(from start: MonotonicInstant, to end: MonotonicInstant) -> Double {
        Double(max(0, end.nanoseconds(since: start))) / 1e9
    }
}
