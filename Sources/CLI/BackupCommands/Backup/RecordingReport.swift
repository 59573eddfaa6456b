internal import BackupArchive
internal import BackupCatalog
internal import BackupRecorder
internal import BackupRestore
internal import BackupVolumes
internal import CommandSupport
internal import Encryption
internal import HostSystem
internal import Messages
internal import ResourceModel
internal import StoreCommands
internal import VolumeProtocol

/// `keelson backup status --from`.
enum RecordingReport {
    private static func line(_ claim: KeelsonV1.ClaimStatus) -> String {
        let method: String = BackupMethod(rawValue: claim.method ?? "")?.text ?? ""
        return "Claim \(claim.namespace)/\(claim.name): "
            + (ClaimVolume.age(claim).map { "backup \($0), \(method)" } ?? "no backup")
    }

    /// For the location of a Keelson cluster: what its newest backup holds.
    private static func showNewest(
        in location: String, cluster: String?, keys: BackupKeys, asJSON: Bool
    ) throws {
        let store: any BackupStore = try openBackupStore(location)
        guard
            var newest = try Catalog(store, cluster: cluster, keys: keys).list().items.first,
            let snapshot = SnapshotName(newest.file)
        else {
            throw CommandFailure(
                "\(location) has no recording and no backups: see keelson backup run")
        }
        newest.record = try BackupRecords(store, keys: keys).record(of: snapshot)
        if asJSON {
            let document: JSON = [
                "items": [newest.json], "problems": .array(newest.gaps.map(JSON.string)),
            ]
            Standard.write(try ObjectOutput("json").checkedText(of: document, nil))
        } else {
            Standard.say(newest.contents().map { PlainText.line($0) })
        }
        if !newest.gaps.isEmpty { throw CommandFailure.told }
    }

    static func show(_ location: String, cluster: String?, keys: BackupKeys, asJSON: Bool) throws {
        let now: Int64 = HostClock.now() / 1_000_000
        let timelines: [Timeline] = try Timeline.all(in: try openBackupStore(location))
        let statuses: [RecordingStatus] = try OpenedBackup.statuses(in: location, keys: keys)
            .filter { $0.covers(cluster ?? $0.cluster) }
        guard !statuses.isEmpty else {
            return try showNewest(in: location, cluster: cluster, keys: keys, asJSON: asJSON)
        }
        var (items, problems): ([JSON], [String]) = ([], [])
        for status in statuses {
            let timeline: Timeline? = timelines.first { $0.cluster == status.cluster }
            let own: [String] =
                (timeline == nil ? ["the recording has no snapshot"] : [])
                + status.problems(now: now)
            var item: JSON = status.json
            item["oldestTime"] = timeline.map { .string(ArchiveTime.text($0.oldestMilliseconds)) }
            // Only a recorder that was installed has them, and opening its objects takes a while.
            let claims: [KeelsonV1.ClaimStatus] =
                timeline == nil || !status.backsUpVolumes
                ? []
                : try SavedVolumes.rows(
                    of: OpenedBackup(
                        location, at: nil, cluster: status.cluster, keys: keys,
                        providers: ProviderKeys()
                    ).objects)
            if status.backsUpVolumes { item["claims"] = .array(claims.map(\.json)) }
            problems += ClaimVolume.problems(in: claims)
            items.append(item)
            problems += own
            guard !asJSON else { continue }
            let mode: String =
                !status.isContinuous
                ? "single backups" : status.isRunning(now: now) ? "running" : "stopped"
            // The first snapshot is dated just after the watches have opened.
            let end: String? = item["completeTime"].stringValue.map {
                max($0, item["oldestTime"].stringValue ?? "")
            }
            let lines: [String] = [
                "Recording \(status.cluster) of \(status.source): \(mode)",
                "  From \(item["oldestTime"].stringValue ?? "<none>") to \(end ?? "<none>")",
                "  Last snapshot \(item["snapshotTime"].stringValue ?? "<none>")",
            ]
            let earlier: [String] = timelines.filter {
                status.covers($0.cluster) && $0.cluster != status.cluster
            }.map { "Earlier timeline " + $0.summary }
            let details: [String] =
                earlier + claims.map(line) + status.omissionLines
                + status.gaps.lines
            Standard.say((lines + details.map { "  " + $0 }).map { PlainText.line($0) })
        }
        if asJSON {
            let document: JSON = [
                "items": .array(items), "problems": .array(problems.map(JSON.string)),
            ]
            Standard.write(try ObjectOutput("json").checkedText(of: document, nil))
        } else {
            Standard.say([
                "",
                "Not covered: \(statuses.allSatisfy(\.backsUpVolumes) ? "" : "volume contents, ")container images, and the recording's key.",
            ])
            Standard.say(
                problems.isEmpty
                    ? []
                    : [
                        "",
                        Colour.red(
                            problems.count == 1 ? "1 problem" : "\(problems.count) problems"),
                    ])
            Standard.say(problems.map { "  " + PlainText.line($0) })
        }
        if !problems.isEmpty { throw CommandFailure.told }
    }
}
