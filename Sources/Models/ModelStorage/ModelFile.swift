internal import Glibc
internal import HostSystem
package import ModelSources
package import Primitives
internal import Runtimes

/// A file of this machine that is read in pieces, or a directory of such files.
package actor ModelFile {
    private static let pieceBytes: Int = 1 << 20
    /// Ends a loop of symbolic links.
    private static let depthMax: Int = 32

    private let path: String
    private let root: String?
    private var file: Descriptor?
    private let executor: QueueExecutor = QueueExecutor(label: "keelson.model.file")

    /// The queue on which it waits for the disk. SAFETY: the actor keeps its executor.
    package nonisolated var unownedExecutor: UnownedSerialExecutor {
        unsafe executor.asUnownedSerialExecutor()
    }

    /// - Parameter root: a directory that symbolic links must not lead out of.
    package init(_ path: String, within root: String? = nil) {
        self.path = path
        self.root = root
    }

    /// The files below a directory; nil if the path is something else.
    package func list() throws(ModelFailure) -> [(name: String, sizeBytes: Int64)]? {
        guard HostFiles.isFolder(path) else { return nil }
        var files: [(name: String, sizeBytes: Int64)] = []
        var pending: [(prefix: String, depth: Int)] = [("", 0)]
        var seen: Int = 0
        while let (prefix, depth) = pending.popLast() {
            _ = try opened(path + "/" + prefix)
            for name in HostFiles.names(in: path + "/" + prefix).map({ prefix + $0 }) {
                seen += 1
                guard seen <= 10 * ModelFiles.countMax, depth < Self.depthMax else {
                    throw .invalid("\(path) has too many files or levels, or a loop of links")
                }
                let status: stat? = HostFiles.status(path + "/" + name)
                if status?.st_mode.kind == S_IFDIR {
                    pending.append((name + "/", depth + 1))
                } else {
                    files.append((name, Int64(status?.st_size ?? 0)))
                }
            }
        }
        return files
    }

    /// Opens the file, or one of the directory. - Returns: its size.
    @discardableResult
    package func open(_ name: String = "") throws(ModelFailure) -> Int64 {
        let place: String = name.isEmpty ? path : path + "/" + name
        let file: Descriptor = try opened(place)
        guard let status = HostFiles.status(of: file.number), status.st_mode.kind == S_IFREG else {
            throw .unavailable("\(place) is not a regular file")
        }
        self.file = file
        return Int64(status.st_size)
    }

    private func opened(_ place: String) throws(ModelFailure) -> Descriptor {
        // Without waiting, should it be a pipe.
        func descriptor(_ path: String) throws(ModelFailure) -> Descriptor {
            try disk { () throws(HostFailure) in try HostFiles.open(path, O_RDONLY | O_NONBLOCK) }
        }
        func real(_ file: Descriptor) -> String? {
            withExtendedLifetime(file) { HostFiles.link("/proc/self/fd/\(file.number)") }
        }
        let file: Descriptor = try descriptor(place)
        guard let root else { return file }
        // Asked of the open file, so that a link cannot be swapped in after the check.
        guard let inside = real(try descriptor(root)), let found = real(file),
            BytePath(found).isWithin(inside)
        else { throw .invalid("a symbolic link leads outside the volume") }
        return file
    }

    /// A range of the file; shorter at its end.
    func read(from offset: Int64, count: Int) throws(ModelFailure) -> Bytes {
        let file: Descriptor = try opened(path)
        defer { withExtendedLifetime(file) {} }
        return try disk { () throws(HostFailure) in
            _ = try HostCalls.check("lseek", path) { lseek(file.number, Int(offset), SEEK_SET) }
            return try HostFiles.read(from: file.number, path: path, bytesMax: count)
        }
    }

    /// The next piece; nil at the end.
    package func next() throws(ModelFailure) -> Bytes? {
        guard let file else { return nil }
        let piece: Bytes = try disk { () throws(HostFailure) in
            try HostFiles.read(from: file.number, path: path, bytesMax: Self.pieceBytes)
        }
        return piece.isEmpty ? nil : piece
    }
}
