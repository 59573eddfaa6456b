internal import Glibc
internal import HostSystem
internal import ModelSources
package import Primitives

/// A file that `model call` scores. It is read in batches, so its length does not matter.
package final class RowFile {
    package enum Format: String {
        case csv, jsonl, parquet
    }

    /// The API server passes on 3 MiB.
    private static let bufferBytesMax: Int = 3 << 20

    package let format: Format
    private let path: String
    private let file: Descriptor
    private let parquet: ParquetReader?
    private var splitter: RowSplitter
    /// What every batch begins with.
    private var header: Bytes = []
    private var takenBytes: Int = 0

    /// - Parameter path: `-` for standard input.
    package init(_ path: String, hasHeader: Bool, charset: String?) throws {
        self.path = path
        file = path == "-" ? Descriptor(dup(0)) : try HostFiles.open(path, O_RDONLY)
        let start: Bytes = try HostFiles.read(from: file.number, path: path, bytesMax: 4_096)
        format = try Self.format(of: start, path: path)
        parquet = format == .parquet ? try ParquetReader(path) : nil
        splitter = RowSplitter(start: start, isCSV: format == .csv, charset: charset)
        header = splitter.mark
        guard format == .csv, hasHeader else { return }
        let line: Bytes = try take(atLeast: 1)
        header += line
        // Excel names the delimiter on a line above the header.
        if line.filter({ $0 != 0 }).starts(with: "sep=".utf8) { header += try take(atLeast: 1) }
    }

    private static func format(of start: Bytes, path: String) throws -> Format {
        if start.starts(with: ParquetReader.magic) { return .parquet }
        let archives: [Bytes] = [[0x1F, 0x8B], [0x50, 0x4B, 3, 4], [0x28, 0xB5, 0x2F, 0xFD]]
        guard !archives.contains(where: { start.starts(with: $0) }) else {
            throw ModelFailure.invalid(
                "\(path) is compressed or a spreadsheet: save it as CSV, or unpack it into --file -"
            )
        }
        let name: String = path.lowercased()
        if name.hasSuffix(".csv") || name.hasSuffix(".tsv") { return .csv }
        let first: UInt8 = start.first { (0x21...0x7E).contains($0) } ?? 0
        return name.hasSuffix(".jsonl") || name.hasSuffix(".ndjson") || "[{".utf8.contains(first)
            ? .jsonl : .csv
    }

    /// How much of the file has been read; nil for a pipe.
    package var percent: Int? {
        if let parquet { return parquet.percent }
        let size: Int = HostFiles.status(of: file.number)?.st_size ?? 0
        return size > 0 ? min(100, 100 * takenBytes / size) : nil
    }

    /// The body of the next request, of about this size; nil at the end of the file.
    package func next(bytes: Int) throws -> Bytes? {
        if let parquet { return try parquet.rows(bytes: bytes) }
        let rows: Bytes = try take(atLeast: bytes)
        return rows.isEmpty ? nil : header + rows
    }

    private func take(atLeast bytes: Int) throws -> Bytes {
        var hasEnded: Bool = false
        while true {
            if splitter.buffer.count > bytes, let rows = splitter.take(atLeast: bytes) {
                takenBytes += rows.count
                return rows
            }
            if hasEnded {
                defer { splitter.buffer = [] }
                takenBytes += splitter.buffer.count
                return splitter.buffer
            }
            guard splitter.buffer.count <= Self.bufferBytesMax else {
                throw ModelFailure.invalid(
                    "\(path) has a row of more than 2 MiB after byte \(takenBytes), or a quote that is never closed"
                )
            }
            let piece: Bytes = try HostFiles.read(
                from: file.number, path: path, bytesMax: 256 << 10)
            splitter.buffer += piece
            hasEnded = piece.isEmpty
        }
    }
}
