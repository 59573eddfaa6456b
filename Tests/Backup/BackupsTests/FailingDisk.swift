import Environment
import Storage

/// A disk on which one operation fails, or all from it on.
final class FailingDisk: Disk {
    private let disk = PosixDisk()
    private var left: Int
    private let failsForGood: Bool
    /// Done once, before the first lock is opened.
    var beforeLock: (() -> Void)?
    /// Done once, before the first operation after the one that failed.
    var afterFailure: (() -> Void)?

    init(at number: Int, forGood: Bool) {
        left = number
        failsForGood = forGood
    }

    private func count(_ path: String) throws(DiskError) {
        left -= 1
        if left < -1, let action = afterFailure {
            afterFailure = nil
            action()
        }
        if left == -1 || (left < 0 && failsForGood) {
            throw .failed(operation: "test", path: path, code: 5)
        }
    }

    func createDirectory(_ path: String) throws(DiskError) {
        try count(path)
        try disk.createDirectory(path)
    }

    func list(_ path: String) throws(DiskError) -> [String] {
        try count(path)
        return try disk.list(path)
    }

    func exists(_ path: String) -> Bool { disk.exists(path) }

    func open(_ path: String, _ mode: OpenMode) throws(DiskError) -> any DiskFile {
        if path.hasSuffix("/lock"), let action = beforeLock {
            beforeLock = nil
            action()
        }
        try count(path)
        return try disk.open(path, mode)
    }

    func rename(_ path: String, to newPath: String) throws(DiskError) {
        try count(path)
        try disk.rename(path, to: newPath)
    }

    func remove(_ path: String) throws(DiskError) {
        try count(path)
        try disk.remove(path)
    }

    func removeDirectory(_ path: String) throws(DiskError) {
        try count(path)
        try disk.removeDirectory(path)
    }

    func syncDirectory(_ path: String) throws(DiskError) {
        // The backend ends the process if this one fails.
        if !path.hasSuffix("/backend") { try count(path) }
        try disk.syncDirectory(path)
    }
}
