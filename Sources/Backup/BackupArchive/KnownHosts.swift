internal import CCrypto
internal import Primitives

/// Reads OpenSSH's known_hosts. A server has several host keys, and rclone fails unless it is told
/// to ask for one that the file has.
enum KnownHosts {
    /// The algorithms of the keys that name this server exactly; empty if there are none.
    static func algorithms(for host: Substring, port: UInt16, in text: String) -> [String] {
        let name: String = port == 22 ? String(host) : "[\(host)]:\(port)"
        return text.split(whereSeparator: \.isNewline).flatMap { line -> [String] in
            let fields: [Substring] = line.split(whereSeparator: \.isWhitespace)
            guard fields.count >= 3, !fields[0].hasPrefix("#"),
                fields[0].split(separator: ",").contains(where: {
                    $0 == name || isHash($0, of: name)
                })
            else { return [] }
            return (fields[1] == "ssh-rsa" ? ["rsa-sha2-512", "rsa-sha2-256"] : []) + [
                String(fields[1])
            ]
        }
    }

    /// A hashed name is `|1|SALT|HASH`, with HMAC-SHA1.
    ///
    /// SAFETY: each buffer is passed with its length, and OpenSSL keeps none.
    private static func isHash(_ entry: Substring, of name: String) -> Bool {
        let parts: [String] = entry.split(separator: "|").map(String.init)
        guard parts.count == 3, parts[0] == "1", let salt = Base64.decode(parts[1]) else {
            return false
        }
        let message = Bytes(name.utf8)
        let size: Int = 20
        var hash = Bytes(repeating: 0, count: size)
        let isComputed: Bool =
            unsafe EVP_Q_mac(
                nil, "HMAC", nil, "SHA1", nil, salt, salt.count, message, message.count, &hash,
                size, nil) != nil
        return isComputed && hash == Base64.decode(parts[2])
    }
}
