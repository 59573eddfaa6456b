internal import ClusterAccess
internal import ClusterRecords
internal import CommandSupport
internal import Diagnosis
internal import HealthChecks
internal import Messages
internal import ProblemPlanning
internal import ResourceModel

/// What each server of a Keelson cluster says of itself and of its store member.
struct ServerReports {
    /// 0 if the API does not respond, or is not Keelson's.
    private(set) var count: Int = 0
    /// Whether the user may not ask, as a tenant.
    private(set) var isForbidden: Bool = false
    /// Whether the API is another Kubernetes, whose store is not ours to ask.
    private(set) var isForeign: Bool = false
    private(set) var store: StoreOverview = StoreOverview()
    private(set) var problems: [String] = []
    private(set) var unreachableURLs: [String] = []
    private(set) var rehearsal: String?
    /// By member name.
    private(set) var appliedIndexes: [String: Int64] = [:]
    var warnings: Set<String> = []

    init() {}

    init(_ given: ClusterOptions) {
        var options: ClusterOptions = given
        options.requestTimeout = given.requestTimeout ?? "10s"
        var readings: [ServerReading] = []
        do {
            let session: Session = try options.session(warns: false)
            readings = try session.withTransport {
                [endpoint = session.client.endpoint, timeout = session.client.requestTimeout] in
                try await ServerSurvey.read($0, timeout: timeout ?? ServerSurvey.timeout) {
                    endpoint
                }
            }
        } catch {
            let code: Int = (error as? APIFailure)?.code ?? 500
            isForeign = code < 500 && (try? options.session(warns: false).isKeelson()) == false
            isForbidden = !isForeign && code == 403
        }
        count = readings.count
        let findings = ServerFindings(readings)
        store.problems = findings.ofStore.map(\.headline)
        problems = findings.others.map(\.headline)
        warnings = findings.warnings
        if readings.count(where: { $0.server.member != nil }) == 2 {
            warnings.insert(ServerCount.warningForTwo)
        }
        for reading in readings {
            let url: String = reading.server.url ?? ""
            guard let report = reading.status else {
                unreachableURLs.append(url)
                store.rows.append([reading.memberName, "does not answer", url, "", ""])
                continue
            }
            if let egress = report.rehearsal?.allowsEgress {
                rehearsal =
                    "This cluster is a rehearsal: it writes no backups, and its pods have \(egress ? "" : "no ")egress."
            }
            guard let member = report.member else { continue }
            appliedIndexes[reading.memberName] = member.appliedIndex
            store.rows.append([
                reading.memberName, member.isLeader ? "leader" : "follower", url,
                StoreOverview.size(member.sizeBytes),
                "\(member.term)",
            ])
        }
        store.rows.sort { $0[0] < $1[0] }
    }
}
