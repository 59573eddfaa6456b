internal import ArgumentParser
internal import BackupArchive
internal import BackupCatalog
internal import BackupPlan
internal import ClusterAccess
internal import CommandSupport
internal import HostSystem
internal import Messages
internal import ModelKinds
internal import Primitives
internal import ResourceModel

/// What the flags select.
extension RestoreCommand {
    /// Nil unless `--to` is a name. From a location it lacks its record, which needs the key.
    func namedBackup(_ session: Session) throws -> KeelsonV1.Snapshot? {
        guard let to, NamedBackup.isValid(to) else { return nil }
        return try
            (backup.from.map {
                try Catalog(openBackupStore($0), cluster: backup.fromCluster).named(to)
            } ?? session.backups(named: to)).only(to)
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
        for pair in mapHost.flatMap({ $0.split(separator: ",", omittingEmptySubsequences: false) })
        {
            let hosts: [String] = pair.split(separator: "=").map(String.init)
            guard hosts.count == 2, filter.hosts.updateValue(hosts[1], forKey: hosts[0]) == nil
            else {
                throw CommandFailure(
                    "invalid --map-host \(GoText.quoted(String(pair))): expected OLD=NEW, once for each host"
                )
            }
        }
        filter.resumesCronJobs = resumeCronjobs
        guard
            (mapHost.isEmpty && !resumeCronjobs)
                || (toNamespace ?? session.namespace) != session.namespace
        else {
            throw CommandFailure(
                "--map-host and --resume-cronjobs are for a copy: give --to-namespace")
        }
        guard objects.isEmpty || !filter.narrows else {
            throw CommandFailure(
                "object names cannot be combined with --selector, --include-resources or --exclude-resources"
            )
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
                "--overwrite-volumes needs --to: the newest backup may already contain the data that you want to replace"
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
