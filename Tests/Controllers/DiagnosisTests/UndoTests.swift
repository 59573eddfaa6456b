import Diagnosis
import Objects
import ResourceModel
import Testing

private let owned = """
    ReplicaSet/web-1: {metadata: {ownerReferences: [{apiVersion: apps/v1, kind: Deployment, name: web, uid: Deployment/web, controller: true}]}}
    Pod/web: {metadata: {ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: web-1, uid: ReplicaSet/web-1, controller: true}]}}
    """
private let crashes =
    "\nPod/web: {status: {conditions: [{type: Ready, status: 'False', lastTransitionTime: NEW}], containerStatuses: [{name: c, state: {waiting: {reason: CrashLoopBackOff}}, lastState: {terminated: {exitCode: 1}}}]}}"
private let isRefused =
    "\nReplicaSet/web-1: {status: {conditions: [{type: ReplicaFailure, status: 'True', message: 'exceeded quota: q, requested'}]}}"
private let newPod = "\nPod/web: {metadata: {creationTimestamp: NEW, resourceVersion: '999'}}"
private let password = "Secret/login: {data: {password: eQ==}}"
private let template =
    "Deployment/web: {spec: {template: {metadata: {annotations: {checksum: b}}}}}"
private let quota = "ResourceQuota/q: {spec: {hard: {pods: '1'}}}"
private let requestsFail = """
    Lease/web: {metadata: {labels: {keelson.dev/ingress-backend: web}, annotations: {keelson.dev/backend-failure:
      '{"status": 500, "since": "1970-01-01T00:59:50Z", "lastFailure": "1970-01-01T00:59:58Z"}'}}}
    """

private func refusal(_ status: Int) -> String {
    """
    Lease/web: {metadata: {labels: {keelson.dev/ingress-backend: web}, annotations: {keelson.dev/backend-failure:
      '{"hosts": [{"host": "*", "formerIngress": "shop", "status": \(status), "since": "1970-01-01T00:59:40Z", "lastFailure": "1970-01-01T00:59:58Z", "lastSuccess": "1970-01-01T00:59:39Z"}]}'}}}
    Namespace/shop: {}
    """
}

private func selector(_ app: String) -> String { "Service/web: {spec: {selector: {app: \(app)}}}" }

/// The first object of each edit is a user's write, at the revisions 10, 20 and so on.
private let stories: [([String], String?)] = [
    ([selector("wbe"), selector("wep")], "restore service/web -n shop --to r9"),
    ([selector("wbe"), selector("web"), selector("wep")], "restore service/web -n shop --to r29"),
    (
        [password, template + crashes],
        "restore deployment/web secret/login -n shop --to r9 --no-wait && keelson rollout restart deployment/web -n shop"
    ),
    ([password + newPod, template + crashes], "restore deployment/web -n shop --to r19"),
    ([password + newPod, "Node/n: {}" + crashes], nil),
    ([quota + isRefused], "delete resourcequota/q -n shop"),
    (
        [quota, "Deployment/web: {spec: {replicas: 9}}" + isRefused],
        "restore deployment/web -n shop --to r19"
    ),
    ([quota, "Deployment/big: {spec: {replicas: 0}}" + isRefused], nil),
    (
        ["Service/db: {spec: {ports: [{port: 5433}]}}\n" + requestsFail],
        "restore service/db -n shop --to r9"
    ),
    (
        [
            "Service/web: {metadata: {annotations: {keelson.dev/manifest-set: shop}}, spec: {selector: {app: wbe}}}"
        ],
        "sync suspend shop && keelson restore service/web -n shop --to r9"
    ),
]

@Suite struct UndoTests {
    @Test(arguments: stories)
    func `the undo goes to the last good state`(edits: [String], command: String?) throws {
        let sites = try (0...edits.count).map { try Site([owned] + edits.prefix($0)) }
        func state(_ count: Int) -> PastState {
            PastState(
                revision: Int64(count * 10 + 9), time: WallTime(seconds: 3_600),
                objects: sites[count].all)
        }
        let report = sites[edits.count].diagnose()
        let path = Undo(
            try #require(report.findings.first), in: report, of: sites[edits.count].snapshot)
        let writes: [HistoricWrite] = edits.enumerated().map { index, edit in
            let words = edit.split { "/:".contains($0) }.map(String.init)
            let id = ObjectID(words[0], "shop", words[1])
            return HistoricWrite(
                id, state(index).objects[id] == nil ? .created : .changed,
                revision: Int64(index * 10 + 10),
                time: WallTime(seconds: Int64(index * 100 + 100)).text)
        }.filter { $0.object.kind != "Node" }.reversed()
        let states: [PastState] = path.candidates(writes, now: state(edits.count)).map {
            state(Int($0.revision.map { $0 / 10 } ?? Int64(edits.count - 1)))
        }
        let good = try #require(states.first { path.isGood($0, writes) })
        #expect(
            path.change(from: good, to: state(edits.count), writes, flags: .init())?.undo
                == command.map { "keelson " + $0 })
    }

    @Test(arguments: [true, false])
    func `a missing object spoils a past state only while it is still missing`(isBack: Bool) throws
    {
        let secured = "Ingress/shop: {spec: {tls: [{secretName: tls}]}}"
        let repair = isBack ? "Secret/tls: {}" : "Ingress/shop: {spec: {tls: null}}"
        let now = try Site([owned, secured, repair, template + crashes])
        let report = now.diagnose()
        let finding = try #require(report.findings.first { $0.object.kind == "Deployment" })
        let past = PastState(
            revision: 9, time: WallTime(seconds: 3_600), objects: try Site([owned, secured]).all)
        #expect(Undo(finding, in: report, of: now.snapshot).isGood(past, []) == isBack)
    }

    @Test func `the undo takes back the whole release, and leaves a neighbour alone`() throws {
        let before = """
            ConfigMap/old: {data: {a: b}}
            ConfigMap/theirs: {data: {a: b}}
            Deployment/blog: {spec: {replicas: 0, template: {spec: {containers: [{name: c, envFrom: [{configMapRef: {name: theirs}}]}]}}}}
            """
        let edits = [
            template + crashes, "ConfigMap/old: null", "ConfigMap/theirs: {data: {a: c}}",
            "StatefulSet/db: {spec: {template: {spec: {hostname: other}}}}",
        ]
        let (good, now) = (try Site([owned, before]), try Site([owned, before] + edits))
        let report = now.diagnose()
        let path = Undo(try #require(report.findings.first), in: report, of: now.snapshot)
        let writes: [HistoricWrite] = edits.enumerated().map { index, edit in
            let words = edit.split { "/:".contains($0) }.map(String.init)
            return HistoricWrite(
                ObjectID(words[0], "shop", words[1]), edit.hasSuffix("null") ? .deleted : .changed,
                revision: Int64(10 + index), time: "1970-01-01T00:10:00Z")
        }.reversed()
        let time = WallTime(seconds: 3_600)
        let change = path.change(
            from: PastState(revision: 9, time: time, objects: good.all),
            to: PastState(revision: 19, time: time, objects: now.all),
            writes, flags: .init())
        #expect(
            change?.undo
                == "keelson restore configmap/old deployment/web statefulset/db -n shop --to r9")
    }

    @Test(
        arguments: [
            (
                "Deployment/api: {spec: {template: {spec: {hostname: other}}}}",
                "restore deployment/api"
            ),
            ("Service/api: null", "restore service/api"),
            ("Deployment/api: {spec: {replicas: 0}}", "restore deployment/api"),
            ("Widget/api: {spec: {size: 2}}", "restore widget/api"), ("Job/migrate: null", nil),
            ("Deployment/blog: {spec: {template: {spec: {hostname: other}}}}", nil),
            ("RoleBinding/ann: null", nil),
        ] as [(String, String?)])
    func `the undo of an outage includes what is behind a proxy`(edit: String, command: String?)
        throws
    {
        let before = """
            ConfigMap/nginx: {data: {conf: "proxy_pass http://api:8000;"}}
            Deployment/web: {spec: {template: {spec: {volumes: [{name: v, configMap: {name: nginx}}], initContainers: [{name: i, volumeMounts: [{name: v}]}]}}}}
            Service/api: {spec: {selector: {app: api}}}
            Deployment/api: {status: {readyReplicas: 1}, spec: {template: {metadata: {labels: {app: api}}}}}
            Deployment/blog: {status: {readyReplicas: 1}, spec: {template: {metadata: {labels: {app: blog}}}}}
            Widget/api: {spec: {size: 1}}
            Job/migrate: {spec: {suspend: true}}
            RoleBinding/ann: {subjects: [{kind: User, name: ann}]}
            """
        let (good, now) = (
            try Site([owned, before]), try Site([owned, before, edit, refusal(404)])
        )
        let report = now.diagnose()
        let undo = Undo(
            try #require(report.findings.first { !$0.outages.isEmpty }), in: report,
            of: now.snapshot)
        let words = edit.split { "/:".contains($0) }.map(String.init)
        let write = HistoricWrite(
            ObjectID(words[0], "shop", words[1]), edit.hasSuffix("null") ? .deleted : .changed,
            revision: 10,
            time: "1970-01-01T00:59:39Z")
        let time = WallTime(seconds: 3_600)
        let change = undo.change(
            from: PastState(revision: 9, time: time, objects: good.all),
            to: PastState(revision: 19, time: time, objects: now.all), [write], flags: .init())
        #expect(change?.undo == command.map { "keelson \($0) -n shop --to r9" })
    }

    @Test(arguments: [(1_000, true), (1_002, true), (1_003, false), (2_000, false), (2_001, true)])
    func `a state from an earlier outage of the host is not good`(seconds: Int64, isGood: Bool)
        throws
    {
        let site = try Site([owned, refusal(404)])
        var snapshot = site.snapshot
        let report = site.diagnose()
        let finding = try #require(report.findings.first { !$0.outages.isEmpty })
        snapshot.recordedOutages = [
            RecordedOutage(
                host: finding.outages[0].id, start: WallTime(seconds: 1_000),
                end: WallTime(seconds: 2_000), dismissal: nil)
        ]
        let past = PastState(
            revision: 9, time: WallTime(seconds: seconds), objects: try Site([owned]).all)
        #expect(Undo(finding, in: report, of: snapshot).isGood(past, []) == isGood)
    }

    /// The last request succeeded at 00:59:39.
    @Test(arguments: [("00:59:35", 9), ("00:59:20", nil)] as [(String, Int64?)])
    func `a write is cleared only by requests that succeed well after it`(
        time: String, revision: Int64?
    ) throws {
        let site = try Site([owned, refusal(404)])
        let report = site.diagnose()
        let undo = Undo(try #require(report.findings.first), in: report, of: site.snapshot)
        let write = HistoricWrite(
            ObjectID("Service", "shop", "web"), .changed, revision: 10, time: "1970-01-01T\(time)Z")
        let now = PastState(revision: 19, time: site.snapshot.now, objects: site.all)
        #expect(try #require(undo.candidates([write], now: now).first).revision == revision)
    }

    /// The last request succeeded at 00:59:39.
    @Test(arguments: [("00:59:20", true), ("00:59:39", false)])
    func `a release before a failed repair is good only if its pods have served`(
        ready: String, isGood: Bool
    ) throws {
        let site = try Site([owned, refusal(404), "Service/web: null"])
        let report = site.diagnose()
        let undo = Undo(try #require(report.findings.first), in: report, of: site.snapshot)
        let pod =
            "Pod/web: {status: {conditions: [{type: Ready, status: 'True', lastTransitionTime: '1970-01-01T\(ready)Z'}]}}"
        let past = PastState(
            revision: 19, time: site.snapshot.now, objects: try Site([owned, pod]).all)
        let release = HistoricWrite(
            ObjectID("Deployment", "shop", "web"), .changed, revision: 10,
            time: "1970-01-01T00:59:15Z")
        #expect(undo.isGood(past, [release]) == isGood)
    }

    @Test func `the undo deletes the stuck pod of a StatefulSet that it includes`() throws {
        let selects = "StatefulSet/db: {spec: {selector: {matchLabels: {app: db}}}}"
        let edits = [
            selector("wbe"), "StatefulSet/db: {spec: {template: {spec: {hostname: other}}}}",
            "Pod/db: {status: {conditions: []}}",
        ]
        let (good, now) = (try Site([owned, selects]), try Site([owned, selects] + edits))
        let report = now.diagnose()
        let finding = try #require(report.findings.first { $0.object.kind == "Service" })
        let writes = [("StatefulSet", "db", 11), ("Service", "web", 10)].map {
            HistoricWrite(
                ObjectID($0, "shop", $1), .changed, revision: Int64($2),
                time: "1970-01-01T00:59:39Z")
        }
        let change = Undo(finding, in: report, of: now.snapshot).change(
            from: PastState(revision: 9, time: now.snapshot.now, objects: good.all),
            to: PastState(revision: 19, time: now.snapshot.now, objects: now.all), writes,
            flags: .init())
        #expect(
            change?.undo
                == "keelson restore service/web statefulset/db -n shop --to r9 --no-wait && keelson delete pod db -n shop"
        )
    }

    @Test func `an autoscaler without a target is no outage, and its undo deletes it`() throws {
        let autoscaler =
            "HorizontalPodAutoscaler/h: {spec: {scaleTargetRef: {kind: Deployment, name: wbe}}}"
        let (before, after) = (try Site([owned]), try Site([owned, autoscaler]))
        let report = after.diagnose()
        #expect(report.findings.map(\.severity) == [.atRisk])
        let undo = Undo(try #require(report.findings.first), in: report, of: after.snapshot)
        let writes = [
            HistoricWrite(
                ObjectID("HorizontalPodAutoscaler", "shop", "h"), .created, revision: 10,
                time: "1970-01-01T00:10:00Z")
        ]
        let good = PastState(revision: 9, time: after.snapshot.now, objects: before.all)
        let now = PastState(revision: 19, time: after.snapshot.now, objects: after.all)
        #expect(!undo.predates(good) && undo.isGood(good, writes))
        #expect(
            undo.change(from: good, to: now, writes, flags: .init())?.undo
                == "keelson delete horizontalpodautoscaler/h -n shop")
    }

    @Test func `a new object is credited to its creation, not to a later edit`() throws {
        let (before, after) = (try Site([owned]), try Site([owned, quota + isRefused]))
        let report = after.diagnose()
        let path = Undo(try #require(report.findings.first), in: report, of: after.snapshot)
        let id = ObjectID("ResourceQuota", "shop", "q")
        let writes = [
            HistoricWrite(id, .changed, revision: 20, time: "1970-01-01T00:20:00Z"),
            HistoricWrite(id, .created, revision: 10, time: "1970-01-01T00:10:00Z"),
        ]
        let now = WallTime(seconds: 3_600)
        let change = path.change(
            from: PastState(revision: 9, time: now, objects: before.all),
            to: PastState(revision: 29, time: now, objects: after.all), writes, flags: .init())
        #expect(change?.revision == 10)
    }

    @Test(arguments: [
        ("{}", "Deployment/shop/web/RequestsFail"),
        (
            "{StatefulSet/db: {spec: {replicas: 0}}, Pod/db: null, EndpointSlice/db: null}",
            "StatefulSet/shop/db/ScaledToZero"
        ),
        (
            "{Deployment/web: {spec: {replicas: 0}}, Pod/web: null, EndpointSlice/web: null}",
            "Deployment/shop/web/ScaledToZero"
        ),
        (
            "NetworkPolicy/p: {spec: {podSelector: {matchLabels: {app: db}}, policyTypes: [Ingress], ingress: [{from: [{podSelector: {matchLabels: {app: wbe}}}]}]}}",
            "NetworkPolicy/shop/p/TrafficDenied"
        ),
    ])
    func `failing requests start the search along the path`(edit: String, key: String) throws {
        #expect(try Site([edit]).diagnose().findings.map(\.key) == [])
        #expect(try Site([edit, requestsFail]).diagnose().findings.map(\.key) == [key])
    }

    @Test(arguments: [
        ("{}", "Ingress/shop/shop/RequestsFail"),
        ("Ingress/shop: null", "Ingress/shop/shop/DeletedInUse"),
        ("{Ingress/shop: null, Service/web: null}", "Host/shop/*/RequestsFail"),
        ("Service/web: null", "Service/shop/web/NotFound"),
        ("Namespace/shop: null", "Host//*/RequestsFail"),
    ])
    func `every outage has one cause`(edit: String, key: String) throws {
        let site = try Site([refusal(404), edit])
        let findings = site.diagnose().findings
        #expect(findings.map(\.key) == [key])
        #expect(findings.flatMap(\.outages).map(\.symptom) == ["* in shop answers 404"])
        var snapshot = site.snapshot
        let outage = try #require(findings.first?.outages.first)
        snapshot.recordedOutages = [
            RecordedOutage(host: outage.id, start: outage.since, end: nil, dismissal: snapshot.now)
        ]
        #expect(DiagnosisReport(snapshot).findings.allSatisfy { $0.hasReason(.notFound) })
    }

    @Test func `a new site that has not worked yet is a note`() throws {
        let report = try Site(["Service/web: {metadata: {creationTimestamp: NEW}}", requestsFail])
            .diagnose()
        #expect(report.findings.isEmpty && report.notes.map(\.reason) == ["RequestsFail"])
    }

    @Test(arguments: [("True", true), ("False", false)])
    func `a standby is a note while another pod is ready`(otherIsReady: String, isNote: Bool) throws
    {
        let report = try Site([
            "Pod/db: {status: {conditions: [{type: Ready, status: '\(otherIsReady)'}]}}",
            """
            Pod/db-1:
              metadata: {labels: {app: db}, ownerReferences: [{apiVersion: apps/v1, kind: StatefulSet, name: db, controller: true}]}
              spec: {nodeName: "n", containers: [{name: c, readinessProbe: {exec: {command: [is-primary]}}}]}
              status: {phase: Running, containerStatuses: [{name: c, state: {running: {startedAt: OLD}}}]}
            """,
        ]).diagnose()
        #expect((isNote ? report.notes : report.findings).map(\.reason) == ["ReadinessProbe"])
    }

    @Test func `a Job that is being retried is no outage`() throws {
        let report = try Site([
            "Job/fetch: {}",
            """
            Pod/fetch:
              metadata: {ownerReferences: [{apiVersion: batch/v1, kind: Job, name: fetch, controller: true}]}
              spec: {nodeName: "n", restartPolicy: OnFailure, containers: [{name: c}]}
              status: {phase: Running, containerStatuses: [{name: c, restartCount: 2, state: {waiting: {reason: CrashLoopBackOff}}, lastState: {terminated: {exitCode: 1}}}]}
            """,
        ]).diagnose()
        #expect(report.findings.map(\.severity) == [.atRisk])
    }

    @Test func `an unused Service is a note, unless it is asked about`() throws {
        let report = try Site(["Service/legacy: {spec: {selector: {app: retired}}}"]).diagnose()
        #expect(report.findings.isEmpty)
        #expect(report.notes.map(\.reason) == ["SelectsNoPods"])
        #expect(report.findings(about: [ObjectID("Service", "shop", "legacy")]).count == 1)
    }

    @Test(arguments: [("*/5 * * * *", ["ScheduleBlocked"]), ("0 3 * * *", [])])
    func `a Job that blocks its schedule is a problem`(schedule: String, reasons: [String]) throws {
        let site = try Site([
            "CronJob/c: {spec: {schedule: '\(schedule)', concurrencyPolicy: Forbid}}",
            "Job/c-1: {metadata: {creationTimestamp: OLD, ownerReferences: [{apiVersion: batch/v1, kind: CronJob, name: c, controller: true}]}}",
        ])
        #expect(site.diagnose().findings.map(\.reason) == reasons)
    }

    @Test func `what is worse is told by object, reason and severity`() {
        func down(_ name: String, _ text: String = "not ready", isLatent: Bool = false) -> Finding {
            Finding(
                ObjectID("Node", "", name), Finding.Reason.nodeNotReady,
                line: "node/\(name): \(text)",
                isLatent: isLatent)
        }
        let baseline = HealthBaseline([down("worker-1"), down("worker-3", isLatent: true)])
        let now = [down("worker-1", "another text"), down("worker-2"), down("worker-3")]
        #expect(baseline.worse(among: now).map(\.object.name) == ["worker-2", "worker-3"])
        #expect(baseline.worse(among: [down("worker-1"), down("worker-1")]).count == 1)
        #expect(
            HealthBaseline(entries: ["node/worker-: not ready"]).worse(among: [down("worker-1")])
                .isEmpty)
    }
}
