internal import Dispatch
internal import Synchronization

/// Notes a subject in the journal for each part of the tasks that prefer it, so that a trap anywhere
/// in asynchronous work is laid to its object.
///
/// SAFETY: the runtime keeps a job until it has run, once, and the closure keeps the executor.
package final class JournalExecutor: TaskExecutor {
    private let subject: Mutex<String>

    /// - Parameter subject: from `Quarantine.judge`.
    package init(_ subject: String) { self.subject = Mutex(subject) }

    /// The object has changed.
    package func note(_ subject: String) { self.subject.withLock { $0 = subject } }

    package func enqueue(_ job: consuming ExecutorJob) {
        let job: UnownedJob = UnownedJob(job)
        DispatchQueue.global().async {
            Quarantine.noting(self.subject.withLock { $0 }) {
                unsafe job.runSynchronously(on: self.asUnownedTaskExecutor())
            }
        }
    }
}
