internal import CProcess
internal import Glibc
package import Primitives

/// Rewrites a file that belongs to the user and that other programs change too, such as a kubeconfig.
///
/// SAFETY: paths are lent for one call, and the result of `realpath` is copied before it is freed.
package enum UserFile {
    /// A lock file that stays this long was left by a crash.
    private static let staleLockAge: Duration = .seconds(5)

    /// Runs a read-modify-write of the files while neither Keelson nor kubectl changes them.
    package static func withLock(on paths: [String], _ body: () throws -> Void) throws {
        // Our processes queue up at the directory, whose lock ends with its holder.
        let directories: Set<String> = Set(paths.map { resolved(BytePath(resolved($0)).directory) })
        // Where a directory cannot be locked, as on NFS, the lock files below remain.
        let held: [Descriptor] = directories.sorted().compactMap { path in
            guard let directory = try? HostFiles.open(path, O_RDONLY) else { return nil }
            return flock(directory.number, LOCK_EX) == 0 ? directory : nil
        }
        var lockFiles: [String] = []
        defer {
            for path in lockFiles { unsafe unlink(path) }
            for directory in held { flock(directory.number, LOCK_UN) }
        }
        for path in Set(paths).sorted() where try createLockFile(path + ".lock") {
            lockFiles.append(path + ".lock")
        }
        try body()
    }

    /// Keeps the file's owner, mode, links and ACL. The change is atomic if a new file can have
    /// all of those, and in place otherwise. A file that did not exist gets mode 0600.
    package static func write(_ bytes: Bytes, to given: String) throws(HostFailure) {
        let path: String = resolved(given)
        let old: stat? = HostFiles.status(path)
        let hasAttributes: Bool = unsafe listxattr(path, nil, 0) > 0
        if old?.st_nlink ?? 1 == 1, old?.st_mode.kind ?? S_IFREG == S_IFREG, !hasAttributes,
            HostFiles.link(path) == nil
        {
            do {
                return try replace(path, like: old, with: bytes)
            } catch {
                // Another user's file, a read-only directory, or a bind mount.
                guard [EPERM, EACCES, EROFS, EBUSY, EINVAL].contains(error.code) else {
                    throw error
                }
            }
        }
        let file: Descriptor = try HostFiles.open(path, O_WRONLY | O_CREAT)
        // A full disk must fail before the old content is touched.
        let code: Int32 = posix_fallocate(file.number, 0, bytes.count)
        guard code != ENOSPC, code != EDQUOT else { throw HostFailure("write", path, code) }
        try HostFiles.write(bytes, to: file.number, path: path)
        try HostCalls.check("truncate", path) { ftruncate(file.number, bytes.count) }
        try HostCalls.check("fsync", path) { fsync(file.number) }
    }

    private static func replace(_ path: String, like old: stat?, with bytes: Bytes)
        throws(HostFailure)
    {
        let draft: String = path + ".part"
        unsafe unlink(draft)
        defer { unsafe unlink(draft) }
        let file: Descriptor = try HostFiles.open(draft, O_WRONLY | O_CREAT | O_EXCL)
        if let old {
            try HostCalls.check("chown", path) { fchown(file.number, old.st_uid, old.st_gid) }
            try HostCalls.check("chmod", path) { fchmod(file.number, old.st_mode & 0o7777) }
        }
        try HostFiles.write(bytes, to: file.number, path: path)
        try HostCalls.check("fsync", path) { fsync(file.number) }
        try HostFiles.rename(draft, to: path)
        try HostFiles.sync(BytePath(path).directory)
    }

    /// client-go's lock: an empty file that exists while the change is made.
    /// - Returns: false if this user cannot create files there.
    private static func createLockFile(_ path: String) throws(HostFailure) -> Bool {
        let deadline: ContinuousClock.Instant = .now + staleLockAge
        while ContinuousClock.now < deadline {
            do {
                _ = try HostFiles.open(path, O_RDONLY | O_CREAT | O_EXCL)
                return true
            } catch {
                if [EACCES, EPERM, EROFS, ENOENT].contains(error.code) { return false }
                guard error.code == EEXIST else { throw error }
                usleep(10_000)
            }
        }
        return true
    }

    /// Without symbolic links, if the file exists.
    private static func resolved(_ path: String) -> String {
        guard let real = unsafe realpath(path, nil) else { return path }
        defer { unsafe free(real) }
        return unsafe String(cString: real)
    }
}
