internal import APIClient
internal import Environment
internal import HostSystem
internal import Objects
internal import Primitives
internal import ResourceModel
internal import SyncPlanning
internal import Synchronization

/// The events that have arrived since the planner's last turn.
final class SetInbox: Sendable {
    /// From so many on, the watches wait.
    private static let eventsMax: Int = 10_000

    let wakeups = Wakeups()
    private let events = Mutex<[SetEvent]>([])

    var isFull: Bool { events.withLock { $0.count >= Self.eventsMax } }

    func post(_ event: SetEvent) {
        events.withLock { $0.append(event) }
        wakeups.send()
    }

    func take() -> [SetEvent] { events.withLock { exchange(&$0, with: []) } }
}

/// Work that goes on beside the loop, so that a source or a hook that hangs stops nothing else.
struct BackgroundTasks: Sendable {
    typealias Work = @Sendable () async -> SetEvent?

    enum Kind: CaseIterable { case timer, source, step, watches, siblings }

    private let queues = Dictionary(
        uniqueKeysWithValues: Kind.allCases.map {
            ($0, AsyncStream<Work>.makeStream(bufferingPolicy: .bufferingNewest(1)))
        })

    /// Cancels the earlier task of that kind.
    func start(_ kind: Kind, _ work: @escaping Work) { queues[kind]?.continuation.yield(work) }

    /// Runs until it is cancelled.
    func run(reportingTo inbox: SetInbox) async {
        await withDiscardingTaskGroup { group in
            for queue in queues.values {
                group.addTask {
                    await queue.stream.restarting { work in
                        if let event = await work(), !Task.isCancelled { inbox.post(event) }
                    }
                }
            }
        }
    }
}

extension SyncController {
    /// Steps the planner of one generation of a set and performs its actions, until a record cannot be saved.
    func follow(_ set: ManifestSet, inbox: SetInbox) async throws {
        var executor = SetExecutor(set, self, inbox: inbox)
        var planner: any SetPlanning = environment.makePlanner(
            set, try await executor.savedCommits(), now)
        try await withThrowingTaskGroup(of: Void.self) { group in
            defer { group.cancelAll() }
            group.addTask { [tasks = executor.tasks] in await tasks.run(reportingTo: inbox) }
            inbox.wakeups.send()
            for await _ in inbox.wakeups.stream {
                var results: [SetEvent] = []
                while case let actions = planner.plan(
                    exchange(&results, with: []) + inbox.take(), at: now), !actions.isEmpty
                {
                    for action in actions {
                        if let result = try await executor.perform(action) {
                            results.append(result)
                        }
                        // A request that was cancelled has failed for no reason that the planner should act on.
                        try Task.checkCancellation()
                    }
                }
            }
        }
    }

    private var now: SetTime {
        SetTime(wall: clock.wall(), elapsed: .nanoseconds(clock.monotonic().nanoseconds))
    }
}
