internal import CZLIB
internal import Glibc
package import HostSystem
internal import Runtimes

/// Reads a file that may be gzip-compressed, as `docker save | gzip` writes it.
///
/// SAFETY: the zlib file lives as long as this object, and fills a local buffer of the size that
/// it is told.
@safe package final class ArchiveReader {
    /// Of the file as it is stored; 0 for a pipe.
    package let sizeBytes: Int64
    private let path: String
    private let file: gzFile

    package init(_ path: String) throws(HostFailure) {
        guard let opened = unsafe gzopen(path, "rbe") else {
            throw HostFailure("open", path, errno)
        }
        unsafe file = opened
        self.path = path
        sizeBytes = Int64(HostFiles.status(path)?.st_size ?? 0)
    }

    deinit { unsafe gzclose(file) }

    /// How much of the stored file was read.
    package var readBytes: Int64 { Int64(unsafe sizeBytes > 0 ? gzoffset(file) : gztell(file)) }

    /// The next piece; nil at the end.
    package func next() throws(HostFailure) -> [UInt8]? {
        var piece: [UInt8] = [UInt8](repeating: 0, count: 1 << 20)
        let count: Int32 = unsafe gzread(file, &piece, UInt32(piece.count))
        guard count >= 0 else {
            let reason: Int32 = errno
            var code: Int32 = 0
            _ = unsafe gzerror(file, &code)
            throw code == Z_ERRNO
                ? HostFailure("read", path, reason) : HostFailure("decompress", path, EBADMSG)
        }
        piece.removeLast(piece.count - Int(count))
        return count == 0 ? nil : piece
    }
}
