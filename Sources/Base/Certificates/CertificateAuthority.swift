internal import Primitives

/// A CA: our own, with a P-256 key, or an operator's with any key that libcrypto signs with.
package struct CertificateAuthority: Sendable {
    /// What a certificate is for.
    package enum Purpose: Sendable, Equatable {
        /// A server that is reached under these names and IP addresses.
        case server(names: [String], addresses: [[UInt8]])
        case client
        /// Both a server under these addresses and a client, as store members are to each other.
        case peer(addresses: [[UInt8]])
    }

    /// A certificate and its key, as the contents of PEM files.
    package struct Identity: Sendable {
        /// `CERTIFICATE`.
        package var certificate: String
        /// `PRIVATE KEY` (PKCS #8).
        package var key: String

        /// Takes the contents of two files.
        package init(certificate: String, key: String) {
            self.certificate = certificate
            self.key = key
        }
    }

    /// Between which seconds since 1970 a certificate is valid.
    package typealias Validity = ClosedRange<Int64>

    /// The authority's certificate and key.
    package let identity: Identity
    private let certificate: X509Certificate
    private let key: SigningKey

    private static let authorityExtensions: [(name: String, value: String)] = [
        ("basicConstraints", "critical,CA:TRUE"), ("keyUsage", "critical,keyCertSign,cRLSign"),
    ]

    /// Makes an authority with a new key. The serial number has to be random.
    package init(commonName: String, serial: UInt64, validity: Validity) throws(CertificateError) {
        key = try SigningKey()
        certificate = try X509Certificate(
            for: .new(CertificateSubject(commonName: commonName), key), serial: serial,
            validity: validity,
            extensions: Self.authorityExtensions + [("subjectKeyIdentifier", "hash")], issuer: nil,
            signer: key)
        identity = Identity(certificate: try certificate.pem, key: try key.pem)
    }

    /// Takes up an authority that was made before.
    /// - Throws: what is wrong with its files.
    package init(_ identity: Identity) throws(CertificateError) {
        self.identity = identity
        certificate = try X509Certificate(pem: identity.certificate)
        key = try SigningKey(pem: identity.key)
        guard certificate.isCA else { throw .unusable("the certificate is not a CA") }
        guard certificate.belongs(to: key) else {
            throw .unusable("the key does not match the certificate")
        }
    }

    /// Signs a certificate for a new key.
    package func issue(
        to subject: CertificateSubject, for purpose: Purpose, serial: UInt64, validity: Validity
    ) throws(CertificateError) -> Identity {
        let own = try SigningKey()
        var extensions: [(name: String, value: String)] = [
            ("basicConstraints", "critical,CA:FALSE"), ("keyUsage", "critical,digitalSignature"),
            ("subjectKeyIdentifier", "hash"),
        ]
        switch purpose {
        case .server(let names, let addresses):
            extensions.append(("extendedKeyUsage", "serverAuth"))
            extensions.append(("subjectAltName", try Self.alternativeNames(names, addresses)))
        case .peer(let addresses):
            extensions.append(("extendedKeyUsage", "serverAuth,clientAuth"))
            extensions.append(("subjectAltName", try Self.alternativeNames([], addresses)))
        case .client: extensions.append(("extendedKeyUsage", "clientAuth"))
        }
        let issued: X509Certificate = try X509Certificate(
            for: .new(subject, own), serial: serial, validity: validity, extensions: extensions,
            issuer: certificate, signer: key)
        return Identity(certificate: try issued.pem, key: try own.pem)
    }

    /// Signs a certificate, never a CA's, for the subject, key and alternative names of a request.
    /// - Parameters usages, extendedUsages: as `x509v3_config` names them.
    package func sign(
        _ request: SigningRequest, usages: [String], extendedUsages: [String], validity: Validity
    ) throws(CertificateError) -> String {
        let names: String? = request.alternativeNames.map { bytes in
            "DER:" + bytes.map { ($0 < 16 ? "0" : "") + String($0, radix: 16) }.joined()
        }
        let extensions: [(name: String, value: String)] = [
            ("basicConstraints", "critical,CA:FALSE"),
            ("keyUsage", usages.isEmpty ? "" : "critical," + usages.joined(separator: ",")),
            ("extendedKeyUsage", extendedUsages.joined(separator: ",")),
            ("subjectAltName", names ?? ""),
        ]
        return try X509Certificate(
            for: .requested(request), serial: Self.randomSerial, validity: validity,
            extensions: extensions.filter { !$0.value.isEmpty }, issuer: certificate, signer: key
        ).pem
    }

    /// An intermediate certificate by which clients that trust this CA trust what `other` signs.
    package func crossSign(
        _ other: CertificateAuthority, serial: UInt64, validity: Validity
    ) throws(CertificateError) -> String {
        let identifier: String = other.certificate.keyIdentifier ?? "hash"
        return try X509Certificate(
            for: .same(as: other.certificate), serial: serial, validity: validity,
            extensions: Self.authorityExtensions + [("subjectKeyIdentifier", identifier)],
            issuer: certificate, signer: key
        ).pem
    }

    /// Whether clients accept the CAs that this one cross-signs, and theirs.
    package var mayCrossSign: Bool { certificate.pathLength < 0 }

    /// Whether a certificate in PEM is for this CA's key.
    package func owns(_ pem: String) -> Bool {
        // What is no certificate is not.
        (try? X509Certificate(pem: pem))?.belongs(to: key) == true
    }

    package func hasSameKey(as other: CertificateAuthority) -> Bool {
        certificate.belongs(to: other.key)
    }

    private static func alternativeNames(
        _ names: [String], _ addresses: [[UInt8]]
    ) throws(CertificateError) -> String {
        // A comma would begin another entry.
        if let wrong = names.first(where: { $0.utf8.contains { $0 <= 0x20 || $0 == 0x2C } }) {
            throw .unusable("\(wrong.debugDescription) is not a DNS name")
        }
        let texts: [String] = addresses.map { bytes in
            guard bytes.count == 16 else { return bytes.map(String.init).joined(separator: ".") }
            return stride(from: 0, to: 16, by: 2)
                .map { String(Int(bytes[$0]) << 8 | Int(bytes[$0 + 1]), radix: 16) }
                .joined(separator: ":")
        }
        return (names.map { "DNS:" + $0 } + texts.map { "IP:" + $0 }).joined(separator: ",")
    }
}
