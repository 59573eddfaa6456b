internal import Certificates
internal import ClusterRecords
internal import Messages
internal import Primitives
internal import ResourceModel

/// The cluster CA and those that it has replaced: `/keelson/ca` (docs/internals/formats/registry.md).
struct AuthorityRecord: Sendable {
    static let key: Bytes = Bytes(RecordKey.authority.utf8)
    private static let retiredMax: Int = 4

    let authority: CertificateAuthority
    /// The earlier CAs' certificates, the latest first.
    private(set) var retired: [String] = []
    /// Each CA as its predecessor has signed it. Servers send these with their certificates, so a
    /// client that knows only an earlier CA, as a running pod may, still trusts them.
    private(set) var chain: [String] = []
    /// Whether client certificates of the latest retired CA are still accepted.
    var isRotating: Bool = false
    /// After a rotation, the CA of the store's members: its `certificate` and `key`, and the
    /// `previous` certificate with the `link` in which that has signed it.
    private(set) var members: JSON?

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
        members = json["members"]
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
        json["members"] = members
        return json.encoded
    }

    /// The CAs of client certificates, in PEM.
    var trusted: String {
        ([authority.identity.certificate] + retired.prefix(isRotating ? 1 : 0)).joined(
            separator: "\n")
    }

    /// What the members' CA files are to hold. During a rotation the certificate is followed by those
    /// with which a member and one that still has the previous CA accept each other.
    var memberAuthority: CertificateAuthority.Identity? {
        guard let members else { return nil }
        let names: [String] = ["certificate"] + (isRotating ? ["link", "previous"] : [])
        return CertificateAuthority.Identity(
            certificate: names.compactMap { members[$0].stringValue }.joined(),
            key: members["key"].stringValue ?? "")
    }

    /// With new CAs.
    /// - Parameter peers: the `certificate` and `key` of the members' CA, if Keelson manages it.
    func rotated(peers: KeelsonV1.KeyPair? = nil, now: Int64) throws(CertificateError)
        -> AuthorityRecord
    {
        let (successor, link) = try Self.succeed(authority, as: "keelson-ca", now: now)
        var next: AuthorityRecord = AuthorityRecord(successor)
        next.retired = [authority.identity.certificate] + retired.prefix(Self.retiredMax - 1)
        next.chain = [link] + chain.prefix(Self.retiredMax - 1)
        next.isRotating = true
        if let pem = peers?.certificate, let key = peers?.key {
            let (successor, link) = try Self.succeed(
                CertificateAuthority(CertificateAuthority.Identity(certificate: pem, key: key)),
                as: "keelson-peer-ca", now: now)
            next.members = [
                "certificate": .string(successor.identity.certificate),
                "key": .string(successor.identity.key), "link": .string(link),
                "previous": .string(pem),
            ]
        }
        return next
    }

    /// - Returns: a new CA, and its certificate as the old one has signed it.
    private static func succeed(
        _ old: CertificateAuthority, as name: String, now: Int64
    ) throws(CertificateError) -> (CertificateAuthority, String) {
        guard old.mayCrossSign else {
            throw .unusable("its certificate limits the path length, so it cannot sign a successor")
        }
        let new: CertificateAuthority = try CertificateAuthority(
            commonName: "\(name)-\(now)", now: now)
        let link: String = try old.crossSign(
            new, serial: CertificateAuthority.randomSerial,
            validity: CertificateAuthority.validity(
                seconds: CertificateAuthority.authoritySeconds, now: now))
        return (new, link)
    }
}
