internal import CCredentials
internal import Primitives
internal import Wire

/// bcrypt, in the form that etcd stores. Slow on purpose: never call it on the event loop.
///
/// SAFETY: the C function reads two terminated strings and writes 60 bytes.
enum PasswordHash {
    private static let passwordBytesMax: Int = 72

    /// - Throws: why the password cannot be used.
    static func make(_ password: Bytes, cost: Int) throws(GRPCStatus) -> Bytes {
        guard password.count <= passwordBytesMax else {
            throw GRPCStatus(.unknown, "bcrypt: password length exceeds 72 bytes")
        }
        guard let hash = try hash(password, setting: [], cost: cost) else {
            throw GRPCStatus(.invalidArgument, "keelson: a password cannot contain a NUL byte")
        }
        return hash
    }

    /// Whether a password has this hash. As in older etcd, its first 72 bytes count.
    static func matches(_ password: Bytes, _ stored: Bytes) throws(GRPCStatus) -> Bool {
        guard stored.count == 60, stored.starts(with: "$2".utf8),
            let found = try hash(Bytes(password.prefix(passwordBytesMax)), setting: stored, cost: 0)
        else { return false }
        return unsafe CRYPTO_memcmp(found, stored, 60) == 0
    }

    private static func hash(_ password: Bytes, setting: Bytes, cost: Int) throws(GRPCStatus)
        -> Bytes?
    {
        guard !password.contains(0) else { return nil }
        var hash: Bytes = Bytes(repeating: 0, count: 60)
        let code: Int32 = unsafe keelson_bcrypt(
            password.map { CChar(truncatingIfNeeded: $0) } + [0],
            setting.map { CChar(truncatingIfNeeded: $0) } + [0], UInt(cost), &hash)
        guard code >= 0 else {
            throw GRPCStatus(.internal, "keelson: passwords need libcrypt.so.1 of libxcrypt")
        }
        return code == 1 ? hash : nil
    }
}
