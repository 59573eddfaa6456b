internal import Glibc
internal import Primitives

/// A file operation that failed, with the path and the system's reason.
package struct PrivateFileError: Error, CustomStringConvertible {
    package let description: String
}

/// Keys, certificates and credentials on disk: mode 0600, in directories of mode 0700.
///
/// SAFETY: the C functions only use the paths and buffers that they are lent for one call.
package enum PrivateFiles {
    package static func exists(_ path: String) -> Bool { unsafe access(path, F_OK) == 0 }

    /// Nil if the file does not exist.
    package static func read(_ path: String) throws(PrivateFileError) -> String? {
        let file: Int32 = unsafe open(path, O_RDONLY | O_CLOEXEC)
        if file < 0, errno == ENOENT { return nil }
        guard file >= 0 else { throw failure("open", path) }
        defer { close(file) }
        var bytes: [UInt8] = []
        var buffer: [UInt8] = [UInt8](repeating: 0, count: 16_384)
        while true {
            let count: Int = unsafe Glibc.read(file, &buffer, 16_384)
            guard count >= 0 else { throw failure("read", path) }
            if count == 0 { return String(decoding: bytes, as: UTF8.self) }
            bytes += buffer.prefix(count)
        }
    }

    /// Replaces the files durably, in this order. None is replaced until all have been written, so
    /// a full disk never separates a certificate from its key.
    package static func write(_ files: [(path: String, text: String)]) throws(PrivateFileError) {
        do {
            for file in files { try stage(file.text, at: file.path + ".part") }
        } catch {
            for file in files { unsafe unlink(file.path + ".part") }
            throw error
        }
        for (path, _) in files where unsafe rename(path + ".part", path) != 0 {
            throw failure("replace", path)
        }
        for path in Set(files.map { parent(of: $0.path) }) {
            let directory: Int32 = unsafe open(path, O_RDONLY | O_CLOEXEC)
            guard directory >= 0 else { throw failure("open", path) }
            defer { close(directory) }
            guard fsync(directory) == 0 else { throw failure("sync", path) }
        }
    }

    package static func makeDirectory(_ path: String) throws(PrivateFileError) {
        guard !exists(path) else { return }
        try makeDirectory(parent(of: path))
        guard unsafe mkdir(path, 0o700) == 0 || errno == EEXIST else {
            throw failure("create", path)
        }
    }

    private static func stage(_ text: String, at path: String) throws(PrivateFileError) {
        try makeDirectory(parent(of: path))
        unsafe unlink(path)
        let file: Int32 = unsafe open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0o600)
        guard file >= 0 else { throw failure("create", path) }
        defer { close(file) }
        var rest: [UInt8] = Array(text.utf8)
        while !rest.isEmpty {
            let count: Int = unsafe Glibc.write(file, rest, rest.count)
            guard count > 0 else { throw failure("write", path) }
            rest.removeFirst(count)
        }
        guard fsync(file) == 0 else { throw failure("sync", path) }
    }

    private static func parent(of path: String) -> String {
        BytePath(path).directory
    }

    private static func failure(_ verb: String, _ path: String) -> PrivateFileError {
        let reason: String = unsafe String(cString: strerror(errno))
        return PrivateFileError(description: "cannot \(verb) \(path): \(reason)")
    }
}
