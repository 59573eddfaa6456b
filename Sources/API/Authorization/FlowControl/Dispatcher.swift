/// Decides which requests run and which wait: Kubernetes' API Priority and Fairness.
///
/// A running request occupies seats of its priority level. Each flow has a queue of its own, and
/// free seats go to the flow that has had the least service, in seats times nanoseconds
/// (start-time fair queuing). Kubernetes approximates that with shuffle sharding.
///
/// Seats far outnumber cores, so they alone would let one flow put dozens of requests ahead of
/// another's on the processor. While other flows are active, a flow therefore runs only
/// `Limits.flowSeats` at once, not counting its requests that have evidently blocked. A flow whose
/// queue overflows gets less: one request at a time, and a rest after each.
package struct Dispatcher: Sendable {
    package struct Limits: Sendable {
        package var flowSeats: Int
        /// A request that has run for so long waits for something, such as a webhook.
        package var blockedNanoseconds: Int64 = 100_000_000
        /// A flow counts as active for so long after its last request.
        package var activeNanoseconds: Int64 = 2_000_000_000
        /// How many times its duration a flooding flow rests after a request; 0 treats it as others.
        package var restFactor: Int64 = 0
        package var waitNanosecondsMax: Int64 = 15_000_000_000

        package init(flowSeats: Int) { self.flowSeats = flowSeats }
    }

    package struct Ticket: Hashable, Sendable {
        fileprivate let number: UInt64
    }

    /// Named as the `reason` of Kubernetes' metrics.
    package enum Rejection: String, Sendable {
        case concurrencyLimit = "concurrency-limit"
        case queueFull = "queue-full"
        case timeout = "time-out"
    }

    package enum Admission: Equatable, Sendable {
        case exempt
        case running(Ticket)
        case queued(Ticket)
        case rejected(Rejection)
    }

    /// What becomes of a queued request.
    package enum Action: Equatable, Sendable {
        case run(Ticket)
        case reject(Ticket, Rejection)
    }

    package struct Load: Equatable, Sendable {
        package var seats: Int = 0
        package var queued: Int = 0
        /// The service at which the latest request started; a new flow begins there.
        fileprivate var virtualTime: Int64 = 0
    }

    private struct Request: Sendable {
        let ticket: Ticket
        let flow: Flow
        let seats: Int
        /// When it was queued, or began to run.
        var since: Int64
        var isBlocked: Bool = false
    }

    private struct FlowState: Sendable {
        var service: Int64
        var running: Int = 0
        var unblockedSeats: Int = 0
        var queue: [Request] = []
        /// It counts as a flood until then, since its queue has overflowed.
        var floodsUntil: Int64 = .min
        var restsUntil: Int64 = .min

        /// Nil unless it waits.
        var rank: (Int64, UInt64)? { queue.first.map { (service, $0.ticket.number) } }
    }

    private struct Turn: Sendable {
        let flow: Flow
        /// The flow's service, and its first ticket.
        let rank: (Int64, UInt64)
    }

    /// What a seat is charged in advance; the rest follows when the request ends.
    private static let advanceNanoseconds: Int64 = 1_000_000

    package private(set) var configuration: FlowConfiguration
    /// By priority level.
    package private(set) var loads: [String: Load] = [:]
    private let limits: Limits
    private var flows: [Flow: FlowState] = [:]
    /// By level, the flows that wait, in the order of their turns. After a restart there is one for each node.
    private var backlogged: [String: [Turn]] = [:]
    private var floodsUntil: Int64 = .min
    private var running: [Ticket: Request] = [:]
    private var issued: UInt64 = 0
    /// The flow of the last request, and the last time that any other flow had one.
    private var latest: (flow: Flow, time: Int64)?
    private var otherActivity: Int64?

    package init(_ configuration: FlowConfiguration, limits: Limits) {
        self.configuration = configuration
        self.limits = limits
    }

    /// Whether `tick` has anything to do.
    package var hasQueued: Bool { !backlogged.isEmpty }

    /// Whether a flow may be resting, so that `tick` is due within a few milliseconds.
    package func hasFlood(now: Int64) -> Bool {
        hasQueued && now < floodsUntil
    }

    /// Requests that run or wait stay in their flows; those of a level that is gone run at once.
    package mutating func configure(_ configuration: FlowConfiguration, now: Int64) -> [Action] {
        self.configuration = configuration
        return dispatch(now)
    }

    /// - Parameter isContinuation: the request has begun its response, so it goes to the head of
    ///   its queue and is never rejected for lack of room.
    /// - Parameter isUrgent: it runs at once, unless its flow has another request.
    package mutating func arrive(
        _ flow: Flow, seats: Int, isContinuation: Bool = false, isUrgent: Bool = false, now: Int64
    ) -> Admission {
        guard let level = configuration.levels[flow.level], !level.isExempt else { return .exempt }
        if let latest, latest.flow != flow { otherActivity = latest.time }
        latest = (flow, now)
        issued += 1
        let request: Request = Request(
            ticket: Ticket(number: issued), flow: flow,
            seats: max(1, min(seats, level.nominalSeats)), since: now)
        let waiting: Int = flows[flow]?.queue.count ?? 0
        // A flow that waits for seats of the level is not passed, or a wide request would starve.
        let isNext: Bool =
            waiting == 0
            && next(among: backlogged[flow.level] ?? [], now) == nil
        let isDue: Bool =
            isNext && hasSeats(for: request) && (level.queueMax == 0 || isWithinShare(request, now))
        if isDue || isUrgent && flows[flow] == nil {
            start(request, now)
            return .running(request.ticket)
        }
        if !isContinuation {
            guard level.queueMax > 0 else { return .rejected(.concurrencyLimit) }
            // Other flows cannot take a flow's first place in the queue.
            let isFull: Bool =
                waiting >= level.flowQueueMax
                || (waiting > 0 && loads[flow.level, default: Load()].queued >= level.queueMax)
            if waiting >= level.flowQueueMax, limits.restFactor > 0 {
                floodsUntil = now + limits.activeNanoseconds
                flows[flow]?.floodsUntil = floodsUntil
            }
            if isFull { return .rejected(.queueFull) }
        }
        let fresh: FlowState = FlowState(service: loads[flow.level]?.virtualTime ?? 0)
        if flows[flow] == nil { flows[flow] = fresh }
        update(flow) { $0.queue.insert(request, at: isContinuation ? 0 : waiting) }
        loads[flow.level, default: Load()].queued += 1
        return .queued(request.ticket)
    }

    /// A running request has ended. Any other ticket is ignored.
    package mutating func finish(_ ticket: Ticket, now: Int64) -> [Action] {
        guard let request = running.removeValue(forKey: ticket) else { return [] }
        loads[request.flow.level]?.seats -= request.seats
        let excess: Int64 = max(0, now - request.since - Self.advanceNanoseconds)
        let rest: Int64 = request.isBlocked ? 0 : (now - request.since) * limits.restFactor
        update(request.flow) { state in
            state.running -= 1
            state.restsUntil = now + rest
            if !request.isBlocked { state.unblockedSeats -= request.seats }
            state.service += excess * Int64(request.seats)
        }
        return dispatch(now)
    }

    /// Lets time pass: requests time out in their queues, or turn out to be blocked.
    package mutating func tick(now: Int64) -> [Action] {
        for request in running.values
        where !request.isBlocked && now - request.since >= limits.blockedNanoseconds {
            running[request.ticket]?.isBlocked = true
            flows[request.flow]?.unblockedSeats -= request.seats
        }
        let deadline: Int64 = now - limits.waitNanosecondsMax
        return drop { $0.since <= deadline } + dispatch(now)
    }

    /// Rejects all that wait, as the server stops.
    package mutating func drain() -> [Action] { drop { _ in true } }

    private mutating func drop(where isLate: (Request) -> Bool) -> [Action] {
        var late: [Request] = []
        for flow in flows.compactMap({ $0.value.queue.contains(where: isLate) ? $0.key : nil }) {
            update(flow) { state in
                late += state.queue.filter(isLate)
                state.queue.removeAll(where: isLate)
            }
        }
        for request in late { loads[request.flow.level]?.queued -= 1 }
        return late.sorted { $0.ticket.number < $1.ticket.number }
            .map { .reject($0.ticket, .timeout) }
    }

    private mutating func dispatch(_ now: Int64) -> [Action] {
        var actions: [Action] = []
        while !backlogged.isEmpty {
            let next: Request? = backlogged.values.compactMap { self.next(among: $0, now) }.filter(
                hasSeats
            )
            .min { $0.ticket.number < $1.ticket.number }
            guard let next else { break }
            start(next, now)
            update(next.flow) { $0.queue.removeFirst() }
            loads[next.flow.level]?.queued -= 1
            actions.append(.run(next.ticket))
        }
        return actions
    }

    /// The next request of the first flow that has not had its share of the processor.
    private func next(among turns: [Turn], _ now: Int64) -> Request? {
        for turn in turns {
            if let request = flows[turn.flow]?.queue.first, isWithinShare(request, now) {
                return request
            }
        }
        return nil
    }

    private func place(of rank: (Int64, UInt64), in level: String) -> Int {
        let turns: [Turn] = backlogged[level] ?? []
        var (low, high): (Int, Int) = (0, turns.count)
        while low < high {
            let middle: Int = (low + high) / 2
            if turns[middle].rank < rank { low = middle + 1 } else { high = middle }
        }
        return low
    }

    private func isWithinShare(_ request: Request, _ now: Int64) -> Bool {
        let held: Int = flows[request.flow]?.unblockedSeats ?? 0
        if now < flows[request.flow]?.floodsUntil ?? .min {
            if held == 0, now >= flows[request.flow]?.restsUntil ?? .min { return true }
        } else if held == 0 || held + request.seats <= limits.flowSeats {
            return true
        }
        let other: Int64? = latest?.flow == request.flow ? otherActivity : latest?.time
        return other.map { now - $0 >= limits.activeNanoseconds } ?? true
    }

    /// A level always has its nominal seats. Beyond them it borrows what others lend and leave idle.
    private func hasSeats(for request: Request) -> Bool {
        guard let level = configuration.levels[request.flow.level], !level.isExempt else {
            return true
        }
        let used: Int = loads[request.flow.level]?.seats ?? 0
        let excess: Int = used + request.seats - level.nominalSeats
        if excess <= 0 || used == 0 { return true }
        guard excess <= level.borrowableSeats else { return false }
        var spare: Int = 0
        for (name, other) in configuration.levels where name != request.flow.level {
            spare += min(other.lendableSeats, other.nominalSeats - (loads[name]?.seats ?? 0))
        }
        return excess <= spare
    }

    private mutating func start(_ queued: Request, _ now: Int64) {
        var request: Request = queued
        request.since = now
        running[request.ticket] = request
        var load: Load = loads[request.flow.level] ?? Load()
        update(request.flow) { state in
            load.virtualTime = max(load.virtualTime, state.service)
            state.service = load.virtualTime + Self.advanceNanoseconds * Int64(request.seats)
            state.running += 1
            state.unblockedSeats += request.seats
        }
        load.seats += request.seats
        loads[request.flow.level] = load
    }

    /// Only flows that have requests are remembered.
    private mutating func update(_ flow: Flow, _ change: (inout FlowState) -> Void) {
        var state: FlowState = flows.removeValue(forKey: flow) ?? FlowState(service: 0)
        if let index = state.rank.map({ place(of: $0, in: flow.level) }) {
            backlogged[flow.level]?.remove(at: index)
            if backlogged[flow.level]?.isEmpty == true { backlogged[flow.level] = nil }
        }
        change(&state)
        if let rank = state.rank, case let index = place(of: rank, in: flow.level) {
            backlogged[flow.level, default: []].insert(Turn(flow: flow, rank: rank), at: index)
        }
        if state.running > 0 || !state.queue.isEmpty { flows[flow] = state }
    }
}
