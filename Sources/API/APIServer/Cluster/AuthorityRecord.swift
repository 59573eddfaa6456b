internal import Certificates
internal import Primitives
internal import ResourceModel

/// The cluster CA and those that it has replaced: `/keelson/ca` (docs/internals/formats/registry.md).
struct AuthorityRecord: Sendable {
    static let key: Bytes = Bytes("/keelson/ca".utf8)
    private static let retiredMax: Int = 4

    let authority: CertificateAuthority
    /// The earlier CAs' certificates, the latest first.
    private(set) var retired: [String] = []
    /// Each CA as its predecessor has signed it. Servers send these with their certificates, so a
    /// client that knows only an earlier CA, as a running pod may, still trusts them.
    private(set) var chain: [String] = []
    /// Whether client certificates of the latest retired CA are still accepted.
    var isRotating: Bool = false

    init(_ authority: CertificateAuthority) { self.authority = authority }

    init(stored value: Bytes) throws {
        guard let json = try? JSON(parsing: value), let pem = json["certificate"].stringValue,
            let key = json["key"].stringValue
        else { throw CertificateError.unusable("/keelson/ca in the store is damaged") }
        authority = try CertificateAuthority(
            CertificateAuthority.Identity(certificate: pem, key: key))
        retired = (json["retired"].arrayValue ?? []).compactMap(\.stringValue)
        chain = (json["chain"].arrayValue ?? []).compactMap(\.stringValue)
        isRotating = json["isRotating"] == true
    }

    var encoded: Bytes {
        var json: JSON = [
            "certificate": .string(authority.identity.certificate),
            "key": .string(authority.identity.key),
        ]
        guard !retired.isEmpty else { return json.encoded }
        json["retired"] = .array(retired.map(JSON.string))
        json["chain"] = .array(chain.map(JSON.string))
        json["isRotating"] = .bool(isRotating)
        return json.encoded
    }

    /// The CAs of client certificates, in PEM.
    var trusted: String {
        ([authority.identity.certificate] + retired.prefix(isRotating ? 1 : 0)).joined(
            separator: "\n")
    }

    /// With a new CA.
    func rotated(now: Int64) throws(CertificateError) -> AuthorityRecord {
        guard authority.mayCrossSign else {
            throw .unusable("its certificate limits the path length, so it cannot sign a successor")
        }
        var next: AuthorityRecord = AuthorityRecord(
            try CertificateAuthority(commonName: "keelson-ca-\(now)", now: now))
        let link: String = try authority.crossSign(
            next.authority, serial: CertificateAuthority.randomSerial,
            validity: CertificateAuthority.validity(
                seconds: CertificateAuthority.authoritySeconds, now: now))
        next.retired = [authority.identity.certificate] + retired.prefix(Self.retiredMax - 1)
        next.chain = [link] + chain.prefix(Self.retiredMax - 1)
        next.isRotating = true
        return next
    }
}
