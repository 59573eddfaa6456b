internal import Environment
internal import Primitives

/// Why a file of etcd cannot be used.
package struct EtcdFileError: Error, Equatable, Sendable, CustomStringConvertible {
    /// For the operator.
    package let description: String

    init(_ description: String) {
        self.description = description
    }

    init(_ path: String, offset: Int, _ problem: String) {
        description = "\(path) is damaged at offset \(offset): \(problem)"
    }
}

/// The constants of bbolt's file format (docs/internals/formats/etcd-snapshot.md).
enum Bolt {
    static let magic: UInt32 = 0xED0C_DAED
    static let version: UInt32 = 2
    /// Of a page's header, of an element of its directory, and of a bucket's header.
    static let headerBytes: Int = 16
    static let metaBytes: Int = 64
    static let branchPage: UInt16 = 1
    static let leafPage: UInt16 = 2
    static let metaPage: UInt16 = 4
    static let freelistPage: UInt16 = 16

    /// FNV-1a, which guards the meta pages.
    static func checksum(_ bytes: ArraySlice<UInt8>) -> UInt64 {
        bytes.reduce(0xCBF2_9CE4_8422_2325) { ($0 ^ UInt64($1)) &* 0x100_0000_01B3 }
    }
}

extension Array where Element == UInt8 {
    /// The little-endian number of `count` bytes at an offset that lies within.
    func littleEndian(at offset: Int, _ count: Int) -> UInt64 {
        self[offset..<offset + count].reversed().reduce(0) { $0 << 8 | UInt64($1) }
    }

    func bigEndian(at offset: Int) -> UInt64 {
        self[offset..<offset + 8].reduce(0) { $0 << 8 | UInt64($1) }
    }
}

/// Reads a bbolt database a page at a time, trusting nothing in it.
struct BoltFile {
    struct Entry {
        var key: Bytes
        var value: Bytes
        /// Where the key lies in the file.
        var offset: Int
        var isBucket: Bool
    }

    /// What one walk has seen: each page belongs to a tree once, and keys ascend.
    private struct Walk {
        var pages: Set<UInt64> = []
        var lastKey: Bytes?
        /// Smaller keys are passed over, and pages that have only those are not read.
        var firstKey: Bytes = []
    }

    let path: String
    private let file: any DiskFile
    private var pageBytes: Int = 0
    private var pageCount: UInt64 = 0
    private var buckets: [Bytes: Entry] = [:]

    /// Opens the newest valid state.
    init(_ file: any DiskFile, path: String) throws {
        self.path = path
        self.file = file
        let first: Bytes? = try meta(at: 0)
        // The second meta page begins at the page size, which a damaged first one does not tell.
        let sizes: [Int] =
            first.map { [Int($0.littleEndian(at: 8, 4))] } ?? (9...16).map { 1 << $0 }
        let valid: [Bytes] = try ([first] + sizes.map(meta(at:))).compactMap(\.self)
        guard
            let newest = valid.max(by: { $0.littleEndian(at: 48, 8) < $1.littleEndian(at: 48, 8) })
        else { throw damage(0, "neither meta page is valid") }
        pageBytes = Int(newest.littleEndian(at: 8, 4))
        pageCount = newest.littleEndian(at: 40, 8)
        let size: Int = try file.size()
        guard (512...1 << 20).contains(pageBytes) else { throw damage(24, "impossible page size") }
        guard pageCount <= size / pageBytes else {
            throw damage(size, "the file is cut off: it should have \(pageCount) pages")
        }
        var found: [Bytes: Entry] = [:]
        var walk: Walk = Walk()
        try visit(page: newest.littleEndian(at: 16, 8), from: 32, depth: 0, &walk) {
            if $0.isBucket { found[$0.key] = $0 }
        }
        buckets = found
    }

    func damage(_ offset: Int, _ problem: String) -> EtcdFileError {
        EtcdFileError(path, offset: offset, problem)
    }

    func hasBucket(_ name: String) -> Bool { buckets[Bytes(name.utf8)] != nil }

    /// Visits the entries of a bucket in key order; none if it is missing.
    func visit(bucket name: String, from firstKey: Bytes = [], _ body: (Entry) throws -> Void)
        throws
    {
        guard let bucket = buckets[Bytes(name.utf8)] else { return }
        guard bucket.value.count >= Bolt.headerBytes else {
            throw damage(bucket.offset, "bucket \(name) has no header")
        }
        var walk: Walk = Walk(firstKey: firstKey)
        let root: UInt64 = bucket.value.littleEndian(at: 0, 8)
        guard root == 0 else {
            return try visit(page: root, from: bucket.offset, depth: 0, &walk, body)
        }
        // A small bucket has its only page inside its value.
        try visit(
            Bytes(bucket.value.dropFirst(Bolt.headerBytes)),
            at: bucket.offset + bucket.key.count + Bolt.headerBytes, depth: 0, &walk, body)
    }

    private func meta(at offset: Int) throws -> Bytes? {
        let meta: Bytes = try file.read(at: offset + Bolt.headerBytes, count: Bolt.metaBytes)
        guard meta.count == Bolt.metaBytes, meta.littleEndian(at: 0, 4) == Bolt.magic,
            meta.littleEndian(at: 4, 4) == Bolt.version,
            meta.littleEndian(at: 56, 8) == Bolt.checksum(meta[..<56])
        else { return nil }
        return meta
    }

    private func visit(
        page id: UInt64, from reference: Int, depth: Int, _ walk: inout Walk,
        _ body: (Entry) throws -> Void
    ) throws {
        guard id >= 2, id < pageCount, depth < 64, walk.pages.insert(id).inserted else {
            throw damage(reference, "page \(id) cannot be part of this tree")
        }
        let offset: Int = Int(id) * pageBytes
        var page: Bytes = try file.read(at: offset, count: pageBytes)
        guard page.count == pageBytes, page.littleEndian(at: 0, 8) == id else {
            throw damage(offset, "page \(id) has another number")
        }
        let overflow: UInt64 = page.littleEndian(at: 12, 4)
        guard overflow < pageCount - id else { throw damage(offset + 12, "the page has no end") }
        if overflow > 0 {
            page += try file.read(at: offset + pageBytes, count: Int(overflow) * pageBytes)
        }
        try visit(page, at: offset, depth: depth, &walk, body)
    }

    private func visit(
        _ page: Bytes, at offset: Int, depth: Int, _ walk: inout Walk,
        _ body: (Entry) throws -> Void
    ) throws {
        guard page.count >= Bolt.headerBytes else { throw damage(offset, "the page has no header") }
        let kind: UInt64 = page.littleEndian(at: 8, 2)
        let count: Int = Int(page.littleEndian(at: 10, 2))
        guard kind == Bolt.leafPage || kind == Bolt.branchPage,
            (count + 1) * Bolt.headerBytes <= page.count
        else { throw damage(offset + 8, "expected a branch or leaf page") }
        for place in (0..<count).map({ ($0 + 1) * Bolt.headerBytes }) {
            guard kind == Bolt.leafPage else {
                let next: Int = place + Bolt.headerBytes
                if !walk.firstKey.isEmpty, next <= count * Bolt.headerBytes {
                    let start: Int = next + Int(page.littleEndian(at: next, 4))
                    let end: Int = start + Int(page.littleEndian(at: next + 4, 4))
                    guard end <= page.count else {
                        throw damage(offset + next, "an entry leaves its page")
                    }
                    guard walk.firstKey.lexicographicallyPrecedes(page[start..<end]) else {
                        continue
                    }
                }
                try visit(
                    page: page.littleEndian(at: place + 8, 8), from: offset + place,
                    depth: depth + 1, &walk, body)
                continue
            }
            let start: Int = place + Int(page.littleEndian(at: place + 4, 4))
            let middle: Int = start + Int(page.littleEndian(at: place + 8, 4))
            let end: Int = middle + Int(page.littleEndian(at: place + 12, 4))
            guard end <= page.count else {
                throw damage(offset + place, "an entry leaves its page")
            }
            let key: Bytes = Bytes(page[start..<middle])
            guard walk.lastKey?.lexicographicallyPrecedes(key) != false else {
                throw damage(offset + start, "keys are out of order")
            }
            walk.lastKey = key
            if key.lexicographicallyPrecedes(walk.firstKey) { continue }
            try body(
                Entry(
                    key: key, value: Bytes(page[middle..<end]), offset: offset + start,
                    isBucket: page[place] & 1 == 1))
        }
    }
}
