// `swift build` without tests compiles this target as well, but has no testing library.
#if canImport(Testing)
import Dispatch
public import Testing

/// Gives each test a thread of its own. Such tests wait for other processes, or for a socket, and
/// block their thread meanwhile; Swift's tasks share as many threads as there are processors, so
/// that on two of them two such tests keep all others of the process from going on, and their time
/// limits run.
public struct OwnThreads: SuiteTrait, TestTrait, TestScoping {
    /// It holds for suites within a suite, too.
    public let isRecursive = true

    /// Runs a test on its thread.
    public func provideScope(
        for test: Test, testCase: Test.Case?, performing function: @Sendable () async throws -> Void
    ) async throws {
        guard testCase != nil else { return try await function() }
        try await withTaskExecutorPreference(OwnThread()) { try await function() }
    }
}

extension Trait where Self == OwnThreads {
    /// Each test on a thread of its own.
    public static var ownThreads: Self { OwnThreads() }
}

/// Runs tasks on one thread.
private final class OwnThread: TaskExecutor {
    private let queue = DispatchQueue(label: "test")

    func enqueue(_ job: consuming ExecutorJob) {
        let job = UnownedJob(job)
        queue.async { [self] in job.runSynchronously(on: asUnownedTaskExecutor()) }
    }
}
#endif
