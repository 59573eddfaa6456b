import Objects
import ResourceModel
import SyncPlanning
import Testing

/// A set after some steps: `push` a commit, or one with a `job`, or an `invalid` one; it is `ready` or `late`.
private func set(after steps: String, spec: String = "{}") throws -> ManifestSet {
    var set = ManifestSet(["spec": try yaml(spec)])
    var revision = SyncV1alpha1.Revision(["commit": "0", "time": "now"])
    for step in steps.split(separator: " ") {
        if ["push", "job", "invalid", "same"].contains(step) {
            revision.commit = "\(Int(revision.commit)! + 1)"
        }
        revision.job = step == "job" ? "job/migrate" : ""
        switch step {
        case "invalid", "again": set.status.reject(revision, because: "wrong")
        case "wrote": set.status.updateCurrent { $0.writer = "pod/db-0" }
        case "same": set.status.repeatLatest(as: revision)
        case "ready": set.status.markReady()
        case "late": set.status.fail(because: "slow", rollback: set.spec.rollback)
        default: set.status.accept(revision)
        }
    }
    set.status.summarize([], waitingFor: nil, at: WallTime(seconds: 0))
    return set
}

struct RevisionTests {
    @Test func `a file is cut only between documents`() {
        let text = Array("a: |\n  ---\n---b: 1\n---\r\nc: 2\n--- {}".utf8)
        let parts = ManifestText.parts(of: text, leastBytes: 0)
        #expect(parts.map(\.linesBefore) == [0, 3, 5])
        #expect(parts.flatMap { text[$0.range] } == text)
    }

    @Test(arguments: [
        ("push", "", "1 Progressing"), ("push late", "", "1 Failed"),
        ("push late ready", "", "1 Ready"),
        ("push ready invalid", "", "1 Invalid"), ("push ready push late", "", "1 RolledBack"),
        ("push ready push push late", "", "1 RolledBack"),
        ("push ready push late push ready", "", "3 Ready"),
        ("push ready push late", "Never", "2 Failed"),
        ("push ready job late", "", "2 Failed"), ("push ready job push late", "", "3 Failed"),
        ("push ready job late", "Always", "1 RolledBack"),
        ("push ready push wrote push late", "", "3 Failed"),
        ("push ready push wrote late", "Always", "1 RolledBack"),
        ("push ready push wrote ready push late", "", "2 RolledBack"),
        ("job ready push late", "", "1 RolledBack"),
        ("push ready same", "", "2 Ready"), ("push ready push late same", "", "1 RolledBack"),
        ("push ready invalid same", "", "3 Ready"),
        ("push ready same push late", "", "2 RolledBack"),
        ("push ready job same late", "", "3 Failed"), ("push ready job late same", "", "3 Failed"),
        ("push ready" + String(repeating: " push", count: 40) + " late", "", "1 RolledBack"),
    ])
    func `the right commit is enforced`(steps: String, rollback: String, expected: String) throws {
        let set = try set(after: steps, spec: "rollback: '\(rollback)'")
        #expect("\(set.status.commit) \(set.state)" == expected)
        #expect(set.status.history.count <= 23)
    }

    @Test func `trying an invalid commit again changes nothing`() throws {
        #expect(try set(after: "push ready invalid again") == set(after: "push ready invalid"))
    }

    @Test(arguments: [
        ("push ready", "KeepData", "empty map"),
        ("push ready", "Never", ""),
        ("push ready", "All", "data db empty map shared shop"),
        ("push ready push late", "All", "empty map"),
    ])
    func `a prune deletes data only where the set allows it`(
        steps: String, prune: String, expected: String
    ) throws {
        func item(_ kind: String, _ metadata: String) throws -> PruneDecision.Item {
            let json = try yaml("{apiVersion: v1, kind: \(kind), metadata: {\(metadata)}}")
            return PruneDecision.Item(MemberID(json), groupResource: "", json: json)
        }
        let candidates =
            try ["shop", "empty", "shared", "marked"].map { try item("Namespace", "name: " + $0) }
            + [
                item("ConfigMap", "name: map, namespace: empty"),
                item("PersistentVolumeClaim", "name: data, namespace: shop"),
                item("Database", "name: db, namespace: other, uid: u"),
                item(
                    "Secret",
                    "name: kept, namespace: marked, annotations: {helm.sh/resource-policy: keep}"),
                item(
                    "Model",
                    "name: used, namespace: marked, finalizers: [models.keelson.dev/model-protection]"
                ),
            ]
        let others = try [
            item("ServiceAccount", "name: default, namespace: empty"),
            item("Secret", "name: foreign, namespace: shared"),
            item(
                "PersistentVolumeClaim", "name: db-0, namespace: other, ownerReferences: [{uid: u}]"
            ),
        ]
        let policy = PrunePolicy(try set(after: steps, spec: "prune: " + prune))
        let decision = PruneDecision(
            candidates: candidates, survivors: others.filter(policy.protects),
            exemption: policy.exemption)
        #expect(decision.deleted.map(\.id.name).sorted().joined(separator: " ") == expected)
    }

    @Test(arguments: [("operator", 600, 3), ("kubectl-edit", 1, 10), ("kubectl-edit", 30, 50)])
    func `a fight ends`(manager: String, pauseSeconds: Int64, corrections: Int) {
        var limiter = CorrectionLimiter()
        var difference = Difference(nil)
        difference.manager = manager
        let id = MemberID("ConfigMap", "a", "b")
        let count = (0..<50).map { WallTime(seconds: $0 * pauseSeconds) }.count { now in
            guard limiter.allows(id, at: now) else { return false }
            limiter.record(id, [difference], at: now)
            return true
        }
        #expect(count == corrections)
    }

    @Test(
        arguments: [
            ("git: {url: 'git@host:a/b', secretName: key}", nil),
            ("git: {url: 'ssh://git@host:22/a'}", nil),
            ("git: {url: 'https://host/a', tag: v1}", nil),
            ("git: {url: 'ext::sh'}", "spec.git.url"), ("git: {url: /srv/a}", "spec.git.url"),
            ("git: {url: 'https://a:b@host/'}", "spec.git.url"),
            ("git: {url: 'http://host', secretName: a}", "spec.git.secretName"),
            ("git: {url: 'git://host', tag: a, branch: b}", "spec.git"),
            ("helm: {chart: 'oci://host/a'}", nil), ("helm: {chart: a}", "spec.helm.repository"),
            ("helm: {chart: a, repository: 'https://host', valuesFiles: [a]}", "spec.git"),
            ("git: {url: 'https://org@host/a', secretName: a}", nil),
            ("git: {url: 'https://token@host/a'}", "spec.git.url"),
            ("git: {url: 'git://host'}, allowedHosts: ['https://a']", "spec.allowedHosts"),
            ("path: a", "spec"), ("manifestsDirectory: true, path: ../a", "spec.path"),
            ("manifestsDirectory: true, interval: 1ms", "spec.interval"),
        ] as [(String, String?)])
    func `a wrong spec is refused`(spec: String, field: String?) throws {
        let set = ManifestSet(try yaml("spec: {serviceAccount: {namespace: a, name: b}, \(spec)}"))
        #expect(set.specError.map { String($0.prefix { $0 != ":" }) } == field)
    }
}
