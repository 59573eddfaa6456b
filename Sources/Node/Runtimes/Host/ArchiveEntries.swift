internal import Glibc
package import Primitives

/// Reads tar and zip archives with libarchive, which is loaded at first use. Only the entries'
/// names and bytes are taken from it: it never touches the file system.
///
/// SAFETY: the library is never unloaded, and the signatures are those of archive.h. The handle is
/// freed once, in `deinit`. Entries and strings that the library returns are copied at once.
@safe
package final class ArchiveEntries {
    package struct Entry {
        package var name: String
        package var isDirectory: Bool
        /// Not a link, a device or a directory.
        package var isRegularFile: Bool
        /// A hard link's target is a name in the archive.
        package var link: (target: String, isHard: Bool)?
    }

    package enum Failure: Error {
        case missingLibrary
        case damaged(reason: String)
    }

    private typealias Call = @convention(c) (OpaquePointer?) -> Int32
    private typealias Text = @convention(c) (OpaquePointer?) -> UnsafePointer<CChar>?
    private typealias Make = @convention(c) () -> OpaquePointer?
    private typealias Open = @convention(c) (OpaquePointer?, UnsafePointer<CChar>, Int) -> Int32
    private typealias Next =
        @convention(c) (OpaquePointer?, UnsafeMutablePointer<OpaquePointer?>) -> Int32
    private typealias Read = @convention(c) (OpaquePointer?, UnsafeMutableRawPointer, Int) -> Int

    private static let endOfArchive: Int32 = 1
    private static let warning: Int32 = -20

    private let library: UnsafeMutableRawPointer
    private var archive: OpaquePointer?

    package static var isAvailable: Bool { unsafe dlopen("libarchive.so.13", RTLD_NOW) != nil }

    /// - Parameter isOneFile: it is a compressed file, which becomes the only entry.
    package init(_ path: String, isOneFile: Bool = false) throws(Failure) {
        guard let loaded = unsafe dlopen("libarchive.so.13", RTLD_NOW) else {
            throw .missingLibrary
        }
        unsafe library = loaded
        unsafe archive = function("archive_read_new", Make.self)()
        // Named one by one: `filter_all` would also run external programs.
        let names: [String] =
            isOneFile
            ? ["filter_xz", "filter_lzma", "filter_bzip2", "format_raw"]
            : ["filter_gzip", "filter_xz", "filter_zstd", "format_tar", "format_zip"]
        for name in names {
            _ = unsafe function("archive_read_support_" + name, Call.self)(archive)
        }
        guard unsafe function("archive_read_open_filename", Open.self)(archive, path, 1 << 20) == 0
        else { throw failure }
    }

    deinit {
        _ = unsafe function("archive_read_free", Call.self)(archive)
    }

    private func function<Signature>(_ name: String, _ type: Signature.Type) -> Signature {
        unsafe unsafeBitCast(dlsym(library, name), to: type)
    }

    private func text(_ name: String, of object: OpaquePointer?) -> String? {
        guard let pointer = unsafe function(name, Text.self)(object) else { return nil }
        return unsafe String(cString: pointer)
    }

    private var failure: Failure {
        let reason: String? = unsafe text("archive_error_string", of: archive)
        return .damaged(reason: reason ?? "it is damaged")
    }

    /// Nil at the end.
    package func next() throws(Failure) -> Entry? {
        // In the C locale libarchive drops names that are not ASCII.
        let utf8: locale_t? = unsafe newlocale(1 << LC_CTYPE, "C.UTF-8", nil)
        let before: locale_t? = unsafe uselocale(utf8)
        defer {
            unsafe uselocale(before)
            if let utf8 = unsafe utf8 { unsafe freelocale(utf8) }
        }
        var entry: OpaquePointer?
        let code: Int32 = unsafe function("archive_read_next_header", Next.self)(archive, &entry)
        if code == Self.endOfArchive { return nil }
        guard code >= Self.warning, let name = unsafe text("archive_entry_pathname", of: entry)
        else {
            throw failure
        }
        let kind: mode_t = mode_t(
            truncatingIfNeeded: unsafe function("archive_entry_filetype", Call.self)(entry))
        let hard: String? = unsafe text("archive_entry_hardlink", of: entry)
        let symbolic: String? = unsafe text("archive_entry_symlink", of: entry)
        let isLink: Bool = hard != nil
        return Entry(
            name: name, isDirectory: kind == S_IFDIR && !isLink,
            isRegularFile: kind == S_IFREG && !isLink,
            link: (hard ?? symbolic).map { ($0, isLink) })
    }

    /// The next bytes of the entry; none at its end.
    package func read() throws(Failure) -> Bytes {
        let size: Int = 128 << 10
        var bytes: Bytes = Bytes(repeating: 0, count: size)
        let count: Int = unsafe function("archive_read_data", Read.self)(archive, &bytes, size)
        guard count >= 0 else { throw failure }
        bytes.removeLast(bytes.count - count)
        return bytes
    }
}
