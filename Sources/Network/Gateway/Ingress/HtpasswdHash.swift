internal import CCredentials
internal import Primitives

/// Verifies the password hashes that htpasswd writes and nginx reads. Never call it on the event loop.
///
/// SAFETY: the C functions read terminated strings or the given number of bytes, and MD5 writes 16.
enum HtpasswdHash {
    static func matches(_ password: Bytes, _ hash: Bytes) -> Bool {
        func rest(after prefix: String) -> Bytes? {
            hash.starts(with: prefix.utf8) ? Bytes(hash.dropFirst(prefix.utf8.count)) : nil
        }
        guard !password.contains(0) else { return false }
        if let plain = rest(after: "{PLAIN}") { return areEqual(password, plain) }
        if let encoded = rest(after: "{SHA}") ?? rest(after: "{SSHA}") {
            let stored: Bytes = Base64.decode(String(decoding: encoded, as: UTF8.self)) ?? []
            return areEqual(Digest.sha1(password + stored.dropFirst(20)), Bytes(stored.prefix(20)))
        }
        if let salted = rest(after: "$apr1$") {
            let salt = Bytes(salted.prefix { $0 != UInt8(ascii: "$") }.prefix(8))
            return apr1(password, salt: salt).map { areEqual($0, Bytes(salted.suffix(22))) }
                ?? false
        }
        return unsafe keelson_crypt_matches(
            password.map { CChar(truncatingIfNeeded: $0) } + [0],
            hash.map { CChar(truncatingIfNeeded: $0) } + [0]) == 1
    }

    /// Compares digests, so that the time tells nothing about the stored value.
    private static func areEqual(_ first: Bytes, _ second: Bytes) -> Bool {
        unsafe CRYPTO_memcmp(Digest.sha256(first), Digest.sha256(second), 32) == 0
    }

    /// htpasswd's default: MD5-crypt under another prefix, which libxcrypt lacks. Nil where the system forbids MD5.
    private static func apr1(_ password: Bytes, salt: Bytes) -> Bytes? {
        guard let alternate = md5(password + salt + password) else { return nil }
        var input: Bytes = password + Bytes("$apr1$".utf8) + salt
        input += password.indices.map { alternate[$0 % 16] }
        for bit in 0..<Int.bitWidth - password.count.leadingZeroBitCount {
            input.append(password.count >> bit & 1 == 1 ? 0 : password[0])
        }
        for round in 0..<1_000 {
            guard let sum = md5(input) else { return nil }
            input = round % 2 == 1 ? password : sum
            if round % 3 != 0 { input += salt }
            if round % 7 != 0 { input += password }
            input += round % 2 == 1 ? sum : password
        }
        guard let sum = md5(input) else { return nil }
        let alphabet = Bytes(
            "./0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz".utf8)
        let order: [[Int]] = [
            [0, 6, 12], [1, 7, 13], [2, 8, 14], [3, 9, 15], [4, 10, 5], [11],
        ]
        return order.flatMap { (group: [Int]) -> Bytes in
            let number: Int = group.reduce(0) { $0 << 8 | Int(sum[$1]) }
            return (0...group.count).map { (digit: Int) in alphabet[(number >> (6 * digit)) & 63] }
        }
    }

    private static func md5(_ bytes: Bytes) -> Bytes? {
        var sum = Bytes(repeating: 0, count: 16)
        guard CryptoLibrary.isReady,
            unsafe EVP_Digest(bytes, bytes.count, &sum, nil, EVP_md5(), nil) == 1
        else { return nil }
        return sum
    }
}
