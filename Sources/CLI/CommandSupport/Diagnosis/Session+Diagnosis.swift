internal import ClusterAccess
package import Diagnosis
package import DiagnosisClient
internal import HostSystem
internal import Kinds
internal import ModelPlanning
internal import Objects
internal import SyncPlanning

extension Session {
    /// - Parameters:
    ///   - namespace: empty for all that the user may read.
    ///   - objects: keeps only the findings about these; nil for all.
    package func diagnose(namespace: String, about objects: [ObjectID]? = nil) throws
        -> ClusterDiagnosis
    {
        var rules: DiagnosisRules = ModelFindings.rules
        rules.kinds.append(.manifestSet)
        rules.findings = { snapshot in
            // An unhealthy set only repeats the finding of its workload.
            let ofSets: [Finding] = snapshot.all(ManifestSet.self).flatMap {
                $0.findings(at: snapshot.now)
            }
            .filter { objects != nil || $0.reason != SyncFailure.Reason.unhealthy.rawValue }
            return MachineFindings.all(in: snapshot) + ModelFindings.all(in: snapshot) + ofSets
        }
        return try withTransport { [rules, home = self.namespace] in
            try await ClusterDiagnosis(
                $0, namespace: namespace, home: home, about: objects, rules: rules)
        }
    }

    /// The findings about some objects and all that they need.
    package func findings(about objects: [ObjectID]) throws -> [Finding] {
        let namespaces = Set(objects.map(\.namespace)).subtracting([""])
        return try namespaces.sorted().flatMap {
            try diagnose(namespace: $0, about: objects).report.findings
        }
    }

    /// After a wait has failed, prints why the objects are not ready.
    package func explain(_ places: [ObjectPlace]) {
        // The failure itself is reported already, also if the cluster cannot be read any more.
        guard let found = try? findings(about: places.map(\.id)), !found.isEmpty else { return }
        let findings: [Finding] = FindingDetails(self).adding(to: found)
        Standard.complain(FindingText.lines(findings).joined(separator: "\n"))
    }

    /// Nil if the server has no such kind.
    package func place(of id: ObjectID) -> ObjectPlace? {
        (try? directory.kind(named: id.kind)).map {
            ObjectPlace($0, namespace: id.namespace, name: id.name)
        }
    }
}

extension ObjectPlace {
    package var id: ObjectID { ObjectID(kind.kind, namespace, name) }
}
