internal import ArgumentParser
package import BackupArchive
package import BackupPlan
package import BackupRecorder
internal import BackupScheduling
package import Encryption
internal import Environment
package import EtcdClient
internal import EtcdFormats
internal import Glibc
internal import Logging
internal import NIOCore
internal import NIOPosix
package import ObjectHistory
internal import Primitives
internal import ResourceModel
internal import Storage

/// What `--from` names, at one moment: a location, a snapshot, or a snapshot of etcd.
package struct OpenedBackup: Sendable {
    package let objects: ReadOnlyStore
    package let state: DatedRevision
    package let keys: BackupKeys
    /// An object that the backup lacks is known to be newer than the moment only if it was created in
    /// this second or later. Nil where the backup is the whole store as of the moment.
    package private(set) var newSinceSeconds: Int64?
    /// Nil unless a recorder writes it.
    package let status: RecordingStatus?
    /// Nil for a single snapshot. `isOfEtcd` if its segments have kube-apiserver's keys.
    package let timeline: (history: any HistoryArchive, isOfEtcd: Bool)?

    /// Warns of gaps, and of what cannot be decoded. Blocks.
    /// - Parameter moment: nil for the newest state.
    package init(
        _ text: String, at moment: Moment?, cluster: String?, keys: BackupKeys,
        providers: ProviderKeys
    ) throws {
        do {
            try self.init(opening: text, moment, cluster, keys, providers)
        } catch {
            throw BackupError(
                description: CommandFailure(any: error).message)
        }
    }

    /// What an installed recorder has sent.
    package init(recorded: sending ObjectList, at state: DatedRevision, newSinceSeconds: Int64?) {
        (objects, self.state, keys) = (
            ReadOnlyStore(recorded, at: state.revision), state, BackupKeys()
        )
        (status, timeline) = (nil, nil)
        self.newSinceSeconds = newSinceSeconds
    }

    private init(
        opening text: String, _ moment: Moment?, _ cluster: String?, _ keys: BackupKeys,
        _ providers: ProviderKeys
    ) throws {
        self.keys = keys
        let opener: BackupOpener = BackupOpener(keys: keys)
        let isEtcd: Bool = !isBucketLocation(text) && EtcdSnapshot.isEtcd(text, disk: PosixDisk())
        guard !isEtcd, try BackupOpener.isLocation(text),
            case let store = try openBackupStore(text),
            case let all = try Timeline.all(in: store), !all.isEmpty
        else {
            guard cluster == nil else {
                throw CommandFailure(message: "\(text) has no backups of several clusters")
            }
            (objects, state) = try Self.snapshot(
                text, isEtcd: isEtcd, at: moment, opener, providers)
            (status, timeline) = (nil, nil)
            return
        }
        if case .time(let time)? = moment {
            guard time <= nowMilliseconds + 60_000 else {
                throw CommandFailure(
                    message:
                        "\(Moment.time(milliseconds: time)) is in the future: it is \(ArchiveTime.text(nowMilliseconds)) now"
                )
            }
            // A segment is written every second.
            usleep(UInt32(min(2_000, max(0, time + 2_000 - nowMilliseconds))) * 1_000)
        }
        let target: RestoreTarget =
            switch moment {
            case .time(let time)?: .time(milliseconds: time)
            case .revision(let revision)?: .revision(revision)
            case nil: .newest
            }
        let chosen: Timeline = try Timeline.choose(
            from: all, cluster: cluster, target: target, location: text)
        try store.checkKeys(keys, for: chosen.snapshots[chosen.snapshots.count - 1].text)
        let history: ArchivedHistory = try ArchivedHistory(
            location: text, cluster: chosen.cluster, keys: keys,
            log: Logger(label: "history") { _ in WarningLogHandler() }
        ) { providers.plain($0, at: $1) ?? $0 }
        let found: DatedRevision? = try MultiThreadedEventLoopGroup.singleton.any()
            .makeFutureWithTask {
                try await history.state(atOrBefore: moment ?? .revision(Revision(.max)))
            }.wait()
        let exact: Revision? = if case .revision(let wanted) = target { wanted } else { nil }
        guard let found, found.revision == exact ?? found.revision else {
            throw CommandFailure(
                message: "\(text) does not have \(moment?.description ?? "a state"). It has:"
                    + chosen.windows.map { "\n  " + $0.line(of: chosen) }.joined())
        }
        let image: any SavedObjects = Self.readable(
            try opener.image(text, at: .revision(found.revision), cluster: chosen.cluster),
            providers)
        let layout: StockLayout? = (image as? StockObjects)?.layout
        (objects, state) = (ReadOnlyStore(image, at: found.revision), found)
        timeline = (layout.map { StockHistory(history, layout: $0) } ?? history, layout != nil)
        status = try Self.statuses(in: text, keys: keys).first { $0.covers(chosen.cluster) }
        let asked: Int64 = if case .time(let time) = target { time } else { found.milliseconds }
        var doubts: [String] = status?.doubts(at: asked, now: nowMilliseconds) ?? []
        if doubts.isEmpty, asked > found.milliseconds,
            chosen.windows.dropLast().contains(where: {
                $0.last == found.revision && $0.lastMilliseconds < asked
            })
        {
            doubts = ["the backup has a gap there, so the last state before it is used"]
        }
        if status != nil || !doubts.isEmpty || asked > chosen.newestMilliseconds {
            newSinceSeconds = asked / 1_000 + (doubts.isEmpty || moment == nil ? 0 : 1)
        }
        for line in doubts + (status?.unreadableLines.map { "the recorder " + $0 } ?? []) {
            complain("Warning: " + line)
        }
    }

    /// Those of all recorders of a location.
    package static func statuses(in location: String, keys: BackupKeys) throws -> [RecordingStatus]
    {
        let store: any BackupStore = try openBackupStore(location)
        return try StatusFiles.all(in: store).compactMap { files in
            do {
                return try files.newest(in: store, keys: keys)
            } catch let error as SnapshotError {
                complain("Warning: the recording's gaps are not known: \(error)")
                return nil
            }
        }
    }

    private static func snapshot(
        _ text: String, isEtcd: Bool, at moment: Moment?, _ opener: BackupOpener,
        _ providers: ProviderKeys
    ) throws -> (ReadOnlyStore, DatedRevision) {
        if case .time? = moment {
            throw CommandFailure(
                message:
                    "\(text) is a single snapshot, which has no times: give no moment, or a revision such as r4711"
            )
        }
        let local: LocalSnapshot =
            try isEtcd
            ? LocalSnapshot(path: text, disk: PosixDisk()).convertedFromEtcd()
            : opener.snapshot(text)
        var image: BackupImage = try opener.image(of: local)
        var state: DatedRevision = DatedRevision(
            image.revision,
            milliseconds: local.milliseconds ?? PosixDisk.writtenSeconds(of: text).map {
                $0 * 1_000
            } ?? nowMilliseconds)
        if case .revision(let revision)? = moment {
            try image.show(revision)
            state.revision = revision
        }
        return (ReadOnlyStore(readable(image, providers), at: state.revision), state)
    }

    private static func readable(_ image: BackupImage, _ providers: ProviderKeys)
        -> any SavedObjects
    {
        let objects: any SavedObjects = image.readableObjects(providers)
        let secret: Bytes =
            objects.page(
                .prefix(ObjectName(kind: "secrets", name: "").key), limit: 1, keysOnly: false
            ).first?.value ?? []
        if !(objects is StockObjects), let obstacle = EncryptedValue.obstacle(to: secret) {
            complain("Warning: not decoded: secrets: \(obstacle)")
        }
        return objects
    }

    /// How a recorder reaches etcd: by etcdctl's flags and variables.
    package static func etcd(flags: [String]) throws -> RemoteSettings {
        do {
            return try ConnectionOptions.parse(flags).settings(processEnvironment)
        } catch {
            throw BackupError(description: CommandFailure(any: error).message)
        }
    }
}

/// Shows a library's log as a command's warnings.
private struct WarningLogHandler: LogHandler {
    var logLevel: Logger.Level = .warning
    var metadata: Logger.Metadata = [:]

    subscript(metadataKey key: String) -> Logger.Metadata.Value? {
        get { metadata[key] }
        set { metadata[key] = newValue }
    }

    func log(event: LogEvent) {
        complain("Warning: \(event.message)" + (event.metadata?["reason"].map { ": \($0)" } ?? ""))
    }
}
