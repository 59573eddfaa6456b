internal import CCrypto
internal import Primitives

// SAFETY: libcrypto gets arrays together with their sizes and keeps no pointer.

/// The `Content-MD5` of a body, which buckets with Object Lock require of every upload. Nil where
/// the system's policy forbids MD5.
func contentMD5(_ body: Bytes) -> String? {
    var digest: Bytes = Bytes(repeating: 0, count: 16)
    guard CryptoLibrary.isReady,
        unsafe EVP_Digest(body, body.count, &digest, nil, EVP_md5(), nil) == 1
    else { return nil }
    return Base64.encode(digest)
}
