internal import Certificates
internal import EtcdServer
internal import HostSystem
internal import Logging
internal import Messages
internal import ResourceModel
internal import ServiceModel

/// The CA and the certificate with which the store members of joined servers know each other. The
/// CA signs nothing else, so no API client can speak to the store.
struct PeerIdentity: Sendable {
    static let usualPort: Int = 2_380

    let dataDirectory: String

    private var authorityStem: String { dataDirectory + "/pki/peer-ca" }
    private var stem: String { dataDirectory + "/pki/peer" }
    private var now: Int64 { HostClock.unixSeconds }

    /// The CA's `certificate` and `key`, for a joining server. Each check-in of an agent asks whether
    /// there is one, so they are not parsed.
    var authority: KeelsonV1.KeyPair? {
        guard let certificate = HostFiles.text(authorityStem + ".crt"),
            let key = HostFiles.text(authorityStem + ".key")
        else { return nil }
        return KeelsonV1.KeyPair(certificate: certificate, key: key)
    }

    /// 2380, unless that is taken.
    static func port(on host: IPv4Address) throws -> Int {
        try (try? LocalAddress.probe(host, port: usualPort)) ?? LocalAddress.probe(host, port: 0)
    }

    func adopt(_ authority: KeelsonV1.KeyPair, host: IPv4Address) throws {
        let identity: CertificateAuthority.Identity = CertificateAuthority.Identity(
            certificate: authority.certificate,
            key: authority.key)
        try PrivateFiles.write(identity.files(authorityStem))
        try issue(for: host)
    }

    /// Follows a rotation. A CA that is neither of the two stays: after a restore the store may know
    /// those of another cluster, or of an earlier time.
    func replaceAuthority(certificate: String, key: String, previous: String) throws {
        guard let present = authority, present.certificate != certificate,
            try present.key == key
                || CertificateAuthority.load(authorityStem)?.owns(previous) == true
        else { return }
        let url: ServerURL? = try MembershipFile(in: dataDirectory)?.peerURL
        let next: CertificateAuthority = try CertificateAuthority(
            CertificateAuthority.Identity(certificate: certificate, key: key))
        // The CA's certificate is replaced last, so that an interrupted write is repeated.
        try PrivateFiles.write(
            files(from: next, for: IPv4Address(url?.host ?? "") ?? .localhost)
                + next.identity.files(authorityStem))
    }

    /// Makes what is missing or due, and points the store at it.
    func prepare(_ store: inout StoreSettings, host: IPv4Address) throws {
        do {
            try renewIfDue(host: host)
        } catch {
            // On a full disk the previous certificate serves on.
            guard PrivateFiles.exists(stem + ".crt") else { throw error }
        }
        store.peerTLS.certificate = stem + ".crt"
        store.peerTLS.key = stem + ".key"
        store.peerTLS.trustedAuthorities = authorityStem + ".crt"
    }

    func issue(for host: IPv4Address) throws {
        let found: CertificateAuthority? = try CertificateAuthority.load(authorityStem)
        let signer: CertificateAuthority =
            try found ?? CertificateAuthority(commonName: "keelson-peer-ca", now: now)
        try PrivateFiles.write(
            (found == nil ? signer.identity.files(authorityStem) : [])
                + files(from: signer, for: host))
    }

    /// A new certificate, which is sent with the CA's own chain.
    private func files(
        from signer: CertificateAuthority, for host: IPv4Address
    ) throws -> [(path: String, text: String)] {
        var own: CertificateAuthority.Identity = try signer.issue(
            to: CertificateSubject(commonName: "keelson-peer"),
            for: .peer(addresses: [host.octets]), now: now)
        let pem: String = signer.identity.certificate
        if let second = pem.dropFirst().firstRange(of: "\n-----BEGIN") {
            own.certificate += pem[second.lowerBound...].dropFirst()
        }
        return own.files(stem)
    }

    /// Runs until the task is cancelled. The store reads the files again by itself.
    func keepRenewed(_ log: Logger) async {
        while (try? await Task.sleep(for: .seconds(60))) != nil {
            do {
                guard let url = try MembershipFile(in: dataDirectory)?.peerURL else { continue }
                try renewIfDue(host: IPv4Address(url.host) ?? .localhost)
            } catch {
                log.error("failed to renew the peer certificate", metadata: ["reason": "\(error)"])
            }
        }
    }

    private func renewIfDue(host: IPv4Address) throws {
        let present: String = try PrivateFiles.read(stem + ".crt") ?? ""
        if CertificateAuthority.needsRenewal(present, now: now),
            present.isEmpty || !PlantedBug.letsPeerCertificateExpire.isActive
        {
            try issue(for: host)
        }
    }
}
