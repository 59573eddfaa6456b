internal import CTLS
internal import Primitives

/// What all connections of a server or a client have in common: its certificate, whom it trusts,
/// which protocols it speaks. Does not change.
///
/// SAFETY: `@unchecked Sendable` because `pointer` is set up before `init` returns and only read
/// afterwards; libssl counts its users atomically. `protocols` is read by libssl during handshakes.
/// Both live as long as this object, which every `TLSSession` keeps.
@safe
package final class TLSContext: @unchecked Sendable {
    /// The PEM files with which one shows who one is.
    package struct Identity: Sendable {
        /// The certificate, and those between it and its authority.
        package var certificate: String
        /// The certificate's key.
        package var key: String

        /// Names the files.
        package init(certificate: String, key: String) {
            self.certificate = certificate
            self.key = key
        }
    }

    /// What a server thinks of certificates that clients show.
    package enum ClientCertificates: Sendable {
        /// It asks for none.
        case ignored
        /// There need not be one. A bad one counts as none: the client may have a token too.
        case optional
        /// There must be a good one.
        case required
    }

    let pointer: OpaquePointer
    let isServer: Bool
    /// Set by `restrict`, before there is any connection.
    private(set) var check: CertificateCheck?
    /// Set by `configureAsProxy`, before there is any connection.
    private(set) var acceptsCommonName: Bool = false
    private(set) var sendsServerName: Bool = true
    /// As ALPN has them, with a zero behind.
    private let protocols: UnsafeMutableBufferPointer<UInt8>

    /// For servers. Clients that offer none of the `protocols` are served as well. Without
    /// `authorities`, a PEM file, those of the system may sign for clients.
    /// - Throws: which file is of no use.
    package convenience init(
        server identity: Identity, protocols: [String] = [],
        clients: ClientCertificates = .ignored, authorities: String? = nil
    ) throws(TLSFileError) {
        self.init(isServer: true, protocols)
        try use(identity)
        if authorities != nil || clients != .ignored { try trust(authorities) }
        let mode =
            switch clients {
            case .ignored: SSL_VERIFY_NONE
            case .optional: SSL_VERIFY_PEER
            case .required: SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT
            }
        unsafe SSL_CTX_set_verify(pointer, mode, nil)
        // The verification result is kept, and `peerCertificate` checks it.
        if clients == .optional { unsafe SSL_CTX_set_verify(pointer, mode) { _, _ in 1 } }
    }

    /// For clients. Servers must show a certificate for the name or the address by which they are
    /// called, signed by one of the `authorities` in a PEM file or, without it, of the system.
    /// - Parameter skipsVerification: takes any server for the right one.
    /// - Throws: which file is of no use.
    package convenience init(
        client identity: Identity?, protocols: [String] = [], authorities: String? = nil,
        skipsVerification: Bool = false
    ) throws(TLSFileError) {
        self.init(isServer: false, protocols)
        if let identity { try use(identity) }
        if authorities != nil || !skipsVerification { try trust(authorities) }
        unsafe SSL_CTX_set_verify(
            pointer, skipsVerification ? SSL_VERIFY_NONE : SSL_VERIFY_PEER, nil)
    }

    /// For clients that believe nobody but the authorities in a text in PEM.
    /// - Throws: if there are none in it.
    convenience init(trusting authorities: Bytes) throws(TLSFileError) {
        self.init(isServer: false, [])
        defer { ERR_clear_error() }
        let count = unsafe authorities.withUnsafeBytes { text in
            let source = unsafe BIO_new_mem_buf(text.baseAddress, Int32(clamping: text.count))
            defer { unsafe BIO_free(source) }
            var count = 0
            while let certificate = unsafe PEM_read_bio_X509(source, nil, nil, nil) {
                unsafe X509_STORE_add_cert(SSL_CTX_get_cert_store(pointer), certificate)
                unsafe X509_free(certificate)
                count += 1
            }
            return count
        }
        guard count > 0 else { throw TLSFileError(path: "authorities", problem: "has none") }
        unsafe SSL_CTX_set_verify(pointer, SSL_VERIFY_PEER, nil)
    }

    /// Presents a certificate and its key, both in PEM; only before the context is used.
    func present(certificate: Bytes, key: Bytes) throws(TLSFileError) {
        defer { ERR_clear_error() }
        let isUsed: Bool = unsafe (certificate + [0x0A] + key).withUnsafeBytes { text in
            let source = unsafe BIO_new_mem_buf(text.baseAddress, Int32(clamping: text.count))
            let leaf = unsafe PEM_read_bio_X509(source, nil, nil, nil)
            let secret = unsafe PEM_read_bio_PrivateKey(source, nil, nil, nil)
            defer {
                unsafe X509_free(leaf)
                unsafe EVP_PKEY_free(secret)
                unsafe BIO_free(source)
            }
            return unsafe SSL_CTX_use_certificate(pointer, leaf) == 1
                && SSL_CTX_use_PrivateKey(pointer, secret) == 1
        }
        guard isUsed else { throw TLSFileError(path: "client certificate", problem: "is invalid") }
    }

    private init(isServer: Bool, _ protocols: [String]) {
        invariant(CryptoLibrary.isReady, "OpenSSL cannot start")
        guard let pointer = unsafe SSL_CTX_new(isServer ? TLS_server_method() : TLS_client_method())
        else { invariantBroken("OpenSSL makes no TLS context") }
        let list: Bytes = protocols.flatMap { [UInt8($0.utf8.count)] + Bytes($0.utf8) } + [0]
        let kept = UnsafeMutableBufferPointer<UInt8>.allocate(capacity: list.count)
        _ = unsafe kept.initialize(from: list)
        unsafe self.pointer = pointer
        self.isServer = isServer
        unsafe self.protocols = kept
        invariant(unsafe keelson_tls_prepare(pointer) == 1, "OpenSSL refuses TLS 1.2")
        // Else it would ask for passwords on the terminal.
        unsafe SSL_CTX_set_default_passwd_cb(pointer) { _, _, _, _ in -1 }
        guard !protocols.isEmpty else { return }
        if isServer {
            unsafe SSL_CTX_set_alpn_select_cb(
                pointer, keelson_tls_choose_protocol, kept.baseAddress)
        } else {
            // Unlike the others it answers zero when all is well.
            let code = unsafe SSL_CTX_set_alpn_protos(pointer, list, UInt32(list.count - 1))
            invariant(code == 0, "no memory for protocols")
        }
    }

    deinit {
        unsafe SSL_CTX_free(pointer)
        unsafe protocols.deallocate()
    }

    /// Applies a policy; only before the context is used.
    func restrict(_ policy: TLSPolicy) throws(TLSFileError) {
        guard policy != TLSPolicy() else { return }
        try unsafe policy.restrict(pointer)
        check = try CertificateCheck(policy)
        if isServer { unsafe check?.install(in: pointer) }
    }

    /// Applies a reverse proxy's settings for its backends; only before the context is used. As in
    /// nginx, a certificate without alternative names is then verified by its common name.
    /// - Parameter ciphers: An OpenSSL cipher list for TLS 1.2.
    package func configureAsProxy(
        _ policy: TLSPolicy, ciphers: String?, verifyDepth: Int?, sendsServerName: Bool
    ) throws(TLSFileError) {
        defer { ERR_clear_error() }
        try restrict(policy)
        if let ciphers, unsafe SSL_CTX_set_cipher_list(pointer, ciphers) != 1 {
            throw TLSFileError(path: "the cipher list", problem: "names no usable cipher")
        }
        if let verifyDepth { unsafe SSL_CTX_set_verify_depth(pointer, Int32(clamping: verifyDepth)) }
        acceptsCommonName = true
        self.sendsServerName = sendsServerName
    }

    /// Resumes the sessions of any process in which these files had the same content; only before the context is used.
    func acceptTickets(keyedBy paths: [String]) {
        defer { ERR_clear_error() }
        var (digest, buffer): (Digest, Bytes) = (Digest(), Bytes(repeating: 0, count: 4_096))
        for path in paths {
            guard let file = unsafe BIO_new_file(path, "r") else { return }
            defer { unsafe BIO_free(file) }
            while case let count = unsafe BIO_read(file, &buffer, 4_096), count > 0 { digest.update(buffer, in: 0..<Int(count)) }
            guard unsafe BIO_number_read(file) > 0 else { return }
        }
        let keys: Bytes = (0..<3).flatMap { Digest.sha256(digest.finalized() + Bytes("session ticket \($0)".utf8)) }
        invariant(unsafe keelson_tls_accept_tickets(pointer, keys) == 1, "OpenSSL refuses ticket keys")
    }

    private func use(_ identity: Identity) throws(TLSFileError) {
        defer { ERR_clear_error() }
        try TLSFileError.about(identity.certificate, "certificate") { path in
            guard unsafe SSL_CTX_use_certificate_chain_file(pointer, path) != 1 else { return }
            throw Self.weakness(path)
        }
        let key = try unsafe TLSFileError.about(identity.key, "key") {
            try unsafe Self.key(in: $0)
        }
        defer { unsafe EVP_PKEY_free(key) }
        guard unsafe SSL_CTX_use_PrivateKey(pointer, key) == 1,
            unsafe SSL_CTX_check_private_key(pointer) == 1
        else {
            throw TLSFileError(
                path: identity.key, problem: "does not match the certificate \(identity.certificate)")
        }
    }

    /// Trusts the authorities in a file, or those of the system.
    private func trust(_ authorities: String?) throws(TLSFileError) {
        defer { ERR_clear_error() }
        guard let authorities else {
            // Where there are none, nobody is trusted.
            unsafe SSL_CTX_set_default_verify_paths(pointer)
            return
        }
        try TLSFileError.about(authorities, "certificate") { path in
            guard unsafe SSL_CTX_load_verify_file(pointer, path) != 1 else { return }
            throw TLSFileError.Unreadable()
        }
    }

    /// The key in a PEM file, to be freed. Nobody is asked for the password of one that has one.
    private static func key(in path: String) throws -> OpaquePointer {
        let file = unsafe BIO_new_file(path, "r")
        defer { unsafe BIO_free(file) }
        guard unsafe file != nil else { throw TLSFileError.Unreadable() }
        var isEncrypted = false
        let key = unsafe withUnsafeMutablePointer(to: &isEncrypted) { isEncrypted in
            unsafe PEM_read_bio_PrivateKey(
                file, nil,
                { _, _, _, isEncrypted in
                    unsafe isEncrypted?.storeBytes(of: true, as: Bool.self)
                    return -1
                }, isEncrypted)
        }
        if let key = unsafe key { return unsafe key }
        throw isEncrypted
            ? TLSFileError(path: path, problem: "is encrypted; passphrases are not supported")
            : TLSFileError.Unreadable()
    }

    /// Why a certificate is not taken that may well be one.
    private static func weakness(_ path: String) -> any Error {
        let code = ERR_peek_last_error()
        let tooWeak = [SSL_R_EE_KEY_TOO_SMALL, SSL_R_CA_KEY_TOO_SMALL, SSL_R_CA_MD_TOO_WEAK]
        guard ERR_GET_LIB(code) == ERR_LIB_SSL, tooWeak.contains(ERR_GET_REASON(code)) else {
            return TLSFileError.Unreadable()
        }
        return TLSFileError(path: path, problem: "is too weak for this system's OpenSSL")
    }
}
