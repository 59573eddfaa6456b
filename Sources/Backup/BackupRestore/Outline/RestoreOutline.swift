package import BackupPlan
internal import Objects
internal import Primitives
package import ResourceModel
package import StoreModel

/// Which objects a restore writes, with which content and in which order. It knows no target: the
/// caller says what is there now. `RestorePlanner` then decides the step of each object.
package struct RestoreOutline {
    /// Returns the present objects: nil for one that is missing, and no entry for one that may not be read.
    package typealias Reader = ([ObjectName]) async throws -> [ObjectName: JSON?]

    private let source: any SavedObjects
    package private(set) var selection: RestoreSelection
    /// Written in place of what was saved, or besides it.
    private var rewritten: [ObjectName: (value: Bytes, note: String)] = [:]

    package init(_ source: any SavedObjects, _ selection: RestoreSelection) {
        (self.source, self.selection) = (source, selection.resolved(in: source))
    }

    /// Fits the outline to what a target has now.
    /// - Parameters:
    ///   - read: the present objects.
    ///   - releases: the records in one of `helmStores`.
    ///   - replaces: whether the saved object takes the place of this one, with its own UID.
    package mutating func fit(
        read: Reader,
        releases: (ObjectName) async throws -> [ObjectName: JSON],
        replaces: (ObjectName, JSON) async throws -> Bool = { _, _ in false }
    ) async throws {
        let dependencies: ClusterDependencies = ClusterDependencies(source, selection)
        for (name, present) in try await read(dependencies.required + dependencies.related) {
            try include(name, over: present)
        }
        var records: [ObjectName: JSON] = [:]
        for store in helmStores { records.merge(try await releases(store)) { $1 } }
        reconcileReleases(with: records)
        try await excludeSupersededJobs(read)
        try await includeFinishedPods(read, replaces)
    }

    /// Not under a Job that was recreated since and stays, which has pods of its own.
    private mutating func includeFinishedPods(
        _ read: Reader, _ replaces: (ObjectName, JSON) async throws -> Bool
    ) async throws {
        var uids: [ObjectName: String] = [:]
        selection.forEach("jobs.batch", in: source) { name, job in
            guard selection.wants(name), RestorePlanner.hasFinished(job.json, name),
                !selection.skips(job.json.encoded, name)
            else { return }
            uids[name] = job.uid
        }
        var owners: Set<String> = []
        for (name, present) in try await read(Array(uids.keys)) {
            guard let uid = uids[name] else { continue }
            if let present, Resource(present).uid != uid, try await !replaces(name, present) {
                continue
            }
            owners.insert(uid)
        }
        guard !owners.isEmpty else { return }
        var pods: Set<ObjectName> = []
        selection.forEach("pods", in: source) { name, pod in
            guard owners.contains(pod.controller?.uid ?? ""), Pod(pod).isFinished,
                pod.finalizers.isEmpty,
                !pod.isTerminating, selection.filter.includes(name)
            else { return }
            pods.insert(name)
        }
        selection.finishedPods = pods
    }

    private mutating func excludeSupersededJobs(_ read: Reader) async throws {
        var jobs: [ObjectName: [ObjectName]] = [:]
        selection.forEach("jobs.batch", in: source) { name, job in
            guard selection.wants(name), let owner = RestoreSelection.cronJob(of: job, name) else {
                return
            }
            jobs[owner, default: []].append(name)
        }
        for (owner, present) in try await read(Array(jobs.keys)) {
            // What cannot be decoded is reported where it is restored.
            let saved: JSON? = source.entry(owner).flatMap { try? JSON(parsing: $0.value) }
            let times: [Int64] = [saved, present].map {
                CronJob($0 ?? .null).status.lastScheduleTime?.seconds ?? .min
            }
            if times[0] < times[1] { selection.superseded.formUnion(jobs[owner] ?? []) }
        }
    }

    /// Adds one of `ClusterDependencies` if it is missing. One that exists is shared, and stays.
    private mutating func include(_ dependency: ObjectName, over present: JSON?) throws {
        if present == nil, !selection.filter.excludes(dependency) {
            selection.dependencies.insert(dependency)
        }
        guard Resource(present ?? .null).isTerminating,
            dependency.kind != "persistentvolumes"
        else { return }
        throw BackupError(
            description: "\(dependency) is needed, and is being deleted: restore when it is gone")
    }

    /// The kinds and namespaces in which Helm's records are restored; the names are their prefix.
    private var helmStores: [ObjectName] {
        Set(savedReleases.keys.map { HelmRelease.store(of: $0) }).sorted { $0.key < $1.key }
    }

    /// Leaves each Helm release with one deployed revision.
    /// - Parameter present: the records in `helmStores` now.
    private mutating func reconcileReleases(with present: [ObjectName: JSON]) {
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
                    !selection.skips(entry.value, name), !Self.isScheduled(entry.value, name),
                    !releases.contains(HelmRelease.release(name)), !Self.isInfrastructure(name)
                else { return }
                visit(name, entry.value)
            }
        }.names.reversed()
    }

    /// A CronJob's later runs are no mistake. They go only with it.
    private static func isScheduled(_ value: Bytes, _ name: ObjectName) -> Bool {
        name.kind == "jobs.batch"
            && (try? JSON(parsing: value)).flatMap {
                RestoreSelection.cronJob(of: Resource($0), name)
            } != nil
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
