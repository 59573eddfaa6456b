internal import Dispatch
internal import Synchronization

/// Runs asynchronous code on a thread that has to block until it ends, such as a command's.
///
/// It needs no thread of the cooperative pool, so the code may block or call it again, and it starts
/// no thread that could take a signal which the command waits for.
package final class CallerThread: TaskExecutor {
    // SAFETY: the task and its children run only inside `run`, on the caller's thread, so nothing
    // that `work` captures or returns reaches another thread. The task retains its executor.
    private let jobs = Mutex<[UnownedJob]>([])
    private let queued = DispatchSemaphore(value: 0)

    private final class Call<Value>: @unchecked Sendable {
        let work: () async throws -> Value
        var result: Result<Value, any Error>?

        init(_ work: @escaping () async throws -> Value) { self.work = work }
    }

    package static func run<Value>(_ work: @escaping () async throws -> Value) throws -> Value {
        let thread = CallerThread()
        let call = Call(work)
        Task.detached(executorPreference: thread) {
            do {
                call.result = .success(try await call.work())
            } catch {
                call.result = .failure(error)
            }
        }
        while true {
            thread.queued.wait()
            let job: UnownedJob = thread.jobs.withLock { $0.removeFirst() }
            unsafe job.runSynchronously(on: thread.asUnownedTaskExecutor())
            if let result = call.result { return try result.get() }
        }
    }

    package func enqueue(_ job: consuming ExecutorJob) {
        let unowned = UnownedJob(job)
        // Once the job is queued, the task may end and release its executor.
        let queued: DispatchSemaphore = queued
        jobs.withLock { $0.append(unowned) }
        queued.signal()
    }
}
