internal import BackupPlan
internal import BackupRecorder
internal import ClusterAccess
internal import ObjectHistory
internal import Objects
internal import Primitives
internal import ResourceModel
internal import StoreModel

/// `keelson restore --from`: the objects of a backup, for the API of any cluster.
struct SavedRestore {
    let writer: APIWriter
    let portability: Portability
    private let connection: any RestoreConnection
    private let backup: SavedState
    let source: ObjectList
    let selection: RestoreSelection

    init(
        _ backup: SavedState, _ given: RestoreSelection, toNamespace: String?,
        _ connection: any RestoreConnection
    ) async throws {
        // Each is looked up several times, and a backup decodes it for each read.
        var wanted: [KeyValue] = []
        backup.objects.forEachObject(in: given.namespace, includesClusterScoped: true) {
            wanted.append($1)
        }
        var source: ObjectList = given.filter.mapped(ObjectList(wanted))
        var selection: RestoreSelection = given
        selection.moment = backup.state.time
        selection.objects = try given.objects.map { (try source.customKind($0.kind), $0.name) }
        try selection.checkNames(in: source, called: "the backup")
        let origin: String? =
            try RecordingScope(of: backup.objects)?.clusterUID
            ?? source.entry(ObjectName.systemNamespace).map {
                Resource(try JSON(parsing: $0.value)).uid
            }
        // A tenant is taken to be in the cluster of the backup.
        let here: String? = try await connection.clusterUID()
        if let namespace = given.namespace, let toNamespace, toNamespace != namespace {
            guard NameRule.dns1123Label.allows(toNamespace) else {
                throw BackupError(
                    description:
                        "invalid --to-namespace \(GoText.quoted(toNamespace)): expected a DNS label"
                )
            }
            source = try source.copying(namespace, to: toNamespace, &selection)
        }
        (self.backup, self.connection, self.source, self.selection) = (
            backup, connection, source, selection
        )
        portability = Portability(
            source, selection, isMove: here != nil && origin ?? "" != "" && here != origin,
            runsHostImages: try connection.isKeelson())
        writer = APIWriter(source, selection, api: connection)
        writer.portability = portability
    }

    /// What the backup could not have had is never surplus.
    func pruning() async throws -> RestorePruner {
        guard !portability.isMove else {
            throw BackupError(
                description:
                    "--prune needs a backup of this cluster, and this one is of another")
        }
        let scope: RecordingScope? = RecordingScope(of: backup.objects)
        // An aggregated server has a store of its own.
        let covered: Set<String> =
            scope != nil
            ? RecordingScope.listedResources(in: backup.objects)
            : Set(
                try source.counts().map(\.kind)
                    + connection.directory.preferred().filter(connection.isBuiltIn).map(
                        \.printedResource))
        let live: [ObjectName: JSON] = try await APIObjects(connection).inventory(
            in: selection.namespace
        ) { kind in
            let isDefined: Bool =
                source.entry(ObjectName(kind: ObjectName.definitions, name: kind.name)) != nil
            return (covered.contains(kind.name) || (scope == nil && isDefined))
                && (kind.isNamespaced || selection.namespace == nil || !selection.objects.isEmpty)
        }
        let present: [KeyValue] = live.filter {
            scope?.includes($0) != false && !portability.isMachinery($1, $0)
        }.map { KeyValue($0, $1.encoded) }
        var pruning: RestorePruner = RestorePruner(
            RestoreOutline(source, selection).surplus(among: ObjectList(present)),
            through: connection)
        pruning.newSinceSeconds = backup.newSinceSeconds
        pruning.wasSaved = { source.entry($0) != nil }
        return pruning
    }
}
