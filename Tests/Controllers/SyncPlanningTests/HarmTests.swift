import Objects
import Primitives
import ResourceModel
import Testing

@testable import SyncPlanning

/// A commit as the controller saves it, of objects in the namespace `shop`.
private func commit(_ objects: JSON...) throws -> RenderedCommit {
    let rows = objects.map { JSON.array(["things", "file", $0]).encodedText }
    return try RenderedCommit(decoding: Bytes((["[]"] + rows).joined(separator: "\n").utf8))
}

private func object(_ kind: String, _ name: String, _ rest: String = "", metadata: String = "")
    throws -> JSON
{
    let version = ["StatefulSet": "apps/v1", "Database": "example.org/v1"][kind] ?? "v1"
    return try yaml(
        "{apiVersion: \(version), kind: \(kind), metadata: {name: \(name), namespace: shop, \(metadata)}, \(rest)}"
    )
}

struct HarmTests {
    private static func pem(_ body: String) -> String {
        "-----BEGIN KEY-----\nMII\n\(body)\n-----END KEY-----\n"
    }

    @Test(
        arguments: [
            ("aXa", "aYa", "old", "old"), ("one", "two", "", "one"),
            ("same", "same", "old", "same"),
            ("aa==", "bb==", "set by: hand", "set by: hand"), (":a,", ":b,", "old", "old"),
            (pem("a"), pem("b\nb"), pem("c") + pem("d"), pem("c") + pem("d")),
            (
                "size: 2\n" + pem("a"), "size: 2\n" + pem("b\nb"), "size: 1\n" + pem("c"),
                "size: 2\n" + pem("c")
            ),
            (
                "size = 2\nkey = aa\n", "size = 2\nkey = ab\n", "key = old\nsize = 1\n",
                "size = 2\nkey = old\n"
            ),
            ("pw: a\npw: b", "pw: c\npw: d", "pw: x\npw: y", "pw: x\npw: y"),
            ("db://u:aa@new/x", "db://u:bb@new/x", "db://u:old@host/x", "db://u:old@new/x"),
            ("a,b,c", "c,a,b", "a,b", "a,b,c"),
            ("renamed = a", "renamed = b", "key = old", nil),
            ("pw: a\npw: b", "pw: c\npw: d", "pw: x", nil),
        ] as [(String, String, String, String?)])
    func `a generated value never replaces a live one`(
        first: String, second: String, live: String, expected: String?
    ) throws {
        func secret(_ text: String) throws -> JSON {
            try object("Secret", "db", "data: {key: '\(Base64.encode(text.utf8))'}")
        }
        let id = MemberID("Secret", "shop", "db")
        let values = try GeneratedValues(commit(secret(first)), commit(secret(second)))
        let result = try? values.commit(keeping: [id: secret(live)])
        #expect(try result?.objects[id]?.document.json == expected.map(secret))
    }

    @Test(arguments: [("small", "old"), ("large", "one")])
    func `a new object gets the live password, and a checksum follows its configuration`(
        size: String, checksum: String
    ) throws {
        func render(_ word: String, _ size: String) throws -> RenderedCommit {
            try commit(
                object("ConfigMap", "added", "data: {url: 'db://u:\(word)@db'}"),
                object("ConfigMap", "db", "data: {word: \(word), size: \(size)}"),
                object(
                    "StatefulSet", "db",
                    "spec: {template: {metadata: {annotations: {sum: \(word)}}}}"))
        }
        let live = try render("old", "small").objects.filter { $0.key.name == "db" }.mapValues(
            \.document.json)
        let result = try GeneratedValues(render("one", size), render("two", size)).commit(
            keeping: live
        ).objects.values.map(\.document.json)
        #expect(result.compactMap { $0.value(at: "data.url") } == ["db://u:old@db"])
        #expect(
            result.compactMap { $0.value(at: "spec.template.metadata.annotations.sum").stringValue }
                == [checksum])
    }

    @Test(arguments: [
        ("PostDelete", false), ("PreDelete", false), ("SyncFail", false), ("Skip", false),
        ("SyncFail, PostDelete", false), ("PreSync", true), ("PostSync,SyncFail", true),
    ])
    func `only hooks of a sync are applied, and none is pruned`(hook: String, isApplied: Bool)
        throws
    {
        let pod = try object(
            "Pod", "hook", metadata: "annotations: {argocd.argoproj.io/hook: '\(hook)'}")
        let saved = try RenderedCommit(decoding: commit(pod).encoded)
        #expect(saved.objects.isEmpty != isApplied && saved.warnings.isEmpty == isApplied)
        #expect(saved.declares(MemberID(pod)))
    }

    @Test(arguments: [
        ("", "state: {running: {startedAt: '1970-01-01T00:02:00Z'}}", true),
        ("", "lastState: {terminated: {startedAt: '1970-01-01T00:02:00Z'}}", true),
        ("", "state: {running: {startedAt: '1970-01-01T00:00:30Z'}}", false),
        ("", "state: {waiting: {reason: ErrImagePull}}", false),
        ("readOnly: true", "state: {running: {startedAt: '1970-01-01T00:02:00Z'}}", false),
    ])
    func `a container that has started on a claim since the commit may have written`(
        mount: String, status: String, hasWritten: Bool
    ) throws {
        let pod = Pod(
            try object(
                "Pod", "db",
                """
                spec: {volumes: [{name: v, persistentVolumeClaim: {claimName: data}}],
                  initContainers: [{name: c, envFrom: [{secretRef: {name: db}}], volumeMounts: [{name: v, \(mount)}]}]},
                  status: {initContainerStatuses: [{name: c, \(status)}]}
                """))
        for name in ["db", "other"] {
            let risk = try RollbackRisk(
                from: commit(object("Secret", name)), to: commit(), sinceSeconds: 60)
            #expect((risk.writableClaim(of: pod) == "data") == hasWritten)
            #expect(risk.isChanged(pod, owners: []) == (name == "db"))
        }
    }

    @Test(arguments: [
        ("db:1", "db:2", false), ("db:2", "db:2", true), ("mirror/db:1", "db:2", true),
        ("db:1", "db:1", true),
    ])
    func `a pod of the earlier template is not one that the commit has changed`(
        running: String, declared: String, isChanged: Bool
    ) throws {
        func version(_ image: String, replicas: Int) throws -> RenderedCommit {
            try commit(
                object(
                    "StatefulSet", "db",
                    "spec: {replicas: \(replicas), template: {spec: {containers: [{name: c, image: '\(image)'}]}}}"
                ))
        }
        let risk = try RollbackRisk(
            from: version(declared, replicas: 2), to: version("db:1", replicas: 1), sinceSeconds: 0)
        let pod = Pod(
            try object("Pod", "db-0", "spec: {containers: [{name: c, image: '\(running)'}]}"))
        #expect(risk.isChanged(pod, owners: Array(risk.changed)) == isChanged)
    }

    @Test(arguments: [
        ("StatefulSet", "Delete", "data-db-1", true), ("StatefulSet", "Delete", "data-db-0", false),
        ("StatefulSet", "Retain", "data-db-1", false),
        ("StatefulSet", "Delete", "data-db-x-1", false), ("Database", "Retain", "any", true),
    ])
    func `a rollback that scales a claim away is a threat`(
        kind: String, policy: String, claim: String, isThreat: Bool
    ) throws {
        func version(_ replicas: Int) throws -> RenderedCommit {
            try commit(
                object(
                    kind, "db",
                    "spec: {replicas: \(replicas), volumeClaimTemplates: [{metadata: {name: data}}], persistentVolumeClaimRetentionPolicy: {whenScaled: \(policy)}}"
                ))
        }
        let risk = try RollbackRisk(from: version(2), to: version(1), sinceSeconds: 0)
        let threat = risk.threat(
            to: PersistentVolumeClaim(try object("PersistentVolumeClaim", claim)),
            owners: Array(risk.changed))
        #expect((threat != nil) == isThreat)
    }
}
