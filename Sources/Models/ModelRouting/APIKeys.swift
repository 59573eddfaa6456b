package import JSONModel
internal import Primitives

/// An API key as gateways know it: by its digest alone.
package struct APIKey: Equatable, Sendable {
    package static let secretType: String = "models.keelson.dev/api-key"
    /// The digest can be read with the Service, so a key must be too long to guess.
    package static let bytesMin: Int = 20

    /// The name of its Secret.
    package var name: String
    package var requestsPerMinute: Int?
    package var tokensPerMinute: Int?
    fileprivate var digest: [UInt8]

    package init(name: String, key: [UInt8]) {
        (self.name, digest) = (name, Digest.sha256(key))
    }

    fileprivate init(_ json: JSON) {
        name = json["name"].stringValue ?? ""
        digest = Base64.decode(json["sha256"].stringValue ?? "") ?? []
        requestsPerMinute = json["requests"].integerValue.map { Int($0) }
        tokensPerMinute = json["tokens"].integerValue.map { Int($0) }
    }

    package var json: JSON {
        var json: JSON = ["name": .string(name), "sha256": .string(Base64.encode(digest))]
        json["requests"] = requestsPerMinute.map(JSON.init(count:))
        json["tokens"] = tokensPerMinute.map(JSON.init(count:))
        return json
    }

    package func isSame(as other: APIKey) -> Bool { digest == other.digest }
}

/// The keys that may use one model.
package struct APIKeys: Equatable, Sendable {
    /// What a client has presented.
    package struct Credential: Sendable {
        fileprivate let words: SIMD4<UInt64>

        package init(_ text: String) { self.init(bytes: Array(text.utf8)) }

        package init(bytes: [UInt8]) { words = APIKeys.words(of: Digest.sha256(bytes)) }
    }

    private let keys: [APIKey]
    private let digests: [SIMD4<UInt64>]

    package init(_ json: JSON) {
        keys = (json.arrayValue ?? []).map(APIKey.init).filter { $0.digest.count == 32 }
        digests = keys.map { Self.words(of: $0.digest) }
    }

    package var names: [String] { keys.map(\.name) }

    /// Compares all bits of all digests, so that its time tells nothing about them.
    package func key(for credential: Credential?) -> APIKey? {
        guard let words = credential?.words else { return nil }
        var found: Int = 0
        for (index, digest) in digests.enumerated() {
            let lanes: SIMD4<UInt64> = digest ^ words
            let difference: UInt64 = lanes.x | lanes.y | lanes.z | lanes.w
            let isEqual: Int = Int(((difference | (0 &- difference)) >> 63) ^ 1)
            found = max(found, isEqual * (index + 1))
        }
        return found > 0 ? keys[found - 1] : nil
    }

    private static func words(of digest: [UInt8]) -> SIMD4<UInt64> {
        var words: SIMD4<UInt64> = .zero
        for (index, byte) in digest.enumerated() {
            words[index / 8] = words[index / 8] << 8 | UInt64(byte)
        }
        return words
    }
}
