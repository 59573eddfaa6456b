import Foundation
import ModelKinds
import ModelStorage
import ResourceModel
import Testing

/// Directories, archives, a mock hub and a mock S3 server (Support/server.py).
@Suite struct ModelSourceTests {
    /// The model's files as `path=content`, or why it failed.
    private func fetch(_ volume: ModelVolume, secret: [String: String] = [:], claim: String? = nil)
        async throws -> String
    {
        var result = ""
        let bench = CacheBench()
        var access = ModelAccess()
        (access.secret, access.claimDirectory) = (secret, claim)
        // The second agent must find what the first has stored.
        for round in 0..<2 {
            try await bench.withCache { cache in
                if round == 0 { await cache.grant(access, to: volume) }
                switch await cache.outcome(of: volume, for: "1") {
                case .present(let model):
                    let root = cache.folder(of: model) + "/model"
                    let names = (try? FileManager.default.subpathsOfDirectory(atPath: root)) ?? []
                    result = ([""] + names.sorted()).compactMap { name in
                        (try? String(
                            contentsOfFile: name.isEmpty ? root : root + "/" + name, encoding: .utf8
                        ))
                        .map { "\(name)=\($0)" }
                    }.joined(separator: " ")
                case .failed(let failure, _): result = "failed: \(failure)"
                case .fetching: break
                }
            }
            if result.hasPrefix("failed") { break }
        }
        return result
    }

    @Test(arguments: [
        ("good.tar.gz", "d/b=2 ä=1"), ("good.zip", "d/b=2 ä=1"), ("climbing.tar", "leads outside"),
        ("absolute.tar", "leads outside"), ("link.tar", "is a link"),
        ("bomb.tar.gz", "larger than 10000"),
        ("text", "cannot unpack"),
    ])
    func `archives are unpacked within their directory and the limit`(
        _ name: String, _ words: String
    ) async throws {
        let server = try ModelServer()
        var volume = ModelVolume(uri: server.address + "/archive/" + name)
        volume.unpacks = true
        let result = try await fetch(volume)
        #expect(result.contains(words), "\(result)")
    }

    @Test(arguments: [
        ("hf://o/m", "", "secret", "config.json={} onnx/a b.onnx=weights"),
        ("hf://o/m:main", "*.onnx", "secret", "onnx/a b.onnx=weights"),
        ("hf://o/m", "*.gguf", "secret", "failed: no file matches \"*.gguf\""),
        ("hf://o/m", "", "wrong", "failed: the server returned 401"),
        ("hf://o/forged", "", "secret", "failed: config.json does not have the hub's hash"),
    ])
    func `a repository is downloaded at one commit and checked`(
        _ uri: String, _ pattern: String, _ token: String, _ start: String
    ) async throws {
        let server = try ModelServer()
        var volume = ModelVolume(uri: uri)
        volume.include = pattern.isEmpty ? [] : [pattern]
        let result = try await fetch(
            volume, secret: ["HF_ENDPOINT": server.address, "HF_TOKEN": token])
        #expect(result.hasPrefix(start), "\(result)")
    }

    @Test(arguments: [
        ("iris/a", "", "=1"), ("iris", "", "a=1 d/b=22"), ("none", "", "failed: no such object"),
        ("iris/a", String(repeating: "0", count: 64), "failed: sha256 mismatch"),
    ])
    func `an S3 object is a file and a prefix a directory`(
        _ key: String, _ sha256: String, _ start: String
    )
        async throws
    {
        let server = try ModelServer()
        let result = try await fetch(
            ModelVolume(uri: "s3://bucket/" + key, sha256: sha256),
            secret: [
                "AWS_ENDPOINT_URL": server.address, "AWS_ACCESS_KEY_ID": "id",
                "AWS_SECRET_ACCESS_KEY": "key\n",
            ])
        #expect(result.hasPrefix(start), "\(result)")
    }

    @Test func `a download that breaks off goes on where it was`() async throws {
        let server = try ModelServer()
        #expect(try await fetch(ModelVolume(uri: server.address + "/bytewise")) == "=abcdef")
    }

    @Test func `a directory has a digest, and a claim's links stay inside it`() async throws {
        let root = NSTemporaryDirectory() + "keelson-source-" + UUID().uuidString
        defer { try? FileManager.default.removeItem(atPath: root) }
        try FileManager.default.createDirectory(
            atPath: root + "/claim/m", withIntermediateDirectories: true)
        try Data("abc".utf8).write(to: URL(filePath: root + "/claim/m/a"))
        // find . -type f | LC_ALL=C sort | xargs sha256sum | sha256sum
        let volume = ModelVolume(
            uri: "pvc://c/m",
            sha256: "9b763cea9a1eda55bbc56a39618276fa84181360b78eccf0ea7d9aa4fc6b357b")
        #expect(try await fetch(volume, claim: root + "/claim") == "a=abc")
        try Data("x".utf8).write(to: URL(filePath: root + "/outside"))
        symlink(root + "/outside", root + "/claim/m/b")
        #expect(
            try await fetch(volume, claim: root + "/claim").contains("leads outside the volume"))
        #expect(try await fetch(ModelVolume(uri: "file://" + root + "/claim/m")) == "a=abc b=x")
    }

    /// Port 1 of loopback refuses connections.
    @Test(arguments: [
        "http://jane:s3cr3t@127.0.0.1:1/m", "https://s3cr3t@127.0.0.1:1/m",
        "http://jane:s3cr3t@s3cr3t@127.0.0.1:1/m", "http://jane:s3cr3t/s3cr3t@127.0.0.1:1/m",
        "http://jane:s3cr3t#s3cr3t@127.0.0.1:1/m", "http://jane:s3cr3t s3cr3t@127.0.0.1:1/m",
        "http://127.0.0.1:1/a b?key=s3cr3t", "HTTP://jane:s3cr3t@127.0.0.1:1/m",
        "s3://key:s3cr3t/s3cr3t@bucket/m", "hf://jane:s3cr3t@owner/name",
        "file://jane:s3cr3t@host/m",
    ])
    func `a failure never quotes the credentials of a URL`(_ uri: String) async throws {
        let volume = ModelVolume(uri: uri)
        let text = try await fetch(volume) + volume.shortURI
        #expect(text.hasPrefix("failed") && !text.contains("s3cr3t"), "\(text)")
    }

    @Test(arguments: ["http://jane:s3cr3t@127.0.0.1:1", "http://jane:s3cr3t/x@127.0.0.1:1"])
    func `a failure never quotes the credentials of an endpoint`(_ endpoint: String) async throws {
        for (uri, key) in [("hf://a/b", "HF_ENDPOINT"), ("s3://bucket/m", "AWS_ENDPOINT_URL")] {
            let text = try await fetch(ModelVolume(uri: uri), secret: [key: endpoint])
            #expect(text.hasPrefix("failed") && !text.contains("s3cr3t"), "\(text)")
        }
    }

    @Test func `a URI cannot name the cache key of another namespace's model`() {
        var theirs = ModelVolume(uri: "file:///private")
        (theirs.namespace, theirs.version) = ("admin", "m:1")
        #expect(ModelVolume(uri: theirs.cacheKey).cacheKey != theirs.cacheKey)
    }

    @Test func `versions at one URI are kept apart, and messages hide credentials`() {
        var (one, two) = (
            ModelVolume(uri: "https://u:p@h/m?key=s"), ModelVolume(uri: "https://u:p@h/m?key=s")
        )
        #expect(one.cacheKey == one.uri && one.shortURI == "https://h/m?...")
        (one.version, two.version) = ("m:1", "m:2")
        #expect(one.cacheKey != two.cacheKey)
    }
}
