import ClusterRecords
import Primitives
import Testing

@testable import Encryption

@Suite struct EncryptionConfigurationTests {
    private static func key(_ name: String, _ fill: UInt8 = 1, count: Int = 32) -> String {
        "{name: \(name), secret: \(Base64.encode(Bytes(repeating: fill, count: count)))}"
    }

    private func parse(_ resources: String, _ providers: String) throws -> EncryptionConfiguration {
        let text = """
            apiVersion: apiserver.config.k8s.io/v1
            kind: EncryptionConfiguration
            resources: [{resources: [\(resources)], providers: [\(providers)]}]
            """
        return try EncryptionConfiguration(parsing: Bytes(text.utf8))
    }

    private let place = Bytes("/registry/core/secrets/a/b".utf8)
    private let value = Bytes("{\"password\":1}".utf8)

    @Test(arguments: [(2, "new"), (1, "old"), (0, nil), (nil, "new")] as [(Int?, String?)])
    func `a key is written with only if every server has it`(known: Int?, used: String?) throws {
        let own = try parse(
            "secrets", "{aesgcm: {keys: [\(Self.key("new", 2)), \(Self.key("old"))]}}")
        var other = ServerRecord(url: "https://b")
        other.encryptionKeys = known.map { Array(own.keyIDs.suffix($0)) }
        #expect(ServerRecord(json: other.json) == other)
        #expect(own.agree(with: [other]) == (used == "new"))
        let stored = own.stored(value, at: place)
        #expect(stored.starts(with: used.map { Bytes("k8s:enc:aesgcm:v1:\($0):".utf8) } ?? value))
        #expect(own.isCurrent(stored, at: place))
        #expect(own.agree(with: []) && own.isCurrent(stored, at: place) == (used == "new"))
    }

    @Test(arguments: [16, 24, 32])
    func `a value comes back, and no altered one does`(size: Int) throws {
        let rules = try parse("secrets", "{aesgcm: {keys: [\(Self.key("k1", count: size))]}}")
        let stored = rules.stored(value, at: place)
        #expect(stored.starts(with: "k8s:enc:aesgcm:v1:k1:".utf8))
        #expect(stored != rules.stored(value, at: place))
        #expect(try rules.plain(stored, at: place) == value)
        #expect(try rules.plain(rules.stored([], at: place), at: place) == [])
        #expect(throws: EncryptionError.self) { try rules.plain(stored, at: place + [1]) }
        for index in EncryptionConfiguration.mark.count..<stored.count {
            var altered = stored
            altered[index] ^= 1
            #expect(throws: EncryptionError.self) { try rules.plain(altered, at: place) }
            #expect(throws: EncryptionError.self) {
                try rules.plain(Bytes(stored[..<index]), at: place)
            }
        }
    }

    @Test(arguments: [
        ("secrets", "/registry/core/secrets/a/b", true), ("secrets", "/keelson/token-key", true),
        ("secrets", "/registry/core/configmaps/a/b", false), ("secrets", "/keelson/ca", true),
        ("configmaps", "/keelson/ca", false), ("'*.'", "/registry/core/pods/a/b", true),
        ("'*.'", "/registry/apps/deployments/a/b", false), ("'*.*'", "/keelson/network", false),
        ("'*.apps'", "/registry/apps/deployments/a/b", true), ("'*.*'", "/registry/x/y/z", true),
        ("boats.sea.example", "/registry/sea.example/boats/a", true),
    ])
    func `resources choose keys`(resource: String, key: String, isEncrypted: Bool) throws {
        let rules = try parse(resource, "{aesgcm: {keys: [\(Self.key("k1"))]}}")
        #expect((rules.stored(value, at: Bytes(key.utf8)) != value) == isEncrypted)
    }

    @Test(arguments: [
        ("secrets", "{aescbc: {}}", "unsupported provider \"aescbc\""),
        ("secrets", "{aesgcm: {keys: [\(key("a", count: 20))]}}", "16, 24 or 32"),
        ("secrets", "{aesgcm: {keys: []}}", "at least one"), ("secrets", "", "at least one"),
        ("secrets", "{aesgcm: {key: []}}", "unknown field \"key\""),
        ("Secrets", "{identity: {}}", "lower case"), ("'secrets.*'", "{identity: {}}", "is not"),
    ])
    func `a wrong file is refused`(resource: String, providers: String, reason: String) {
        let error = #expect(throws: EncryptionError.self) { try parse(resource, providers) }
        #expect(error?.description.contains(reason) == true, "\(String(describing: error))")
    }
}
