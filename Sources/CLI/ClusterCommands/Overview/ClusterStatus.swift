internal import ClusterAccess
internal import ClusterPlanning
internal import CommandSupport
internal import Diagnosis
internal import DiagnosisClient
internal import EtcdClient
internal import FoundationEssentials
internal import HealthChecks
internal import HostSystem
internal import Objects
internal import ProblemPlanning
internal import ResourceModel
internal import StoreCommands

/// All that `keelson status` finds out.
struct ClusterStatus {
    private(set) var version: String?
    private(set) var servers = ServerReports()
    private(set) var store = StoreOverview()
    private(set) var backups = BackupOverview()
    private(set) var overview: ClusterOverview?
    /// Those of the store, the servers and the backups, a line each.
    private(set) var problems: [String] = []
    /// What the user may not read.
    private(set) var forbidden: [String] = []
    private(set) var backupNotes: [String] = []
    var findings: [Finding] = []
    private(set) var diagnosis: ClusterDiagnosis?
    /// The Problems that have ended in the time of `--since`.
    var ended: [Problem]?
    /// The details of findings that could not be read.
    var omissions: [String] = []

    mutating func checkServers(_ cluster: ClusterOptions, endpoints: String?, _ session: Session)
        throws
    {
        servers = ServerReports(cluster)
        let environment: [String: String] = ProcessInfo.processInfo.environment
        let named: String? = endpoints ?? Standard.variable("ETCDCTL_ENDPOINTS")
        guard named != nil || !servers.isForeign else { return }
        let place: String =
            named ?? SelectedStore.endpoint(of: session.client.endpoint, environment)
        // Members of joined servers have no client port, and a remote user has no socket.
        let asksStore: Bool =
            named != nil || (servers.count == 0 && !servers.isForbidden)
            || (servers.count == 1 && place.hasPrefix("unix"))
        store = asksStore ? try StoreOverview.ask(place, environment) : servers.store
        problems = store.problems + servers.problems
        // The client may have failed over to another server.
        if servers.count == 0 || servers.unreachableURLs.contains(session.client.endpoint.server) {
            problems += LocalServerAddress.problems(
                url: session.client.endpoint.server, kubeconfig: cluster.kubeconfig)
        }
        if servers.isForbidden { forbidden.append("servers") }
    }

    /// Adds what only this machine can tell. It follows `checkObjects`.
    /// - Parameter isChosen: whether flags or `KUBECONFIG` chose the cluster, which may then be unrelated to this machine.
    mutating func checkMachine(isChosen: Bool, _ session: Session) {
        let endpoint: ClusterEndpoint = session.client.endpoint
        let isInstalled: Bool =
            endpoint.dataDirectory == LocalStore.packagedDirectory
            || endpoint.file == LocalStore.packagedDirectory + "/kubeconfig"
        let isAway: Bool =
            version == nil && (isInstalled || ClusterEndpoint.isLoopback(endpoint.server))
        if !isChosen || isInstalled || isAway {
            problems += MachineStatus.unitProblems(isClusterAway: isAway)
        }
        guard !servers.isForeign else { return }
        problems += MachineStatus.doctorProblems(nodes: nodes, besides: findings)
    }

    private var nodes: [JSON] { (diagnosis?.reader.snapshot.lists["Node"] ?? []).map(\.json) }

    /// - Parameter namespace: empty for all.
    mutating func checkObjects(in namespace: String, _ session: Session) {
        do {
            version = try session.client.json(ClusterClient.Request("GET", "/version"))[
                "gitVersion"
            ].stringValue
            let diagnosis = try session.diagnose(namespace: namespace)
            let snapshot: ClusterSnapshot = diagnosis.reader.snapshot
            adopt(diagnosis)
            overview = ClusterOverview(snapshot)
            if snapshot.namespace != namespace {
                forbidden.append("namespaces other than " + snapshot.namespace)
            }
            if !namespace.isEmpty,
                snapshot.lists["Namespace"]?.contains(where: { $0.name == namespace }) == false
            {
                problems.append("namespace \(namespace) does not exist")
            }
            let survey: BackupSurvey = try session.withClient {
                try await BackupSurvey($0, namespace: snapshot.namespace)
            }
            backupNotes = survey.notes
            problems += survey.findings.map(\.headline)
            guard namespace.isEmpty else { return }
            backups = BackupOverview(survey, nowSeconds: Standard.nowSeconds)
            // Only the controller knows whether its messages arrive.
            problems += try RecordedProblems.visible(in: Problem.systemNamespace, session)
                .filter { $0.isOpen && $0.subject == ProblemController.settings }.map(
                    \.status.message)
        } catch {
            // What the store has said may be the reason.
            problems.append("API: " + session.text(error).trimmingPrefix("error: "))
        }
    }

    mutating func check(_ places: [ObjectPlace], _ session: Session) throws {
        let objects: [Resource] = try places.compactMap(session.find).map { Resource($0) }
        // The trouble of a ReplicaSet, or of a CronJob's Job, is reported for its owner.
        let owners: [ObjectID] = objects.filter { ["ReplicaSet", "Job"].contains($0.kind.kind) }
            .compactMap { object in
                object.controller.map { ObjectID($0.kind?.kind ?? "", object.namespace, $0.name) }
            }
        let nodes: [ObjectID] = objects.compactMap { Pod($0).nodeName }.map {
            ObjectID("Node", "", $0)
        }
        if let namespace = places.first(where: { $0.kind.kind == "Namespace" }) {
            throw CommandFailure("to check a namespace, run: keelson status -n \(namespace.name)")
        }
        let namespace: String = places.allSatisfy(\.kind.isNamespaced) ? session.namespace : ""
        adopt(
            try session.diagnose(namespace: namespace, about: places.map(\.id) + owners + nodes))
        for place in places
        where !findings.contains(where: { $0.object == place.id || $0.affects.contains(place.id) })
        {
            let ready = MetaV1.Condition(Conditions(of: try session.get(place))["Ready"] ?? .null)
            // The diagnosis has no rules for a custom resource, which speaks for itself.
            guard !ResourceDirectory.isBuiltIn(place.kind), ready.status == "False" else {
                continue
            }
            findings.append(
                Finding(
                    place.id, .notReady,
                    "is not ready: " + (ready.message.isEmpty ? ready.reason : ready.message)))
        }
    }

    /// Whether the diagnosis has looked for a recorded problem, and no longer finds it.
    func isGone(_ problem: Problem) -> Bool {
        guard let diagnosis, diagnosis.reader.failures.isEmpty, !problem.subject.namespace.isEmpty,
            problem.status.reason != ClusterReason.volumeAtRisk.rawValue, !problem.isOfHost
        else { return false }
        return !(findings + diagnosis.report.notes).contains { $0.key == problem.identity }
    }

    private mutating func adopt(_ diagnosis: ClusterDiagnosis) {
        self.diagnosis = diagnosis
        findings = diagnosis.report.findings
        forbidden += diagnosis.reader.forbidden.sorted()
        problems += diagnosis.reader.failures.map { "API: cannot read \($0.key): \($0.value)" }
            .sorted()
    }
}
