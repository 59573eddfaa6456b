package import Primitives

/// The channels on which a client and a command in a container talk over a WebSocket, as
/// `channel.k8s.io` has it: the first byte of a message names its channel.
package enum CommandChannel: UInt8, Sendable {
    /// What the command reads.
    case input = 0
    /// What it says.
    case output = 1
    /// What it says on its standard error.
    case errors = 2
    /// How it ended; the last message.
    case status = 3
    /// The size of its terminal.
    case terminalSize = 4
    /// Its message names a channel that has ended.
    case end = 255

    /// What is spoken, the best first. Only v5 can tell that input ends.
    package static let subprotocols = ["v5.channel.k8s.io", "v4.channel.k8s.io"]

    /// A message on this channel.
    package func message(_ bytes: Bytes) -> Bytes { [rawValue] + bytes }
}
