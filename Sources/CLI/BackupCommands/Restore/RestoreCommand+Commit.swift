internal import APIClient
internal import ClusterAccess
internal import CommandSupport
internal import HostSystem
internal import Messages
internal import Objects
internal import ResourceModel
internal import Sync
internal import SyncPlanning
internal import VolumeProtocol

extension RestoreCommand {
    /// The set's controller and the server that dates a volume's backup may run on different machines.
    private static let clockSkewSeconds: Int64 = 60

    /// Restores what a failed commit has changed, with the data that it may have touched, and has its set roll back.
    /// - Returns: false if the backup is not that of a commit which is enforced and not Ready.
    func takeBackCommit(_ name: String, _ session: Session) throws -> Bool {
        guard !session.namespaceIsGiven else { return false }
        let found: DataRollback?
        do {
            found = try session.withClient { try await DataRollback(backup: name, $0) }
        } catch let failure as SyncFailure {
            throw CommandFailure(PlainText.line(failure.description))
        }
        guard let rollback = found else { return false }
        let set: ManifestSet = rollback.set
        let client = ObjectClient(
            ClusterTransport(session.client.endpoint), manager: Session.syncManager)
        for id in rollback.additions where output == nil {
            Standard.say(PlainText.line("stop   \(id), which the commit has added"))
        }
        var objects: [String: [String]] = rollback.objects
        let saved: [KeelsonV1.RecordedClaim] =
            try session.backups(.init(show: name)).items.first?.record?.claims ?? []
        for id in rollback.claims {
            let entry: KeelsonV1.RecordedClaim? = saved.first {
                ($0.namespace, $0.name) == (id.namespace, id.name)
            }
            // A backup from before the commit was accepted would take back more than the commit.
            let seconds: Int64? = entry?.backup.flatMap { VolumeBackup(name: $0) }?.seconds
            if saved.isEmpty
                || seconds ?? .min >= set.status.trialStartSeconds - Self.clockSkewSeconds
            {
                objects[id.namespace, default: []].append("persistentvolumeclaims/" + id.name)
                if output == nil { Standard.say(PlainText.line("data   " + rollback.describe(id))) }
            } else {
                Standard.complain(
                    PlainText.line(
                        "Warning: \(rollback.describe(id)) keeps its present data, because it was not backed up before the commit"
                    ))
            }
        }
        for id in rollback.newerClaims {
            Standard.complain(
                PlainText.line(
                    "Warning: \(rollback.describe(id)) keeps its present data, because it is newer than the commit"
                ))
        }
        for (namespace, names) in objects.sorted(by: { $0.key < $1.key }) {
            var command: RestoreCommand = self
            (command.objects, command.overwriteVolumes, command.suspendSync) = (names, true, true)
            command.cluster.namespace = namespace
            let inner: Session = try command.cluster.session()
            try command.run(inner, resuming: set.name) {
                // With only the data to restore, nothing else has suspended the set.
                _ = try await client.patch(
                    .init(ManifestSet.groupVersionKind, name: set.name), ["spec": ["suspend": true]]
                )
                try await rollback.stopAdditions(client)
            }
            guard inner.failureCount == 0 else {
                throw CommandFailure(
                    "manifestset/\(set.name) stays suspended. Correct the cause, and run the command again"
                )
            }
        }
        guard dryRun == .none else { return true }
        try session.suspendManifestSet(set.name)
        guard set.status.lastReady != 0 else {
            Standard.say("manifestset/\(set.name) has no earlier commit, so it stays suspended")
            return true
        }
        var patch = Resource(["spec": ["suspend": .null]])
        patch.metadata.annotations[ManifestSet.triggerAnnotation] =
            ManifestSet.restoredPrefix + name
        _ = try session.patch(
            session.manifestSet(set.name), patch.json, type: .merge, manager: Session.syncManager)
        let after: ManifestSet = try session.awaitObservation(of: set.name, timeout: .seconds(600))
        guard
            after.status.currentRevision?.backup != name
                || after.status.currentRevision?.state == .ready
        else {
            throw CommandFailure(
                PlainText.line(
                    "manifestset/\(set.name) has not gone back: "
                        + (after.status.conditions.first?.message ?? "")))
        }
        if output == nil {
            Standard.say(
                "manifestset/\(set.name) is resumed at commit \(after.status.commit.prefix(8)), and applies the next one"
            )
        }
        return true
    }
}
