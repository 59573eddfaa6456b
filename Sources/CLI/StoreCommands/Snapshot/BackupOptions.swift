package import ArgumentParser
internal import BackupArchive
internal import BackupCatalog
internal import BackupPlan
internal import BackupVolumes
package import Encryption
internal import Environment
internal import HostSystem
internal import Messages
internal import NIOCore
internal import Primitives
internal import Storage

struct KeyOptions: ParsableArguments, Sendable {
    @Option(help: ArgumentHelp("File with the encryption key.", valueName: "file"))
    var encryptionKeyFile: String?

    mutating func validate() { encryptionKeyFile = encryptionKeyFile ?? BackupEnvironment.keyFile }

    /// Read it once: the file may be a pipe.
    func keys() throws -> BackupKeys { try BackupKeys(file: encryptionKeyFile) }
}

/// For the commands that read the objects of a backup.
package struct ProviderOptions: ParsableArguments, Sendable {
    @Option(help: ArgumentHelp("The API server's EncryptionConfiguration.", valueName: "file"))
    package var encryptionProviderConfig: String?

    package init() {}

    package func keys() throws -> ProviderKeys {
        guard let path = encryptionProviderConfig else { return ProviderKeys() }
        do {
            return try ProviderKeys(parsing: try StandardStream.readAll(path: path))
        } catch {
            throw BackupError(description: "--encryption-provider-config \(path): \(error)")
        }
    }
}

struct ClusterChoice: ParsableArguments, Sendable {
    @Option(
        help: ArgumentHelp(
            "ID of the cluster, if the location has backups of several.", valueName: "id"))
    var fromCluster: String?
    @Option(help: .hidden) var cluster: String?

    var id: String? { fromCluster ?? cluster }

    func validate() throws {
        guard fromCluster == nil || cluster == nil else {
            throw ValidationError("give --from-cluster or --cluster, not both")
        }
    }
}

/// The flags of every command that reads a backup location.
struct LocationOptions: ParsableArguments, Sendable {
    @OptionGroup var choice: ClusterChoice
    @OptionGroup var key: KeyOptions

    var cluster: String? { choice.id }

    /// The clusters that are meant; an error if one is named and not there.
    func timelines(in store: any BackupStore) throws -> [Timeline] {
        let all: [Timeline] = try Timeline.all(in: store)
        guard cluster != nil else { return all }
        return [
            try Timeline.choose(
                from: all, cluster: cluster, target: .newest, location: store.path(of: ""))
        ]
    }

    func wants(_ file: String) -> Bool { cluster == nil || SnapshotName(file)?.cluster == cluster }

    /// For commands that need no key: one that is given must open the newest snapshots.
    func checkKey(_ timelines: [Timeline], in store: any BackupStore) throws {
        let keys: BackupKeys = try key.keys()
        guard !keys.isEmpty else { return }
        for name in timelines.compactMap(\.snapshots.last?.text) {
            do {
                try store.checkKeys(keys, for: name)
            } catch {
                complain("Warning: \(CommandFailure(any: error).message)")
            }
        }
    }
}

/// Which moment of a backup location a command means.
struct MomentOptions: ParsableArguments, Sendable {
    @Option(
        help: ArgumentHelp(
            "An RFC 3339 time, an age such as 10m, a revision such as r4711, or the name of a backup.",
            valueName: "moment"))
    var to: String?
    @Option(name: .customLong("to-revision"), help: .hidden) var revision: Int64?
    @Option(name: .customLong("to-time"), help: .hidden) var time: String?
    @OptionGroup var choice: ClusterChoice

    var cluster: String? { choice.id }
    var toRevision: Int64? {
        to.flatMap { $0.hasPrefix("r") ? Int64($0.dropFirst()) : nil } ?? revision
    }
    var toTime: String? { toRevision == nil ? to ?? time : nil }

    func target() throws -> RestoreTarget {
        guard [to != nil, revision != nil, time != nil].count(where: \.self) <= 1 else {
            throw CommandFailure.badArguments("give a revision or a time, not both")
        }
        if let to, NamedBackup.isValid(to) { return .named(to) }
        if let toTime {
            let flag: String = to == nil ? "--to-time" : "--to"
            let time: Int64 = try pastTime(toTime, flag: flag)
            // Most likely a local time written as UTC; it would restore the newest state.
            guard time <= nowMilliseconds + 60_000 else {
                throw CommandFailure.badArguments(
                    "\(flag) \(toTime) is in the future: it is "
                        + "\(ArchiveTime.text(nowMilliseconds)) now")
            }
            return .time(milliseconds: time)
        }
        guard let toRevision else { return .newest }
        guard toRevision >= 1 else {
            throw CommandFailure.badArguments("the revision must be 1 or more")
        }
        return .revision(Revision(toRevision))
    }
}

/// Seconds of `30d`, or of a Go duration of at least a second.
func ageSeconds(_ text: String) -> Int64? {
    if text.hasSuffix("d") {
        guard let days = Int64(text.dropLast()), 1...100_000 ~= days else { return nil }
        return days * 86_400
    }
    return GoDuration.parse(text).map { $0.nanoseconds / 1_000_000_000 }.flatMap {
        $0 > 0 ? $0 : nil
    }
}

/// Milliseconds since 1970 of an RFC 3339 time, or of an age.
func pastTime(_ text: String, flag: String) throws -> Int64 {
    if let time = ArchiveTime.milliseconds(text) { return time }
    guard let age = ageSeconds(text) else {
        throw CommandFailure.badArguments(
            "invalid \(flag) \"\(text)\": expected a time such as 2026-01-31T12:00:00Z, or an age"
                + " such as 10m")
    }
    return nowMilliseconds - age * 1_000
}

var nowMilliseconds: Int64 { HostClock.unixMilliseconds }

/// Turns what a user names (a file, an object, a directory or a bucket prefix) into a snapshot that
/// can be read.
struct BackupOpener {
    var keys: BackupKeys
    /// The exit code if the disk fails later.
    var faultCode: Int32 = 1
    /// Whether the snapshot will only be read from start to end.
    var isOnePass: Bool = false

    /// Whether the text names a directory or a prefix, not one file.
    static func isLocation(_ text: String) throws -> Bool {
        guard isBucketLocation(text) else {
            return !text.isEmpty && PosixDisk().exists(text + "/.")
        }
        let (store, name): (any BackupStore, String) = try openBackupFile(text)
        guard !name.isEmpty, !name.hasSuffix("/") else { return true }
        // Some services show a prefix as an empty object.
        return try store.size(of: name) ?? 0 == 0
    }

    func image(
        _ text: String, at target: RestoreTarget = .newest, cluster: String? = nil
    ) throws -> BackupImage {
        try image(of: try snapshot(text, at: target, cluster: cluster))
    }

    func image(of local: LocalSnapshot) throws -> BackupImage {
        try BackupImage(
            path: local.path, disk: local.disk, ending: .any, onFault: endOnFault(faultCode))
    }

    func snapshot(
        _ text: String, at target: RestoreTarget = .newest, cluster: String? = nil
    ) throws -> LocalSnapshot {
        var local: LocalSnapshot
        if try Self.isLocation(text) {
            local = try rebuild(text, target, cluster)
        } else {
            let (store, name): (any BackupStore, String) = try openBackupFile(text)
            guard try (target == .newest && cluster == nil) || store.size(of: name) == nil else {
                throw CommandFailure.badArguments(
                    "\(text) is a single snapshot: --to and --from-cluster need a"
                        + " backup directory or bucket prefix")
            }
            local = try fetch(name, store).gunzipped().convertedFromEtcd()
            local.milliseconds =
                BytePath(name).segments.last.flatMap(SnapshotName.init)?.milliseconds
        }
        if !keys.isEmpty, !local.wasEncrypted {
            complain("Warning: \(local.path) is not encrypted, so the key does not authenticate it")
        }
        return local
    }

    private func rebuild(
        _ location: String, _ target: RestoreTarget, _ cluster: String?
    ) throws -> LocalSnapshot {
        let store: any BackupStore = try openBackupStore(location)
        if case .named(let name) = target {
            let named: KeelsonV1.Snapshot = try Catalog(store, cluster: cluster, keys: keys)
                .named(name).only(name)
            for gap in named.gaps { complain("Warning: the backup \(name) lacks the \(gap)") }
            for warning in named.warnings { complain("Warning: the backup \(name) \(warning)") }
            if isOnePass, let record = named.record {
                // A volume without its directory would get an older backup.
                let isPartial: Bool = record.claims.contains { !$0.isExempt && $0.missing != nil }
                let loss: String? =
                    isPartial
                    ? "the backup \(name) is partial"
                    : try VolumeCheck(location: location, keys: keys)
                        .losses(of: BackupContents(record, name: name)).first
                if let cause = loss {
                    throw CommandFailure(
                        message:
                            "\(cause). For its objects, with the nearest data that there is, give --to r\(named.revision)"
                    )
                }
            }
            var local: LocalSnapshot = try rebuild(
                location, .revision(Revision(named.revision)), named.cluster)
            local.milliseconds = ArchiveTime.milliseconds(named.time)
            return local
        }
        let all: [Timeline] = try Timeline.all(in: store)
        if target == .newest, cluster == nil,
            let name = try newestSaved(in: store, after: all.last?.newestMilliseconds)
        {
            complain("using \(store.path(of: name))")
            return try fetch(name, store)
        }
        guard !all.isEmpty else {
            let kind: String = target == .newest && cluster == nil ? "" : "scheduled "
            throw CommandFailure(message: "no \(kind)backups found in \(location)")
        }
        let timeline: Timeline = try Timeline.choose(
            from: all, cluster: cluster, target: target, location: location)
        var restorer: PointInTime = PointInTime(
            store, timeline, keys: keys, onFault: endOnFault(faultCode))
        let lines: [ProgressLine] = [
            ProgressLine("reading the snapshot"), ProgressLine("segments", countsBytes: false),
        ]
        restorer.onProgress = { lines[$0 == "segments" ? 1 : 0].show(($1, $2)) }
        var result: PointInTime.Result
        do {
            defer { lines[0].end() }
            result = try restorer.rebuild(target)
        }
        for warning in result.warnings { complain("Warning: \(warning)") }
        complain(
            "using revision \(result.revision) of \(ArchiveTime.text(result.milliseconds)): "
                + "\(result.base.text) and \(counted(result.segmentCount, "segment"))")
        result.snapshot.cluster = timeline.cluster
        if target != .newest { result.snapshot.milliseconds = result.milliseconds }
        result.snapshot.revisionsAhead =
            (all.map(\.newestRevision).max() ?? result.revision).rawValue - result.revision.rawValue
        return result.snapshot
    }

    /// The newest snapshot whose name does not describe it, if it is newer than all that do: one
    /// from `snapshot save`, or from the first release.
    private func newestSaved(in store: any BackupStore, after newest: Int64?) throws -> String? {
        let folder: BackupFolder = BackupFolder(store, onFault: endOnFault(faultCode))
        return try folder.entries { file in
            SnapshotName(file.name) == nil && file.writtenSeconds * 1_000 > newest ?? .min
        }.first(where: \.isGood)?.name
    }

    private func fetch(_ name: String, _ store: any BackupStore) throws -> LocalSnapshot {
        let isRemote: Bool = store.localDisk == nil
        let size: Int = isRemote ? try store.size(of: name) ?? 0 : 0
        let progress: ProgressLine = ProgressLine("downloading \(store.path(of: name))")
        defer { if isRemote { progress.end() } }
        let show: (Int) -> Void = { progress.show(($0, size)) }
        return isOnePass
            ? try store.fetchForOnePass(name, keys: keys, onProgress: show)
            : try store.fetch(name, keys: keys, onProgress: show)
    }
}

extension BackupImage {
    /// Its objects, also if kube-apiserver has stored them. Warns of what cannot be decoded.
    func readableObjects(_ providers: ProviderKeys) -> any SavedObjects {
        let decrypted: DecryptedObjects = DecryptedObjects(self, keys: providers)
        guard let stock = StockObjects(decrypted) else { return decrypted }
        for problem in stock.problems() { complain("Warning: not decoded: \(problem)") }
        return stock
    }
}

func counted(_ count: Int, _ noun: String) -> String {
    "\(count) \(noun)\(count == 1 ? "" : "s")"
}
