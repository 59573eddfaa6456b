package import APIClient
package import HostSystem
package import Logging
package import ResourceModel
internal import Synchronization

/// A component that runs in a child process, so that this one outlives its crash, hang or leak.
/// The child reaches the API through this process, and dies with it.
package final class ChildProcess: SupervisedProcess {
    package struct Definition: Sendable {
        /// As in "the node agent".
        var name: String
        var launch: @Sendable () async throws -> any RunningChild
        var memory: ChildMemoryLimit
        var api: any APITransport
        /// Given to each process when it begins.
        package var settings: JSON = .null
        /// Given to it then, and with each probe.
        package var facts: @Sendable () async -> JSON = { .null }
        /// Takes what it announces; nil when it has ended.
        package var announced: @Sendable (JSON?) async -> Void = { _ in }

        package init(
            name: String, memory: ChildMemoryLimit, api: any APITransport,
            launch: @escaping @Sendable () async throws -> any RunningChild
        ) {
            (self.name, self.launch) = (name, launch)
            (self.memory, self.api) = (memory, api)
        }
    }

    private struct State {
        var run: (any RunningChild)?
        var ending: ChildTermination?
        /// Oldest first. They are forgotten with this process, so an upgrade tries them again.
        var suspects: [Suspect] = []
        var problems: [String] = []
        var shortage: String?
        var progress: UInt64 = 0
        var isStopping: Bool = false
    }

    private static let suspectsMax: Int = 1_000

    package let probeTimeout: Duration = .seconds(20)
    package let probeRequests: Wakeups = Wakeups()
    private let definition: Definition
    private let log: Logger
    private let state: Mutex<State> = Mutex(State())
    private let runs: AsyncStream<any RunningChild>
    private let started: AsyncStream<any RunningChild>.Continuation

    package init(_ definition: Definition, log: Logger) {
        (self.definition, self.log) = (definition, log)
        (runs, started) = AsyncStream.makeStream()
    }

    package var name: String { definition.name }

    /// What the child says is wrong: quarantined objects, and the processes that it supervises.
    package var problems: [String] {
        state.withLock { $0.problems + [$0.shortage].compactMap(\.self) }
    }

    /// Keeps the child running until the task is cancelled, which kills it.
    package func run() async {
        await withDiscardingTaskGroup { group in
            group.addTask { await Supervisor.run(self, interval: .seconds(4), log: self.log) }
            for await run in runs { await attend(run) }
        }
    }

    /// Asks something of the child, and waits for its answer or its end. Call it beside `run`.
    package func call(_ call: LinkCall, _ argument: JSON = .null, within bound: Duration) async {
        // It may be just about to start.
        for _ in 0..<200 where state.withLock({ $0.run == nil }) {
            guard (try? await Task.sleep(for: .milliseconds(10))) != nil else { return }
        }
        if call == .stop { state.withLock { $0.isStopping = true } }
        guard let run = state.withLock({ $0.run }) else { return }
        _ = await Self.result(within: bound) {
            try await call.make(argument, on: run.link)
            // Its last lines are in the log once it has been reaped.
            while call == .stop, self.state.withLock({ $0.run === run }) {
                try await Task.sleep(for: .milliseconds(5))
            }
            return .null
        }
    }

    private func attend(_ run: any RunningChild) async {
        await withDiscardingTaskGroup { group in
            group.addTask {
                var memory: ChildMemoryLimit = self.definition.memory
                var (isBusy, told): (Bool, JSON?) = (true, nil)
                while await Ticks.next(every: .milliseconds(isBusy ? 250 : 1_000)) {
                    isBusy = await run.enforceLimits(&memory)
                    self.state.withLock {
                        $0.shortage = memory.shortage.map { "\(self.name) \($0)" }
                    }
                    let facts: JSON = await self.definition.facts()
                    if exchange(&told, with: facts) != facts { self.probeRequests.send() }
                }
            }
            await run.link.serve(respond)
            group.cancelAll()
        }
        let ending: ChildTermination = await run.finish()
        await definition.announced(nil)
        state.withLock { state in
            state.suspects.removeAll { old in ending.suspects.contains { $0.work == old.work } }
            state.suspects = (state.suspects + ending.suspects).suffix(Self.suspectsMax)
            (state.run, state.ending) = (nil, ending)
        }
        probeRequests.send()
    }

    @Sendable private func respond(to request: APIRequest) async throws(APIFailure) -> any APIAnswer
    {
        switch LinkCall(request) {
        case nil: return try await definition.api.send(request)
        case .begin:
            let suspects: [JSON] = state.withLock { $0.suspects.map(\.json) }
            return LinkCall.result([
                "settings": definition.settings, "facts": await definition.facts(),
                "suspects": .array(suspects),
            ])
        default:
            await definition.announced(LinkCall.argument(of: request))
            return LinkCall.result(.null)
        }
    }

    package func probe() async -> ProcessHealth {
        let (run, isStopping): ((any RunningChild)?, Bool) = state.withLock {
            ($0.run, $0.isStopping)
        }
        guard !isStopping else { return .fine }
        guard let run else {
            let ending: ChildTermination? = state.withLock { $0.ending.take() }
            guard let cause = ending?.cause, let suspect = ending?.suspects.first else {
                return .absent(ending?.cause)
            }
            return .interrupted("\(cause), at \(suspect.work.replacing("\t", with: " for "))")
        }
        let facts: JSON = await definition.facts()
        let answer: JSON? = await Self.result(within: .seconds(2)) {
            try await LinkCall.probe.make(facts, on: run.link)
        }
        let progress: UInt64 = await run.progress
        return state.withLock { state in
            if let problems = answer.arrayValue {
                state.problems = problems.compactMap(\.stringValue)
            }
            // One that goes from object to object is busy, and does not hang.
            let isBusy: Bool = exchange(&state.progress, with: progress) != progress
            return answer != nil || isBusy ? .fine : .silent
        }
    }

    package func start() async throws {
        guard !state.withLock({ $0.isStopping }) else { return }
        let run: any RunningChild = try await definition.launch()
        log.debug("started \(name)", metadata: ["pid": "\(run.process)"])
        state.withLock { $0.run = run }
        if case .terminated = started.yield(run) { _ = await run.finish() }
    }

    package func kill() async { await state.withLock { $0.run }?.kill() }

    /// Nil if it fails or takes longer.
    private static func result(
        within bound: Duration, _ body: @escaping @Sendable () async throws -> JSON
    ) async -> JSON? {
        await withTaskGroup(of: JSON?.self) { group in
            group.addTask { try? await body() }
            group.addTask {
                // Cancelled when the body is done.
                try? await Task.sleep(for: bound)
                return nil
            }
            defer { group.cancelAll() }
            return await group.next() ?? nil
        }
    }
}
