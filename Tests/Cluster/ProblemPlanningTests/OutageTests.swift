import ClusterPlanning
import Objects
import ProblemPlanning
import Testing

@testable import Diagnosis

private func cause(_ name: String, isVisited: Bool = true) -> Finding {
    var finding = Finding(ObjectID("Deployment", "shop", name), .crashLoop, "crashes")
    let outage = Outage(
        id: ObjectID("Host", "shop", "shop.test"), service: ObjectID("Service", "shop", "web"),
        route: nil, status: 503,
        since: WallTime(seconds: 1_000), lastSuccess: WallTime(seconds: 999), formerIngress: nil)
    finding.outages = isVisited ? [outage] : []
    return finding
}

extension Cluster {
    fileprivate mutating func repair() {
        working["shop.test"] = now
        run([], for: 120)
    }

    fileprivate var firstWords: [String] {
        texts.flatMap { $0.split(separator: "\n") }.filter { $0.first != " " }.map {
            String($0.prefix { $0.isLetter })
        }
    }
}

@Suite struct OutageTests {
    @Test func `an outage has one opening and one ending`() {
        var cluster = Cluster()
        cluster.run([cause("web")], for: 90)
        cluster.repair()
        #expect(
            cluster.texts == [
                "Outage: shop.test in shop answers 503 since 1970-01-01T00:16:40Z\n  Cause: deployment/web in shop: crashes\n",
                "Ended: shop.test in shop works again. It was down for 90s, from 1970-01-01T00:16:40Z to 1970-01-01T00:18:10Z.\n",
            ])
        #expect(Set(cluster.stored.map(\.status.reason)) == ["CrashLoop", "RequestsFail"])
    }

    @Test(arguments: [30, 100])
    func `a cause that began as a note still waits for its host`(seconds: Int) {
        var cluster = Cluster()
        var note = cause("web", isVisited: false)
        note.isNote = true
        cluster.run([note], for: seconds)
        cluster.run([], for: 10)
        var finding = cause("web")
        finding.outages = finding.outages.map {
            Outage(
                id: $0.id, service: $0.service, route: nil, status: 503, since: cluster.now,
                lastSuccess: cluster.now, formerIngress: nil)
        }
        let start = cluster.now
        cluster.run([finding], for: 90)
        cluster.repair()
        #expect(cluster.messages == [["+shop.test"], ["-shop.test"]])
        #expect(cluster.stored.allSatisfy { $0.start >= start })
    }

    @Test func `a new cause is an update, unless it passes`() {
        var cluster = Cluster()
        cluster.run([cause("web")], for: 60)
        cluster.run([cause("api")], for: 10)
        cluster.run([cause("db")], for: 60)
        cluster.repair()
        #expect(cluster.firstWords == ["Outage", "Update", "Ended"])
        #expect(cluster.texts[1].contains("Cause: deployment/db"))
    }

    @Test(arguments: [false, true])
    func `what fails behind a proxy is the cause, unless it is older than the outage`(isOlder: Bool)
    {
        var cluster = Cluster()
        let hidden = cause("db", isVisited: false)
        if isOlder { cluster.run([hidden], for: 100) }
        var requests = Finding(ObjectID("Deployment", "shop", "web"), .requestsFail, "get 503")
        requests.outages = [
            Outage(
                id: ObjectID("Host", "shop", "shop.test"),
                service: ObjectID("Service", "shop", "web"), route: nil, status: 503,
                since: cluster.now, lastSuccess: cluster.now, formerIngress: nil)
        ]
        cluster.run([requests] + (isOlder ? [hidden] : []), for: 40)
        cluster.run([requests, hidden], for: 90)
        cluster.repair()
        #expect(
            cluster.firstWords
                == (isOlder
                    ? ["Outage", "Outage", "Ended", "Ended"] : ["Outage", "Update", "Ended"]))
        #expect(cluster.texts[1].contains("Cause: deployment/" + (isOlder ? "web" : "db")))
    }

    @Test func `a hidden cause that was sent first does not replace the host's message`() {
        var cluster = Cluster()
        let hidden = cause("db", isVisited: false)
        var requests = Finding(ObjectID("Deployment", "shop", "web"), .requestsFail, "get 503")
        requests.outages = cause("web").outages
        cluster.run([hidden], for: 40)
        cluster.run([requests, hidden], for: 60)
        #expect(cluster.messages == [["+db"], ["+shop.test"]])
    }

    @Test func `a hidden cause does not join another message before its host is reported`() {
        var cluster = Cluster()
        cluster.planner.publicNamespaces = ["shop"]
        let other = Finding(ObjectID("Deployment", "blog", "blog"), .crashLoop, "crashes")
        let hidden = cause("db", isVisited: false)
        var requests = Finding(ObjectID("Deployment", "shop", "web"), .requestsFail, "get 503")
        requests.outages = cause("web").outages
        cluster.run([other], for: 6)
        cluster.run([other, hidden], for: 24)
        cluster.run([other, requests, hidden], for: 60)
        #expect(cluster.messages == [["+blog"], ["+shop.test"]])
        #expect(cluster.texts[1].contains("Cause: deployment/db"))
    }

    @Test func `an outage of a site without visitors is sent within a minute`() {
        var cluster = Cluster()
        cluster.planner.publicNamespaces = ["shop"]
        cluster.run([cause("db", isVisited: false)], for: 36)
        #expect(cluster.messages == [["+db"]])
    }

    @Test func `an outage outlasts its visitors and its controller`() {
        var cluster = Cluster()
        cluster.working["shop.test"] = WallTime(seconds: 500)
        cluster.run([cause("web")], for: 60)
        cluster.planner = ProblemPlanner()
        cluster.run([], for: 3_600)
        #expect(cluster.firstWords == ["Outage"])
        #expect(cluster.stored.filter(\.isOpen).map(\.status.awaitsSuccess) == [true])
        cluster.repair()
        #expect(cluster.firstWords == ["Outage", "Ended"])
    }

    @Test func `a cause that was told before the visitors came is not told twice`() {
        var cluster = Cluster()
        cluster.run([cause("web", isVisited: false)], for: 60)
        cluster.run([cause("web")], for: 60)
        cluster.repair()
        #expect(cluster.messages == [["+web"], ["-shop.test"]])
    }

    @Test func `a dismissed outage stays ended`() throws {
        var cluster = Cluster()
        cluster.run([cause("web")], for: 60)
        cluster.stored[try #require(cluster.stored.firstIndex { $0.isOfHost })].spec.dismissedAt =
            cluster.now
        cluster.run([cause("web")], for: 10)
        cluster.run([], for: 120)
        #expect(cluster.firstWords == ["Outage", "Dismissed"])
    }

    @Test func `the silence of a cause covers its outage`() {
        var cluster = Cluster()
        var silence = ClusterV1alpha1.Silence([
            "kind": "Deployment", "namespace": "shop", "name": "web",
        ])
        silence.until = WallTime(seconds: 2_000)
        cluster.planner.silences = PlannedSilences([silence], nodes: [])
        cluster.run([cause("web")], for: 120)
        cluster.repair()
        #expect(cluster.messages.isEmpty)
    }

    @Test func `a restart of a few seconds is no outage`() {
        var cluster = Cluster()
        cluster.run([cause("web")], for: 8)
        cluster.repair()
        #expect(cluster.stored.isEmpty)
    }
}
