import ClusterPlanning
import Foundation
import Primitives
import ResourceModel
import Synchronization
import Testing

@testable import ClusterHost

@Suite final class ReleaseFilesTests: Sendable {
    private let content = Bytes("abc".utf8)
    private let digest = "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad"
    private let directory = NSTemporaryDirectory() + "keelson-releases-" + UUID().uuidString
    private let served = Mutex([Int]())

    deinit { try? FileManager.default.removeItem(atPath: directory) }

    private var files: ReleaseFiles { ReleaseFiles(in: directory) }

    /// Fetches from a server that sends a byte at a time, and goes away after the last of these.
    private func fetch(_ bytes: Bytes) async throws {
        try await files.fetch(digest, sizeBytes: content.count) {
            (_, offset) async throws(APIFailure) in
            guard offset < bytes.count else { throw .serviceUnavailable("the server restarts") }
            self.served.withLock { $0.append(offset) }
            return [bytes[offset]]
        }
    }

    @Test func `an interrupted download continues where it ended`() async throws {
        await #expect(throws: APIFailure.self) { try await self.fetch(Bytes("ab".utf8)) }
        #expect(!files.has(digest))
        try await fetch(content)
        #expect(served.withLock { $0 } == [0, 1, 2])
        #expect(try await files.read(digest, at: 0) == content)
    }

    @Test func `a first part that is damaged is fetched again`() async throws {
        await #expect(throws: APIFailure.self) { try await self.fetch([0, 0]) }
        await #expect(throws: APIFailure.self) { try await self.fetch(self.content) }
        try await fetch(content)
        #expect(try await files.read(digest, at: 0) == content)
    }

    @Test func `a file with another digest is refused and not kept`() async throws {
        let error = await #expect(throws: (any Error).self) {
            try await self.fetch(Bytes("abd".utf8))
        }
        #expect(
            !(error is APIFailure) && String(describing: error).contains("instead of " + digest))
        #expect(try FileManager.default.contentsOfDirectory(atPath: directory + "/releases") == [])
    }
}
