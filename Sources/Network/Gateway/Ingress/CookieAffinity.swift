internal import GatewayModel

/// Keeps a client at one replica for as long as that is ready. Every node reads the cookie alike.
struct CookieAffinity {
    private let name: String
    private let attributes: [String]
    private let presented: Substring?

    init?(_ options: IngressOptions, of request: MessageHead, usesTLS: Bool) {
        guard let name = options.cookieName else { return nil }
        self.name = name
        let given: [String] = options.cookieAttributes ?? []
        attributes = given + (usesTLS && !given.contains("Secure") ? ["Secure"] : [])
        presented = request.allFields.filter { $0.name == "cookie" }
            .flatMap { $0.text.split { $0 == ";" || $0 == " " } }
            .first { $0.hasPrefix(name + "=") }?.dropFirst(name.count + 1)
    }

    func replica(among replicas: [Replica]) -> String? {
        presented.flatMap { value in
            replicas.first { Self.value(for: $0.address) == value }?.address
        }
    }

    /// Nil if the client has that replica's cookie already.
    func cookie(for address: String) -> HeaderField? {
        let value: String = Self.value(for: address)
        guard presented != value[...] else { return nil }
        return HeaderField(
            "set-cookie", (["\(name)=\(value)"] + attributes).joined(separator: "; "))
    }

    /// FNV-1a.
    private static func value(for address: String) -> String {
        let hash: UInt64 = address.utf8.reduce(0xCBF2_9CE4_8422_2325) {
            ($0 ^ UInt64($1)) &* 0x100_0000_01B3
        }
        return String(hash, radix: 16)
    }
}
