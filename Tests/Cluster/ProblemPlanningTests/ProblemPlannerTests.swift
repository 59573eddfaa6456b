import ClusterPlanning
import Diagnosis
import Objects
import ProblemPlanning
import ResourceModel
import Testing

private func finding(
    _ name: String = "web", in namespace: String = "shop", _ message: String = "crashes"
) -> Finding {
    Finding(ObjectID("Deployment", namespace, name), .crashLoop, message)
}

@Suite struct ProblemPlannerTests {
    @Test(
        arguments: [
            (["kind": "Deployment", "namespace": "shop", "name": "web"], true),
            (["kind": "Namespace", "name": "shop"], true), ([:], true),
            (["kind": "Deployment", "namespace": "blog", "name": "web"], false),
            (["kind": "Namespace", "name": "blog"], false),
        ] as [(JSON, Bool)])
    func `a planned silence holds a message back until its end`(object: JSON, covers: Bool) {
        var cluster = Cluster()
        var silence = ClusterV1alpha1.Silence(object)
        silence.until = WallTime(seconds: cluster.now.seconds + 300)
        cluster.planner.silences = PlannedSilences([silence], nodes: [])
        cluster.run([finding()], for: 290)
        #expect(cluster.messages.isEmpty == covers)
        cluster.run([finding()], for: 20)
        #expect(cluster.messages == [["+web"]])
    }

    @Test(arguments: [(true, false, true), (true, true, false), (false, false, false)])
    func `a drained node may be down for an hour`(isCordoned: Bool, isNeeded: Bool, isQuiet: Bool) {
        var cluster = Cluster()
        let node = Node([
            "kind": "Node", "metadata": ["name": "n2"],
            "spec": ["unschedulable": .bool(isCordoned)],
        ])
        cluster.planner.silences = PlannedSilences([], nodes: [node])
        var down = Finding(ObjectID("Node", "", "n2"), .nodeNotReady, "not ready")
        down.affects = isNeeded ? [ObjectID("StatefulSet", "shop", "db")] : []
        cluster.run([down], for: 3_500)
        #expect(cluster.messages.isEmpty == isQuiet)
        cluster.run([down], for: 200)
        #expect(cluster.messages == [["+n2"]])
    }

    @Test(arguments: [(6, 0, 0), (14, 1, 0), (600, 1, 2)])
    func `a finding is recorded and announced only if it lasts`(
        seconds: Int, records: Int, messages: Int
    ) {
        var cluster = Cluster()
        cluster.run([finding()], for: seconds)
        cluster.run([], for: 60)
        #expect(cluster.stored.map(\.isOpen) == Array(repeating: false, count: records))
        #expect(cluster.messages.count == messages)
    }

    @Test func `an outage does not end while its workload fails for a new reason`() {
        var cluster = Cluster()
        var missing = Finding(ObjectID("Service", "shop", "db"), .notFound, "does not exist")
        missing.affects = [finding().object]
        cluster.run([finding(), finding("other")], for: 60)
        cluster.run([missing], for: 120)
        #expect(cluster.messages.joined().sorted() == ["+db", "+other", "+web", "-other"])
        cluster.run([], for: 60)
        #expect(cluster.messages.suffix(1) == [["-db", "-web"]])
    }

    @Test(arguments: [(120, 0), (200, 2)])
    func `a slow start is sent only if it lasts`(seconds: Int, messages: Int) {
        var (cluster, slow) = (Cluster(), finding())
        slow.mayBeStarting = true
        cluster.run([slow], for: seconds)
        cluster.run([], for: 60)
        #expect(cluster.messages.count == messages)
    }

    @Test func `a new text and a new leader write nothing`() {
        var cluster = Cluster()
        cluster.run([finding()], for: 60)
        cluster.planner = ProblemPlanner()
        cluster.run([finding("web", "crashes again")], for: 60)
        #expect(cluster.writes == 2)
        cluster.planner = ProblemPlanner()
        cluster.run([], for: 60)
        #expect(cluster.messages == [["+web"], ["-web"]])
    }

    @Test func `a problem that flaps stays one, and falls silent`() {
        var cluster = Cluster()
        for _ in 0..<20 {
            cluster.run([finding()], for: 30)
            cluster.run([], for: 60)
        }
        #expect(cluster.stored.map(\.isOpen) == [true])
        #expect(cluster.messages.count == 5)
    }

    @Test func `findings with one object and reason are one problem that has them all`() {
        var cluster = Cluster()
        cluster.run([finding("web", "one job fails"), finding("web", "another fails")], for: 60)
        #expect(cluster.stored.map(\.status.evidence) == [["another fails"]])
    }

    @Test func `a silenced problem does not send its end`() {
        var cluster = Cluster()
        cluster.run([finding()], for: 60)
        cluster.stored[0].spec.silencedUntil = WallTime(seconds: cluster.now.seconds + 100)
        cluster.run([], for: 200)
        #expect(cluster.messages == [["+web"]])
    }

    @Test func `a program's output is kept as a log line, without control characters`() {
        var quoting = finding("web", "fails its probe: a\u{7}b")
        quoting.output = "a\u{7}b"
        var cluster = Cluster()
        cluster.run([quoting], for: 20)
        #expect(cluster.stored.map(\.status.message) == ["deployment/web in shop: fails its probe"])
        #expect(cluster.stored.map(\.status.log) == [["a b"]])
    }

    @Test func `problems that begin together are one message`() {
        var cluster = Cluster()
        cluster.run([finding("a")], for: 6)
        cluster.run([finding("a"), finding("b")], for: 60)
        cluster.run([], for: 60)
        #expect(cluster.messages == [["+a", "+b"], ["-a", "-b"]])
    }

    @Test func `an outage that ends while the receiver is away is still told`() {
        var cluster = Cluster(receives: false)
        cluster.run([finding()], for: 60)
        cluster.run([], for: 60)
        cluster.receives = true
        cluster.run([], for: 10)
        #expect(cluster.messages == [["-web"]])
    }

    @Test func `a silence outlasts the retention, and a timed one ends`() {
        var cluster = Cluster()
        cluster.run([finding()], for: 14)
        cluster.stored[0].spec.silencedUntil = WallTime(seconds: 30 * 86_400)
        cluster.run([], for: 60)
        cluster.now = WallTime(seconds: 20 * 86_400)
        cluster.run([], for: 10)
        cluster.run([finding()], for: 60)
        #expect(cluster.messages == [])
        #expect(cluster.stored.map(\.isOpen) == [true])
        cluster.now = WallTime(seconds: 30 * 86_400)
        cluster.run([finding()], for: 10)
        #expect(cluster.messages == [["+web"]])
    }

    @Test func `one namespace cannot crowd out another, and ended problems make room`() {
        var cluster = Cluster()
        cluster.run((0..<130).map { finding("w\($0)") } + [finding(in: "other")], for: 40)
        #expect(
            cluster.stored.count { $0.namespace == "shop" } == ProblemPlanner.countMaxInNamespace)
        #expect(cluster.stored.count { $0.namespace == "other" } == 1)
        cluster.run([finding("late")], for: 50)
        #expect(cluster.stored.filter(\.isOpen).map(\.subject.name) == ["late"])
        #expect(cluster.stored.count == ProblemPlanner.countMaxInNamespace + 1)
    }

    @Test func `a tenant's problem names nothing outside its namespace`() {
        var shared = finding("db", "is scaled to zero, but deployment/billing calls it")
        shared.affects = [
            ObjectID("Service", "shop", "db"), ObjectID("Deployment", "other", "billing"),
        ]
        shared.evidence = ["deployment/billing refers to it", "node gpu-1 is cordoned", "own"]
        shared.outsideEvidence = ["node gpu-1 is cordoned"]
        var cluster = Cluster()
        cluster.run([shared.confined], for: 20)
        #expect(cluster.stored[0].status.evidence == ["own"])
        #expect(!cluster.stored[0].json.encodedText.contains("billing"))
    }

    @Test(arguments: ProblemMessage.Format.allCases)
    func `a message has no log line unless asked, and stays text`(format: ProblemMessage.Format) {
        var odd = finding("a\"\\b", "<!channel> failed\nprivate output")
        odd.logLines = ["private " + String(repeating: "é", count: 9_000)]
        var cluster = Cluster()
        cluster.run([odd], for: 20)
        func body(_ problems: [Problem], logs: Bool) -> String {
            String(
                decoding: ProblemMessage(
                    problems, as: format, .with { $0.includeLogs = logs }, at: cluster.now
                ).body, as: UTF8.self)
        }
        #expect(!body(cluster.stored, logs: false).contains("private"))
        #expect(body(cluster.stored, logs: true).contains("Log: private"))
        let sent = body(cluster.stored, logs: false)
        let json = try? JSON(parsing: sent)
        let text = json["text"].stringValue ?? json[0]["annotations"]["summary"].stringValue ?? sent
        #expect(text.contains(format == .slack ? "&lt;!channel&gt;" : "<!channel>"))
        #expect(
            format != .ntfy
                || body(Array(repeating: cluster.stored[0], count: 99), logs: true).utf8.count
                    <= 4_096
        )
        #expect(NameRule.dns1123Subdomain.allows(cluster.stored[0].name))
        #expect(Problem.metrics(of: cluster.stored, at: cluster.now).contains(#"name="a\"\\b""#))
    }
}
