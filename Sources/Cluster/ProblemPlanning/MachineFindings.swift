package import Diagnosis
internal import MachineChecks
internal import Objects
internal import ResourceModel

/// What Keelson's nodes report about their machines.
package enum MachineFindings {
    package static func all(in snapshot: ClusterSnapshot) -> [Finding] {
        nodesInContact(snapshot).flatMap { node in
            MachineProblem.all(of: node.json).map {
                var finding = Finding(ObjectID(node), $0.kind.rawValue, $0.message)
                finding.suspects = []
                return finding
            }
        }
    }

    /// These are about several nodes at once.
    package static func sharedAddresses(in snapshot: ClusterSnapshot) -> [Finding] {
        SharedAddresses.problems(among: nodesInContact(snapshot).map(\.json)).map {
            Finding(.cluster, "SharedAddress", line: $0, isLatent: false)
        }
    }

    /// What a silent node reported last may be out of date.
    private static func nodesInContact(_ snapshot: ClusterSnapshot) -> [Node] {
        snapshot.all(Node.self).filter { Conditions($0)["Ready"]["status"] != "Unknown" }
    }
}
