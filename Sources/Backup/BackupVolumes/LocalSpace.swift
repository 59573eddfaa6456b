internal import FoundationEssentials
internal import Messages
internal import Primitives
internal import VolumeProtocol

/// The room that the backups of volumes, models and images have in a directory. The node may need that disk too.
struct LocalSpace {
    /// Twice what a node needs at most to stay clear of disk pressure.
    private static let reserveBytes: Int64 = 2 << 30

    let usedBytes: Int64
    let bytesMax: Int64
    /// What the disk has beyond the reserve.
    let spareBytes: Int64

    /// For how long `keelson status` reports that backups were removed early.
    private static let trimReportSeconds: Int64 = 7 * 86_400

    /// Whether a volume gives up the older half of its backups. Its newest backup needs no more than the size of
    /// its files, so whatever the repository has beyond that is certain to be history.
    func needsTrimming(repositoryBytes: Int64, dataBytes: Int64) -> Bool {
        usedBytes > bytesMax / 10 * 9 && repositoryBytes - dataBytes > bytesMax / 20
    }

    /// What `keelson status` has to report; nil if there is enough room.
    func shortage(in location: String, after earlier: StoredV1.SpaceShortage?, nowSeconds: Int64)
        -> StoredV1.SpaceShortage?
    {
        var shortage = StoredV1.SpaceShortage(
            location: location, bytesMax: bytesMax, percent: Int(usedBytes * 100 / max(1, bytesMax))
        )
        if let earlier, earlier.location == location, earlier.bytesMax == bytesMax,
            earlier.trimmedClaim != nil,
            nowSeconds - earlier.trimmedSeconds < Self.trimReportSeconds
        {
            shortage.trimmedClaim = earlier.trimmedClaim
            shortage.trimmedSeconds = earlier.trimmedSeconds
        }
        return usedBytes > bytesMax / 4 * 3 || shortage.trimmedClaim != nil ? shortage : nil
    }

    /// Nil if so much more fits.
    /// - Parameter share: the part of the limit that may be used.
    func refusal(of bytes: Int64, share: Int64 = 1) -> String? {
        if bytes > spareBytes {
            return
                "its \(VolumeKeys.size(bytes)) would leave the disk of the backup directory nearly full. Free space there, or back up to a bucket"
        }
        guard usedBytes + bytes > bytesMax / share else { return nil }
        return
            "its \(VolumeKeys.size(bytes)) do not fit: the backup directory holds \(VolumeKeys.size(usedBytes)), and has room for \(VolumeKeys.size(bytesMax / share)). "
            + "Raise spec.volumes.maxLocalSize of backuppolicy/default, or back up to a bucket"
    }
}

extension LocalSpace {
    /// Nil without a limit. Blocks.
    init?(_ archive: VolumeArchive) throws {
        let location: VolumeLocation = archive.location
        guard let bytesMax = location.settings.policy.volumeBytesMax else { return nil }
        var used: Int64 = 0
        for directory in [location.directory, UploadBackups.directory(beside: location.directory)] {
            let files: [(name: String, bytes: Int)] = try openVolumeStorage(
                VolumeLocation(settings: location.settings, directory: directory)
            ).list("")
            used += files.reduce(0) { $0 + Int64($1.bytes) }
        }
        let disk: [FileAttributeKey: Any] = try FileManager.default.attributesOfFileSystem(
            forPath: location.settings.policy.directory)
        func size(_ key: FileAttributeKey) -> Int64 {
            (disk[key] as? any BinaryInteger).map { Int64(clamping: $0) } ?? 0
        }
        // Some network file systems report no size.
        let spare: Int64 =
            size(.systemSize) == 0
            ? .max : size(.systemFreeSize) - min(Self.reserveBytes, size(.systemSize) / 10)
        self.init(usedBytes: used, bytesMax: bytesMax, spareBytes: spare)
    }
}
