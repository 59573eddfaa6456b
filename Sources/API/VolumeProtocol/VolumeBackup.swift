package import ResourceModel

/// One complete backup of a volume. Its record is an empty file whose name holds all of this, so
/// that one listing is the catalog.
package struct VolumeBackup: Sendable, Equatable {
    /// Since 1970, by the server's clock.
    package var milliseconds: Int64
    /// restic's ID of the snapshot.
    package var snapshot: String
    /// The length of all files.
    package var bytes: Int64
    /// The same without the holes of sparse files.
    package var dataBytes: Int64

    package init(milliseconds: Int64, snapshot: String, bytes: Int64, dataBytes: Int64) {
        self.milliseconds = milliseconds
        self.snapshot = snapshot
        self.bytes = bytes
        self.dataBytes = dataBytes
    }

    package init?(name: String) {
        let parts: [Substring] = name.split(separator: "-", omittingEmptySubsequences: false)
        guard parts.count == 4, let milliseconds = Int64(parts[0]), Self.isID(parts[1]),
            let bytes = Int64(parts[2]), let dataBytes = Int64(parts[3])
        else { return nil }
        self.init(
            milliseconds: milliseconds, snapshot: String(parts[1]), bytes: bytes,
            dataBytes: dataBytes)
    }

    package var name: String { "\(milliseconds)-\(snapshot)-\(bytes)-\(dataBytes)" }
    package var seconds: Int64 { milliseconds / 1_000 }
    package var time: String { Timestamp.text(seconds: seconds) }
    package var isSparse: Bool { dataBytes < bytes }
    package var summary: String { "the backup of \(time) (\(VolumeKeys.size(dataBytes)))" }

    /// The summary, and how old the data is.
    package func summary(nowSeconds: Int64) -> String {
        "\(summary), \(HumanDuration.text(seconds: max(0, nowSeconds - seconds))) old"
    }

    /// What a plan adds about a restore in place; empty if the volume has room for both copies.
    package func remark(onCapacity capacity: Quantity?, usedBytes: Int64) -> String {
        guard let capacity, capacity.roundedUp - usedBytes < dataBytes else { return "" }
        return
            "; the volume seems too small for both copies, so its files are backed up and deleted before the download"
    }

    /// Whether a text is a name that restic gives to a file: a SHA-256 in hexadecimal.
    package static func isID(_ text: some StringProtocol) -> Bool {
        text.utf8.count == 64 && text.utf8.allSatisfy("0123456789abcdef".utf8.contains)
    }
}

extension [VolumeBackup] {
    /// The last one at or before a moment; the last of all for nil.
    package func last(atOrBefore seconds: Int64?) -> VolumeBackup? {
        filter { $0.seconds <= seconds ?? .max }.max { $0.milliseconds < $1.milliseconds }
    }
}
