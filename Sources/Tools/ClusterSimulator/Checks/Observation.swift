internal import Objects
internal import ResourceModel

/// The API's objects at one moment, to compare with what really runs.
struct Observation {
    let nodes: [JSON]
    let claims: [JSON]
    let jobs: [JSON]
    let workloads: [JSON]
    let slices: [JSON]
    let pods: [JSON]

    init(_ desk: Workstation, _ setup: Setup) throws {
        nodes = try desk.list(Workloads.nodes)
        claims = try desk.list(Workloads.claims)
        jobs = try desk.list(Workloads.jobs)
        let extras: [String] =
            (setup.hasModel ? [Workloads.models] : [])
            + (setup.hasDaemonSet ? [Workloads.daemonSets] : [])
        workloads = try ([Workloads.deployments, Workloads.statefulSets] + extras).flatMap(
            desk.list)
        slices = try desk.list(Workloads.slices)
        pods = try desk.list(Workloads.pods)
    }

    var versions: [String] {
        [nodes, claims, jobs, workloads, slices, pods].joined().map {
            $0.string("metadata.resourceVersion")
        }
    }

    /// And the pods of deleted ones are gone.
    var hasFinishedJobs: Bool {
        let names: [String] = jobs.map(\.itemName) + [""]
        return jobs.allSatisfy { Job($0).status.completionTime != nil }
            && pods.allSatisfy { names.contains($0.string("metadata.labels.job-name")) }
    }

    static func isWeb(_ object: JSON, of intent: Intent) -> Bool {
        let command: JSON? = object.value(at: "spec.template.spec.containers").arrayValue?.first?[
            "command"]
        return command == ["web", .string("v\(intent.web)")]
            && object["spec"]["replicas"].integerValue == Int64(intent.replicas)
    }

    /// Where the machines differ from the manifests or from the API.
    /// - Parameter ofKnownNodes: leaves out the machines that the cluster cannot know of.
    func flaws(_ intent: Intent, _ cluster: Cluster, ofKnownNodes: Bool = false) -> [String] {
        let names: [String] = nodes.map(\.itemName)
        var flaws: [String] = []
        var unseen: [JSON] = pods.filter { !$0.hasEnded }
        var commands: [String] = []
        for machine in cluster.machines
        where !ofKnownNodes
            || names.contains(machine.node) && (machine.isSound || !cluster.hasClone(machine))
        {
            for run in machine.runtime.running where run.app != "check" {
                if run.app != "work" { commands.append(run.command.joined(separator: " ")) }
                guard
                    let index = unseen.firstIndex(where: {
                        $0.itemUID == run.uid && $0.string("spec.nodeName") == machine.node
                            && !$0.isBeingDeleted
                    })
                else {
                    flaws.append("\(machine.name) runs \(run.pod), which it should not")
                    continue
                }
                let pod: JSON = unseen.remove(at: index)
                if run.app == "model", !pod.encodedText.contains("data:,v\(intent.model)") {
                    flaws.append("\(run.pod) has another model")
                }
            }
        }
        flaws += unseen.map { "pod \($0.itemName) does not run" }
        let counts: [(String, Int)] = [
            ("daemon v1", cluster.setup.hasDaemonSet ? names.count : 0),
            ("db v\(intent.database)", 2),
            ("model", cluster.setup.hasModel ? 1 : 0), ("web v\(intent.web)", intent.replicas),
        ]
        let wanted: [String] = counts.flatMap { Array(repeating: $0, count: $1) }
        if commands.sorted() != wanted { flaws.append("\(commands.sorted()) run, not \(wanted)") }
        let endpoints: Int = slices.filter { $0.itemName.hasPrefix("web") }.flatMap {
            DiscoveryV1.EndpointSlice($0).endpoints
        }.count { $0.conditions.ready == true }
        if endpoints != intent.replicas {
            flaws.append("Service web has \(endpoints) ready endpoints")
        }
        return flaws
            + (ofKnownNodes
                ? [] : intent.nodes.subtracting(names).sorted().map { "node \($0) is missing" })
    }
}
