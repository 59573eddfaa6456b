internal import Dispatch
internal import Glibc
internal import Synchronization

/// Writes log lines on a thread of its own, so that a reader that is stuck or a disk that hangs
/// never holds up the thread that logs. A line that finds the queue full, or cannot be written, is
/// dropped and counted. What is queued when the process exits gets three seconds to leave.
///
/// SAFETY: `write` is given a buffer with its size, and `poll` one structure; neither keeps them.
package final class LogQueue: Sendable {
    /// Blocks for as long as it needs, and returns whether the whole line was written.
    package typealias Sink = @Sendable ([UInt8]) -> Bool

    /// For processes and messages that have no logger.
    package static let standardError: LogQueue = LogQueue(descriptor: STDERR_FILENO) {
        "keelson: dropped \($0) log lines\n"
    }

    /// The lines that all queues of this process have dropped.
    package static var droppedLines: Int { dropped.load(ordering: .relaxed) }

    private static let dropped: Atomic<Int> = Atomic(0)
    private static let writers: DispatchGroup = {
        atexit { _ = LogQueue.writers.wait(timeout: .now() + .seconds(3)) }
        return DispatchGroup()
    }()

    private struct State {
        var lines: [[UInt8]] = []
        /// Of the queued lines and of those being written.
        var sizeBytes: Int = 0
        var unreportedDrops: Int = 0
        var isWriting: Bool = false
    }

    private let bytesMax: Int
    private let sink: Sink
    private let reportDrops: @Sendable (Int) -> Bool
    private let state: Mutex<State> = Mutex(State())
    private let thread: DispatchQueue = DispatchQueue(label: "keelson.log")

    /// - Parameter reportDrops: is told how many lines were dropped, after the lines that were
    ///   queued at the time. If it returns false, they are reported again after the next lines.
    package init(
        bytesMax: Int, sink: @escaping Sink, reportDrops: @escaping @Sendable (Int) -> Bool
    ) {
        self.bytesMax = bytesMax
        self.sink = sink
        self.reportDrops = reportDrops
    }

    /// A queue of 1 MiB for a file or a standard stream.
    /// - Parameter notice: the line that says how many were dropped.
    package convenience init(descriptor: Int32, notice: @escaping @Sendable (Int) -> String) {
        self.init(
            bytesMax: 1 << 20, sink: { Self.write($0, to: descriptor) },
            reportDrops: { Self.write(Array(notice($0).utf8), to: descriptor) })
    }

    /// Never blocks.
    package func append(_ line: String) { append(Array(line.utf8)) }

    /// Never blocks. An idle queue takes a line of any size.
    package func append(_ line: [UInt8]) {
        let startsWriter: Bool = state.withLock { state in
            guard state.sizeBytes == 0 || state.sizeBytes + line.count <= bytesMax else {
                Self.countDrop(&state)
                return false
            }
            state.lines.append(line)
            state.sizeBytes += line.count
            defer { state.isWriting = true }
            return !state.isWriting
        }
        if startsWriter { thread.async(group: Self.writers) { self.drain() } }
    }

    /// Writes all of a line, however long that takes; `errno` says why it could not.
    package static func write(_ line: [UInt8], to descriptor: Int32) -> Bool {
        var rest: ArraySlice<UInt8> = line[...]
        while !rest.isEmpty {
            let count: Int = unsafe rest.withUnsafeBytes {
                unsafe Glibc.write(descriptor, $0.baseAddress, $0.count)
            }
            guard count >= 0 || errno == EINTR || errno == EAGAIN else { return false }
            rest = rest.dropFirst(max(0, count))
            // Another process that shares the stream may have made it non-blocking.
            var wanted: pollfd = pollfd(fd: descriptor, events: Int16(POLLOUT), revents: 0)
            if count < 0 { _ = unsafe poll(&wanted, 1, -1) }
        }
        return true
    }

    private func drain() {
        while true {
            let (lines, drops): ([[UInt8]], Int) = state.withLock { state in
                defer { state.lines = [] }
                state.isWriting = !state.lines.isEmpty
                return (state.lines, state.unreportedDrops)
            }
            guard !lines.isEmpty else { return }
            for line in lines {
                let isWritten: Bool = sink(line)
                state.withLock { state in
                    state.sizeBytes -= line.count
                    if !isWritten { Self.countDrop(&state) }
                }
            }
            // With lines still queued, later drops belong behind those.
            let count: Int = state.withLock { $0.lines.isEmpty ? $0.unreportedDrops : drops }
            if count > 0, reportDrops(count) { state.withLock { $0.unreportedDrops -= count } }
        }
    }

    private static func countDrop(_ state: inout State) {
        state.unreportedDrops += 1
        dropped.add(1, ordering: .relaxed)
    }
}
