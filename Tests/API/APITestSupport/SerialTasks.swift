// `swift build` without tests compiles this target as well, but has no testing library.
#if canImport(Testing)
import Dispatch
import Synchronization
import Testing

/// Runs a test and its child tasks one at a time, so that it can tell when all others are waiting.
package struct SerialTasks: TestTrait, SuiteTrait, TestScoping {
    @TaskLocal private static var executor: CountingExecutor?

    package var isRecursive: Bool { true }

    /// Whether no task but the calling one is ready to run.
    static var areOthersSuspended: Bool {
        guard let executor else { fatalError("the suite lacks .serialTasks") }
        dispatchPrecondition(condition: .onQueue(executor.queue))
        return executor.waiting.load(ordering: .sequentiallyConsistent) == 0
    }

    package func provideScope(
        for test: Test, testCase: Test.Case?, performing function: @Sendable () async throws -> Void
    ) async throws {
        let executor = CountingExecutor()
        try await Self.$executor.withValue(executor) {
            try await withTaskExecutorPreference(executor) { try await function() }
        }
    }
}

extension Trait where Self == SerialTasks {
    package static var serialTasks: Self { SerialTasks() }
}

private final class CountingExecutor: TaskExecutor {
    let queue = DispatchQueue(label: "serial tasks")
    let waiting = Atomic(0)

    func enqueue(_ job: UnownedJob) {
        waiting.add(1, ordering: .sequentiallyConsistent)
        queue.async {
            self.waiting.subtract(1, ordering: .sequentiallyConsistent)
            job.runSynchronously(on: self.asUnownedTaskExecutor())
        }
    }
}
#endif
