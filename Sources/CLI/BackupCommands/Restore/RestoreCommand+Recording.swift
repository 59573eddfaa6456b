internal import ArgumentParser
internal import BackupArchive
internal import BackupPlan
internal import BackupRecorder
internal import BackupVolumes
internal import ClusterAccess
internal import CommandSupport
internal import FoundationEssentials
internal import HostSystem
internal import Messages
internal import ObjectHistory
internal import Primitives
internal import ResourceModel
internal import StoreCommands
internal import StoreModel

/// The objects that an installed recorder has, and the volumes of a restore through an API.
extension RestoreCommand {
    /// Nil if the cluster has no recorder.
    func recorded(at moment: Moment, _ selection: RestoreSelection, _ session: Session) throws
        -> OpenedBackup?
    {
        guard try session.recorder() != nil else { return nil }
        let found: KeelsonV1.RecordedObjects = try ClaimVolume.plainly {
            try session.client.call(
                "POST", RecorderLink.route + "/objects",
                KeelsonV1.RecordedObjectsRequest(
                    at: moment.description, namespace: selection.namespace
                ).json)
        }
        for warning in found.warnings {
            Standard.complain(PlainText.line("Warning: " + warning))
        }
        if !found.isComplete {
            Standard.complain("Only the objects that this user may list are restored.")
        }
        let entries: [KeyValue] = found.items.map {
            KeyValue(
                key: Bytes(($0[0].stringValue ?? "").utf8),
                value: Bytes(($0[1].stringValue ?? "").utf8), createRevision: .zero,
                modRevision: .zero, version: 1, lease: .zero)
        }
        return OpenedBackup(
            recorded: ObjectList(entries),
            at: DatedRevision(
                Revision(found.revision),
                milliseconds: found.milliseconds),
            newSinceSeconds: found.newSinceSeconds)
    }

    /// Has the restore fill its claims; nil for a backup that can have no volumes.
    func addVolumes(
        to restore: SavedRestore, of opened: OpenedBackup, at moment: Moment?,
        named: KeelsonV1.Snapshot?, _ session: Session
    ) throws -> SavedClaims? {
        guard backup.from == nil || opened.timeline != nil else {
            guard overwriteVolumes else { return nil }
            throw CommandFailure(
                "a single snapshot has no volume contents, so --overwrite-volumes cannot be used with it"
            )
        }
        let claims = SavedClaims(
            restore.source, isCopy: restore.selection.isCopy, overwrites: overwriteVolumes)
        claims.goal.named = named
        claims.goal.seconds = (named.flatMap { Moment($0.time) } ?? moment).map {
            if case .time(let time) = $0 { time / 1_000 } else { opened.state.milliseconds / 1_000 }
        }
        // A server of the target may read the directory too.
        let location: SavedVolumes? = try backup.from.map {
            try SavedVolumes(
                beside: opened.objects, in: isBucketLocation($0) ? $0 : URL(filePath: $0).path,
                keys: opened.keys)
        }
        let saved = RecorderInstallation(
            try opened.objects.entry(RecorderInstallation.deployment).map {
                try JSON(parsing: $0.value)
            })
        // With --from, the target's recorder only names the image, and may be down.
        let installed = RecorderImage(
            location == nil ? try session.recorder() : try? session.recorder())
        claims.expectsBackups = location == nil ? installed != nil : saved?.backsUpVolumes == true
        if let location, try session.isKeelson() {
            restore.destination.filler = ClaimImporter(claims, from: location, session)
            return claims
        }
        var chosen: RecorderImage =
            installed ?? saved?.image ?? RecorderImage()
        chosen.name = image ?? chosen.name
        restore.destination.filler = ClaimFiller(
            claims,
            ClaimFiller.Settings(
                source: location.map(VolumeSource.location) ?? .recorder,
                endpoint: session.client.endpoint, image: chosen, allowsDataLoss: allowDataLoss,
                timeout: try ShortDuration.parse(timeout, flag: "timeout"), isQuiet: output != nil))
        return claims
    }
}

extension Session {
    /// What the recorder of a stock Kubernetes says of itself; nil if there is none.
    func recorder() throws -> KeelsonV1.Recorder? {
        try client.detour?(ClusterClient.Request("GET", RecorderLink.route), client).map {
            try KeelsonV1.Recorder(JSON(parsing: $0))
        }
    }
}
