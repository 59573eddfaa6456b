package import APIClient
internal import Primitives
package import ResourceModel
internal import Synchronization

/// What a process and its child say to each other besides API requests, as JSON.
package enum LinkCall: String, Sendable {
    /// From the child, once: its settings, and the suspects.
    case begin
    /// From the child: whatever else its parent needs to know.
    case announce
    /// To the child: the facts that change. It answers with its problems.
    case probe
    /// To the child: the machine is shutting down.
    case shutDown
    /// To the child, which exits when it is done.
    case stop

    /// No HTTP method, so that nothing from outside is taken for one.
    private static let method: String = "CALL"

    package init?(_ request: APIRequest) {
        guard request.method == Self.method else { return nil }
        self.init(rawValue: request.target)
    }

    @discardableResult
    package func make(_ body: JSON = .null, on link: ProcessLink) async throws -> JSON {
        let request: APIRequest = APIRequest(Self.method, rawValue, body: body.encoded)
        return try JSON(parsing: try await link.send(request).body())
    }

    package static func argument(of request: APIRequest) -> JSON {
        // `make` has encoded it.
        (try? JSON(parsing: request.body)) ?? .null
    }

    package static func result(_ json: JSON) -> any APIAnswer { Result(json.encoded) }

    private final class Result: APIAnswer {
        let status: Int = 200
        private let unread: Mutex<Bytes?>

        init(_ body: Bytes) { unread = Mutex(body) }

        func next() -> Bytes? { unread.withLock { $0.take() } }

        func close() {}
    }
}
