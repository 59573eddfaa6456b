internal import Dispatch
internal import NIOCore
internal import Transport

/// An event loop of a simulated process.
///
/// SAFETY: `@unchecked Sendable` because a run has one thread.
final class SeededEventLoop: VirtualEventLoop, @unchecked Sendable {
    let process: SimulatedProcess
    private let network: Network
    private(set) var inEventLoop: Bool = false
    private var tasks: [() -> Void] = []
    private var timers: [Int: () -> Void] = [:]
    private var lastTimer: Int = 0

    var now: NIODeadline { .now() }

    init(_ network: Network, in process: SimulatedProcess = Scheduler.shared.current) {
        (self.network, self.process) = (network, process)
    }

    func listen(at address: String, _ initializer: @escaping Initializer) {
        network.streams[qualified(address)] = (self, initializer)
    }

    func serve(at address: String, _ connection: LocalConnection, tls: TLSFiles?) {
        network.services[qualified(address)] = (process, connection, tls)
    }

    func connect(to address: String, timeout: TimeAmount, _ initializer: @escaping Initializer)
        -> EventLoopFuture<any Channel>
    {
        network.connect(from: self, to: address, timeout: timeout, initializer)
    }

    private func qualified(_ address: String) -> String {
        network.key(of: address, on: process.machine)
    }

    func run(after nanoseconds: Int64, _ task: @escaping () -> Void) {
        Scheduler.shared.add((process, { self.enter(task) }), after: nanoseconds)
    }

    func execute(_ task: @escaping @Sendable () -> Void) {
        tasks.append(task)
        guard tasks.count == 1 else { return }
        run(after: 0) { for task in exchange(&self.tasks, with: []) { task() } }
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
        run(after: delay.nanoseconds) { self.timers.removeValue(forKey: id)?() }
        return Scheduled(promise: promise) { self.timers[id] = nil }
    }

    func shutdownGracefully(
        queue: DispatchQueue, _ callback: @escaping @Sendable ((any Error)?) -> Void
    ) {
        callback(nil)
    }

    private func enter(_ task: () -> Void) {
        inEventLoop = true
        task()
        inEventLoop = false
    }
}
