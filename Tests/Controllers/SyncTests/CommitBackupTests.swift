import APIClient
import Messages
import ResourceModel
import SyncPlanning
import Synchronization
import Testing

@testable import Sync

/// Answers the routes of backups for the claims `data` and `cache`, of which the second has opted out.
private final class BackupRoutes: Sendable {
    /// Each POST, as the last part of its path, its claims and its `since`.
    let posts = Mutex<[String]>([])
    private let isEarlierRecorder: Bool
    private let failure: String?

    init(isEarlierRecorder: Bool, failure: String? = nil) {
        (self.isEarlierRecorder, self.failure) = (isEarlierRecorder, failure)
    }

    func takeBackup() async throws -> (name: String?, warnings: [String]) {
        let set = ManifestSet(["metadata": ["name": "shop", "uid": "abcdef"]])
        return try await CommitBackup(send: { try self.respond(to: $0) }, set: set).take(
            ["data", "cache"].map { MemberID("PersistentVolumeClaim", "shop", $0) },
            isForObjects: false)
    }

    private func respond(to request: APIRequest) throws -> JSON {
        let last = String(request.target.split(separator: "/").last ?? "")
        let body = KeelsonV1.SnapshotRequest((try? JSON(parsing: request.body)) ?? .null)
        if request.method == "POST" {
            let words = [last] + body.claims + (body.since.map { ["\($0)"] } ?? [])
            posts.withLock { $0.append(words.joined(separator: " ")) }
        }
        switch (request.method, last) {
        case ("GET", "cache"): return ["exemption": "opted out"]
        case ("GET", "data"):
            return ["outcome": KeelsonV1.VolumeOutcome(error: failure, id: "request").json]
        case ("POST", "backup"): return ["request": "request"]
        case ("GET", "backups"): return isEarlierRecorder ? [:] : ["savesVolumes": true]
        default:
            guard isEarlierRecorder || body.since != nil else { return ["now": 7] }
            if let failure { throw SyncFailure(.backupFailed, failure) }
            return ["items": [["name": .string(body.name ?? "")]]]
        }
    }
}

@Suite struct CommitBackupTests {
    @Test(arguments: [
        (false, ["backups shop/data", "backups shop/data 7"]), (true, ["backup", "backups"]),
    ])
    func `the volumes are saved before the objects, and a claim without backups is named`(
        isEarlierRecorder: Bool, posts: [String]
    ) async throws {
        let routes = BackupRoutes(isEarlierRecorder: isEarlierRecorder)
        let taken = try await routes.takeBackup()
        #expect(routes.posts.withLock { $0 } == posts)
        #expect(taken.name == "before-commit-shop-abcd-0-0")
        #expect(
            taken.warnings == [
                "persistentvolumeclaim/cache in shop was not backed up before the commit: opted out"
            ])
    }

    @Test func `an earlier recorder saves no objects after a volume has failed`() async {
        let routes = BackupRoutes(isEarlierRecorder: true, failure: "the disk is full")
        await #expect(throws: SyncFailure.self) { try await routes.takeBackup() }
        #expect(routes.posts.withLock { $0 } == ["backup"])
    }
}
