internal import HTTPClient
internal import Primitives
internal import ResourceModel

/// What `-f https://…` names.
enum RemoteManifest {
    private static let redirectsMax = 10
    private static let timeout = Duration.seconds(300)

    /// Whether something is a URL, and no path.
    static func isAddress(_ text: String) -> Bool {
        text.hasPrefix("http://") || text.hasPrefix("https://")
    }

    /// The text at an address. The connection is one of its own, which knows nothing of the
    /// cluster: it shows no credentials, and believes whom the system believes.
    static func fetch(_ address: String) throws -> Bytes {
        let start = "unable to read URL \(GoText.quoted(address))"
        let request = HTTPRequest("GET", address, redirectsMax: redirectsMax, timeout: timeout)
        let answer: (head: HTTPHead, body: Bytes)
        do {
            let bytesMax = ObjectOrigin.limits.bytesMax
            answer = try HTTPConnection().answer(to: request, bytesMax: bytesMax)
        } catch {
            throw CommandFailure("\(start): \(error)")
        }
        guard answer.head.status == 200 else {
            throw CommandFailure("\(start), server reported status code=\(answer.head.status)")
        }
        return answer.body
    }
}
