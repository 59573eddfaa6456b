package import Primitives

/// RFC 2104.
package enum HMAC {
    package static func sha256(key: Bytes, _ message: Bytes) -> Bytes {
        let blockBytes: Int = 64
        var block: Bytes = key.count > blockBytes ? Digest.sha256(key) : key
        block += Bytes(repeating: 0, count: blockBytes - block.count)
        let inner: Bytes = Digest.sha256(block.map { $0 ^ 0x36 } + message)
        return Digest.sha256(block.map { $0 ^ 0x5C } + inner)
    }
}
