import BackupArchive
import EtcdServer
import Primitives
import ResourceModel
import StoreModel
import Testing

@testable import BackupPlan
@testable import BackupRecorder

@Suite struct RecordingTests {
    private func name(_ text: String) -> ObjectName {
        ObjectName(kind: "configmaps", namespace: "shop", name: text)
    }

    @Test func `a mirror numbers what changes, and ends each batch with its positions`() throws {
        let mirror = try Mirror(identity: "a", after: Revision(10))
        mirror.beginQueue()
        _ = mirror.follow(from: Revision(11))
        let key = Bytes(name("a").key.utf8)
        let resource = RecordedResource(
            name: "configmaps", apiVersion: "v1", kind: "ConfigMap", isNamespaced: true)
        let values: [Bytes?] = [nil, [1], [1], [2], nil, nil]
        try mirror.apply(
            values.map { (key, $0, 5) }, of: "configmaps", reaching: Position(resource, at: "7"))
        let events = try mirror.takeChanges().flatMap(\.events)
        #expect(events.map(\.keyValue.modRevision.rawValue) == [11, 12, 13, 14])
        #expect(events.map(\.keyValue.version) == [1, 2, 0, 1])
        #expect(Position(events[3].keyValue)?.resourceVersion == "7")
        #expect(Position(events[3].keyValue)?.digest == 0)
        _ = mirror.follow(from: Revision(12))
        #expect(throws: BackupSource.Failure.compacted(floor: Revision(15))) {
            try mirror.takeChanges()
        }
    }

    @Test func `a mirror that has rewritten its scratch file still knows its values`() throws {
        let mirror = try Mirror(identity: "a", after: .zero)
        let (kept, busy) = (Bytes(name("kept").key.utf8), Bytes(name("busy").key.utf8))
        try mirror.apply([(kept, [1, 2, 3], 5)], of: "configmaps")
        for round in 0..<70 {
            try mirror.apply(
                [(busy, Bytes(repeating: 0, count: 1 << 20 + round), 5)], of: "configmaps")
        }
        mirror.beginQueue()
        _ = mirror.follow(from: nil)
        #expect(try mirror.takeChanges().isEmpty)
        try mirror.apply([(kept, [1, 2, 3], 5)], of: "configmaps")
        #expect(try mirror.takeChanges().isEmpty)
    }

    @Test(arguments: [
        "b2://b/p", "S3://bucket", "s3:/bucket", "sftp:host:dir", "https://user:word@host/p",
        "file:///tmp",
    ])
    func `a location of another service is refused`(location: String) {
        let error = #expect(throws: ArchiveError.self) { try openBackupStore(location) }
        #expect(!"\(String(describing: error))".contains("word"))
        #expect(throws: ArchiveError.self) { try openBackupFile(location) }
    }

    @Test(arguments: ["at-12:00.snapshot", "./gs://b", "/mnt/c:/backups"])
    func `a path may have a colon`(path: String) throws {
        #expect(try openBackupStore(path).localDisk != nil)
    }

    @Test(arguments: [
        (500, 0, 65_000), (429, 0, 65_000), (500, 90_000, 90_000), (503, 0, 100_000),
    ])
    func `bookmarks before a server's error do not shorten the gap`(
        code: Int, delivered: Int, start: Int
    ) {
        let found = Coverage.gapStart(
            heard: 100_000, delivered: Int64(delivered), failureCode: code)
        #expect(found == Int64(start))
    }

    @Test func `coverage ends where the quietest watch without a gap was last heard`() {
        var coverage = Coverage()
        for (name, time) in [("pods", 9_000), ("secrets", 2_000), ("services", 5_000)] {
            let resource = RecordedResource(
                name: name, apiVersion: "v1", kind: "", isNamespaced: true)
            coverage.hear(Position(resource, at: "1"), at: Int64(time))
        }
        #expect(coverage.end == 2_000)
        coverage.lose("secrets", since: 2_000)
        #expect(coverage.end == 5_000)
    }

    @Test func `one outage is one gap, which lasts until its watches have settled`() {
        var coverage = Coverage()
        for resource in ["pods", "secrets"] { coverage.lose(resource, since: 1_000) }
        coverage.regain("pods", at: 5_000)
        // The resumed watch is refused.
        coverage.lose("pods", since: 5_100)
        #expect(
            coverage.gaps(now: 9_000) == [
                RecordingGap(from: 1_000, resources: ["pods", "secrets"])
            ])
        for resource in ["pods", "secrets"] { coverage.regain(resource, at: 9_000) }
        var status = RecordingStatus(cluster: "a")
        status.gaps = coverage.gaps(now: 20_000)
        #expect(
            status.gaps == [RecordingGap(from: 1_000, to: 10_500, resources: ["pods", "secrets"])])
        (status.completeMilliseconds, status.isStopped) = (20_000, true)
        #expect(
            [999, 5_000, 11_000, 20_001].map { status.doubts(at: $0, now: 30_000).count } == [
                0, 1, 0, 1,
            ])
    }

    @Test func `a move leaves out machinery, and names what will not work`() throws {
        let portability = Portability(
            ObjectList([]), RestoreSelection(), isMove: true, runsHostImages: false)
        #expect(
            portability.isMachinery(
                .emptyObject, ObjectName(kind: "secrets", namespace: "kube-system", name: "a")))
        #expect(!portability.isMachinery(.emptyObject, name("a")))
        let pod: JSON = ["nodeName": "old", "containers": [["image": "host"]]]
        let caveats = portability.adapted(
            ["spec": ["template": ["spec": pod]]],
            ObjectName(kind: "deployments.apps", namespace: "shop", name: "a")
        ) { _ in nil }.caveats
        #expect(caveats == ["it is pinned to the node old", "only Keelson runs `image: host`"])
    }
}
