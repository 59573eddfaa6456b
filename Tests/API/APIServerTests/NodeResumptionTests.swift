import Logging
import Primitives
import ResourceModel
import StoreModel
import Synchronization
import Testing

/// Nodes resume their watches on a server whose caches begin later.
@Suite(.timeLimit(.minutes(15))) struct NodeResumptionTests {
    private static let nodes = "/api/v1/nodes"
    private static let asNode = [
        (name: "impersonate-user", value: "system:node:n"),
        (name: "impersonate-group", value: "system:nodes"),
    ]

    private final class Count: Sendable {
        let value = Mutex(0)
    }

    private static func label(_ server: TestServer, _ value: Int, padding: Int = 0) async throws
        -> String
    {
        let metadata: JSON = [
            "labels": ["l": .string("\(value)")],
            "annotations": ["a": .string(String(repeating: "x", count: padding))],
        ]
        let answer = try await server.merge(nodes + "/n", ["metadata": metadata])
        return try #require(answer.json["metadata"]["resourceVersion"].stringValue)
    }

    private static func watch(after version: String) -> String {
        "\(nodes)?fields=metadata.labels&watch=true&resourceVersion=\(version)"
    }

    /// - Parameter body: gets a new server, and how often that has read the store's history.
    private static func restarted(
        _ server: TestServer,
        _ body: @escaping @Sendable (TestServer, @Sendable () -> Int) async throws -> Void
    ) async throws {
        let reads = Count()
        let store = FleetingStore(server.store) { request in
            let isOfNodes = request.range.key.starts(with: "/registry/core/nodes/".utf8)
            if request.wantsPrevious, isOfNodes { reads.value.withLock { $0 += 1 } }
            return nil
        }
        let log = Logger(label: "test") { _ in SwiftLogNoOpLogHandler() }
        try await TestServer.run(on: store, log) { other in
            try await body(other) { reads.value.withLock { $0 } }
        }
    }

    private static func expect(
        labels: ClosedRange<Int>, after version: String, on server: TestServer,
        headers: [(name: String, value: String)] = asNode
    ) async throws {
        let stream = try await server.open("GET", watch(after: version), headers: headers)
        var lines = stream.lines()
        for value in labels {
            #expect(await lines.next()["object"]["metadata"]["labels"]["l"] == .string("\(value)"))
        }
        try await stream.hangUp()
    }

    @Test func `they share the history that one of them has read`() async throws {
        try await TestServer.run { server in
            try await server.create(Self.nodes, "n")
            var versions: [String] = []
            for value in 0...4 { versions.append(try await Self.label(server, value)) }
            try await Self.restarted(server) { [versions] other, reads in
                for (start, count) in [(2, 1), (3, 1), (2, 1), (0, 2), (1, 2)] {
                    try await Self.expect(
                        labels: (start + 1)...4, after: versions[start], on: other)
                    #expect(reads() == count)
                }
                _ = try await Self.label(other, 5)
                try await Self.expect(labels: 1...5, after: versions[0], on: other)
                for (fields, labels) in [("spec", nil), ("metadata.labels", ["l": "5"] as JSON)] {
                    let list = try await other.send("GET", "\(Self.nodes)?fields=\(fields)")
                    #expect(list.json["items"][0]["metadata"]["labels"] == labels)
                }
            }
        }
    }

    @Test func `they list again where the history is larger than a window`() async throws {
        try await TestServer.run { server in
            try await server.create(Self.nodes, "n")
            var versions: [String] = []
            for value in 0...45 {
                versions.append(try await Self.label(server, value, padding: 200_000))
            }
            try await Self.restarted(server) { [versions] other, reads in
                for start in [1, 1, 0] {
                    let answer = try await other.send(
                        "GET", Self.watch(after: versions[start]), headers: Self.asNode)
                    #expect(answer.status == 410 && reads() == 1)
                }
                try await Self.expect(labels: 44...45, after: versions[43], on: other)
                try await Self.expect(labels: 1...45, after: versions[0], on: other, headers: [])
            }
        }
    }

    @Test func `they list again where the history is compacted`() async throws {
        try await TestServer.run { server in
            try await server.create(Self.nodes, "n")
            let first = try await Self.label(server, 0)
            _ = try await Self.label(server, 1)
            let last = try await Self.label(server, 2)
            try await server.store.compact(Revision(try #require(Int64(last))))
            try await Self.restarted(server) { other, reads in
                for _ in 0..<2 {
                    let answer = try await other.send(
                        "GET", Self.watch(after: first), headers: Self.asNode)
                    #expect(answer.status == 410 && reads() == 1)
                }
            }
        }
    }
}
