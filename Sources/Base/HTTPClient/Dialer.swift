package import Primitives
internal import Synchronization

/// Puts a simulated network in libcurl's place. Only builds with the flag `SIMULATION` can have one.
package enum Dialer {
    package typealias Connect = @Sendable (HTTPIdentity) -> any VirtualConnection

    private static let connect: Mutex<Connect?> = Mutex(nil)

    package static func virtualize(_ new: @escaping Connect) { connect.withLock { $0 = new } }

    static var virtual: Connect? {
        #if SIMULATION
        connect.withLock { $0 }
        #else
        nil
        #endif
    }
}

/// What `HTTPConnection` does, on a simulated network.
package protocol VirtualConnection {
    func perform(
        _ request: HTTPRequest, isStopped: () -> Bool, onStatus: (Int) -> Void,
        onPiece: (Bytes) -> Bool
    ) throws(HTTPFailure)
    func wake()
}
