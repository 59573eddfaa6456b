internal import Authorization
internal import NIOCore
internal import ResourceModel
internal import Synchronization

/// The stage that limits: a request waits here until `Dispatcher` gives it seats. An administrator's
/// request passes without the dispatcher's lock; any other takes it on its way in and on its way out.
final class RequestLimiter: Sendable {
    /// kube-apiserver's `--max-requests-inflight` and `--max-mutating-requests-inflight` together.
    static let serverSeats: Int = 600

    private typealias Waiter = CheckedContinuation<Dispatcher.Action, Never>

    private struct State {
        var dispatcher: Dispatcher
        var costs: RequestCosts = RequestCosts()
        /// Of the objects from which the configuration was made.
        var version: Int = -1
        var waiters: [Dispatcher.Ticket: Waiter] = [:]
        /// Decisions that came before their request had begun to wait.
        var early: [Dispatcher.Ticket: Dispatcher.Action] = [:]
        var isTicking: Bool = false
        /// By their labels.
        var rejections: [String: Int] = [:]

        mutating func perform(_ actions: [Dispatcher.Action]) {
            for action in actions {
                switch action {
                case .run(let ticket), .reject(let ticket, _):
                    guard let waiter = waiters.removeValue(forKey: ticket) else {
                        early[ticket] = action
                        continue
                    }
                    waiter.resume(returning: action)
                }
            }
        }
    }

    private static let tickInterval: TimeAmount = .milliseconds(50)
    private static let floodTickInterval: TimeAmount = .milliseconds(3)
    /// A rejection is held back for one to two times as long. Clients that ignore Retry-After would
    /// otherwise take the event loop with requests that are only rejected, and come in waves.
    private static let rejectionDelay: Duration = .milliseconds(500)
    /// They last as long as their clients like, and have a bound of their own.
    private static let connections: Set<String> = ["log", "exec", "attach", "portforward", "proxy"]

    private let state: Mutex<State>
    private let objects: AdmissionState
    private let loop: any EventLoop
    private let surroundings: ServerEnvironment

    init(objects: AdmissionState, loop: any EventLoop, surroundings: ServerEnvironment) {
        (self.objects, self.loop, self.surroundings) = (objects, loop, surroundings)
        var limits: Dispatcher.Limits = Dispatcher.Limits(flowSeats: max(2, System.coreCount))
        limits.restFactor = 4
        let dispatcher: Dispatcher = Dispatcher(
            FlowConfiguration(schemas: [], levels: [], serverSeats: Self.serverSeats),
            limits: limits)
        state = Mutex(State(dispatcher: dispatcher))
    }

    /// Waits for the request's turn. The seat must be released; an exempt request has none.
    /// - Parameter classified: gets the headers that name its flow, which a rejection has too.
    /// - Throws: 429, if its queue is full or it has waited too long.
    func admit(
        _ request: AccessAttributes, of user: UserInfo, bodyBytes: Int,
        classified: ([(name: String, value: String)]) -> Void = { _ in }
    ) async throws(APIFailure) -> Seat? {
        if request.group.isEmpty, Self.connections.contains(request.subresource) { return nil }
        if user.isMaster {
            classified(headers(schema: "exempt", level: "exempt"))
            return nil
        }
        let now: Int64 = surroundings.monotonic()
        let (flow, width, admission): (Flow, Int, Dispatcher.Admission) = state.withLock { state in
            refresh(&state, now)
            var flow: Flow = state.dispatcher.configuration.flow(
                of: request, user: user.name, groups: user.groups)
            // A heartbeat shares its level with the lists of Nodes, and must not wait behind them.
            let isHeartbeat: Bool = request.resource == "leases" && request.name == user.node
            if isHeartbeat { flow.distinguisher = "heartbeat of " + user.name }
            let width: Int = state.costs.seats(of: request, bodyBytes: bodyBytes)
            return (
                flow, width,
                state.dispatcher.arrive(flow, seats: width, isUrgent: isHeartbeat, now: now)
            )
        }
        classified(headers(schema: flow.schema, level: flow.level))
        return try await ticket(for: admission, flow).map {
            Seat(self, request: request, flow: flow, width: width, ticket: $0)
        }
    }

    var metrics: String {
        let now: Int64 = surroundings.monotonic()
        let (dispatcher, rejections): (Dispatcher, [String: Int]) = state.withLock { state in
            refresh(&state, now)
            return (state.dispatcher, state.rejections)
        }
        func family(_ name: String, _ type: String, _ help: String, _ series: [(String, Int)])
            -> String
        {
            let full: String = "apiserver_flowcontrol_" + name
            return "# HELP \(full) \(help)\n# TYPE \(full) \(type)\n"
                + series.map { "\(full){\($0)} \($1)\n" }.sorted().joined()
        }
        func gauge(_ name: String, _ help: String, _ value: (String) -> Int?) -> String {
            let levels: [String] = Array(dispatcher.configuration.levels.keys)
            return family(
                name, "gauge", help, levels.map { ("priority_level=\"\($0)\"", value($0) ?? 0) })
        }
        return gauge("nominal_limit_seats", "Seats of a priority level.") {
            dispatcher.configuration.levels[$0]?.nominalSeats
        }
            + gauge("current_executing_seats", "Occupied seats.") { dispatcher.loads[$0]?.seats }
            + gauge("current_inqueue_requests", "Queued requests.") { dispatcher.loads[$0]?.queued }
            + family(
                "rejected_requests_total", "counter", "Rejections.", rejections.map { ($0, $1) })
    }

    /// UIDs, because the names would tell every client about objects that it may not read.
    private func headers(schema: String, level: String) -> [(name: String, value: String)] {
        func uid(_ source: AdmissionState.Source, _ name: String) -> String {
            objects.object(source, named: name)["metadata"]["uid"].stringValue ?? ""
        }
        return [
            ("x-kubernetes-pf-flowschema-uid", uid(.flowSchemas, schema)),
            ("x-kubernetes-pf-prioritylevel-uid", uid(.priorityLevels, level)),
        ]
    }

    private func refresh(_ state: inout State, _ now: Int64) {
        let version: Int = objects.flowVersion.load(ordering: .acquiring)
        guard version != state.version else { return }
        state.version = version
        let configuration: FlowConfiguration = FlowConfiguration(
            schemas: objects.objects(.flowSchemas), levels: objects.objects(.priorityLevels),
            serverSeats: Self.serverSeats)
        state.perform(state.dispatcher.configure(configuration, now: now))
    }

    private func ticket(for admission: Dispatcher.Admission, _ flow: Flow)
        async throws(APIFailure) -> Dispatcher.Ticket?
    {
        let reason: Dispatcher.Rejection
        switch admission {
        case .exempt: return nil
        case .running(let ticket): return ticket
        case .rejected(let given): reason = given
        case .queued(let ticket):
            guard case .reject(_, let given) = await decision(on: ticket) else { return ticket }
            reason = given
        }
        let labels: String =
            "flow_schema=\"\(flow.schema)\",priority_level=\"\(flow.level)\","
            + "reason=\"\(reason.rawValue)\""
        state.withLock { $0.rejections[labels, default: 0] += 1 }
        // Cancelled while asleep: the server stops, and the response is the same.
        let jitter: Duration = Self.rejectionDelay / 1_000 * (surroundings.random() % 1_000)
        try? await surroundings.clock.sleep(for: Self.rejectionDelay + jitter)
        throw .busy
    }

    /// A request's task is cancelled only when the server stops.
    private func decision(on ticket: Dispatcher.Ticket) async -> Dispatcher.Action {
        await withTaskCancellationHandler {
            await withCheckedContinuation { (waiter: Waiter) in
                let wasTicking: Bool = state.withLock { state in
                    state.waiters[ticket] = waiter
                    if let action = state.early.removeValue(forKey: ticket) {
                        state.perform([action])
                    }
                    return exchange(&state.isTicking, with: true)
                }
                if !wasTicking { scheduleTick(in: Self.tickInterval) }
            }
        } onCancel: {
            // Not here: a waiter must not be resumed under the lock of a task being cancelled.
            loop.execute { self.state.withLock { $0.perform($0.dispatcher.drain()) } }
        }
    }

    private func scheduleTick(in interval: TimeAmount) {
        loop.scheduleTask(in: interval) {
            let now: Int64 = self.surroundings.monotonic()
            let next: TimeAmount? = self.state.withLock { state in
                state.perform(state.dispatcher.tick(now: now))
                state.isTicking = state.dispatcher.hasQueued
                guard state.isTicking else { return nil }
                return state.dispatcher.hasFlood(now: now)
                    ? Self.floodTickInterval : Self.tickInterval
            }
            if let next { self.scheduleTick(in: next) }
        }
    }

    /// A request's place among those that run.
    final class Seat: Sendable {
        private let limiter: RequestLimiter
        private let request: AccessAttributes
        private let flow: Flow
        private let width: Int
        private let ticket: Mutex<Dispatcher.Ticket?>

        fileprivate init(
            _ limiter: RequestLimiter, request: AccessAttributes, flow: Flow, width: Int,
            ticket: Dispatcher.Ticket
        ) {
            self.limiter = limiter
            self.request = request
            self.flow = flow
            self.width = width
            self.ticket = Mutex(ticket)
        }

        /// Does nothing the second time.
        func release() {
            guard let held = ticket.withLock({ $0.take() }) else { return }
            let now: Int64 = limiter.surroundings.monotonic()
            limiter.state.withLock { $0.perform($0.dispatcher.finish(held, now: now)) }
        }

        /// Waits for another turn after `release`; false if none came in time.
        func resume() async -> Bool {
            let now: Int64 = limiter.surroundings.monotonic()
            let admission: Dispatcher.Admission = limiter.state.withLock {
                $0.dispatcher.arrive(flow, seats: width, isContinuation: true, now: now)
            }
            do {
                let next: Dispatcher.Ticket? = try await limiter.ticket(for: admission, flow)
                ticket.withLock { $0 = next }
                return true
            } catch {
                return false
            }
        }

        /// Tells what the next list of the same collection will cost.
        func listed(objects: Int, bytes: Int, isComplete: Bool) {
            limiter.state.withLock {
                $0.costs.listed(request, objects: objects, bytes: bytes, isComplete: isComplete)
            }
        }
    }
}
