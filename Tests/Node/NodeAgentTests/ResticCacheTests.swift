import APIClient
import APITestSupport
import Foundation
import Logging
import Testing

@testable import VolumeData

@Suite(.apiServer) struct ResticCacheTests {
    @Test func `a cache stays while its volume exists, with or without a directory`() async throws {
        let files = FileManager.default
        let node = NSTemporaryDirectory() + "keelson-caches-" + UUID().uuidString
        defer { try? files.removeItem(atPath: node) }
        for path in ["restic/csi", "restic/local", "restic/gone", "volumes/local"] {
            try files.createDirectory(atPath: "\(node)/\(path)", withIntermediateDirectories: true)
        }
        let collector = RetainedVolumeGC(
            kept: RetainedVolumes(nodeDirectory: node), node: "n1", directory: node,
            client: ObjectClient(ObservedAPI(), manager: "test"),
            log: Logger(label: "test") { _ in SwiftLogNoOpLogHandler() })
        try await collector.removeCaches(except: ["csi"])
        #expect(
            try files.contentsOfDirectory(atPath: node + "/restic").sorted() == ["csi", "local"])
    }
}
