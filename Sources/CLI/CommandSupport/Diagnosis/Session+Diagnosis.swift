internal import ClusterAccess
internal import ClusterConnection
package import Diagnosis
package import DiagnosisClient
internal import HostSystem
internal import Objects
internal import ProblemPlanning

extension Session {
    /// - Parameters:
    ///   - namespace: empty for all that the user may read.
    ///   - objects: keeps only the findings about these; nil for all.
    package func diagnose(namespace: String, about objects: [ObjectID]? = nil) throws
        -> ClusterDiagnosis
    {
        let rules: DiagnosisRules = .all(repeatsWorkloads: objects != nil)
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
        for namespace in Set(places.map(\.id.namespace)).subtracting([""]).sorted() {
            // The failure itself is reported already, also if the cluster cannot be read any more.
            guard let diagnosis = try? diagnose(namespace: namespace, about: places.map(\.id)),
                let findings = try? addingDetails(to: diagnosis.report.findings, of: diagnosis)
                    .findings, !findings.isEmpty
            else { continue }
            Standard.complain(FindingText.lines(findings).joined(separator: "\n"))
        }
    }

    /// Adds log lines and the preceding changes.
    /// - Parameters:
    ///   - recording: Serves the history in place of the cluster.
    ///   - recordingFlags: Name that recording to `keelson restore`.
    package func addingDetails(
        to findings: [Finding], of diagnosis: ClusterDiagnosis, recording: Session? = nil,
        recordingFlags: [String] = []
    ) throws -> (findings: [Finding], omissions: [String: String]) {
        var details = FindingDetails(
            ClusterTransport(
                client.endpoint, accept: "application/json, */*",
                timeout: client.requestTimeout ?? .seconds(5)),
            recording: recording.map { ClusterTransport($0.client.endpoint) })
        details.flags.restore = recordingFlags
        details.flags.cluster = clusterFlags
        return try withTransport { [details] _ in await details.adding(to: findings, of: diagnosis)
        }
    }

    /// For findings that are printed without their details.
    package func maskingSecrets(in findings: [Finding]) throws -> [Finding] {
        try withTransport { await FindingDetails($0).masking(findings) }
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
