internal import Primitives

package struct JoinError: Error, CustomStringConvertible {
    package let description: String

    package init(_ description: String) { self.description = description }
}

/// `K1.CAHASH.ID.SECRET`. The hash lets a new machine verify the cluster before it sends the rest.
package struct JoinToken: Sendable, Equatable {
    package static let header: String = "keelson-join-token"
    /// Carries a secret of the agent's own, by which it may claim its node name again.
    package static let nodeSecretHeader: String = "keelson-node-secret"

    /// SHA-256 of the CA's PEM text.
    package let authorityHash: String
    package let id: String
    package let secret: String

    /// A new token for the cluster with this CA certificate.
    package init(authority: String) {
        authorityHash = Self.hash(authority)
        id = Self.randomHex(8)
        secret = Self.randomHex(32)
    }

    package init(_ text: String) throws(JoinError) {
        let parts: [String] = text.split(separator: ".", omittingEmptySubsequences: false)
            .map(String.init)
        guard parts.map(\.utf8.count) == [2, 64, 8, 32], parts[0] == "K1",
            parts.dropFirst().joined().utf8.allSatisfy("0123456789abcdef".utf8.contains)
        else {
            throw JoinError(
                "the join token is malformed: expected K1.CAHASH.ID.SECRET, as printed by: "
                    + "keelson token create")
        }
        (authorityHash, id, secret) = (parts[1], parts[2], parts[3])
    }

    package var text: String { "K1.\(authorityHash).\(id).\(secret)" }

    package static func hash(_ text: String) -> String {
        var digest: Digest = Digest()
        digest.update(Bytes(text.utf8))
        return digest.text
    }

    package static func randomHex(_ digits: Int) -> String {
        (0..<digits).map { _ in String(Int.random(in: 0..<16), radix: 16) }.joined()
    }
}
