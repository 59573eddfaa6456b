import BackupArchive
import BackupPlan
import BackupRestore
import Environment
import Logging
import MVCC
import Primitives
import ReplicatedStore
import Storage
import StoreModel
import Testing

@testable import EtcdServer

/// Making data folders from backups.
@Suite(.timeLimit(.minutes(15))) struct `Restoring a backup` {
    let folder = TestFolder()
    private var backup: String { folder / "backup" }
    private let hash: UInt32
    private let revision: Revision

    init() throws {
        var source = try TestSource()
        try source.apply(.leaseGrant(LeaseID(7), ttlSeconds: 1_000))
        for number in 0..<300 { try source.put("k\(number)", "value \(number)") }
        for number in 0..<100 { try source.delete("k\(number)") }
        try source.put("leased", "x", lease: LeaseID(7))
        try source.apply(.activateAlarm(Alarm(member: PeerID(9), kind: .noSpace)))
        try source.apply(.setMember(PeerID(9), MemberAttributes(name: "old", peerURLs: ["u"])))
        try source.save(folder / "backup", chunkBytes: 4_000)
        hash = try source.hash()
        revision = source.revision
    }

    private func settings(_ name: String = "data") -> StoreSettings {
        .embedded(dataDirectory: folder / name, segmentBytes: 1 << 20)
    }

    private func restore(
        _ settings: StoreSettings, disk: any Disk = PosixDisk(),
        _ change: (inout Restoration) -> Void = { _ in }
    ) throws(RestoreError) -> StoreRestore.Report {
        var restoration = Restoration(path: backup)
        change(&restoration)
        return try StoreRestore(restoration, settings: settings, disk: disk) { error in
            fatalError("\(error)")
        }.run()
    }

    /// Serves a data folder for the time of `body`.
    private func withNode(
        _ settings: StoreSettings, _ body: (StoreNode) async throws -> Void
    ) async throws {
        let quiet = Logger(label: "test") { _ in SwiftLogNoOpLogHandler() }
        let node = StoreNode(settings: settings, disk: PosixDisk(), log: quiet) {
            Issue.record("the node ended: \($0)")
        }
        try await node.start()
        do {
            try await body(node)
        } catch {
            Issue.record(error)
        }
        await node.stop()
    }

    /// RELIABILITY B52: revisions go on far above, and history before is compacted, so that
    /// nobody goes on from what another past had.
    @Test func `a restored store has all keys, a higher revision and no history`() async throws {
        let report = try restore(settings())
        let stepped = Revision(revision.rawValue + 1_000_000_000)
        #expect(report.content.revision == stepped && report.content.compactRevision == stepped)
        #expect(report.content.keyCount == 201)
        try await withNode(settings()) { node in
            let all = try await node.client.range(
                RangeRequest(KeyRange(key: [0], end: [0])), isSerializable: false)
            #expect(all.revision >= stepped)
            #expect(all.answer.count == 201)
            let first = try #require(all.answer.keyValues.first { $0.key == Bytes("k250".utf8) })
            #expect(first.value == Bytes("value 250".utf8) && first.modRevision < revision)
            await #expect(throws: KeyValueFailure.self) {
                _ = try await node.client.range(
                    RangeRequest(KeyRange(key: [1]), revision: revision), isSerializable: false)
            }
            let watch = node.client.watch(
                WatchRequest(KeyRange(key: [0], end: [0]), startRevision: revision.next))
            await #expect(throws: KeyValueFailure.watchCompacted(floor: stepped)) {
                while try await watch.next() != nil {}
            }
            #expect(try await node.client.keepAlive(LeaseID(7)) == 1_000)
            let written = try await node.client.transaction(
                TransactionRequest(
                    success: [.put(PutRequest(key: Bytes("new".utf8), value: []))]))
            #expect(written.revision == stepped.next)
        }
        // And again, from what that run has left.
        try await withNode(settings()) { node in
            let all = try await node.client.range(
                RangeRequest(KeyRange(key: [0], end: [0]), isCountOnly: true),
                isSerializable: false)
            #expect(all.answer.count == 202)
        }
    }

    @Test func `without a step the history is the same to the bit`() throws {
        let report = try restore(settings()) {
            $0.revisionStep = 0
            $0.compacts = false
        }
        #expect(report.content.revision == revision)
        #expect(report.content.compactRevision == .zero)
        let backend = try LMDBBackendProvider(
            directory: folder / "data/member/backend", disk: PosixDisk()
        ).open()
        let machine = try StateMachine(limits: StoreLimits(), backend: backend)
        #expect(try machine.hashKV(through: .zero).hash == hash)
        #expect(machine.alarms.isEmpty, "alarms tell of the old cluster's members")
        #expect(machine.roster.map(\.1.name) == ["default"], "and so does what is known of them")
    }

    @Test func `members of one backup are of one cluster, of another backup of another`() throws {
        func member(_ name: String, _ folder: String, _ step: Int64 = 1_000) throws
            -> StoreRestore.Report
        {
            var settings = settings(folder)
            settings.name = name
            settings.initialCluster = try InitialMember.list("a=http://a:1,b=http://b:1")
            settings.advertisePeerURLs = [try ServerURL("http://\(name):1")]
            return try restore(settings) { $0.revisionStep = step }
        }
        let reports = [
            try member("a", "m1"), try member("b", "m2"), try member("a", "m3", 2_000),
        ]
        #expect(reports[0].clusterID == reports[1].clusterID)
        #expect(reports[0].memberID != reports[1].memberID)
        #expect(reports[0].memberID == reports[2].memberID)
        #expect(reports[0].clusterID != reports[2].clusterID)
        var source = try TestSource()
        try source.put("a", "b")
        try source.save(backup)
        #expect(try member("a", "m4").clusterID != reports[0].clusterID)
    }

    @Test func `nothing that is there is restored over`() throws {
        let disk = PosixDisk()
        _ = try restore(settings())
        let before = folder.content
        #expect(throws: RestoreError.notEmpty(path: folder / "data")) { try restore(settings()) }
        try disk.createDirectory(folder / "other/sub")
        #expect(throws: RestoreError.notEmpty(path: folder / "other")) {
            try restore(settings("other"))
        }
        #expect(throws: RestoreError.noFolder(path: backup)) { try restore(settings("backup")) }
        try disk.removeDirectory(folder / "other")
        #expect(folder.content == before)
    }

    @Test func `what a server keeps beside its store may be there, and an empty folder`() throws {
        let disk = PosixDisk()
        try disk.createDirectory(folder / "data/pki")
        try disk.createDirectory(folder / "data/node")
        try disk.createDirectory(folder / "data/.restoring/member/backend")
        _ = try restore(settings())
        #expect(try disk.list(folder / "data") == ["member", "node", "pki"])
        try disk.createDirectory(folder / "empty")
        _ = try restore(settings("empty"))
        #expect(try disk.list(folder / "empty") == ["member"])
    }

    @Test func `a damaged backup and contradicting settings change nothing`() throws {
        let disk = PosixDisk()
        let before = folder.content
        var other = settings()
        other.name = "elsewhere"
        other.initialCluster = try InitialMember.list("a=http://a:1")
        #expect(throws: RestoreError.self) { try restore(other) }
        #expect(throws: RestoreError.self) { try restore(settings()) { $0.path = "/nowhere" } }
        for step in [-1, Int64.max] {
            #expect(throws: RestoreError.self) {
                try restore(settings()) { $0.revisionStep = step }
            }
        }
        let file = try disk.open(backup, .existing)
        let size = try file.size()
        let bytes = try file.read(at: 0, count: size)
        for place in stride(from: 0, to: size, by: size / 40) {
            try file.write([bytes[place] ^ 1], at: place)
            let error = #expect(throws: RestoreError.self) { try restore(settings()) }
            #expect("\(error!)".hasPrefix(backup), "it names the file")
            try file.write([bytes[place]], at: place)
        }
        try file.truncate(to: size - 512)
        #expect(throws: RestoreError.self) { try restore(settings()) }
        #expect(folder.content == before)
    }

    @Test func `a second restore to the same place has to wait`() throws {
        let disk = PosixDisk()
        try disk.createDirectory(folder / "data/.restoring")
        let lock = try disk.open(folder / "data/.restoring/lock", .new)
        try lock.lock()
        #expect(throws: RestoreError.underWay(path: folder / "data")) { try restore(settings()) }
        lock.close()
        _ = try restore(settings())
    }

    // It took the folder for its own, and removed it with the first one's store.
    @Test func `a second restore leaves what the first has made meanwhile`() throws {
        let disk = FailingDisk(at: .max, forGood: false)
        disk.beforeLock = {
            let isDone = (try? restore(settings())) != nil  // What it made is looked at below.
            #expect(isDone)
        }
        #expect(throws: RestoreError.notEmpty(path: folder / "data")) {
            try restore(settings(), disk: disk)
        }
        #expect(try PosixDisk().list(folder / "data") == ["member"])
    }

    private func put(_ key: String, _ value: String, in node: StoreNode) async throws {
        let put = PutRequest(key: Bytes(key.utf8), value: Bytes(value.utf8))
        _ = try await node.client.transaction(TransactionRequest(success: [.put(put)]))
    }

    private func value(_ key: String, in node: StoreNode) async throws -> String {
        let found = try await node.client.range(
            RangeRequest(KeyRange(key: Bytes(key.utf8))), isSerializable: false)
        return String(decoding: found.answer.keyValues.first?.value ?? [], as: UTF8.self)
    }

    // A deployment that was made anew got its old uid back, by which it lost all its pods; a
    // namespace that was on its way out took along what was put back into it.
    @Test func `what goes back into a running store fits what was made anew there`() async throws {
        let (space, web) = ("/registry/core/namespaces/shop", "/registry/apps/deployments/shop/web")
        let map = "/registry/core/configmaps/shop/a"
        func namespace(_ phase: String, _ mark: String = "") -> String {
            #"{"kind":"Namespace","metadata":{"uid":"n1"\#(mark)},"status":{"phase":"\#(phase)"}}"#
        }
        func owned(by uid: String) -> String {
            #"{"metadata":{"uid":"c1","ownerReferences":[{"name":"web","uid":"\#(uid)"}]}}"#
        }
        var source = try TestSource()
        let mark = #","deletionTimestamp":"2026-01-01T00:00:00Z","deletionGracePeriodSeconds":0"#
        try source.put(space, namespace("Terminating", mark))
        try source.put(web, #"{"metadata":{"uid":"d1"},"spec":{"replicas":1}}"#)
        try source.put(map, owned(by: "d1"))
        try source.save(folder / "objects")
        let image = try BackupImage(folder / "objects")
        try await withNode(settings()) { node in
            try await put(web, #"{"metadata":{"uid":"d2"},"spec":{"replicas":2}}"#, in: node)
            var selection = RestoreSelection()
            selection.objects = [("configmaps", "a")]
            let early = RestorePlan(image, selection, client: node.client)
            var refusal = ""
            do {
                try await early.forEachStep { _ in }
            } catch {
                refusal = "\(error)"
            }
            #expect(refusal.hasPrefix("there is no namespace shop for configmaps shop/a"))
            selection.objects = []
            selection.namespace = "shop"
            let plan = RestorePlan(image, selection, client: node.client)
            try await plan.forEachStep { step in
                let isDone = try await plan.perform(step)
                #expect(isDone)
            }
            let deployment = try await value(web, in: node)
            #expect(deployment == #"{"metadata":{"uid":"d2"},"spec":{"replicas":1}}"#)
            let configMap = try await value(map, in: node)
            #expect(configMap == owned(by: "d2"))
            let saved = try await value(space, in: node)
            #expect(saved == namespace("Active"))
        }
    }

    @Test func `a service that was made anew keeps its address`() async throws {
        let key = "/registry/core/services/shop/web"
        func service(_ uid: String, _ address: String, _ port: Int) -> String {
            #"{"kind":"Service","metadata":{"uid":"\#(uid)"},"#
                + #""spec":{"clusterIP":"\#(address)","port":\#(port)}}"#
        }
        var source = try TestSource()
        try source.put(key, service("s1", "127.64.0.1", 80))
        try source.save(folder / "objects")
        let image = try BackupImage(folder / "objects")
        try await withNode(settings()) { node in
            try await put(key, service("s2", "127.64.0.2", 81), in: node)
            var selection = RestoreSelection()
            selection.objects = [("services", "web")]
            let plan = RestorePlan(image, selection, client: node.client)
            try await plan.forEachStep { _ = try await plan.perform($0) }
            let restored = try await value(key, in: node)
            #expect(restored == service("s2", "127.64.0.2", 80))
        }
    }

    @Test func `a second copy of a service keeps its address and node ports`() async throws {
        let key = "/registry/core/services/shop/web"
        func service(_ address: String, _ nodePort: String) -> String {
            #"{"kind":"Service","metadata":{"uid":"s"},"#
                + #""spec":{\#(address)"ports":[{"port":80\#(nodePort)}]}}"#
        }
        var source = try TestSource()
        try source.put(key, service("", ""))
        try source.save(folder / "objects")
        let image = try BackupImage(folder / "objects")
        try await withNode(settings()) { node in
            try await put(
                key, service(#""clusterIP":"127.64.0.2","#, #","nodePort":30001"#), in: node)
            var selection = RestoreSelection()
            selection.objects = [("services", "web")]
            var actions: [RestoreStep.Action] = []
            try await RestorePlan(image, selection, client: node.client).forEachStep {
                actions.append($0.action)
            }
            #expect(actions == [RestoreStep.Action.none])
        }
    }

    // The garbage collector deletes what comes without its owner.
    @Test func `owners go back before what they own`() async throws {
        var source = try TestSource()
        for (key, uid, owner) in [("core/a/a", 1, 2), ("x.org/b/b", 2, 3), ("x.org/c/c", 3, 4)] {
            let owners = #""ownerReferences":[{"uid":"\#(owner)"}]"#
            try source.put("/registry/\(key)", #"{"metadata":{"uid":"\#(uid)",\#(owners)}}"#)
        }
        try source.save(folder / "objects")
        let image = try BackupImage(folder / "objects")
        try await withNode(settings()) { node in
            let plan = RestorePlan(image, RestoreSelection(), client: node.client)
            var names: [String] = []
            try await plan.forEachStep { names.append($0.name.name) }
            #expect(names == ["c", "b", "a"])
        }
    }

    /// The disk fails at each operation in turn, once and for good, as if the process had died.
    @Test(arguments: [true, false])
    func `a restore that ends anywhere leaves nothing or the whole`(diesThere: Bool) throws {
        var number = 0
        while true {
            let disk = FailingDisk(at: number, forGood: diesThere)
            let isDone = (try? restore(settings(), disk: disk)) != nil  // It fails on purpose.
            if PosixDisk().exists(folder / "data/member") {
                // It is complete: a member opens it.
                #expect(PosixDisk().exists(folder / "data/member/identity"))
                #expect(diesThere || isDone)
                try PosixDisk().removeDirectory(folder / "data")
            } else if !diesThere {
                #expect(!PosixDisk().exists(folder / "data"))
            }
            if isDone { break }
            _ = try restore(settings())
            try PosixDisk().removeDirectory(folder / "data")
            number += 1
        }
        #expect(number > 20, "so many operations were made to fail")
    }

    // It said that it had failed, and the next one that a store was there already.
    @Test func `a restore to a folder that is there fails only if nothing was restored`() throws {
        let disk = PosixDisk()
        var number = 0
        while true {
            try disk.createDirectory(folder / "data/pki")
            let failing = FailingDisk(at: number, forGood: false)
            let isDone = (try? restore(settings(), disk: failing)) != nil  // It fails on purpose.
            #expect(disk.exists(folder / "data/member") == isDone, "operation \(number)")
            #expect(disk.exists(folder / "data/pki"))
            if !isDone { _ = try restore(settings()) }
            try disk.removeDirectory(folder / "data")
            if isDone { break }
            number += 1
        }
        #expect(number > 20, "so many operations were made to fail")
    }

    // It removed the whole folder, in which the other one had made its store.
    @Test func `a restore that fails leaves what another has made meanwhile`() throws {
        let disk = PosixDisk()
        var number = 0
        var overtakenCount = 0
        while true {
            let failing = FailingDisk(at: number, forGood: false)
            var isOtherDone = false
            failing.afterFailure = {
                isOtherDone = (try? restore(settings())) != nil  // It may be too early.
            }
            let isDone = (try? restore(settings(), disk: failing)) != nil  // It fails on purpose.
            let isThere = disk.exists(folder / "data/member/identity")
            #expect(isThere == (isDone || isOtherDone), "operation \(number)")
            try disk.removeDirectory(folder / "data")
            if isDone { break }
            if isOtherDone { overtakenCount += 1 }
            number += 1
        }
        #expect(overtakenCount > 0)
    }
}
