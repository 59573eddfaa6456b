internal import Environment
internal import Primitives

/// Writes a bbolt database from entries that come in order, keeping one page and the first key of
/// each leaf in memory.
struct BoltWriter {
    private struct Element {
        var key: Bytes
        var value: Bytes = []
        /// The page that a branch element leads to.
        var child: UInt64 = 0
        var size: Int { Bolt.headerBytes + key.count + value.count }
    }

    private static let pageBytes: Int = 4_096
    private let file: any DiskFile
    /// The two meta pages and the empty free list come first.
    private var nextPage: UInt64 = 3
    private var leaf: [Element] = []
    private var leafBytes: Int = Bolt.headerBytes
    private var leaves: [Element] = []
    private var buckets: [Element] = []

    init(_ file: any DiskFile) {
        self.file = file
    }

    /// Adds an entry to the bucket that `endBucket` will name.
    mutating func add(key: Bytes, value: Bytes) throws(DiskError) {
        let element: Element = Element(key: key, value: value)
        // As bbolt does: with two keys a page, large values waste less of their last page.
        if leaf.count >= 2, leafBytes + element.size > Self.pageBytes { try endLeaf() }
        leaf.append(element)
        leafBytes += element.size
    }

    mutating func endBucket(_ name: String) throws(DiskError) {
        if !leaf.isEmpty || leaves.isEmpty { try endLeaf() }
        var level: [Element] = leaves
        leaves = []
        while level.count > 1 {
            var parents: [Element] = []
            // Groups of equal size, since a branch must have two children.
            let groups: Int = (level.count + 99) / 100
            for group in 0..<groups {
                let children: [Element] = Array(
                    level[(group * level.count / groups)..<((group + 1) * level.count / groups)])
                parents.append(
                    Element(key: children[0].key, child: try write(children, Bolt.branchPage)))
            }
            level = parents
        }
        var header: ByteWriter = ByteWriter()
        header.write(level[0].child)
        header.write(UInt64(0))
        buckets.append(Element(key: Bytes(name.utf8), value: header.bytes))
    }

    /// Writes the root, the free list and the meta pages.
    mutating func finish() throws(DiskError) {
        let sorted: [Element] = buckets.sorted { $0.key.lexicographicallyPrecedes($1.key) }
        let root: UInt64 = try write(sorted, Bolt.leafPage, flags: 1)
        try write(page: 2, Bolt.freelistPage, count: 0, body: [])
        for id in [0, 1] as [UInt64] {
            var meta: ByteWriter = ByteWriter()
            for word in [Bolt.magic, Bolt.version, UInt32(Self.pageBytes), 0] { meta.write(word) }
            for word in [root, 0, 2, nextPage, id + 2] { meta.write(word) }
            meta.write(Bolt.checksum(meta.bytes[...]))
            try write(page: id, Bolt.metaPage, count: 0, body: meta.bytes)
        }
    }

    private mutating func endLeaf() throws(DiskError) {
        leaves.append(Element(key: leaf.first?.key ?? [], child: try write(leaf, Bolt.leafPage)))
        leaf = []
        leafBytes = Bolt.headerBytes
    }

    private mutating func write(
        _ elements: [Element], _ kind: UInt16, flags: UInt32 = 0
    ) throws(DiskError) -> UInt64 {
        var body: ByteWriter = ByteWriter()
        var start: Int = elements.count * Bolt.headerBytes
        for element in elements {
            // Counted from the element itself.
            let position: UInt32 = UInt32(start - body.bytes.count)
            if kind == Bolt.leafPage { body.write(flags) }
            body.write(position)
            body.write(UInt32(element.key.count))
            if kind == Bolt.leafPage {
                body.write(UInt32(element.value.count))
            } else {
                body.write(element.child)
            }
            start += element.key.count + element.value.count
        }
        for element in elements { body.bytes += element.key + element.value }
        let id: UInt64 = nextPage
        nextPage += try write(page: id, kind, count: elements.count, body: body.bytes)
        return id
    }

    /// - Returns: how many pages it took.
    @discardableResult
    private func write(page id: UInt64, _ kind: UInt16, count: Int, body: Bytes) throws(DiskError)
        -> UInt64
    {
        let pages: Int = (Bolt.headerBytes + body.count + Self.pageBytes - 1) / Self.pageBytes
        var page: ByteWriter = ByteWriter(capacity: pages * Self.pageBytes)
        page.write(id)
        page.write(kind)
        page.write(UInt16(count))
        page.write(UInt32(pages - 1))
        page.bytes += body
        page.bytes += Bytes(repeating: 0, count: pages * Self.pageBytes - page.bytes.count)
        try file.write(page.bytes, at: Int(id) * Self.pageBytes)
        return UInt64(pages)
    }
}
