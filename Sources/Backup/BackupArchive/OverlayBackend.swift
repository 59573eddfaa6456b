package import Environment
package import Primitives

/// A writable backend over a read-only one. Changed values go to a scratch file, so that replaying
/// segments on a snapshot needs neither a copy of it nor memory for values.
///
/// SAFETY: the buffers that are handed out belong to arrays, or to the base, that outlive the call.
package final class OverlayBackend: Backend {
    private enum Change {
        case stored(offset: Int, count: Int)
        case deleted
    }

    private let base: (any BackendView)?
    private let file: ScratchFile
    private let onFault: @Sendable (BackendError) -> Never
    private var changes: [[Bytes: Change]] = BackendTable.allCases.map { _ in [:] }

    /// - Parameter onFault: told of a read that fails, and must end the process.
    package init(
        over base: (any BackendView)?, onFault: @escaping @Sendable (BackendError) -> Never
    ) throws {
        self.base = base
        self.onFault = onFault
        file = try ScratchFile(calling: "a scratch file")
    }

    package func commit(_ batch: BackendBatch) throws(BackendError) {
        for operation in batch.operations {
            switch operation {
            case .delete(let table, let key): changes[Int(table.rawValue)][key] = .deleted
            case .put(let table, let key, let value):
                do {
                    changes[Int(table.rawValue)][key] = .stored(
                        offset: try file.append(value), count: value.count)
                } catch {
                    throw .failed(
                        operation: "write in \(ScratchFile.directory)", reason: "\(error)")
                }
            }
        }
    }

    package func read<Result>(
        _ table: BackendTable, key: Bytes, _ body: (UnsafeRawBufferPointer) -> Result
    ) -> Result? {
        guard let change = changes[Int(table.rawValue)][key] else {
            guard let base else { return nil }
            return unsafe base.read(table, key: key, body)
        }
        guard let bytes = value(change) else { return nil }
        return unsafe bytes.withUnsafeBytes { unsafe body($0) }
    }

    package func scan(
        _ table: BackendTable, from: Bytes, to: Bytes?,
        _ body: (_ key: UnsafeRawBufferPointer, _ value: UnsafeRawBufferPointer) -> Bool
    ) {
        let changed: [Bytes: Change] = changes[Int(table.rawValue)]
        var rest: ArraySlice<Bytes> = changed.keys
            .filter { key in
                !key.lexicographicallyPrecedes(from)
                    && to.map { key.lexicographicallyPrecedes($0) } ?? true
            }
            .sorted { $0.lexicographicallyPrecedes($1) }[...]
        var goesOn: Bool = true
        func visitChanges(before limit: Bytes?) {
            while goesOn, let key = rest.first,
                limit.map({ key.lexicographicallyPrecedes($0) }) ?? true
            {
                rest.removeFirst()
                guard let bytes = changed[key].flatMap(value) else { continue }
                goesOn = unsafe key.withUnsafeBytes { key in
                    unsafe bytes.withUnsafeBytes { unsafe body(key, $0) }
                }
            }
        }
        unsafe base?.scan(table, from: from, to: to) { key, value in
            let name: Bytes = unsafe Bytes(key)
            visitChanges(before: name)
            if goesOn, changed[name] == nil { goesOn = unsafe body(key, value) }
            return goesOn
        }
        visitChanges(before: nil)
    }

    package func count(_ table: BackendTable) -> Int {
        var count: Int = 0
        scanSizes(table) { _, _ in count += 1 }
        return count
    }

    package func sizes() -> (allocatedBytes: Int, inUseBytes: Int) { (0, 0) }
    package func refresh() throws(BackendError) {}
    package func makeView() throws(BackendError) -> any BackendView { self }
    package func defragment() throws(BackendError) {}
    package func close() {}

    private func value(_ change: Change) -> Bytes? {
        guard case .stored(let offset, let count) = change else { return nil }
        do {
            return try file.read(at: offset, count: count)
        } catch {
            onFault(.failed(operation: "read in \(ScratchFile.directory)", reason: "\(error)"))
        }
    }
}
