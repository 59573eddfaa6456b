import ServiceModel
import ServiceRules
import Testing

@Suite struct DirectRoutesTests {
    private func peers(_ count: UInt8, link: UInt8 = 0) -> [IPv4Range: IPv4Address] {
        Dictionary(
            uniqueKeysWithValues: (0..<count).map {
                (
                    IPv4Range(containing: IPv4Address(10, 244, $0, 0), prefixBits: 24),
                    IPv4Address(10, 9, link, $0)
                )
            })
    }

    private func probe(_ routes: inout DirectRoutes, rounds: Int, isAnswered: Bool) -> Int {
        for _ in 0..<rounds {
            for subnet in routes.nextRound() { routes.record(subnet, isAnswered: isAnswered) }
        }
        return routes.working.count
    }

    @Test func `a route works from its first answer until its node moves`() {
        var routes = DirectRoutes()
        routes.follow(peers(1), present: [:])
        #expect(routes.working.isEmpty)
        #expect(probe(&routes, rounds: 100, isAnswered: false) == 0)
        #expect(probe(&routes, rounds: DirectRoutes.intervalRounds, isAnswered: true) == 1)
        routes.follow(peers(2), present: [:])
        #expect(routes.working == Set(peers(1).keys))
        routes.follow(peers(1, link: 1), present: peers(1))
        #expect(routes.working.isEmpty)
    }

    @Test func `the kernel's route outlives a restart and a few lost probes`() {
        var routes = DirectRoutes()
        routes.follow(peers(1), present: peers(1))
        #expect(probe(&routes, rounds: DirectRoutes.missesMax, isAnswered: false) == 1)
        #expect(probe(&routes, rounds: 1, isAnswered: false) == 0)
        routes.follow(peers(1), present: peers(1))
        #expect(routes.working.isEmpty)
    }

    @Test func `rounds are bounded, and every node gets its turn`() {
        var routes = DirectRoutes()
        routes.follow(peers(250), present: [:])
        #expect(probe(&routes, rounds: 1, isAnswered: true) == DirectRoutes.probesMax)
        #expect(probe(&routes, rounds: 250 / DirectRoutes.probesMax, isAnswered: true) == 250)
    }
}
