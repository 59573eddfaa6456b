internal import HostSystem
internal import ResourceModel

/// The end of a run: the faults stop, and the cluster has to come to rest.
extension Operator {
    /// Longer than the longest back-off of a container or a Job.
    private static let recoverySeconds: Int = 720
    /// A watch on a machine without power is given up after a minute.
    private static let timeoutSeconds: Int = 70

    func recover() throws {
        story.tell("the faults end")
        for machine in cluster.machines {
            (machine.link, machine.skewSeconds) = (.up, 0)
            for process in machine.processes { process.jobsLeft = .max }
            // No server hears of a stray machine whose certificate is void.
            if machine.role == .agent,
                !intent.nodes.contains(machine.node) || machine.name != machine.node,
                hasVoidedCredentials
            {
                cluster.discard(machine)
            } else {
                cluster.start(machine)
            }
        }
        if !cluster.servers.contains(where: { $0.clusterID == cluster.id }) {
            try restore(on: cluster.servers[0], stopsOthers: true)
        }
        monitor.noteStep(intent)
        guard wait(seconds: 120, for: { desk.findServer() }) else {
            story.fail("recovery", "no server serves")
        }
        try desk.request("PATCH", Workloads.cronJobs + "/cron", ["spec": ["suspend": true]])
        try uncordon()
        try settle(quietSeconds: 20)
        if intent.hasRetiredCA, let firstIdentity, let server = acceptor(of: firstIdentity) {
            story.fail("undone", "\(server.name) accepts a certificate of the retired CA")
        }
        checkAgreement()
        // A node that has stopped following the API looks well until something changes.
        story.tell("delete all pods")
        cluster.safety.causes.formUnion(intent.nodes)
        try desk.request("DELETE", Workloads.pods)
        monitor.noteStep(intent)
        try settle(quietSeconds: 0)
        // By now a machine whose credentials were void has been noticed, and has joined again.
        try checkReleases()
    }

    private func settle(quietSeconds: Int) throws {
        let start: Int = now
        var (versions, stillSince, asked): ([String], Int, Int) = ([], now, now)
        var (flaws, problems): ([String], [String]) = ([], [])
        while now - start < Self.recoverySeconds {
            block(for: .seconds(10))
            guard let state = try monitor.check(intent, expectsService: false) else {
                flaws = ["no server serves"]
                continue
            }
            flaws =
                state.flaws(intent, cluster)
                + cluster.servers.filter { !cluster.works($0) || !desk.isServing($0) }.map {
                    "\($0.name) does not serve"
                }
            if !state.hasFinishedJobs { flaws.append("a Job does not finish") }
            if exchange(&versions, with: state.versions) != state.versions { stillSince = now }
            let isAtRest: Bool = flaws.isEmpty && now - stillSince >= quietSeconds
            guard
                isAtRest && problems.isEmpty
                    || (isAtRest || mayRepair || intent.model > 1) && now - asked >= 20
            else { continue }
            (problems, asked) = (try desk.problems(), now)
            if isAtRest, problems.isEmpty {
                return story.tell("the cluster matches its manifests, is at rest, and all is well")
            }
            // Any fault may fail a version that is on trial.
            for problem in problems
            where problem.contains("keelson rollout restart") && isDue("model") {
                story.tell("status: \(problem)")
                cluster.safety.causes.insert("model")
                try desk.keelson(String(problem.split(separator: " keelson ").last ?? ""))
            }
            for problem in problems where problem.contains("Keep a copy outside") && isDue("key") {
                try desk.keelson(String(problem.split(separator: " keelson ").last ?? ""))
            }
            if problems.contains(where: { $0.contains("keelson upgrade") }),
                isDue("upgrade")
            {
                try repeatUpgrade()
            }
            guard mayRepair else { continue }
            let isOverdue: Bool = now - start >= Self.timeoutSeconds
            for problem in problems { try follow(problem, isOverdue: isOverdue) }
            for machine in cluster.machines
            where isOverdue && monitor.strangers.contains(machine.node) && isDue(machine.node) {
                try join(machine)
            }
        }
        problems = try desk.problems()
        if flaws.isEmpty, !problems.isEmpty {
            story.fail("status", "all is well, but it says: \(problems.joined(separator: "; "))")
        }
        story.fail(
            "recovery",
            flaws.isEmpty
                ? "the cluster does not stop writing" : (flaws + problems).joined(separator: "; "))
    }

    /// Does what a message of `status` says, or the log of the machine that it names.
    /// - Parameter isOverdue: whether a machine that is away has had its time to come back.
    private func follow(_ problem: String, isOverdue: Bool) throws {
        func calls(for remedy: String, _ subject: String) -> Bool {
            guard problem.contains(remedy), isDue(subject) else { return false }
            story.tell("status: \(problem)")
            return true
        }
        if calls(for: "keelson certificate rotate ca", "ca"),
            try !desk.keelson("certificate rotate ca")
        {
            try desk.keelson("certificate rotate ca --finish")
        }
        for node in cluster.machines.map(\.node)
        where !intent.nodes.contains(node) && calls(for: "keelson node admit \(node),", node) {
            try remove(node)
        }
        for machine in cluster.machines
        where machine.role == .server || intent.nodes.contains(machine.node) {
            let node: String = machine.node
            if let path = problem.split(separator: "/").last, problem.contains("on node \(node)"),
                calls(for: "mkdir -p", machine.name + path)
            {
                try HostFiles.makeFolder(machine.directory + "/node/volumes/" + path)
            } else if calls(for: " \(machine.address) is refused", machine.address) {
                story.tell("switch \(machine.name) off for good")
                cluster.discard(machine)
            } else if calls(for: "keelson node admit \(node),", "admit " + node) {
                try desk.keelson("node admit \(node)")
            } else if machine.role == .server {
                if problem.dropFirst("server s1:".count).contains(node),
                    calls(for: "not joined since the restore", node)
                {
                    if machine.lastError.contains("empty --data-dir") {
                        try machine.replaceDisk(with: nil)
                    }
                    try join(machine)
                } else if calls(for: "history diverged: member \(node) ", node) {
                    try replace(machine)
                } else if isOverdue || machine.clusterID != cluster.id,
                    calls(for: "keelson node remove \(node)", node)
                {
                    try replace(machine)
                }
            } else if calls(for: "certificate of agent \(node) ", node)
                || isOverdue && calls(for: "node/\(node): not ready", node)
                || isOverdue && calls(for: "on node \(node), which does not exist", node)
            {
                try join(machine)
                guard machine.lastError.contains("keelson node remove") else { continue }
                try remove(node)
                try join(machine)
            }
        }
    }

    /// A remedy gets its time before it is tried again.
    private func isDue(_ subject: String) -> Bool {
        guard now - remedied[subject, default: -1_000] >= Self.timeoutSeconds else { return false }
        remedied[subject] = now
        return true
    }
}
