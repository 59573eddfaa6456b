import Testing

@testable import GatewayModel

private struct Site {
    var traffic = HostTraffic(host: "shop.test")
    var now: Int64 = 1_000

    mutating func request(
        _ line: String, _ status: Int, byGateway: Bool = false, signedIn: Bool = false
    ) {
        let words = line.split(separator: " ").map(String.init)
        let request = VisitorRequest(method: words[0], target: words[1], hasCredentials: signedIn)
        guard status == 0 || status >= 400 else {
            return traffic.noteSuccess(request, at: ("shop", "web"), atSeconds: now)
        }
        traffic.noteFailure(
            request, status: status, at: byGateway ? nil : ("shop", "web"),
            routeName: { words[0] + " " + VisitorRequest.pattern(of: words[1]) }, atSeconds: now)
    }

    mutating func wait(_ seconds: Int) {
        for _ in 0..<seconds {
            now += 1
            traffic.tick(atSeconds: now)
        }
    }

    /// One round of requests every second.
    mutating func run(_ seconds: Int, _ round: (inout Site, Int) -> Void) {
        for index in 0..<seconds {
            round(&self, index)
            wait(1)
        }
    }
}

@Suite struct HostTrafficTests {
    /// One request every three seconds: `+` succeeds on the home page, `-` is refused there, and `?` is a scanner's.
    @Test(arguments: [
        ("+++-----", true), ("+++----", false), ("++-----", false), ("+++?????????", false),
        ("+++-----+", false), ("+++--+---+--", false), ("---------", false), ("+++--??---", true),
    ])
    func `a host fails when it refuses what it has served`(requests: String, isFailing: Bool) {
        var site = Site()
        for request in requests {
            site.request(request == "?" ? "GET /wp-admin" : "GET /", request == "+" ? 200 : 404)
            site.wait(3)
        }
        #expect(site.traffic.failure?.service == (isFailing ? "web" : nil))
    }

    @Test(arguments: [0, 400, 401, 403, 404, 500, 503])
    func `an outage lasts until a request succeeds, whatever its status`(status: Int) {
        var site = Site()
        site.run(5) { site, _ in site.request("GET /", 200) }
        site.run(20) { site, _ in site.request("GET /", status) }
        site.wait(3_600)
        #expect(
            site.traffic.failure?.status == status && site.traffic.failure?.sinceSeconds == 1_005)
        #expect(
            site.traffic.failure?.lastSuccessSeconds == 1_004
                && site.traffic.worksSinceSeconds == nil)
        site.run(1) { site, _ in site.request("GET /", 200) }
        #expect(site.traffic.failure == nil && site.traffic.worksSinceSeconds == site.now)
    }

    @Test func `a route with a sixth of the traffic fails alone`() {
        var site = Site()
        func round(_ site: inout Site, _ index: Int, checkout: Int) {
            for _ in 0..<5 { site.request("GET /", 200) }
            site.request("POST /checkout/\(index)", checkout)
        }
        site.run(10) { round(&$0, $1, checkout: 200) }
        site.run(20) { round(&$0, $1, checkout: 500) }
        #expect(site.traffic.failure?.route == "POST /checkout/*")
        site.run(2) { round(&$0, $1, checkout: 200) }
        #expect(site.traffic.failure == nil)
    }

    @Test(arguments: [(2, true), (10, false)])
    func `a host fails while a quarter of its requests do`(oneIn: Int, isFailing: Bool) {
        var site = Site()
        site.run(5) { site, _ in site.request("GET /", 200) }
        site.run(30) { site, _ in
            for index in 0..<20 { site.request("GET /", index % oneIn == 0 ? 500 : 200) }
        }
        #expect((site.traffic.failure != nil) == isFailing)
    }

    @Test(arguments: [
        ("GET /?id=%zz", 500, false), ("POST /", 500, false), ("GET /orders/999", 404, false),
        ("POST /orders/1", 422, false), ("GET /", 429, false), ("GET /private", 401, true),
        ("GET /private", 401, false),
    ])
    func `one client's mistakes on a quiet site are no outage`(
        line: String, status: Int, signedIn: Bool
    ) {
        var site = Site()
        site.run(5) { site, _ in
            for known in ["GET /", "GET /orders/1", "POST /orders/1"] { site.request(known, 200) }
            site.request("GET /private", 200, signedIn: true)
        }
        site.run(30) { site, _ in site.request(line, status, signedIn: signedIn) }
        #expect(site.traffic.failure == nil)
    }

    @Test func `new pods are not blamed for earlier failures, and the outage keeps its start`() {
        var site = Site()
        site.run(5) { site, _ in site.request("GET /", 200) }
        site.run(20) { site, _ in site.request("GET /", 500) }
        site.traffic.noteNewPods(of: ("shop", "web"))
        #expect(site.traffic.failure == nil && site.traffic.worksSinceSeconds == nil)
        site.run(1) { site, _ in site.request("GET /", 500) }
        #expect(site.traffic.failure?.sinceSeconds == 1_005)
    }

    @Test func `a gateway that has just started reports a failing backend as unproven`() {
        var site = Site()
        site.run(10) { site, _ in site.request("GET /", 500) }
        #expect(
            site.traffic.failure?.status == 500 && site.traffic.failure?.lastSuccessSeconds == nil)
    }

    @Test func `a crawler does not push out the pages that visitors use`() {
        var site = Site()
        for path in [0, 0, 0] + Array(1...1_000) { site.request("GET /\(path)", 200) }
        #expect(!site.traffic.wantsSuccesses)
        site.wait(1)
        site.run(20) { site, _ in site.request("GET /0", 403) }
        #expect(site.traffic.failure?.status == 403 && site.traffic.wantsSuccesses)
    }
}
