/// A process to be started in a container beside its main one.
package struct ExecSpec: Sendable, Equatable {
    /// The program and its arguments.
    package var command: [String]
    /// Whether it is given input; without, its input is empty.
    package var hasInput: Bool
    /// Whether it has a terminal; both outputs are one then.
    package var hasTerminal: Bool
    /// For probes and hooks: an engine kills it after this time, and may hold back its output
    /// until it has ended.
    package var timeout: Duration?

    /// A process to be started.
    package init(_ command: [String], hasInput: Bool = false, hasTerminal: Bool = false) {
        self.command = command
        self.hasInput = hasInput
        self.hasTerminal = hasTerminal
    }
}

/// A process in a container, and the streams to it. Each output has one reader.
package protocol ExecStream: Sendable {
    /// The next piece of an output; nil at its end.
    func read(_ stream: ExecOutput) async throws -> [UInt8]?
    func write(_ bytes: [UInt8]) async throws
    func closeInput() async throws
    func resize(columns: UInt16, rows: UInt16) async
    /// Waits for the end of the process.
    func exitCode() async throws -> Int32
    /// Releases the streams, and ends the process where the runtime can.
    func end()
}

/// An output of a process.
package enum ExecOutput: Sendable {
    case stdout
    case stderr
}
