internal import CCrypto
internal import HostSystem
package import Primitives
internal import ResourceModel
internal import VolumeProtocol

/// The two files of an empty restic repository.
///
/// `restic init` takes two seconds to tune scrypt so that each later run spends half a second on the password, and has no
/// option against that. A repository's password has 264 random bits, so stretching it adds nothing.
///
/// SAFETY: each buffer is passed with its length, and lives for the duration of the call.
package enum NewRepository {
    private static let cost: UInt64 = 1_024
    private static let blockSize: UInt64 = 8
    /// That of the polynomial with which restic cuts files into chunks.
    private static let degree: Int = 53

    /// In the order of writing. The config comes last, since it marks the repository as complete.
    static func files(password: String) throws -> [(name: String, content: Bytes)] {
        // Each holds a key for AES-256, one for AES-128, and Poly1305's multiplier.
        let master: Bytes = random(64)
        let salt: Bytes = random(64)
        let user: Bytes = try keys(of: password, salt: salt)
        let secret: JSON = [
            "encrypt": .string(Base64.encode(master[..<32])),
            "mac": [
                "k": .string(Base64.encode(master[32..<48])),
                "r": .string(Base64.encode(master[48...])),
            ],
        ]
        let key: JSON = [
            "created": .string(Timestamp.text(seconds: HostClock.unixSeconds)),
            "username": "keelson", "hostname": "keelson",
            "kdf": "scrypt", "N": .integer(Int64(cost)), "r": .integer(Int64(blockSize)), "p": 1,
            "salt": .string(Base64.encode(salt)),
            "data": .string(Base64.encode(try sealed(secret.encoded, with: user))),
        ]
        var polynomial: UInt64 = 0
        repeat {
            polynomial = UInt64.random(in: 0..<1 << degree) | 1 << degree | 1
        } while !isIrreducible(polynomial)
        let config: JSON = [
            "version": 2, "id": .string(name(of: random(32))),
            "chunker_polynomial": .string(String(polynomial, radix: 16)),
        ]
        return [
            ("keys/" + name(of: key.encoded), key.encoded),
            ("config", try sealed(config.encoded, with: master)),
        ]
    }

    /// Whether restic would open a repository with these files. It takes the first key that fits the password, so each
    /// that fits must be the config's. A key with other parameters than `files` writes is not tried, and counts as right.
    package static func opens(keys files: [Bytes], config: Bytes, password: String) throws -> Bool {
        var fitting: [Bool] = []
        for key in files.compactMap({ try? JSON(parsing: $0) }) {
            guard key["N"].integerValue == Int64(cost), key["r"].integerValue == Int64(blockSize),
                key["p"].integerValue == 1
            else { return true }
            let user: Bytes = try keys(of: password, salt: decoded(key["salt"]))
            guard let text = try unsealed(decoded(key["data"]), with: user) else { continue }
            let secret: JSON? = try? JSON(parsing: text)
            let master: Bytes = [secret["encrypt"], secret["mac"]["k"], secret["mac"]["r"]].flatMap(
                decoded)
            fitting.append(try master.count == 64 && unsealed(config, with: master) != nil)
        }
        return !fitting.isEmpty && !fitting.contains(false)
    }

    /// Over GF(2), with a bit for each coefficient. Since the degree is prime, it is enough that the polynomial has no
    /// root and divides x^(2^degree) - x.
    static func isIrreducible(_ polynomial: UInt64) -> Bool {
        var power: UInt64 = 0b10
        for _ in 0..<degree {
            var square: UInt64 = 0
            for bit in (0..<degree).reversed() {
                square <<= 1
                if square >> degree == 1 { square ^= polynomial }
                if power >> bit & 1 == 1 { square ^= power }
            }
            power = square
        }
        return power == 0b10 && polynomial & 1 == 1 && !polynomial.nonzeroBitCount.isMultiple(of: 2)
    }

    private static func keys(of password: String, salt: Bytes) throws -> Bytes {
        var keys = Bytes(repeating: 0, count: 64)
        try check(
            unsafe EVP_PBE_scrypt(
                password, password.utf8.count, salt, salt.count, cost, blockSize, 1, 0, &keys, 64)
                == 1)
        return keys
    }

    private static func decoded(_ text: JSON?) -> Bytes {
        text.stringValue.flatMap(Base64.decode) ?? []
    }

    /// Nil if it was not sealed with these keys.
    private static func unsealed(_ file: Bytes, with keys: Bytes) throws -> Bytes? {
        guard file.count > 32 else { return nil }
        let nonce = Bytes(file[..<16])
        let plain: Bytes = try encrypted(
            Bytes(file.dropFirst(16).dropLast(16)), key: Bytes(keys[..<32]), nonce: nonce)
        return try sealed(plain, with: keys, nonce: nonce) == file ? plain : nil
    }

    /// The nonce, the text under AES-256 in counter mode, and its Poly1305-AES.
    private static func sealed(_ plain: Bytes, with keys: Bytes, nonce: Bytes = random(16)) throws
        -> Bytes
    {
        let text: Bytes = try encrypted(plain, key: Bytes(keys[..<32]), nonce: nonce)
        var tag = Bytes(repeating: 0, count: 16)
        let key: Bytes =
            try Bytes(keys[48...]) + encrypted(tag, key: Bytes(keys[32..<48]), nonce: nonce)
        try check(
            unsafe EVP_Q_mac(
                nil, "POLY1305", nil, nil, nil, key, key.count, text, text.count, &tag, 16, nil)
                != nil)
        return nonce + text + tag
    }

    private static func encrypted(_ text: Bytes, key: Bytes, nonce: Bytes) throws -> Bytes {
        let context: OpaquePointer? = unsafe EVP_CIPHER_CTX_new()
        defer { unsafe EVP_CIPHER_CTX_free(context) }
        var output = Bytes(repeating: 0, count: text.count)
        var count: Int32 = 0
        try check(
            unsafe context != nil
                && EVP_EncryptInit_ex(
                    context, key.count == 32 ? EVP_aes_256_ctr() : EVP_aes_128_ctr(), nil, key,
                    nonce) == 1
                && EVP_EncryptUpdate(context, &output, &count, text, Int32(text.count)) == 1)
        return output
    }

    private static func name(of content: Bytes) -> String {
        var digest = Digest()
        digest.update(content)
        return String(digest.text.suffix(64))
    }

    private static func random(_ count: Int) -> Bytes {
        (0..<count).map { _ in UInt8.random(in: 0...255) }
    }

    private static func check(_ isDone: Bool) throws {
        guard isDone else {
            throw VolumeError("OpenSSL cannot encrypt the key of a new repository")
        }
    }
}
