internal import Backups
internal import ClusterAccess
internal import HostSystem
internal import ObjectHistory
internal import Objects
internal import Primitives
internal import Recording
internal import ResourceModel
internal import StoreCommands
internal import StoreModel

/// `keelson restore --from`: the objects of a backup, through the API of any cluster.
struct BackupRestore: RestoreMethod {
    let session: Session
    private(set) var selection: RestoreSelection
    private let backup: OpenedBackup
    private let flags: [String]
    private let source: ObjectList
    private let portability: Portability
    private let timeout: Duration?

    init(
        _ backup: OpenedBackup, flags: [String], _ given: RestoreSelection, toNamespace: String?,
        timeout: Duration?, _ session: Session
    ) throws {
        (self.backup, self.flags, self.timeout, self.session) = (backup, flags, timeout, session)
        // Each is looked up several times, and a backup decodes it for each read.
        var wanted: [KeyValue] = []
        backup.objects.forEachObject(in: given.namespace, includesClusterScoped: true) {
            wanted.append($1)
        }
        var source: ObjectList = ObjectList(wanted)
        selection = given
        selection.moment = backup.state.time
        selection.objects = try given.objects.map { (try source.customKind($0.kind), $0.name) }
        try selection.checkNames(in: source, called: "the backup")
        let system: ObjectName = ObjectName(kind: "namespaces", name: "kube-system")
        let origin: String? =
            try RecordingScope(of: backup.objects)?.clusterUID
            ?? source.entry(system).flatMap {
                try JSON(parsing: $0.value)["metadata"]["uid"].stringValue
            }
        var here: String?
        do {
            here = try RestoreDestination(session).find(system)["metadata"]["uid"].stringValue
        } catch let failure as APIFailure where failure.code == 403 {
            // A tenant is taken to be in the cluster of the backup.
        }
        if let namespace = given.namespace, let toNamespace, toNamespace != namespace {
            guard NameRule.dns1123Label.allows(toNamespace) else {
                throw CommandFailure(
                    "invalid --to-namespace \(GoText.quoted(toNamespace)): expected a DNS label")
            }
            source = try source.moving(namespace, to: toNamespace)
            (selection.namespace, selection.isCopy) = (toNamespace, true)
        }
        self.source = source
        portability = Portability(
            source, selection, isMove: here != nil && origin ?? "" != "" && here != origin,
            runsHostImages: try session.isKeelson())
    }

    var isMove: Bool { portability.isMove }

    func run(isDryRun: Bool, report: (RestoreRecord) -> Void) throws -> [JSON] {
        let run: APIRestoreRun = APIRestoreRun(session: session, isDryRun: isDryRun)
        (run.portability, run.patience) = (portability, Waiting(session, timeout: timeout))
        try run.run(source, selection, report: report)
        return []
    }

    func flagsOfPresent() -> [String]? {
        let now: Int64 = HostClock.now() / 1_000_000
        guard !isMove, backup.status?.isRunning(now: now) == true,
            backup.timeline?.isOfEtcd == false
        else { return nil }
        return flags + ["--to \(Moment.time(milliseconds: now))"]
    }

    /// What the backup could not have had is never surplus.
    func surplus() throws -> [(name: ObjectName, uid: JSON?)] {
        guard !isMove else {
            throw CommandFailure(
                "--prune needs a backup of this cluster, and this one is of another")
        }
        let scope: RecordingScope? = RecordingScope(of: backup.objects)
        let listed: Set<String> = RecordingScope.listedResources(in: backup.objects)
        let stored: Set<String> = Set(source.counts().map(\.kind))
        var present: [KeyValue] = []
        for kind in try session.directory.preferred()
        where kind.verbs.contains("list") && kind.verbs.contains("delete") {
            let resource: String = kind.printedResource
            // An aggregated server has a store of its own, and a new CRD takes its objects along.
            let isCovered: Bool =
                scope == nil
                ? stored.contains(resource) || ResourceDirectory.isBuiltIn(kind)
                    || source.entry(
                        ObjectName(
                            kind: "customresourcedefinitions.apiextensions.k8s.io", name: resource))
                        != nil
                : listed.contains(resource)
            guard isCovered,
                kind.isNamespaced || selection.namespace == nil || !selection.objects.isEmpty
            else { continue }
            let items: [JSON]
            do {
                items = try session.list(kind, namespace: selection.namespace ?? "").items
            } catch let failure as APIFailure where failure.code == 403 {
                continue
            }
            for item in items {
                let name: ObjectName = ObjectName(
                    kind: resource, namespace: item["metadata"]["namespace"].stringValue,
                    name: item.objectName)
                guard scope?.includes(name) ?? true, !portability.isMachinery(item, name) else {
                    continue
                }
                if Resource(item).creation >= WallTime(seconds: backup.newSinceSeconds ?? 0) {
                    present.append(KeyValue(name, item.encoded))
                }
            }
        }
        let objects: ObjectList = ObjectList(present)
        return try RestoreOutline(source, selection).surplus(among: objects).map {
            ($0, try JSON(parsing: objects.entry($0)?.value ?? [])["metadata"]["uid"])
        }
    }
}
