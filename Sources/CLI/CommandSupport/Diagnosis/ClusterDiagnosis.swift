internal import ClusterAccess
package import Diagnosis
internal import HostSystem
internal import Objects

/// Reads a cluster and diagnoses it. Every command that explains a failure goes through here.
package struct ClusterDiagnosis {
    /// An answer can raise another query, as a missing Secret does for the names of the others.
    private static let roundsMax: Int = 5
    /// How long controllers get to resolve what may be a passing state.
    private static let settlingTime: Duration = .milliseconds(1_500)

    package private(set) var reader: SnapshotReader
    package private(set) var report: DiagnosisReport

    /// - Parameters:
    ///   - namespace: empty for all that the user may read.
    ///   - objects: keeps only the findings about these; nil for all.
    package init(_ session: Session, namespace: String, about objects: [ObjectID]? = nil) throws {
        self = try Self(once: session, namespace, objects)
        let earlier: [Finding] = report.findings
        guard earlier.contains(where: \.mayBeTransient) else { return }
        Standard.pause(Self.settlingTime)
        self = try Self(once: session, namespace, objects)
        // Two different passing states, one after the other, are a rollout that makes progress.
        let repeated = Set(earlier.map { $0.reason + $0.object.description })
        let broken = Set(earlier.filter { !$0.mayBeTransient }.flatMap { [$0.object] + $0.affects })
        report.findings.removeAll {
            $0.mayBeTransient && !broken.contains($0.object)
                && !repeated.contains($0.reason + $0.object.description)
        }
    }

    private init(once session: Session, _ namespace: String, _ objects: [ObjectID]?) throws {
        reader = try SnapshotReader(session, namespace: namespace)
        report = DiagnosisReport(reader.snapshot)
        for _ in 0..<Self.roundsMax where !report.queries.isEmpty {
            try reader.answer(report.queries)
            report = DiagnosisReport(reader.snapshot)
        }
        if let objects { report.findings = report.findings(about: objects) }
    }
}

extension Session {
    /// The findings about some objects and all that they need.
    package func findings(about objects: [ObjectID]) throws -> [Finding] {
        let namespaces = Set(objects.map(\.namespace)).subtracting([""])
        return try namespaces.sorted().flatMap {
            try ClusterDiagnosis(self, namespace: $0, about: objects).report.findings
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
