import Foundation
import TestThreads
import Testing

@testable import EndToEndSupport

@Suite(.ownThreads) struct ReleasedStoreTests {
    @Test(arguments: Released.allCases, ["clean", "killed"])
    func `a released data directory opens with every key`(release: Released, name: String) throws {
        let scratch = try Scratch()
        try release.unpack(name, "expected", into: scratch)
        try compare(scratch.path + "/" + name, with: name, of: release, scratch)
        // What this version wrote while it had the directory changes nothing.
        try compare(scratch.path + "/" + name, with: name, of: release, scratch)
    }

    @Test(arguments: Released.allCases)
    func `a released backup restores with every key`(release: Released) throws {
        let scratch = try Scratch()
        try release.unpack("snapshot", "expected", into: scratch)
        let answer = try ChildProcess.run([
            Programs.keelson, "snapshot", "restore", scratch.path + "/backup.snapshot",
            "--data-dir", scratch.path + "/restored", "--bump-revision", "0",
        ])
        try #require(answer.exitCode == 0, "\(answer.errors)")
        try compare(scratch.path + "/restored", with: "clean", of: release, scratch)
    }

    @Test(arguments: [Released.second, .third], ["clean", "middle"])
    func `a released encrypted archive restores to a revision`(release: Released, name: String)
        throws
    {
        let flags = name == "middle" ? ["--to-revision", "204"] : []
        let scratch = try Scratch()
        try release.unpack("archive", "expected", into: scratch)
        let answer = try ChildProcess.run(
            [
                Programs.keelson, "snapshot", "restore", scratch.path + "/archive",
                "--encryption-key-file", scratch.path + "/archive.key",
                "--data-dir", scratch.path + "/restored", "--bump-revision", "0",
            ] + flags)
        try #require(answer.exitCode == 0, "\(answer.errors)")
        try withStore(scratch.path + "/restored", with: name, scratch) { _, _ in }
    }

    private struct Entry: Decodable, Equatable {
        var key: String
        var value: String?
        var createRevision: Int64
        var modRevision: Int64
        var version: Int64
        var lease: Int64?
    }

    private struct State: Decodable {
        var revision: Int64
        var kvs: [Entry]
        // Recorded of the first release alone.
        var compactRevision: Int64?
        var leases: [String]?
        var kvsAtCompactRevision: [Entry]?
        var hashkv: UInt32?
    }

    private struct Response: Decodable {
        struct Header: Decodable { var revision: Int64 }
        var header: Header
        var kvs: [Entry]
    }

    private func decode<Value: Decodable>(_ text: String) throws -> Value {
        let decoder = JSONDecoder()
        decoder.keyDecodingStrategy = .convertFromSnakeCase
        return try decoder.decode(Value.self, from: Data(text.utf8))
    }

    private typealias Etcdctl = (_ words: String...) throws -> Answer

    private func compare(
        _ directory: String, with name: String, of release: Released, _ scratch: Scratch
    ) throws {
        try withStore(directory, with: name, scratch) { expected, etcdctl in
            switch release {
            case .first: try compareHistory(with: expected, etcdctl)
            case .second, .third: try compareHistoryAndUsers(etcdctl)
            case .fourth, .fifth, .sixth, .seventh, .eighth:
                #expect(
                    try etcdctl("get", "/fixture/1", "--rev=30").lines == ["/fixture/1", "välue 1"])
                #expect(try etcdctl("get", "a", "--rev=29").errors.contains("compacted"))
            }
        }
    }

    /// Opens the directory, compares its revision and keys, and then runs `body`.
    private func withStore(
        _ directory: String, with name: String, _ scratch: Scratch,
        _ body: (State, Etcdctl) throws -> Void
    ) throws {
        let states: [String: State] = try decode(scratch.text("expected.json"))
        let expected = try #require(states[name])
        let client = "http://127.0.0.1:\(try Ports.free())"
        let store = try ChildProcess(
            [
                Programs.keelson, "store", "--data-dir", directory, "--listen-client-urls", client,
                "--advertise-client-urls", client,
                "--listen-peer-urls", "http://127.0.0.1:\(try Ports.free())",
            ], voice: .file(scratch.path + "/log"))
        defer { store.end() }
        let tool = try #require(Programs.etcdctls.last).path
        func etcdctl(_ words: String...) throws -> Answer {
            try ChildProcess.run(
                [tool, "--endpoints", client, "--dial-timeout=60s", "--command-timeout=60s"]
                    + words, variables: ["ETCDCTL_API": "3"])
        }
        let all: Response = try eventually("the store to answer") {
            try decode(try etcdctl("get", "", "--from-key", "-w", "json").output) as Response
        }
        #expect(all.header.revision == expected.revision)
        #expect(all.kvs == expected.kvs)
        try body(expected, etcdctl)
    }

    private func compareHistory(with expected: State, _ etcdctl: Etcdctl) throws {
        let floor = try #require(expected.compactRevision)
        let hash = try #require(expected.hashkv)
        let oldest: Response = try decode(
            try etcdctl("get", "", "--from-key", "-w", "json", "--rev=\(floor)").output)
        #expect(oldest.kvs == expected.kvsAtCompactRevision)
        #expect(try etcdctl("get", "a", "--rev=\(floor - 1)").errors.contains("compacted"))
        #expect(try etcdctl("lease", "list").lines.dropFirst().sorted() == expected.leases)
        #expect(try etcdctl("endpoint", "hashkv").output.contains(", \(hash)"))
    }

    /// The values are those of the README.md of these releases.
    private func compareHistoryAndUsers(_ etcdctl: Etcdctl) throws {
        #expect(try etcdctl("get", "a", "--rev=100").exitCode == 0)
        #expect(try etcdctl("get", "a", "--rev=99").errors.contains("compacted"))
        #expect(try etcdctl("lease", "list").lines.dropFirst() == ["0000000000000101"])
        #expect(try etcdctl("user", "list").lines == ["reader", "root"])
        #expect(try etcdctl("auth", "enable").exitCode == 0)
        let reader = "--user=reader:fixture"
        #expect(try etcdctl(reader, "get", "/fixture/", "--prefix").exitCode == 0)
        #expect(try etcdctl(reader, "get", "a").errors.contains("permission denied"))
        #expect(try etcdctl("--user=root:fixture", "auth", "disable").exitCode == 0)
    }
}
