internal import Environment
internal import EtcdAPI
internal import Primitives
internal import Wire

/// Looks through etcd's write-ahead log for changes that its database does not have yet.
enum EtcdLog {
    private static let entryRecord: UInt64 = 2
    /// The field of InternalRaftRequest that every v3 request has.
    private static let headerField: Int = 100
    /// Those of its fields that change keys, leases, users or roles.
    private static let changeFields: [Int] = [
        4, 5, 6, 7, 8, 9, 1000, 1011, 1100, 1101, 1103, 1104, 1105, 1200, 1201, 1203, 1204,
    ]

    /// The last entry behind `index` that is a change; nil if there is none.
    static func lastChange(
        after index: UInt64, in directory: String, disk: any Disk
    ) throws -> UInt64? {
        let names: [String] = try disk.list(directory).filter { $0.hasSuffix(".wal") }
        guard !names.isEmpty else { throw EtcdFileError("\(directory) holds no log") }
        // A name is SEQUENCE-INDEX.wal, with the index at which the file begins.
        let first: Int? = names.lastIndex { name in
            UInt64(name.dropFirst(17).prefix(16), radix: 16).map { $0 <= index } ?? false
        }
        var changes: [UInt64] = []
        for name in names[(first ?? 0)...] {
            try visitEntries(directory + "/" + name, disk) { entry in
                // A new leader's entry replaces all from its index on.
                while let last = changes.last, last >= entry.number(3) { changes.removeLast() }
                if entry.number(3) > index, isChange(entry) { changes.append(entry.number(3)) }
            }
        }
        return changes.last
    }

    private static func isChange(_ entry: WireFields) -> Bool {
        guard entry.number(1) == 0 else { return false }
        // What cannot be read may be anything.
        guard let request = try? WireFields(decoding: ProtobufReader(entry[4])) else { return true }
        return !request.all(headerField).isEmpty
            && changeFields.contains { !request.all($0).isEmpty }
    }

    private static func visitEntries(
        _ path: String, _ disk: any Disk, _ body: (WireFields) -> Void
    ) throws {
        let file: any DiskFile = try disk.open(path, .reading)
        defer { file.close() }
        let bytes: Bytes = try file.read(at: 0, count: file.size())
        var offset: Int = 0
        // The rest of a file is zeros.
        while offset + 8 <= bytes.count, bytes.littleEndian(at: offset, 8) != 0 {
            let end: Int = offset + 8 + Int(bytes.littleEndian(at: offset, 7))
            guard end <= bytes.count,
                let record = try? WireFields(
                    decoding: ProtobufReader(bytes, from: offset + 8, to: end)),
                let entry = try? WireFields(
                    decoding: ProtobufReader(record.number(1) == entryRecord ? record[3] : []))
            else {
                throw EtcdFileError(
                    path, offset: offset, "expected a record; start and stop etcd to repair it")
            }
            if record.number(1) == entryRecord { body(entry) }
            offset = end + Int(bytes[offset + 7] & 7)
        }
    }
}
