internal import APIServer
internal import Certificates
internal import Primitives
internal import ResourceModel
internal import ServiceModel
internal import Transport

/// The certificate of a node's port, and whose clients it accepts.
package enum NodeCertificate: Sendable {
    /// A server has the CA in its data directory.
    case server(dataDirectory: String)
    /// An agent begins with a CA of its own, until a server certifies its address.
    case agent(dataDirectory: String, clusterAuthority: String)

    /// The files, without extension.
    package var stem: String {
        switch self {
        case .server(let directory): directory + "/pki/kubelet"
        case .agent(let directory, _): directory + "/pki/serving"
        }
    }

    /// Writes a new certificate.
    /// - Returns: its files, and the CAs that may sign for the node, in PEM.
    func issue(node: String, addresses: [[UInt8]], now: Int64) throws -> (TLSFiles, String) {
        let subject: CertificateSubject = CertificateSubject(commonName: node)
        let purpose: CertificateAuthority.Purpose = .server(names: [], addresses: addresses)
        var files: TLSFiles = TLSFiles(
            certificate: stem + ".crt", key: stem + ".key", acceptsClientCertificate: true)
        let authority: CertificateAuthority
        var signers: String = ""
        switch self {
        case .server(let directory):
            let identity: ServerIdentity = ServerIdentity(root: directory)
            guard let found = try CertificateAuthority.load(identity.authorityStem) else {
                throw CertificateError.unusable("\(identity.authorityStem).crt is missing")
            }
            authority = found
            files.trustedAuthorities = identity.clientAuthoritiesFile
        case .agent(let directory, let cluster):
            authority = try CertificateAuthority(commonName: "keelson-agent", now: now)
            let path: String = directory + "/pki/client-ca.crt"
            try PrivateFiles.write([(path, cluster)])
            (files.trustedAuthorities, signers) = (path, "\n" + cluster)
        }
        let identity: CertificateAuthority.Identity = try authority.issue(
            to: subject, for: purpose, serial: CertificateAuthority.randomSerial,
            validity: CertificateAuthority.validity(
                seconds: CertificateAuthority.authoritySeconds, now: now))
        try PrivateFiles.write(identity.files(stem))
        return (files, authority.identity.certificate + signers)
    }
}
