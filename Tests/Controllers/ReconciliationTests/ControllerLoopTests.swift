import APIClient
import APITestSupport
import Environment
import Logging
import Planning
import Primitives
import ResourceModel
import Synchronization
import Testing

@testable import Reconciliation
@testable import copier

/// The loop with the example controller, over a real server and a clock that the tests
/// set.
@Suite(.apiServer, .serialTasks) struct ControllerLoopTests {
    private let api = ObservedAPI()
    private let clock = ManualClock()

    private func loop(
        _ planner: any Planner = ConfigMapCopier(), _ transport: (any APITransport)? = nil,
        mayWrite: @escaping @Sendable () -> Bool = { true }
    ) -> ControllerLoop {
        ControllerLoop(
            [planner], client: ObjectClient(transport ?? api, manager: "test"),
            instance: "test", clockwork: clock.clockwork,
            log: Logger(label: "test") { _ in SwiftLogNoOpLogHandler() }, mayWrite: mayWrite)
    }

    /// Runs `body` beside a loop, which then has to end.
    private func run(_ loop: ControllerLoop, _ body: @Sendable () async -> Void) async {
        await withTaskGroup { group in
            group.addTask { await loop.run() }
            await body()
            group.cancelAll()
        }
    }

    private func putSource(_ name: String = "a", to namespaces: String, value: String = "1") async {
        for namespace in namespaces.split(separator: " ") { await api.putNamespace(String(namespace)) }
        await api.put(
            "configmaps",
            [
                "apiVersion": "v1", "kind": "ConfigMap",
                "metadata": [
                    "name": .string(name), "namespace": "default",
                    "annotations": [ConfigMapCopier.copyTo: .string(namespaces)],
                ],
                "data": ["key": .string(value)],
            ])
    }

    @Test func `actual state follows the desired one`() async {
        await putSource(to: "x y")
        await run(loop()) {
            await api.writes(2)
            await putSource(to: "y z", value: "2")
            await api.writes(5)
            await api.delete("/api/v1/namespaces/default/configmaps/a")
            await api.writes(7)
        }
        #expect(await api.get("/api/v1/configmaps?fieldSelector=metadata.name=a")["items"] == [])
        #expect(
            api.writes[..<2] == ["POST x/a", "POST y/a"]
                && api.writes[2..<5].sorted() == ["DELETE x/a", "PATCH y/a", "POST z/a"]
                && api.writes[5...].sorted() == ["DELETE y/a", "DELETE z/a"])
    }

    @Test func `nothing is planned before the own writes are seen`() async {
        let planner = Counting()
        await api.put("configmaps", Counting.configMap)
        let loop = loop(planner)
        await run(loop) {
            await planner.planned(1)
            api.holdEvents(of: "configmaps")
            planner.wantsWrite.withLock { $0 = true }
            await api.put("secrets", Counting.secret)
            await api.writes(1)
            for _ in 0..<20 { await api.put("secrets", Counting.secret) }
            let last = Resource(await api.put("secrets", Counting.secret)).version
            while !Task.isCancelled, await loop.newest(TwoKinds.reads[1]) < last {
                await Task.yield()
            }
            await api.settle()
            #expect(planner.count.withLock { $0 } == 2)
            api.releaseEvents()
            await planner.planned(3)
        }
        #expect(api.writes.count == 1)
    }

    @Test func `writes that are never seen are waited for five minutes`() async {
        let planner = Counting()
        await run(loop(planner)) {
            await api.put("configmaps", Counting.configMap)
            await planner.planned(1)
            api.holdEvents(of: "configmaps")
            planner.wantsWrite.withLock { $0 = true }
            // The event is held, so the plan comes by the clock.
            await clock.sleepers(1, until: 60_000)
            clock.advance(to: 60_000)
            await planner.planned(2)
            await clock.sleepers(1, until: 120_000)
            clock.advance(to: 120_000)
            await clock.sleepers(1, until: 360_000)
            #expect(planner.count.withLock { $0 } == 2)
            clock.advance(to: 360_000)
            await planner.planned(3)
        }
    }

    @Test func `failures back off, are told to the planner, and are forgotten`() async {
        let planner = Counting()
        planner.wantsWrite.withLock { $0 = true }
        let left = Noted(5)
        api.refuse { _ in
            left.withLock { left in
                left -= 1
                return left < 0 ? nil : .internalError("no")
            }
        }
        await api.put("configmaps", Counting.configMap)
        await run(loop(planner)) {
            for (index, due) in [Int64(5), 15, 35, 75, 155].enumerated() {
                await planner.planned(index + 1)
                await clock.sleepers(1, until: due)
                clock.advance(to: due)
            }
            // What went well is seen, planned again, and has nothing to tell.
            await planner.planned(7)
            #expect(planner.failures.withLock { $0 } == 5)
        }
        #expect(api.writes.count == 6)
    }

    @Test func `once it may not write, a plan stops in the middle`() async {
        await putSource(to: "u v w x y z")
        let allowed = Noted(3)
        let refused = AsyncStream<Void>.makeStream()
        let loop = loop {
            let may = allowed.withLock { count in
                count -= 1
                return count >= 0
            }
            if !may { refused.continuation.yield() }
            return may
        }
        await run(loop) { for await _ in refused.stream { break } }
        // The first by itself, then two at a time.
        #expect(api.writes.first == "POST u/a")
        #expect(api.writes.sorted() == ["POST u/a", "POST v/a", "POST w/a"])
    }

    @Test(.timeLimit(.minutes(15)))
    func `copies are made several at a time`() async {
        await putSource(to: "a b c d e f g")
        // The last four are let through when all of them are there.
        let crowd = CrowdTransport(api, free: 3, crowd: 4)
        await run(loop(ConfigMapCopier(), crowd)) { await api.writes(7) }
        #expect(api.writes.sorted() == "abcdefg".map { "POST \($0)/a" })
    }

    @Test func `after a refusal no more is asked for, and what was done is not done again`() async {
        await putSource(to: "a b c d e f g")
        let isRefusing = Noted(true)
        let (lasts, last) = AsyncStream<Void>.makeStream()
        api.refuse { line in
            if line == "POST g/a" { last.yield() }
            return isRefusing.withLock { $0 } && line == "POST c/a" ? .internalError("no") : nil
        }
        await run(loop()) {
            // It comes back by the clock, and perhaps because of what it has made.
            await clock.sleepers(1, until: 5)
            #expect(Set(api.writes) == ["POST a/a", "POST b/a", "POST c/a"])
            isRefusing.withLock { $0 = false }
            clock.advance(to: 5)
            for await _ in lasts { break }
        }
        let others = api.writes.filter { $0 != "POST c/a" }
        #expect(others.sorted() == "abdefg".map { "POST \($0)/a" })
    }

    /// Two pods that wait, and a node for them.
    private func putPods() async {
        let node: JSON = [
            "apiVersion": "v1", "kind": "Node", "metadata": ["name": "n"],
            "status": ["allocatable": ["cpu": "4", "memory": "8Gi", "pods": 110]],
        ]
        await api.call(APIRequest("POST", "/api/v1/nodes", contentType: "application/json", body: node.encoded))
        for name in ["a", "b"] {
            await api.put(
                "pods",
                [
                    "apiVersion": "v1", "kind": "Pod",
                    "metadata": ["name": .string(name), "namespace": "default"],
                    "spec": ["containers": [["name": "c", "image": "x"]]],
                ])
        }
    }

    @Test func `a pod that cannot be bound keeps no others waiting`() async {
        api.refuse { $0 == "POST default/a" ? .internalError("no") : nil }
        await putPods()
        await run(loop(SchedulerPlanner())) {
            await clock.sleepers(1, until: 5)
            clock.advance(to: 5)
            await api.writes(2)
        }
        #expect(api.writes.prefix(2) == ["POST default/a", "POST default/b"])
    }

    // As when the store was away for a moment.
    @Test func `nor does it keep one waiting that was refused once`() async {
        let left = Noted(1)
        api.refuse { line in
            if line == "POST default/a" { return .internalError("no") }
            return left.withLock { left in
                left -= 1
                return left < 0 ? nil : .internalError("no")
            }
        }
        await putPods()
        await run(loop(SchedulerPlanner())) {
            for due in [Int64(5), 15, 35] {
                await clock.sleepers(1, until: due)
                clock.advance(to: due)
            }
            await api.writes(4)
        }
        let pods = ["POST default/a", "POST default/b"]
        #expect(api.writes.prefix(4) == ArraySlice(pods + pods))
    }

    @Test(.timeLimit(.minutes(15)))
    func `what changes often while it is worked on is planned once more`() async {
        let planner = Counting()
        let gate = GatedTransport(api, gated: "/api/v1/namespaces/default/configmaps/a")
        planner.wantsWrite.withLock { $0 = true }
        await api.put("configmaps", Counting.configMap)
        let loop = loop(planner, gate)
        await run(loop) {
            await gate.asked()
            for _ in 0..<100 { await api.put("secrets", Counting.secret) }
            // What it hears of later would be planned for by itself.
            let last = Resource(await api.put("secrets", Counting.secret)).version
            while !Task.isCancelled, await loop.newest(TwoKinds.reads[1]) < last {
                await Task.yield()
            }
            await api.settle()
            #expect(planner.count.withLock { $0 } == 1)
            gate.open()
            await planner.planned(2)
        }
        // Once for all that changed, once for the own write.
        #expect(planner.count.withLock { $0 } <= 3)
    }

    // As at a first look at a time server, or when the machine has slept.
    @Test(.timeLimit(.minutes(15)), arguments: ["nodes", "secrets"])
    func `no node becomes silent because the clock is set`(resource: String) async {
        let planner = Listening()
        let ahead = Noted<Int64>(0)
        var clockwork = clock.clockwork
        let wall = clockwork.wall
        clockwork.wall = { wall().adding(seconds: ahead.withLock { $0 }) }
        let loop = ControllerLoop(
            [planner], watching: TwoKinds.reads, client: ObjectClient(api, manager: "test"),
            instance: "test", clockwork: clockwork,
            log: Logger(label: "test") { _ in SwiftLogNoOpLogHandler() })
        await api.put("nodes", Listening.node)
        await run(loop) {
            await planner.planned.wait()
            ahead.withLock { $0 = 1_000 }
            // Whatever it hears of makes it look at the clock, and then all is planned anew.
            await api.put(resource, resource == "nodes" ? Listening.node : Counting.secret)
            await planner.planned.wait()
        }
        #expect(planner.silences.withLock { $0 } == [0, 0])
    }

    @Test func `nothing is planned before every kind was listed`() async {
        let planner = TwoKinds()
        await api.put("configmaps", Counting.configMap)
        let gate = GatedTransport(api, gated: "/api/v1/secrets?limit")
        await run(loop(planner, gate)) {
            await gate.asked()
            await api.settle()
            #expect(planner.kinds.withLock { $0 }.isEmpty)
            await api.put("secrets", Counting.secret)
            gate.open()
            await planner.planned.wait()
        }
        #expect(planner.kinds.withLock { $0 } == [[1, 1]])
    }
}
