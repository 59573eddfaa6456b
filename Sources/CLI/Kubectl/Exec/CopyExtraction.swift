internal import CommandSupport
internal import Dispatch
internal import Glibc
internal import HostSystem
internal import Primitives
internal import ResourceModel
internal import Runtimes
internal import Synchronization

/// Unpacks a container's tar stream as it arrives. The container chooses what is in it, so only
/// files and directories below the copy are written.
final class CopyExtraction: Sendable {
    /// Of the copied file or directory, in the archive.
    private let name: String
    private let destination: String
    private let failure = Mutex<(any Error)?>(nil)

    init(name: String, destination: String) {
        (self.name, self.destination) = (name, destination)
    }

    /// What has arrived stays if `produce` fails, as it does when tar cannot read one file.
    func run(_ produce: (_ write: @escaping (Bytes) throws -> Void) throws -> Void) throws {
        guard ArchiveEntries.isAvailable else { throw CommandFailure("cp needs libarchive.so.13") }
        let pipe = try Pipe()
        let reader: Descriptor = pipe.reader
        let group = DispatchGroup()
        DispatchQueue(label: "keelson.cp").async(group: group) { self.consume(reader) }
        do {
            defer {
                // Closes the writing end.
                dup2(reader.number, pipe.writer.number)
                group.wait()
            }
            try produce { bytes in
                try self.throwFailure()
                try HostFiles.write(bytes, to: pipe.writer.number, path: self.destination)
            }
        }
        try throwFailure()
    }

    private func throwFailure() throws {
        if let error = failure.withLock({ $0 }) { throw error }
    }

    private func consume(_ reader: Descriptor) {
        do {
            try unpack(try ArchiveEntries("/proc/self/fd/\(reader.number)"))
        } catch ArchiveEntries.Failure.damaged(let reason) {
            failure.withLock {
                $0 = CommandFailure("invalid archive from the container: \(reason)")
            }
        } catch {
            failure.withLock { $0 = error }
        }
        // The writer must not block on the rest.
        while !Descriptors.read(reader.number).isEmpty {}
    }

    private func unpack(_ archive: ArchiveEntries) throws {
        while let entry = try archive.next() {
            let original: String? = entry.link.flatMap { $0.isHard ? localPath($0.target) : nil }
            guard var path = localPath(entry.name),
                entry.isDirectory || entry.isRegularFile || (original ?? path) != path
            else {
                Standard.complain(
                    "warning: skipping \(GoText.quoted(entry.name)): it is a symbolic link, a special file or outside the copy"
                )
                continue
            }
            if entry.isDirectory {
                try HostFiles.makeFolder(path, mode: 0o755)
                continue
            }
            if path == destination, HostFiles.isFolder(path) || BytePath(path).hasTrailingSlash {
                path += "/" + name
            }
            try HostFiles.makeFolder(BytePath(path).directory, mode: 0o755)
            // The second name of a hard link has no content in the archive.
            let source: Descriptor? = try original.map { try HostFiles.open($0, O_RDONLY) }
            let file: Descriptor = try HostFiles.open(path, O_WRONLY | O_CREAT, mode: 0o644)
            var size: Int = 0
            while true {
                let bytes: Bytes =
                    try source.map {
                        try HostFiles.read(from: $0.number, path: path, bytesMax: 1 << 17)
                    }
                    ?? archive.read()
                if bytes.isEmpty { break }
                try HostFiles.write(bytes, to: file.number, path: path)
                size += bytes.count
            }
            // Not before: here too the two names may be one file.
            if HostFiles.status(of: file.number)?.st_size ?? 0 > size {
                try HostCalls.check("truncate", path) { ftruncate(file.number, size) }
            }
        }
    }

    /// Nil for a name outside the copy.
    private func localPath(_ entry: String) -> String? {
        let top: [String] = name == "." ? [] : [name]
        let parts: [String] = BytePath(entry).components.filter { $0 != "." }
        guard BytePath(entry).isLocal, parts.starts(with: top) else { return nil }
        return ([destination] + parts.dropFirst(top.count)).joined(separator: "/")
    }
}
