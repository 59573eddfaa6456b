internal import BackupScheduling
internal import HTTPClient
internal import HostSystem
internal import ResourceModel

/// What an operator has asked of the cluster. It goes back with a revert or a restore.
struct Intent {
    var replicas: Int = 2
    var web: Int = 1
    var database: Int = 1
    var model: Int = 1
    var jobs: Set<String> = []
    var nodes: Set<String> = []
    /// The nodes whose Node was deleted at some time, and may not have registered again yet.
    var deletedNodes: Set<String> = []
    var cordoned: String?
    var hasRetiredCA: Bool = false
}

/// Founds a cluster, and performs the steps of a plan.
final class Operator {
    let cluster: Cluster
    let desk: Workstation
    let monitor: Monitor
    var intent = Intent()
    /// Whether a disk was lost, reverted, cloned or restored, or a certificate has expired while its
    /// machine was away. Any other fault must heal by itself.
    var mayRepair: Bool = false
    /// Whether a removed machine may have lost the credentials with which it would hear of that.
    var hasVoidedCredentials: Bool = false
    var snapshot: (intent: Intent, id: Substring?)?
    var backup: (intent: Intent, revision: String, id: Substring?)?
    /// The name of the first cluster among the backups.
    private(set) var archive: String = ""
    /// How often the store has gone back in time.
    var forks: Int = 0
    /// By machine, the leaps of time in a row in which it could not renew its certificates.
    var missedRenewals: [String: Int] = [:]
    /// The file of the last upgrade, unless that was rolled back.
    var release: (file: String, version: String)?
    /// When each remedy was last followed.
    var remedied: [String: Int] = [:]
    private(set) var firstIdentity: HTTPIdentity?

    init(_ cluster: Cluster) {
        (self.cluster, desk) = (cluster, Workstation(cluster))
        monitor = Monitor(cluster, desk)
    }

    var story: Story { cluster.story }
    var setup: Setup { cluster.setup }
    var now: Int { Scheduler.shared.seconds }

    func found() throws {
        story.tell("found a cluster: \(setup)")
        let first: Machine = cluster.add("s1", .server)
        cluster.start(first)
        guard wait(for: { desk.isServing(first) }) else { story.fail("join", "s1 does not start") }
        (cluster.id, firstIdentity) = (first.clusterID, try desk.identity(from: first))
        if setup.serversRunPods { intent.nodes = ["s1"] }
        for index in 1..<setup.servers { try join(cluster.add("s\(index + 1)", .server)) }
        for index in 1...setup.agents { try join(cluster.add("a\(index)", .agent)) }
        if mayRepair { story.fail("join", "a machine cannot join a sound cluster") }
        var objects: [(String, JSON)] = [
            (Workloads.statefulSets, Workloads.database(version: 1, hasClaims: setup.hasClaims)),
            (Workloads.cronJobs, Workloads.cronJob),
            (Workloads.deployments, Workloads.web(replicas: 2, version: 1)),
            (Workloads.services, Workloads.service),
        ]
        if setup.hasDaemonSet { objects.append((Workloads.daemonSets, Workloads.daemonSet)) }
        if setup.hasModel {
            objects += [
                (Workloads.runtimes, Workloads.runtime),
                (Workloads.models, Workloads.model(version: 1)),
            ]
        }
        block(for: .seconds(2))
        for (path, object) in objects { try desk.request("POST", path, object) }
        if setup.hasBackups {
            try desk.request(
                "PATCH", BackupPolicy.path,
                ["spec": ["drill": ["enabled": false], "volumes": ["enabled": false]]])
        }
        block(for: .seconds(6))
        archive = HostFiles.names(in: Cluster.backups + "/segments").first ?? ""
    }

    func perform(_ step: Step) throws {
        if let machine = cluster.machines.first(where: { $0.name == step.machine }),
            step.action != .wait
        {
            if ![.scale, .rollOut, .rollOutDatabase, .runJobs, .deletePods, .drain, .backUp]
                .contains(step.action)
            {
                cluster.safety.isUndisturbed = false
            }
            if try !strike(step, machine), try !handleBackup(step, machine), desk.findServer() {
                try administer(step, machine)
                try improvise(step, machine)
                if step.action == .upgrade { try upgrade(step, machine) }
            }
            monitor.noteStep(intent)
        }
        try pass(milliseconds: step.milliseconds)
    }

    /// Lets time pass under the monitor's eyes.
    func pass(milliseconds: Int) throws {
        let end: Int64 = Scheduler.shared.now + Int64(milliseconds) * 1_000_000
        while end - Scheduler.shared.now >= monitor.period.nanoseconds {
            block(for: monitor.period)
            try monitor.check(intent, expectsService: !mayRepair)
        }
        block(for: .nanoseconds(max(0, end - Scheduler.shared.now)))
    }

    func wait(seconds: Int = 60, for isSo: () -> Bool) -> Bool {
        let deadline: Int = now + seconds
        repeat {
            block(for: .milliseconds(300))
            if isSo() { return true }
        } while now < deadline
        return false
    }

    /// Restarts a machine with the flags that `keelson token create` prints.
    /// - Parameter jobs: it crashes once after so many.
    func join(_ machine: Machine, crashingAfter jobs: Int = .max) throws {
        story.tell("start \(machine.name) with a new token")
        let isServer: Bool = machine.role == .server
        if !isServer || setup.serversRunPods { intent.nodes.insert(machine.node) }
        machine.kill()
        let (isMade, lines): (Bool, [String]) = try desk.run(
            "token create --role \(isServer ? "server" : "agent")")
        guard isMade else {
            mayRepair = true
            return
        }
        (machine.joinFlags, machine.lastError) = (
            lines[0].split(separator: " ").dropFirst(2).map(String.init), ""
        )
        cluster.start(machine)
        machine.host?.process.jobsLeft = jobs
        let hasJoined: () -> Bool = {
            isServer
                ? self.cluster.works(machine) && self.desk.isServing(machine)
                : machine.children[.node]?.state == .running
        }
        guard wait(for: { !machine.lastError.isEmpty || hasJoined() }), machine.lastError.isEmpty
        else {
            mayRepair = true
            return
        }
        if !setup.keepsTokens { machine.joinFlags = [] }
    }

    /// Gives up the node's claims too, so that the StatefulSet can go on elsewhere.
    func remove(_ node: String) throws {
        for machine in cluster.machines where machine.node == node {
            machine.isUnfenced = machine.isOn
        }
        cluster.safety.causes.formUnion([node, "db"])
        guard
            try (0..<3).contains(where: { _ in
                try desk.findServer() && desk.keelson("node remove \(node) --force --timeout 5s")
            }) || mayRepair
        else {
            story.fail("request", "\(node) cannot be removed")
        }
        intent.nodes.remove(node)
        if intent.cordoned == node { intent.cordoned = nil }
        for volume in try desk.list(Workloads.volumes)
        where volume["spec"]["nodeAffinity"]?.encodedText.contains("\"\(node)\"") == true
            && volume.string("status.phase") == "Bound" && !volume.isBeingDeleted
        {
            let claim: String = volume.string("spec.claimRef.name")
            story.tell("delete the claim \(claim) and its pod")
            for machine in cluster.machines { machine.volumes.remove(volume.itemName) }
            try desk.request("DELETE", "\(Workloads.claims)/\(claim)", unless: 404)
            try desk.request(
                "DELETE", "\(Workloads.pods)/\(claim.trimmingPrefix("data-"))", unless: 404)
        }
    }

    /// The runbook: remove the machine, and join a new one under its name and at its address.
    func replace(_ machine: Machine, crashingAfter jobs: Int = .max) throws {
        try remove(machine.node)
        try machine.replaceDisk(with: nil)
        (machine.link, machine.snapshot) = (.up, machine.role == .server ? machine.snapshot : nil)
        _ = desk.findServer()
        try join(machine, crashingAfter: jobs)
    }

    /// The store has gone back to the time of `earlier`. The operator still wants the newer nodes.
    func fork(to earlier: Intent) {
        let nodes: Set<String> = intent.nodes
        monitor.strangers.formUnion(nodes.subtracting(earlier.nodes))
        // A machine without a Node that cannot reach the servers looks like one that was retired.
        if hasVoidedCredentials {
            monitor.strangers.formUnion(earlier.deletedNodes.intersection(earlier.nodes))
        }
        (intent, mayRepair, backup) = (earlier, true, nil)
        intent.nodes.formUnion(nodes)
        forks += 1
        cluster.safety.forgetHistory()
        for machine in cluster.machines { machine.isUnfenced = machine.isOn }
    }

    /// Whether the cluster can do without this server.
    func canSpare(_ server: Machine) -> Bool {
        setup.servers > 1
            && cluster.servers.allSatisfy {
                $0 === server || cluster.works($0) && desk.isServing($0)
            }
    }
}
