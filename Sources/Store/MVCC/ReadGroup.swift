internal import Environment
internal import Primitives
internal import StoreModel

/// Records of a few blocks that are read together.
///
/// A record costs two fetches from memory, its place in the block's directory and then its bytes,
/// and each takes longer than checking and copying it. So all blocks of a group are open at once,
/// and the processor is asked for places and bytes some records before they are needed.
///
/// SAFETY: `lent` holds a buffer only while the call of the backend that lends it lasts.
@safe
struct ReadGroup {
    private struct Request {
        var record: WantedRecord
        /// Where in the answer it belongs.
        var position: Int
        /// Which of the group's blocks has it.
        var block: Int
    }

    /// Each is a nested call of the backend, and of an image file a copy.
    private static let blocksMax = 32
    /// How many records ahead bytes are asked for; places twice as far.
    private static let lead = 4

    private let backend: any Backend
    private var bases: ContiguousArray<RecordID> = []
    private var requests: ContiguousArray<Request> = []
    private var lent: ContiguousArray<UnsafeRawBufferPointer> = unsafe []

    init(backend: any Backend) {
        self.backend = backend
    }

    /// Whether it is to be read before a record of another block is added.
    var isFull: Bool { bases.count >= Self.blocksMax }

    /// Adds a record of the block with the name `base`.
    mutating func add(_ record: WantedRecord, in base: RecordID, for position: Int) {
        if bases.last != base { bases.append(base) }
        requests.append(Request(record: record, position: position, block: bases.count - 1))
    }

    /// Puts all records at their positions, and is empty then.
    mutating func read(into found: inout PackedKeyValues) {
        open(from: 0, &found)
        bases.removeAll(keepingCapacity: true)
        requests.removeAll(keepingCapacity: true)
    }

    private mutating func open(from block: Int, _ found: inout PackedKeyValues) {
        guard block < bases.count else { return decode(into: &found) }
        let isThere = unsafe backend.readBlock(bases[block].blockName) { buffer in
            unsafe lent.append(buffer)
            open(from: block + 1, &found)
            unsafe lent.removeLast()
        }
        if !isThere { bases[block].failAsGone() }
    }

    private func decode(into found: inout PackedKeyValues) {
        for next in -2 * Self.lead..<requests.count {
            visit(next + 2 * Self.lead) { request, span, base in
                RecordBlock.prefetchPlace(of: request.record.id, in: span, base: base)
            }
            visit(next + Self.lead) { request, span, base in
                RecordBlock.prefetchRecord(request.record.id, in: span, base: base)
                found.prefetch(at: request.position)
            }
            visit(next) { request, span, base in
                let (bytes, header) = request.record.check(in: span, base: base)
                let record = span.extracting(bytes)
                found.set(
                    key: record.extracting(header.key),
                    value: record.extracting(droppingFirst: header.key.upperBound),
                    header.numbers(of: request.record.id), at: request.position)
            }
        }
    }

    /// Calls `body` with a request, if there is one of that number, and its block.
    @inline(__always)
    private func visit(_ number: Int, _ body: (Request, ByteSpan, _ base: RecordID) -> Void) {
        guard requests.indices.contains(number) else { return }
        let request = requests[number]
        let buffer = unsafe lent[request.block]
        unsafe body(request, ByteSpan(_unsafeBytes: buffer), bases[request.block])
    }
}
