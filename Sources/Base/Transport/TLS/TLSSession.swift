internal import CTLS
internal import Glibc
internal import NIOCore
internal import Primitives

/// One end of a TLS connection, without the connection: takes what has come, gives what is to be
/// sent, and calls nobody.
///
/// SAFETY: `ssl` is valid from `init` to `deinit` and belongs to this object alone; `arrived` and
/// `leaving`, the memory that it reads from and writes to, belong to it. Buffers are lent during
/// single calls.
@safe
final class TLSSession {
    /// The plain text of one record (RFC 8446 §5.1).
    static let recordBytesMax = 1 << 14
    /// What an idle connection keeps of the memory for each direction.
    private static let keptBytesMax = 1 << 10
    /// Room for plain text of which it is not known how much there is.
    private static let roomBytesMin = 16
    /// How often the other end may change its keys. Others do it once in millions of records.
    private static let keyChangesMax = 1_000

    private let context: TLSContext
    /// The last context under which the certificate was verified again.
    private var verifier: TLSContext?
    private let host: String?
    /// Not private for tests, whose clients do what none of ours does.
    let ssl: OpaquePointer
    private let arrived: OpaquePointer
    private let leaving: OpaquePointer

    /// A server's end.
    convenience init(server context: TLSContext) {
        invariant(context.isServer, "a server needs a server's context")
        self.init(context, host: nil)
        unsafe SSL_set_accept_state(ssl)
    }

    /// A client's end; `host` is whom it calls, by name or by address.
    /// - Throws: `.badHost`.
    convenience init(client context: TLSContext, host: String) throws(TLSError) {
        invariant(!context.isServer, "a client needs a client's context")
        self.init(context, host: host)
        unsafe SSL_set_connect_state(ssl)
        try expect(host)
    }

    private init(_ context: TLSContext, host: String?) {
        guard let ssl = unsafe SSL_new(context.pointer),
            let arrived = unsafe BIO_new(BIO_s_mem()), let leaving = unsafe BIO_new(BIO_s_mem())
        else { invariantBroken("no memory for a TLS connection") }
        unsafe SSL_set_bio(ssl, arrived, leaving)
        self.context = context
        self.host = host
        unsafe self.ssl = ssl
        unsafe self.arrived = arrived
        unsafe self.leaving = leaving
    }

    deinit {
        unsafe SSL_free(ssl)
    }

    /// Holds the server's certificate to the host that is called. Its common name does not count
    /// (RFC 9525 §2), as with etcd and kubectl.
    private func expect(_ host: String) throws(TLSError) {
        defer { ERR_clear_error() }
        let rules = unsafe SSL_get0_param(ssl)
        let subject: Int32 = context.acceptsCommonName ? 0 : X509_CHECK_FLAG_NEVER_CHECK_SUBJECT
        unsafe X509_VERIFY_PARAM_set_hostflags(rules, UInt32(subject | X509_CHECK_FLAG_NO_PARTIAL_WILDCARDS))
        var address = Bytes(repeating: 0, count: 16)
        // What follows `%` names a network interface of this machine.
        let withoutZone = String(host.prefix { $0 != "%" })
        for (family, text, count) in [(AF_INET, host, 4), (AF_INET6, withoutZone, 16)]
        where unsafe inet_pton(family, text, &address) == 1 {
            let code = unsafe X509_VERIFY_PARAM_set1_ip(rules, address, count)
            invariant(code == 1, "no memory for an address")
            return
        }
        let name = host.hasSuffix(".") ? String(host.dropLast()) : host
        // An empty name would mean that any will do, and a dot before it that any below it will.
        guard !name.isEmpty, !name.hasPrefix("."),
            unsafe X509_VERIFY_PARAM_set1_host(rules, name, name.utf8.count) == 1,
            unsafe !context.sendsServerName || keelson_tls_set_server_name(ssl, name) == 1
        else { throw .badHost(host) }
    }

    /// Whether this end waits to be greeted.
    var isServer: Bool { context.isServer }

    /// Takes some of what has come, as much as is worked off at a time.
    func feed(_ bytes: inout ByteBuffer) {
        let count = min(bytes.readableBytes, Self.recordBytesMax)
        let taken = unsafe bytes.readWithUnsafeReadableBytes { source in
            max(0, Int(unsafe BIO_write(arrived, source.baseAddress, Int32(count))))
        }
        invariant(taken == count, "no memory for what has come")
    }

    /// Goes on with the handshake as far as it gets. Whether it is done.
    func shakeHands() throws(TLSError) -> Bool {
        ERR_clear_error()
        let code = unsafe SSL_do_handshake(ssl)
        if code == 1 {
            try unsafe context.check?.admit(ssl, isServer: isServer)
            unsafe keelson_tls_issue_ticket(ssl)
            return true
        }
        guard try isWaiting(code) else { throw .noHandshake }
        return false
    }

    /// Decrypts the records that are whole. False if the other end has said farewell.
    func read(into plain: inout ByteBuffer) throws(TLSError) -> Bool {
        while true {
            Self.clearErrors()
            let room = max(Self.roomBytesMin, Int(unsafe SSL_pending(ssl)))
            var code: Int32 = 0
            unsafe plain.writeWithUnsafeMutableBytes(minimumWritableBytes: room) { target in
                var count = 0
                code = unsafe SSL_read_ex(ssl, target.baseAddress, target.count, &count)
                return code == 1 ? count : 0
            }
            if code == 1 {
                // A read that finds nothing would still allocate a record's buffer.
                if unsafe SSL_has_pending(ssl) != 0 || BIO_ctrl_pending(arrived) > 0 { continue }
            } else {
                guard try isWaiting(code) else { return false }
            }
            try refuseWork()
            return true
        }
    }

    /// Looking is much cheaper than clearing.
    private static func clearErrors() {
        if ERR_peek_error() != 0 { ERR_clear_error() }
    }

    /// Ends a connection whose other end has OpenSSL work for nothing.
    private func refuseWork() throws(TLSError) {
        // Behind its handshake TLS 1.2 has only the wish for another one. OpenSSL refuses it, but
        // keeps what was said of it as long as the connection. (In TLS 1.3 a change of keys may
        // be answered here.)
        let wantsHandshake =
            unsafe SSL_version(ssl) < TLS1_3_VERSION
            && (SSL_in_init(ssl) != 0 || leavingBytes > 0)
        guard !wantsHandshake else { throw .failed("TLS renegotiation is not supported") }
        guard unsafe keelson_tls_key_changes(ssl) <= Self.keyChangesMax else { throw .stalled }
    }

    /// Encrypts the first bytes as one record. False if the other end has to finish a message of
    /// its own first.
    func write(_ plain: ByteBuffer, count: Int) throws(TLSError) -> Bool {
        invariant((1...min(Self.recordBytesMax, plain.readableBytes)).contains(count), "one record")
        Self.clearErrors()
        var written = 0
        let code = unsafe plain.withUnsafeReadableBytes { bytes in
            unsafe SSL_write_ex(ssl, bytes.baseAddress, count, &written)
        }
        if code == 1 { return true }
        guard try isWaiting(code) else { throw .cutOff }
        return false
    }

    /// Has the other end told that nothing more will come.
    func sayFarewell() {
        // In the middle of a handshake there is none.
        if unsafe SSL_in_init(ssl) == 0 { unsafe SSL_shutdown(ssl) }
        ERR_clear_error()
    }

    /// How much is to be sent.
    var leavingBytes: Int { Int(unsafe BIO_ctrl_pending(leaving)) }

    /// Hands out what is to be sent.
    func takeLeaving(into buffer: inout ByteBuffer) {
        let count = leavingBytes
        guard count > 0 else { return }
        unsafe buffer.writeWithUnsafeMutableBytes(minimumWritableBytes: count) { target in
            max(0, Int(unsafe BIO_read(leaving, target.baseAddress, Int32(count))))
        }
    }

    /// Lets go of memory that is needed only while bytes are on their way.
    func rest() {
        unsafe keelson_tls_release(arrived, Self.keptBytesMax)
        unsafe keelson_tls_release(leaving, Self.keptBytesMax)
    }
}

/// What is known of the other end once hands are shaken.
extension TLSSession {
    /// The protocol that both speak, if they have agreed on one.
    var negotiatedProtocol: String? {
        var start: UnsafePointer<UInt8>?
        var count: UInt32 = 0
        unsafe SSL_get0_alpn_selected(ssl, &start, &count)
        guard count > 0 else { return nil }
        return unsafe String(
            decoding: UnsafeBufferPointer(start: start, count: Int(count)), as: UTF8.self)
    }

    var isResumed: Bool { unsafe SSL_session_reused(ssl) == 1 }

    var hasPeerCertificate: Bool { unsafe SSL_get0_peer_certificate(ssl) != nil }

    /// Whether a server with this context would judge the client's certificate differently than the
    /// handshake did. Only the first call with each context verifies it.
    func hasOutdatedVerdict(under current: TLSContext) -> Bool {
        guard current !== verifier ?? context,
            let certificate = unsafe SSL_get0_peer_certificate(ssl),
            let check = unsafe X509_STORE_CTX_new()
        else { return false }
        defer {
            unsafe X509_STORE_CTX_free(check)
            ERR_clear_error()
        }
        verifier = current
        let isValid: Bool =
            unsafe X509_STORE_CTX_init(
                check, SSL_CTX_get_cert_store(current.pointer), certificate,
                SSL_get_peer_cert_chain(ssl)) == 1 && X509_verify_cert(check) == 1
        return unsafe isValid != (SSL_get_verify_result(ssl) == Int(X509_V_OK))
    }

    /// The other end's certificate in DER; nil without one, or if it was not found good.
    var peerCertificate: Bytes? {
        guard unsafe SSL_get_verify_result(ssl) == Int(X509_V_OK),
            let certificate = unsafe SSL_get0_peer_certificate(ssl)
        else { return nil }
        let count = Int(unsafe i2d_X509(certificate, nil))
        guard count > 0 else { return nil }
        return unsafe Bytes(unsafeUninitializedCapacity: count) { target, filled in
            var next = target.baseAddress
            filled = max(0, Int(unsafe i2d_X509(certificate, &next)))
        }
    }
}

/// What went wrong.
extension TLSSession {
    /// Whether a call without success waits for more; if not, the other end has said farewell.
    /// - Throws: why it can have no success.
    private func isWaiting(_ code: Int32) throws(TLSError) -> Bool {
        switch unsafe SSL_get_error(ssl, code) {
        case SSL_ERROR_WANT_READ: return true
        case SSL_ERROR_ZERO_RETURN: return false
        default: throw failure()
        }
    }

    /// The last thing that OpenSSL complains of.
    private func failure() -> TLSError {
        let code = ERR_peek_last_error()
        defer { ERR_clear_error() }
        let text = unsafe ERR_reason_error_string(code).map { unsafe String(cString: $0) }
        guard ERR_GET_LIB(code) == ERR_LIB_SSL else { return .failed(text ?? "error \(code)") }
        switch ERR_GET_REASON(code) {
        case SSL_R_CERTIFICATE_VERIFY_FAILED: return flaw()
        case SSL_R_PEER_DID_NOT_RETURN_A_CERTIFICATE: return .noCertificate
        case SSL_R_WRONG_VERSION_NUMBER, SSL_R_HTTP_REQUEST, SSL_R_HTTPS_PROXY_REQUEST:
            return .notTLS
        case SSL_AD_REASON_OFFSET...:
            // "tlsv1 alert unknown ca" and the like.
            let words = (text ?? "alert \(code)").split(separator: " ")
            let last = words.drop { $0 != "alert" }.dropFirst()
            return .refused(last.joined(separator: " "))
        default: return .failed(text ?? "error \(code)")
        }
    }

    /// What is wrong with the other end's certificate.
    private func flaw() -> TLSError {
        let code = unsafe SSL_get_verify_result(ssl)
        if isServer, context.check != nil, let own = CertificateCheck.error(Int32(code)) { return own }
        switch Int32(code) {
        case X509_V_ERR_CERT_HAS_EXPIRED: return .certificateExpired
        case X509_V_ERR_HOSTNAME_MISMATCH, X509_V_ERR_IP_ADDRESS_MISMATCH:
            return .wrongHost(host ?? "")
        case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT, X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT_LOCALLY,
            X509_V_ERR_UNABLE_TO_VERIFY_LEAF_SIGNATURE, X509_V_ERR_DEPTH_ZERO_SELF_SIGNED_CERT,
            X509_V_ERR_SELF_SIGNED_CERT_IN_CHAIN:
            return .unknownAuthority
        default:
            return .badCertificate(
                unsafe X509_verify_cert_error_string(code).map { unsafe String(cString: $0) }
                    ?? "error \(code)")
        }
    }
}
