internal import APIServer
internal import Glibc
internal import HostSystem
internal import Logging
internal import Synchronization

/// Keeps the writes of the audit log off the path of requests.
struct QueuedAudit: AuditSink {
    private let queue: LogQueue

    init(_ file: AuditFile, log: Logger) {
        queue = LogQueue(
            bytesMax: 16 << 20, sink: { file.write($0) },
            reportDrops: { count in
                // A write that fails has been logged with its reason.
                guard !file.isFailing else { return false }
                log.error("dropped audit events", metadata: ["count": "\(count)"])
                return true
            })
    }

    var nowMicroseconds: Int64 { HostClock.now() / 1_000 }

    func append(_ line: [UInt8]) { queue.append(line) }
}

/// The file of `--audit-log-path`. At its size limit it becomes `PATH.1`, and older ones move up.
///
/// SAFETY: the C functions only read the paths that they are lent.
final class AuditFile: Sendable {
    private struct State {
        var descriptor: Int32
        var size: Int
        var isFailing: Bool = false
    }

    private let path: String
    private let bytesMax: Int
    private let backupsMax: Int
    private let log: Logger
    private let state: Mutex<State>

    /// - Parameter path: `-` for standard output.
    init(path: String, bytesMax: Int, backupsMax: Int, log: Logger) throws(LifecycleError) {
        self.path = path
        self.bytesMax = path == "-" ? .max : bytesMax
        self.backupsMax = backupsMax
        self.log = log
        let descriptor: Int32 = path == "-" ? 1 : Self.open(path)
        guard descriptor >= 0 else {
            throw LifecycleError("cannot open --audit-log-path \(path): \(Self.lastError)")
        }
        state = Mutex(State(descriptor: descriptor, size: max(0, lseek(descriptor, 0, SEEK_END))))
    }

    var isFailing: Bool { state.withLock { $0.isFailing } }

    /// Blocks until the line is written, and returns whether it was.
    func write(_ line: [UInt8]) -> Bool {
        state.withLock { state in
            if state.size > 0, line.count > bytesMax - state.size { rotate(&state) }
            let isWritten: Bool = LogQueue.write(line, to: state.descriptor)
            if !isWritten, !state.isFailing {
                let reason: String = Self.lastError
                log.error(
                    "failed to write the audit log; events are lost",
                    metadata: ["reason": "\(reason)"])
            }
            state.isFailing = !isWritten
            if isWritten { state.size += line.count }
            return isWritten
        }
    }

    private func rotate(_ state: inout State) {
        for number in (1...backupsMax).reversed() {
            // The older ones may not exist yet.
            _ = unsafe rename(number == 1 ? path : "\(path).\(number - 1)", "\(path).\(number)")
        }
        state.size = 0
        let next: Int32 = Self.open(path)
        guard next >= 0 else {
            return log.error(
                "failed to rotate the audit log", metadata: ["reason": "\(Self.lastError)"])
        }
        close(state.descriptor)
        state.descriptor = next
    }

    private static func open(_ path: String) -> Int32 {
        unsafe Glibc.open(path, O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0o600)
    }

    private static var lastError: String { unsafe String(cString: strerror(errno)) }
}
