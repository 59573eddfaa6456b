import BackupArchive
import BackupPlan
import BackupRestore
import Logging
import Primitives
import Storage
import StoreModel
import Synchronization
import Testing

@testable import EtcdServer

/// Objects of a backup that go back into a store that runs.
@Suite struct `Objects that go back` {
    private let folder = TestFolder()
    private let namespace = "/registry/core/namespaces/shop"
    private let listings = ListingCount()

    /// Puts all of the backup `objects` back into a store, and answers with what it has then.
    /// - Parameters:
    ///   - present: what the store has before, all of it under one lease.
    ///   - objects: those that go back; all if it is empty.
    ///   - onRefusal: told why objects cannot go back.
    ///   - onStep: told what is done with each.
    ///   - meanwhile: what others write before that is done.
    private func restored(
        over present: [String: String], _ objects: [(kind: String, name: String)] = [],
        onRefusal: (BackupError) -> Void = { Issue.record($0) },
        onStep: (RestoreStep) -> Void = { _ in },
        meanwhile: (RestoreStep) -> [String: String] = { _ in [:] }
    ) async throws -> [String: KeyValue] {
        let image = try BackupImage(folder / "objects")
        let quiet = Logger(label: "test") { _ in SwiftLogNoOpLogHandler() }
        let settings = StoreSettings.embedded(
            dataDirectory: folder / "data", segmentBytes: 1 << 20)
        let node = StoreNode(settings: settings, disk: PosixDisk(), log: quiet) {
            Issue.record("the node ended: \($0)")
        }
        try await node.start()
        var found: [String: KeyValue] = [:]
        do {
            let lease = try await node.client.grantLease(ttlSeconds: 1_000)
            for (key, value) in present {
                let put = PutRequest(key: Bytes(key.utf8), value: Bytes(value.utf8), lease: lease)
                _ = try await node.client.transaction(TransactionRequest(success: [.put(put)]))
            }
            var selection = RestoreSelection()
            selection.includesOwned = true
            selection.objects = objects
            let client = CountingClient(store: node.client, listings: listings)
            let plan = RestorePlan(image, selection, client: client)
            try await plan.forEachStep { step in
                onStep(step)
                for (key, value) in meanwhile(step) {
                    let put = PutRequest(key: Bytes(key.utf8), value: Bytes(value.utf8))
                    _ = try await node.client.transaction(TransactionRequest(success: [.put(put)]))
                }
                let isDone = try await plan.perform(step)
                #expect(isDone)
            }
            let all = try await node.client.range(
                RangeRequest(KeyRange(key: [0], end: [0])), isSerializable: false)
            for one in all.answer.keyValues {
                found[String(decoding: one.key, as: UTF8.self)] = one
            }
        } catch let refusal as BackupError {
            onRefusal(refusal)
        } catch {
            Issue.record(error)
        }
        await node.stop()
        return found
    }

    // They went back without a lease, and nobody else ever removes them.
    @Test func `events go back for a time, not for ever`() async throws {
        let (new, old) = ("/registry/core/events/shop/new", "/registry/core/events/shop/old")
        var source = try TestSource()
        try source.apply(.leaseGrant(LeaseID(7), ttlSeconds: 1_000))
        try source.put(namespace, #"{"kind":"Namespace"}"#)
        for key in [new, old] { try source.put(key, #"{"count":1}"#, lease: LeaseID(7)) }
        try source.save(folder / "objects")
        let found = try await restored(over: [old: #"{"count":2}"#])
        for key in [new, old] {
            let event = try #require(found[key])
            #expect(event.value == Bytes(#"{"count":1}"#.utf8))
            #expect(event.lease != .zero)
        }
        #expect(found[namespace]?.lease == LeaseID.zero)
    }

    // A hundred thousand events took as many leases, and as many writes more.
    @Test func `events that go back share a lease`() async throws {
        var source = try TestSource()
        try source.apply(.leaseGrant(LeaseID(7), ttlSeconds: 1_000))
        try source.put(namespace, #"{"kind":"Namespace"}"#)
        for number in 1...150 {
            try source.put("/registry/core/events/shop/\(number)", "{}", lease: LeaseID(7))
        }
        try source.save(folder / "objects")
        let found = try await restored(over: [:])
        #expect(found.count == 151)
        let leases = Set(found.values.map(\.lease)).subtracting([LeaseID.zero])
        #expect(leases.count == 2)
    }

    private let services = "/registry/core/services/shop/"

    private func service(_ address: String) -> String {
        #"{"kind":"Service","spec":{"clusterIP":"\#(address)","clusterIPs":["\#(address)"],"#
            + #""type":"ClusterIP"}}"#
    }

    // Connections to one of the two services ended at the other.
    @Test func `a service does not take an address that another has by now`() async throws {
        var source = try TestSource()
        try source.put(namespace, #"{"kind":"Namespace"}"#)
        try source.put(services + "db", service("127.64.0.3"))
        try source.put(services + "web", service("127.64.0.4"))
        try source.save(folder / "objects")
        var lines: [String] = []
        let present = [services + "other": service("127.64.0.4")]
        let found = try await restored(over: present, onStep: { lines.append($0.line) })
        #expect(
            lines == [
                "create namespaces shop", "create services shop/db",
                "create services shop/web"
                    + " (services shop/other has its address 127.64.0.4, so it gets a new one)",
            ])
        #expect(found[services + "db"]?.value == Bytes(service("127.64.0.3").utf8))
        let bare = #"{"kind":"Service","spec":{"type":"ClusterIP"}}"#
        #expect(found[services + "web"]?.value == Bytes(bare.utf8))
    }

    @Test func `allocated and unique values stay with the objects that have them by now`() async throws {
        func exposed(_ port: Int, check: Int) -> String {
            #"{"spec":{"ports":[{"nodePort":\#(port)},{"nodePort":\#(port)}],"healthCheckNodePort":\#(check)}}"#
        }
        let (nodes, classes) = ("/registry/core/nodes/", "/registry/scheduling.k8s.io/priorityclasses/")
        let node = #"{"spec":{"podCIDR":"10.244.1.0/24","podCIDRs":["10.244.1.0/24"]}}"#
        var source = try TestSource()
        try source.put(namespace, #"{"kind":"Namespace"}"#)
        try source.put(services + "db", service("127.64.0.3"))
        try source.put(services + "web", exposed(30001, check: 30002))
        try source.put(nodes + "old", node)
        try source.put(classes + "old", #"{"globalDefault":true}"#)
        try source.save(folder / "objects")
        var notes: Set<String> = []
        let present = [
            services + "other": exposed(30002, check: 30001), nodes + "new": node,
            classes + "new": #"{"globalDefault":true}"#, "/keelson/network": #"{"services":"10.96.0.0/16"}"#,
        ]
        let found = try await restored(over: present, onStep: { notes.formUnion([$0.note ?? ""]) })
        #expect(
            notes == [
                "", "its address 127.64.0.3 is not in 10.96.0.0/16, so it gets a new one",
                "services shop/other has its node port 30001, so it gets 32767; "
                    + "services shop/other has its node port 30002, so it gets 32766",
                "nodes new has its pod subnet 10.244.1.0/24, so it gets a new one",
                "priorityclasses.scheduling.k8s.io new is the global default now, so this one is not",
            ])
        #expect(found[services + "web"]?.value == Bytes(exposed(32767, check: 32766).utf8))
        #expect(found[nodes + "old"]?.value == Bytes(#"{"spec":{}}"#.utf8))
        #expect(found[classes + "old"]?.value == Bytes("{}".utf8))
    }

    // A service that becomes a name gives its address back.
    @Test func `a service that has become a name does not take its address back`() async throws {
        var source = try TestSource()
        try source.put(namespace, #"{"kind":"Namespace"}"#)
        try source.put(services + "web", service("127.64.0.4"))
        try source.save(folder / "objects")
        var lines: [String] = []
        let present = [
            namespace: #"{"kind":"Namespace"}"#, services + "other": service("127.64.0.4"),
            services + "web": #"{"kind":"Service","spec":{"type":"ExternalName"}}"#,
        ]
        let found = try await restored(over: present, onStep: { lines.append($0.line) })
        #expect(
            lines.last == "change services shop/web"
                + " (services shop/other has its address 127.64.0.4, so it gets a new one)")
        let bare = #"{"kind":"Service","spec":{"type":"ClusterIP"}}"#
        #expect(found[services + "web"]?.value == Bytes(bare.utf8))
    }

    @Test(arguments: ["127.64.0.4", "127.64.0.5"])
    func `no address goes back that another service gets meanwhile`(other: String) async throws {
        var source = try TestSource()
        try source.put(namespace, #"{"kind":"Namespace"}"#)
        try source.put(services + "web", service("127.64.0.4"))
        try source.save(folder / "objects")
        var refusals: [String] = []
        let found = try await restored(
            over: [:], onRefusal: { refusals.append($0.description) },
            meanwhile: { step in
                step.name.name == "web" ? [services + "other": service(other)] : [:]
            })
        if other == "127.64.0.4" {
            #expect(
                refusals == [
                    "services shop/web was not restored: services shop/other took its address"
                        + " 127.64.0.4 during the restore"
                ])
        } else {
            #expect(refusals.isEmpty)
            #expect(found[services + "web"]?.value == Bytes(service("127.64.0.4").utf8))
        }
    }

    // A thousand services that went back beside a thousand others took a million reads.
    @Test func `services that are there are read once for all that go back`() async throws {
        var source = try TestSource()
        try source.put(namespace, #"{"kind":"Namespace"}"#)
        for number in 1...5 {
            let address = "127.64.1.\(number)"
            try source.put(
                services + "\(number)",
                #"{"kind":"Service","spec":{"clusterIP":"\#(address)"}}"#)
        }
        try source.save(folder / "objects")
        let found = try await restored(over: [:])
        #expect(found.count == 6)
        let count = listings.value.load(ordering: .relaxed)
        #expect(count == 1)
    }

    // It let go of its pods, which went on running, and made others beside them.
    @Test func `a job that was made anew still knows its pods`() async throws {
        let key = "/registry/batch/jobs/shop/load"
        func job(_ uid: String, _ parallelism: Int) -> String {
            let labels = #"{"controller-uid":"\#(uid)"}"#
            return #"{"kind":"Job","metadata":{"uid":"\#(uid)","labels":\#(labels)},"spec":{"#
                + #""parallelism":\#(parallelism),"selector":{"matchLabels":\#(labels)},"#
                + #""template":{"metadata":{"labels":\#(labels)}}}}"#
        }
        var source = try TestSource()
        try source.put(namespace, #"{"kind":"Namespace"}"#)
        try source.put(key, job("j1", 1))
        try source.save(folder / "objects")
        let found = try await restored(over: [key: job("j2", 2)])
        #expect(found[key]?.value == Bytes(job("j2", 1).utf8))
    }

    // The job let go of it, and it went on running as nobody's.
    @Test func `a pod goes back to the job that was made anew`() async throws {
        let (job, pod) = ("/registry/batch/jobs/shop/load", "/registry/core/pods/shop/load-1")
        func owned(by uid: String) -> String {
            #"{"kind":"Pod","metadata":{"labels":{"app":"load","#
                + #""controller-uid":"\#(uid)","batch.kubernetes.io/controller-uid":"\#(uid)"},"#
                + #""ownerReferences":[{"uid":"\#(uid)"}]}}"#
        }
        var source = try TestSource()
        try source.put(namespace, #"{"kind":"Namespace"}"#)
        try source.put(job, #"{"kind":"Job","metadata":{"uid":"j1"}}"#)
        try source.put(pod, owned(by: "j1"))
        try source.save(folder / "objects")
        let found = try await restored(over: [job: #"{"kind":"Job","metadata":{"uid":"j2"}}"#])
        #expect(found[pod]?.value == Bytes(owned(by: "j2").utf8))
    }

    // It ended where it ran, and began anew on the node of then, if that was still there.
    @Test func `a pod that runs stays on its node`() async throws {
        let key = "/registry/core/pods/shop/db"
        func pod(_ uid: String, _ node: String, _ label: String) -> String {
            #"{"kind":"Pod","metadata":{"uid":"\#(uid)","labels":{"a":"\#(label)"}},"#
                + #""spec":{"nodeName":"\#(node)"},"status":{"phase":"Running"}}"#
        }
        var source = try TestSource()
        try source.put(namespace, #"{"kind":"Namespace"}"#)
        try source.put(key, pod("p1", "one", "then"))
        try source.save(folder / "objects")
        let found = try await restored(over: [key: pod("p2", "two", "now")])
        #expect(found[key]?.value == Bytes(pod("p2", "two", "then").utf8))
    }

    @Test(arguments: ["Running", "Succeeded"])
    func `a deleted pod starts anew unless it had finished`(phase: String) async throws {
        let key = "/registry/core/pods/shop/db"
        func pod(_ status: String) -> String { #"{"kind":"Pod","metadata":{"uid":"p"},"spec":{},"status":{\#(status)}}"# }
        let saved = pod(#""phase":"\#(phase)","podIP":"10.0.0.1","qosClass":"BestEffort""#)
        var source = try TestSource()
        try source.put(namespace, #"{"kind":"Namespace"}"#)
        try source.put(key, saved)
        try source.save(folder / "objects")
        let expected = phase == "Running" ? pod(#""phase":"Pending","qosClass":"BestEffort""#) : saved
        #expect(try await restored(over: [:])[key]?.value == Bytes(expected.utf8))
    }

    // The claim named the volume of then, and nobody the one with what was written since. That one
    // went with its claim, though somebody had decided to keep it.
    @Test func `a claim that was made anew keeps its storage`() async throws {
        let claims = "/registry/core/persistentvolumeclaims/shop/data"
        let volumes = "/registry/core/persistentvolumes/disk"
        func claim(_ uid: String, _ volume: String, _ label: String) -> String {
            #"{"kind":"PersistentVolumeClaim","metadata":{"uid":"\#(uid)","#
                + #""labels":{"a":"\#(label)"}},"spec":{"volumeName":"\#(volume)"}}"#
        }
        func volume(_ claim: String, _ label: String, _ policy: String) -> String {
            #"{"kind":"PersistentVolume","metadata":{"labels":{"a":"\#(label)"}},"#
                + #""spec":{"claimRef":{"uid":"\#(claim)"},"#
                + #""persistentVolumeReclaimPolicy":"\#(policy)"}}"#
        }
        var source = try TestSource()
        try source.put(namespace, #"{"kind":"Namespace"}"#)
        try source.put(claims, claim("c1", "pvc-c1", "then"))
        try source.put(volumes, volume("c1", "then", "Delete"))
        try source.save(folder / "objects")
        let found = try await restored(over: [
            claims: claim("c2", "pvc-c2", "now"), volumes: volume("c2", "now", "Retain"),
        ])
        #expect(found[claims]?.value == Bytes(claim("c2", "pvc-c2", "then").utf8))
        #expect(found[volumes]?.value == Bytes(volume("c2", "then", "Retain").utf8))
    }

    // Whoever deleted it later without a word about its dependents left them behind.
    @Test func `a deletion of then says nothing of a later one`() async throws {
        let (both, one) = ("/registry/x.org/a/shop/both", "/registry/x.org/a/shop/one")
        func leaving(_ finalizers: String) -> String {
            #"{"metadata":{"deletionTimestamp":"2026-01-01T00:00:00Z","#
                + #""finalizers":[\#(finalizers)]}}"#
        }
        var source = try TestSource()
        try source.put(namespace, #"{"kind":"Namespace"}"#)
        try source.put(both, leaving(#""orphan","x.org/own""#))
        try source.put(one, leaving(#""foregroundDeletion""#))
        try source.save(folder / "objects")
        let found = try await restored(over: [:])
        #expect(found[both]?.value == Bytes(#"{"metadata":{"finalizers":["x.org/own"]}}"#.utf8))
        #expect(found[one]?.value == Bytes(#"{"metadata":{}}"#.utf8))
    }

    // `rollout status` said at once that all was rolled out, as it had been before the backup.
    @Test func `controllers look at what went back before anybody believes its status`()
        async throws
    {
        let deployments = "/registry/apps/deployments/shop/"
        func deployment(_ generation: Int, _ replicas: Int, observed: Int) -> String {
            #"{"metadata":{"generation":\#(generation)},"spec":{"replicas":\#(replicas)},"#
                + #""status":{"observedGeneration":\#(observed)}}"#
        }
        var source = try TestSource()
        try source.put(namespace, #"{"kind":"Namespace"}"#)
        for name in ["changed", "gone", "same"] {
            try source.put(deployments + name, deployment(2, 1, observed: 2))
        }
        try source.save(folder / "objects")
        let found = try await restored(over: [
            deployments + "changed": deployment(5, 3, observed: 5),
            deployments + "same": deployment(4, 1, observed: 4),
        ])
        func now(_ name: String) -> String {
            String(decoding: found[deployments + name]?.value ?? [], as: UTF8.self)
        }
        #expect(now("changed") == deployment(6, 1, observed: 5))
        #expect(now("gone") == deployment(3, 1, observed: 2))
        #expect(now("same") == deployment(4, 1, observed: 4))
    }

    // The garbage collector took it at once, though `apply` had said that it was back.
    @Test(arguments: [true, false])
    func `nothing goes back by name without its owner`(isOwnerNamed: Bool) async throws {
        var source = try TestSource()
        try source.put(namespace, #"{"kind":"Namespace"}"#)
        try source.put("/registry/apps/deployments/shop/web", #"{"metadata":{"uid":"d1"}}"#)
        try source.put(
            "/registry/core/configmaps/shop/a",
            #"{"metadata":{"uid":"c1","ownerReferences":[{"uid":"d1"}]}}"#)
        try source.save(folder / "objects")
        var objects: [(kind: String, name: String)] = [("configmaps", "a")]
        if isOwnerNamed { objects.append(("deployments", "web")) }
        var refusal = ""
        let present = [namespace: #"{"kind":"Namespace"}"#]
        let found = try await restored(over: present, objects) { refusal = $0.description }
        #expect(found.count == (isOwnerNamed ? 3 : 0))
        let expected =
            "deployments.apps shop/web is gone, and configmaps shop/a, which it owns, would be"
            + " deleted at once: restore deployments.apps/web first, or both together"
        #expect(refusal == (isOwnerNamed ? "" : expected))
    }

    // It went at once, though `apply` had said that it was back.
    @Test func `nothing goes back into a namespace that is being deleted`() async throws {
        var source = try TestSource()
        try source.put("/registry/core/configmaps/shop/a", "{}")
        try source.save(folder / "objects")
        var refusals: [String] = []
        let leaving = #"{"metadata":{"deletionTimestamp":"2026-01-01T00:00:00Z"}}"#
        _ = try await restored(over: [namespace: leaving], [("configmaps", "a")]) {
            refusals.append($0.description)
        }
        #expect(
            refusals == [
                "the namespace shop is being deleted, and configmaps shop/a would be deleted with it"
            ])
    }
}

/// How often more than one key was asked for.
private final class ListingCount: Sendable {
    let value = Atomic<Int>(0)
}

/// A store whose listings are counted.
private struct CountingClient: KeyValueClient {
    let store: any KeyValueClient
    let listings: ListingCount

    func range(
        _ request: RangeRequest, isSerializable: Bool
    ) async throws(KeyValueFailure) -> Revised<RangeResponse> {
        if !request.range.isSingleKey { listings.value.wrappingAdd(1, ordering: .relaxed) }
        return try await store.range(request, isSerializable: isSerializable)
    }

    func transaction(
        _ request: TransactionRequest
    ) async throws(KeyValueFailure) -> Revised<TransactionResponse> {
        try await store.transaction(request)
    }

    func watch(_ request: WatchRequest) -> any KeyValueWatch { store.watch(request) }

    func compact(_ revision: Revision) async throws(KeyValueFailure) {
        try await store.compact(revision)
    }

    func grantLease(ttlSeconds: Int64) async throws(KeyValueFailure) -> LeaseID {
        try await store.grantLease(ttlSeconds: ttlSeconds)
    }

    func keepAlive(_ lease: LeaseID) async throws(KeyValueFailure) -> Int64 {
        try await store.keepAlive(lease)
    }

    func revokeLease(_ lease: LeaseID) async throws(KeyValueFailure) {
        try await store.revokeLease(lease)
    }
}
