import ClusterRecords
import Primitives
import ResourceModel
import StoreModel
import Testing

@testable import BackupScheduling
@testable import BackupVolumes

@Suite struct VolumeServerTests {
    private func server(_ name: String, created: Int64, changed: Int64) -> KeyValue {
        var record = ServerRecord(url: "https://" + name)
        record.name = name
        return KeyValue(
            key: Bytes(RecordKind.servers.key(name).utf8), value: record.json.encoded,
            createRevision: Revision(created), modRevision: Revision(changed), version: 1,
            lease: .zero)
    }

    @Test func `the server that joined first keeps the volume backups through its restarts`() throws
    {
        let servers = [server("a", created: 7, changed: 7), server("b", created: 3, changed: 9)]
        let chosen = try #require(VolumeServer(among: servers))
        #expect(OwnServer(member: "b", node: nil, seed: nil).isSame(chosen))
        #expect(!OwnServer(member: "a", node: nil, seed: nil).isSame(chosen))
        #expect(VolumeServer(among: [servers[0]]) == nil)
    }

    @Test(arguments: [
        ("POST node/v/order", false), ("GET claims", false), ("GET claims/shop/data", false),
        ("GET settings", false), ("POST node/v/open", true), ("GET node/v/source/config", true),
        ("POST node/v/commit", true), ("GET claims/shop/data/backups", true),
        ("POST claims/shop/data/restore", true), ("POST claims", true), ("PUT images/n", true),
    ])
    func `only what needs the files is relayed`(request: String, isRelayed: Bool) {
        let words = request.split { " /".contains($0) }.map(String.init)
        #expect(VolumeService.needsLocation(words[0], Array(words.dropFirst())) == isRelayed)
    }
}
