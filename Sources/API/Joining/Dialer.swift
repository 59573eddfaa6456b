package import HTTPClient
package import Primitives

/// How a machine reaches the servers: through libcurl, or through a simulated network.
package struct Dialer: Sendable {
    package typealias Connections =
        @Sendable (HTTPRequest, _ isWatch: Bool) async throws(HTTPFailure) -> any ServerResponse

    let connect: @Sendable (HTTPIdentity) -> Connections

    package init(connect: @escaping @Sendable (HTTPIdentity) -> Connections) {
        self.connect = connect
    }

    package static let system: Dialer = Dialer { identity in
        let pool: HTTPConnectionPool = HTTPConnectionPool(identity)
        return { (request, isWatch) async throws(HTTPFailure) in
            try await isWatch ? pool.stream(request) : pool.send(request)
        }
    }
}

package protocol ServerResponse: Sendable {
    var status: Int { get }
    /// The next piece of the body; nil at its end.
    func next() async throws(HTTPFailure) -> Bytes?
    func body(bytesMax: Int) async throws(HTTPFailure) -> Bytes
    func close()
}

extension HTTPAnswer: ServerResponse {}
