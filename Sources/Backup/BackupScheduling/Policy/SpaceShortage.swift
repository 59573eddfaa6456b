package import Messages
internal import ResourceModel

extension StoredV1.SpaceShortage {
    /// False once the policy has another location or limit.
    package func applies(to policy: BackupPolicy) -> Bool {
        policy.backsUpVolumes && location == policy.location && bytesMax == policy.volumeBytesMax
    }

    package var problem: String {
        let effect: String =
            trimmedClaim.map {
                "the older backups of claim \($0) were removed at \(Timestamp.text(seconds: trimmedSeconds)) to make room"
            } ?? "from 90% on, volumes lose older backups that the retention would keep"
        return "volume backups take \(percent)% of their limit, and \(effect). "
            + "Raise spec.volumes.maxLocalSize of backuppolicy/default, or back up to a bucket"
    }
}
