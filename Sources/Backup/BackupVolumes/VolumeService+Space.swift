internal import BackupPlan
internal import BackupScheduling
internal import ClusterRecords
internal import Messages
internal import ResourceModel
internal import StoreModel
internal import VolumeProtocol

extension VolumeService {
    /// Whether `keelson status` already says that the backup directory is short of room. No backup is removed for
    /// room before it does.
    func isShortageReported() async throws -> Bool {
        guard recorder == nil, let policy = try await policy() else { return false }
        return try await store.document(RecordKey.backupSpace).value.map {
            StoredV1.SpaceShortage($0).applies(to: policy)
        } == true
    }

    /// Removes what a failed backup has written, if the directory is too full for another attempt to go on from it.
    func discardUnfinishedBackup(of claim: ClaimIdentity) async throws {
        let own: VolumeLocation = try await locations().own
        guard recorder == nil, own.settings.policy.volumeBytesMax != nil else { return }
        try await VolumeArchive.with(own) { archive in
            guard try LocalSpace(archive)?.refusal(of: Int64(VolumeKeys.fileBytesMax)) != nil else {
                return
            }
            try archive.discardUncommitted(of: claim)
        }
    }

    /// Measures the backup directory, and records a shortage or its end.
    /// - Parameter trimmed: the claim that has just lost backups for it.
    func noteSpace(trimmed: ClaimIdentity? = nil) async throws {
        guard recorder == nil else { return }
        let own: VolumeLocation = try await locations().own
        let policy: BackupPolicy = own.settings.policy
        guard policy.backsUpVolumes, policy.volumeBytesMax != nil else { return }
        let space: LocalSpace? = try await VolumeArchive.with(own) { try LocalSpace($0) }
        let now: Int64 = Self.nowMilliseconds / 1_000
        while true {
            var record: StoredDocument = try await store.document(RecordKey.backupSpace)
            let earlier: StoredV1.SpaceShortage? =
                trimmed.map {
                    StoredV1.SpaceShortage(
                        location: policy.location, bytesMax: policy.volumeBytesMax,
                        trimmedClaim: "\($0.namespace)/\($0.name)", trimmedSeconds: now)
                } ?? record.value.map(StoredV1.SpaceShortage.init)
            let shortage: StoredV1.SpaceShortage? = space?.shortage(
                in: policy.location, after: earlier, nowSeconds: now)
            guard shortage != nil || record.value != nil else { return }
            record.value = shortage?.json ?? .emptyObject
            if try await store.save([record]) { return }
        }
    }
}
