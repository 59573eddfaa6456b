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
                + OutagePlanner.findings(unreportedIn: snapshot)
        }
        return rules
    }
}

extension ObjectID {
    /// Stands for the cluster in a finding that is about no single object.
    package static let cluster = ObjectID("Cluster", "", "default")
}
