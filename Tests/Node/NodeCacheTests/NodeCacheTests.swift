import APIClient
import ControllerHost
import Foundation
import Logging
import Reconciliation
import ResourceModel
import Testing

@testable import NodeCache

/// Serves lists and objects by path, and keeps watches open.
private actor Server: APITransport {
    var bodies: [String: JSON] = [:]
    var isAway = false
    var requests: [String] = []
    var watches: [AsyncStream<[UInt8]>.Continuation] = []

    func set(_ path: String, _ body: JSON) { bodies[path] = body }

    func set(_ path: String, items: [JSON]) {
        bodies[path] = [
            "kind": "ThingList", "metadata": ["resourceVersion": "5"], "items": .array(items),
        ]
    }

    func leave() {
        isAway = true
        for watch in watches { watch.finish() }
    }

    func tell(_ type: JSON, _ object: JSON) {
        for watch in watches {
            watch.yield((["type": type, "object": object] as JSON).encoded + [10])
        }
    }

    func send(_ request: APIRequest) throws(APIFailure) -> any APIAnswer {
        guard !isAway else { throw .serviceUnavailable("away") }
        requests.append(request.target)
        guard request.target.contains("watch=true") else {
            let body = bodies[String(request.target.prefix { $0 != "?" })]
            return LocalAnswer(body?.encoded ?? [], status: body == nil ? 404 : 200)
        }
        let (lines, line) = AsyncStream<[UInt8]>.makeStream()
        watches.append(line)
        return LocalAnswer(lines, line)
    }
}

@Suite struct NodeCacheTests {
    private let server = Server()
    private let directory = NSTemporaryDirectory() + "keelson-cache-\(UUID())"
    private let secret = ObjectClient.Address(
        GroupVersionKind(group: "", version: "v1", kind: "Secret"), namespace: "a", name: "s")

    private func object(_ name: String, _ version: Int = 1, spec: JSON = [:]) -> JSON {
        let metadata: JSON = [
            "namespace": "a", "name": .string(name), "resourceVersion": .string("\(version)"),
        ]
        return ["metadata": metadata, "spec": spec]
    }

    /// It stands still, so that a slow machine's cache forgets nothing as idle.
    private static var clockwork: Clockwork {
        let instant = Clockwork.ofMachine.monotonic()
        return Clockwork(wall: Clockwork.ofMachine.wall, monotonic: { instant }) { _ in
            try? await Task.sleep(for: .milliseconds(50))
        }
    }

    private func running(key: String = "k", _ body: (ObjectClient) async throws -> Void)
        async throws
    {
        let cache = NodeCache(
            server, disk: CacheDisk(directory: directory, secret: key), clockwork: Self.clockwork,
            log: Logger(label: "test") { _ in SwiftLogNoOpLogHandler() })
        async let _ = cache.run()
        try await body(ObjectClient(cache, manager: "test"))
    }

    private func eventually(_ isSo: () async throws -> Bool) async throws {
        for _ in 0..<12_000 {
            if try await isSo() { return }
            try await Task.sleep(for: .milliseconds(10))
        }
        Issue.record("not in time")
    }

    @Test func `any number of readers cost one list and one watch`() async throws {
        defer { try? FileManager.default.removeItem(atPath: directory) }
        await server.set("/api/v1/services", items: [object("web")])
        try await running { client in
            let version = try await client.list(.service).resourceVersion
            let early = try await client.watch(.service, after: version)
            try await eventually { await server.watches.count == 1 }
            await server.tell("ADDED", object("db", 6))
            #expect(try await early.next() == .added(object("db", 6)))
            let late = try await client.watch(.service, after: version)
            #expect(try await late.next() == .added(object("db", 6)))
            for (namespace, count) in [("a", 2), ("b", 0)] {
                let list = try await client.list(
                    .service, fieldSelector: "metadata.namespace=\(namespace)")
                #expect(list.objects.count == count)
            }
            let outdated = await #expect(throws: APIFailure.self) {
                try await client.watch(.service, after: 4).next()
            }
            #expect(outdated?.code == 410)
            #expect(await server.requests.count == 2)
        }
    }

    @Test func `an object that is read again is watched, and then costs no request`() async throws {
        defer { try? FileManager.default.removeItem(atPath: directory) }
        await server.set("/api/v1/namespaces/a/secrets/s", object("s"))
        await server.set("/api/v1/namespaces/a/secrets", items: [object("s")])
        try await running { client in
            for _ in 0..<2 { _ = try await client.getCached(secret) }
            try await eventually { await server.watches.count == 1 }
            await server.tell("MODIFIED", object("s", 7))
            try await eventually { try await client.getCached(secret) == object("s", 7) }
            let before = await server.requests
            await server.tell("DELETED", object("s", 8))
            try await eventually { (try? await client.getCached(secret)) == nil }
            #expect(await server.requests == before)
        }
    }

    @Test
    func `after a restart without a server it has what it had, but no pod that may run elsewhere`()
        async throws
    {
        defer { try? FileManager.default.removeItem(atPath: directory) }
        func claim(_ name: JSON) -> JSON {
            ["volumes": [["persistentVolumeClaim": ["claimName": name]]]]
        }
        var (member, database) = (
            object("member", spec: claim("local")), object("database", spec: claim("local"))
        )
        member["metadata"]["ownerReferences"] = [["kind": "StatefulSet"]]
        database["metadata"]["annotations"] = ["keelson.dev/start-without-server": "true"]
        database["metadata"]["ownerReferences"] = [["kind": "StatefulSet"]]
        await server.set(
            "/api/v1/pods",
            items: [
                object("web"), member, database, object("shared", spec: claim("remote")),
                object("job", spec: ["restartPolicy": "Never"]),
                object("nfs", spec: ["volumes": [["nfs": [:]]]]),
            ])
        await server.set(
            "/api/v1/persistentvolumes",
            items: [
                object("v", spec: ["local": [:], "claimRef": ["namespace": "a", "name": "local"]])
            ])
        await server.set("/api/v1/namespaces/a/secrets/s", object("s", spec: "password"))
        try await running { client in
            #expect(
                try await client.list(.pod, fieldSelector: "spec.nodeName=n").objects.count == 6)
            _ = try await client.list(.persistentVolume)
            _ = try await client.getCached(secret)
        }
        let files = try FileManager.default.contentsOfDirectory(atPath: directory)
        #expect(files.count == 3)
        for file in files {
            #expect(
                try !Data(contentsOf: URL(filePath: "\(directory)/\(file)")).contains(
                    Data("password".utf8)))
        }
        await server.leave()
        try await running { client in
            let (pods, version) = try await client.list(.pod, fieldSelector: "spec.nodeName=n")
            #expect(pods.map { $0["metadata"]["name"] } == ["database", "web"] && version == 0)
            #expect(try await client.getCached(secret)["spec"] == "password")
            await #expect(throws: APIFailure.self) { try await client.get(secret) }
        }
        try await running(key: "another cluster's") { client in
            await #expect(throws: APIFailure.self) { try await client.getCached(secret) }
        }
    }

    @Test func `another history at the same revision is noticed`() async throws {
        defer { try? FileManager.default.removeItem(atPath: directory) }
        await server.set("/api/v1/services", items: [object("lost")])
        try await running { client in
            _ = try await client.list(.service)
            try await eventually { await server.watches.count == 1 }
            await server.set("/api/v1/services", items: [object("new")])
            await server.watches[0].finish()
            try await eventually {
                try await client.list(.service).objects.map { $0["metadata"]["name"] } == ["new"]
            }
        }
    }

    @Test func `a large selection resumes, and is listed later`() {
        var feed = Feed()
        feed.replace(with: (0..<400).map { object("\($0)") }, version: 5)
        let steps = [0, 10, 109, 210].map { feed.nextWatch(now: $0, isUrgent: false) }
        let areUnbroken = steps.map { if case .unbroken = $0 { true } else { false } }
        #expect(areUnbroken == [true, false, false, false])
        #expect(steps.map { $0 == .listInstead } == [false, false, false, true])
    }

    @Test(arguments: [(0, true, false), (0, false, true), (-60, true, true), (60, true, true)])
    func `only a watch that ends in order and on time needs no list`(
        late: Int, isOrderly: Bool, lists: Bool
    ) {
        var feed = Feed()
        feed.replace(with: [], version: 5)
        guard case .unbroken(let seconds) = feed.nextWatch(now: 0, isUrgent: true) else {
            Issue.record("no watch follows the list")
            return
        }
        feed.watchEnded(isOrderly: isOrderly)
        let next = feed.nextWatch(now: seconds + Int64(late), isUrgent: true)
        #expect((next == .listInstead) == lists)
    }

    @Test func `a token is kept for as long as its pod`() async throws {
        let cache = NodeCache(
            server, disk: nil, clockwork: Self.clockwork,
            log: Logger(label: "test") { _ in SwiftLogNoOpLogHandler() })
        async let _ = cache.run()
        let client = ObjectClient(cache, manager: "test")
        let path = "/api/v1/namespaces/a/serviceaccounts/default/token"
        await server.set(path, ["status": ["token": "t"]])
        await server.set("/api/v1/pods", items: [])
        _ = try await client.list(.pod, fieldSelector: "spec.nodeName=n")
        try await eventually { await cache.feeds.values.allSatisfy(\.isCurrent) }
        try await cache.sweep(removesFiles: false)
        let request: JSON = ["spec": ["boundObjectRef": ["uid": "u"]]]
        _ = try await client.call(APIRequest("POST", path, body: request.encoded))
        for (type, version, count) in [("ADDED", 6, 1), ("DELETED", 7, 0)] {
            var pod = object("p", version)
            pod["metadata"]["uid"] = "u"
            await server.tell(.string(type), pod)
            try await eventually { await cache.feeds.values.first?.version == Int64(version) }
            try await cache.sweep(removesFiles: false)
            #expect(await cache.tokens.count == count)
        }
    }

    @Test func `of other nodes and their pods it asks only for what the network needs`()
        async throws
    {
        defer { try? FileManager.default.removeItem(atPath: directory) }
        for path in ["nodes", "pods", "namespaces/a/pods"] {
            await server.set("/api/v1/" + path, items: [object("x")])
        }
        try await running { client in
            _ = try await client.list(.node)
            for selector in ["metadata.namespace=a", "", "spec.nodeName=n"] {
                #expect(try await client.list(.pod, fieldSelector: selector).objects.count == 1)
            }
            let lists = await server.requests.filter { !$0.contains("watch=true") }
            #expect(lists.map { $0.contains("&fields=") } == [true, true, true, false])
            #expect(lists[1].hasPrefix("/api/v1/namespaces/a/pods?"))
        }
    }
}
