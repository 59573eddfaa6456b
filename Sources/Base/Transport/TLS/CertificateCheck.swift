internal import CTLS
internal import Primitives

/// What a `TLSPolicy` demands of the other end's certificate once its chain is verified.
///
/// SAFETY: `@unchecked Sendable` because `lists` is filled in `init`, only read afterwards and
/// freed in `deinit`. Certificates belong to the connection and are used during single calls.
@safe
final class CertificateCheck: @unchecked Sendable {
    private let policy: TLSPolicy
    private let lists: [OpaquePointer]

    /// - Throws: if the CRL file is unreadable or holds no CRL.
    init(_ policy: TLSPolicy) throws(TLSFileError) {
        self.policy = policy
        if let path = policy.revocationList {
            unsafe lists = try TLSFileError.about(path, "CRL") { try unsafe Self.read($0) }
        } else {
            unsafe lists = []
        }
    }

    deinit {
        unsafe lists.forEach { unsafe X509_CRL_free($0) }
    }

    private static func read(_ path: String) throws -> [OpaquePointer] {
        defer { ERR_clear_error() }
        var lists: [OpaquePointer] = unsafe []
        for isPEM in [true, false] where unsafe lists.isEmpty {
            guard let file = unsafe BIO_new_file(path, "r") else { break }
            defer { unsafe BIO_free(file) }
            while let list = unsafe isPEM
                ? PEM_read_bio_X509_CRL(file, nil, nil, nil) : d2i_X509_CRL_bio(file, nil)
            {
                unsafe lists.append(list)
            }
        }
        guard unsafe !lists.isEmpty else { throw TLSFileError.Unreadable() }
        return unsafe lists
    }

    /// Makes the check part of a server's handshakes, so that a client that fails it gets an alert.
    /// The context must keep this object.
    func install(in context: OpaquePointer) {
        unsafe SSL_CTX_set_cert_verify_callback(
            context,
            { store, check in
                guard unsafe X509_verify_cert(store) == 1, let check = unsafe check else {
                    return 0
                }
                let flaw: Int32? = unsafe Unmanaged<CertificateCheck>.fromOpaque(check)
                    .takeUnretainedValue().flaw(
                        X509_STORE_CTX_get0_cert(store), X509_STORE_CTX_get0_untrusted(store),
                        checksNames: true)
                if let flaw { unsafe X509_STORE_CTX_set_error(store, flaw) }
                return flaw == nil ? 1 : 0
            }, Unmanaged.passUnretained(self).toOpaque())
    }

    /// - Throws: why the other end of a finished handshake is not admitted.
    func admit(_ ssl: OpaquePointer, isServer: Bool) throws(TLSError) {
        defer { ERR_clear_error() }
        guard let certificate = unsafe SSL_get0_peer_certificate(ssl) else {
            guard isServer, !policy.allowedCommonNames.isEmpty || !policy.allowedHostnames.isEmpty
            else { return }
            throw .noCertificate
        }
        let code: Int32? = unsafe flaw(
            certificate, SSL_get_peer_cert_chain(ssl), checksNames: isServer)
        if let error = code.flatMap(Self.error) { throw error }
    }

    /// The meaning of a verification result that this check gives.
    static func error(_ code: Int32) -> TLSError? {
        switch code {
        case X509_V_ERR_CERT_REVOKED: .badCertificate("it is revoked")
        case X509_V_ERR_CERT_REJECTED: .badCertificate("its common name is not allowed")
        case X509_V_ERR_HOSTNAME_MISMATCH:
            .badCertificate("it is valid for none of the allowed host names")
        default: nil
        }
    }

    /// OpenSSL chooses the alert by this code.
    private func flaw(_ certificate: OpaquePointer, _ chain: OpaquePointer?, checksNames: Bool)
        -> Int32?
    {
        var entry: OpaquePointer?
        for place in -1..<max(0, unsafe OPENSSL_sk_num(chain)) {
            let one: OpaquePointer? =
                unsafe place < 0 ? certificate : OpaquePointer(OPENSSL_sk_value(chain, place))
            if unsafe lists.contains(where: { unsafe X509_CRL_get0_by_cert($0, &entry, one) == 1 })
            {
                return X509_V_ERR_CERT_REVOKED
            }
        }
        guard checksNames else { return nil }
        let (names, hosts): ([String], [String]) = (
            policy.allowedCommonNames, policy.allowedHostnames
        )
        let name: Bytes = unsafe Self.commonName(certificate)
        guard names.isEmpty || names.contains(where: { $0.utf8.elementsEqual(name) }) else {
            return X509_V_ERR_CERT_REJECTED
        }
        return hosts.isEmpty || hosts.contains(where: { unsafe Self.covers(certificate, $0) })
            ? nil : X509_V_ERR_HOSTNAME_MISMATCH
    }

    /// Whether a subject alternative name matches a host name or an IP address.
    private static func covers(_ certificate: OpaquePointer, _ host: String) -> Bool {
        let flags: UInt32 = UInt32(
            X509_CHECK_FLAG_NEVER_CHECK_SUBJECT | X509_CHECK_FLAG_NO_PARTIAL_WILDCARDS)
        if unsafe X509_check_ip_asc(certificate, host, 0) == 1 { return true }
        return unsafe X509_check_host(certificate, host, host.utf8.count, flags, nil) == 1
    }

    /// The last CN of the subject.
    private static func commonName(_ certificate: OpaquePointer) -> Bytes {
        let subject: OpaquePointer? = unsafe X509_get_subject_name(certificate)
        var last: Int32 = -1
        while case let next = unsafe X509_NAME_get_index_by_NID(subject, NID_commonName, last),
            next >= 0
        {
            last = next
        }
        guard last >= 0,
            let text = unsafe X509_NAME_ENTRY_get_data(X509_NAME_get_entry(subject, last))
        else { return [] }
        return unsafe Bytes(
            UnsafeBufferPointer(
                start: ASN1_STRING_get0_data(text), count: Int(ASN1_STRING_length(text))))
    }
}
