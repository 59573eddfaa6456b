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

    /// - Throws: why the other end of a finished handshake is not admitted.
    func admit(_ ssl: OpaquePointer, isServer: Bool) throws(TLSError) {
        defer { ERR_clear_error() }
        if unsafe lists.contains(where: { unsafe keelson_tls_is_revoked(ssl, $0) == 1 }) {
            throw .badCertificate("it is revoked")
        }
        let names: [String] = policy.allowedCommonNames
        let hosts: [String] = policy.allowedHostnames
        guard isServer, !names.isEmpty || !hosts.isEmpty else { return }
        guard let certificate = unsafe SSL_get0_peer_certificate(ssl) else { throw .noCertificate }
        if !names.isEmpty {
            let name: Bytes = unsafe Self.commonName(certificate)
            guard names.contains(where: { $0.utf8.elementsEqual(name) }) else {
                throw .badCertificate("its common name is not allowed")
            }
        }
        guard hosts.isEmpty || hosts.contains(where: { unsafe Self.covers(certificate, $0) })
        else { throw .badCertificate("it is valid for none of the allowed host names") }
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
