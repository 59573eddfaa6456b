import Authorization
import Primitives
import ResourceModel
import Testing

@Suite struct DispatcherTests {
    private static let millisecond: Int64 = 1_000_000

    /// With 245 seats, a level has as many as it has shares.
    private func dispatcher(flowSeats: Int = 1_000, levels: [JSON] = DefaultFlows.levels)
        -> Dispatcher
    {
        Dispatcher(
            FlowConfiguration(schemas: DefaultFlows.schemas, levels: levels, serverSeats: 245),
            limits: Dispatcher.Limits(flowSeats: flowSeats))
    }

    private func flow(_ user: String, _ level: String = "global-default") -> Flow {
        Flow(level: level, schema: level, distinguisher: user)
    }

    @Test func `waiting nodes get their turns in order, and a heartbeat passes them`() throws {
        var dispatcher = dispatcher()
        let lists = (0..<2_000).map {
            dispatcher.arrive(flow("node \($0)", "node-high"), seats: 10, now: 0)
        }
        let beats = (0..<2).map { _ in
            dispatcher.arrive(flow("beat", "node-high"), seats: 1, isUrgent: true, now: 0)
        }
        #expect(beats[0].isRunning && beats[1].isQueued)
        let tickets = ([beats[0]] + lists).compactMap(\.ticket)
        let started = tickets.flatMap { dispatcher.finish($0, now: 1) }
        #expect(started == (lists + beats).filter(\.isQueued).compactMap(\.ticket).map { .run($0) })
        #expect(!dispatcher.hasQueued)
    }

    @Test func `a flood borrows what is lendable, fills its own queue, and is then rejected`() {
        var dispatcher = dispatcher()
        let outcomes = (0..<500).map { _ in dispatcher.arrive(flow("flood"), seats: 1, now: 0) }
        // Its own 20, and 10 + 10 + 20 + 90 that other levels lend.
        #expect(outcomes.count { $0.isRunning } == 150)
        #expect(dispatcher.loads["global-default"]?.queued == 300)
        #expect(outcomes.last == .rejected(.queueFull))
        #expect(dispatcher.arrive(flow("jane"), seats: 1, now: 0).isQueued)
        #expect(dispatcher.arrive(flow("flood"), seats: 1, isContinuation: true, now: 0).isQueued)
        for level in ["node-high", "leader-election", "workload-low"] {
            #expect(dispatcher.arrive(flow("other", level), seats: 10, now: 0).isRunning)
        }
        #expect(dispatcher.arrive(flow("", "exempt"), seats: 10, now: 0) == .exempt)
    }

    @Test func `a new flow gets the next free seat, ahead of a long queue`() throws {
        var dispatcher = dispatcher()
        let flood = (0..<400).map { _ in dispatcher.arrive(flow("flood"), seats: 1, now: 0) }
        let jane = try #require(dispatcher.arrive(flow("jane"), seats: 1, now: 0).ticket)
        #expect(dispatcher.finish(try #require(flood[0].ticket), now: 1) == [.run(jane)])
    }

    @Test func `a level that does not queue rejects beyond its seats`() {
        var levels = DefaultFlows.levels
        for index in levels.indices { levels[index]["spec"]["limited"]?["lendablePercent"] = 0 }
        var dispatcher = dispatcher(flowSeats: 1, levels: levels)
        let outcomes = (0..<6).map {
            dispatcher.arrive(flow("\($0 % 2)", "catch-all"), seats: 1, now: 0)
        }
        #expect(outcomes.prefix(5).allSatisfy { $0.isRunning })
        #expect(outcomes.last == .rejected(.concurrencyLimit))
    }

    @Test func `a flow is held to its share only while another is active, and not when blocked`() {
        var dispatcher = dispatcher(flowSeats: 2)
        _ = dispatcher.arrive(flow("jane", "workload-low"), seats: 1, now: 0)
        let outcomes = (0..<9).map { _ in dispatcher.arrive(flow("flood"), seats: 1, now: 0) }
        #expect(outcomes.count { $0.isRunning } == 2)
        #expect(dispatcher.arrive(flow("joe"), seats: 1, now: 0).isRunning)
        #expect(dispatcher.tick(now: 50 * Self.millisecond).isEmpty)
        #expect(dispatcher.tick(now: 100 * Self.millisecond).count == 2)
        #expect(dispatcher.tick(now: 2_000 * Self.millisecond).count == 5)
    }

    @Test func `a flow whose queue overflows runs one request at a time, and rests`() throws {
        var limits = Dispatcher.Limits(flowSeats: 2)
        limits.restFactor = 4
        var dispatcher = Dispatcher(
            FlowConfiguration(
                schemas: DefaultFlows.schemas, levels: DefaultFlows.levels, serverSeats: 245),
            limits: limits)
        _ = dispatcher.arrive(flow("jane"), seats: 1, now: 0)
        let flood = (0..<400).map { _ in dispatcher.arrive(flow("flood"), seats: 1, now: 0) }
        #expect(dispatcher.hasFlood(now: 0))
        for admission in flood.prefix(2) {
            #expect(
                dispatcher.finish(try #require(admission.ticket), now: Self.millisecond).isEmpty)
        }
        #expect(dispatcher.arrive(flow("jane"), seats: 1, now: Self.millisecond).isRunning)
        #expect(dispatcher.tick(now: 4 * Self.millisecond).isEmpty)
        #expect(dispatcher.tick(now: 5 * Self.millisecond) == [.run(try #require(flood[2].ticket))])
        #expect(!dispatcher.hasFlood(now: 2_000 * Self.millisecond))
    }

    @Test func `a request that waits too long is rejected`() throws {
        var dispatcher = dispatcher()
        let last = (0..<151).map { _ in dispatcher.arrive(flow("flood"), seats: 1, now: 0) }.last
        #expect(dispatcher.tick(now: 14_999 * Self.millisecond).isEmpty)
        let actions = dispatcher.tick(now: 15_000 * Self.millisecond)
        #expect(actions == [.reject(try #require(last?.ticket), .timeout)])
        #expect(!dispatcher.hasQueued)
    }

    @Test func `the requests of a deleted level run`() {
        var dispatcher = dispatcher()
        for _ in 0..<160 { _ = dispatcher.arrive(flow("flood"), seats: 1, now: 0) }
        let empty = FlowConfiguration(schemas: [], levels: [], serverSeats: 245)
        #expect(dispatcher.configure(empty, now: 0).count == 10)
    }

    /// Each flow keeps 200 requests outstanding, of a random width and duration of its own.
    @Test(arguments: 1...8 as ClosedRange<UInt64>)
    func `busy flows get equal seat time, and every seat comes back`(seed: UInt64) throws {
        var random = SplitMix64(seed: seed)
        var dispatcher = dispatcher()
        let shapes = (0..<3).map { _ in
            (seats: 1 + random.below(10), time: Int64(1 + random.below(5)) * Self.millisecond)
        }
        var owners: [Dispatcher.Ticket: Int] = [:]
        var running: [(end: Int64, ticket: Dispatcher.Ticket)] = []
        var service: [Int64] = [0, 0, 0]
        var now: Int64 = 0
        func send(_ user: Int) throws {
            let outcome = dispatcher.arrive(flow("\(user)"), seats: shapes[user].seats, now: now)
            let ticket = try #require(outcome.ticket)
            owners[ticket] = user
            if outcome.isRunning { running.append((now + shapes[user].time, ticket)) }
        }
        for index in 0..<600 { try send(index % 3) }
        let end = 200 * Self.millisecond
        while let next = running.indices.min(by: { running[$0].end < running[$1].end }) {
            let done = running.remove(at: next)
            let user = owners.removeValue(forKey: done.ticket)!
            now = done.end
            for case .run(let ticket) in dispatcher.finish(done.ticket, now: now) {
                running.append((now + shapes[owners[ticket, default: 0]].time, ticket))
            }
            try #require(dispatcher.loads["global-default"]!.seats <= 150)
            guard now < end else { continue }
            service[user] += Int64(shapes[user].seats) * shapes[user].time
            try send(user)
        }
        #expect(Double(service.min()!) > 0.8 * Double(service.max()!), "\(service) \(shapes)")
        #expect(owners.isEmpty && !dispatcher.hasQueued)
        #expect(dispatcher.loads.values.allSatisfy { $0.seats == 0 && $0.queued == 0 })
    }
}

extension Dispatcher.Admission {
    fileprivate var isRunning: Bool { if case .running = self { true } else { false } }
    fileprivate var isQueued: Bool { ticket != nil && !isRunning }

    fileprivate var ticket: Dispatcher.Ticket? {
        switch self {
        case .running(let ticket), .queued(let ticket): ticket
        default: nil
        }
    }
}
