/// A node's public WireGuard key, in base64.
package struct WireGuardKey: Hashable, Sendable {
    /// Where a node publishes it.
    package static let annotation: String = "keelson.dev/wireguard-key"

    package let text: String

    /// Nil for all that `wg` would refuse, so that no node can break the configuration of the others.
    package init?(_ text: String) {
        let bytes = Array(text.utf8)
        let alphabet: String = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/"
        guard bytes.count == 44, bytes.prefix(42).allSatisfy(alphabet.utf8.contains),
            "AEIMQUYcgkosw048".utf8.contains(bytes[42]), bytes[43] == UInt8(ascii: "=")
        else { return nil }
        self.text = text
    }
}
