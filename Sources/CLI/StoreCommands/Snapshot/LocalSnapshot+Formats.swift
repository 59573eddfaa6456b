internal import BackupArchive
internal import Environment
internal import EtcdFormats
internal import Primitives
internal import Transport

/// Snapshots as other tools save them.
extension LocalSnapshot {
    /// Far beyond etcd's 8 GiB.
    private static let unpackedBytesMax: Int = 64 << 30
    /// The letter a, compressed. It decodes to that only after a complete member.
    private static let sentinel: Bytes = [0x78, 0x9C, 0x4B, 0x04, 0x00, 0x00, 0x62, 0x00, 0x62]

    /// Itself, unless it is compressed with gzip.
    func gunzipped() throws -> LocalSnapshot {
        // What cannot be read is reported by the next reader.
        guard pack == nil, let file = try? disk.open(path, .reading) else { return self }
        defer { file.close() }
        guard (try? file.read(at: 0, count: 2)) == [0x1F, 0x8B],
            let decoder = GZIP.Decoder(bytesMax: Self.unpackedBytesMax)
        else { return self }
        let damaged: CommandFailure = CommandFailure(
            message:
                "\(path) is compressed with gzip, and is damaged, cut off or larger than 64 GiB")
        func decode(_ part: Bytes) throws -> Bytes {
            var plain: Bytes = []
            do { try decoder.decode(part) { plain += $0 } } catch { throw damaged }
            return plain
        }
        let (copy, size, step): (ScratchFile, Int, Int) = (
            try ScratchFile(calling: path), try file.size(), 32 << 10
        )
        for offset in stride(from: 0, to: size, by: step) {
            try copy.append(try decode(try file.read(at: offset, count: min(step, size - offset))))
        }
        guard try decode(Self.sentinel) == Bytes("a".utf8) else { throw damaged }
        return LocalSnapshot(copy)
    }

    /// Itself, unless it is a snapshot or a data directory of etcd.
    func convertedFromEtcd() throws -> LocalSnapshot {
        guard pack == nil, EtcdSnapshot.isEtcd(path, disk: disk) else { return self }
        let file: ScratchFile = try ScratchFile(calling: path)
        try EtcdSnapshot.convert(path, disk: disk, hash: .ifPresent) { try file.append($0) }
        return LocalSnapshot(file)
    }
}
