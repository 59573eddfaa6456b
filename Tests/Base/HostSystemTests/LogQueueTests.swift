import Dispatch
import HostSystem
import Synchronization
import TestThreads
import Testing

@Suite(.ownThreads) struct LogQueueTests {
    private final class Destination: Sendable {
        let lines = Mutex<[String]>([])
        let gate = DispatchSemaphore(value: 0)
        let reported = DispatchSemaphore(value: 0)

        /// Stuck until the gate is signalled; the line `bad` cannot be written.
        func queue(bytesMax: Int) -> LogQueue {
            LogQueue(
                bytesMax: bytesMax,
                sink: { [self] bytes in
                    gate.wait()
                    gate.signal()
                    let line = String(decoding: bytes, as: UTF8.self)
                    if line != "bad" { lines.withLock { $0.append(line) } }
                    return line != "bad"
                },
                reportDrops: { [self] count in
                    lines.withLock { $0.append("dropped \(count)") }
                    reported.signal()
                    return true
                })
        }

        func linesUntilReport() -> [String] {
            gate.signal()
            #expect(reported.wait(timeout: .now() + .seconds(120)) == .success)
            return lines.withLock { $0 }
        }
    }

    @Test func `a stuck destination costs the newest lines, which are counted`() {
        let destination = Destination()
        let queue = destination.queue(bytesMax: 9)
        for number in 100..<1_000 { queue.append("\(number)") }
        #expect(LogQueue.droppedLines >= 897)
        #expect(destination.linesUntilReport() == ["100", "101", "102", "dropped 897"])
    }

    @Test func `a line that cannot be written is counted`() {
        let destination = Destination()
        let queue = destination.queue(bytesMax: 100)
        for line in ["one", "bad"] { queue.append(line) }
        #expect(destination.linesUntilReport() == ["one", "dropped 1"])
    }
}
