public import Primitives

/// A table of the backend.
public enum BackendTable: UInt8, CaseIterable, Sendable {
    /// History: name of a block's first record (big-endian main and sub revision) → block of
    /// records.
    case records = 0
    /// Lease identifier (big-endian) → encoded lease.
    case leases = 1
    /// Member identifier (big-endian) → encoded attributes.
    case roster = 2
    /// Fixed names → applied index and term, membership, revisions.
    case meta = 3
}

/// The key of an entry of `BackendTable.records`, as numbers.
public struct BlockName: Equatable, Sendable {
    /// Its first eight bytes.
    public var high: UInt64
    /// Its last four.
    public var low: UInt32

    /// Names a block.
    public init(high: UInt64, low: UInt32) {
        self.high = high
        self.low = low
    }

    /// Its twelve bytes, most significant first.
    public var key: Bytes {
        (0..<12).map { place in
            place < 8
                ? UInt8(truncatingIfNeeded: high >> (56 - 8 * place))
                : UInt8(truncatingIfNeeded: low >> (88 - 8 * place))
        }
    }
}

/// One change to the backend.
public enum BackendOperation: Sendable, Equatable {
    /// Stores `value` under `key`, replacing what was there.
    case put(BackendTable, key: Bytes, value: Bytes)
    /// Removes `key`; no error if it is missing.
    case delete(BackendTable, key: Bytes)
}

/// Changes that become durable together or not at all.
public struct BackendBatch: Sendable {
    /// In the order in which they take effect.
    public var operations: [BackendOperation]

    /// A batch of the given changes.
    public init(operations: [BackendOperation] = []) {
        self.operations = operations
    }

    /// Stores `value` under `key`.
    public mutating func put(_ table: BackendTable, key: Bytes, value: Bytes) {
        operations.append(.put(table, key: key, value: value))
    }

    /// Removes `key`.
    public mutating func delete(_ table: BackendTable, key: Bytes) {
        operations.append(.delete(table, key: key))
    }
}

/// Why the backend could not do what was asked.
public enum BackendError: Error, Equatable, Sendable {
    /// No room on the disk or above the configured size; nothing of the batch took place.
    case noSpace
    /// The stored data are damaged; `path` and `offset` (where known) say where.
    case corrupted(path: String, offset: Int?, reason: String)
    /// Any other failure, in the library's words.
    case failed(operation: String, reason: String)
}

/// A consistent view of the backend as of its last commit before the view was made.
package protocol BackendView: AnyObject {
    /// Calls `body` with the stored bytes of `key`, valid only during the call; nil if missing.
    func read<Result>(
        _ table: BackendTable, key: Bytes, _ body: (UnsafeRawBufferPointer) -> Result
    ) -> Result?
    /// The same for a block of history, which every read of a key needs; answers whether it is
    /// there.
    func readBlock(_ name: BlockName, _ body: (UnsafeRawBufferPointer) -> Void) -> Bool
    /// Visits the entries with `from <= key`, and `key < to` where `to` is given, in ascending key
    /// order until `body` answers false. The buffers are valid only during the call.
    func scan(
        _ table: BackendTable, from: Bytes, to: Bytes?,
        _ body: (_ key: UnsafeRawBufferPointer, _ value: UnsafeRawBufferPointer) -> Bool
    )
    /// Visits the sizes of a table's entries, in ascending key order, without reading the values
    /// where the backend knows their sizes.
    func scanSizes(
        _ table: BackendTable, _ body: (_ keyBytes: Int, _ valueBytes: Int) -> Void)
    /// How many entries a table has.
    func count(_ table: BackendTable) -> Int
}

// SAFETY: buffers are passed on, or nothing but their sizes is read.
extension BackendView {
    /// Reads it as any other entry.
    package func readBlock(_ name: BlockName, _ body: (UnsafeRawBufferPointer) -> Void) -> Bool {
        unsafe read(.records, key: name.key, body) != nil
    }

    /// Reads the values.
    package func scanSizes(
        _ table: BackendTable, _ body: (_ keyBytes: Int, _ valueBytes: Int) -> Void
    ) {
        unsafe scan(table, from: [], to: nil) { key, value in
            body(key.count, value.count)
            return true
        }
    }
}

/// An ordered, durable key-value store with a few tables. Reads see the last commit that
/// `refresh` has seen; one commit runs at a time, possibly on another thread than the reads.
package protocol Backend: BackendView {
    /// Makes the whole batch durable, atomically. Returns when it is durable.
    /// May be called on another thread than the reads; never twice at once.
    func commit(_ batch: BackendBatch) throws(BackendError)
    /// Lets later reads see all commits that have finished.
    func refresh() throws(BackendError)
    /// A view that later commits do not change, for snapshots. Usable on another thread.
    func makeView() throws(BackendError) -> any BackendView
    /// Bytes allocated on disk, and of those in use.
    func sizes() -> (allocatedBytes: Int, inUseBytes: Int)
    /// Rewrites the file without its free space where the backend supports that.
    func defragment() throws(BackendError)
    /// Closes it; later calls are a bug.
    func close()
}

/// Opens a member's backend and replaces it as a whole.
package protocol BackendProvider: AnyObject {
    /// Opens the present backend, or makes an empty one.
    /// - Throws: `.corrupted` if the files cannot be trusted.
    func open() throws(BackendError) -> any Backend
    /// Makes a new backend from all that `fill` commits to it, and puts it in the place of the
    /// present one in one durable step: after a crash either the old or the complete new one is
    /// found. The present backend must not be used again. May run on another thread.
    func replace(
        _ fill: (any Backend) throws(BackendError) -> Void
    ) throws(BackendError) -> any Backend
}
