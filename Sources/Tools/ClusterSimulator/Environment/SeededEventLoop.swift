internal import Dispatch
internal import NIOCore

/// An event loop of the current simulated process.
///
/// SAFETY: `@unchecked Sendable` because a run has one thread.
final class SeededEventLoop: EventLoop, @unchecked Sendable {
    private let process: SimulatedProcess = Scheduler.shared.current
    private(set) var inEventLoop: Bool = false
    private var isBlocked: Bool = false
    private var tasks: [() -> Void] = []
    private var timers: [Int: () -> Void] = [:]
    private var lastTimer: Int = 0

    var now: NIODeadline { .now() }

    /// For code that waits for what it submits: there is no other thread, so that runs at once.
    func blocking(_ body: () throws -> Void) rethrows {
        (inEventLoop, isBlocked) = (true, true)
        defer { (inEventLoop, isBlocked) = (false, false) }
        try body()
    }

    func execute(_ task: @escaping @Sendable () -> Void) {
        tasks.append(task)
        Scheduler.shared.add((process, { self.enter(self.tasks.removeFirst()) }))
    }

    func submit<T>(_ task: @escaping @Sendable () throws -> T) -> EventLoopFuture<T> {
        let promise: EventLoopPromise<T> = makePromise()
        let body: @Sendable () -> Void = {
            promise.assumeIsolated().completeWith(Result(catching: task))
        }
        if isBlocked { body() } else { execute(body) }
        return promise.futureResult
    }

    func scheduleTask<T>(deadline: NIODeadline, _ task: @escaping @Sendable () throws -> T)
        -> Scheduled<T>
    {
        scheduleTask(in: deadline - now, task)
    }

    func scheduleTask<T>(in delay: TimeAmount, _ task: @escaping @Sendable () throws -> T)
        -> Scheduled<T>
    {
        let promise: EventLoopPromise<T> = makePromise()
        lastTimer += 1
        let id: Int = lastTimer
        timers[id] = { promise.assumeIsolated().completeWith(Result(catching: task)) }
        Scheduler.shared.add(
            (process, { self.enter(self.timers.removeValue(forKey: id) ?? {}) }),
            after: delay.nanoseconds)
        return Scheduled(promise: promise) { self.timers[id] = nil }
    }

    func shutdownGracefully(
        queue: DispatchQueue, _ callback: @escaping @Sendable ((any Error)?) -> Void
    ) {
        callback(nil)
    }

    // swift-format-ignore
    func _preconditionSafeToWait(file: StaticString, line: UInt) {
        precondition(isBlocked, "a wait would stop the only thread", file: file, line: line)
    }

    private func enter(_ task: () -> Void) {
        inEventLoop = true
        task()
        inEventLoop = false
    }
}
