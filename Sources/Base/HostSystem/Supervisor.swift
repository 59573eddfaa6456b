package import Logging
internal import Primitives
internal import Synchronization

/// A process that a `Supervisor` keeps running.
package protocol SupervisedProcess: Sendable {
    /// As in "the DNS server".
    var name: String { get }
    /// How long it may leave its probes unanswered before it is killed.
    var probeTimeout: Duration { get }
    /// Has it probed at once, rather than at the next interval.
    var probeRequests: Wakeups { get }

    /// Returns within a few seconds, also if the process hangs.
    func probe() async -> ProcessHealth
    func start() async throws
    func kill() async
}

package enum ProcessHealth: Sendable, Equatable {
    /// It answers.
    case fine
    /// It has nothing to do, and may have ended for that reason. Its next start is a first one.
    case unneeded
    /// It runs and does not answer, which is also how it begins.
    case silent
    /// It is needed and does not run; with the reason, if it has failed.
    case absent(String?)
    /// It has ended for a cause that will not recur, so it is started again without back-off.
    case interrupted(String)
}

/// Probes a process, kills it when it hangs, restarts it with back-off, and tells `keelson status`
/// while that does not help.
package struct Supervisor {
    private static let silenceReported: Duration = .seconds(10)
    private static let startsReported: Int = 4
    /// A process that has answered for so long has recovered.
    private static let recovery: Duration = .seconds(10)
    private static let known: TaskLocal<Problems> = TaskLocal(wrappedValue: Problems())

    private final class Problems: Sendable {
        let byName: Mutex<[String: String]> = Mutex([:])
    }

    /// Keeps the problems of these tasks apart, as if they had a process of their own.
    package static func isolating(_ body: () async throws -> Void) async rethrows {
        try await known.withValue(Problems(), operation: body)
    }

    /// Of all processes that this one supervises.
    package static var problems: [String] { known.get().byName.withLock { $0.values.sorted() } }

    private let process: any SupervisedProcess
    private let interval: Duration
    private let log: Logger
    /// Since it last recovered.
    private var starts: Int = 0
    private var lastStart: ContinuousClock.Instant = .now
    private var lastFailure: String = "it ends at once"
    private var lastProbe: ContinuousClock.Instant = .now
    private var silence: Duration = .zero
    private var answering: Duration = .zero

    /// Runs until the task is cancelled, and leaves the process running then.
    package static func run(
        _ process: any SupervisedProcess, interval: Duration = .seconds(1), log: Logger
    ) async {
        await withDiscardingTaskGroup { group in
            group.addTask {
                repeat {
                    process.probeRequests.send()
                } while await Ticks.next(every: interval)
            }
            var supervisor: Supervisor = Supervisor(process: process, interval: interval, log: log)
            for await _ in process.probeRequests.stream where !Task.isCancelled {
                await supervisor.step()
            }
        }
        known.get().byName.withLock { $0[process.name] = nil }
    }

    private init(process: any SupervisedProcess, interval: Duration, log: Logger) {
        (self.process, self.interval, self.log) = (process, interval, log)
    }

    private mutating func step() async {
        let health: ProcessHealth = await process.probe()
        // Time in which this process was itself suspended says nothing about the other.
        let elapsed: Duration = min(lastProbe.duration(to: .now), interval * 5)
        lastProbe = .now
        (silence, answering) = (
            health == .silent ? silence + elapsed : .zero,
            health == .fine ? answering + elapsed : .zero
        )
        switch health {
        case .fine:
            if answering >= Self.recovery { starts = 0 }
        case .unneeded: starts = 0
        case .silent:
            guard silence >= process.probeTimeout else { break }
            note(failure: "it gave no answer for \(process.probeTimeout.components.seconds) s")
            await process.kill()
            silence = .zero
        case .absent(let reason):
            if let reason { note(failure: reason) }
            await start()
        case .interrupted(let reason):
            note(failure: reason)
            starts = 0
            await start()
        }
        report()
    }

    private mutating func note(failure: String) {
        if failure != lastFailure || starts < Self.startsReported {
            log.warning("restarting \(process.name)", metadata: ["reason": "\(failure)"])
        }
        lastFailure = failure
    }

    private mutating func start() async {
        let backOff: Duration =
            starts < 2
            ? .zero
            : Backoff(firstMilliseconds: 125, longestMilliseconds: 10_000).delay(retry: starts - 2)
        guard (try? await Task.sleep(until: lastStart + backOff)) != nil else { return }
        (starts, lastStart) = (starts + 1, .now)
        do {
            try await process.start()
        } catch {
            note(failure: "\(error)")
        }
        lastProbe = .now
    }

    private func report() {
        var problem: String?
        if starts >= Self.startsReported {
            problem = "\(process.name) had to be started \(starts) times in a row: \(lastFailure)"
        } else if silence >= Self.silenceReported {
            problem = "no answer from \(process.name); a restart follows"
        }
        Self.known.get().byName.withLock { $0[process.name] = problem }
    }
}
