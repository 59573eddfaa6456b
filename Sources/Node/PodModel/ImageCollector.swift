/// Chooses the images to remove when their file system fills up, with the kubelet's thresholds:
/// from 85 % used down to 80 %, the least recently used first.
package struct ImageCollector: Sendable {
    package struct Image: Sendable {
        var id: String
        var sizeBytes: Int64
        var isUsed: Bool

        package init(_ id: String, _ sizeBytes: Int64, isUsed: Bool) {
            self.id = id
            self.sizeBytes = sizeBytes
            self.isUsed = isUsed
        }
    }

    private var rounds: Int = 0
    /// The round in which each image was last used, or first seen.
    private var lastUses: [String: Int] = [:]

    package init() {}

    /// The IDs to remove now. An image that is new since the last round stays: its container may
    /// be about to be made.
    package mutating func round(
        _ images: [Image], capacityBytes: Int64, freeBytes: Int64
    ) -> [String] {
        rounds += 1
        lastUses = Dictionary(
            images.map { ($0.id, $0.isUsed ? rounds : lastUses[$0.id] ?? rounds) }
        ) { first, _ in first }
        guard freeBytes < capacityBytes / 100 * 15 else { return [] }
        var missingBytes: Int64 = capacityBytes / 100 * 20 - freeBytes
        var victims: [String] = []
        let oldestFirst: [Image] = images.sorted {
            (lastUses[$0.id] ?? 0, $0.id) < (lastUses[$1.id] ?? 0, $1.id)
        }
        for image in oldestFirst where missingBytes > 0 && lastUses[image.id] != rounds {
            victims.append(image.id)
            missingBytes -= image.sizeBytes
        }
        return victims
    }
}
