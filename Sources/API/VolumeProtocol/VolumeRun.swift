internal import Messages
internal import ResourceModel

/// The record of one backup or restore of a volume. It is written before each step that someone
/// may have to take back, and never says whether the volume has data.
package struct VolumeRun: Sendable, Hashable {
    package enum Kind: String, Sendable {
        case backup, restore
    }

    package enum Phase: String, Sendable {
        case claimed, quiesced, saving, filling, releasing
        /// The files are half replaced, and an attempt to finish that has failed.
        case stalled
    }

    /// The label of the Lease that holds a record, and its annotation with the record's text.
    package static let key: String = "backup.keelson.dev/run"
    /// The annotation of that Lease that names the claim.
    package static let claimKey: String = "backup.keelson.dev/claim"

    package var id: String
    package var kind: Kind
    package var phase: Phase = .claimed
    /// The UIDs of the pods that are owed a post hook.
    package var pods: [String] = []
    /// While the files may be half replaced: the claim and the backup that complete them.
    package var source: String?
    package var backup: String?
    /// Whether its holder has stopped renewing it, by the reader's own clock.
    package var isExpired: Bool = false

    package init(_ kind: Kind, id: String) {
        self.kind = kind
        self.id = id
    }

    package init?(text: String?) {
        guard let stored = try? StoredV1.VolumeRun(JSON(parsing: text ?? "")),
            let kind = Kind(rawValue: stored.kind)
        else { return nil }
        self.init(kind, id: stored.id)
        phase = Phase(rawValue: stored.phase) ?? .claimed
        pods = stored.pods
        source = stored.source
        backup = stored.backup
    }

    package var text: String {
        StoredV1.VolumeRun(
            id: id, kind: kind.rawValue, phase: phase.rawValue, pods: pods, source: source,
            backup: backup
        ).json.encodedText
    }
}

/// What a run has observed before a step.
package struct VolumeObservation: Sendable {
    package enum Content: Sendable {
        case empty, files
        /// The replacement of its files was cut off.
        case partial
    }

    /// Whether the backup fits beside the present files, only in their place, or not at all.
    package enum Room: String, Sendable {
        case beside, inPlace, insufficient
    }

    package var record: VolumeRun?
    package var isClaimGone: Bool = false
    /// Whether a pod may be writing to the volume.
    package var isInUse: Bool = false
    /// The UIDs of the pods that have a post hook.
    package var hookedPods: [String] = []

    // These come from the volume itself, at the last `look` or `inspect`.
    package var content: Content = .files
    /// Whether a backup has all of the present files.
    package var isSaved: Bool = false
    package var room: Room = .beside

    package init() {}
}
