internal import NIOHTTP1
internal import ResourceModel

/// Keeps out other sites and other local users. The token travels in a header, not in a cookie,
/// which browsers also send to every other port of 127.0.0.1.
struct RequestGate: Sendable {
    let port: Int
    /// 256 random bits.
    let token: String = (0..<64).map { _ in String(UInt8.random(in: 0..<16), radix: 16) }.joined()

    /// A fragment is never sent, so the token reaches no log.
    var url: String { "http://127.0.0.1:\(port)/#token=\(token)" }

    func refusal(of head: HTTPRequestHead) -> APIFailure? {
        let suffix: String = port == 80 ? "" : ":\(port)"
        let hosts: [String] = head.headers["host"]
        // Any other name may be a site that has pointed its DNS record here.
        guard hosts.count == 1, ["127.0.0.1" + suffix, "localhost" + suffix].contains(hosts[0])
        else {
            return APIFailure(403, .forbidden, "unexpected Host: open http://127.0.0.1:\(port)/")
        }
        guard head.headers["origin"].allSatisfy({ $0 == "http://" + hosts[0] }) else {
            return APIFailure(403, .forbidden, "requests from other origins are refused")
        }
        // The page's files are the same for everyone.
        if head.method == .GET, PageFile(target: head.uri) != nil { return nil }
        let (given, expected): ([UInt8], [UInt8]) = (
            Array((head.headers.first(name: "authorization") ?? "").utf8),
            Array("Bearer \(token)".utf8)
        )
        // In constant time.
        guard given.count == expected.count, zip(given, expected).map(^).reduce(0, |) == 0
        else {
            return APIFailure(401, .unknown, "open the URL that keelson dashboard has printed")
        }
        return nil
    }
}
