import BackupPlan
import Messages
import Testing

@Suite struct RestoreMachineTests {
    /// A cluster that lacks one object, and has one volume to overwrite.
    struct World {
        static let settings = ObjectName(kind: "configmaps", namespace: "shop", name: "settings")
        static let volume = KeelsonV1.RestoredVolume(
            namespace: "shop", name: "data", id: "1", overwrites: true)
        static let claim = ObjectName(claim: volume)

        var options = RestoreMachine.Options()
        var plans = [[RestoreRecord(settings, .create)]]
        var volumes = [volume]
        var losesWrites = false
        var isBucketAway = false
        var declines = false
        var interruptedAt: RestoreMachine.Step?

        func run() -> (steps: [RestoreMachine.Step], machine: RestoreMachine) {
            var (steps, machine, plans) = ([RestoreMachine.Step](), RestoreMachine(options), plans)
            while let step = machine.step {
                guard step != interruptedAt else {
                    machine.handle(.interrupted)
                    continue
                }
                steps.append(step)
                switch step {
                case .plan: machine.handle(.planned(plans.removeFirst(), volumes: volumes))
                case .confirm: machine.handle(declines ? .declined : .done)
                case .saveVolume, .saveRestored:
                    machine.handle(
                        isBucketAway ? .volumeNotSaved(reason: "away") : .savedVolume(time: "noon"))
                case .write: machine.handle(.wrote(machine.plan, volumes: volumes))
                case .readBack:
                    machine.handle(.readBack(losesWrites ? machine.plan : [], survivors: []))
                default: machine.handle(.done)
                }
            }
            return (steps, machine)
        }
    }

    @Test(arguments: [false, true])
    func `the restore point precedes the writes, which are read back`(losesWrites: Bool) {
        let (steps, machine) = World(losesWrites: losesWrites).run()
        #expect(
            steps == [
                .plan(validatesAll: false), .review, .prepare, .saveVolume(World.claim), .savePoint,
                .write, .wait, .converge, .readBack,
            ])
        #expect(machine.savedVolumes == [World.claim: "noon"])
        #expect(
            machine.findings.filter(\.isFailure).map(\.text)
                == (losesWrites ? ["is missing after the restore"] : []))
    }

    @Test(arguments: [false, true])
    func `a volume that cannot be backed up is overwritten only with the flag`(allowed: Bool) {
        var world = World(isBucketAway: true)
        world.options.allowsDataLoss = allowed
        let (steps, machine) = world.run()
        #expect(steps.contains(.write) == allowed && (machine.outcome == .restored) == allowed)
        #expect(machine.findings.map(\.name) == (allowed ? [World.claim] : []))
    }

    @Test func `a dry run, a refusal and a cluster that is as the backup write nothing`() {
        var (dry, declined) = (World(), World(declines: true))
        (dry.options.isDryRun, declined.options.asks) = (true, true)
        let runs = [dry, declined, World(plans: [[]], volumes: [])].map { $0.run() }
        #expect(
            runs.map(\.machine.outcome) == [.dryRun, .refused("nothing was changed"), .unchanged])
        #expect(runs.allSatisfy { !$0.steps.contains(.prepare) && !$0.steps.contains(.write) })
    }

    @Test(arguments: [RestoreRecord.Action.change, .delete, .replace])
    func `a confirmation does not cover a loss that its plan lacked`(action: RestoreRecord.Action) {
        var world = World()
        world.options.asks = true
        world.plans.append([RestoreRecord(World.settings, action)])
        #expect(world.run().steps.contains(.write) == (action == .change))
    }

    @Test(arguments: [RestoreMachine.Step.savePoint, .write, .wait])
    func `an interrupt cancels the overwrites that were asked for`(step: RestoreMachine.Step) {
        let (steps, machine) = World(interruptedAt: step).run()
        #expect(machine.outcome == .interrupted)
        #expect(steps.contains(.write) == (step == .wait))
        #expect((steps.last == .cancel([World.volume])) == (step == .wait))
    }

    @Test func `a recreated claim gets a backup of its restored data`() {
        var world = World()
        world.volumes[0].isRecreated = true
        #expect(world.run().steps.suffix(2) == [.saveRestored(World.claim), .readBack])
    }
}
