internal import CVirtualHost
internal import Dispatch
internal import Primitives
@_spi(ExperimentalCustomExecutors) @_spi(ExperimentalScheduling) internal import _Concurrency

/// Runs every job of every simulated process on one thread, in a seeded order and in virtual time.
/// A job belongs to the process that enqueued it, so processes wake each other only through `post`.
///
/// SAFETY: a run has one thread, and the runtime keeps a job until it has run, once.
final class Scheduler: TaskExecutor, SchedulingExecutor, @unchecked Sendable {
    struct Work {
        let process: SimulatedProcess
        let body: () -> Void
    }

    static let shared: Scheduler = Scheduler()
    /// Jobs take time, so that a fault can fall between any two.
    private static let jobNanoseconds: Int64 = 20_000
    private static let wallEpoch: Int64 = 1_800_000_000_000_000_000

    private(set) var current: SimulatedProcess = SimulatedProcess(on: nil)
    /// By which all wall clocks have leapt.
    var skippedDays: Int64 = 0
    /// Agents' jobs take that much less time, as if they ran side by side. On one core, many would starve their server.
    var agentCores: Int64 = 1
    /// Nanoseconds since the start.
    private(set) var now: Int64 = 0
    /// Of all jobs' times, messages and log lines.
    var trace: StableHasher = StableHasher()
    var random: SplitMix64 = SplitMix64(seed: 0)
    private var ready: [Work] = []
    /// A binary heap, with the next one first.
    private var timers: [(due: Int64, work: Work)] = []

    private struct Factory: ExecutorFactory {
        static var mainExecutor: any MainExecutor { PlatformExecutorFactory.mainExecutor }
        static var defaultExecutor: any TaskExecutor { Scheduler.shared }
    }

    var wallNanoseconds: Int64 {
        Self.wallEpoch + now + (skippedDays * 86_400 + (current.machine?.skewSeconds ?? 0))
            * 1_000_000_000
    }

    var seconds: Int { Int(now / 1_000_000_000) }

    /// Takes the real process over. `main` may block, and must end it.
    func run(seed: UInt64, in process: SimulatedProcess, main: @escaping @Sendable () -> Void)
        -> Never
    {
        random = SplitMix64(seed: seed)
        _createExecutors(factory: Factory.self)
        unsafe virtual_host_enter(
            random.next(),
            { wait, delay in
                Scheduler.shared.add(
                    (SimulatedProcess.with(id: wait.process), { virtual_host_resume(wait) }),
                    after: delay)
            },
            { bytes, count in
                Scheduler.shared.current.output?.append(
                    contentsOf: unsafe Bytes(UnsafeRawBufferPointer(start: bytes, count: count)))
                    != nil
            })
        process.post { DispatchQueue.global().async(execute: main) }
        while true {
            if ready.isEmpty {
                guard let next = timers.first else { invariantBroken("all tasks wait for ever") }
                now = max(now, next.due)
            }
            while let next = timers.first, next.due <= now { ready.append(takeTimer()) }
            // Mostly the newest, whose data is still in the cache.
            if random.next() % 4 == 0 { ready.swapAt(random.below(ready.count), ready.count - 1) }
            let work: Work = ready.removeLast()
            guard work.process.state == .running else {
                work.process.held.append(work)
                continue
            }
            let cores: Int64 = work.process.machine?.role == .agent ? agentCores : 1
            (current, now) = (work.process, now + max(1, Self.jobNanoseconds / cores))
            trace.combine(now)
            virtual_host_switch(
                current.id, current.machine?.addressBits ?? 0, now + 1_000_000_000_000,
                wallNanoseconds)
            work.body()
            work.process.jobsLeft -= 1
            if work.process.jobsLeft == 0 { work.process.end(code: nil) }
        }
    }

    func add(_ job: (SimulatedProcess, () -> Void), after nanoseconds: Int64 = 0) {
        let work = Work(process: job.0, body: job.1)
        guard nanoseconds > 0 else { return ready.append(work) }
        let due: Int64 = now + min(nanoseconds, 1 << 61)
        var index: Int = timers.count
        timers.append((due, work))
        while index > 0, timers[(index - 1) / 2].due > due {
            timers.swapAt(index, (index - 1) / 2)
            index = (index - 1) / 2
        }
    }

    private func takeTimer() -> Work {
        timers.swapAt(0, timers.count - 1)
        let next: Work = timers.removeLast().work
        var index: Int = 0
        while case var child = 2 * index + 1, child < timers.count {
            if child + 1 < timers.count, timers[child + 1].due < timers[child].due { child += 1 }
            guard timers[child].due < timers[index].due else { break }
            timers.swapAt(index, child)
            index = child
        }
        return next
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

    private func work(_ job: UnownedJob) -> (SimulatedProcess, () -> Void) {
        let run: @Sendable () -> Void = {
            unsafe job.runSynchronously(on: self.asUnownedTaskExecutor())
        }
        guard current.hasBlockingTasks else { return (current, run) }
        return (current, { DispatchQueue.global().async(execute: run) })
    }
}

extension Duration {
    var nanoseconds: Int64 {
        let (seconds, fraction): (Int64, Int64) = components
        return min(seconds, 1 << 31) * 1_000_000_000 + fraction / 1_000_000_000
    }
}

/// Returns early only if the task is cancelled.
func pass(_ time: Duration) async { try? await Task.sleep(for: time) }

/// Blocks the current fiber.
func block(for time: Duration) { virtual_host_park(0, time.nanoseconds) }
