package import Primitives
internal import Synchronization

/// Puts a simulated network in libcurl's place.
package enum Dialer {
    package typealias Connect = @Sendable (HTTPIdentity) -> any VirtualConnection

    /// A bare closure in a Mutex gains two thunks with each read, until a call overflows the stack.
    private struct Stored { let connect: Connect }

    private static let connect: Mutex<Stored?> = Mutex(nil)

    package static func virtualize(_ new: @escaping Connect) {
        connect.withLock { $0 = Stored(connect: new) }
    }

    static var virtual: Connect? { connect.withLock { $0?.connect } }
}

/// What `HTTPConnection` does, on a simulated network.
package protocol VirtualConnection {
    func perform(
        _ request: HTTPRequest, isStopped: () -> Bool, onHead: (HTTPHead) -> Void,
        onPiece: (Bytes) -> Bool
    ) throws(HTTPFailure)
    func wake()
}
