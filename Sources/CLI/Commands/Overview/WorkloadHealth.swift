package import ResourceModel

/// What `keelson status` reports of nodes and workloads, for callers that have listed them.
package enum WorkloadHealth {
    package static func problems(
        nodes: [JSON], pods: [JSON], workloads: [JSON], nowSeconds: Int64
    ) -> [String] {
        ClusterOverview(nowSeconds: nowSeconds, nodes: nodes, pods: pods, workloads: workloads)
            .problems
    }
}
