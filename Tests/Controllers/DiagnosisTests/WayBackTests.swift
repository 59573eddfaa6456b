import Diagnosis
import Objects
import ResourceModel
import Testing

private let base = """
    ReplicaSet/web-1: {metadata: {ownerReferences: [{apiVersion: apps/v1, kind: Deployment, name: web, uid: Deployment/web, controller: true}]}}
    Pod/web: {metadata: {ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: web-1, uid: ReplicaSet/web-1, controller: true}]}}
    """
private let requestsFail = """
    Lease/web: {metadata: {labels: {keelson.dev/ingress-backend: web}, annotations: {keelson.dev/backend-failure:
      '{"status": 500, "since": "1970-01-01T00:59:50Z", "lastFailure": "1970-01-01T00:59:58Z"}'}}}
    """
private let claim = "PersistentVolumeClaim/data: {status: {phase: Bound}}"
private let inSet = "Deployment/web: {metadata: {annotations: {keelson.dev/manifest-set: shop}}}"
private let release = "Deployment/web: {spec: {template: {spec: {hostname: two}}}}"
private let rotation = "Secret/login: {data: {password: eQ==}}"

private func started(_ time: String) -> String {
    "Pod/web: {status: {containerStatuses: [{name: c, ready: true, state: {running: {startedAt: \(time)}}}]}}"
}

/// The undo's rules for data, and for pods that have not read a change.
@Suite struct WayBackTests {
    /// - Parameter edits: each is a write at 00:59:40, after which requests fail.
    private func change(
        _ before: [String], _ edits: [String], manager: String = "keelson-sync", set: String? = nil
    ) throws -> PrecedingChange {
        let (good, now) = (
            try Site([base] + before), try Site([base] + before + edits + [requestsFail])
        )
        var snapshot = now.snapshot
        snapshot.lists["ManifestSet"] = try set.map {
            [Resource(try Site.parse("---\n{metadata: {name: shop}, \($0)}"))]
        }
        let writes = edits.map { edit in
            let words = edit.split { "/:".contains($0) }.map(String.init)
            var write = HistoricWrite(
                ObjectID(words[0], "shop", words[1]), .changed, revision: 10,
                time: "1970-01-01T00:59:40Z")
            write.manager = manager
            return write
        }
        let report = now.diagnose()
        let undo = Undo(try #require(report.findings.first), in: report, of: snapshot)
        return try #require(
            undo.change(
                from: PastState(revision: 9, time: WallTime(seconds: 3_580), objects: good.all),
                to: PastState(revision: 19, time: snapshot.now, objects: now.all), writes,
                flags: .init()))
    }

    private func set(_ revision: String, spec: String = "") -> String {
        """
        spec: {\(spec)}, status: {current: 2, history: [{number: 2, time: '1970-01-01T00:59:30Z', \(revision)},
          {number: 1, time: OLD, phase: Ready, writer: pod/old on claim shop/data, backup: first}]}
        """
    }

    private static let wrote = "writer: pod/web on claim shop/data"
    private static let alone = "sync suspend shop && keelson restore deployment/web -n shop --to r9"

    @Test(
        arguments: [
            ("phase: Failed, backup: b, \(wrote)", "", "restore --to b"),
            ("phase: Failed, backup: b", "rollback: Never", "restore --to b"),
            ("phase: Progressing, backup: b, \(wrote)", "", "restore --to b"),
            ("phase: Progressing, backup: b, job: job/migrate", "", "restore --to b"),
            ("phase: Progressing, backup: b", "", alone),
            ("phase: Progressing, backup: b, \(wrote)", "rollback: Always", alone),
            ("phase: Failed, \(wrote)", "", nil), ("phase: Failed", "", nil),
            ("phase: Ready", "", alone), ("phase: Ready, \(wrote)", "", nil),
            (
                "phase: Ready, backup: b, \(wrote)", "",
                "sync suspend shop && keelson restore deployment/web persistentvolumeclaim/data -n shop --to b --overwrite-volumes"
            ),
            ("phase: Ready, backup: b, \(wrote)", "dataNamespaces: [db]", nil),
        ] as [(String, String, String?)])
    func `a commit goes back by its set's rule for data`(
        revision: String, spec: String, command: String?
    ) throws {
        let change = try change([claim, inSet], [release], set: set(revision, spec: spec))
        #expect(change.undo == command.map { "keelson " + $0 })
        #expect(change.notes.count == 1)
    }

    @Test func `an edit by hand on top of a failed commit costs no data`() throws {
        let failed = set("phase: Failed, backup: b, \(Self.wrote)")
        let change = try change([claim, inSet], [release], manager: "kubectl-edit", set: failed)
        #expect(change.undo == "keelson " + Self.alone)
    }

    @Test func `a user who cannot read the set gets no undo of a program beside data`() throws {
        #expect(try change([claim, inSet], [release]).undo == nil)
    }

    @Test func `outside a set the undo says that the data stays, and names its backup`() throws {
        var change = try change([claim], [release])
        #expect(change.undo == "keelson restore deployment/web -n shop --to r9")
        let start = "The data of persistentvolumeclaim/data stays as it is. "
        #expect(change.notes.first?.hasPrefix(start + "No backup") == true)
        change.keptData?.backups = [ObjectID("PersistentVolumeClaim", "shop", "data"): "noon"]
        #expect(
            change.notes == [
                start
                    + "The backup of noon goes with the older program; to restore both, run: keelson restore deployment/web persistentvolumeclaim/data -n shop --to r9 --overwrite-volumes"
            ])
        #expect(try self.change([], [release]).notes.isEmpty)
        let port = "Service/db: {spec: {ports: [{port: 5433}]}}"
        #expect(try self.change([claim], [port]).notes.isEmpty)
    }

    @Test func `a password that the failing pod has not read stays, and the pod restarts`() throws {
        let database = "StatefulSet/db: {spec: {template: {spec: {hostname: two}}}}"
        for edits in [[rotation], [rotation, database]] {
            let change = try change([started("OLD")], edits)
            #expect(change.undo == "keelson rollout restart deployment/web -n shop")
            #expect(change.notes.first?.hasPrefix("pod/web started before the change") == true)
        }
        #expect(
            try change([started("NEW")], [rotation]).undo?.hasPrefix(
                "keelson restore secret/login -n shop --to r9") == true)
    }

    @Test func `the undo of another change leaves an unread password alone`() throws {
        let port = "Service/web: {spec: {ports: [{port: 80, targetPort: 8080, name: other}]}}"
        let change = try change([started("OLD")], [rotation, port])
        #expect(change.undo == "keelson restore service/web -n shop --to r9")
        #expect(change.notes.first?.hasSuffix("rollout restart deployment/web -n shop") == true)
    }

    @Test func `a release that has moved a Service goes back with what its database has read`()
        throws
    {
        let reader = """
            Pod/db: {spec: {containers: [{name: c, envFrom: [{secretRef: {name: login}}]}]},
              status: {containerStatuses: [{name: c, ready: true, state: {running: {startedAt: NEW}}}]}}
            """
        let port = "Service/db: {spec: {ports: [{port: 5433}]}}"
        let change = try change([started("OLD"), reader], [rotation, port])
        #expect(change.undo?.hasPrefix("keelson restore secret/login service/db -n shop") == true)
    }

    @Test(arguments: [
        ("Secret", "secret: {secretName: x}", "", true),
        ("ConfigMap", "configMap: {name: x}", "", false),
        ("ConfigMap", "configMap: {name: x}", "subPath: a", true),
    ])
    func `only a ConfigMap's directory is read without a restart`(
        kind: String, source: String, mount: String, isUnread: Bool
    ) throws {
        let pod = try Site.parse(
            """
            metadata: {name: p, namespace: shop}
            spec: {volumes: [{name: v, \(source)}], containers: [{name: c, volumeMounts: [{name: v, \(mount)}]}]}
            status: {phase: Running, containerStatuses: [{name: c, state: {running: {startedAt: OLD}}}]}
            """)
        let readers = ConfigurationReaders(
            of: ObjectID(kind, "shop", "x"), changedAt: 100, among: [(Pod(pod), [])])
        #expect(readers.isUnread == isUnread)
    }
}
