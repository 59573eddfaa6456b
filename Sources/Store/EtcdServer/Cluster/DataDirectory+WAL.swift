internal import Environment
internal import Primitives

/// A write-ahead log outside the data directory (`--wal-dir`). `member/log` is then a plain file
/// that names the place, so that no version of Keelson starts without that log.
extension DataDirectory {
    private var logPath: String { memberPath + "/log" }
    /// Exists while the log in `--wal-dir` is being set up, and says that it is this member's.
    private var movingPath: String { memberPath + "/log.moving" }

    /// The directory of the log for a value of `--wal-dir`.
    func logDirectory(walDirectory: String) -> String {
        walDirectory.isEmpty ? logPath : walDirectory + "/log"
    }

    func refuseEtcdLog(in walDirectory: String, remedy: String) throws {
        guard !walDirectory.isEmpty, disk.exists(walDirectory),
            try disk.list(walDirectory).contains(where: { $0.hasSuffix(".wal") })
        else { return }
        throw FolderError.damaged("\(walDirectory) holds etcd's log" + remedy)
    }

    /// Makes sure that the log is where `walDirectory` says; moves it there from `member/log`.
    func placeLog(walDirectory: String) throws {
        let isInside: Bool = disk.exists(logPath + "/.")
        let isOutside: Bool = !isInside && (disk.exists(logPath) || disk.exists(movingPath))
        let target: String = logDirectory(walDirectory: walDirectory)
        if walDirectory.isEmpty {
            guard !isOutside else {
                throw FolderError.damaged(
                    "this member keeps its log in a --wal-dir, which \(logPath) names: "
                        + "give that flag")
            }
            if disk.exists(movingPath) { try disk.remove(movingPath) }
            return
        }
        if isOutside, !disk.exists(movingPath) {
            guard disk.exists(target) else {
                throw FolderError.damaged(
                    "\(target) does not exist: \(logPath) names the --wal-dir of this member")
            }
            return
        }
        let lock: any DiskFile = try disk.open(memberPath + "/lock", .createIfMissing)
        defer { lock.close() }
        try lock.lock()
        guard disk.exists(movingPath) || !disk.exists(target) else {
            throw FolderError.damaged(
                "\(target) holds the log of another data directory: remove it, or name another "
                    + "--wal-dir")
        }
        try replace(movingPath, with: target + "\n")
        if isInside { try disk.removeDirectory(target) }
        try disk.createDirectory(target)
        if isInside { try copyLog(to: target) }
        try disk.syncDirectory(target)
        try disk.syncDirectory(walDirectory)
        if isInside { try disk.rename(logPath, to: logPath + ".old") }
        try replace(logPath, with: target + "\n")
        try disk.removeDirectory(logPath + ".old")
        try disk.remove(movingPath)
        try disk.syncDirectory(memberPath)
    }

    private func copyLog(to target: String) throws {
        for name in try disk.list(logPath) {
            let source: any DiskFile = try disk.open(logPath + "/" + name, .reading)
            defer { source.close() }
            let copy: any DiskFile = try disk.open(target + "/" + name, .new)
            defer { copy.close() }
            let size: Int = try source.size()
            for offset in stride(from: 0, to: size, by: 1 << 20) {
                try copy.write(
                    source.read(at: offset, count: min(1 << 20, size - offset)), at: offset)
            }
            try copy.sync()
        }
    }
}
