internal import BackupArchive
internal import BackupCatalog
internal import BackupScheduling
internal import Certificates
internal import ClusterHost
internal import FoundationEssentials
internal import HostNetwork
internal import HostSystem
internal import KeelsonObjectModel
internal import Messages
internal import ObjectStorage
internal import Primitives
internal import ResourceModel
internal import ServiceModel

/// The directory `recovery` of a data directory, from which the server takes the flags and files of a recovery
/// file (docs/internals/formats/backup-archive.md).
struct RecoveredDirectory {
    private let dataDirectory: String

    init(_ dataDirectory: String) { self.dataDirectory = dataDirectory }

    private var path: String { StoredV1.RecoveredFlags.directory(in: dataDirectory) }
    private var restorePath: String { path + "/" + StoredV1.RecoveredFlags.once }
    /// Holds the files of an earlier recovery until this one has succeeded.
    private var formerPath: String { path + ".before" }
    private var keyPath: String { StoredV1.RecoveredFlags.keyFile(in: dataDirectory) }
    private var markerPath: String { dataDirectory + "/member/restored.json" }
    private var lossPath: String { path + "/loss.txt" }

    var isRecovered: Bool { HostFiles.status(path + "/" + StoredV1.RecoveredFlags.lasting) != nil }
    /// What the location said of the restored moment.
    var losses: [String] {
        (HostFiles.text(lossPath) ?? "").split(separator: "\n").map(String.init)
    }

    func flags() throws -> [String] {
        try StoredV1.RecoveredFlags(StoredV1.RecoveredFlags.lasting, in: dataDirectory).flags
    }

    /// Takes back `prepare`, so that the next start is as it would have been.
    func abandon() throws {
        try HostFiles.removeTree(path)
        if HostFiles.isFolder(formerPath) { try HostFiles.rename(formerPath, to: path) }
    }

    /// Whether the server has replaced its store since `prepare`.
    var hasRestoredStore: Bool { HostFiles.status(markerPath) != nil }

    /// Whether the store is a copy for a rehearsal. A server does not start with a marker that cannot be read.
    var isRehearsal: Bool {
        let marker: JSON? = HostFiles.text(markerPath).flatMap {
            try? JSON(parsing: Bytes($0.utf8))
        }
        return StoredV1.RestoreMarker(marker ?? .null).isRehearsal
    }

    /// Checks that the location opens with the file's keys, and only then writes what the server needs.
    func prepare(
        _ recovery: RecoveryFile, location given: String, to moment: String?,
        cluster chosen: String?,
        flags: [String], isRehearsal: Bool, defaultBackups: String
    ) throws {
        try HostFiles.removeTree(formerPath)
        if HostFiles.isFolder(path) { try HostFiles.rename(path, to: formerPath) }
        let location: String =
            isBucketLocation(given) ? given : URL(filePath: given).standardizedFileURL.path
        guard isBucketLocation(location) || HostFiles.isFolder(location) else {
            throw LifecycleError(
                "the backups were in \(location), which this machine does not have. Copy that directory here, or give --from with its copy"
            )
        }
        var files: [(path: String, text: String)] = []
        let environment: StringMap = try credentials(of: recovery)
        RecoveryFlags.export(environment)
        let keys: BackupKeys =
            try recovery.encryptionKey.map {
                try BackupKeys(parsing: Bytes($0.utf8), path: "the recovery file's key")
            } ?? BackupKeys()
        let store: any BackupStore = try openBackupStore(location)
        let choice: (cluster: String?, notes: [String]) =
            try chosen.map { ($0, []) } ?? Self.choose(recovery, in: store, keys: keys, to: moment)
        let cluster: String? = choice.cluster
        let losses: [String] =
            try Self.losses(in: store, keys: keys, to: moment, cluster: cluster) + choice.notes

        var lasting: [String] = try recovery.flags.filter { flag in
            guard RecoveryFlags.isCarried(RecoveryFlags.name(of: flag)) else {
                throw LifecycleError(
                    "the recovery file has the flag --\(RecoveryFlags.name(of: flag)), which this release cannot use"
                )
            }
            let isOfProduction: Bool = ["manifests", "api-listen", "audit-log-path"].contains(
                RecoveryFlags.name(of: flag))
            return !(isRehearsal && isOfProduction) && !Self.isAddressOfAnotherMachine(flag)
        }
        for (index, file) in recovery.files.enumerated() {
            guard RecoveryFlags.isCarriedFile(file.flag), let content = Base64.decode(file.content)
            else {
                throw LifecycleError("the recovery file's copy of --\(file.flag) is damaged")
            }
            files.append(("\(path)/\(file.flag)-\(index)", SettingsText.decode(content)))
            lasting.append("--\(file.flag)=\(file.prefix)\(path)/\(file.flag)-\(index)")
        }
        // The default directory of this machine may be another one, and a moved location replaces the policy's.
        if !isRehearsal,
            location != recovery.location
                || (!isBucketLocation(location) && location != defaultBackups)
        {
            lasting.append("--backup-dir=" + location)
        }
        let own: [String] = Self.joined(flags)
        lasting =
            lasting.filter { flag in
                !own.contains { RecoveryFlags.name(of: $0) == RecoveryFlags.name(of: flag) }
            } + own

        var once: [String] =
            ["--restore-from=" + location] + (isRehearsal ? ["--rehearsal"] : [])
            + [moment.map { "--to=" + $0 }, cluster.map { "--from-cluster=" + $0 }].compactMap(
                \.self)
        if let key = recovery.encryptionKey {
            files.append((keyPath, key))
            once.append("--encryption-key-file=" + keyPath)
        }
        files += [
            (lossPath, losses.map { $0 + "\n" }.joined()),
            (
                restorePath,
                StoredV1.RecoveredFlags(flags: once, environment: environment).json.encodedText
            ),
            (
                path + "/" + StoredV1.RecoveredFlags.lasting,
                StoredV1.RecoveredFlags(flags: lasting).json.encodedText
            ),
        ]
        try PrivateFiles.write(files)
        // Otherwise the same request would be taken for a restart.
        try HostFiles.remove(dataDirectory + "/member/restored.json")
    }

    /// The cluster has its key and its credentials again, and must not be restored a second time.
    func finish() throws {
        for file in [restorePath, keyPath] { try HostFiles.remove(file) }
        try HostFiles.removeTree(formerPath)
    }

    /// This shell's own credentials win, since those of the file may have been revoked.
    private func credentials(of recovery: RecoveryFile) throws -> StringMap {
        let shell: [String: String] = ProcessInfo.processInfo.environment
        var environment: StringMap = [:]
        for name in BackupSecret.locationKeys where name != BackupSecret.authorities {
            let isOtherLogin: Bool =
                name == "AWS_SESSION_TOKEN" && shell["AWS_ACCESS_KEY_ID"] != nil
            environment[name] = shell[name] ?? (isOtherLogin ? nil : recovery.credentials[name])
        }
        environment["AWS_CA_BUNDLE"] = shell["AWS_CA_BUNDLE"]
        if let bundle = recovery.credentials[BackupSecret.authorities],
            shell["AWS_CA_BUNDLE"] == nil
        {
            try PrivateFiles.write([(path + "/ca.crt", bundle)])
            environment["AWS_CA_BUNDLE"] = path + "/ca.crt"
        }
        return environment
    }

    /// The cluster to recover, and what the report says of the others. Nil for a location without backups.
    private static func choose(
        _ recovery: RecoveryFile, in store: any BackupStore, keys: BackupKeys, to moment: String?
    ) throws -> (cluster: String?, notes: [String]) {
        let all: [(timeline: Timeline, record: BackupRecord?)] = try Timeline.all(in: store).map {
            // A record that cannot be read leaves its cluster unknown, which is refused where it matters.
            (
                $0,
                $0.snapshots.reversed().lazy.compactMap {
                    try? BackupRecords(store, keys: keys).record(of: $0)
                }
                .first
            )
        }
        guard !all.isEmpty else { return (nil, []) }
        let location: String = store.path(of: "")
        let choice = try RecoveryChoice(recovery, among: all, location: location)
        // A location alone does not say which of its clusters is meant.
        guard !recovery.time.isEmpty || choice.strangers.isEmpty else {
            throw LifecycleError(
                "\(location) has backups of several clusters: choose one with --from-cluster"
                    + all.map { "\n  " + $0.timeline.summary }.joined())
        }
        let notes: [String] = choice.strangers.map {
            "The location also has the backups of another cluster, which were left alone: \($0.summary)"
        }
        var target: RestoreTarget = .newest
        if let moment, NamedBackup.isValid(moment) {
            let named: [String] = try BackupRecords(store).clusters(withName: moment)
            if let timeline = choice.own.last(where: { named.contains($0.cluster) }) {
                return (timeline.cluster, notes)
            }
        } else if let moment, let revision = Int64(moment.dropFirst()), moment.hasPrefix("r") {
            target = .revision(Revision(revision))
        } else if let time = moment.flatMap(ArchiveTime.milliseconds) {
            target = .time(milliseconds: time)
        }
        return (try choice.timeline(for: target, location: location).cluster, notes)
    }

    private static func losses(
        in store: any BackupStore, keys: BackupKeys, to moment: String?, cluster: String?
    ) throws -> [String] {
        let all: [Timeline] = try Timeline.all(in: store)
        guard !all.isEmpty else { throw LifecycleError("\(store.path(of: "")) has no backups") }
        if let moment {
            if NamedBackup.isValid(moment) {
                _ = try Catalog(store, cluster: cluster, keys: keys).named(moment).only(
                    moment)
            }
            return ["Changes to objects after \(moment) were left out, as asked."]
        }
        let timeline: Timeline = try Timeline.choose(
            from: all, cluster: cluster, target: .newest, location: store.path(of: ""))
        try store.checkKeys(keys, for: timeline.snapshots[timeline.snapshots.count - 1].text)
        return [
            "Any change to an object after \(ArchiveTime.text(timeline.newestMilliseconds)) is lost."
        ]
    }

    private static func isAddressOfAnotherMachine(_ flag: String) -> Bool {
        guard flag.hasPrefix("--api-listen="),
            let host = IPv4Address(
                String(flag.dropFirst("--api-listen=".count).prefix { $0 != ":" }))
        else { return false }
        return host.bits != 0 && !host.isLoopback && StaleAddress.isMissing(host)
    }

    /// `--name value` as `--name=value`, so that a flag is one word.
    private static func joined(_ words: [String]) -> [String] {
        words.reduce(into: []) { flags, word in
            if !word.hasPrefix("--"), let last = flags.last, !last.contains("=") {
                flags[flags.count - 1] += "=" + word
            } else {
                flags.append(word)
            }
        }
    }
}
