import PodModel
import ResourceModel
import Testing

@Suite struct PodStateMachineTests {
    /// Faults, then calm, in which the status must come right, then a deletion among faults.
    private func live(
        seed: UInt64, faultRate: Int, crashAt: Int? = nil, bug: PodStateMachine.Bug? = nil
    )
        throws
    {
        var world = PodWorld(seed: seed, bug: bug)
        var steps = 0
        func run(_ count: Int, faultRate: Int) throws {
            world.faultRate = faultRate
            for _ in 0..<count {
                try world.step(crashes: steps == crashAt)
                steps += 1
            }
        }
        try run(20 + Int(seed % 100), faultRate: faultRate)
        try run(150, faultRate: 0)
        try checkStatus(of: world)
        world.delete()
        try run(30, faultRate: faultRate)
        try run(60, faultRate: 0)
        guard world.stored == nil, world.runtime.sandboxes.isEmpty, world.runtime.containers.isEmpty
        else { throw PodWorld.Violation(text: "something is left of the pod") }
    }

    private func checkStatus(of world: PodWorld) throws {
        let status = world.stored["status"]
        let reported = (status["containerStatuses"].arrayValue ?? [])
            .filter { $0["state"]["running"] != nil }.compactMap { $0["containerID"].stringValue }
        let running = world.runtime.containers.filter(\.isRunning).map(\.id)
        let phases: [JSON?] = running.isEmpty ? ["Succeeded", "Failed"] : ["Running"]
        let restarts = world.stored["spec"]["restartPolicy"] == "Always"
        guard Set(reported) == Set(running), phases.contains(status["phase"]),
            !restarts || running.count == 2, world.runtime.sandboxes.count(where: \.isReady) <= 1
        else { throw PodWorld.Violation(text: "status \(status ?? .null) for \(world.runtime)") }
    }

    @Test(arguments: 0..<6 as Range<UInt64>)
    func `the agent may crash after any effect`(seed: UInt64) {
        for step in Array(0..<70) + Array(170..<210) {
            #expect(throws: Never.self, "at step \(step)") {
                try live(seed: seed, faultRate: 0, crashAt: step)
            }
        }
    }

    @Test func `no start is repeated, nothing is left, and the status converges`() {
        for seed: UInt64 in 0..<400 {
            #expect(throws: Never.self, "seed \(seed)") {
                try live(seed: seed, faultRate: [3, 10, 20, 30][Int(seed / 6 % 4)])
            }
        }
    }

    #if SIMULATION
    @Test(arguments: PodStateMachine.Bug.allCases)
    func `a planted bug is noticed`(bug: PodStateMachine.Bug) {
        #expect((0..<400).contains { (try? live(seed: $0, faultRate: 20, bug: bug)) == nil })
    }
    #endif
}
