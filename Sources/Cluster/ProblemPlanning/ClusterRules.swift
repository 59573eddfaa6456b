internal import ClusterPlanning
package import Diagnosis
internal import Kinds
internal import ModelPlanning
internal import Objects
internal import SyncPlanning

extension DiagnosisRules {
    /// The rules for machines, models and ManifestSets.
    /// - Parameter repeatsWorkloads: Whether a set is reported for the trouble of its workloads.
    package static func all(repeatsWorkloads: Bool = false) -> DiagnosisRules {
        var rules: DiagnosisRules = ModelFindings.rules
        rules.kinds += [.manifestSet, .problem]
        rules.recordedOutages = { OutagePlanner.recordedOutages(among: $0.all(Problem.self)) }
        rules.findings = { snapshot in
            let ofSets: [Finding] = snapshot.all(ManifestSet.self).flatMap {
                $0.findings(at: snapshot.now)
            }
            .filter { repeatsWorkloads || $0.reason != SyncFailure.Reason.unhealthy.rawValue }
            return MachineFindings.all(in: snapshot) + ModelFindings.all(in: snapshot) + ofSets
                + OutagePlanner.findings(unreportedIn: snapshot) + missingNodes(in: snapshot)
        }
        return rules
    }

    /// A tenant may not list nodes, and so learns from the recorded Problem that a workload is pinned to a missing one.
    private static func missingNodes(in snapshot: ClusterSnapshot) -> [Finding] {
        guard snapshot.lists["Node"] == nil else { return [] }
        return snapshot.all(Problem.self).compactMap { problem in
            guard problem.isOpen, problem.status.reason == Finding.Reason.nodeMissing.rawValue,
                let workload = snapshot.lists[problem.subject.kind]?.first(where: {
                    ObjectID($0) == problem.subject
                })
            else { return nil }
            let node: String = Deployment(workload.json).spec.template.spec.nodeName
            var finding = Finding(problem.subject, pinnedTo: node)
            finding.sparesUsers = problem.severity != .outage
            // The Problem outlasts a repair by some seconds.
            return finding.summary == problem.status.message ? finding : nil
        }
    }
}

extension ObjectID {
    /// Stands for the cluster in a finding that is about no single object.
    package static let cluster = ObjectID("Cluster", "", "default")
}
