internal import BackupArchive
internal import BackupCatalog
internal import BackupPlan
internal import BackupRecorder
internal import BackupVolumes
internal import ClusterAccess
internal import FoundationEssentials
internal import Messages
internal import ObjectHistory
internal import Objects
internal import Primitives
internal import ResourceModel
internal import StoreModel

/// What the executor works with for one source and one target.
struct RestoreParts {
    var writer: any ObjectWriter
    let claims: any ClaimAccess
    /// Nil for a store.
    let connection: (any RestoreConnection)?
    var pruner: RestorePruner?
    var state: DatedRevision?
    var remarks: [String] = []
    /// Set if the server restores from its own history.
    var history: HistoryWriter?
    /// The data of the claims that are restored through an API.
    var saved: SavedClaims?
    /// Whether the source is a backup that need not have the contents of volumes.
    var mayLackVolumes: Bool = false
    /// Where the restore point goes, if not into the user's directory.
    var pointLocation: String?
    /// The one that is written to; nil for all.
    private var namespace: String?
    private var store: (client: any KeyValueClient, hasHistory: Bool)?

    init(_ writer: any ObjectWriter, _ claims: any ClaimAccess) {
        (self.writer, self.claims, connection) = (writer, claims, nil)
    }

    private init(_ writer: any ObjectWriter, _ connection: any RestoreConnection) {
        (self.writer, claims, self.connection) = (
            writer, RouteClaims(connection: connection), connection
        )
    }

    init(_ spec: RestoreSpec, on target: RestoreExecutor.Target, _ console: RestoreConsole)
        async throws
    {
        switch (target, spec.source) {
        case (.store(let client, let hasHistory), .objects(let objects)):
            self.init(
                StoreWriter(
                    objects, spec.selection, store: client,
                    overwritesVolumes: spec.overwritesVolumes),
                StoreClaims(store: client))
            (store, namespace) = ((client, hasHistory), spec.selection.namespace)
        case (.store, _):
            throw BackupError(description: "only objects are restored straight into a store")
        case (.api(let connection), .objects(let objects)):
            self.init(APIWriter(objects, spec.selection, api: connection), connection)
        case (.api(let connection), .claim(let claim, let moment, let path)):
            let goal = DataGoal(
                seconds: try Self.seconds(spec, moment) { try connection.state(at: $0).state },
                named: spec.named)
            self.init(
                try ClaimDataWriter([claim: .goal(goal)], path: path, spec, connection), connection)
            namespace = claim.namespace
        case (.api(let connection), .backup(let backup, let moment)):
            self = try await Self.saved(backup, at: moment, isRecorded: false, spec, connection)
        case (.api(let connection), .history(let moment)):
            if let backup = try Self.recorded(at: moment, spec, connection, console) {
                self = try await Self.saved(backup, at: moment, isRecorded: true, spec, connection)
            } else {
                self = try Self.history(at: moment, spec, connection, console)
            }
        case (.api(let connection), .restorePoint(let backup, let path)):
            self = try await Self.undoing(
                try RestorePoint(backup.objects, path: path), backup, spec, connection, console)
        }
        pruner?.allowsDataLoss = spec.options.allowsDataLoss
        history?.allowsDataLoss = spec.options.allowsDataLoss
        for warning in spec.named?.record?.warnings(in: spec.selection.namespace) ?? [] {
            console.show(.warning("the backup \(spec.named?.name ?? "") \(warning)"))
        }
        if let named = spec.named, named.record == nil {
            remarks.append(
                "The backup \(named.name ?? "") has no record, so whether it is complete is unknown. Volumes get their last backup before it."
            )
        }
    }

    func describe(_ error: any Error) -> String { connection?.describe(error) ?? "\(error)" }

    /// Notes which cluster a restore point is of, and where that cluster's history has the same state.
    func identify(_ point: inout RestorePoint) async throws {
        point.namespace = namespace
        if let connection {
            (point.clusterUID, point.server) = (
                try await connection.clusterUID(), connection.client.endpoint.place
            )
            point.revision = try history?.presentRevision()
        } else if let store {
            let probe = RangeRequest(KeyRange(key: Bytes(ObjectName.systemNamespace.key.utf8)))
            let found = try await store.client.range(probe, isSerializable: false)
            // A store without an API server has no such namespace.
            point.clusterUID = found.answer.keyValues.first.flatMap { try? JSON(parsing: $0.value) }
                .map { Resource($0).uid }
            if store.hasHistory { point.revision = found.revision }
        }
    }

    /// The second whose data the claims get; nil for the newest.
    private static func seconds(
        _ spec: RestoreSpec, _ moment: Moment?, state: (Moment) throws -> DatedRevision
    )
        rethrows -> Int64?
    {
        guard let moment = spec.named.flatMap({ Moment($0.time) }) ?? moment else { return nil }
        if case .time(let time) = moment { return time / 1_000 }
        return try state(moment).milliseconds / 1_000
    }

    private static func history(
        at moment: Moment, _ spec: RestoreSpec, _ connection: any RestoreConnection,
        _ console: RestoreConsole
    ) throws -> RestoreParts {
        let writer = try HistoryWriter(to: moment, spec.selection, connection)
        if !writer.isExact {
            console.show(
                .warning("no continuous backup has \(moment), so the last state before it is used"))
        }
        writer.options.toNamespace = spec.toNamespace
        writer.options.overwritesVolumes = spec.overwritesVolumes
        writer.options.backup = spec.named
        if case .time(let time)? = spec.named.flatMap({ Moment($0.time) }) {
            writer.options.milliseconds = time
        }
        var parts = RestoreParts(writer, connection)
        (parts.history, parts.state) = (writer, writer.state)
        parts.select(spec, pruner: spec.prunes ? try writer.pruning() : nil)
        return parts
    }

    private mutating func select(_ spec: RestoreSpec, pruner: RestorePruner?) {
        (namespace, self.pruner) = (spec.toNamespace ?? spec.selection.namespace, pruner)
        self.pruner?.includesContents = !spec.selection.filter.narrows
    }

    /// The objects that an installed recorder has; nil if the cluster has none.
    private static func recorded(
        at moment: Moment, _ spec: RestoreSpec, _ connection: any RestoreConnection,
        _ console: RestoreConsole
    ) throws -> SavedState? {
        guard try connection.recorder() != nil else { return nil }
        let request = KeelsonV1.RecordedObjectsRequest(
            at: moment.description, namespace: spec.selection.namespace)
        let found: KeelsonV1.RecordedObjects = try ClaimVolume.plainly {
            try connection.client.call("POST", RecorderLink.route + "/objects", request.json)
        }
        for warning in found.warnings { console.show(.warning(warning)) }
        if !found.isComplete {
            console.show(.note("Only the objects that this user may list are restored."))
        }
        let entries: [KeyValue] = found.items.map {
            KeyValue(
                key: Bytes(($0[0].stringValue ?? "").utf8),
                value: Bytes(($0[1].stringValue ?? "").utf8),
                createRevision: .zero, modRevision: .zero, version: 1, lease: .zero)
        }
        return SavedState(
            ObjectList(entries),
            at: DatedRevision(Revision(found.revision), milliseconds: found.milliseconds),
            keys: BackupKeys(), location: nil, newSinceSeconds: found.newSinceSeconds)
    }

    private static func saved(
        _ backup: SavedState, at moment: Moment?, isRecorded: Bool, _ spec: RestoreSpec,
        _ connection: any RestoreConnection
    ) async throws -> RestoreParts {
        let restore = try await SavedRestore(
            backup, spec.selection, toNamespace: spec.toNamespace, connection)
        var parts = RestoreParts(restore.writer(for: spec), connection)
        parts.state = backup.state
        parts.select(spec, pruner: spec.prunes ? try await restore.pruning() : nil)
        if restore.portability.isMove {
            parts.remarks.append(
                "The backup is of another cluster, so that cluster's system objects are skipped.")
        }
        // A restore point has Secrets in the clear, so it goes only where they are encrypted or readable already.
        if !backup.keys.isEmpty
            || RecordingScope.listedResources(in: backup.objects).contains("secrets")
        {
            parts.pointLocation = backup.location
        }
        if isRecorded || backup.location != nil {
            let claims = SavedClaims(
                restore.source, isCopy: restore.selection.isCopy, overwrites: spec.overwritesVolumes
            )
            claims.goal = DataGoal(
                seconds: seconds(spec, moment) { _ in backup.state }, named: spec.named,
                overwrites: spec.overwritesVolumes)
            restore.writer.filler = try filler(of: claims, from: backup, spec, connection)
            parts.saved = claims
        } else if spec.overwritesVolumes {
            throw BackupError(
                description:
                    "a single snapshot has no volume contents, so --overwrite-volumes cannot be used with it"
            )
        }
        parts.mayLackVolumes = parts.saved?.expectsBackups != true
        return parts
    }

    private static func filler(
        of claims: SavedClaims, from backup: SavedState, _ spec: RestoreSpec,
        _ connection: any RestoreConnection
    ) throws -> any VolumeFiller {
        // A server of the target may read the directory too.
        let location: SavedVolumes? = try backup.location.map {
            try SavedVolumes(
                beside: backup.objects, in: isBucketLocation($0) ? $0 : URL(filePath: $0).path,
                keys: backup.keys)
        }
        let saved = RecorderInstallation(
            try backup.objects.entry(RecorderInstallation.deployment).map {
                try JSON(parsing: $0.value)
            })
        // With --from, the target's recorder only names the image, and may be down.
        let installed = RecorderImage(
            location == nil ? try connection.recorder() : try? connection.recorder())
        claims.expectsBackups = location == nil ? installed != nil : saved?.backsUpVolumes == true
        if let location, try connection.isKeelson() {
            return ClaimImporter(claims, from: location, connection)
        }
        var image: RecorderImage = installed ?? saved?.image ?? RecorderImage()
        image.name = spec.image ?? image.name
        return ClaimFiller(
            claims,
            ClaimFiller.Settings(
                source: location.map(VolumeSource.location) ?? .recorder,
                endpoint: connection.client.endpoint,
                image: image, allowsDataLoss: spec.options.allowsDataLoss, timeout: spec.timeout,
                isQuiet: spec.isQuiet))
    }

    /// From the cluster's history while that has the point, since it keeps UIDs; otherwise from the file.
    private static func undoing(
        _ point: RestorePoint, _ backup: SavedState, _ spec: RestoreSpec,
        _ connection: any RestoreConnection,
        _ console: RestoreConsole
    ) async throws -> RestoreParts {
        let (here, server): (String?, String) = (
            try await connection.clusterUID(), connection.client.endpoint.place
        )
        guard
            here != nil && point.clusterUID != nil
                ? here == point.clusterUID : point.server ?? server == server
        else {
            throw BackupError(
                description: "the restore point is of another cluster"
                    + (point.server.map { ", at " + $0 } ?? ""))
        }
        var selection = RestoreSelection()
        (selection.namespace, selection.addedKinds) = (point.namespace, spec.selection.addedKinds)
        selection.filter.names = Set(point.changed)
        var pruner = RestorePruner(
            point.created.reversed().filter { !$0.isNamespaceDefault }, through: connection)
        var history: HistoryWriter?
        do {
            history = try point.revision.map {
                try HistoryWriter(to: .revision($0), selection, connection)
            }
            // The names have to fit into one request.
            if let found = history, found.isExact, found.options.json.encoded.count < 2 << 20 {
                pruner.recoverableClaims = try found.keptClaims(needsArchive: false)
            } else {
                history = nil
            }
        } catch let failure as APIFailure where [404, 410].contains(failure.code) {
            history = nil
        }
        let objects: any ObjectWriter
        if let history {
            objects = history
        } else {
            // Through the API a deleted claim comes back as a new one, without its data.
            for name in point.changed
            where name.kind == ObjectName.claims && point.volumes[name] == nil {
                guard try await APIObjects(connection).findIfPermitted(name) == nil else {
                    continue
                }
                console.show(
                    .error(
                        "\(name) comes back empty, since the cluster's history does not have that moment. For its data, see keelson volume list -A"
                    ))
            }
            objects = try await SavedRestore(backup, selection, toNamespace: nil, connection)
                .writer(for: spec)
        }
        var parts = RestoreParts(
            try ClaimDataWriter(
                point.volumes.mapValues { .undo(time: $0) }, with: objects, spec, connection),
            connection)
        (parts.history, parts.pruner, parts.namespace) = (history, pruner, point.namespace)
        parts.state = DatedRevision(point.revision ?? .zero, milliseconds: point.milliseconds)
        return parts
    }
}

extension SavedRestore {
    fileprivate func writer(for spec: RestoreSpec) -> APIWriter {
        (writer.allowsDataLoss, writer.webhookTimeout) = (spec.options.allowsDataLoss, spec.timeout)
        return writer
    }
}
