package import BackupPlan
internal import HostSystem
package import Objects
internal import Primitives
package import ResourceModel
internal import StoreModel
package import VolumeProtocol

/// Asks `ClaimHistory` which backup each claim of a restore through an API gets, and writes that into the plan.
package final class SavedClaims {
    package var goal = DataGoal(seconds: nil)
    /// Why a named backup cannot be restored.
    package private(set) var refusal: ClaimHistory.Refusal?
    package let overwrites: Bool
    /// Whether the recorded cluster backed up its volumes, so that a claim without a backup is an error.
    package var expectsBackups: Bool = false
    /// The claims that lack their data although the objects are restored, each with the reason.
    package var missing: [ObjectName: String] = [:]
    /// The first choice stays: the restore point adds a backup.
    package private(set) var chosen: [ObjectName: (origin: ClaimIdentity, backup: VolumeBackup)] =
        [:]
    private let objects: ObjectList
    private let isCopy: Bool

    package init(_ objects: ObjectList, isCopy: Bool, overwrites: Bool) {
        (self.objects, self.isCopy, self.overwrites) = (objects, isCopy, overwrites)
    }

    /// The saved pods that use a claim.
    package func pods(of claim: ObjectName) -> [Pod] {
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
    /// - Parameter present: the claim, if it exists.
    /// - Returns: nil if there is no backup. `ownsFiles` is that of `VolumeRunPlanner`.
    package func choose(
        _ record: inout RestoreRecord, saved: JSON, present: JSON?, isRetained: Bool,
        find: (ClaimIdentity, _ seconds: Int64?) async throws -> ClaimHistory.Backup?
    )
        async throws -> (origin: ClaimIdentity, backup: VolumeBackup, ownsFiles: Bool)?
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
        let live = PersistentVolumeClaim(present ?? .null)
        var ownsFiles: Bool =
            isRetained || live.annotation(VolumeKeys.restoreSource) == origin.description
            || (!isCopy && live.spec.volumeName == claim.spec.volumeName)
        let keepsData: Bool = present != nil && ownsFiles && !overwrites
        do {
            if chosen[name] == nil {
                chosen[name] = try ClaimHistory.chooseBackup(
                    for: origin, goal, found: try await find(origin, goal.seconds(of: origin))
                )
                .map { ($0.claim, $0.backup) }
            }
        } catch let error as ClaimHistory.Refusal {
            if !keepsData, !isRetained || overwrites, !isExempt(claim, name) {
                refusal = refusal ?? error
                throw error
            }
        } catch  where keepsData {
            // A user without the right to that data may still restore the objects.
            record.caveats.append("its data is not checked: " + VolumeError.text(of: error))
        }
        if keepsData {
            guard let backup = chosen[name]?.backup else { return nil }
            record.note = nil
            record.volume =
                label + "keeps its data; --overwrite-volumes would restore "
                + backup.summary(nowSeconds: HostClock.unixSeconds)
            return (chosen[name]?.origin ?? origin, backup, true)
        }
        guard let choice = chosen[name] else {
            if isRetained {
                record.caveats.append(
                    "its retained volume is not checked for data, since no backup could fill it")
            } else if expectsBackups || overwrites, !isExempt(claim, name) {
                missing[name] = "its data has no backup at or before that time"
                record.volume = label + "no backup of its data at or before that time"
            }
            return nil
        }
        if !isRetained { record.note = nil }
        let source: String =
            (isRetained || present != nil) && !overwrites ? "if it is empty, from " : "from "
        record.volume =
            label + source + choice.backup.summary(nowSeconds: HostClock.unixSeconds)
        ownsFiles =
            ownsFiles || live.annotation(VolumeKeys.restoreSource) == choice.origin.description
        return (choice.origin, choice.backup, ownsFiles)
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
