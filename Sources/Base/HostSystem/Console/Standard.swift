internal import Dispatch
internal import FoundationEssentials
internal import Glibc

/// The streams of the process.
package enum Standard {
    /// Whether somebody looks at a terminal.
    package static var isTerminal: Bool { StandardStream.output.isTerminal }

    /// Whether output may be coloured.
    package static var isColoured: Bool {
        isTerminal && ProcessInfo.processInfo.environment["NO_COLOR"] == nil
            && ProcessInfo.processInfo.environment["TERM"] != "dumb"
    }

    /// Says lines.
    package static func say(_ lines: [String]) {
        guard !lines.isEmpty else { return }
        say(lines.joined(separator: "\n"))
    }

    /// Says a line.
    package static func say(_ line: String) {
        write(TerminalText.escaped(line, keepsColours: line.utf8.contains(0x1B) && isColoured) + "\n")
    }

    /// Says a text without an end of line. Who no longer listens ends the process, as a signal
    /// would.
    package static func write(_ text: String) {
        write(Array(text.utf8))
    }

    package static func write(_ bytes: [UInt8]) {
        do {
            try StandardStream.output.write(bytes)
        } catch {
            guard error.code != EPIPE else { exit(141) }
            complain("error: write /dev/stdout: \(error)")
            exit(1)
        }
    }

    /// Says a line on standard error.
    package static func complain(_ line: String) {
        complain(Array((TerminalText.escaped(line) + "\n").utf8))
    }

    package static func complain(_ bytes: [UInt8]) {
        // Nobody is there to be told that nobody listens.
        try? StandardStream.error.write(bytes)
    }

    /// A variable of the environment; nil if it is empty.
    package static func variable(_ name: String) -> String? {
        let value = ProcessInfo.processInfo.environment[name]
        return value == "" ? nil : value
    }

    /// Does nothing for a while.
    package static func pause(_ duration: Duration) {
        _ = DispatchSemaphore(value: 0).wait(timeout: .now() + duration / .seconds(1))
    }

    /// Seconds since 1970.
    package static var nowSeconds: Int64 { HostClock.unixSeconds }
}
