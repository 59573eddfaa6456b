internal import CVirtualHost
internal import Primitives
@_spi(ExperimentalCustomExecutors) @_spi(ExperimentalScheduling) internal import _Concurrency

/// Runs every job of every simulated process on one thread, in a seeded order and in virtual time.
/// A job belongs to the process that enqueued it, so processes wake each other only through `post`.
///
/// SAFETY: a run has one thread, and the runtime keeps a job until it has run, once.
final class Scheduler: TaskExecutor, SchedulingExecutor, @unchecked Sendable {
    typealias Work = (process: SimulatedProcess, body: () -> Void)

    static let shared: Scheduler = Scheduler()
    /// Jobs take time, so that a fault can fall between any two.
    private static let jobNanoseconds: Int64 = 20_000
    private static let wallEpoch: Int64 = 1_800_000_000_000_000_000

    private(set) var current: SimulatedProcess = SimulatedProcess()
    /// Nanoseconds since the start.
    private(set) var now: Int64 = 0
    /// Of all jobs' times, messages and log lines.
    var trace: StableHasher = StableHasher()
    var random: SplitMix64 = SplitMix64(seed: 0)
    private var ready: [Work] = []
    /// The next one last.
    private var timers: [(due: Int64, work: Work)] = []

    private struct Factory: ExecutorFactory {
        static var mainExecutor: any MainExecutor { PlatformExecutorFactory.mainExecutor }
        static var defaultExecutor: any TaskExecutor { Scheduler.shared }
    }

    var wallNanoseconds: Int64 { Self.wallEpoch + now + current.clockOffset.nanoseconds }

    /// Takes the real process over. `main` must end it.
    func run(seed: UInt64, main: @escaping @Sendable () async -> Void) -> Never {
        random = SplitMix64(seed: seed)
        _createExecutors(factory: Factory.self)
        virtual_host_enter(random.next()) { block in
            Scheduler.shared.current.post { virtual_host_run(block) }
        }
        spawn(in: current, main)
        while true {
            if ready.isEmpty {
                guard let next = timers.last else { invariantBroken("all tasks wait for ever") }
                now = max(now, next.due)
            }
            while let next = timers.last, next.due <= now { ready.append(timers.removeLast().work) }
            ready.swapAt(random.below(ready.count), ready.count - 1)
            let work: Work = ready.removeLast()
            guard work.process.state == .running else {
                work.process.held.append(work)
                continue
            }
            (current, now) = (work.process, now + Self.jobNanoseconds)
            trace.combine(now)
            virtual_host_set_time(now + 1_000_000_000_000, wallNanoseconds)
            work.body()
        }
    }

    func add(_ work: Work, after nanoseconds: Int64 = 0) {
        guard nanoseconds > 0 else { return ready.append(work) }
        let due: Int64 = now + min(nanoseconds, 1 << 61)
        var (low, high): (Int, Int) = (0, timers.count)
        while low < high {
            let middle: Int = (low + high) / 2
            if timers[middle].due > due { low = middle + 1 } else { high = middle }
        }
        timers.insert((due, work), at: low)
    }

    func spawn(in process: SimulatedProcess, _ body: @escaping @Sendable () async -> Void) {
        process.post { Task.detached(operation: body) }
    }

    func enqueue(_ job: consuming ExecutorJob) { add(work(UnownedJob(job))) }

    func enqueue<C: Clock>(
        _ job: consuming ExecutorJob, after delay: C.Duration, tolerance: C.Duration?, clock: C
    ) {
        guard let delay = delay as? Duration else { invariantBroken("an unknown clock") }
        add(work(UnownedJob(job)), after: delay.nanoseconds)
    }

    private func work(_ job: UnownedJob) -> Work {
        (current, { unsafe job.runSynchronously(on: self.asUnownedTaskExecutor()) })
    }
}

/// The owner of jobs. Those of a dead one are kept and never run, so none of its clean-up happens.
final class SimulatedProcess: @unchecked Sendable {
    enum State {
        case running, paused, dead
    }

    var clockOffset: Duration = .zero
    var state: State = .running {
        didSet {
            guard state == .running else { return }
            for work in exchange(&held, with: []) { Scheduler.shared.add(work) }
        }
    }
    fileprivate var held: [Scheduler.Work] = []
    private var inbox: [() -> Void] = []

    /// Runs `body` in this process, after all that was posted before.
    func post(_ body: @escaping () -> Void) {
        inbox.append(body)
        Scheduler.shared.add((self, { self.inbox.removeFirst()() }))
    }

    /// Runs `body` in this process, and returns in the caller's.
    func call<Value: Sendable>(_ body: @escaping @Sendable () async -> Value) async -> Value {
        let caller: SimulatedProcess = Scheduler.shared.current
        return await withCheckedContinuation { continuation in
            Scheduler.shared.spawn(in: self) {
                let value: Value = await body()
                caller.post { continuation.resume(returning: value) }
            }
        }
    }
}

extension Duration {
    var nanoseconds: Int64 { Int64(clamping: attoseconds / 1_000_000_000) }
}

/// Returns early only if the task is cancelled.
func pass(_ time: Duration) async { try? await Task.sleep(for: time) }
