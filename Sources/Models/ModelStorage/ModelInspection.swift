internal import Glibc
internal import HostSystem
package import ModelKinds
internal import ModelSources
internal import Primitives
internal import Runtimes
internal import Transport

/// Reads from a downloaded model which libraries wrote it. Every call blocks.
package enum ModelInspection {
    /// Of a file, after decompression.
    private static let bytesMax: Int = 1 << 30
    private static let pieceBytes: Int = 256 << 10
    private static let filesMax: Int = 4
    /// In the order in which the built-in runtimes choose a directory's file.
    private static let suffixes: [String] = [
        "/MLmodel", ".ubj", ".bst", ".joblib", ".pkl", ".pickle", ".json",
    ]
    /// xz, lzma and bzip2, which joblib writes besides zlib and gzip.
    private static let archiveSignatures: [Bytes] = [
        [0xFD, 0x37, 0x7A], [0x5D, 0, 0], Bytes("BZh".utf8),
    ]
    /// How pickles and XGBoost's files begin. Large weights of other formats are not read.
    private static let firstBytes: Bytes = [0x80] + Bytes("c({ \t\r\n".utf8)

    /// - Parameter path: a file or a directory.
    package static func libraries(at path: String) -> ModelLibraries {
        let all: [String] = files(at: path).sorted()
        let candidates: [String] =
            all == [path] ? all : suffixes.flatMap { suffix in all.filter { $0.hasSuffix(suffix) } }
        for file in candidates.prefix(filesMax) {
            var scanner = LibraryScanner()
            // What came before the damage or the limit counts. The model server reports a damaged file.
            try? read(file) { scanner.take($0) }
            if !scanner.found.versions.isEmpty { return scanner.found }
        }
        return ModelLibraries()
    }

    private static func files(at path: String) -> [String] {
        guard HostFiles.link(path) == nil else { return [] }
        guard HostFiles.isFolder(path) else { return [path] }
        return HostFiles.names(in: path).filter { $0.utf8.first != UInt8(ascii: ".") }
            .flatMap { files(at: path + "/" + $0) }
    }

    /// A file's content, decompressed.
    /// - Parameter isTrusted: the user's own file, which may be a link and of any format.
    package static func read(
        _ path: String, isTrusted: Bool = false, into take: (ArraySlice<UInt8>) -> Void
    ) throws {
        let file: Descriptor = try HostFiles.open(
            path, O_RDONLY | O_NONBLOCK | (isTrusted ? 0 : O_NOFOLLOW))
        defer { withExtendedLifetime(file) {} }
        var next: () throws -> Bytes = {
            try HostFiles.read(from: file.number, path: path, bytesMax: pieceBytes)
        }
        var piece: Bytes = try next()
        var decoder: GZIP.Decoder?
        if piece.first == 0x78 || piece.starts(with: [0x1F, 0x8B]) {
            decoder = GZIP.Decoder(bytesMax: bytesMax)
        } else if archiveSignatures.contains(where: { piece.starts(with: $0) }) {
            let archive = try ArchiveEntries(path, isOneFile: true)
            _ = try archive.next()
            next = { try archive.read() }
            piece = try next()
        } else if !isTrusted, !firstBytes.contains(piece.first ?? 0), !path.hasSuffix("/MLmodel") {
            return
        }
        var total: Int = 0
        while !piece.isEmpty, total < bytesMax {
            if let decoder { try decoder.decode(piece, into: take) } else { take(piece[...]) }
            total += piece.count
            piece = try next()
        }
    }
}
