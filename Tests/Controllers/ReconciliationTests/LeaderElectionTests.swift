import APIClient
import APITestSupport
import Logging
import Primitives
import ResourceModel
import Synchronization
import Testing

@testable import Reconciliation

/// Lease 15 s, renewed for 10 s, tried every 2 s: client-go's numbers.
@Suite(.apiServer, .serialTasks) struct LeaderElectionTests {
    /// A process that wants to lead.
    private final class Candidate: Sendable {
        let link: Link
        let clock: ManualClock
        let stop: AsyncStream<Void>.Continuation
        private let stopping: AsyncStream<Void>
        private let identity: String
        /// Every leadership that was ever had.
        let terms = Mutex<[Leadership]>([])
        private let begun: AsyncStream<Void>
        private let begin: AsyncStream<Void>.Continuation
        let running = Mutex(0)
        let isAlone = Mutex(false)
        /// The members that seem to have ended; nil for a candidate that is not fenced.
        let gone = Mutex<Set<String>?>(nil)

        init(
            _ api: ObservedAPI, _ clock: ManualClock, _ identity: String,
            by transport: (any APITransport)? = nil
        ) {
            link = Link(transport ?? api)
            self.clock = clock
            self.identity = identity
            (stopping, stop) = AsyncStream.makeStream()
            (begun, begin) = AsyncStream.makeStream()
        }

        var leads: Bool { terms.withLock { $0.contains(where: \.isHeld) } }

        /// Waits until it has begun to lead.
        func leading() async { for await _ in begun { break } }

        func run() async {
            var settings = LeaderElection.Settings(name: "test", identity: identity)
            settings.isAlone = { self.isAlone.withLock { $0 } }
            if gone.withLock({ $0 != nil }) {
                settings.fencing = LeaderElection.Fencing(member: identity) {
                    self.gone.withLock { $0 ?? [] }
                }
            }
            let election = LeaderElection(
                settings, client: ObjectClient(link, manager: "test"), clockwork: clock.clockwork,
                log: Logger(label: "test") { _ in SwiftLogNoOpLogHandler() })
            await election.run(until: stopping) { leadership in
                self.terms.withLock { $0.append(leadership) }
                self.running.withLock { $0 += 1 }
                self.begin.yield()
                let (endless, _) = AsyncStream<Void>.makeStream()
                for await _ in endless {}
                self.running.withLock { $0 -= 1 }
            }
        }
    }

    private let api = ObservedAPI()
    private let clock = ManualClock()

    private func lease() async -> JSON? {
        await api.get("/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/test")["spec"]
    }

    private func holder() async -> String? { await lease()["holderIdentity"].stringValue }

    @Test func `one leads and another takes over when it is dead for the lease's time`() async {
        let (one, two) = (Candidate(api, clock, "one"), Candidate(api, clock, "two"))
        await withTaskGroup { group in
            group.addTask { await one.run() }
            await one.leading()
            group.addTask { await two.run() }
            await clock.sleepers(2, until: 2_000)
            // Its renewals hang: it stops by itself 10 s after the last that went well.
            one.link.state = .hanging
            for now in stride(from: Int64(2_000), through: 14_000, by: 2_000) {
                clock.advance(to: now)
                #expect(one.leads == (now < 10_000) && !two.leads, "at \(now)")
                await clock.sleepers(now == 10_000 ? 2 : 1, until: now + 2_000)
            }
            #expect(await holder() == "one")
            clock.advance(to: 16_000)
            await two.leading()
            #expect(two.leads && !one.leads && one.running.withLock { $0 } == 0)
            #expect(await holder() == "two")
            group.cancelAll()
        }
    }

    /// Lets time pass until somebody leads, however late the threads of the candidates are.
    private func untilSomebodyLeads(_ candidates: Candidate...) async {
        while !Task.isCancelled {
            await api.settle()
            if candidates.contains(where: \.leads) { return }
            clock.advance(to: clock.now + 2_000)
        }
    }

    @Test(.timeLimit(.minutes(15)))
    func `a lease is waited for from the answer on that told of it`() async {
        // The question of `two` is asked at 0 s and answered at 8 s, after `one` has renewed.
        let gate = GatedTransport(api, gated: "/apis/coordination.k8s.io")
        let (one, two) = (Candidate(api, clock, "one"), Candidate(api, clock, "two", by: gate))
        await withTaskGroup { group in
            group.addTask { await one.run() }
            await one.leading()
            await clock.sleepers(1, until: 2_000)
            group.addTask { await two.run() }
            await gate.asked()
            for now in [Int64(2_000), 4_000, 6_000, 8_000] {
                clock.advance(to: now)
                // At 10 s the first deadline and the patience of `two` end as well.
                await clock.sleepers(now == 8_000 ? 3 : 1, until: now + 2_000)
            }
            one.link.state = .hanging
            gate.open()
            for now in stride(from: Int64(8_000), through: 40_000, by: 500) {
                clock.advance(to: now)
                await api.settle()
                #expect(one.leads == (now < 18_000) && !(now < 23_000 && two.leads), "at \(now)")
            }
            await untilSomebodyLeads(two)
            group.cancelAll()
        }
    }

    @Test(arguments: [(true, false, "two"), (false, false, "one"), (true, true, "one")])
    func `only new evidence about a fenced holder cuts its lease short`(
        isFenced: Bool, isOldEvidence: Bool, expected: String
    ) async {
        let (one, two) = (Candidate(api, clock, "one"), Candidate(api, clock, "two"))
        one.gone.withLock { $0 = isFenced ? [] : nil }
        two.gone.withLock { $0 = isOldEvidence ? ["one"] : [] }
        await withTaskGroup { group in
            group.addTask { await one.run() }
            await one.leading()
            group.addTask { await two.run() }
            await clock.sleepers(2, until: 2_000)
            one.link.state = .hanging
            two.gone.withLock { $0 = ["one"] }
            clock.advance(to: 2_000)
            await clock.sleepers(1, until: 4_000)
            #expect(await holder() == expected)
            group.cancelAll()
        }
    }

    @Test func `the API server refuses the writes of all but the holder`() async throws {
        func send(_ method: String, _ path: String, _ body: JSON, as holder: String? = nil)
            async throws -> Int
        {
            var request = APIRequest(
                method, path, contentType: "application/json", body: body.encoded)
            request.headers["keelson-lease-holder"] = holder
            return try await api.send(request).status
        }
        func create(_ name: String, as holder: String) async throws -> Int {
            try await send(
                "POST", "/api/v1/namespaces/default/configmaps",
                ["metadata": ["name": .string(name)]], as: holder)
        }
        let leases = "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases"
        func lease(of holder: String) -> JSON {
            ["metadata": ["name": "keelson-controllers"], "spec": ["holderIdentity": .string(holder)]]
        }
        #expect(try await create("a", as: "one") == 503)
        #expect(try await send("POST", leases, lease(of: "one")) == 201)
        #expect(try await create("a", as: "one") == 201)
        #expect(try await create("a", as: "one") == 409)
        #expect(try await create("b", as: "two") == 503)
        #expect(try await send("DELETE", leases + "/keelson-controllers", .emptyObject) == 200)
        #expect(try await send("POST", leases, lease(of: "two")) == 201)
        #expect(try await create("b", as: "one") == 503)
        let map = "/api/v1/namespaces/default/configmaps/a"
        #expect(try await send("DELETE", map, .emptyObject, as: "one") == 503)
        #expect(try await send("DELETE", map, .emptyObject, as: "two") == 200)
    }

    @Test func `a clean stop releases the lease`() async {
        let (one, two) = (Candidate(api, clock, "one"), Candidate(api, clock, "two"))
        await withTaskGroup { group in
            group.addTask { await one.run() }
            await one.leading()
            one.stop.finish()
            await group.next()
            #expect(await holder() == "")
            #expect(!one.leads && one.running.withLock { $0 } == 0)
            group.addTask { await two.run() }
            // At once: the time stands still.
            await two.leading()
            #expect(await holder() == "two")
            #expect(await lease()["leaseTransitions"] == 1)
            group.cancelAll()
        }
    }

    @Test func `a lease is released though its last renewal comes in between`() async {
        let one = Candidate(api, clock, "one")
        await withTaskGroup { group in
            group.addTask { await one.run() }
            await one.leading()
            let left = Noted(1)
            api.refuse { _ in
                left.withLock { left in
                    left -= 1
                    return left < 0 ? nil : .modified(GroupName("leases", group: ""), "test")
                }
            }
            one.stop.finish()
        }
        #expect(await holder() == "")
    }

    @Test func `a process that was killed goes on at once under its old name`() async {
        let (one, again) = (Candidate(api, clock, "one"), Candidate(api, clock, "one"))
        await withTaskGroup { group in
            group.addTask { await one.run() }
            await one.leading()
            group.cancelAll()
            await group.next()
        }
        #expect(await holder() == "one", "who is cancelled does not release")
        await withTaskGroup { group in
            group.addTask { await again.run() }
            await again.leading()
            #expect(again.leads)
            group.cancelAll()
        }
    }

    @Test func `the only candidate leads without the lease, until there can be another`() async {
        let one = Candidate(api, clock, "one")
        one.isAlone.withLock { $0 = true }
        one.link.state = .down
        await withTaskGroup { group in
            group.addTask { await one.run() }
            await one.leading()
            clock.advance(to: 600_000)
            #expect(await holder() == nil && one.leads)
            one.isAlone.withLock { $0 = false }
            #expect(!one.leads)
            group.cancelAll()
        }
    }

    @Test func `what has ended does not come back`() {
        let leadership = Leadership(clock.clockwork)
        #expect(!leadership.isHeld)
        leadership.extend(until: .init(nanoseconds: 10_000_000_000))
        #expect(leadership.isHeld)
        clock.advance(to: 10_000)
        leadership.extend(until: .init(nanoseconds: 30_000_000_000))
        #expect(!leadership.isHeld, "it was not extended in time")
    }

    @Test(.timeLimit(.minutes(15)), arguments: 1...20)
    func `whatever links and clocks do, never two lead`(seed: Int) async {
        var random = SplitMix64(seed: UInt64(seed))
        let candidates = ["one", "two", "three"].map { Candidate(api, clock, $0) }
        await withTaskGroup { group in
            for candidate in candidates { group.addTask { await candidate.run() } }
            for _ in 0..<200 {
                let states: [Link.State] = [.up, .up, .up, .down, .hanging]
                candidates[Int(random.next() % 3)].link.state = states[Int(random.next() % 5)]
                clock.advance(to: clock.now + Int64(random.next() % 3_000))
                if random.next() % 2 == 0 { await api.settle() }
                #expect(candidates.count(where: \.leads) <= 1)
            }
            // When all is well again, somebody leads.
            for candidate in candidates { candidate.link.state = .up }
            await untilSomebodyLeads(candidates[0], candidates[1], candidates[2])
            #expect(candidates.count(where: \.leads) == 1)
            group.cancelAll()
        }
    }
}
