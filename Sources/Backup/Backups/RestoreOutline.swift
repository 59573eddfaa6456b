internal import Primitives
package import ResourceModel
package import StoreModel

/// Which objects a restore writes, with which content and in which order. It knows no target: the
/// caller says what is there now. `RestorePlan` then fits each object to a store, and `APIRestore`
/// to an API.
package struct RestoreOutline {
    private let source: any SavedObjects
    package private(set) var selection: RestoreSelection
    /// Written in place of what was saved, or besides it.
    private var rewritten: [ObjectName: (value: Bytes, note: String)] = [:]

    package init(_ source: any SavedObjects, _ selection: RestoreSelection) {
        (self.source, self.selection) = (source, selection.resolved(in: source))
    }

    /// Adds one of `ClusterDependencies` if it is missing. One that exists is shared, and stays.
    package mutating func include(_ dependency: ObjectName, over present: JSON?) throws {
        if present == nil, !selection.filter.excludes(dependency) {
            selection.dependencies.insert(dependency)
        }
        guard present["metadata"]["deletionTimestamp"] != nil,
            dependency.kind != "persistentvolumes"
        else { return }
        throw BackupError(
            description: "\(dependency) is needed, and is being deleted: restore when it is gone")
    }

    /// The kinds and namespaces in which Helm's records are restored; the names are their prefix.
    package var helmStores: [ObjectName] {
        Set(savedReleases.keys.map { HelmRelease.store(of: $0) }).sorted { $0.key < $1.key }
    }

    /// Leaves each Helm release with one deployed revision.
    /// - Parameter present: the records in `helmStores` now.
    package mutating func reconcileReleases(with present: [ObjectName: JSON]) {
        rewritten = HelmRelease.rollbacks(to: savedReleases, from: present, time: selection.moment)
            .mapValues { ($0.record.encoded, $0.note) }
    }

    private var savedReleases: [ObjectName: JSON] {
        var records: [ObjectName: JSON] = [:]
        // An undo returns the records to exactly what they were.
        for kind in ["configmaps", "secrets"] where selection.filter.names == nil {
            let start: ObjectName = ObjectName(kind: kind, namespace: selection.namespace, name: "")
            var reader: BackupReader = BackupReader(
                source, range: .prefix(start.key), keysOnly: true)
            while let next = reader.next() {
                // One that is encrypted at rest is restored as it is.
                guard let name = ObjectName(key: next.key), name.name.hasPrefix(HelmRelease.prefix),
                    selection.wants(name), let value = source.entry(name)?.value,
                    let record = try? JSON(parsing: value), HelmRelease.isRecord(record, name)
                else { continue }
                records[name] = record
            }
        }
        return records
    }

    /// In the order in which they are written.
    package var names: [ObjectName] {
        RestoreOrder(addedKinds: selection.addedKinds, history: selection.history) { visit in
            source.forEachObject(of: selection) { visit($0, $1.value) }
            for name in rewritten.keys.sorted(by: { $0.key < $1.key })
            where source.entry(name) == nil || !selection.wants(name) {
                visit(name, rewritten[name]?.value ?? [])
            }
        }.names
    }

    package func entry(_ name: ObjectName) -> KeyValue? {
        rewritten[name].map { KeyValue(name, $0.value) } ?? source.entry(name)
    }

    /// Why an object is written that was not asked for, or not as it was saved.
    package func note(on name: ObjectName) -> String? {
        if selection.history.contains(name) { return "rollout history" }
        return rewritten[name]?.note
            ?? (selection.dependencies.contains(name) ? "a dependency" : nil)
    }

    /// What `--prune` deletes of the objects that exist now: dependents before what they need.
    package func surplus(among present: any SavedObjects) -> [ObjectName] {
        let releases: Set<ObjectName> = Set(savedReleases.keys.map(HelmRelease.release))
        var selection: RestoreSelection = selection
        selection.labelled = nil
        return RestoreOrder(addedKinds: selection.addedKinds) { visit in
            present.forEachObject(of: selection) { name, entry in
                guard source.entry(name) == nil, selection.filter.matches(entry.value),
                    !selection.skips(entry.value, name),
                    !releases.contains(HelmRelease.release(name)), !Self.isInfrastructure(name)
                else { return }
                visit(name, entry.value)
            }
        }.names.reversed()
    }

    /// What records the state of machines, goes with its claim, or may hold the backups' key.
    private static func isInfrastructure(_ name: ObjectName) -> Bool {
        let kinds: [String] = [
            "nodes", "persistentvolumes", "csinodes.storage.k8s.io",
            "volumeattachments.storage.k8s.io",
        ]
        return kinds.contains(name.kind) || name.isNamespaceDefault
            || (name.kind == "secrets" && name.namespace == "kube-system")
    }
}

extension ObjectName {
    /// A controller creates these as soon as their namespace exists.
    package var isNamespaceDefault: Bool {
        (kind == "configmaps" && name == "kube-root-ca.crt")
            || (kind == "serviceaccounts" && name == "default")
    }
}
