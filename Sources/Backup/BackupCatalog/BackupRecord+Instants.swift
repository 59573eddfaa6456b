package import BackupPlan
package import Messages
internal import Objects
internal import Primitives
internal import ResourceModel
internal import StoreModel
internal import VolumeProtocol

/// Whether a backup has the claims of each pod as of one instant, which their backups show by having one time.
/// A claim's `group` is the first of the claims that share a pod with it. It is empty if no pod uses the claim,
/// and absent up to release 0.6.0, which saved each claim by itself.
extension BackupRecord {
    /// The claims of one pod that were saved at different moments.
    package var splitGroups: [[KeelsonV1.RecordedClaim]] {
        Self.split(claims.filter { $0.group?.isEmpty == false })
    }

    /// The same for the claims of a namespace whose pods are not known.
    private var splitUnknowns: [[KeelsonV1.RecordedClaim]] {
        Self.split(claims.filter { $0.group == nil })
    }

    package var lacksGroups: Bool { !splitUnknowns.isEmpty }

    /// Each continues "the backup NAME".
    /// - Parameter namespace: nil for all.
    package func warnings(in namespace: String? = nil) -> [String] {
        func isWanted(_ claims: [KeelsonV1.RecordedClaim]) -> Bool {
            namespace == nil || claims[0].namespace == namespace
        }
        func names(_ claims: [KeelsonV1.RecordedClaim]) -> String {
            claims.map { "\($0.namespace)/\($0.name)" }.joined(separator: ", ")
        }
        return splitGroups.filter(isWanted).map {
            "may be inconsistent: the claims \(names($0)) share a pod, and were saved at different moments"
        }
            + splitUnknowns.filter(isWanted).map {
                "may be inconsistent if one pod uses several of the claims \(names($0)), which were saved at different moments"
            }
    }

    /// Fills in the groups that it lacks.
    /// - Parameter group: gets a claim's namespace and name, and returns nil if its pods are not known.
    package func assumingGroups(_ group: (String, String) -> String?) -> BackupRecord {
        var record: BackupRecord = self
        for (index, claim) in claims.enumerated() where claim.group == nil {
            record.claims[index].group = group(claim.namespace, claim.name)
        }
        return record
    }

    /// The same from the pods of its snapshot.
    package func assumingGroups(of objects: any SavedObjects) -> BackupRecord {
        guard lacksGroups else { return self }
        var known: [String: ClaimGroups] = [:]
        for namespace in Set(claims.map(\.namespace)) {
            let stored: [KeyValue] = objects.page(
                .prefix("/registry/core/pods/\(namespace)/"), limit: 1 << 20, keysOnly: false)
            // What is encrypted at rest stays unknown.
            known[namespace] = ClaimGroups(stored.compactMap { try? Pod(JSON(parsing: $0.value)) })
        }
        return assumingGroups { known[$0]?.members(with: $1).first }
    }

    private static func split(_ claims: [KeelsonV1.RecordedClaim]) -> [[KeelsonV1.RecordedClaim]] {
        func time(_ claim: KeelsonV1.RecordedClaim) -> Int64? {
            claim.backup.flatMap(VolumeBackup.init(name:))?.milliseconds
        }
        let saved: [KeelsonV1.RecordedClaim] = claims.filter {
            time($0) != nil && $0.missing == nil
        }
        return Dictionary(grouping: saved) { "\($0.namespace)/\($0.group ?? "")" }
            .sorted { $0.key < $1.key }.map(\.value).filter { Set($0.map(time)).count > 1 }
    }
}
