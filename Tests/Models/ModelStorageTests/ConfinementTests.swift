import Foundation
import HTTPClient
import ModelKinds
import ModelSources
import ModelStorage
import ResourceModel
import Testing

/// Downloads and the cache for a namespace under Pod Security. All servers are on loopback.
@Suite struct ConfinementTests {
    private static let abc = "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad"

    private func access(level: String? = "baseline", allowing list: String = "") throws
        -> ModelAccess
    {
        var namespace: JSON = [
            "metadata": ["annotations": [DownloadAddresses.annotation: .string(list)]]
        ]
        namespace["metadata"]["labels"]["pod-security.kubernetes.io/enforce"] = level.map(
            JSON.string)
        var access = ModelAccess()
        try access.confine(to: namespace, nil)
        return access
    }

    /// The failure, or `present`.
    private func fetch(
        _ uri: String, sha256: String = "", in namespace: String, _ access: ModelAccess,
        _ cache: ModelCache
    ) async -> String {
        var volume = ModelVolume(uri: uri, sha256: sha256)
        volume.namespace = namespace
        await cache.grant(access, to: volume)
        guard case .failed(let failure, _) = await cache.outcome(of: volume, for: namespace + uri)
        else {
            return "present"
        }
        return failure.description
    }

    @Test func `no source and no spelling of an address reaches loopback`() async throws {
        let server = try ModelServer()
        var access = try access()
        access.secret = ["HF_ENDPOINT": server.address, "AWS_ENDPOINT_URL": server.address]
        let spellings = ["127.0.0.1", "localhost", "2130706433", "0x7f.1", "[::ffff:127.0.0.1]"]
            .map { server.address.replacing("127.0.0.1", with: $0) + "/model" }
        try await CacheBench().withCache { cache in
            for uri in spellings + ["hf://a/b", "s3://bucket/iris"] {
                let outcome = await fetch(uri, in: "team", access, cache)
                #expect(outcome.contains("forbids loopback addresses"), "\(uri): \(outcome)")
            }
        }
        #expect(try await server.count("model") == "0")
    }

    @Test func `an allowed server cannot redirect to another`() async throws {
        let (allowed, other) = (try ModelServer(), try ModelServer())
        let access = try access(allowing: allowed.address.replacing("http://", with: ""))
        try await CacheBench().withCache { cache in
            #expect(
                await fetch(allowed.address + "/redirect/2", in: "team", access, cache) == "present"
            )
            let outcome = await fetch(
                "\(allowed.address)/to/\(other.address)/model", in: "team", access, cache)
            #expect(
                outcome.contains(other.address.replacing("http://", with: "") + " is not allowed"))
        }
        #expect(try await other.count("model") == "0")
    }

    @Test func `behind a proxy the filter judges the host of each request`() async throws {
        let (proxy, other) = (try ModelServer(), try ModelServer())
        var identity = HTTPIdentity()
        identity.addressFilter = { $0.address == [127, 0, 0, 1] ? "loopback" : nil }
        func status(_ url: String) async throws -> Int {
            var request = HTTPRequest("GET", url, redirectsMax: 1)
            request.proxy = proxy.address
            return try await HTTPConnectionPool(identity).send(request).status
        }
        // The proxy responds itself.
        let allowed = proxy.address.replacing("127.0.0.1", with: "127.0.0.2")
        #expect(try await status(allowed + "/model") == 200)
        for url in [other.address, proxy.address, allowed + "/to/" + other.address] {
            let error = await #expect(throws: HTTPFailure.self) { try await status(url + "/model") }
            #expect(error?.description.hasSuffix("is not allowed: loopback") == true, "\(url)")
        }
    }

    @Test(arguments: [nil, "baseline"])
    func `a digest opens only the namespace's own models, also after a restart`(level: String?)
        async throws
    {
        let (bench, access) = (CacheBench(), try access(level: level))
        try await bench.withCache { cache in
            #expect(
                await fetch("data:,abc", sha256: Self.abc, in: "owner", access, cache) == "present")
        }
        try await bench.withCache { cache in
            #expect(
                await fetch("data:,x", sha256: Self.abc, in: "other", access, cache).contains(
                    "mismatch"))
            #expect(
                await fetch("data:,x", sha256: Self.abc, in: "owner", access, cache) == "present")
            #expect(
                await fetch("data:,abc", sha256: Self.abc, in: "other", access, cache) == "present")
        }
    }

    @Test(arguments: ["", abc])
    func `a URI's model is shared only among namespaces without Pod Security`(sha256: String)
        async throws
    {
        let server = try ModelServer()
        let (open, confined, uri) = (
            try access(level: nil), try access(), server.address + "/model"
        )
        try await CacheBench().withCache { cache in
            for namespace in ["a", "b"] {
                #expect(await fetch(uri, sha256: sha256, in: namespace, open, cache) == "present")
            }
            #expect(
                await fetch(uri, sha256: sha256, in: "team", confined, cache).contains("loopback"))
        }
        #expect(try await server.count("model") == "1")
    }

    @Test(arguments: [
        (false, nil, true), (true, nil, false), (true, "other", false), (true, abc, true),
    ])
    func `what an earlier release cached stays with the pods that have it`(
        isConfined: Bool, had: String?, isPresent: Bool
    ) {
        let model = StoredModel(sha256: Self.abc, sizeBytes: 3)
        var shelf = ModelShelf(ModelShelf.Bounds(bytesMax: 100), stored: [model])
        let volume = ModelVolume(uri: "http://gone.test/", sha256: Self.abc)
        shelf.adopt(volume, isConfined: isConfined, had: had)
        #expect((shelf.look(at: volume, now: .zero) == .present(model)) == isPresent)
    }

    @Test(arguments: ["", abc], [false, true])
    func `a later namespace of the same name gets nothing from the cache`(
        sha256: String, endsLate: Bool
    ) {
        let model = StoredModel(sha256: Self.abc, sizeBytes: 3)
        var volume = ModelVolume(uri: "s3://private/model", sha256: sha256)
        (volume.namespace, volume.secretName) = ("team", "credentials")
        var shelf = ModelShelf(ModelShelf.Bounds(bytesMax: 100))
        shelf.identify(volume, namespaceUID: "first")
        shelf.use([volume], by: "pod")
        _ = shelf.look(at: volume, now: .zero)
        #expect(shelf.begin() == [volume])
        if endsLate { shelf.identify(volume, namespaceUID: "second") }
        shelf.finished(volume, .success(model), now: .zero)
        let saved = shelf.takeUnsaved()
        for uid in ["first", "second"] {
            var restarted = ModelShelf(
                ModelShelf.Bounds(bytesMax: 100), stored: [model], hashes: saved)
            restarted.identify(volume, namespaceUID: uid)
            restarted.adopt(volume, isConfined: false, had: nil)
            #expect((restarted.model(of: volume) != nil) == (uid == "first"))
        }
    }

    @Test func `a namespace is forgotten with its last pod`() {
        var volume = ModelVolume(uri: "s3://private/model", sha256: "")
        volume.namespace = "team"
        var shelf = ModelShelf(ModelShelf.Bounds(bytesMax: 100))
        for pod in ["a", "b"] { shelf.use([volume], by: pod) }
        shelf.identify(volume, namespaceUID: "first")
        shelf.release("a")
        #expect(shelf.namespaceUIDs == ["team": "first"])
        shelf.release("b")
        #expect(shelf.namespaceUIDs.isEmpty)
    }
}
