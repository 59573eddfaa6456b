import Primitives
import ResourceModel
import StoreModel
import Testing

@testable import APIServer
@testable import Transport

@Suite(.timeLimit(.minutes(15))) struct CachedListTests {
    private static let address = ObjectTests.configMaps
    private static let pods = "/api/v1/namespaces/default/pods"

    private static func names(_ answer: TestAnswer) -> [String] {
        (answer.json["items"].arrayValue ?? []).map { $0["metadata"]["name"].stringValue ?? "" }
    }

    /// Writes ConfigMaps c1000, c1001, ... straight into the store; every tenth has `tenth=yes`.
    private static func fill(_ server: TestServer, _ count: Int, bytes: Int = 1) async throws {
        let keys = RegistryKeys(group: "", resource: "configmaps", isNamespaced: true)
        for first in stride(from: 1_000, to: 1_000 + count, by: 10) {
            let puts = (first..<first + 10).map { number -> TransactionOperation in
                var object = ObjectTests.configMap(
                    "c\(number)", String(repeating: "x", count: bytes))
                object["metadata"]["labels"] = ["tenth": number % 10 == 0 ? "yes" : "no"]
                let key = keys.key(namespace: "default", name: "c\(number)")
                return .put(PutRequest(key: key, value: VersionedObject(object).bytes))
            }
            _ = try await server.store.transaction(TransactionRequest(success: puts))
        }
    }

    @Test func `sorted entries agree with a dictionary`() {
        var random = SplitMix64(seed: 3)
        var entries = SortedEntries()
        var model: [String: Revision] = [:]
        for step in 1...9_000 {
            let place = "n\(random.below(3))/o\(random.below(700))"
            let isRemoved = step > 5_000 || random.below(5) == 0
            let object =
                isRemoved ? nil : VersionedObject(bytes: [], revision: Revision(Int64(step)))
            let previous = entries.set(object, at: place)
            #expect(previous?.revision == model[place])
            model[place] = object?.revision
            guard step % 1_000 == 0 else { continue }
            let places = model.keys.sorted()
            #expect(entries.cursor().map(\.place) == places)
            let inside = entries.cursor(from: "n1/", to: "n10")
            #expect(inside.map(\.place) == places.filter { $0.hasPrefix("n1/") })
            #expect(inside.count == places.count { $0.hasPrefix("n1/") })
        }
    }

    @Test func `the cache and the store select the same pods`() async throws {
        try await TestServer.run { server in
            let long = String(repeating: "a", count: 60)
            let key = "\(long).\(long).\(long).\(long)/\(long)"
            let labels: [JSON] = [["n": "1", "empty": ""], ["n": "20"], [:]]
            for (index, given) in labels.enumerated() {
                var pod: JSON = [
                    "metadata": ["name": .string("p\(index)"), "labels": given],
                    "spec": ["containers": [["name": "c", "image": "i"]]],
                ]
                if index == 1 {
                    pod["spec"]["nodeName"] = "one"
                    pod["metadata"]["labels"][key] = "v"
                }
                #expect(try await server.send("POST", Self.pods, pod).status == 201)
            }
            let many = (2..<3_000).map { "\($0)" }.joined(separator: ",")
            let cases: [(String, [String])] = [
                ("labelSelector=n%3D1", ["p0"]), ("labelSelector=n!%3D1", ["p1", "p2"]),
                ("labelSelector=n", ["p0", "p1"]), ("labelSelector=!n", ["p2"]),
                ("labelSelector=n%3E5", ["p1"]), ("labelSelector=empty%3D", ["p0"]),
                ("labelSelector=\(key)%3Dv", ["p1"]), ("labelSelector=n+in+(\(many))", ["p1"]),
                ("labelSelector=n+notin+(\(many))", ["p0", "p2"]),
                ("fieldSelector=spec.nodeName%3Done", ["p1"]),
                ("fieldSelector=spec.nodeName%3D", ["p0", "p2"]),
                ("fieldSelector=spec.nodeName!%3D,status.phase%3DPending", ["p1"]),
                ("fieldSelector=spec.nodeName%3D&labelSelector=n", ["p0"]),
                ("fieldSelector=metadata.name%3Dp1", ["p1"]),
                ("fieldSelector=metadata.name%3Dp1,metadata.name%3Dp2", []),
            ]
            let version = try await server.send("GET", Self.pods).json["metadata"][
                "resourceVersion"]
            let exact = "resourceVersionMatch=Exact&resourceVersion=\(version.stringValue ?? "")"
            for source in [exact, "resourceVersion=0", "limit=500"] {
                for (query, expected) in cases {
                    let answer = try await server.send("GET", "\(Self.pods)?\(source)&\(query)")
                    #expect(answer.status == 200)
                    #expect(Self.names(answer) == expected, "\(source) \(query.prefix(60))")
                }
            }
        }
    }

    @Test func `a large list starts a cache, which shows every acknowledged write`() async throws {
        try await TestServer.run { server in
            try await Self.fill(server, 1_100)
            let selected = "\(Self.address)?labelSelector=tenth%3Dyes"
            #expect(Self.names(try await server.send("GET", selected)).count == 110)
            let keys = RegistryKeys(group: "", resource: "configmaps", isNamespaced: true)
            let isCached = try await server.parts.service.caches.onLoop { $0.known(keys) != nil }
            #expect(isCached)
            for round in 1...20 {
                _ = try await server.send("DELETE", "\(Self.address)/c\(1_000 + round * 10)")
                #expect(Self.names(try await server.send("GET", selected)).count == 110 - round)
            }
        }
    }

    @Test func `a list is read from the store while the cache lags`() async throws {
        try await TestServer.run { server in
            let (gate, isOpen) = AsyncStream<Void>.makeStream()
            let store = FleetingStore(server.store) { request in
                guard request.wantsProgress else { return nil }
                return StagedWatch {
                    for await _ in gate {}
                    return server.store.watch(request)
                }
            }
            try await TestServer.run(on: store, server.parts.service.log) { other in
                _ = try await other.send("GET", "\(Self.address)?resourceVersion=0")
                try await Self.fill(server, 10)
                let answer = try await other.send("GET", Self.address)
                isOpen.finish()
                #expect(Self.names(answer).count == 10)
            }
        }
    }

    @Test func `a token expires though the cache still has its page`() async throws {
        try await TestServer.run { server in
            try await Self.fill(server, 30)
            _ = try await server.send("GET", "\(Self.address)?resourceVersion=0")
            let first = try await server.send("GET", "\(Self.address)?limit=20")
            let token = first.json["metadata"]["continue"].stringValue ?? ""
            let secret: JSON = ["metadata": ["name": "later"]]
            let last = try await server.send("POST", "/api/v1/namespaces/default/secrets", secret)
            let version = Int64(last.json["metadata"]["resourceVersion"].stringValue ?? "") ?? 0
            try await server.store.compact(Revision(version))
            let second = try await server.send("GET", "\(Self.address)?limit=10&continue=\(token)")
            #expect(second.status == 410)
        }
    }

    @Test(arguments: [false, true])
    func `pages from the cache keep their revision`(isChanged: Bool) async throws {
        try await TestServer.run { server in
            try await Self.fill(server, 30)
            _ = try await server.send("GET", "\(Self.address)?resourceVersion=0")
            let first = try await server.send("GET", "\(Self.address)?limit=20")
            #expect(first.json["metadata"]["remainingItemCount"] == 10)
            if isChanged {
                _ = try await server.send("DELETE", "\(Self.address)/c1025")
                #expect(Self.names(try await server.send("GET", Self.address)).count == 29)
            }
            let token = first.json["metadata"]["continue"].stringValue ?? ""
            let second = try await server.send("GET", "\(Self.address)?limit=10&continue=\(token)")
            #expect(Self.names(first) + Self.names(second) == (1_000..<1_030).map { "c\($0)" })
            #expect(second.json["metadata"]["continue"] == nil)
            #expect(
                second.json["metadata"]["resourceVersion"]
                    == first.json["metadata"]["resourceVersion"])
        }
    }

    @Test func `a large list is streamed, plain, compressed and as a table`() async throws {
        try await TestServer.run { server in
            try await Self.fill(server, 30, bytes: 100_000)
            let plain = try await server.send("GET", Self.address)
            #expect(plain.header("content-length") == nil)
            #expect(Self.names(plain).count == 30)
            let packed = try await server.send(
                "GET", Self.address, headers: [("accept-encoding", "gzip")])
            #expect(packed.header("content-encoding") == "gzip")
            let unpacked = try GZIP.unpack(packed.body[...], bytesMax: 1 << 24)
            let isSame = try JSON(parsing: unpacked)["items"] == plain.json["items"]
            #expect(isSame)
            let table = try await server.send(
                "GET", Self.address,
                headers: [("accept", "application/json;as=Table;v=v1;g=meta.k8s.io")])
            #expect(table.json["rows"].arrayValue?.count == 30)
        }
    }

    @Test(arguments: [false, true])
    func `a streamed list waits for a client that does not read`(hangsUp: Bool) async throws {
        try await TestServer.run { server in
            try await Self.fill(server, 50, bytes: 100_000)
            let stream = try await server.open("GET", Self.address, isReading: false)
            let router = server.parts.router
            while try await stream.bufferedBytes() < HTTPStream.bufferedBytesMax {
                try await Task.sleep(for: .milliseconds(10))
            }
            #expect(try await server.send("GET", "/version").status == 200)
            #expect(try await stream.bufferedBytes() < 2 * HTTPStream.bufferedBytesMax)
            if hangsUp {
                try await stream.hangUp()
            } else {
                try await stream.setReading(true)
                #expect(Self.names(try await stream.answer()).count == 50)
            }
            while try await server.loop.submit({ router.value.inFlight }).get() > 0 {
                try await Task.sleep(for: .milliseconds(10))
            }
        }
    }

    @Test func `requests are counted under Kubernetes' labels`() async throws {
        try await TestServer.run { server in
            _ = try await server.send("GET", Self.address)
            _ = try await server.send("GET", "\(Self.address)/none")
            _ = try await server.send("GET", "/apis/invented/v1/things")
            let text = try await server.send("GET", "/metrics").text
            let labels =
                #"component="apiserver",dry_run="",group="",method="GET","#
                + #"resource="configmaps",scope="#
            let list = labels + #""namespace",subresource="",verb="LIST",version="v1""#
            let get = labels + #""resource",subresource="",verb="GET",version="v1""#
            #expect(text.contains("apiserver_request_total{code=\"200\",\(list)} 1\n"))
            #expect(text.contains("apiserver_request_total{code=\"404\",\(get)} 1\n"))
            #expect(text.contains("_duration_seconds_bucket{\(list),le=\"+Inf\"} 1\n"))
            #expect(text.contains("inflight_requests{request_kind=\"mutating\"} 0\n"))
            #expect(!text.contains("invented"))
        }
    }
}
