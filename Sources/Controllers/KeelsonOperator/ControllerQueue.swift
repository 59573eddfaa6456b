internal import Environment
internal import Operators
internal import Planning
internal import Reconciliation
internal import Synchronization

/// The work queue of one controller, with its workers and metrics.
final class ControllerQueue: Sendable {
    private struct State {
        var queue: WorkQueue<ObjectKey> = WorkQueue()
        var alarms: Alarms = Alarms()
        var queuedAt: [ObjectKey: MonotonicInstant] = [:]
        var startedAt: [ObjectKey: MonotonicInstant] = [:]
        var metrics: QueueMetrics = QueueMetrics()
        var isDraining: Bool = false
        var wake: AsyncStream<Void>.Continuation?
    }

    private static let delayMax: Duration = .seconds(10 * 365 * 86_400)

    let name: String
    private let workers: Int
    private let clockwork: Clockwork
    private let state: Mutex<State> = Mutex(State())

    init(name: String, workers: Int, clockwork: Clockwork) {
        self.name = name
        self.workers = workers
        self.clockwork = clockwork
    }

    func add(_ key: ObjectKey) {
        let now: MonotonicInstant = clockwork.monotonic()
        change { state in
            state.queue.add(key)
            guard state.queuedAt[key] == nil else { return }
            state.queuedAt[key] = now
            state.metrics.adds += 1
        }
    }

    /// Starts no further reconcile.
    func drain() { change { $0.isDraining = true } }

    var isIdle: Bool { state.withLock { $0.startedAt.isEmpty } }

    var metrics: QueueMetrics {
        let now: MonotonicInstant = clockwork.monotonic()
        return state.withLock { state in
            var metrics: QueueMetrics = state.metrics
            metrics.depth = state.queue.count
            metrics.running = state.startedAt.values.map { Self.seconds(from: $0, to: now) }
            return metrics
        }
    }

    /// Until the task is cancelled.
    func run(_ reconcile: @escaping @Sendable (ObjectKey) async -> Engine.Outcome) async {
        let wakes: AsyncStream<Void> = AsyncStream(bufferingPolicy: .bufferingNewest(1)) { wake in
            change { $0.wake = wake }
        }
        await withDiscardingTaskGroup { group in
            for await _ in wakes {
                while !Task.isCancelled, let key = take() {
                    group.addTask { self.finish(key, await reconcile(key)) }
                }
                guard let alarm = nextAlarm() else { continue }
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

    private func take() -> ObjectKey? {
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

    private func finish(_ key: ObjectKey, _ outcome: Engine.Outcome) {
        let now: MonotonicInstant = clockwork.monotonic()
        change { state in
            let start: MonotonicInstant = state.startedAt.removeValue(forKey: key) ?? now
            state.metrics.durations.observe(Self.seconds(from: start, to: now))
            switch outcome {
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
            }
            state.queue.finish(key)
        }
    }

    private static func seconds(from start: MonotonicInstant, to end: MonotonicInstant) -> Double {
        Double(max(0, end.nanoseconds(since: start))) / 1e9
    }
}
