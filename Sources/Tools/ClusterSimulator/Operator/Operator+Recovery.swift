internal import Commands
internal import HostSystem
internal import ResourceModel

/// The end of a run: the faults stop, and the cluster has to come to rest.
extension Operator {
    private static let roundSeconds: Int = 10
    /// A watch on a machine without power is given up after a minute, and `status` may lag as long.
    private static let delayRounds: Int = 12
    /// Longer than the longest back-off of a container or a Job.
    private static let roundsMax: Int = 60

    mutating func recover() async throws {
        story.tell("the faults end")
        await startServer()
        for machine in [cluster.server] + cluster.agents {
            (machine.link, machine.clockOffset) = (.up, .zero)
            cluster.start(machine)
        }
        try await cluster.request(
            "PATCH", Workloads.cronJobs + "/cron", ["spec": ["suspend": true]])
        if let node = intent.cordoned.take() {
            let path: String = "\(Workloads.nodes)/\(node)"
            if try await cluster.request("GET", path)["spec"]["unschedulable"] != true {
                story.fail("undone", "\(node) is no longer cordoned")
            }
            try await cluster.request("PATCH", path, ["spec": ["unschedulable": false]])
        }
        try await settle()
        guard !cluster.agents.isEmpty else { return }
        // A node that has stopped following the API looks well until something changes.
        story.tell("delete all pods")
        try await cluster.request("DELETE", Workloads.pods)
        try await settle(quietRounds: 1)
    }

    private mutating func settle(quietRounds: Int = 5) async throws {
        var (quiet, unreported, reported): (Int, Int, Int) = (0, 0, 0)
        var (versions, flaws, problems): ([String], [String], [String]) = ([], [], [])
        for _ in 0..<Self.roundsMax {
            await pass(.seconds(Self.roundSeconds))
            let state: Observation = try await Observation(cluster)
            cluster.safety.check(state, intent, cluster.agents)
            flaws = state.flaws(intent, cluster.agents)
            problems = cluster.agents.isEmpty ? [] : try await status(state)
            let isStill: Bool = exchange(&versions, with: state.versions) == state.versions
            quiet = flaws.isEmpty && problems.isEmpty && isStill ? quiet + 1 : 0
            if quiet >= (cluster.agents.isEmpty ? 1 : quietRounds) {
                return story.tell("the cluster matches its manifests and is at rest")
            }
            unreported = !flaws.isEmpty && problems.isEmpty ? unreported + 1 : 0
            if unreported > Self.delayRounds {
                story.fail("status", "it says that all is well, but \(flaws[0])")
            }
            if !state.hasFinishedJobs(intent), !cluster.agents.isEmpty { quiet = -1 }
            reported = problems.isEmpty ? 0 : reported + 1
            guard reported % 7 == 6, hasDiskFault else { continue }
            for problem in problems { try await remedy(problem, state) }
        }
        story.fail(
            "recovery",
            flaws.isEmpty && problems.isEmpty
                ? "the cluster does not come to rest" : (flaws + problems).joined(separator: "; "))
    }

    /// The problems that `keelson status` has from the server and from nodes and workloads.
    private func status(_ state: Observation) async throws -> [String] {
        let own: [JSON] =
            try await cluster.request("GET", "/keelson/v1/status")["problems"].arrayValue ?? []
        return own.filter { $0["reason"] != "LoopbackNetwork" }.map { $0.string("message") }
            + WorkloadHealth.problems(
                nodes: state.nodes, pods: state.pods, workloads: state.workloads,
                nowSeconds: Scheduler.shared.wallNanoseconds / 1_000_000_000)
    }

    /// Does what the message says, or the log of the node that it names.
    private mutating func remedy(_ problem: String, _ state: Observation) async throws {
        story.tell("status: \(problem)")
        if problem.contains("mkdir -p"), let path = problem.split(separator: " ").last {
            story.tell("mkdir \(path)")
            try HostFiles.makeFolder(String(path))
        }
        for machine in cluster.agents {
            if problem.contains(" \(machine.address) is refused") {
                story.tell("switch \(machine.name) off for good")
                return cluster.discard(machine)
            } else if problem.contains("keelson node admit \(machine.node)") {
                story.tell("keelson node admit \(machine.node)")
                try await cluster.request("POST", "/keelson/v1/admit/" + machine.node)
                return
            } else if problem.hasPrefix("node/\(machine.node): not ready") {
                if machine.exitReason?.contains("keelson node remove") == true {
                    try await remove(machine.node)
                }
                story.tell("restart \(machine.name) with a new token")
                return try await join(machine)
            }
        }
    }
}
