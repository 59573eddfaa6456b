internal import CCredentials
internal import EtcdAPI
internal import FoundationEssentials
internal import HostSystem
internal import JSONModel
internal import Primitives
internal import StoreModel

/// Signs and verifies the JSON web tokens of `--auth-token jwt,…`, with etcd's claims.
///
/// SAFETY: `@unchecked Sendable` because the key is only read after `init`, which OpenSSL allows
/// from several threads; it is freed in `deinit`. Buffers are lent for single calls.
@safe
final class TokenSigner: @unchecked Sendable {
    /// The key type of each family of methods.
    private static let keyTypes: [String: String] = [
        "HS": "HMAC", "RS": "RSA", "PS": "RSA", "ES": "EC", "Ed": "ED25519",
    ]

    private let method: String
    private let ttlSeconds: Int64
    private let key: OpaquePointer
    /// False if only a public key was given.
    let canSign: Bool

    /// Nil for simple tokens.
    /// - Throws: what is wrong with the options or the keys.
    init?(option: String) throws(SettingsError) {
        let parts: [String] = GoValues.list(option)
        guard parts.first != "simple" else { return nil }
        var options: [String: String] = [:]
        for part in parts.dropFirst() {
            let pair: [String] = part.split(separator: "=", maxSplits: 1).map(String.init)
            guard pair.count == 2, ["pub-key", "priv-key", "sign-method", "ttl"].contains(pair[0]),
                options.updateValue(pair[1], forKey: pair[0]) == nil
            else { throw Self.problem("expected pub-key, priv-key, sign-method or ttl, each once") }
        }
        guard parts.first == "jwt" else { throw Self.problem("expected simple or jwt") }
        let name: String = options["sign-method"] ?? ""
        guard let type = Self.keyTypes[String(name.prefix(2))],
            type == "ED25519" ? name == "EdDSA" : ["256", "384", "512"].contains(name.dropFirst(2))
        else { throw Self.problem("expected a sign-method such as RS256, ES256, HS256 or EdDSA") }
        guard let nanoseconds = GoValues.nanoseconds(options["ttl"] ?? "5m") else {
            throw Self.problem("expected a ttl such as 10m")
        }
        method = name
        ttlSeconds = nanoseconds == 0 ? 300 : max(1, nanoseconds / 1_000_000_000)
        canSign = options["priv-key"] != nil
        unsafe key = try Self.key(type, options["priv-key"], options["pub-key"])
    }

    deinit {
        unsafe EVP_PKEY_free(key)
    }

    private static func problem(_ text: String) -> SettingsError {
        .contradiction("--auth-token: \(text)")
    }

    private static func key(
        _ type: String, _ privatePath: String?, _ publicPath: String?
    ) throws(SettingsError) -> OpaquePointer {
        guard let path = privatePath ?? (type == "HMAC" ? nil : publicPath) else {
            throw problem("priv-key is missing")
        }
        let key: OpaquePointer = try unsafe read(path, type, isPrivate: privatePath != nil)
        guard type != "HMAC", privatePath != nil, let publicPath else { return unsafe key }
        let other: OpaquePointer = try unsafe read(publicPath, type, isPrivate: false)
        defer { unsafe EVP_PKEY_free(other) }
        guard unsafe EVP_PKEY_eq(key, other) == 1 else {
            throw problem("public and private keys don't match")
        }
        return unsafe key
    }

    private static func read(
        _ path: String, _ type: String, isPrivate: Bool
    ) throws(SettingsError) -> OpaquePointer {
        guard CryptoLibrary.isReady, let data = FileManager.default.contents(atPath: path),
            !data.isEmpty
        else { throw problem("\(path) is empty or cannot be read") }
        let text: Bytes = Bytes(data)
        let key: OpaquePointer? =
            unsafe type == "HMAC"
            ? EVP_PKEY_new_raw_private_key(EVP_PKEY_HMAC, nil, text, text.count)
            : keelson_jwt_read_key(text, Int32(clamping: text.count), isPrivate ? 1 : 0)
        guard let found = unsafe key, unsafe EVP_PKEY_is_a(found, type) == 1 else {
            throw problem("\(path) holds no unencrypted \(type) key in PEM form")
        }
        return unsafe found
    }

    private var digest: String { method == "EdDSA" ? "" : "SHA" + method.dropFirst(2) }
    private var isPSS: Int32 { method.hasPrefix("PS") ? 1 : 0 }

    /// A token for a user; nil if it cannot be signed.
    func sign(user: Bytes, revision: UInt64) -> String? {
        var claims: JSONWriter = JSONWriter()
        claims.write(raw: "{\"exp\":\(HostClock.unixSeconds + ttlSeconds),")
        claims.write(raw: "\"revision\":\(revision),\"username\":")
        claims.write(string: user)
        claims.write(raw: "}")
        let signed: String =
            Self.encode(Bytes("{\"alg\":\"\(method)\",\"typ\":\"JWT\"}".utf8)) + "."
            + Self.encode(claims.bytes)
        let signature: Bytes = signature(of: Bytes(signed.utf8))
        return signature.isEmpty ? nil : signed + "." + Self.encode(signature)
    }

    /// What a token says, expired or not; nil unless it is signed with this key and method.
    func verify(_ token: Substring) -> (caller: Caller, expiry: Int64)? {
        let parts: [Substring] = token.split(separator: ".", omittingEmptySubsequences: false)
        let decoded: [Bytes] = parts.compactMap { LenientBase64.decode(Bytes($0.utf8)) }
        guard parts.count == 3, decoded.count == 3,
            isSigned(Bytes((parts[0] + "." + parts[1]).utf8), decoded[2]),
            // What is no JSON is no token.
            let header = try? JSON(parsing: decoded[0]),
            let claims = try? JSON(parsing: decoded[1]),
            header["alg"] == .string(method),
            case .string(let user)? = claims["username"], !user.isEmpty,
            case .integer(let revision)? = claims["revision"], revision > 0
        else { return nil }
        let caller: Caller = .user(Bytes(user.utf8), revision: UInt64(revision))
        guard let expiry = claims["exp"] else { return (caller, .max) }
        guard let seconds = expiry.numberValue, seconds > 0 else { return nil }
        return (caller, Int64(min(seconds, 1e18)))
    }

    private func signature(of text: Bytes) -> Bytes {
        var signature: Bytes = Bytes(repeating: 0, count: 2_048)
        let count: Int = unsafe keelson_jwt_sign(
            key, digest, isPSS, text, text.count, &signature, 2_048)
        return Bytes(signature.prefix(count))
    }

    private func isSigned(_ text: Bytes, _ given: Bytes) -> Bool {
        guard method.hasPrefix("HS") else {
            return unsafe keelson_jwt_verify(
                key, digest, isPSS, text, text.count, given, given.count) == 1
        }
        let expected: Bytes = signature(of: text)
        guard !expected.isEmpty, expected.count == given.count else { return false }
        return unsafe CRYPTO_memcmp(expected, given, given.count) == 0
    }

    /// base64url without padding.
    static func encode(_ bytes: Bytes) -> String {
        String(
            Base64.encode(bytes).filter { $0 != "=" }.map { $0 == "+" ? "-" : $0 == "/" ? "_" : $0 }
        )
    }
}
