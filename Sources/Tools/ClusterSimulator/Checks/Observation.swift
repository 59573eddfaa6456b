internal import ResourceModel

/// The API's objects at one moment, to compare with what really runs.
struct Observation {
    let nodes: [JSON]
    let claims: [JSON]
    let jobs: [JSON]
    let workloads: [JSON]
    let pods: [JSON]

    init(_ cluster: Cluster) async throws {
        nodes = try await cluster.list(Workloads.nodes)
        claims = try await cluster.list(Workloads.claims)
        jobs = try await cluster.list(Workloads.jobs)
        workloads = [
            try await cluster.request("GET", Workloads.deployments + "/web"),
            try await cluster.request("GET", Workloads.statefulSets + "/db"),
        ]
        pods = try await cluster.list(Workloads.pods)
    }

    var versions: [String] {
        [nodes, claims, jobs, workloads, pods].joined().map {
            $0.string("metadata.resourceVersion")
        }
    }

    func hasFinishedJobs(_ intent: Intent) -> Bool {
        Set(jobs.map(\.itemName)).isSuperset(of: intent.jobs)
            && jobs.allSatisfy { $0["status"]["completionTime"] != nil }
    }

    /// Where the machines differ from the manifests or from the API.
    func flaws(_ intent: Intent, _ agents: [Machine]) -> [String] {
        guard !agents.isEmpty else {
            // No pod becomes ready, so a rollout stops at its surge.
            let count: Int = pods.count { $0.string("metadata.labels.app") == "web" }
            return (0...1).contains(count - intent.replicas) ? [] : ["web has \(count) pods"]
        }
        var flaws: [String] = []
        var unseen: [JSON] = pods.filter { !$0.hasEnded }
        var commands: [String] = []
        for machine in agents {
            for run in machine.runtime.running {
                if run.command.first != "work" {
                    commands.append(run.command.joined(separator: " "))
                }
                let index: Int? = unseen.firstIndex {
                    $0.itemUID == run.uid && $0.string("spec.nodeName") == machine.node
                        && !$0.isBeingDeleted
                }
                if let index {
                    unseen.remove(at: index)
                } else {
                    flaws.append("\(machine.name) runs \(run.pod), which it should not")
                }
            }
        }
        flaws += unseen.map { "pod \($0.itemName) does not run" }
        let wanted: [String] =
            ["db v1", "db v1"] + Array(repeating: "web v\(intent.version)", count: intent.replicas)
        if commands.sorted() != wanted { flaws.append("\(commands.sorted()) run, not \(wanted)") }
        return flaws
            + intent.nodes.subtracting(nodes.map(\.itemName)).sorted().map {
                "node \($0) is missing"
            }
    }
}
