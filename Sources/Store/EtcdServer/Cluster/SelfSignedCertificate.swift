internal import Certificates
internal import Environment
internal import HostSystem
internal import Primitives
internal import Transport

/// The certificates of `--auto-tls` and `--peer-auto-tls`, in `fixtures` of the data directory.
/// They encrypt and authenticate nothing.
extension StoreNode {
    /// The files of the client listeners, generated if need be; nil without TLS.
    func clientTLSFiles() throws -> TLSFiles? {
        try files(
            settings.clientTLS, "client",
            settings.listenClientURLs + settings.listenClientHTTPURLs + settings.listenMetricsURLs)
    }

    /// The same for peers.
    func peerTLSFiles() throws -> TLSFiles? {
        try files(settings.peerTLS, "peer", settings.listenPeerURLs + settings.advertisePeerURLs)
    }

    private func files(_ tls: TLSSettings, _ kind: String, _ urls: [ServerURL]) throws -> TLSFiles?
    {
        guard tls.isAutomatic, tls.certificate.isEmpty else { return tls.files }
        let directory: String = "\(folder.root)/fixtures/\(kind)"
        var generated: TLSSettings = tls
        generated.certificate = directory + "/cert.pem"
        generated.key = directory + "/key.pem"
        if !isValid(generated.certificate) {
            let now: Int64 = HostClock.unixSeconds
            let validity: ClosedRange<Int64> =
                (now - 3_600)...(now + Int64(settings.selfSignedYears) * 365 * 86_400)
            let hosts: [String] = urls.map(\.bindHost)
            let identity: CertificateAuthority.Identity = try CertificateAuthority(
                commonName: "keelson", serial: .random(in: 1...1 << 62), validity: validity
            ).issue(
                to: CertificateSubject(commonName: settings.name),
                for: .server(
                    names: urls.map(\.host).filter { PeerAddressCheck.bytes(ofIP: $0) == nil },
                    addresses: hosts.compactMap(PeerAddressCheck.bytes(ofIP:))),
                serial: .random(in: 1...1 << 62), validity: validity)
            try disk.createDirectory(directory)
            if disk.exists(generated.certificate) { try disk.remove(generated.certificate) }
            try folder.replace(generated.key, with: identity.key)
            try folder.replace(generated.certificate, with: identity.certificate)
        }
        var files: TLSFiles? = generated.files
        files?.skipsVerification = true
        return files
    }

    /// Whether a generated certificate is there and has not expired.
    private func isValid(_ path: String) -> Bool {
        do {
            let file: any DiskFile = try disk.open(path, .reading)
            defer { file.close() }
            let text: Bytes = try file.read(at: 0, count: file.size())
            let end: Int64? = try CertificateSubject.end(
                of: PEM.bytes("CERTIFICATE", in: String(decoding: text, as: UTF8.self)))
            return (end ?? 0) > HostClock.unixSeconds
        } catch {
            return false
        }
    }
}
