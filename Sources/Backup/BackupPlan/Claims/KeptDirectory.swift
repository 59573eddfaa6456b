package import Messages
internal import Objects
internal import Primitives
internal import ResourceModel
internal import VolumeProtocol

/// A directory that a node has set aside, as the node reports it.
package struct KeptDirectory: Sendable, Equatable {
    /// On the new volume of a recreated claim: `"true"` lets the earlier data expire.
    package static let discard: String = "backup.keelson.dev/discard-kept"

    package let node: String
    /// The volume of a deleted claim, or `VOLUME_SECONDS_replaced`.
    package let name: String
    package let entry: KeelsonV1.RetainedVolume

    package init(node: String, name: String, entry: KeelsonV1.RetainedVolume) {
        (self.node, self.name, self.entry) = (node, name, entry)
    }

    package var isReplaced: Bool { name.contains("_") }
    /// Release 0.4.0 did not record the claim.
    package var isAnonymous: Bool { !isReplaced && entry.claim == nil }

    package func belongs(to claim: ClaimIdentity, volume: String) -> Bool {
        entry.claim == "\(claim.namespace)/\(claim.name)" || name.hasPrefix(volume + "_")
    }

    package func command(for claim: ClaimIdentity) -> String {
        "keelson volume recover \(claim.name) \(name) -n \(claim.namespace)"
    }

    package func problem(of claim: ClaimIdentity, volume: String) -> String {
        "it was deleted at \(entry.time ?? "") and created again with a new volume. Node \(node) keeps its earlier data (\(VolumeKeys.size(entry.bytes))). "
            + "To discard that, annotate persistentvolume/\(volume) with \(Self.discard)=true. To bring it back, run: \(command(for: claim))"
    }
}
