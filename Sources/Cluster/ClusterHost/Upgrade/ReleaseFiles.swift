internal import ClusterPlanning
internal import Glibc
internal import HostSystem
internal import Primitives
internal import ResourceModel

/// The archives and packages on a machine, by digest. A file has that name only once it is verified.
struct ReleaseFiles: Sendable {
    /// Returns a piece of the file from this offset on.
    typealias Source = @Sendable (_ sha256: String, _ offset: Int) async throws(APIFailure) -> Bytes

    private static let pieceBytes: Int = ClusterV1alpha1.ReleaseFile.pieceBytes

    private let directory: String

    init(in dataDirectory: String) { directory = dataDirectory + "/releases" }

    func path(_ sha256: String) -> String { directory + "/" + sha256 }
    func has(_ sha256: String) -> Bool { HostFiles.status(path(sha256)) != nil }

    func read(_ sha256: String, at offset: Int) async throws -> Bytes {
        try await runBlocking {
            let file: Descriptor = try HostFiles.open(path(sha256), O_RDONLY)
            lseek(file.number, offset, SEEK_SET)
            return try HostFiles.read(
                from: file.number, path: path(sha256), bytesMax: Self.pieceBytes)
        }
    }

    /// The last piece has the file verified. A piece may be written twice.
    func write(_ piece: Bytes, at offset: Int, of sha256: String, sizeBytes: Int) async throws {
        try await runBlocking {
            let draft: String = path(sha256) + ".part"
            try HostFiles.makeFolder(directory)
            let file: Descriptor = try HostFiles.open(
                draft, O_RDWR | O_CREAT | (offset == 0 ? O_TRUNC : 0))
            do {
                lseek(file.number, offset, SEEK_SET)
                try HostFiles.write(piece, to: file.number, path: draft)
                guard offset + piece.count >= sizeBytes else { return }
                let found: String = try Self.digest(of: file, at: draft)
                guard found == sha256 else {
                    throw LifecycleError(
                        "the file has arrived with the SHA-256 \(found) instead of \(sha256)")
                }
            } catch {
                try HostFiles.remove(draft)
                throw error
            }
            try HostFiles.sync(draft)
            try HostFiles.rename(draft, to: path(sha256))
        }
    }

    /// - Throws: an `APIFailure` if another attempt may succeed. That continues where this one has ended.
    func fetch(_ sha256: String, sizeBytes: Int, from source: Source) async throws {
        let start: Int = min(
            Int(HostFiles.status(path(sha256) + ".part")?.st_size ?? 0), sizeBytes - 1)
        var offset: Int = start
        while !has(sha256) {
            let piece: Bytes = try await source(sha256, offset)
            guard !piece.isEmpty else {
                throw LifecycleError("the file is shorter than \(sizeBytes) bytes")
            }
            do {
                try await write(piece, at: offset, of: sha256, sizeBytes: sizeBytes)
            } catch  where start > 0 {
                // A power cut may have damaged the first part.
                throw APIFailure.serviceUnavailable("\(error)")
            }
            offset += piece.count
        }
    }

    func removeAll(but kept: [String]) throws {
        for name in HostFiles.names(in: directory)
        where !kept.contains(where: { name.hasPrefix($0) }) {
            try HostFiles.remove(path(name))
        }
    }

    static func digest(of file: Descriptor, at path: String) throws -> String {
        var digest = Digest()
        lseek(file.number, 0, SEEK_SET)
        while case let piece = try HostFiles.read(
            from: file.number, path: path, bytesMax: pieceBytes), !piece.isEmpty
        {
            digest.update(piece)
        }
        return digest.text
    }
}
