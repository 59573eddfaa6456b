internal import Objects
internal import ResourceModel

/// The API's objects at one moment, to compare with what really runs.
struct Observation {
    let nodes: [Node]
    let claims: [PersistentVolumeClaim]
    let jobs: [Job]
    let workloads: [Resource]
    let slices: [DiscoveryV1.EndpointSlice]
    let pods: [Pod]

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
        let lists: [[any ObjectView]] = [nodes, claims, jobs, workloads, slices, pods]
        return lists.joined().map { $0.resourceVersion }
    }

    /// And the pods of deleted ones are gone.
    var hasFinishedJobs: Bool {
        let names: [String] = jobs.map(\.name) + [""]
        return jobs.allSatisfy { $0.status.completionTime != nil }
            && pods.allSatisfy { names.contains($0.metadata.labels["job-name"] ?? "") }
    }

    static func isWeb(_ object: Resource, of intent: Intent) -> Bool {
        let spec: DeploymentSpec = Deployment(object.json).spec
        return spec.template.spec.containers.first?.command == ["web", "v\(intent.web)"]
            && spec.replicas == intent.replicas
    }

    /// Where the machines differ from the manifests or from the API.
    /// - Parameter ofKnownNodes: leaves out the machines that the cluster cannot know of.
    func flaws(_ intent: Intent, _ cluster: Cluster, ofKnownNodes: Bool = false) -> [String] {
        let names: [String] = nodes.map(\.name)
        var flaws: [String] = []
        var unseen: [Pod] = pods.filter { !$0.isFinished }
        var commands: [String] = []
        for machine in cluster.machines
        where !ofKnownNodes
            || names.contains(machine.node) && (machine.isSound || !cluster.hasClone(machine))
        {
            for run in machine.runtime.running {
                if run.app != "work" { commands.append(run.command.joined(separator: " ")) }
                guard
                    let index = unseen.firstIndex(where: {
                        $0.uid == run.uid && $0.spec.nodeName == machine.node
                            && !$0.isTerminating
                    })
                else {
                    flaws.append("\(machine.name) runs \(run.pod), which it should not")
                    continue
                }
                let pod: Pod = unseen.remove(at: index)
                if run.app == "model", !pod.json.encodedText.contains("data:,v\(intent.model)") {
                    flaws.append("\(run.pod) has another model")
                }
            }
        }
        flaws += unseen.map { "pod \($0.name) does not run" }
        let counts: [(String, Int)] = [
            ("daemon v1", cluster.setup.hasDaemonSet ? names.count : 0),
            ("db v\(intent.database)", 2),
            ("model", cluster.setup.hasModel ? 1 : 0), ("web v\(intent.web)", intent.replicas),
        ]
        let wanted: [String] = counts.flatMap { Array(repeating: $0, count: $1) }
        if commands.sorted() != wanted { flaws.append("\(commands.sorted()) run, not \(wanted)") }
        let endpoints: Int = slices.filter { $0.name.hasPrefix("web") }.flatMap(\.endpoints).count {
            $0.conditions.ready == true
        }
        if endpoints != intent.replicas {
            flaws.append("Service web has \(endpoints) ready endpoints")
        }
        return flaws
            + (ofKnownNodes
                ? [] : intent.nodes.subtracting(names).sorted().map { "node \($0) is missing" })
    }
}
