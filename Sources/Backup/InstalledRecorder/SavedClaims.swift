package import Backups
internal import Objects
internal import Primitives
package import ResourceModel
internal import StoreModel
package import VolumeBackups
package import VolumeProtocol

/// Decides which backup each claim of a restore gets, for any kind of cluster.
package final class SavedClaims {
    /// Since 1970; nil for the last backups.
    package var seconds: Int64?
    let overwrites: Bool
    /// Whether the recorded cluster backed up its volumes, so that a claim without a backup is an error.
    package var expectsBackups: Bool = false
    /// The claims that should get data, and have no backup.
    package private(set) var missing: Set<ObjectName> = []
    /// The first choice stays: the restore point adds a backup.
    package private(set) var chosen: [ObjectName: (origin: ClaimIdentity, backup: VolumeBackup)] =
        [:]
    private let objects: ObjectList
    private let isCopy: Bool

    package init(_ objects: ObjectList, isCopy: Bool, overwrites: Bool) {
        (self.objects, self.isCopy, self.overwrites) = (objects, isCopy, overwrites)
    }

    /// The saved pods that use a claim.
    func pods(of claim: ObjectName) -> [Pod] {
        // What cannot be decoded is reported where it is restored.
        objects.page(
            .prefix(ObjectName(kind: "pods", namespace: claim.namespace, name: "").key),
            limit: 1 << 20, keysOnly: false
        )
        .compactMap { try? Pod(JSON(parsing: $0.value)) }.filter {
            $0.claimsByVolume.values.contains(claim.name)
        }
    }

    /// Writes the choice into the record.
    /// - Parameter present: the claim, if it exists and is not waiting for data.
    /// - Returns: nil if the volume stays as it is.
    package func choose(
        _ record: inout RestoreRecord, saved: JSON, present: JSON?, isRetained: Bool,
        find: (ClaimIdentity) async throws -> VolumeBackup?
    )
        async throws -> (origin: ClaimIdentity, backup: VolumeBackup)?
    {
        let (name, claim): (ObjectName, PersistentVolumeClaim) = (
            record.name, PersistentVolumeClaim(saved)
        )
        let origin: ClaimIdentity? =
            isCopy
            ? claim.annotation(VolumeKeys.restoreSource).flatMap(ClaimIdentity.init(parsing:))
            : claim.spec.volumeName.isEmpty ? nil : ClaimIdentity(claim)
        guard let origin else { return nil }
        let label: String = "volume \(name.namespace ?? "")/\(name.name): "
        if let present, !overwrites {
            let backup: VolumeBackup?
            // Only a hint, which a user without the right to that data does not get.
            do { backup = try await find(origin) } catch { return nil }
            record.volume = backup.map {
                label + "keeps its data; --overwrite-volumes would restore " + $0.summary
            }
            // With another volume it lacks that data, as after an earlier run of the same restore.
            guard backup == nil,
                isCopy || PersistentVolumeClaim(present).spec.volumeName != claim.spec.volumeName
            else { return nil }
        }
        if chosen[name] == nil, overwrites || present == nil {
            chosen[name] = try await find(origin).map { (origin, $0) }
        }
        guard let choice = chosen[name] else {
            if isRetained {
                record.caveats.append(
                    "its retained volume is not checked for data, since no backup could fill it")
            } else if expectsBackups || overwrites, !isExempt(claim, name) {
                missing.insert(name)
                record.volume = label + "no backup of its data at or before that time"
            }
            return nil
        }
        if !isRetained { record.note = nil }
        let source: String = isRetained ? "if it is empty, from " : "from "
        record.volume =
            label + source + choice.backup.summary
            + (seconds.map {
                ", \(HumanDuration.text(seconds: $0 - choice.backup.seconds)) before the objects"
            } ?? "")
        return choice
    }

    private func isExempt(_ claim: PersistentVolumeClaim, _ name: ObjectName) -> Bool {
        // What cannot be decoded exempts nothing.
        let namespace = Resource(
            objects.entry(ObjectName(kind: "namespaces", name: name.namespace ?? "")).flatMap {
                try? JSON(parsing: $0.value)
            } ?? .null)
        return claim.annotation(VolumeKeys.enabled) ?? namespace.annotation(VolumeKeys.enabled)
            == "false"
            || pods(of: name).contains { $0.excludedClaims.contains(name.name) }
    }
}
