internal import Glibc
internal import Synchronization

/// A file that holds room on the data directory's disk, and gives it up when the store finds no
/// other. Its content means nothing. For any thread.
///
/// SAFETY: paths and structures outlive the system calls that are given them.
final class DiskReserve: Sendable {
    /// Who asks for room. Each leaves some for the next, whose failure costs more.
    enum Claimant {
        case backend
        case log
        case start
    }

    private static let bytesMax: Int = 32 << 20
    /// With less free room a disk counts as full.
    private static let freeBytesMin: Int = 8 << 20
    /// What a start needs for its small files.
    private static let startBytes: Int = 512 << 10

    private let directory: String
    private let wantedBytes: Int
    private let lock: Mutex<Void> = Mutex(())
    private let hasFedLog: Atomic<Bool> = Atomic(false)
    private var path: String { directory + "/reserve" }

    init(directory: String, segmentBytes: Int) {
        self.directory = directory
        // Half of it is the log's: two segments, and what a start needs.
        wantedBytes = min(Self.bytesMax, 4 * (min(segmentBytes, Self.bytesMax) + Self.startBytes))
    }

    /// Whether the log has taken room that has not come back.
    var isLogShort: Bool { hasFedLog.load(ordering: .relaxed) }

    /// Grows the file to its size, but takes no more than half of the free room.
    func refill() {
        lock.withLock { _ in
            guard let free = freeBytes else { return }
            let held: Int = heldBytes
            if free >= Self.freeBytesMin { hasFedLog.store(false, ordering: .relaxed) }
            let size: Int = min(wantedBytes, (free + held) / 2, free + held - Self.freeBytesMin)
            // Room that was given up on a full disk stays free for those who needed it.
            guard size > held else { return }
            let file: Int32 = unsafe open(path, O_WRONLY | O_CREAT | O_CLOEXEC, 0o600)
            guard file >= 0 else { return }
            defer { close(file) }
            if posix_fallocate(file, 0, size) != 0 { _ = ftruncate(file, held) }
        }
    }

    /// Gives up to `bytes` back to the file system.
    /// - Returns: whether there was any to give.
    func release(_ bytes: Int, to claimant: Claimant) -> Bool {
        lock.withLock { _ in
            let held: Int = heldBytes
            let floor: Int =
                switch claimant {
                case .backend: wantedBytes / 2
                case .log: 2 * Self.startBytes
                case .start: 0
                }
            let size: Int = max(floor, held - bytes)
            guard size < held, unsafe truncate(path, size) == 0 else { return false }
            if claimant == .log { hasFedLog.store(true, ordering: .relaxed) }
            return true
        }
    }

    /// Makes room for a start on a full disk.
    func releaseForStart() {
        if let free = freeBytes, free < Self.startBytes { _ = release(Self.startBytes, to: .start) }
    }

    private var heldBytes: Int {
        var status: stat = stat()
        return unsafe stat(path, &status) == 0 ? Int(status.st_size) : 0
    }

    private var freeBytes: Int? {
        var status: statvfs = statvfs()
        guard unsafe statvfs(directory, &status) == 0 else { return nil }
        return Int(min(status.f_bavail, 1 << 36)) * Int(min(status.f_frsize, 1 << 24))
    }
}
