import BackupArchive
import BackupPlan
import BackupRestore
import Logging
import Primitives
import ResourceModel
import Storage
import StoreModel
import Testing

@testable import EtcdServer

/// In which order objects go back into a store that runs, and what becomes of their storage.
@Suite struct `The order in which objects go back` {
    private let folder = TestFolder()
    private let claimKey = "core/persistentvolumeclaims/shop/data"
    private let volumeKey = "core/persistentvolumes/disk"

    /// Puts all of a backup back. Keys are given without `/registry/`.
    /// - Returns: each step's line, and the object as it was in the store right after the step.
    private func restored(
        _ saved: [String: String], over present: [String: String] = [:]
    ) async throws -> [(line: String, object: JSON?)] {
        var source = try TestSource()
        try source.put("/registry/core/namespaces/shop", "{}")
        for (key, value) in saved { try source.put("/registry/" + key, value) }
        try source.save(folder / "objects")
        let image = try BackupImage(folder / "objects")
        let quiet = Logger(label: "test") { _ in SwiftLogNoOpLogHandler() }
        let settings = StoreSettings.embedded(dataDirectory: folder / "data", segmentBytes: 1 << 20)
        let node = StoreNode(settings: settings, disk: PosixDisk(), log: quiet) {
            Issue.record("the node ended: \($0)")
        }
        try await node.start()
        var steps: [(line: String, object: JSON?)] = []
        do {
            for (key, value) in present {
                let put = PutRequest(key: Bytes("/registry/\(key)".utf8), value: Bytes(value.utf8))
                _ = try await node.client.transaction(TransactionRequest(success: [.put(put)]))
            }
            let plan = RestorePlan(image, RestoreSelection(), client: node.client)
            try await plan.forEachStep { step in
                let isDone = try await plan.perform(step)
                #expect(isDone)
                let all = try await node.client.range(
                    RangeRequest(.prefix("/registry/")), isSerializable: false)
                let found = all.answer.keyValues.first { ObjectName(key: $0.key) == step.name }
                steps.append((step.line, try found.map { try JSON(parsing: $0.value) }))
            }
        } catch {
            Issue.record(error)
        }
        await node.stop()
        return steps
    }

    private func claim(_ uid: String, _ volume: String) -> String {
        #"{"kind":"PersistentVolumeClaim","metadata":{"uid":"\#(uid)"},"#
            + #""spec":{"volumeName":"\#(volume)"}}"#
    }

    private func volume(_ uid: String, _ name: String = "data") -> String {
        #"{"kind":"PersistentVolume","#
            + #""spec":{"claimRef":{"namespace":"shop","name":"\#(name)","uid":"\#(uid)"}}}"#
    }

    // A stateful set came first, made new claims, and ran on empty volumes.
    @Test(arguments: [
        (1, "new", 1, true), (1, "old", 1, false), (1, "new", 2, false), (2, "new", 1, false),
    ])
    func `a second run resumes the rollout that an interrupted one left`(
        generation: Int, current: String, updated: Int, resumes: Bool
    ) {
        let present: JSON = [
            "metadata": ["generation": .integer(Int64(generation))], "spec": ["replicas": 2],
            "status": [
                "currentRevision": .string(current), "updatedReplicas": .integer(Int64(updated)),
            ],
        ]
        let revision = RestorePlanner.outgoingRevision(
            ["status": ["currentRevision": "old", "updateRevision": "new"]],
            ObjectName(kind: "statefulsets.apps", namespace: "a", name: "db"), over: present)
        #expect(revision == (resumes ? "old" : nil))
    }

    @Test func `what controllers need goes back before what makes them act`() async throws {
        let keys = [
            "core/configmaps/shop/map", "core/secrets/shop/secret", "core/services/shop/service",
            "rbac.authorization.k8s.io/roles/shop/role", "storage.k8s.io/storageclasses/class",
            volumeKey, claimKey, "core/pods/shop/pod", "apps/statefulsets/shop/set",
            "batch/jobs/shop/job", "a.org/boats/shop/boat", "apps/deployments/shop/web",
            "batch/cronjobs/shop/cron",
        ]
        let steps = try await restored(Dictionary(uniqueKeysWithValues: keys.map { ($0, "{}") }))
        let names = keys.compactMap { ObjectName(key: Bytes("/registry/\($0)".utf8)) }
        #expect(steps.map(\.line) == ["create namespaces shop"] + names.map { "create \($0)" })
    }

    // Before its owner it would be garbage, and after it too late.
    @Test(arguments: [true, false])
    func `a claim goes back before its owner and is tied to it afterwards`(
        isController: Bool
    ) async throws {
        let owners = #"[{"uid":"s1","controller":\#(isController)}]"#
        let steps = try await restored([
            claimKey: #"{"metadata":{"uid":"c1","ownerReferences":\#(owners)}}"#,
            "apps/statefulsets/shop/db": #"{"metadata":{"uid":"s1"}}"#,
        ])
        try #require(
            steps.map(\.line) == [
                "create namespaces shop", "create persistentvolumeclaims shop/data",
                "create statefulsets.apps shop/db", "tie    persistentvolumeclaims shop/data",
            ])
        let expected = try JSON(parsing: Bytes(owners.utf8))
        #expect(steps[1].object["metadata"]["ownerReferences"] == nil)
        #expect(steps[3].object["metadata"]["ownerReferences"] == expected)
    }

    @Test func `a claim that has another volume by now is told of`() async throws {
        let steps = try await restored(
            [claimKey: claim("c1", "disk")], over: [claimKey: claim("c2", "empty")])
        let note = "(it keeps the volume empty: in the backup it has disk)"
        #expect(steps.last?.line == "same   persistentvolumeclaims shop/data " + note)
    }

    @Test(arguments: [true, false])
    func `a claim whose volume is gone or taken is told of`(isGone: Bool) async throws {
        let steps = try await restored(
            [claimKey: claim("c1", "disk")], over: isGone ? [:] : [volumeKey: volume("o1", "other")]
        )
        let note =
            isGone
            ? "(its volume is gone: restore persistentvolumes/disk)"
            : "(its volume disk is now bound to shop/other)"
        #expect(steps.last?.line == "create persistentvolumeclaims shop/data " + note)
    }

    @Test func `a claim takes the place of a later one that had its volume`() async throws {
        let steps = try await restored(
            [claimKey: claim("c1", "disk")], over: [volumeKey: volume("c2")])
        let last = try #require(steps.last)
        #expect(last.object["metadata"]["uid"].stringValue == "c2")
    }

    @Test(arguments: ["disk", "empty"])
    func `a volume goes back to the claim that was made anew for it`(named: String) async throws {
        let steps = try await restored(
            [volumeKey: volume("c1")], over: [claimKey: claim("c2", named)])
        let last = try #require(steps.last)
        let uid = last.object["spec"]["claimRef"]["uid"].stringValue
        #expect(uid == (named == "disk" ? "c2" : "c1"))
    }

    // Released, it would lose its data before its claim is back.
    @Test func `an external provisioner's volume goes back reserved for its claim`() async throws {
        var saved = try JSON(parsing: Bytes(volume("c1").utf8))
        saved["metadata"] = ["annotations": ["pv.kubernetes.io/provisioned-by": "disks.test"]]
        saved.setValue("Delete", at: "spec.persistentVolumeReclaimPolicy")
        saved["status"] = ["phase": "Bound"]
        let last = try #require(try await restored([volumeKey: saved.encodedText]).last)
        #expect(last.object["spec"]["claimRef"] == ["namespace": "shop", "name": "data"])
    }
}
