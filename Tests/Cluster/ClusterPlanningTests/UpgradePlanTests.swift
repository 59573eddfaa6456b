import ClusterPlanning
import Diagnosis
import Messages
import Objects
import ResourceModel
import Testing

private let old = String(repeating: "1", count: 64)
private let new = String(repeating: "2", count: 64)

/// Machines that do at once what they are asked.
private struct Fleet {
    var upgrade = ClusterUpgrade([
        "metadata": ["name": "default", "uid": "run"],
        "spec": [
            "files": [
                [
                    "architecture": "amd64", "format": "Archive",
                    "sha256": .string(String(repeating: "a", count: 64)), "sizeBytes": 1,
                ]
            ], "batchSize": 2,
        ],
    ])
    var machines = ["s1", "s2", "s3", "a1", "a2", "a3"].map {
        KeelsonV1.Machine(
            name: $0, isServer: $0.hasPrefix("s"), isUp: true,
            release: .init(
                version: "1", architecture: "amd64", format: "Archive", digest: old,
                programFiles: ["/k=/k"]))
    }
    var health = ClusterHealth(
        storeProblems: [], problems: [crash("web-1", "has restarted 3 times")])
    var broken: Set<String> = []
    /// Why a test pod fails under the new release, and under the old one.
    var podFailure = (new: "", old: "")
    var tested: [String] = []
    var seconds: Int64 = 0
    /// The machines that have restarted together.
    var restarts: [[String]] = []

    subscript(name: String) -> KeelsonV1.Machine {
        get { machines.first { $0.name == name }! }
        set { machines[machines.firstIndex { $0.name == name }!] = newValue }
    }

    mutating func run(rounds: Int = 30) {
        for _ in 0..<rounds {
            var facts = UpgradePlan.Facts()
            facts.health = health
            seconds += 1
            func planned() -> UpgradePlan {
                UpgradePlan(
                    upgrade, machines: machines, leader: "s2", facts: facts,
                    at: WallTime(seconds: seconds))
            }
            var plan = planned()
            if case .testPod(let name) = plan.need {
                tested.append(name)
                facts.testPodFailure =
                    self[name].release?.digest == new ? podFailure.new : podFailure.old
                plan = planned()
            }
            if plan.need == .backup {
                #expect(restarts.isEmpty)
                upgrade.status.backup = "taken"
                plan = planned()
            }
            upgrade.status = plan.status
            let restarted = plan.status.machines.filter { obey($0) }.map(\.name)
            if !restarted.isEmpty { restarts.append(restarted) }
        }
    }

    private mutating func obey(_ status: ClusterV1alpha1.MachineStatus) -> Bool {
        guard self[status.name].isUp, var release = self[status.name].release,
            let order = upgrade.order(status.action, for: release),
            let step = release.step(for: order)
        else { return false }
        release.run = order.run
        release.attempt = order.attempt
        let results: [UpgradeAction: MachineState] = [
            .stage: release.digest == new ? .installed : .staged,
            .install: broken.contains(status.name) ? .failed : .installed,
            .revert: .reverted,
            .discard: upgrade.spec.rollBack ? .unchanged : .confirmed,
        ]
        release.state = results[step]!.rawValue
        (release.digest, release.previousDigest) =
            release.state == "Installed"
            ? (new, old) : (release.state == "Confirmed" ? new : old, "")
        self[status.name].release = release
        return step == .install || step == .revert
    }
}

@Suite struct UpgradePlanTests {
    @Test func `servers go one at a time with the leader last, and then agents in batches`() {
        var fleet = Fleet()
        fleet.run()
        #expect(fleet.restarts == [["s1"], ["s3"], ["s2"], ["a1", "a2"], ["a3"]])
        #expect(fleet.upgrade.phase == .upgraded)
        #expect(fleet.upgrade.status.backup == "taken")
        fleet.restarts = []
        fleet.upgrade.spec.rollBack = true
        fleet.run()
        #expect(fleet.restarts == [["a1", "a2"], ["a3"], ["s1"], ["s3"], ["s2"]])
        #expect(fleet.upgrade.phase == .rolledBack)
        #expect(fleet.upgrade.status.machines.allSatisfy { $0.state == "Unchanged" })
    }

    @Test(arguments: [
        (
            KeelsonV1.Release(architecture: "arm64", format: "Archive"),
            "a3 (it needs the release's archive for arm64)"
        ),
        (
            KeelsonV1.Release(architecture: "amd64", format: "Package"),
            "a3 (it needs the release's package for amd64)"
        ),
        (nil, "a3 (it runs a version that can only be upgraded by hand)"),
    ])
    func `one machine that cannot take part keeps all from starting`(
        release: KeelsonV1.Release?, message: String
    ) {
        var fleet = Fleet()
        fleet["a3"].release = release
        fleet.run()
        #expect(fleet.restarts.isEmpty)
        #expect(fleet.upgrade.phase == .failed)
        #expect(fleet.upgrade.status.message == message)
    }

    @Test func `a machine that does not come back stops it, until it is tried again`() {
        var fleet = Fleet()
        fleet.broken = ["s3"]
        fleet.run()
        #expect(fleet.restarts == [["s1"], ["s3"]])
        #expect(fleet.upgrade.problem?.hasPrefix("the upgrade has stopped: s3") == true)
        fleet.broken = []
        fleet.upgrade.spec.attempt = 1
        fleet.run()
        #expect(fleet.restarts.dropFirst(2) == [["s3"], ["s2"], ["a1", "a2"], ["a3"]])
        #expect(fleet.upgrade.problem == nil)
    }

    @Test func `a new problem holds up the next machine, and one from before does not`() {
        var fleet = Fleet()
        fleet.run(rounds: 2)
        fleet.health = ClusterHealth(
            storeProblems: [],
            problems: [crash("web-1", "keeps exiting"), crash("web-2", "has restarted 3 times")])
        fleet.run()
        #expect(fleet.restarts == [["s1"]])
        #expect(
            fleet.upgrade.status.message
                == "waiting for keelson status: pod/web-2 in shop: has restarted 3 times")
        fleet.upgrade.spec.ignoreStatus = true
        fleet.run(rounds: 1)
        fleet.health = ClusterHealth(storeProblems: ["server s1: unreachable"], problems: [])
        fleet.run()
        #expect(fleet.restarts == [["s1"], ["s3"]])
    }

    @Test func `a pod that was stuck before it became a problem does not roll a release back`() {
        var (fleet, stuck) = (Fleet(), crash("db-0", "cannot start"))
        stuck.pods = [stuck.object]
        fleet.health = ClusterHealth(storeProblems: [], problems: [], impending: [stuck])
        fleet.run(rounds: 61)
        #expect(fleet.restarts.isEmpty)
        fleet.run(rounds: 1)
        #expect(fleet.restarts == [["s1"]])
        fleet.health = ClusterHealth(storeProblems: [], problems: [stuck])
        fleet.run(rounds: 300)
        #expect(fleet.upgrade.phase == .upgraded)
    }

    @Test func `a machine that was off catches up, and one that has opted out does not`() {
        var fleet = Fleet()
        fleet["a1"].isUp = false
        fleet["a2"].release?.isOptedOut = true
        fleet.run()
        #expect(fleet.upgrade.phase == .upgraded)
        fleet.upgrade.spec.confirmed = true
        fleet["a1"].isUp = true
        fleet.run()
        #expect(fleet.restarts.suffix(2) == [["a3"], ["a1"]])
        #expect(
            fleet.upgrade.status.machines.map(\.state) == [
                "Confirmed", "Confirmed", "Confirmed", "Confirmed", "OptedOut", "Confirmed",
            ])
    }

    @Test func `each machine is sent the file of its own architecture`() {
        var fleet = Fleet()
        var file = fleet.upgrade.spec.files[0]
        file.architecture = "arm64"
        file.sha256 = String(repeating: "b", count: 64)
        fleet.upgrade.spec.files.append(file)
        fleet["a2"].release?.architecture = "arm64"
        let orders = fleet.machines.compactMap { fleet.upgrade.order("Stage", for: $0.release!) }
        #expect(orders.map { $0.sha256.prefix(1) }.joined() == "aaaaba")
        fleet.run()
        #expect(fleet.upgrade.phase == .upgraded && fleet.restarts.joined().contains("a2"))
    }

    @Test func `evictions are delayed only for machines that may be restarting`() {
        var fleet = Fleet()
        fleet.upgrade.spec.timeout = "10m"
        fleet["a3"].isUp = false
        fleet.run(rounds: 1)
        #expect(fleet.upgrade.evictionDelays.isEmpty)
        fleet.run(rounds: 4)
        #expect(fleet.upgrade.evictionDelays == ["a1": 780, "a2": 780])
        fleet["a1"].release?.state = MachineState.staged.rawValue
        fleet["a1"].isUp = false
        fleet.run()
        #expect(fleet.upgrade.evictionDelays == ["a1": 780])
    }

    @Test(arguments: [("", "a1 a2 a3 s1 s3 s2"), ("s3", "s1")])
    func `an upgrade is rolled back after its object is gone`(broken: String, reverted: String)
        throws
    {
        var fleet = Fleet()
        fleet.broken = [broken]
        fleet.run()
        fleet.restarts = []
        fleet.upgrade = try #require(ClusterUpgrade.rollingBack(fleet.machines))
        #expect(KindDefinition.clusterUpgrade.strategy.validate(fleet.upgrade.json, nil).isEmpty)
        fleet.upgrade.metadata.uid = "next"
        fleet.run()
        #expect(fleet.restarts.joined().joined(separator: " ") == reverted)
        #expect(fleet.upgrade.phase == .rolledBack)
    }

    @Test func `withdrawing an upgrade and reinstating the earlier one restarts nothing`() {
        var fleet = Fleet()
        fleet.run()
        fleet.restarts = []
        let spec = fleet.upgrade.spec
        fleet.upgrade.status = .absent
        fleet.upgrade.metadata.uid = "refused"
        fleet.upgrade.spec.rollBack = true
        fleet.run()
        #expect(fleet.upgrade.phase == .rolledBack)
        (fleet.upgrade.spec, fleet.upgrade.status) = (spec, .absent)
        fleet.upgrade.metadata.uid = "next"
        fleet.run()
        #expect(fleet.upgrade.phase == .upgraded && fleet.restarts.isEmpty)
    }

    @Test(arguments: [
        ("", "", "Upgraded", 2), ("fails", "", "RolledBack", 2), ("fails", "fails", "Upgraded", 1),
    ])
    func `the first node runs a test pod, which counts if it has passed before`(
        after: String, before: String, phase: String, tests: Int
    ) {
        var fleet = Fleet()
        fleet.podFailure = (after, before)
        fleet.run()
        #expect(fleet.upgrade.status.phase == phase)
        #expect(fleet.tested == Array(repeating: "s1", count: tests))
        guard phase == "RolledBack" else { return }
        #expect(fleet.restarts == [["s1"], ["s1"]])
        #expect(
            fleet.upgrade.problem?.hasPrefix(
                "the upgrade was rolled back, because a test pod on s1 fails") == true)
        (fleet.upgrade.spec.rollBack, fleet.upgrade.spec.attempt) = (true, 1)
        fleet.run()
        #expect(fleet.upgrade.problem == nil && fleet.upgrade.phase == .rolledBack)
    }

    @Test func `where servers run no pods, one agent goes first`() {
        var fleet = Fleet()
        for name in ["s1", "s2", "s3"] { fleet[name].release?.programFiles = [] }
        fleet.run()
        #expect(
            fleet.restarts.dropFirst(3) == [["a1"], ["a2", "a3"]] && fleet.tested == ["a1", "a1"])
    }

    @Test(arguments: [(false, 60), (true, 240)])
    func `a new problem that lasts rolls the upgrade back`(isLatent: Bool, seconds: Int) {
        var fleet = Fleet()
        fleet.run(rounds: 2)
        var problem = crash("web-2", "keeps exiting")
        problem.isLatent = isLatent
        fleet.health = ClusterHealth(storeProblems: [], problems: [problem])
        fleet.run(rounds: seconds)
        #expect(fleet.restarts == [["s1"]] && fleet.upgrade.problem == nil)
        fleet.run(rounds: 5)
        #expect(fleet.restarts == [["s1"], ["s1"]] && fleet.upgrade.phase == .rolledBack)
    }

    @Test func `a store that cannot spare a server holds the upgrade, and restarts nothing`() {
        var fleet = Fleet()
        fleet.run(rounds: 2)
        fleet.health = ClusterHealth(
            storeProblems: ["server s3: unreachable"], problems: [crash("web-2", "exits")])
        fleet.run(rounds: 300)
        #expect(fleet.restarts == [["s1"]])
        #expect(
            fleet.upgrade.problem?.hasPrefix(
                "the upgrade is held, waiting for keelson status: server s3") == true)
        fleet.health = ClusterHealth(storeProblems: [], problems: [])
        fleet.run()
        #expect(fleet.upgrade.phase == .upgraded && fleet.upgrade.problem == nil)
    }

    @Test func `only a machine that restarts keeps its pods in their Services`() {
        var fleet = Fleet()
        fleet.run(rounds: 2)
        #expect(fleet.upgrade.endpointDelays(at: WallTime(seconds: 2)) == ["s1": 480])
    }

    @Test func `a machine that has reverted has a minute for its first heartbeat`() {
        var fleet = Fleet()
        fleet.broken = ["s1"]
        fleet.run(rounds: 3)
        #expect(fleet.upgrade.phase == .failed)
        fleet.run(rounds: 20)
        #expect(fleet.upgrade.endpointDelays(at: WallTime(seconds: 62)) == ["s1": 480])
        #expect(fleet.upgrade.endpointDelays(at: WallTime(seconds: 63)).isEmpty)
    }

    @Test(
        arguments: [
            ("B", "B", "A", MachineState.failed, MachineState.installed),
            ("A", "B", "A", .installed, .failed),
            ("A", "B", "A", .staged, .staged), ("B", "B", "A", .staged, .installed),
            ("C", "B", "A", .staged, .staging),
            ("B", "B", "", .failed, .current), ("B", "B", "", .newer, .confirmed),
            ("A", "B", "", .newer, .newer),
            ("B", "B", "A", .trial, .trial), ("B", "C", "A B", .reverted, .reverted),
            ("B", "", "A", .unchanged, .unchanged),
        ] as [(String, String, String, MachineState, MachineState)])
    func `a machine's state follows from the digest that it runs`(
        running: String, wanted: String, history: String, stored: MachineState, state: MachineState
    ) {
        let releases = MachineReleases(
            running: running, wanted: wanted,
            history: history.split(separator: " ").map(String.init))
        #expect(releases.state(stored: stored) == state)
    }

    @Test func `a stopped upgrade delays no eviction`() {
        var fleet = Fleet()
        fleet.broken = ["s3"]
        fleet.run()
        #expect(fleet.upgrade.phase == .failed && fleet.upgrade.evictionDelays.isEmpty)
    }

    @Test func `the format rises only when all servers read it and there is no way back`() {
        var fleet = Fleet()
        fleet.run()
        for name in ["s1", "s2"] { fleet[name].release?.formatVersion = 2 }
        #expect(FormatVersion.next(after: 1, machines: fleet.machines, upgrade: nil) == 1)
        fleet["s3"].release?.formatVersion = 2
        var byHand = fleet
        for name in ["s1", "s2", "s3"] { byHand[name].release?.previousDigest = "" }
        #expect(FormatVersion.next(after: 1, machines: byHand.machines, upgrade: nil) == 2)
        byHand["s3"].release?.formatVersion = 1
        #expect(FormatVersion.next(after: 1, machines: byHand.machines, upgrade: nil) == 1)
        #expect(FormatVersion.next(after: 1, machines: fleet.machines, upgrade: nil) == 1)
        #expect(FormatVersion.next(after: 1, machines: fleet.machines, upgrade: fleet.upgrade) == 1)
        fleet.upgrade.spec.confirmed = true
        #expect(FormatVersion.next(after: 1, machines: fleet.machines, upgrade: fleet.upgrade) == 2)
    }

    @Test func `only a finished upgrade is confirmed, and for good`() {
        func errors(_ new: ClusterUpgrade, after old: ClusterUpgrade) -> Int {
            KindDefinition.clusterUpgrade.strategy.validate(new.json, old.json).count
        }
        var fleet = Fleet()
        var confirmed = fleet.upgrade
        confirmed.spec.confirmed = true
        #expect(errors(confirmed, after: fleet.upgrade) == 1)
        fleet.run()
        #expect(errors(confirmed, after: fleet.upgrade) == 0)
        #expect(errors(fleet.upgrade, after: confirmed) == 1)
    }
}

private func crash(_ pod: String, _ message: String) -> Finding {
    Finding(ObjectID("Pod", "shop", pod), .crashLoop, message)
}
