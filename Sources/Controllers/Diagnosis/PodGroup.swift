package import Objects
package import ResourceModel

/// A pod, or several healthy replicas with the same owner and labels. Healthy pods are known only
/// from the rows of a Table, so the work grows with the workloads rather than with their pods.
package struct PodGroup: Sendable {
    /// Has no containers if it was made from a row.
    package let pod: Pod
    /// The node of each pod; empty for one that is not scheduled.
    package private(set) var nodes: [String]

    package init(_ pod: Pod) {
        self.pod = pod
        nodes = [pod.spec.nodeName]
    }

    /// Groups the healthy pods in a page of the Table of pods.
    /// - Returns: also the pods that have to be read whole.
    package static func read(table: JSON) -> (healthy: [PodGroup], others: [ObjectID]) {
        let columns: [String] = table[items: "columnDefinitions"].map { $0[string: "name"] }
        let indices: [Int?] = ["Ready", "Status", "Restarts", "Node", "Readiness Gates"].map(
            columns.firstIndex)
        var healthy: [PodGroup] = []
        var others: [ObjectID] = []
        var previous: JSON?
        for row in table[items: "rows"] {
            let cells: JSON? = row["cells"]
            let texts: [String] = indices.map { $0.flatMap { cells[$0].stringValue } ?? "" }
            let metadata: JSON? = row["object"]["metadata"]
            // As in "3 (5m ago)". A restart of hours ago says nothing about the present.
            let isStable: Bool =
                !texts[2].hasSuffix(")") || texts[2].contains { "hdy".contains($0) }
            let isReady: Bool =
                texts[1] == "Running" && isWhole(texts[0])
                && (texts[4] == "<none>" || isWhole(texts[4]))
            let isDone: Bool =
                texts[1] == "Completed"
                && MetaV1.ObjectMeta(metadata ?? .null).ownerReferences.first?.kind == "Job"
            guard isStable, isReady || isDone else {
                let object = Resource(row["object"] ?? .null)
                others.append(ObjectID("Pod", object.namespace, object.name))
                continue
            }
            if isDone { continue }
            if let owners = metadata["ownerReferences"], owners == previous["ownerReferences"],
                metadata["labels"] == previous["labels"]
            {
                healthy[healthy.count - 1].nodes.append(texts[3])
                continue
            }
            previous = metadata
            var pod = Pod(["kind": "Pod", "metadata": metadata ?? .null, "status": readyStatus])
            pod.spec.nodeName = texts[3]
            healthy.append(PodGroup(pod))
        }
        return (healthy, others)
    }

    /// Groups pods that have been read whole, which are sorted by name.
    package static func read(pods: [Resource]) -> [PodGroup] {
        var groups: [PodGroup] = []
        var previous: (owner: String?, labels: JSON?)?
        for pod in pods.lazy.map({ Pod($0) }) {
            let isHealthy: Bool =
                pod.isReady && pod.isActive
                && pod.status.containerStatuses.allSatisfy { $0.restartCount == 0 }
            let owner: String? = pod.controller?.uid
            if isHealthy, owner != nil, owner == previous?.owner, pod.labels == previous?.labels {
                groups[groups.count - 1].nodes.append(pod.spec.nodeName)
            } else {
                groups.append(PodGroup(pod))
                previous = isHealthy ? (owner, pod.labels) : nil
            }
        }
        return groups
    }

    private static let readyStatus: JSON = [
        "phase": "Running", "conditions": [["type": "Ready", "status": "True"]],
    ]

    /// Whether a cell such as `2/2` has the same number twice.
    private static func isWhole(_ ratio: String) -> Bool {
        if ratio == "1/1" { return true }
        let parts: [Substring] = ratio.split(separator: "/")
        return parts.count == 2 && parts[0] == parts[1]
    }
}
