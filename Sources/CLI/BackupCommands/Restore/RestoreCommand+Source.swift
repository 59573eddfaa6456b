internal import ArgumentParser
internal import BackupArchive
internal import BackupCatalog
internal import BackupPlan
internal import BackupRestore
internal import BackupVolumes
internal import ClusterAccess
internal import CommandSupport
internal import HostSystem
internal import Messages
internal import ModelKinds
internal import ObjectHistory
internal import Primitives
internal import ResourceModel
internal import StoreCommands

/// What the flags select, and where it comes from.
extension RestoreCommand {
    struct Source {
        var destination: any RestoreDestination
        var state: DatedRevision
        /// The one that is written to; nil for all.
        var namespace: String?
        var pruning: RestorePruner?
        /// For an undo: the claims whose data goes back, with the seconds of their backups.
        var volumes: [ObjectName: Int64?] = [:]
        /// What the plan ends with.
        var remarks: [String] = []
        var claims: SavedClaims?
    }

    /// Nil unless `--to` is a name. From a location it lacks its record, which needs the key.
    func namedBackup(_ session: Session) throws -> KeelsonV1.Snapshot? {
        guard let to, NamedBackup.isValid(to) else { return nil }
        return try
            (backup.from.map {
                try Catalog(openBackupStore($0), cluster: backup.fromCluster).named(to)
            } ?? session.backups(named: to)).only(to)
    }

    func source(
        _ opened: OpenedBackup?, at moment: Moment?, named: KeelsonV1.Snapshot?,
        _ selection: RestoreSelection,
        _ session: Session
    ) async throws -> Source {
        var source: Source
        if let opened, let undo {
            let point: RestorePoint = try RestorePoint(opened.objects, path: undo)
            source = try await undoing(point, opened, session)
            source.volumes = point.volumes.mapValues(Timestamp.seconds)
        } else if let opened = try opened
            ?? moment.flatMap({ try recorded(at: $0, selection, session) })
        {
            let restore: SavedRestore = try await SavedRestore(
                opened, selection, toNamespace: toNamespace, session)
            source = Source(destination: restore.destination, state: opened.state)
            if prune { source.pruning = try await restore.pruning() }
            source.claims = try addVolumes(
                to: restore, of: opened, at: moment, named: named, session)
            if restore.portability.isMove {
                source.remarks.append(
                    "The backup is of another cluster, so that cluster's system objects are skipped."
                )
            }
        } else {
            guard let moment else {
                throw CommandFailure("give --to with a moment, or --from with a backup")
            }
            let restore: ClusterRestore = try ClusterRestore(to: moment, selection, session)
            if !restore.isExact {
                Standard.complain(
                    "Warning: no continuous backup has \(moment), so the last state before it is used"
                )
            }
            (restore.options.toNamespace, restore.options.overwritesVolumes) = (
                toNamespace, overwriteVolumes
            )
            restore.options.backup = named
            if case .time(let time)? = named.flatMap({ Moment($0.time) }) {
                restore.options.milliseconds = time
            }
            source = Source(destination: restore, state: restore.state)
            if prune { source.pruning = try restore.pruning() }
        }
        if let named, named.record == nil {
            source.remarks.append(
                "The backup \(named.name ?? "") has no record, so whether it is complete is unknown. Volumes get their last backup before it."
            )
        }
        if undo == nil {
            source.namespace = toNamespace ?? selection.namespace
            source.pruning?.includesContents = !selection.filter.narrows
        }
        source.pruning?.allowsDataLoss = allowDataLoss
        (source.destination as? APIDestination)?.allowsDataLoss = allowDataLoss
        (source.destination as? ClusterRestore)?.allowsDataLoss = allowDataLoss
        return source
    }

    /// From the cluster's history while that has the point, since it keeps UIDs; otherwise from the file.
    private func undoing(_ point: RestorePoint, _ opened: OpenedBackup, _ session: Session)
        async throws -> Source
    {
        let (here, server): (String?, String) = (
            try await session.clusterUID(), session.client.endpoint.place
        )
        guard
            here != nil && point.clusterUID != nil
                ? here == point.clusterUID : point.server ?? server == server
        else {
            throw CommandFailure(
                "the restore point is of another cluster"
                    + (point.server.map { ", at " + $0 } ?? ""))
        }
        var selection: RestoreSelection = RestoreSelection()
        (selection.namespace, selection.addedKinds) = (point.namespace, ModelAPI.kinds)
        selection.filter.names = Set(point.changed)
        var pruning: RestorePruner = RestorePruner(
            point.created.reversed().filter { !$0.isNamespaceDefault }, through: session)
        let state: DatedRevision = DatedRevision(
            point.revision ?? .zero, milliseconds: point.milliseconds)
        do {
            // The names have to fit into one request.
            if let history = try point.revision.map({
                try ClusterRestore(to: .revision($0), selection, session)
            }
            ),
                history.isExact, history.options.json.encoded.count < 2 << 20
            {
                pruning.recoverableClaims = try history.keptClaims(needsArchive: false)
                return Source(
                    destination: history, state: state, namespace: point.namespace, pruning: pruning
                )
            }
        } catch let failure as APIFailure where [404, 410].contains(failure.code) {}
        // Through the API a deleted claim comes back as a new one, without its data.
        for name in point.changed where name.kind == ObjectName.claims && point.volumes[name] == nil
        {
            guard try await APIObjects(session).findIfPermitted(name) == nil else { continue }
            session.tell(
                PlainText.line(
                    "error: \(name) comes back empty, since the cluster's history does not have that moment. For its data, see keelson volume list -A"
                ))
        }
        let restore: SavedRestore = try await SavedRestore(
            opened, selection, toNamespace: nil, session)
        return Source(
            destination: restore.destination, state: state, namespace: point.namespace,
            pruning: pruning)
    }

    private func filter(_ session: Session) throws -> RestoreFilter {
        func resources(_ given: [String]) throws -> [String] {
            try given.flatMap { $0.split(separator: ",", omittingEmptySubsequences: false) }.map {
                text in
                do {
                    return try session.directory.kind(named: String(text)).printedResource
                } catch is UnknownResource where ObjectName(kind: String(text), name: "").isCustom {
                    // Its CRD may be in the backup.
                    return text.lowercased()
                }
            }
        }
        guard selector?.allSatisfy(\.isWhitespace) != true else {
            throw CommandFailure("--selector is empty")
        }
        var filter: RestoreFilter = try RestoreFilter(selector: selector ?? "")
        filter.resources = try resources(includeResources)
        filter.excludedResources = try resources(excludeResources)
        for pair in mapStorageClass.flatMap({
            $0.split(separator: ",", omittingEmptySubsequences: false)
        }) {
            let names: [String] = pair.split(separator: "=", omittingEmptySubsequences: false).map(
                String.init)
            guard names.count == 2, names.allSatisfy(NameRule.dns1123Subdomain.allows),
                filter.storageClasses.updateValue(names[1], forKey: names[0]) == nil
            else {
                throw CommandFailure(
                    "invalid --map-storage-class \(GoText.quoted(String(pair))): expected OLD=NEW, once for each class"
                )
            }
            // Only a hint: static volumes need no class, and a tenant may not list them.
            if let classes = try? session.client.items("/apis/storage.k8s.io/v1/storageclasses"),
                !classes.contains(where: { $0.name == names[1] })
            {
                Standard.complain("Warning: the cluster has no StorageClass \(names[1])")
            }
        }
        guard objects.isEmpty || !filter.narrows else {
            throw CommandFailure("names cannot be combined with a selector or with resources")
        }
        return filter
    }

    func selection(_ session: Session) throws -> RestoreSelection {
        guard output == nil || output == "json" else {
            throw CommandFailure("invalid --output \(GoText.quoted(output ?? "")): expected json")
        }
        let filter: RestoreFilter = try filter(session)
        let selects: Bool =
            all || session.namespaceIsGiven || !objects.isEmpty || filter != RestoreFilter()
        guard
            undo == nil
                || !(selects || prune || overwriteVolumes
                    || (to ?? toNamespace ?? backup.from) != nil)
        else {
            throw CommandFailure(
                "--undo takes its objects and its moment from the restore point, so it cannot be combined with flags that choose them"
            )
        }
        guard backup.from == nil || to != nil || !overwriteVolumes else {
            throw CommandFailure(
                "--overwrite-volumes needs --to: the newest backup may be of the data that is to be replaced"
            )
        }
        guard undo != nil || all != (session.namespaceIsGiven || !objects.isEmpty) else {
            throw CommandFailure("name objects, or give either --namespace or --all")
        }
        guard toNamespace == nil || (!all && !prune) else {
            throw CommandFailure("--to-namespace cannot be combined with --all or --prune")
        }
        guard yes || dryRun != .none || (output == nil && StandardStream.input.isTerminal) else {
            throw CommandFailure(
                "cannot ask for confirmation: give --yes, or --dry-run to see the plan")
        }
        var selection: RestoreSelection = RestoreSelection()
        (selection.namespace, selection.addedKinds) = (
            all ? nil : session.namespace, ModelAPI.kinds
        )
        selection.filter = filter
        selection.objects = try objects.map { text in
            let parts: [String] = BytePath(text).segments
            guard parts.count == 2, !parts.contains("") else {
                throw CommandFailure("\(GoText.quoted(text)) is not TYPE/NAME")
            }
            do {
                return (try session.directory.kind(named: parts[0]).printedResource, parts[1])
            } catch is UnknownResource {
                // Its CRD may be in the backup.
                return (parts[0].lowercased(), parts[1])
            }
        }
        return selection
    }

    func requireObjects(
        in plan: [RestoreRecord], _ selection: RestoreSelection, at time: String
    ) throws {
        guard !selection.filter.narrows || plan.contains(where: \.isSaved) else {
            throw CommandFailure("nothing to restore: no object of that moment matches the filters")
        }
        // Pruning a whole namespace to before its time is more likely a wrong moment.
        guard plan.contains(where: \.isSaved) || !objects.isEmpty else {
            throw CommandFailure(
                "nothing to restore: namespace \(selection.namespace ?? "") did not exist at \(time)"
            )
        }
        let names: [ObjectName] = plan.map(\.name)
        // The server may have resolved the short name of a kind whose CRD is gone.
        for (text, object) in zip(objects, selection.objects)
        where !names.contains(where: {
            $0.name == object.name
                && ($0.isOfKind(object.kind)
                    || text.lowercased().hasPrefix(object.kind + "/") && !$0.group.isEmpty)
        }) {
            throw CommandFailure(
                "nothing was restored: \(text) did not exist at \(time)")
        }
    }

}
