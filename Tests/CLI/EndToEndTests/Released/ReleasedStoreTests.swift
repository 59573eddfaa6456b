import Foundation
import TestThreads
import Testing

/// The files in `495e27a`, which the first release wrote.
enum Released {
    static func path(_ name: String) -> String {
        Programs.root + "/Tests/CLI/EndToEndTests/Released/495e27a/" + name
    }

    static func unpack(_ names: String..., into scratch: Scratch) throws {
        for name in names {
            let answer = try ChildProcess.run([
                "/usr/bin/tar", "--extract", "--no-same-owner", "--same-permissions",
                "--file", path(name + ".tar.xz"), "--directory", scratch.path,
            ])
            try #require(answer.exitCode == 0, "\(answer.errors)")
        }
    }
}

@Suite(.ownThreads) struct ReleasedStoreTests {
    @Test(arguments: ["clean", "killed"])
    func `a released data directory opens with every key`(name: String) throws {
        let scratch = try Scratch()
        try Released.unpack(name, "expected", into: scratch)
        try compare(scratch.path + "/" + name, with: name, scratch)
        // What this version wrote while it had the directory changes nothing.
        try compare(scratch.path + "/" + name, with: name, scratch)
    }

    @Test func `a released backup restores with every key`() throws {
        let scratch = try Scratch()
        try Released.unpack("snapshot", "expected", into: scratch)
        let answer = try ChildProcess.run([
            Programs.keelson, "snapshot", "restore", scratch.path + "/backup.snapshot",
            "--data-dir", scratch.path + "/restored", "--bump-revision", "0",
        ])
        try #require(answer.exitCode == 0, "\(answer.errors)")
        try compare(scratch.path + "/restored", with: "clean", scratch)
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
        var compactRevision: Int64
        var leases: [String]
        var kvs: [Entry]
        var kvsAtCompactRevision: [Entry]
        var hashkv: UInt32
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

    private func compare(_ directory: String, with name: String, _ scratch: Scratch) throws {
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
        let floor = expected.compactRevision
        let oldest: Response = try decode(
            try etcdctl("get", "", "--from-key", "-w", "json", "--rev=\(floor)").output)
        #expect(oldest.kvs == expected.kvsAtCompactRevision)
        #expect(try etcdctl("get", "a", "--rev=\(floor - 1)").errors.contains("compacted"))
        #expect(try etcdctl("lease", "list").lines.dropFirst().sorted() == expected.leases)
        #expect(try etcdctl("endpoint", "hashkv").output.contains(", \(expected.hashkv)"))
    }
}
