internal import CProcess
internal import Glibc
internal import HostSystem
internal import Primitives
internal import SyncPlanning

/// Reads an untrusted directory. Paths are relative to it, and a link that leaves it is refused.
///
/// SAFETY: the path lives for the duration of the call.
struct FileTree {
    let root: String

    /// Nil if nothing is there.
    func status(_ path: String) throws -> stat? {
        let directory: Descriptor = try HostFiles.open(root, O_RDONLY | O_DIRECTORY)
        defer { withExtendedLifetime(directory) {} }
        let number: Int32 = unsafe keelson_open_beneath(directory.number, "./" + path)
        guard number >= 0 else {
            if errno == ENOENT || errno == ENOTDIR { return nil }
            throw SyncFailure.invalid(
                "\(path): "
                    + (errno == EXDEV
                        ? "a symbolic link leaves the source" : HostCalls.words(errno)))
        }
        defer { close(number) }
        return HostFiles.status(of: number)
    }

    func read(_ path: String) throws -> Bytes {
        guard let status = try status(path), status.st_mode.kind == S_IFREG else {
            throw SyncFailure.invalid("\(path): no such file")
        }
        guard status.st_size <= SourceLimits.renderedBytes else {
            throw SyncFailure.invalid(
                "\(path) is larger than \(SourceLimits.renderedBytes >> 20) MiB")
        }
        return try HostFiles.read(root + "/" + path, bytesMax: SourceLimits.renderedBytes)
    }

    /// The files at and below a path, sorted.
    /// - Parameters:
    ///   - isSkipped: leaves out a file or a whole directory.
    ///   - isUnit: makes a directory one entry of the result.
    func files(
        in start: String, skipping isSkipped: (String) -> Bool,
        isUnit: (String) throws -> Bool = { _ in false }
    ) throws -> [String] {
        var pending: [String] = [
            BytePath(start).components.filter { $0 != "." }.joined(separator: "/")
        ]
        var found: [String] = []
        var count: Int = 0
        while let path = pending.popLast() {
            // Leaving it out would prune its objects.
            guard let kind = try status(path)?.st_mode.kind else {
                throw SyncFailure.invalid("\(path): no such file or directory")
            }
            guard kind == S_IFDIR, try !isUnit(path) else {
                found.append(path)
                continue
            }
            let entries: [DirectoryEntry] = try DirectoryEntry.all(
                in: HostFiles.open(root + "/" + path, O_RDONLY | O_DIRECTORY), at: path)
            count += entries.count
            guard count <= SourceLimits.files else {
                throw SyncFailure.invalid("the source has more than \(SourceLimits.files) files")
            }
            pending += entries.map { path.isEmpty ? $0.text : path + "/" + $0.text }.filter {
                !isSkipped($0)
            }
        }
        return found.sorted()
    }

    static func isHidden(_ path: String) -> Bool {
        BytePath(path).name.utf8.first == UInt8(ascii: ".")
    }
}
