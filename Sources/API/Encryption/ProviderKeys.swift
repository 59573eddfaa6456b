internal import CCrypto
internal import Manifests
package import Primitives
internal import ResourceModel

/// The keys of any `EncryptionConfiguration` of kube-apiserver, for reading its backups.
///
/// SAFETY: each buffer is sized for what libcrypto reads or writes, and lent for one call.
package struct ProviderKeys: Sendable {
    private var keys: [(header: Bytes, provider: String, secret: Bytes)] = []

    /// Opens nothing.
    package init() {}

    package init(parsing text: Bytes) throws(EncryptionError) {
        // The parser's message may quote a key.
        guard let file = (try? Manifest.documents(in: text))?.first?.value,
            file["kind"] == "EncryptionConfiguration"
        else { throw EncryptionError("expected an EncryptionConfiguration in YAML or JSON") }
        let providers: [JSON] = (file["resources"].arrayValue ?? []).flatMap {
            $0["providers"].arrayValue ?? []
        }
        for provider in ["aescbc", "aesgcm", "secretbox"] {
            for key in providers.flatMap({ $0[provider]["keys"].arrayValue ?? [] }) {
                let name: String = key["name"].stringValue ?? ""
                guard let secret = key["secret"].stringValue.flatMap(Base64.decode),
                    provider == "secretbox"
                        ? secret.count == 32 : AESGCM.keySizes.contains(secret.count)
                else {
                    throw EncryptionError(
                        "the secret of key \(name.debugDescription) is no \(provider) key in base64"
                    )
                }
                keys.append((Bytes("k8s:enc:\(provider):v1:\(name):".utf8), provider, secret))
            }
        }
    }

    /// Nil if the value is in clear, or no key opens it.
    package func plain(_ value: Bytes, at key: Bytes) -> Bytes? {
        for (header, provider, secret) in keys where value.starts(with: header) {
            let sealed: ArraySlice<UInt8> = value.dropFirst(header.count)
            let opened: Bytes? =
                switch provider {
                case "aesgcm": AESGCM.open(sealed, key: secret, context: key)
                case "aescbc": Self.openCBC(sealed, key: secret)
                default: Self.openSecretbox(sealed, key: secret)
                }
            if let opened { return opened }
        }
        return nil
    }

    /// `IV | ciphertext`. Nothing authenticates it, so the result has to look like an object.
    private static func openCBC(_ sealed: ArraySlice<UInt8>, key: Bytes) -> Bytes? {
        guard sealed.count >= 32, CryptoLibrary.isReady, let state = unsafe EVP_CIPHER_CTX_new()
        else { return nil }
        defer { unsafe EVP_CIPHER_CTX_free(state) }
        let cipher: OpaquePointer? =
            unsafe key.count == 16
            ? EVP_aes_128_cbc() : key.count == 24 ? EVP_aes_192_cbc() : EVP_aes_256_cbc()
        let input: Bytes = Bytes(sealed.dropFirst(16))
        var (output, last): (Bytes, Bytes) = (
            Bytes(repeating: 0, count: input.count + 16), Bytes(repeating: 0, count: 16)
        )
        var (count, lastCount): (Int32, Int32) = (0, 0)
        guard unsafe EVP_DecryptInit_ex(state, cipher, nil, key, Bytes(sealed.prefix(16))) == 1,
            unsafe EVP_DecryptUpdate(state, &output, &count, input, Int32(input.count)) == 1,
            unsafe EVP_DecryptFinal_ex(state, &last, &lastCount) == 1
        else { return nil }
        let plain: Bytes = Bytes(output.prefix(Int(count)) + last.prefix(Int(lastCount)))
        return plain.starts(with: "k8s\0".utf8) || plain.starts(with: "{\"".utf8) ? plain : nil
    }

    /// NaCl's `nonce (24 bytes) | tag (16 bytes) | ciphertext`. libcrypto has its Poly1305, but not
    /// its XSalsa20.
    private static func openSecretbox(_ sealed: ArraySlice<UInt8>, key: Bytes) -> Bytes? {
        guard sealed.count >= 40, CryptoLibrary.isReady else { return nil }
        let (nonce, body): ([UInt32], Bytes) = (
            words(sealed.prefix(24)), Bytes(sealed.dropFirst(40))
        )
        let derived: [UInt32] = salsa(words(key[...]), Array(nonce[..<4])).mixed
        let subkey: [UInt32] = [0, 5, 10, 15, 6, 7, 8, 9].map { derived[$0] }
        let stream: Bytes = (0...(body.count + 32) / 64).flatMap { block -> Bytes in
            let (start, mixed): ([UInt32], [UInt32]) = salsa(
                subkey, [nonce[4], nonce[5], UInt32(block), 0])
            return zip(start, mixed).flatMap { pair in
                (0..<4).map { UInt8(truncatingIfNeeded: (pair.0 &+ pair.1) >> (8 * $0)) }
            }
        }
        var tag: Bytes = Bytes(repeating: 0, count: 16)
        guard
            unsafe EVP_Q_mac(
                nil, "POLY1305", nil, nil, nil, stream, 32, body, body.count, &tag, 16, nil) != nil,
            tag.elementsEqual(sealed.dropFirst(24).prefix(16))
        else { return nil }
        return zip(body, stream.dropFirst(32)).map(^)
    }

    private static func words(_ bytes: ArraySlice<UInt8>) -> [UInt32] {
        stride(from: bytes.startIndex, to: bytes.endIndex, by: 4).map { start in
            bytes[start..<start + 4].reversed().reduce(0) { $0 << 8 | UInt32($1) }
        }
    }

    /// Salsa20's state before and after its twenty rounds.
    private static func salsa(_ key: [UInt32], _ input: [UInt32]) -> (
        start: [UInt32], mixed: [UInt32]
    ) {
        let constants: [UInt32] = words(Bytes("expand 32-byte k".utf8)[...])
        let parts: [ArraySlice<UInt32>] = [
            constants[0...0], key[..<4], constants[1...1], input[...], constants[2...2], key[4...],
            constants[3...3],
        ]
        let start: [UInt32] = Array(parts.joined())
        let quarters: [[Int]] = [
            [0, 4, 8, 12], [5, 9, 13, 1], [10, 14, 2, 6], [15, 3, 7, 11],
            [0, 1, 2, 3], [5, 6, 7, 4], [10, 11, 8, 9], [15, 12, 13, 14],
        ]
        let shifts: [UInt32] = [7, 9, 13, 18]
        var state: [UInt32] = start
        for _ in 0..<10 {
            for quarter in quarters {
                for (step, shift) in shifts.enumerated() {
                    let sum: UInt32 = state[quarter[step]] &+ state[quarter[(step + 3) % 4]]
                    state[quarter[(step + 1) % 4]] ^= sum << shift | sum >> (32 - shift)
                }
            }
        }
        return (start, state)
    }
}
