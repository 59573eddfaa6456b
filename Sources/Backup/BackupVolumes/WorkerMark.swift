internal import Messages
package import Objects
internal import ResourceModel

/// Tells the pods, clones and VolumeSnapshots of a recorder from users' objects, which may have similar names.
package enum WorkerMark {
    /// `ROLE-UID`, with the UID of the claim that the object works for.
    package static let label: String = "backup.keelson.dev/worker"

    /// `backup`, `restore` or `check`; nil for a user's object.
    package static func role(of object: Resource) -> String? {
        guard let role = object.labels[label].stringValue?.prefix(while: { $0 != "-" }),
            // A user's copy of a clone's manifest has its labels too.
            object.name.hasPrefix("keelson-\(role)-")
        else { return nil }
        return String(role)
    }

    /// The UID of the claim whose backup has made an object; nil for any other object.
    package static func backedUpClaim(of object: Resource) -> String? {
        guard role(of: object) == "backup" else { return nil }
        return object.labels[label].stringValue.map { String($0.dropFirst("backup-".count)) }
    }

    /// Whether a PersistentVolume or a VolumeSnapshotContent was provisioned for a backup's clone or snapshot.
    /// One that existed before, and was only bound to it, lacks its UID in the name.
    package static func isProvisioned(_ storage: Resource, for object: Resource) -> Bool {
        let holder: String =
            PersistentVolume(storage.json).spec.claimRef?.uid
            ?? ExternalKinds.VolumeSnapshotContent(storage.json).spec.volumeSnapshotRef.uid
        return backedUpClaim(of: object) != nil && storage.name.hasSuffix(object.uid)
            && holder == object.uid
    }
}
