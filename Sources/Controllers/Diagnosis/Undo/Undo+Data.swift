internal import Objects
internal import ResourceModel

/// The claims that an undo leaves as they are, although it starts an earlier program on them.
package struct KeptData: Sendable {
    package let claims: [ObjectID]
    /// When the earlier program last ran.
    package let seconds: Int64
    /// Takes back the data too.
    let command: String
    /// The time of each claim's last backup before then, which the caller looks up.
    package var backups: [ObjectID: String] = [:]

    var note: String {
        let start: String = "The data of \(Undo.names(claims)) stays as it is."
        guard backups.count == claims.count, let time = backups.values.min() else {
            let lacking: String = Undo.names(claims.filter { backups[$0] == nil })
            return start + " No backup of \(lacking) from before the change was found."
        }
        return start
            + " The backup of \(time) goes with the older program; to restore both, run: \(command)"
    }
}

/// What an undo does about data.
extension Undo {
    /// How the commits of a ManifestSet go back.
    enum SetUndo {
        /// Its objects may go back like any others.
        case objectsAlone
        case withData(commands: [String], note: String)
        case refused(note: String)
    }

    /// The field manager with which sets write.
    private static let setManager: String = "keelson-sync"

    static func names(_ ids: [ObjectID]) -> String {
        ids.prefix(3).map(\.shortName).joined(separator: ", ")
            + (ids.count > 3 ? " and \(ids.count - 3) more" : "")
    }

    /// - Parameters:
    ///   - steps: the changes of that set's objects.
    ///   - writes: since the good state, the latest first.
    func undo(
        ofSet name: String, _ steps: [PrecedingChange], _ writes: [HistoricWrite],
        _ good: PastState, _ now: PastState, _ flags: Flags
    ) -> SetUndo {
        let objects: [ObjectID] = steps.map(\.object).sorted()
        // A deletion has no manager.
        let first: HistoricWrite? = writes.last {
            objects.contains($0.object) && ($0.manager ?? Self.setManager) == Self.setManager
        }
        guard let first else { return .objectsAlone }
        let claims: [ObjectID] = dataClaims(good, now)
        let isProgram: Bool = changesProgram(steps, good)
        guard let found = present.lists["ManifestSet"]?.first(where: { $0.name == name }) else {
            return isProgram && !claims.isEmpty
                ? .refused(
                    note:
                        "The commit may have changed data. An administrator finds its undo with: keelson sync show \(name.shellQuoted)"
                ) : .objectsAlone
        }
        let set = SyncV1alpha1.ManifestSet(found.json)
        let commits: [SyncV1alpha1.Revision] = Self.revisions(of: set, since: first.seconds)
        let obstacle: String? = commits.compactMap { $0.dataObstacle(under: set.spec.rollback) }
            .first
        let current: SyncV1alpha1.Revision? = commits.first { $0.number == set.status.current }
        let hasFailed: Bool = current?.phase == "Failed"
        if let current, current.phase != "Ready", let command = current.restoreCommand,
            hasFailed || isProgram && mayHaveWritten(current, of: set, steps, now)
        {
            return .withData(
                commands: [command],
                note:
                    "The undo also replaces the data of manifestset/\(name) with its backup from before commit \(current.commit.prefix(8)). Later writes are lost."
            )
        }
        guard isProgram, obstacle != nil || hasFailed && !claims.isEmpty else {
            return .objectsAlone
        }
        let reason: String = obstacle ?? "its commit has failed beside data"
        guard let backup = commits.last?.backup, !backup.isEmpty, !claims.isEmpty,
            isConfined(set), objects.allSatisfy({ $0.namespace == namespace })
        else {
            return .refused(
                note:
                    "The program of manifestset/\(name) does not go back alone, since \(reason). Push a fix."
            )
        }
        let restored: [ObjectID] = steps.filter { $0.action != .created }.map(\.object).sorted()
        return .withData(
            commands: [
                "sync suspend " + name.shellQuoted,
                Self.restoreWithData(restored, claims, to: backup, flags),
            ],
            note:
                "The undo also replaces the data of \(Self.names(claims)) with the backup \(backup), since \(reason). Later writes are lost."
        )
    }

    /// Nil unless the steps start an earlier program beside data.
    func keptData(by steps: [PrecedingChange], _ good: PastState, _ now: PastState, _ flags: Flags)
        -> KeptData?
    {
        let claims: [ObjectID] = dataClaims(good, now)
        guard !claims.isEmpty, changesProgram(steps, good) else { return nil }
        let restored: [ObjectID] = steps.filter {
            $0.action != .created && $0.object.namespace == namespace
        }.map(\.object).sorted()
        let suspends: Bool = steps.contains { $0.manifestSet != nil }
        let command: String =
            Self.restoreWithData(restored, claims, to: "r\(good.revision)", flags)
            + (suspends ? " --suspend-sync" : "")
        return KeptData(
            claims: claims, seconds: good.time.seconds, command: flags.line(of: [command]))
    }

    /// The revisions that have made a write at that time, or a later one. The newest is first.
    private static func revisions(of set: SyncV1alpha1.ManifestSet, since seconds: Int64)
        -> [SyncV1alpha1.Revision]
    {
        let written: [SyncV1alpha1.Revision] = set.status.history.filter { $0.phase != "Invalid" }
        let oldest: SyncV1alpha1.Revision? = written.first {
            (Timestamp.seconds($0.time) ?? 0) <= seconds
        }
        return written.filter { $0.number >= (oldest?.number ?? 0) && $0.phase != "RolledBack" }
    }

    /// The set notes a new pod only every few seconds.
    private func mayHaveWritten(
        _ revision: SyncV1alpha1.Revision, of set: SyncV1alpha1.ManifestSet,
        _ steps: [PrecedingChange], _ now: PastState
    ) -> Bool {
        guard revision.dataObstacle(under: set.spec.rollback) == nil else { return true }
        guard set.spec.rollback != "Always", let start = Timestamp.seconds(revision.time) else {
            return false
        }
        return steps.compactMap { now.objects[$0.object] }.flatMap(now.pods).contains { pod in
            pod.creation.seconds >= start
                && (pod.status.initContainerStatuses + pod.status.containerStatuses).contains {
                    $0.state.waiting == nil || $0.lastState.terminated != nil
                }
        }
    }

    /// Whether all of a set's data is in the finding's namespace.
    private func isConfined(_ set: SyncV1alpha1.ManifestSet) -> Bool {
        let declared: String = set.annotation("applyset.kubernetes.io/additional-namespaces") ?? ""
        return (declared.split(separator: ",").map(String.init) + set.spec.dataNamespaces)
            .allSatisfy { $0 == namespace }
    }

    /// Any program may reach a database over the network, so it does not matter which pod mounts a claim.
    private func dataClaims(_ good: PastState, _ now: PastState) -> [ObjectID] {
        now.objects.filter { id, claim in
            id.kind == "PersistentVolumeClaim" && id.namespace == namespace
                && good.objects[id] != nil && claim.controller?.kind?.kind != "Pod"
                && PersistentVolumeClaim(claim.json).status.phase == "Bound"
        }.keys.sorted()
    }

    /// Whether a workload gets an earlier template, or earlier configuration.
    private func changesProgram(_ steps: [PrecedingChange], _ good: PastState) -> Bool {
        let used: [ObjectID] = good.objects.filter { Workload.kinds.contains($0.key.kind) }
            .flatMap { Workload.template(of: $0.value).spec.references(in: $0.key.namespace) }
            .map(\.object)
        return steps.contains { step in
            guard Workload.kinds.contains(step.object.kind) else {
                return step.action == .changed && used.contains(step.object)
            }
            return step.action == .deleted || step.fields.contains { $0.path.contains("template") }
        }
    }

    private static func restoreWithData(
        _ objects: [ObjectID], _ claims: [ObjectID], to moment: String, _ flags: Flags
    ) -> String {
        let names: [String] = (objects + claims.filter { !objects.contains($0) })
            .map(\.shortName.shellQuoted)
        let options: [String] = ["--to", moment, "--overwrite-volumes"] + flags.restore
        return "restore \(names.joined(separator: " "))\(claims[0].namespaceFlag) "
            + options.map(\.shellQuoted).joined(separator: " ")
    }
}
