internal import Environment
internal import EtcdAPI
internal import Primitives
internal import Raft
internal import Wire

/// Reads etcd's write-ahead log, also while etcd appends to it (docs/internals/formats/etcd-snapshot.md).
struct EtcdLog {
    private enum RecordType: UInt64 {
        case metadata = 1
        case entry = 2
        case state = 3
        case checksum = 4
        case snapshot = 5
    }

    private static let chunkBytes: Int = 256 << 10
    private static let sectorBytes: Int = 512
    /// One call of `read` takes in about so much.
    private static let stepBytes: Int = 16 << 20

    private let directory: String
    private let disk: any Disk
    private var name: String
    private var file: any DiskFile
    private var offset: Int = 0
    /// Each record's checksum continues that of the record before it.
    private var checksum: UInt32 = 0

    private(set) var clusterID: UInt64 = 0
    private(set) var memberID: PeerID = .zero
    private(set) var hardState = HardState()
    /// Consecutive entries up to the end of the log. A snapshot stands in for the entry at which
    /// it ends. The owner may remove entries from the front, but not the last.
    var entries: ArraySlice<EtcdEntry> = []

    /// Begins in the file that has an entry, or else in the oldest file.
    init(directory: String, from index: LogIndex, disk: any Disk) throws {
        let names: [String] = try Self.names(in: directory, disk)
        guard let oldest = names.first else { throw EtcdFileError("\(directory) holds no log") }
        // A name is SEQUENCE-INDEX.wal, with the index at which the file begins.
        name =
            names.last { UInt64($0.dropFirst(17).prefix(16), radix: 16) ?? .max <= index.rawValue }
            ?? oldest
        self.directory = directory
        self.disk = disk
        file = try disk.open(directory + "/" + name, .reading)
    }

    static func names(in directory: String, _ disk: any Disk) throws -> [String] {
        try disk.list(directory).filter { $0.hasSuffix(".wal") }.sorted()
    }

    subscript(index: LogIndex) -> EtcdEntry? {
        guard let first = entries.first?.id.index, index >= first,
            index.rawValue - first.rawValue < entries.count
        else { return nil }
        return entries[entries.startIndex + Int(index.rawValue - first.rawValue)]
    }

    /// The last entry behind `index` that changes keys, leases, users or roles; nil if there is none.
    static func lastChange(after index: UInt64, in directory: String, disk: any Disk) throws
        -> UInt64?
    {
        var log = try EtcdLog(directory: directory, from: LogIndex(index), disk: disk)
        while try log.read(isStopped: true) {}
        return log.entries.last { $0.id.index.rawValue > index && $0.changesData }?.id.index
            .rawValue
    }

    /// Takes in some of what etcd has written since the last call.
    /// - Parameter isStopped: etcd writes no more, so a record that is wrong will stay wrong.
    /// - Returns: false if the end of the log was reached.
    mutating func read(isStopped: Bool) throws -> Bool {
        // etcd completes a file before it names the next one.
        let next: String? = try Self.names(in: directory, disk).first { $0 > name }
        let start: Int = offset
        var wanted: Int = Self.chunkBytes
        while offset - start < Self.stepBytes {
            let chunk: Bytes = try file.read(at: offset, count: wanted)
            var position: Int = 0
            while let end = Self.end(ofFrameAt: position, in: chunk), end <= chunk.count,
                take(chunk, at: position)
            {
                position = end
            }
            offset += position
            if position > 0 { continue }
            let end: Int? = Self.end(ofFrameAt: 0, in: chunk)
            if let end, end > wanted, chunk.count == wanted {
                wanted = end
                continue
            }
            if isStopped, let size = Self.statedSize(in: chunk),
                size != chunk.littleEndian(at: 0, 7)
            {
                throw EtcdFileError(
                    directory + "/" + name, offset: offset, "a record's length is damaged")
            }
            if let end, next != nil || (isStopped && !isTorn(chunk, end: end)) {
                throw EtcdFileError(directory + "/" + name, offset: offset, "expected a record")
            }
            guard let next else { return false }
            guard Self.sequence(of: next) == Self.sequence(of: name).map({ $0 + 1 }) else {
                throw EtcdFileError("the file that follows \(directory)/\(name) is missing")
            }
            (file, name, offset) = (try disk.open(directory + "/" + next, .reading), next, 0)
            break
        }
        return true
    }

    private static func sequence(of name: String) -> UInt64? {
        UInt64(name.prefix(16), radix: 16).map { $0 & (.max >> 1) }
    }

    /// Where a record ends, with its padding; nil where the zeros at the end of a file begin.
    private static func end(ofFrameAt start: Int, in bytes: Bytes) -> Int? {
        guard start + 8 <= bytes.count, bytes.littleEndian(at: start, 8) != 0 else { return nil }
        return start + 8 + Int(bytes.littleEndian(at: start, 7)) + Int(bytes[start + 7] & 7)
    }

    /// The size of the first record by its own fields: type, checksum and the length of its data.
    /// A wrong length in front of it would otherwise pass for the end of the log.
    private static func statedSize(in chunk: Bytes) -> UInt64? {
        var position: Int = 8
        var number: UInt64 = 0
        for tag: UInt8 in [0x08, 0x10, 0x1A] {
            guard position < chunk.count, chunk[position] == tag,
                let last = chunk[(position + 1)...].prefix(5).firstIndex(where: { $0 < 0x80 })
            else { return nil }
            number = chunk[(position + 1)...last].reversed().reduce(0) {
                $0 << 7 | UInt64($1 & 0x7F)
            }
            position = last + 1
        }
        // The data begins with a tag, unless the write was torn here.
        return position < chunk.count && chunk[position] != 0 ? UInt64(position - 8) + number : nil
    }

    /// Whether a crash has cut a record off, by etcd's own rule: some sector of it was never written.
    /// Such a record was not acknowledged.
    private func isTorn(_ chunk: Bytes, end: Int) -> Bool {
        guard end <= chunk.count else { return true }
        let boundary: Int = Self.sectorBytes - (offset + 8) % Self.sectorBytes
        let cuts: [Int] = [8] + stride(from: 8 + boundary, to: end, by: Self.sectorBytes) + [end]
        return zip(cuts, cuts.dropFirst()).contains { chunk[$0..<$1].allSatisfy { $0 == 0 } }
    }

    /// - Returns: false, without any change, if there is no whole and valid record.
    private mutating func take(_ chunk: Bytes, at start: Int) -> Bool {
        let end: Int = start + 8 + Int(chunk.littleEndian(at: start, 7))
        // The caller reports what cannot be decoded.
        guard
            let record = try? WireFields(decoding: ProtobufReader(chunk, from: start + 8, to: end)),
            let type = RecordType(rawValue: record.number(1)),
            let stated = UInt32(exactly: record.number(2)),
            let fields = try? WireFields(decoding: ProtobufReader(record[3]))
        else { return false }
        var sum = CRC32C(continuing: checksum)
        sum.update(record[3])
        guard sum.value == stated || (type == .checksum && checksum == 0) else { return false }
        checksum = stated
        switch type {
        case .checksum: break
        case .metadata: (memberID, clusterID) = (PeerID(fields.number(1)), fields.number(2))
        case .state:
            hardState = HardState(
                term: Term(fields.number(1)), votedFor: PeerID(fields.number(2)),
                commitIndex: LogIndex(fields.number(3)))
        case .entry:
            append(
                EtcdEntry(
                    id: EntryID(index: LogIndex(fields.number(3)), term: Term(fields.number(2))),
                    content: fields.number(1) == 0
                        ? .request(fields[4]) : .membershipChange(fields[4])))
        case .snapshot:
            let id = EntryID(index: LogIndex(fields.number(1)), term: Term(fields.number(2)))
            // A member's own snapshot ends at an entry that it has. One from the leader replaces the log.
            if let first = entries.first, id.index >= first.id.index, self[id.index]?.id != id {
                entries = []
            }
            if entries.isEmpty { entries = [EtcdEntry(id: id, content: .snapshot)] }
        }
        return true
    }

    /// A new leader's entry replaces all from its index on.
    private mutating func append(_ entry: EtcdEntry) {
        while let last = entries.last, last.id.index >= entry.id.index { entries.removeLast() }
        if entries.last?.id.index.next != entry.id.index { entries = [] }
        entries.append(entry)
    }
}
