import BackupArchive
import Environment
import EtcdServer
import Foundation
import MVCC
import MockS3
import ObjectHistory
import ObjectStorage
import Primitives
import Storage
import StoreModel
import Synchronization
import TestThreads
import Testing

@testable import BackupScheduling

/// What a store should hold, kept without the store's code.
private struct Model: Equatable {
    var revision = Revision(1)
    var keys: [Bytes: KeyValue] = [:]
    var leases: [LeaseID: Int64] = [:]

    init() {}

    init(_ local: LocalSnapshot) throws {
        let backend = try SnapshotBackend(path: local.path, disk: local.disk, ending: .sum) {
            fatalError("\($0)")
        }
        let machine = try StateMachine(limits: StoreLimits(), backend: backend)
        revision = machine.revision
        for one in try machine.range(RangeRequest(KeyRange(key: [0], end: [0]))).keyValues {
            keys[one.key] = one
        }
        for lease in machine.leaseTerms { leases[lease.id] = lease.ttlSeconds }
    }

    /// Does one random thing to both.
    mutating func step(_ client: EmbeddedClient, _ random: inout SplitMix64) async throws {
        let key = Bytes([1, .random(in: 0..<30, using: &random)])
        let lease = leases.keys.sorted().randomElement(using: &random)
        let count = keys.count
        switch Int.random(in: 0..<10, using: &random) {
        case 0:
            let ttl = Int64.random(in: 10_000..<20_000, using: &random)
            leases[try await client.grantLease(ttlSeconds: ttl)] = ttl
        case 1:
            guard let lease else { return }
            try await client.revokeLease(lease)
            leases[lease] = nil
            keys = keys.filter { $0.value.lease != lease }
        case 2:
            let range = KeyRange(key: key, end: [1, key[1] + 3])
            _ = try await client.transaction(
                TransactionRequest(success: [.deleteRange(DeleteRangeRequest(range))]))
            keys = keys.filter { !range.contains($0.key) }
        case let choice:
            revision = revision.next
            let puts = (choice == 3 ? [key, key + [0]] : [key]).map {
                PutRequest(
                    key: $0, value: Bytes("\(revision)".utf8),
                    lease: choice < 7 ? lease ?? .zero : .zero)
            }
            _ = try await client.transaction(TransactionRequest(success: puts.map { .put($0) }))
            for put in puts {
                keys[put.key] = KeyValue(
                    key: put.key, value: put.value,
                    createRevision: keys[put.key]?.createRevision ?? revision,
                    modRevision: revision, version: (keys[put.key]?.version ?? 0) + 1,
                    lease: put.lease)
            }
        }
        if keys.count < count { revision = revision.next }
    }
}

@Suite(.ownThreads) struct ContinuousBackupTests {
    let folder = TestFolder()
    var location: String { folder / "backups" }

    private func rebuild(
        _ target: RestoreTarget, from store: (any BackupStore)? = nil, keys: BackupKeys = .init()
    ) throws -> PointInTime.Result {
        let store = store ?? DirectoryStore(location)
        let timeline = try #require(try Timeline.all(in: store).last)
        return try PointInTime(store, timeline, keys: keys) { fatalError("\($0)") }.rebuild(target)
    }

    private func refusal(_ target: RestoreTarget = .newest) -> String {
        #expect(throws: ArchiveError.self) { try rebuild(target) }?.description ?? ""
    }

    private func continuous(_ settings: inout BackupSettings) { settings.isContinuous = true }

    /// Revisions 2 to 6 in a segment each; returns a time after each.
    private func writeFiveSegments() async throws -> [Int64] {
        var times: [Int64] = []
        try await BackedUpStore(folder / "data", to: location, continuous).run { store in
            try await store.waitForSnapshots()
            try await store.waitForArchive(through: Revision(1))
            for number in 2...6 {
                try await store.waitForArchive(through: try await store.put("k\(number)"))
                times.append(BackupService.now)
                try await Task.sleep(for: .milliseconds(3))
            }
        }
        return times
    }

    @Test func `a bucket gets plain files only if they are allowed, or it has some already`()
        async throws
    {
        let server = try MockS3Server()
        let open: BackupService.StoreOpener = { [configuration = server.configuration] in
            BucketStore(S3Location(bucket: "bucket", key: "p"), configuration, isStopped: $0)
        }
        func run(allows: Bool, _ body: (BackedUpStore) async throws -> Void) async throws {
            try await BackedUpStore(folder / "data", to: "s3://bucket/p", open: open) {
                ($0.isContinuous, $0.allowsPlainFiles) = (true, allows)
            }.run(body)
        }
        try await run(allows: false) { store in
            try await store.put("secret")
            try await store.wait(for: "a refusal") {
                $0.problems[.snapshot]?.contains("need an encryption key") == true
            }
        }
        #expect(try Timeline.all(in: open { false }).isEmpty)
        try await run(allows: true) { store in
            try await store.wait(for: "a snapshot") { $0.snapshotMilliseconds != nil }
        }
        try await run(allows: false) { store in
            try await store.waitForArchive(through: try await store.put("later"))
            store.service.cluster.withLock { $0.findKey = { "backups" } }
            let revision = try await store.put("key")
            try await store.wait(for: "a pause") {
                $0.problems[.segment]?.contains("kube-system/backups") == true
            }
            #expect(
                try Timeline.all(in: open { false }).allSatisfy { $0.newestRevision < revision })
        }
    }

    @Test func `several servers begin their volume backups only after an upgrade`() async throws {
        try await BackedUpStore(folder / "data", to: folder / "backups").run { store in
            func backsUp(during phase: String, annotations: String = "{}") async throws -> Bool? {
                try await store.put(
                    BackupPolicy.key,
                    #"{"metadata": {"annotations": \#(annotations)}, "spec": {"location": "/b", "volumes": {"maxLocalSize": "1Gi"}}}"#
                )
                try await store.put(
                    "/registry/keelson.dev/clusterupgrades/default",
                    #"{"status": {"phase": "\#(phase)"}}"#)
                return try await BackupPolicy.read(from: store.node.client)?.backsUpVolumes
            }
            try await store.put("/keelson/servers/a", #"{"url": "a"}"#)
            #expect(try await backsUp(during: "Upgrading") == true)
            try await store.put("/keelson/servers/b", #"{"url": "b"}"#)
            #expect(try await backsUp(during: "Upgrading") == false)
            #expect(try await backsUp(during: "Upgraded") == true)
            let begun = #"{"backup.keelson.dev/volume-server": "a"}"#
            #expect(try await backsUp(during: "Upgrading", annotations: begun) == true)
        }
    }

    @Test func `a hundred random revisions equal the model, through faults and a restart`()
        async throws
    {
        let server = try MockS3Server()
        let open: BackupService.StoreOpener = { [configuration = server.configuration] in
            BucketStore(S3Location(bucket: "bucket", key: "a b"), configuration, isStopped: $0)
        }
        try Data(repeating: 1, count: 32).write(to: URL(filePath: folder / "key"))
        var (model, random) = (Model(), SplitMix64(seed: 22))
        var states: [Revision: Model] = [:]
        for _ in 0..<2 {
            try await BackedUpStore(folder / "data", to: "s3://bucket/a b", open: open) {
                ($0.isContinuous, $0.keyFile) = (true, folder / "key")
            }.run { store in
                try await store.wait(for: "a snapshot") { $0.snapshotMilliseconds != nil }
                try await store.waitForArchive(through: model.revision)
                for round in 0..<5 {
                    try server.setDown(round == 2)
                    if round == 3 { try server.inject(["lost", "503", "cut", "lost"]) }
                    for _ in 0..<30 {
                        let before = model.revision
                        try await model.step(store.node.client, &random)
                        if model.revision != before { states[model.revision] = model }
                    }
                    if round == 2 {
                        try await store.wait(for: "a failure") { $0.problems[.segment] != nil }
                    } else {
                        try await store.waitForArchive(through: model.revision)
                    }
                }
                try await store.wait(for: "recovery") { $0.problems.isEmpty }
                // So that the restart falls between two revisions, not between lease changes.
                model.revision = try await store.put("z")
                _ = try await store.node.client.transaction(
                    TransactionRequest(success: [.deleteRange(.init(KeyRange(key: [122])))]))
                model.revision = model.revision.next
            }
        }
        let store = try open { false }
        let timeline = try #require(try Timeline.all(in: store).first)
        #expect(
            timeline.segments.dropFirst().map(\.first)
                == timeline.segments.dropLast().map(\.last.next))
        #expect(timeline.newestRevision == model.revision, "a clean stop archives the rest")
        let restorer = PointInTime(store, timeline, keys: .test(1)) { fatalError("\($0)") }
        let chosen = states.keys.sorted().shuffled(using: &random).prefix(100)
        #expect(chosen.count == 100)
        for revision in chosen {
            let restored = try Model(try restorer.rebuild(.revision(revision)).snapshot)
            #expect(restored == states[revision], "revision \(revision)")
        }
    }

    @Test func `a time gives the last revision before it, and always the same bytes`() async throws
    {
        let times = try await writeFiveSegments()
        for (index, time) in times.enumerated() {
            #expect(try rebuild(.time(milliseconds: time)).revision.rawValue == index + 2)
        }
        let sums = try (0..<2).map { _ in
            let local = try rebuild(.newest).snapshot
            return try SnapshotFile.verify(path: local.path, disk: local.disk, ending: .sum).sha256
        }
        #expect(sums[0] == sums[1])
        #expect(refusal(.time(milliseconds: 1_000)).contains("is before the oldest backup"))
        #expect(refusal(.revision(Revision(7))).contains("can be restored is 6"))
    }

    @Test func `a missing, repeated, cut or altered segment is named with what can be restored`()
        async throws
    {
        _ = try await writeFiveSegments()
        let store = DirectoryStore(location)
        let segments = try #require(try Timeline.all(in: store).first).segments
        let files = segments.map { URL(filePath: store.path(of: $0.text)) }
        let good = try Data(contentsOf: files[2])
        var altered = good
        altered[90] ^= 1
        for (bytes, problem) in [
            (altered, "fails its checksum"), (good.dropLast(5), "cut off"), (Data(), "cut off"),
            (try Data(contentsOf: files[1]), "repeats another segment"),
        ] {
            try bytes.write(to: files[2])
            let text = refusal()
            #expect(text.hasPrefix(files[2].path) && text.contains(problem), "\(text)")
            #expect(text.contains("the last revision that can be restored is 3"), "\(text)")
        }
        try FileManager.default.removeItem(at: files[2])
        #expect(refusal().contains("revisions 4 to 4 are missing; the last revision that can be"))
        #expect(try Model(try rebuild(.revision(Revision(3))).snapshot).keys.count == 2)
    }

    @Test func `history is still read after retention has removed segments that it had listed`()
        async throws
    {
        let times = try await writeFiveSegments()
        let store = DirectoryStore(location)
        let timeline = try #require(try Timeline.all(in: store).first)
        let reader = ArchiveReader(store, cluster: timeline.cluster, keys: BackupKeys()) {
            fatalError("\($0)")
        }
        #expect(try reader.state(atOrBefore: .revision(Revision(.max)))?.revision == Revision(6))
        try store.remove(timeline.segments[2...].map(\.text))
        let state = try reader.relistingAfterRetention {
            try $0.state(atOrBefore: .time(milliseconds: times[1]))
        }
        #expect(state?.revision == Revision(3))
    }

    @Test func `a late upload of a deposed leader changes nothing`() async throws {
        _ = try await writeFiveSegments()
        let store = DirectoryStore(location)
        let timeline = try #require(try Timeline.all(in: store).first)
        let expected = try Model(try rebuild(.newest).snapshot)
        let changes = try timeline.segments[1...3].flatMap {
            try store.changes(in: $0, keys: .init())
        }
        try store.put(try Segment(changes, cluster: timeline.cluster, keys: BackupKeys()))
        #expect(try Model(try rebuild(.newest).snapshot) == expected)
    }

    @Test func `falling behind compaction is reported, and a new snapshot follows`() async throws {
        _ = try await writeFiveSegments()
        // The bucket is away for this whole run.
        let open: BackupService.StoreOpener = { [location] _ in
            FaultyStore(location, beforeCreate: { _ in throw ArchiveError.failed("away") })
        }
        try await BackedUpStore(folder / "data", to: location, open: open, continuous).run {
            store in
            try await store.put("lost")
            try await store.node.client.compact(try await store.put("lost"))
        }
        try await BackedUpStore(folder / "data", to: location, continuous).run { store in
            try await store.waitForSnapshots()
            try await store.wait(for: "the gap") { $0.notices["BackupGap"] != nil }
            #expect(
                store.report.notices["BackupGap"]?.message.hasPrefix("revisions 7 to 8") == true)
            try await store.waitForArchive(through: try await store.put("after"))
        }
        #expect(try Model(try rebuild(.newest).snapshot).keys.count == 7)
        #expect(refusal(.revision(Revision(7))).contains("revisions 7 to 8 are missing"))
    }

    @Test func `a data directory that was rolled back starts a new history`() async throws {
        _ = try await writeFiveSegments()
        try FileManager.default.copyItem(atPath: folder / "data", toPath: folder / "copy")
        try await BackedUpStore(folder / "data", to: location, continuous).run { store in
            try await store.waitForArchive(through: try await store.put("later"))
        }
        try await BackedUpStore(folder / "copy", to: location, continuous).run {
            try await $0.waitForSnapshots()
        }
        #expect(
            try Timeline.all(in: DirectoryStore(location)).map(\.newestRevision.rawValue) == [7, 6])
    }
}
