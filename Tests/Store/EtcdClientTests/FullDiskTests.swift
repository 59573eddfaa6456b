import Environment
import EtcdAPI
import NIOCore
import Primitives
import Storage
import StoreModel
import TestThreads
import Testing
import Transport
import Wire

@testable import EtcdClient
@testable import EtcdServer
@testable import ReplicatedStore

/// What a member says while its disk is full (docs/internals/decisions/0006-full-disk.md).
@Suite struct `A full disk` {
    // `etcdctl compaction --physical` said nothing until somebody made room.
    @Test(.timeLimit(.minutes(15)))
    func `a physical compaction does not wait for room on a full disk`() async throws {
        try await withFolder { folder in
            let node = makeNode(folder) { settings in
                settings.listenClientURLs = [ServerURL(host: "127.0.0.1", port: 0)]
            }
            try await node.start()
            try await withClient(node.clientPorts) { client in
                _ = try await client.transaction(
                    TransactionRequest(success: [.put(PutRequest(key: [1], value: [2]))]))
                try await fillDisk(of: node)
                var writer = GRPCCall.messageWriter()
                WireCompactionRequest(revision: Revision(2), isPhysical: true)
                    .encode(into: &writer)
                do throws(GRPCEnding) {
                    _ = try await client.link.call(
                        "/etcdserverpb.KV/Compact", writer, isRepeatable: false)
                    Issue.record("nothing was freed")
                } catch {
                    #expect(error.status == EtcdError.noRoomForSweep)
                }
            }
            await node.stop()
        }
    }

    // There were no more backups, and the log did not say so.
    @Test(.timeLimit(.minutes(15)), .ownThreads)
    func `a backup that a full disk prevents fails with that reason`() async throws {
        try await withFolder { folder in
            let node = makeNode(folder) { _ in }
            try await node.start()
            try await fillDisk(of: node)
            _ = try await node.client.transaction(
                TransactionRequest(success: [.put(PutRequest(key: [1], value: [2]))]))
            let error = #expect(throws: BackupSource.Failure.self) {
                try BackupSource(node).snapshot(start: { _ in }, write: { _ in })
            }
            #expect(error?.description.contains("disk is full") == true)
            await node.stop()
        }
    }

    /// Leaves a member as a commit does that found no room, and is never tried again.
    private func fillDisk(of node: StoreNode) async throws {
        var isFull = false
        while !isFull {
            isFull = try await node.loop.submit { () -> Bool in
                var commits = node.member.member.commits
                // The end of one that is under way would undo this.
                guard commits.running == nil else { return false }
                commits.running = (commits.durable, commits.durableMembership)
                commits.refused = (BackendBatch(), retryTick: .max)
                node.member.member.commits = commits
                return true
            }.get()
        }
    }
}
