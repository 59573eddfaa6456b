package import APIClient
package import Diagnosis

/// Reads a cluster and diagnoses it. All that explains a failure goes through here.
package struct ClusterDiagnosis: Sendable {
    /// An answer can raise another query, as a missing Secret does for the names of the others.
    private static let roundsMax: Int = 5
    /// How long controllers get to resolve what may be a passing state.
    private static let settlingTime: Duration = .milliseconds(1_500)

    package private(set) var reader: SnapshotReader
    package private(set) var report: DiagnosisReport

    /// - Parameters:
    ///   - namespace: empty for all.
    ///   - home: the namespace of a user who may not read all.
    ///   - objects: keeps only the findings about these; nil for all.
    package init(
        _ transport: any APITransport, namespace: String, home: String, about objects: [ObjectID]?,
        rules: DiagnosisRules
    ) async throws {
        self = try await Self(
            once: transport, namespace: namespace, home: home, about: objects, rules: rules)
        let earlier: [Finding] = report.findings
        guard earlier.contains(where: \.mayBeTransient) else { return }
        try await Task.sleep(for: Self.settlingTime)
        self = try await Self(
            once: transport, namespace: namespace, home: home, about: objects, rules: rules)
        // Two different passing states, one after the other, are a rollout that makes progress.
        let repeated = Set(earlier.map(\.key))
        let broken = Set(earlier.filter { !$0.mayBeTransient }.flatMap { [$0.object] + $0.affects })
        report.findings.removeAll {
            $0.mayBeTransient && !broken.contains($0.object)
                && !repeated.contains($0.key)
        }
    }

    /// Includes the findings that may be transient.
    package init(
        once transport: any APITransport, namespace: String, home: String,
        about objects: [ObjectID]?, rules: DiagnosisRules
    ) async throws {
        let reader = try await SnapshotReader(
            transport, namespace: namespace, home: home, rules: rules)
        try await self.init(reader) { DiagnosisReport($0) }
        guard let objects else { return }
        report.findings = report.findings(about: objects)
        report.notes = []
    }

    /// Diagnoses lists that the caller has read, and asks the API only for what they lack.
    /// - Parameter diagnose: Runs the pure diagnosis.
    package init(
        _ snapshot: ClusterSnapshot, _ transport: any APITransport, rules: DiagnosisRules,
        diagnose: @Sendable (ClusterSnapshot) -> DiagnosisReport
    ) async throws {
        try await self.init(SnapshotReader(transport, snapshot, rules: rules), diagnose: diagnose)
    }

    private init(_ first: SnapshotReader, diagnose: @Sendable (ClusterSnapshot) -> DiagnosisReport)
        async throws
    {
        reader = first
        report = diagnose(reader.snapshot)
        for _ in 0..<Self.roundsMax where !report.queries.isEmpty {
            try await reader.answer(report.queries)
            report = diagnose(reader.snapshot)
        }
    }
}
