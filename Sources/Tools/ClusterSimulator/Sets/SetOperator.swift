internal import Primitives
internal import ResourceModel
internal import Sync
internal import Synchronization

/// Founds a cluster with two sets, pushes commits, and breaks what the sets depend on.
final class SetOperator {
    private let admin: Operator
    private let git = SimulatedGit()
    private let database: SimulatedDatabase
    private let servers: Int
    /// With none, the only server runs the pods.
    private let agents: Int
    private var monitor: SetMonitor
    private var random: SplitMix64
    private var tree: TeamTree
    /// Ends the fault that is under way.
    private var repair: (second: Int, hidesPods: Bool, perform: () -> Void)?

    private var cluster: Cluster { admin.cluster }
    private var story: Story { admin.story }

    init(seed: UInt64, fault: SetFault?, _ story: Story) {
        var random = SplitMix64(seed: mix64(~seed))
        agents = random.chance(0.4) ? 1 : 0
        servers = agents > 0 && random.chance(0.2) ? 3 : 1
        tree = TeamTree(migratesInHook: random.chance(0.25), sharesNamespace: random.chance(0.3))
        self.random = random
        var setup = Setup(seed: seed, isFull: false)
        setup.serversRunPods = agents == 0
        admin = Operator(Cluster(setup, story))
        database = SimulatedDatabase(git, story)
        monitor = SetMonitor(git, database, story)
        cluster.network.sync.git = git
        cluster.network.sync.backUp = database.backUp
        if let fault {
            cluster.network.sync.makePlanner = { FaultyPlanner(fault, $0, commits: $1, at: $2) }
        }
    }

    func found() throws {
        story.tell(
            "found a cluster of \(servers) servers and \(agents) agents; migratesInHook: \(tree.migratesInHook), sharesNamespace: \(tree.sharesNamespace)"
        )
        let first: Machine = add("s1", .server)
        cluster.start(first)
        guard admin.wait(for: { admin.desk.isServing(first) }) else {
            story.fail("join", "s1 does not start")
        }
        cluster.id = first.clusterID
        for index in 1..<servers { try admin.join(add("s\(index + 1)", .server)) }
        if agents > 0 { try admin.join(add("a1", .agent)) }
        git.push(tree)
        var binding: JSON = TeamTree.object(
            "rbac.authorization.k8s.io/v1", "ClusterRoleBinding", "sync")
        binding["roleRef"] = [
            "apiGroup": "rbac.authorization.k8s.io", "kind": "ClusterRole", "name": "cluster-admin",
        ]
        binding["subjects"] = [
            ["kind": "ServiceAccount", "namespace": "kube-system", "name": "sync"]
        ]
        try admin.desk.request(
            "POST", "/apis/rbac.authorization.k8s.io/v1/clusterrolebindings", binding, unless: 409)
        for team in TeamTree.Team.allCases {
            try admin.desk.request(
                "POST", "/api/v1/namespaces", TeamTree.object("v1", "Namespace", team.rawValue),
                unless: 409)
            try admin.desk.request("POST", SetMonitor.sets, tree.set(of: team), unless: 409)
        }
        guard pass(seconds: 120, until: \.isReady) else { story.fail("recovery", monitor.summary) }
    }

    func takeStep() {
        if repair == nil, random.chance(0.3) { disturb() } else { commit() }
        switch random.below(10) {
        case 0..<3: block(for: .milliseconds(random.below(3_000)))
        case 3..<6: pass(seconds: random.below(20))
        default: pass(seconds: 150, until: \.hasVerdicts)
        }
    }

    /// After the last fault, a sound commit has to become Ready.
    func recover() {
        while repair != nil { pass(seconds: 1) }
        for team in TeamTree.Team.allCases {
            tree[team].version += 1
            tree[team].flaw = nil
        }
        push("a sound release of both")
        guard pass(seconds: 600, until: \.isReady) else { story.fail("recovery", monitor.summary) }
        let running: [[String]] = cluster.machines.flatMap(\.runtime.running).map(\.command)
        for (app, release) in [("api", tree.shop), ("web", tree.site)]
        where !running.contains(where: { $0.starts(with: [app, "\(release.version)"]) }) {
            story.fail(
                "bad", "the sets are Ready, and version \(release.version) of \(app) does not run")
        }
    }

    private func add(_ name: String, _ role: Machine.Role) -> Machine {
        let machine: Machine = cluster.add(name, role)
        machine.runtime.willStop = { _, _ in }
        machine.runtime.willStart = { [self] run in
            story.tell("  \(name) starts \(run.command.joined(separator: " "))")
            if run.app == (tree.migratesInHook ? "migrate" : "api"),
                let schema = Int(run.command[2])
            {
                database.migrate(to: schema)
            }
        }
        machine.runtime.exit = { run in
            switch run.command.last.flatMap(TeamTree.Flaw.init) {
            case .crashes: (.seconds(1), 1)
            case .crashesLate: (.seconds(6), 1)
            default: run.app == "migrate" ? (.seconds(3), 0) : nil
            }
        }
        return machine
    }

    private func commit() {
        switch random.below(10) {
        case 0: push("a change that no set reads")
        case 1 where tree.declaresUploads:
            tree.declaresUploads = false
            push("the claim uploads leaves the manifests")
        case 2:
            tree.owner = tree.owner == .shop ? .site : .shop
            push("configmap/shared moves to \(tree.owner)")
        default:
            let team: TeamTree.Team = random.chance(0.6) ? .shop : .site
            tree[team].version += 1
            if team == .shop, random.chance(0.7) { tree.shop.schema += 1 }
            tree[team].flaw =
                random.chance(0.5) ? TeamTree.Flaw.allCases.randomElement(using: &random) : nil
            let release: TeamTree.Release = tree[team]
            push(
                "\(team) \(release.version), schema \(release.schema), \(release.flaw?.rawValue ?? "sound")"
            )
        }
    }

    private func push(_ text: String) {
        story.tell("commit \(git.commits.count): \(text)")
        git.push(tree)
        guard random.chance(0.5) else { return }
        let trigger: JSON = [
            "metadata": ["annotations": ["keelson.dev/trigger": .string("\(git.commits.count)")]]
        ]
        // The next poll finds the commit too.
        for team in TeamTree.Team.allCases {
            _ = send("PATCH", "\(SetMonitor.sets)/\(team)", trigger)
        }
    }

    private func disturb() {
        monitor.isUndisturbed = false
        let end: Int = admin.now + (random.chance(0.2) ? 100 : 1 + random.below(25))
        let machine: Machine = cluster.machines[random.below(cluster.machines.count)]
        func strike(_ action: Step.Action, _ milliseconds: Int = 0) {
            // Only the faults of disks and clocks make requests that can fail.
            _ = try? admin.strike(
                Step(action: action, machine: machine.name, milliseconds: milliseconds), machine)
        }
        switch random.below(10) {
        case 0, 1:
            let condition: SimulatedGit.Condition = random.chance(0.5) ? .refusing : .hanging
            story.tell("git is \(condition)")
            git.condition.withLock { $0 = condition }
            repair = (end, false, { [git] in git.condition.withLock { $0 = .up } })
        case 2:
            story.tell("backups fail")
            database.state.withLock { $0.failsBackups = true }
            repair = (
                end, false, { [database] in database.state.withLock { $0.failsBackups = false } }
            )
        case 3, 4, 5: strike(.crashControllers, random.below(300))
        case 6 where agents > 0:
            strike(.cut)
            repair = (end, true, { strike(.mend) })
        default:
            strike(random.chance(0.5) ? .crash : .powerOff)
            repair = (end, true, { strike(.start) })
        }
        if repair?.hidesPods == true { repair?.hidesPods = machine.role == .agent || agents == 0 }
    }

    /// Lets time pass under the monitor's eyes.
    @discardableResult
    private func pass(seconds: Int, until isDone: (SetMonitor) -> Bool = { _ in false }) -> Bool {
        let end: Int = admin.now + seconds
        repeat {
            if repair?.hidesPods == true { monitor.lastUnwatched = git.commits.count - 1 }
            if let due = repair, admin.now >= due.second {
                story.tell("the fault ends")
                repair = nil
                due.perform()
            }
            block(for: .seconds(3))
            monitor.check { [cluster, desk = admin.desk] path in
                cluster.servers.first(where: \.isSound).flatMap {
                    try? desk.send("GET", path, to: $0)
                }
            }
            if isDone(monitor) { return true }
        } while admin.now < end
        return false
    }

    private func send(_ method: String, _ path: String, _ body: JSON) -> JSON? {
        cluster.servers.first(where: \.isSound).flatMap {
            try? admin.desk.send(method, path, body, to: $0)
        }
    }
}
