import Diagnosis
import Objects
import ResourceModel
import Testing

@testable import SyncPlanning

struct SetPlannerTests {
    private func ready(_ spec: String = "", claimIn namespace: String? = nil) throws -> PlannerRig {
        var rig = try PlannerRig(spec)
        if let namespace { try rig.addClaim(in: namespace) }
        rig.push("one", try PlannerRig.commit("good"))
        rig.pass(seconds: 12)
        try #require(rig.set.state == "Ready")
        return rig
    }

    @Test func `a commit is saved before it is written, and is Ready once its pods have settled`()
        throws
    {
        var rig = try PlannerRig()
        rig.push("one", try PlannerRig.commit("good"))
        let order = [
            "validate", "saveCandidate", "recordInventory", "write notes", "write web", "watch",
        ]
        #expect(rig.log.filter(order.contains) == order)
        #expect(
            rig.log.drop { $0 != "saveCandidate" }.prefix { $0 != "reconcile" }.contains(
                "saveStatus"))
        rig.pass(seconds: 9)
        #expect(rig.set.state == "Progressing")
        rig.pass(seconds: 2)
        #expect(rig.set.state == "Ready")
    }

    @Test(
        arguments: [
            ("", nil, true, false, "RolledBack"), ("", "shop", true, false, "Failed"),
            ("", "shop", false, false, "RolledBack"), ("", "shop", false, true, "Failed"),
            ("", nil, false, true, "RolledBack"), ("", "db", true, false, "RolledBack"),
            ("dataNamespaces: [db]", "db", true, false, "Failed"),
            ("rollback: Always", "shop", true, false, "RolledBack"),
            ("rollback: Never", nil, false, false, "Failed"),
        ] as [(String, String?, Bool, Bool, String)])
    func `a bad commit goes back unless a container may have started beside data`(
        spec: String, claimIn: String?, hasStarted: Bool, isNodeDown: Bool, state: String
    ) throws {
        var rig = try ready(spec, claimIn: claimIn)
        rig.push("two", try PlannerRig.commit("bad"))
        try rig.addPod("bad", hasStarted: hasStarted)
        rig.downNodes = isNodeDown ? ["one"] : []
        rig.pass(seconds: 29)
        #expect(rig.set.state == "Progressing")
        rig.pass(seconds: 5)
        #expect(rig.set.state == state)
        #expect(rig.image == (state == "Failed" ? "bad" : "good"))
    }

    @Test(arguments: [(false, true, "Failed"), (true, true, "RolledBack"), (false, false, "Ready")])
    func `a commit is judged only by pods that have read it`(
        hasRestarted: Bool, fails: Bool, state: String
    ) throws {
        var rig = try ready()
        let start = hasRestarted ? rig.now.wall : PlannerRig.start
        let pod = try yaml(
            """
            {metadata: {name: web-1, namespace: shop}, spec: {containers: [{name: c, envFrom: [{configMapRef: {name: notes}}]}]},
             status: {phase: Running, containerStatuses: [{name: c, ready: true, state: {running: {startedAt: '\(start.text)'}}}]}}
            """)
        rig.pods = [Pod(pod)]
        var outage = Finding(PlannerRig.web.objectID, .requestsFail, "requests fail")
        outage.pods = [ObjectID("Pod", "shop", "web-1")]
        rig.findings = fails ? [outage] : []
        rig.push("two", try PlannerRig.commit("good", note: "rotated"))
        rig.pass(seconds: 40)
        #expect(rig.set.state == state)
        let said = rig.set.status.problems.map(\.message) + rig.set.status.warnings
        #expect(
            said.contains {
                $0.contains("pod/web-1 started before the change of configmap/notes")
                    && $0.hasSuffix("keelson rollout restart deployment/web -n shop")
            } == !hasRestarted)
        guard state == "Failed" else { return }
        rig.findings = []
        rig.trigger("restarted")
        rig.pass(seconds: 12)
        #expect(rig.set.state == "Ready" && rig.set.status.commit == "two")
    }

    @Test(
        arguments: [
            ("metadata: {name: db, namespace: shop}, spec: {ports: [{port: 2}]}", ["shop"]),
            (
                "metadata: {name: db, namespace: shop, labels: {a: b}}, spec: {ports: [{port: 1}]}",
                []
            ),
        ] as [(String, Set<String>)])
    func `a Service's new spec counts against a commit, whatever its pods have read`(
        service: String, namespaces: Set<String>
    ) throws {
        func commit(_ fields: String) throws -> RenderedCommit {
            let row = try yaml("[services, file, {apiVersion: v1, kind: Service, \(fields)}]")
            return try RenderedCommit(decoding: Array(("[]\n" + row.encodedText).utf8))
        }
        let ready = try commit("metadata: {name: db, namespace: shop}, spec: {ports: [{port: 1}]}")
        let risk = RollbackRisk(from: try commit(service), to: ready, sinceSeconds: 0)
        #expect(risk.reroutedNamespaces == namespaces)
    }

    @Test func `a pod that has started counts after its deletion and a restart`() throws {
        var rig = try ready(claimIn: "shop")
        rig.push("two", try PlannerRig.commit("bad"))
        try rig.addPod("bad", hasStarted: true)
        rig.pass(seconds: 5)
        rig.pods = []
        try rig.restart()
        rig.pass(seconds: 40)
        #expect(
            rig.set.status.problems.first?.message.hasSuffix("keelson restore --to first") == true)
    }

    @Test(arguments: ["listPods", "listClaims"])
    func `nothing goes back while the evidence cannot be read`(action: String) throws {
        var rig = try ready()
        rig.push("two", try PlannerRig.commit("bad"))
        rig.failing = [action]
        rig.pass(seconds: 60)
        #expect((rig.set.state, rig.image) == ("Progressing", "bad"))
        rig.failing = []
        rig.pass(seconds: 5)
        #expect((rig.set.state, rig.image) == ("RolledBack", "good"))
    }

    @Test(arguments: ["listClaims", "saveCandidate"])
    func `a commit that cannot be prepared is not written, and is tried again`(action: String)
        throws
    {
        var rig = try ready()
        rig.failing = [action]
        rig.push("two", try PlannerRig.commit("new"))
        #expect((rig.set.state, rig.image) == ("NotValidated", "good"))
        rig.failing = []
        rig.pass(seconds: 75)
        #expect((rig.set.state, rig.image) == ("Ready", "new"))
    }

    @Test(
        arguments: [("shop", "new", true), ("shop", "good", false), ("other", "new", false)])
    func `a backup precedes a change of what runs beside data`(
        namespace: String, image: String, isBackedUp: Bool
    ) throws {
        var rig = try ready(claimIn: namespace)
        rig.push("two", try PlannerRig.commit(image, note: "changed"))
        #expect(
            rig.log.first { ["startStep", "write notes"].contains($0) }
                == (isBackedUp ? "startStep" : "write notes"))
        #expect(rig.image == image)
    }

    @Test func `a commit waits for a backup that fails, until a person lets it go on`() throws {
        var rig = try ready(claimIn: "shop")
        rig.backup = .backupFailed("the bucket is away")
        rig.push("two", try PlannerRig.commit("new"))
        rig.pass(seconds: 100)
        #expect((rig.set.state, rig.image) == ("BackupFailed", "good"))
        #expect(rig.log.count { $0 == "startStep" } > 2)
        rig.trigger(ManifestSet.withoutBackupPrefix)
        rig.pass(seconds: 12)
        #expect((rig.set.state, rig.image) == ("Ready", "new"))
        #expect(rig.set.status.warnings == ["the commit is applied without a backup"])
    }

    @Test(arguments: [(true, "first"), (false, "second")])
    func `the backup to return to is from before any container has started`(
        startsMeanwhile: Bool, expected: String
    ) throws {
        var rig = try ready(claimIn: "shop")
        rig.push("two", try PlannerRig.commit("bad"))
        rig.backup = .interrupted("slow")
        rig.push("three", try PlannerRig.commit("bad", note: "again"))
        try rig.addPod("bad", hasStarted: startsMeanwhile)
        rig.backup = .backedUp(name: "second", warnings: [], adopted: [])
        rig.pass(seconds: 10)
        #expect(rig.set.status.currentRevision?.backup == expected)
    }

    @Test func `the warnings of a backup and of the verdict outlast the planner`() throws {
        var rig = try ready(claimIn: "shop")
        rig.backup = .backedUp(name: "first", warnings: ["a claim is left out"], adopted: [])
        var finding = Finding(
            PlannerRig.web.objectID, Finding.ReportedReason(rawValue: "Odd"), "it is odd")
        finding.isLatent = true
        rig.findings = [finding]
        rig.push("two", try PlannerRig.commit("new"))
        rig.pass(seconds: 12)
        try rig.restart()
        #expect(rig.set.state == "Ready")
        #expect(rig.set.status.warnings == [finding.summary, "a claim is left out"])
    }

    @Test func `time without a controller fails no commit`() throws {
        var rig = try ready()
        rig.push("two", try PlannerRig.commit("bad"))
        try rig.restart(after: 3_600)
        rig.pass(seconds: 25)
        #expect(rig.set.state == "Progressing")
    }

    @Test func `a commit that was rolled back is tried again only at a retry`() throws {
        var rig = try ready()
        rig.push("two", try PlannerRig.commit("bad"))
        rig.pass(seconds: 200)
        rig.push("three", try PlannerRig.commit("bad"))
        #expect((rig.set.state, rig.image) == ("RolledBack", "good"))
        rig.trigger(ManifestSet.retryPrefix)
        #expect((rig.set.state, rig.image) == ("Progressing", "bad"))
    }

    @Test func `a restore of its backup rolls a failed commit back`() throws {
        var rig = try ready(claimIn: "shop")
        rig.push("two", try PlannerRig.commit("bad"))
        try rig.addPod("bad", hasStarted: true)
        rig.pass(seconds: 40)
        rig.trigger(ManifestSet.restoredPrefix + "first")
        try rig.restart()
        #expect((rig.set.state, rig.image) == ("RolledBack", "good"))
    }

    @Test(arguments: [
        ("", "SourceUnavailable", "good"), ("drift: Report", "SourceUnavailable", "edited"),
    ])
    func `drift is handled while git is away`(spec: String, state: String, image: String) throws {
        var rig = try ready(spec)
        rig.sourceResult = .failed(
            SyncV1alpha1.Revision([:]), SyncFailure(.sourceUnavailable, "away"))
        rig.pass(seconds: 60)
        rig.edit(PlannerRig.web) {
            $0["spec"]["template"]["spec"]["containers"] = [["name": "c", "image": "edited"]]
        }
        #expect((rig.set.state, rig.image) == (state, image))
        #expect(rig.set.status.drift.count + rig.set.status.corrections.count == 1)
    }

    @Test func `a commit waits for the sets that it depends on, and is then read again`() throws {
        var rig = try ready("dependsOn: [base]")
        rig.sourceResult = .early(SyncV1alpha1.Revision(["commit": "two"]), wanted: nil)
        rig.push("two", try PlannerRig.commit("new"))
        #expect(rig.set.status.conditions.first?.message == "commit two waits for manifestset/base")
        #expect(rig.log.contains("awaitDependencies") && !rig.set.isObserved)
        rig.sourceResult = nil
        rig.send([.sourceRead(.outdated)])
        #expect(rig.image == "new" && rig.set.isObserved)
    }

    @Test(
        arguments: [
            ("shop", "new", "Ready", .ready), ("shop", "old", "Ready", .underWay),
            ("other", "old", "Ready", .ready), ("shop", "new", "Progressing", .underWay),
            ("shop", "new", "RolledBack", .failed("manifestset/base is Pending")),
        ] as [(String, String, String, SetDependency)])
    func `a set of the same source has to be Ready with the same commit`(
        repository: String, commit: String, phase: String, expected: SetDependency
    ) throws {
        let other = try yaml(
            "{spec: {git: {url: 'git://host/\(repository)'}}, status: {history: [{commit: \(commit), phase: \(phase)}]}}"
        )
        #expect(
            SetDependency("base", ManifestSet(other), of: try PlannerRig().set, at: "new")
                == expected)
    }

    @Test func `a suspended set only says so`() throws {
        var rig = try PlannerRig("suspend: true")
        rig.push("one", try PlannerRig.commit("good"))
        #expect((rig.log, rig.set.state) == (["saveStatus"], "Suspended"))
    }

    @Test(
        arguments: [
            ("ab-3-0", "keelson-sync", 2, true), ("ab-2-0", "keelson-sync", 2, false),
            ("ab-3-0", "job", 2, false), ("ab-3-0", "keelson-sync", nil, false),
        ] as [(String, String, Int?, Bool)])
    func `a rollback takes back only what a later hook alone has written`(
        token: String, manager: String, rolledBackTo: Int?, isTakenBack: Bool
    ) throws {
        let live = Resource(try yaml("{metadata: {managedFields: [{manager: \(manager)}]}}"))
        let review = HookReview(objects: [], rolledBackTo: rolledBackTo, isWriting: false)
        #expect(review.takesBack(live, token: token) == isTakenBack)
        #expect(!review.takesBack(nil, token: nil))
    }
}
