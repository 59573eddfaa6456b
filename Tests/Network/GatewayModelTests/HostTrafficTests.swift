import Testing

@testable import GatewayModel

@Suite struct HostTrafficTests {
    /// One request every three seconds: `+` succeeds on the home page, `-` is refused there, and `?` is a scanner's.
    @Test(arguments: [
        ("+++-----", true), ("+++----", false), ("++-----", false), ("+++?????????", false),
        ("+++-----+", false), ("+++--+---+--", false), ("---------", false), ("+++--??---", true),
    ])
    func `a host fails when it refuses what it has served`(requests: String, isRefusing: Bool) {
        var traffic = HostTraffic()
        for (index, request) in requests.enumerated() {
            let now = Int64(index * 3)
            traffic.tick(atSeconds: now)
            if request == "+" {
                traffic.noteSuccess(
                    host: "a", path: 1, namespace: "shop", service: "web", atSeconds: now)
            } else {
                traffic.noteRefusal(
                    host: "a", path: request == "-" ? 1 : 2, status: 404, atSeconds: now)
            }
        }
        #expect(traffic.refusing.map(\.service) == (isRefusing ? ["web"] : []))
        traffic.tick(atSeconds: 90_000)
        #expect(traffic.refusing.isEmpty)
    }

    @Test func `a crawler does not push out the pages that visitors use`() {
        var traffic = HostTraffic()
        for path in [0, 0, 0] + Array(1...1_000) {
            traffic.noteSuccess(
                host: "a", path: path, namespace: "shop", service: "web", atSeconds: 0)
        }
        #expect(!traffic.wantsSuccesses)
        for second in 1...20 {
            traffic.noteRefusal(host: "a", path: 0, status: 403, atSeconds: Int64(second))
        }
        #expect(traffic.refusing.map(\.status) == [403] && traffic.wantsSuccesses)
    }
}
