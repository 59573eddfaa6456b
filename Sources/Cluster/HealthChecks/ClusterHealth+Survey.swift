internal import APIClient
internal import ClusterConnection
package import ClusterPlanning
internal import ClusterRecords
internal import Diagnosis
internal import DiagnosisClient
internal import ProblemPlanning
internal import ResourceModel

extension ClusterHealth {
    /// Makes the checks of `keelson status` now. The recorded Problems would lag behind a restart.
    package static func survey(kubeconfig: String) async throws -> ClusterHealth {
        let endpoint: ClusterEndpoint = try .ofServer(kubeconfig: kubeconfig)
        let transport = ClusterTransport(endpoint)
        let servers = ServerFindings(try await ServerSurvey.read(transport) { endpoint })
        let diagnosis = try await ClusterDiagnosis(
            transport, namespace: "", home: "default", about: nil, rules: .all())
        let backups = try await BackupSurvey(
            ObjectClient(transport, manager: "keelson"), namespace: "")
        let unread: [Finding] = diagnosis.reader.failures.map {
            Finding(
                ObjectID("Resource", "", $0.key), ClusterReason.unreadable,
                line: "API: cannot read \($0.key): \($0.value)")
        }
        // The release that first reports a disabled unit has not caused that, and must not be rolled back for it.
        let others: [Finding] = servers.others.filter {
            $0.reason != ClusterProblem.Reason.unitDisabled.rawValue
        }
        return ClusterHealth(
            storeProblems: servers.ofStore.map(\.headline),
            problems: others + unread + backups.findings + diagnosis.report.findings,
            impending: diagnosis.report.impending(in: diagnosis.reader.snapshot))
    }
}
