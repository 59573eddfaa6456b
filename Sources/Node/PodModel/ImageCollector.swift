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

    /// How long an image that no container has used yet is kept: its first may be about to be made.
    private static let minimumAge: Duration = .seconds(120)

    /// When each image was last used, or else first seen.
    private var lastUses: [String: (time: Duration, wasUsed: Bool)] = [:]

    package init() {}

    /// The IDs to remove now.
    package mutating func round(
        _ images: [Image], capacityBytes: Int64, freeBytes: Int64, at now: Duration
    ) -> [String] {
        var uses: [String: (time: Duration, wasUsed: Bool)] = [:]
        for image in images {
            uses[image.id] = image.isUsed ? (now, true) : lastUses[image.id] ?? (now, false)
        }
        lastUses = uses
        guard freeBytes < capacityBytes / 100 * 15 else { return [] }
        var missingBytes: Int64 = capacityBytes / 100 * 20 - freeBytes
        var victims: [String] = []
        let oldestFirst: [Image] = images.sorted {
            (uses[$0.id]?.time ?? now, $0.id) < (uses[$1.id]?.time ?? now, $1.id)
        }
        for image in oldestFirst where missingBytes > 0 && !image.isUsed {
            guard let use = uses[image.id], use.wasUsed || now - use.time >= Self.minimumAge else {
                continue
            }
            victims.append(image.id)
            missingBytes -= image.sizeBytes
        }
        return victims
    }
}
