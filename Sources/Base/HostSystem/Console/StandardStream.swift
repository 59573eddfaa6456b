internal import Glibc

// Console: what a program has of the one who started it: three streams, a time zone, and other
// programs to run on those streams. Foundation has all of it, but brings 50 MB along that every
// start has to relocate (docs/internals/decisions/0014-foundation-essentials.md).

/// A stream that a process is started with. Nothing is buffered.
///
/// SAFETY: the system is given buffers with their sizes, and keeps none of them.
package enum StandardStream: Int32 {
    case input = 0
    case output = 1
    case error = 2

    /// Whether it leads to a terminal.
    package var isTerminal: Bool { isatty(rawValue) == 1 }

    /// Writes all bytes, however long the reader takes.
    /// - Throws: the system's error; a part may have been written.
    package func write(_ bytes: [UInt8]) throws(ConsoleError) {
        var rest = bytes[...]
        while !rest.isEmpty {
            let count = unsafe rest.withUnsafeBytes {
                unsafe Glibc.write(rawValue, $0.baseAddress, $0.count)
            }
            if count < 0 { try wait(for: POLLOUT) } else { rest = rest.dropFirst(count) }
        }
    }

    /// Writes a text, if it can: for complaints, whose loss nobody could be told of.
    package func offer(_ text: String) {
        // See above.
        try? write(Array(text.utf8))
    }

    /// Reads until the stream ends.
    /// - Throws: the system's error.
    package func readAll() throws(ConsoleError) -> [UInt8] {
        try Self.readAll(rawValue) { () throws(ConsoleError) in try wait(for: POLLIN) }
    }

    /// Reads a file to its end, be it a pipe or a device, as a shell's `<(…)` makes them.
    /// - Throws: the system's error.
    package static func readAll(path: String) throws(ConsoleError) -> [UInt8] {
        let descriptor = unsafe open(path, O_RDONLY | O_CLOEXEC)
        guard descriptor >= 0 else { throw ConsoleError(code: errno) }
        defer { close(descriptor) }
        return try readAll(descriptor) { () throws(ConsoleError) in
            guard errno == EINTR else { throw ConsoleError(code: errno) }
        }
    }

    private static func readAll(
        _ descriptor: Int32, onFailure: () throws(ConsoleError) -> Void
    ) throws(ConsoleError) -> [UInt8] {
        var all: [UInt8] = []
        var buffer = [UInt8](repeating: 0, count: 64 << 10)
        while true {
            let count = unsafe read(descriptor, &buffer, buffer.count)
            if count == 0 { return all }
            if count < 0 { try onFailure() } else { all += buffer[..<count] }
        }
    }

    /// After a call that failed: returns once it is worth another try. Whoever shares the stream
    /// may have told it not to block.
    private func wait(for event: Int32) throws(ConsoleError) {
        guard errno == EINTR || errno == EAGAIN else { throw ConsoleError(code: errno) }
        var wanted = pollfd(fd: rawValue, events: Int16(event), revents: 0)
        _ = unsafe poll(&wanted, 1, -1)
    }
}

/// A call that the system refused.
package struct ConsoleError: Error, Equatable, CustomStringConvertible {
    /// Its `errno`.
    package let code: Int32

    /// In the system's words, beginning with a small letter as kubectl's do.
    package var description: String {
        let text = unsafe String(cString: strerror(code))
        return text.prefix(1).lowercased() + text.dropFirst()
    }
}
