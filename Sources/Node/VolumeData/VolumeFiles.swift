internal import CProcess
internal import Glibc
internal import HostSystem
internal import Primitives
internal import Runtimes

/// What backups need of a volume's files besides restic. Every call blocks.
///
/// SAFETY: the kernel gets locals that outlive the calls.
enum VolumeFiles {
    private static let omit: Int = (1 << 30) - 2
    private static let now: Int = (1 << 30) - 1
    private static let seekData: Int32 = 3
    private static let seekHole: Int32 = 4
    private static let blockBytes: Int = 4_096

    /// The length of all files, and the same without holes.
    static func sizes(_ path: String) throws(HostFailure) -> (bytes: Int64, dataBytes: Int64) {
        var (bytes, dataBytes): (Int64, Int64) = (0, 0)
        var linked: Set<UInt> = []
        try VolumeTree.forEachFile(in: path) { file, status in
            guard status.st_nlink == 1 || linked.insert(status.st_ino).inserted else { return }
            let length: Int64 = Int64(status.st_size)
            let used: Int64 = Int64(status.st_blocks) * 512
            bytes = bytes.addingReportingOverflow(length).overflow ? .max : bytes + length
            // Compression also makes a file smaller than its length.
            let data: Int64 = used < length && hasHole(file, status) ? used : length
            dataBytes += data
        }
        return (bytes, dataBytes)
    }

    private static func hasHole(_ path: String, _ status: stat) -> Bool {
        // A file that cannot be opened is restic's to report.
        guard let file = try? HostFiles.open(path, O_RDONLY | O_NONBLOCK) else { return false }
        return withExtendedLifetime(file) { lseek(file.number, 0, seekHole) < status.st_size }
    }

    /// Makes restic read again the files that were changed since a moment. It goes by timestamps,
    /// which miss a write in the tick in which it read, and one to a page that is mapped and dirty.
    /// Setting the access time advances the change time, and no program depends on either.
    static func markChanged(in path: String, sinceNanoseconds since: Int64) throws(HostFailure) {
        let times: [timespec] = [
            timespec(tv_sec: 0, tv_nsec: now), timespec(tv_sec: 0, tv_nsec: omit),
        ]
        try VolumeTree.forEachFile(in: path) { file, status throws(HostFailure) in
            let changed: timespec = status.st_ctim
            guard Int64(changed.tv_sec) * 1_000_000_000 + Int64(changed.tv_nsec) >= since else {
                return
            }
            try HostCalls.check("utimensat", path) { unsafe utimensat(AT_FDCWD, file, times, 0) }
        }
    }

    /// Turns blocks of zeros into holes, and keeps each file's times and mode.
    static func digHoles(in path: String) throws(HostFailure) {
        let zeros: Bytes = Bytes(repeating: 0, count: blockBytes)
        var buffer: Bytes = Bytes(repeating: 0, count: 1 << 20)
        try VolumeTree.forEachFile(in: path) { name, status throws(HostFailure) in
            // Without root a read-only file cannot be opened, and stays as it is.
            guard status.st_size >= blockBytes, let file = try? HostFiles.open(name, O_RDWR) else {
                return
            }
            var offset: Int = 0
            while case let start = lseek(file.number, offset, seekData), start >= 0 {
                let count: Int = unsafe pread(file.number, &buffer, 1 << 20, start)
                guard count > 0 else { break }
                var hole: Int = 0
                for block in stride(from: 0, through: count, by: blockBytes) {
                    if block + blockBytes <= count, isZero(buffer, at: block, like: zeros) {
                        continue
                    }
                    if block > hole { HostFiles.punchHole(file, at: start + hole, block - hole) }
                    hole = block + blockBytes
                }
                offset = start + count
            }
            try HostCalls.check("futimens", path) {
                unsafe futimens(file.number, [status.st_atim, status.st_mtim])
            }
            try HostCalls.check("fchmod", path) { fchmod(file.number, status.st_mode & 0o7777) }
        }
    }

    private static func isZero(_ buffer: Bytes, at offset: Int, like zeros: Bytes) -> Bool {
        unsafe buffer.withUnsafeBytes { bytes in
            guard let start = bytes.baseAddress else { return false }
            return unsafe memcmp(start + offset, zeros, zeros.count) == 0
        }
    }

    /// Without root, a read-only directory cannot be emptied.
    static func remove(_ path: String) throws(HostFailure) {
        // The removal reports what is in its way.
        func opened(_ directory: Descriptor?) -> [DirectoryEntry] {
            guard let directory, geteuid() != 0 else { return [] }
            _ = fchmod(directory.number, 0o700)
            return (try? DirectoryEntry.all(in: directory, at: path)) ?? []
        }
        var unvisited: [DirectoryEntry] = opened(
            try? HostFiles.open(path, O_RDONLY | O_DIRECTORY | O_NOFOLLOW))
        while let next = unvisited.popLast() {
            unvisited += opened(try? next.open(O_RDONLY | O_DIRECTORY, as: path))
        }
        try HostFiles.removeTree(path)
    }

    /// Without root, a directory must be writable to get another parent.
    static func move(_ entry: DirectoryEntry, into target: Descriptor) throws(HostFailure) {
        let name: String = entry.text
        // Anything else is renamed as it is.
        guard let directory = try? entry.open(O_RDONLY | O_DIRECTORY, as: name),
            let mode = HostFiles.status(of: directory.number)?.st_mode, mode & S_IWUSR == 0
        else { return try entry.move(into: target, as: nil, path: name) }
        try HostCalls.check("fchmod", name) { fchmod(directory.number, mode & 0o7777 | S_IWUSR) }
        try entry.move(into: target, as: nil, path: name)
        try HostCalls.check("fchmod", name) { fchmod(directory.number, mode & 0o7777) }
    }

    /// Of the symlink itself, if the path names one.
    static func status(ofEntry path: Bytes) -> stat? {
        var status = stat()
        let name: [CChar] = (path + [0]).map { CChar(truncatingIfNeeded: $0) }
        return unsafe lstat(name, &status) == 0 ? status : nil
    }

    /// For reading. It follows no symlink.
    static func open(entry path: Bytes) throws(HostFailure) -> Descriptor {
        let name: [CChar] = (path + [0]).map { CChar(truncatingIfNeeded: $0) }
        return Descriptor(
            try HostCalls.check("open", String(decoding: path, as: UTF8.self)) {
                unsafe Glibc.open(name, O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC)
            })
    }

    /// It neither follows a symlink nor replaces a file.
    static func hardLink(_ path: String, as target: String) throws(HostFailure) {
        try HostCalls.check("linkat", target) { unsafe linkat(AT_FDCWD, path, AT_FDCWD, target, 0) }
    }

    /// The status of an entry near the top that this user may not read.
    static func firstUnreadable(in path: String, depth: Int = 3, width: Int = 20) -> stat? {
        guard HostFiles.link(path) == nil, BytePath(path).name != "lost+found" else { return nil }
        guard unsafe access(path, R_OK) == 0 else { return HostFiles.status(path) }
        for name in depth == 0 ? [] : HostFiles.names(in: path).prefix(width) {
            if let found = firstUnreadable(in: "\(path)/\(name)", depth: depth - 1, width: width) {
                return found
            }
        }
        return nil
    }

    /// The sum of the files' change times that are at or after a moment, all in nanoseconds.
    static func changes(_ path: String, since: Int64) throws(HostFailure) -> Int64 {
        var sum: Int64 = 0
        try VolumeTree.forEachFile(in: path) { _, status in
            let time = Int64(status.st_ctim.tv_sec * 1_000_000_000 + status.st_ctim.tv_nsec)
            if time >= since { sum &+= time }
        }
        return sum
    }

    static func copyOwnerAndMode(from source: String, to path: String) throws(HostFailure) {
        guard let status = HostFiles.status(source) else { return }
        let directory: Descriptor = try HostFiles.open(path, O_RDONLY | O_DIRECTORY)
        defer { withExtendedLifetime(directory) {} }
        // An NFS server may refuse both for the root of its export.
        _ = fchown(directory.number, status.st_uid, status.st_gid)
        _ = fchmod(directory.number, status.st_mode & 0o7777)
    }

    /// The free and the total bytes of a file system.
    static func space(at path: String) -> (available: Int64, capacity: Int64)? {
        var facts: statvfs = statvfs()
        guard unsafe statvfs(path, &facts) == 0, facts.f_blocks > 0 else { return nil }
        return (
            Int64(clamping: facts.f_bavail &* facts.f_frsize),
            Int64(clamping: facts.f_blocks &* facts.f_frsize)
        )
    }

    /// The path without symlinks: restic would save a volume that is one as a link.
    static func resolved(_ path: String) throws(HostFailure) -> String {
        let directory: Descriptor = try HostFiles.open(path, O_RDONLY | O_DIRECTORY)
        return withExtendedLifetime(directory) {
            HostFiles.link("/proc/self/fd/\(directory.number)") ?? path
        }
    }
}

extension HostFiles {
    /// A file system without holes keeps the zeros.
    fileprivate static func punchHole(_ file: Descriptor, at offset: Int, _ count: Int) {
        _ = keelson_punch_hole(file.number, offset, count)
    }
}
