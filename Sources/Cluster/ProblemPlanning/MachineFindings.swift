package import Diagnosis
internal import MachineChecks
internal import Objects
internal import ResourceModel

/// What Keelson's nodes report about their machines.
package enum MachineFindings {
    package static func all(in snapshot: ClusterSnapshot) -> [Finding] {
        let nodes: [Node] = nodesInContact(snapshot)
        let own: [Finding] = nodes.flatMap { node in
            MachineProblem.all(of: node.json).map {
                var finding = Finding(ObjectID(node), $0.kind, $0.message)
                finding.suspects = []
                finding.isLatent = $0.kind == .diskFilling
                return finding
            }
        }
        return own
            + SharedAddresses.problems(among: nodes.map(\.json)).map {
                var finding = Finding(
                    .cluster, ClusterReason.sharedAddress, line: $0, isLatent: false)
                finding.nextCommand = "keelson get nodes -o wide"
                return finding
            }
    }

    /// What a silent node reported last may be out of date.
    private static func nodesInContact(_ snapshot: ClusterSnapshot) -> [Node] {
        snapshot.all(Node.self).filter { Conditions($0)["Ready"]["status"] != "Unknown" }
    }
}
