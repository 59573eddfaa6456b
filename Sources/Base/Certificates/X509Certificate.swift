internal import CCrypto
internal import Primitives

/// A certificate, read or signed by libcrypto.
///
/// SAFETY: `@unchecked Sendable` because nothing changes the certificate after `init`. It is valid
/// until `deinit`. libcrypto copies the names and texts that it is lent.
@safe
final class X509Certificate: @unchecked Sendable {
    /// Whom a new certificate is for.
    enum Holder {
        case new(CertificateSubject, SigningKey)
        /// The subject and public key of an existing certificate.
        case same(as: X509Certificate)
        case requested(SigningRequest)
    }

    private let handle: OpaquePointer

    /// Reads the first certificate of a PEM file.
    init(pem text: String) throws(CertificateError) {
        let bytes: Bytes = try PEM.bytes("CERTIFICATE", in: text)
        guard CryptoLibrary.isReady else { throw .malformed }
        let read: OpaquePointer? = unsafe bytes.withUnsafeBufferPointer { buffer in
            var next: UnsafePointer<UInt8>? = buffer.baseAddress
            return unsafe d2i_X509(nil, &next, buffer.count)
        }
        guard let read = unsafe read else { throw .malformed }
        unsafe handle = read
    }

    /// - Parameters:
    ///   - extensions: in the syntax of `x509v3_config`.
    ///   - issuer: nil for a self-signed certificate.
    init(
        for holder: Holder, serial: UInt64, validity: CertificateAuthority.Validity,
        extensions: [(name: String, value: String)], issuer: X509Certificate?, signer: SigningKey
    ) throws(CertificateError) {
        guard let made = unsafe X509_new() else { throw .malformed }
        unsafe handle = made
        try setHolder(holder)
        let issuing: OpaquePointer = unsafe issuer?.handle ?? made
        guard unsafe X509_set_version(made, 2) == 1,
            unsafe ASN1_INTEGER_set_uint64(X509_get_serialNumber(made), serial) == 1,
            unsafe ASN1_TIME_set(X509_getm_notBefore(made), Int(validity.lowerBound)) != nil,
            unsafe ASN1_TIME_set(X509_getm_notAfter(made), Int(validity.upperBound)) != nil,
            unsafe X509_set_issuer_name(made, X509_get_subject_name(issuing)) == 1
        else { throw .malformed }
        // An operator's CA may have no key identifier to refer to.
        let refers: Bool = unsafe issuer != nil && X509_get0_subject_key_id(issuing) != nil
        for (name, value) in extensions + (refers ? [("authorityKeyIdentifier", "keyid")] : []) {
            guard unsafe keelson_add_extension(made, issuing, name, value) == 1 else {
                throw .unusable("cannot put \(name) \(value) in a certificate")
            }
        }
        guard unsafe keelson_sign_certificate(made, signer.key) > 0 else { throw .badKey }
    }

    deinit {
        unsafe X509_free(handle)
    }

    var pem: String {
        get throws(CertificateError) {
            PEM.text("CERTIFICATE", try unsafe SigningKey.take { unsafe i2d_X509(handle, &$0) })
        }
    }

    var isCA: Bool { unsafe X509_check_ca(handle) != 0 }

    /// How many CAs may stand below this one; negative without a limit.
    var pathLength: Int { unsafe X509_get_pathlen(handle) }

    /// The subject key identifier as `x509v3_config` writes it; nil if there is none.
    var keyIdentifier: String? {
        guard unsafe X509_get0_subject_key_id(handle) != nil,
            let text = unsafe i2s_ASN1_OCTET_STRING(nil, X509_get0_subject_key_id(handle))
        else {
            return nil
        }
        defer { unsafe keelson_free(text) }
        return unsafe String(cString: text)
    }

    func belongs(to key: SigningKey) -> Bool {
        unsafe EVP_PKEY_eq(X509_get0_pubkey(handle), key.key) == 1
    }

    private func setHolder(_ holder: Holder) throws(CertificateError) {
        switch holder {
        case .same(let other):
            guard unsafe X509_set_subject_name(handle, X509_get_subject_name(other.handle)) == 1,
                unsafe X509_set_pubkey(handle, X509_get0_pubkey(other.handle)) == 1
            else { throw .malformed }
        case .requested(let request):
            let name: OpaquePointer? = unsafe request.name.withUnsafeBufferPointer { buffer in
                var next: UnsafePointer<UInt8>? = buffer.baseAddress
                return unsafe d2i_X509_NAME(nil, &next, buffer.count)
            }
            defer { unsafe X509_NAME_free(name) }
            let key: OpaquePointer? = unsafe request.publicKey.withUnsafeBufferPointer { buffer in
                var next: UnsafePointer<UInt8>? = buffer.baseAddress
                return unsafe d2i_PUBKEY(nil, &next, buffer.count)
            }
            defer { unsafe EVP_PKEY_free(key) }
            guard unsafe name != nil && key != nil, unsafe X509_set_subject_name(handle, name) == 1,
                unsafe X509_set_pubkey(handle, key) == 1
            else { throw .malformed }
        case .new(let subject, let key):
            let parts: [(String, String)] =
                subject.organizations.map { ("O", $0) } + [("CN", subject.commonName)]
            for (field, text) in parts {
                // As a plain UTF8String: Kubernetes allows names longer than X.520's 64 letters.
                let bytes: Bytes = Bytes(text.utf8)
                let added: Int32 = unsafe X509_NAME_add_entry_by_txt(
                    X509_get_subject_name(handle), field, V_ASN1_UTF8STRING, bytes,
                    Int32(bytes.count), -1, 0)
                guard added == 1 else { throw .malformed }
            }
            guard unsafe X509_set_pubkey(handle, key.key) == 1 else { throw .badKey }
        }
    }
}
