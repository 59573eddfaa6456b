import APIClient
import APITestSupport
import ControllerHost
import Foundation
import Logging
import Reconciliation
import ResourceModel
import Synchronization
import Testing

@testable import NodeCache

@Suite(.apiServer) struct NodeCacheTests {
    private let server = ObservedAPI()
    private let directory = NSTemporaryDirectory() + "keelson-cache-\(UUID())"
    private let secret = ObjectClient.Address(
        GroupVersionKind(group: "", version: "v1", kind: "Secret"), namespace: "a", name: "s")

    private func object(_ kind: JSON, _ name: String, _ fields: JSON = [:]) -> JSON {
        var object = fields
        (object["apiVersion"], object["kind"]) = ("v1", kind)
        object["metadata"] = ["namespace": "a", "name": .string(name)]
        return object
    }

    private func service(_ name: String) -> JSON {
        object("Service", name, ["spec": ["clusterIP": "None"]])
    }

    private func pod(_ name: String, _ spec: JSON = [:]) -> JSON {
        var spec = spec
        (spec["nodeName"], spec["containers"]) = ("n", [["name": "c", "image": "x"]])
        return object("Pod", name, ["spec": spec])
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

    private func firstAdded(_ watch: ObjectWatch) async throws -> JSON? {
        while let event = try await watch.next() {
            if case .added(let object) = event { return object["metadata"]["uid"] }
        }
        return nil
    }

    /// Rejects the first list of each collection, once all three are there, and records what follows.
    private final class BusyServer: APITransport {
        let server: ObservedAPI
        let paths = Mutex<[Substring]>([])

        init(_ server: ObservedAPI) { self.server = server }

        func send(_ request: APIRequest) async throws(APIFailure) -> any APIAnswer {
            let count = paths.withLock {
                $0.append(request.target.prefix { $0 != "?" })
                return $0.count
            }
            guard count <= 3 else { return try await server.send(request) }
            while !Task.isCancelled, paths.withLock({ $0.count < 3 }) {
                try? await Task.sleep(for: .milliseconds(1))
            }
            throw APIFailure(429, .tooManyRequests, "busy")
        }
    }

    @Test func `rejected selections try again one at a time`() async throws {
        let busy = BusyServer(server)
        let cache = NodeCache(
            busy, disk: nil, clockwork: Self.clockwork,
            log: Logger(label: "test") { _ in SwiftLogNoOpLogHandler() })
        async let _ = cache.run()
        for resource in ["nodes", "services", "persistentvolumes"] {
            _ = try await cache.send(APIRequest("GET", "/api/v1/\(resource)?watch=true"))
        }
        try await eventually { server.watchCount == 3 }
        let retries = busy.paths.withLock { Array($0.dropFirst(3)) }
        try #require(retries.count == 6)
        // Each list is followed by its own watch.
        #expect([0, 2, 4].allSatisfy { retries[$0] == retries[$0 + 1] }, "\(retries)")
    }

    @Test func `what has not changed over an outage is not sent again`() async throws {
        defer { try? FileManager.default.removeItem(atPath: directory) }
        func node(_ name: JSON) -> JSON {
            ["apiVersion": "v1", "kind": "Node", "metadata": ["name": name]]
        }
        await server.put("nodes", node("first"))
        await server.put("services", service("first"))
        try await running { client in
            let nodes = try await client.watch(.node, after: client.list(.node).resourceVersion)
            let services = try await client.watch(
                .service, after: client.list(.service).resourceVersion)
            try await eventually { server.watchCount == 2 }
            _ = try await server.other.patch(
                ObjectClient.Address(.node, name: "first", subresource: "status"),
                ["status": ["conditions": [["type": "Ready", "status": "True"]]]])
            server.reconnect(to: server)
            try await eventually { server.watchCount == 4 }
            await server.put("nodes", node("second"))
            await server.put("services", service("second"))
            // A list with objects would have ended the watches, and a change of readiness would come first.
            for watch in [nodes, services] {
                guard case .added(let object) = try await watch.next() else {
                    throw APIFailure.badRequest("another event")
                }
                #expect(object["metadata"]["name"] == "second")
            }
        }
    }

    @Test func `any number of readers cost one list and one watch`() async throws {
        defer { try? FileManager.default.removeItem(atPath: directory) }
        await server.put("services", service("web"))
        try await running { client in
            let version = try await client.list(.service).resourceVersion
            let early = try await client.watch(.service, after: version)
            try await eventually { server.watchCount == 1 }
            let db = await server.put("services", service("db"))
            #expect(try await firstAdded(early) == db["metadata"]["uid"])
            let late = try await client.watch(.service, after: version)
            #expect(try await firstAdded(late) == db["metadata"]["uid"])
            for (namespace, count) in [("a", 2), ("b", 0)] {
                let list = try await client.list(
                    .service, fieldSelector: "metadata.namespace=\(namespace)")
                #expect(list.objects.count == count)
            }
            let outdated = await #expect(throws: APIFailure.self) {
                try await client.watch(.service, after: 1).next()
            }
            #expect(outdated?.code == 410)
            #expect(server.requests.count == 2)
        }
    }

    @Test func `an object that is read again is watched, and then costs no request`() async throws {
        defer { try? FileManager.default.removeItem(atPath: directory) }
        await server.put("secrets", object("Secret", "s"))
        try await running { client in
            for _ in 0..<2 { _ = try await client.getCached(secret) }
            try await eventually { server.watchCount == 1 }
            await server.put("secrets", object("Secret", "s", ["data": ["k": "password"]]))
            try await eventually { try await client.getCached(secret)["data"]["k"] == "password" }
            let before = server.requests
            await server.delete("/api/v1/namespaces/a/secrets/s")
            try await eventually { (try? await client.getCached(secret)) == nil }
            #expect(server.requests == before)
        }
    }

    @Test
    func `after a restart without a server it has what it had, but no pod that may run elsewhere`()
        async throws
    {
        defer { try? FileManager.default.removeItem(atPath: directory) }
        func claim(_ name: JSON) -> JSON {
            ["volumes": [["name": "v", "persistentVolumeClaim": ["claimName": name]]]]
        }
        var (member, database) = (pod("member", claim("local")), pod("database", claim("local")))
        let owners: JSON = [
            ["apiVersion": "apps/v1", "kind": "StatefulSet", "name": "s", "uid": "u"]
        ]
        member["metadata"]["ownerReferences"] = owners
        database["metadata"]["annotations"] = ["keelson.dev/start-without-server": "true"]
        database["metadata"]["ownerReferences"] = owners
        for each in [
            pod("web"), member, database, pod("shared", claim("remote")),
            pod("job", ["restartPolicy": "Never"]),
            pod("nfs", ["volumes": [["name": "v", "nfs": ["server": "s", "path": "/"]]]]),
        ] { await server.put("pods", each) }
        let terms: JSON = [["matchExpressions": [["key": "a", "operator": "Exists"]]]]
        let spec: JSON = [
            "local": ["path": "/v"], "claimRef": ["namespace": "a", "name": "local"],
            "capacity": ["storage": "1Gi"],
            "accessModes": ["ReadWriteOnce"],
            "nodeAffinity": ["required": ["nodeSelectorTerms": terms]],
        ]
        await server.put(
            "persistentvolumes",
            [
                "apiVersion": "v1", "kind": "PersistentVolume", "metadata": ["name": "v"],
                "spec": spec,
            ])
        await server.put("secrets", object("Secret", "s", ["data": ["k": "password"]]))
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
        server.reconnect(to: nil)
        try await running { client in
            let (pods, version) = try await client.list(.pod, fieldSelector: "spec.nodeName=n")
            #expect(pods.map { $0["metadata"]["name"] } == ["database", "web"] && version == 0)
            #expect(try await client.getCached(secret)["data"]["k"] == "password")
            await #expect(throws: APIFailure.self) { try await client.get(secret) }
        }
        try await running(key: "another cluster's") { client in
            await #expect(throws: APIFailure.self) { try await client.getCached(secret) }
        }
    }

    @Test func `another history at the same revision is noticed`() async throws {
        defer { try? FileManager.default.removeItem(atPath: directory) }
        await server.put("services", service("lost"))
        try await APIServerTrait.serving {
            let reverted = ObservedAPI()
            await reverted.put("services", service("new"))
            try await running { client in
                _ = try await client.list(.service)
                try await eventually { server.watchCount == 1 }
                server.reconnect(to: reverted)
                try await eventually {
                    try await client.list(.service).objects.map { $0["metadata"]["name"] } == [
                        "new"
                    ]
                }
            }
        }
    }

    @Test func `a large selection resumes, and is listed later`() {
        var feed = Feed()
        feed.replace(with: (0..<400).map { service("\($0)") }, version: 5)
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
        await server.put("serviceaccounts", object("ServiceAccount", "default"))
        _ = try await client.list(.pod, fieldSelector: "spec.nodeName=n")
        try await eventually { await cache.feeds.values.allSatisfy(\.isCurrent) }
        try await cache.sweep(removesFiles: false)
        server.holdEvents(of: "pods")
        let uid =
            await server.put("pods", pod("p", ["serviceAccountName": "default"]))["metadata"]["uid"]
            ?? ""
        let request: JSON = [
            "apiVersion": "authentication.k8s.io/v1", "kind": "TokenRequest",
            "spec": [
                "boundObjectRef": ["apiVersion": "v1", "kind": "Pod", "name": "p", "uid": uid]
            ],
        ]
        _ = try await client.call(
            APIRequest("POST", path, contentType: "application/json", body: request.encoded))
        server.releaseEvents()
        for count in [1, 0] {
            if count == 0 {
                await server.delete("/api/v1/namespaces/a/pods/p?gracePeriodSeconds=0")
            }
            try await eventually {
                try await client.list(.pod, fieldSelector: "spec.nodeName=n").objects.count == count
            }
            try await cache.sweep(removesFiles: false)
            #expect(await cache.tokens.count == count)
        }
    }

    @Test func `of other nodes and their pods it asks only for what the network needs`()
        async throws
    {
        defer { try? FileManager.default.removeItem(atPath: directory) }
        await server.put("pods", pod("x"))
        _ = try await server.other.patch(
            ObjectClient.Address(.pod, namespace: "a", name: "x", subresource: "status"),
            ["status": ["podIP": "10.0.0.1"]])
        try await running { client in
            _ = try await client.list(.node)
            for selector in ["metadata.namespace=a", "", "spec.nodeName=n"] {
                #expect(try await client.list(.pod, fieldSelector: selector).objects.count == 1)
            }
            let lists = server.requests.filter { !$0.contains("watch=true") }
            #expect(lists.map { $0.contains("&fields=") } == [true, true, true, false])
            #expect(lists[1].hasPrefix("/api/v1/namespaces/a/pods?"))
        }
    }
}
