package import BackupCatalog
package import BackupPlan
internal import BackupScheduling
internal import Messages
internal import Objects
internal import Primitives
internal import ResourceModel
internal import StoreModel
internal import VolumeProtocol

/// The volume backup that a record names, or that a PersistentVolume names as its last.
struct ExpectedBackup: Sendable {
    let claim: ClaimIdentity
    let seconds: Int64
    let locationMark: String
    let directory: String
    /// Only a record has it.
    private(set) var name: String?

    init?(_ volume: PersistentVolume) {
        let place = BytePath(volume.annotation(VolumeBackupState.place) ?? "")
        guard let claim = ClaimIdentity(boundTo: volume), volume.status.phase == "Bound",
            !volume.isTerminating,
            volume.annotation(VolumeBackupState.claimUID) ?? claim.uid == claim.uid,
            let seconds = volume.annotation(VolumeKeys.lastBackup).flatMap(Timestamp.seconds),
            let directory = place.tail, BytePath(directory).isLocal
        else { return nil }
        (self.claim, self.seconds, locationMark, self.directory) = (
            claim, seconds, place.head, directory
        )
    }

    init?(_ entry: KeelsonV1.RecordedClaim) {
        let place = BytePath(entry.place ?? "")
        guard let claim = ClaimIdentity(parsing: "\(entry.namespace)/\(entry.name)/\(entry.uid)"),
            let backup = entry.backup.flatMap(VolumeBackup.init(name:)), let directory = place.tail
        else { return nil }
        (self.claim, seconds, locationMark, self.directory) = (
            claim, backup.seconds, place.head, directory
        )
        name = backup.name
    }

    /// Retention keeps the last backup before each snapshot, which may have ended after the volume's annotation was read.
    func isMet(by backups: [VolumeBackup], until limit: Int64) -> Bool {
        backups.contains { $0.seconds >= seconds && ($0.seconds <= limit || seconds > limit) }
    }
}

/// The volume backups that one state of a cluster needs.
package struct BackupContents: Sendable {
    let name: String?
    let seconds: Int64
    let volumes: [ExpectedBackup]
    /// That of the cluster's policy; nil for a recording.
    let locationMark: String?

    /// The uploads and images; nil if the contents are derived from a snapshot.
    private(set) var files: [KeelsonV1.RecordedFile]?
    /// Whether its volume backups were taken for it, and so by a release that keeps inventories.
    private(set) var isOfRun: Bool = false

    /// - Parameter name: nil for a scheduled backup.
    package init(_ record: BackupRecord, name: String?) {
        self.name = name
        seconds = Timestamp.seconds(record.time) ?? .max
        volumes = record.claims.compactMap(ExpectedBackup.init)
        (locationMark, isOfRun) = (record.locationMark, record.since != nil)
        files = record.files.filter { $0.missing == nil }
    }

    private var title: String { "the backup " + (name ?? "of \(Timestamp.text(seconds: seconds))") }

    /// A name is restored from the very backup that its record names, and a time from the last one before it.
    private func has(_ volume: ExpectedBackup, among backups: [VolumeBackup]) -> Bool {
        guard name != nil, let recorded = volume.name else {
            return volume.isMet(by: backups, until: seconds)
        }
        return backups.contains { $0.name == recorded }
    }

    /// - Parameter uploads: the digests in the location.
    func lostFiles(among uploads: Set<String>) -> [String] {
        (files ?? []).filter { !$0.digests.allSatisfy(uploads.contains) }.map {
            "\(title) has lost the \($0.name). Put it back into uploads/; a server or node that has it writes it again within an hour"
        }
    }

    /// For a snapshot without a record.
    /// - Parameters:
    ///   - name: nil for a scheduled backup.
    ///   - seconds: the time of the snapshot; nil for the newest state of a continuous backup.
    package init(_ objects: any SavedObjects, name: String?, seconds: Int64?) {
        func read(_ range: KeyRange) -> [JSON] {
            // What is encrypted at rest cannot be judged.
            objects.page(range, limit: 1 << 20, keysOnly: false).compactMap {
                try? JSON(parsing: $0.value)
            }
        }
        (self.name, self.seconds) = (name, seconds ?? .max)
        volumes = read(.prefix(VolumeService.key(ofVolume: ""))).compactMap {
            ExpectedBackup(PersistentVolume($0))
        }
        locationMark = read(KeyRange(key: Bytes(BackupPolicy.key.utf8))).first.map {
            BackupPolicy($0).locationMark
        }
    }

    /// A scheduled backup without a record is only a warning once a later one has made up for it, since nothing can repair it.
    /// - Parameter found: the backups in the location, by `DIRECTORY/REPOSITORY`.
    static func losses(
        _ all: [BackupContents], found: [String: [VolumeBackup]], locationMark: String
    ) -> (problems: [String], warnings: [String]) {
        func backups(_ volume: ExpectedBackup) -> [VolumeBackup] {
            found["\(volume.directory)/\(volume.claim.repository)"] ?? []
        }
        // The copy of a recording has another address, and is recognised by any backup that it has.
        let marks: Set<String> = Set(
            all.flatMap(\.volumes).filter { $0.isMet(by: backups($0), until: $0.seconds) }.map(
                \.locationMark) + [locationMark])
        var (problems, warnings): (Set<String>, Set<String>) = ([], [])
        for contents in all {
            for volume in contents.volumes
            where !contents.has(volume, among: backups(volume)) {
                guard
                    contents.locationMark.map({ $0 == volume.locationMark })
                        ?? marks.contains(volume.locationMark)
                else { continue }
                let claim: String = "claim \(volume.claim.namespace)/\(volume.claim.name)"
                if let name = contents.name {
                    problems.insert(
                        "the backup \(name) has lost the data of \(claim). Put \(volume.directory)/\(volume.claim.repository) back, or run: keelson backup prune \(name)"
                    )
                } else if contents.files != nil, volume.isMet(by: backups(volume), until: .max) {
                    problems.insert(
                        "\(contents.title) has lost the data of \(claim). Put \(volume.directory)/\(volume.claim.repository) back, or have it listed as partial: keelson volume backup \(volume.claim.name) -n \(volume.claim.namespace)"
                    )
                } else if found.contains(where: {
                    $0.key.hasSuffix(volume.claim.repository)
                        && volume.isMet(by: $0.value, until: .max)
                }) {
                    warnings.insert(
                        "the backup of \(claim) of \(Timestamp.text(seconds: volume.seconds)) is missing; a later one exists"
                    )
                } else {
                    problems.insert(
                        "the last backup of \(claim) is missing. Put \(volume.directory)/\(volume.claim.repository) back, or run: keelson volume backup \(volume.claim.name) -n \(volume.claim.namespace)"
                    )
                }
            }
        }
        return (problems.sorted(), warnings.sorted())
    }
}

extension VolumeService {
    /// Looks for each volume's last backup in the location, and notes on the volume if it is missing.
    /// - Returns: the volumes that have lost it.
    func findLostBackups() async throws -> [VolumeBackupState] {
        guard let policy = try await policy(), policy.backsUpVolumes else { return [] }
        let locations: VolumeLocations = try await locations()
        var lost: [VolumeBackupState] = []
        for case (_, var state?) in try await situations(in: nil) where state.exemption == nil {
            guard let expected = ExpectedBackup(state.volume),
                expected.locationMark == policy.locationMark
            else { continue }
            let isThere: Bool = expected.isMet(
                by: try await locations.backups(of: expected.claim), until: .max)
            let mark: String? = isThere ? nil : state.annotation(VolumeKeys.lastBackup)
            if mark != state.annotation(VolumeBackupState.lostBackup) {
                try await annotate(state, [VolumeBackupState.lostBackup: mark])
            }
            state.volume.metadata.annotations[VolumeBackupState.lostBackup] = mark
            if !isThere { lost.append(state) }
        }
        return lost
    }
}
