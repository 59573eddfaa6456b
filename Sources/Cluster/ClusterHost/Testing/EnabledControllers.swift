package import APIServer
internal import Planning

/// What `KEELSON_ENVTEST` turns on beside the API server.
package struct EnabledControllers: Sendable {
    package static let variable: String = "KEELSON_ENVTEST"
    private static let nodesMax: Int = 1_000

    /// The words of the variable, and the controllers that each stands for.
    private static let words: [String: [String]] = [
        "garbage-collector": [GarbageCollector.name], "scheduler": [SchedulerPlanner.name],
        "deployment": [DeploymentPlanner.name], "replicaset": [ReplicaSetPlanner.name],
        "statefulset": [StatefulSetPlanner.name], "daemonset": [DaemonSetPlanner.name],
        "job": [JobPlanner.name], "cronjob": [CronJobPlanner.name],
        "disruption": [DisruptionPlanner.name],
        "endpoints": [EndpointsPlanner.name, EndpointSlicePlanner.name],
        "volumes": [VolumePlanner.name],
        "clusterrole-aggregation": ["clusterrole-aggregation-controller"],
        "serviceaccount": ["serviceaccount-controller", "serviceaccount-token-controller"],
    ]
    private static let features: [APIServerSettings.Feature] = [
        .namespaceDeletion, .quotaUsage, .certificateSigning,
    ]
    /// What a workload needs to become ready.
    private static let withNodes: [String] = [
        "scheduler", "deployment", "replicaset", "statefulset", "daemonset", "job",
    ]

    private(set) var controllers: Set<String> = []
    package private(set) var features: Set<APIServerSettings.Feature> = []
    private(set) var nodes: Int = 0

    package init(_ text: String) throws {
        let known: [String] = (Self.words.keys + Self.features.map(\.rawValue)).sorted()
        var pending: [String] = text.split { $0 == "," || $0 == " " }.map(String.init)
        while let word = pending.popLast() {
            if let names = Self.words[word] {
                controllers.formUnion(names)
            } else if let feature = Self.features.first(where: { $0.rawValue == word }) {
                features.insert(feature)
            } else if word == "all" {
                pending += known + ["nodes"]
            } else if let count = word == "nodes" ? 1 : Self.nodeCount(word) {
                nodes = max(nodes, count)
                controllers.insert(IdleNodePlanner.name)
                pending += Self.withNodes
            } else {
                throw LifecycleError(
                    "\(Self.variable): unknown word \"\(word)\": expected all, nodes, "
                        + "nodes=1 to \(Self.nodesMax), or any of \(known.joined(separator: ", "))")
            }
        }
    }

    private static func nodeCount(_ word: String) -> Int? {
        guard word.hasPrefix("nodes="), let count = Int(word.dropFirst(6)) else { return nil }
        return (1...nodesMax).contains(count) ? count : nil
    }
}
