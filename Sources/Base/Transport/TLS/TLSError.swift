/// Why there is no TLS connection, or no longer.
package enum TLSError: Error, Equatable, CustomStringConvertible {
    /// The other end's certificate was valid until some day.
    case certificateExpired
    /// No authority that counts has signed the other end's certificate.
    case unknownAuthority
    /// The server's certificate is for others than this host.
    case wrongHost(String)
    /// The other end's certificate is not accepted for another reason.
    case badCertificate(String)
    /// The other end had to show a certificate.
    case noCertificate
    /// The other end has said why it hangs up.
    case refused(String)
    /// What came is something else.
    case notTLS
    /// The other end has hung up before the connection was there.
    case noHandshake
    /// The other end has hung up without a farewell: what it wanted to say may be incomplete.
    case cutOff
    /// The other end makes us wait with what we have to say, or changes its keys without end.
    case stalled
    /// No server can have this name.
    case badHost(String)
    /// What else OpenSSL says.
    case failed(String)

    /// Whether it is the other end's certificate that is not accepted.
    var isOfCertificate: Bool {
        switch self {
        case .certificateExpired, .unknownAuthority, .badCertificate, .noCertificate: true
        default: false
        }
    }

    /// For logs and for people.
    package var description: String {
        switch self {
        case .certificateExpired: "the peer's certificate has expired"
        case .unknownAuthority: "the peer's certificate is signed by an unknown authority"
        case .wrongHost(let host): "the peer's certificate is not valid for \(host)"
        case .badCertificate(let reason): "the peer's certificate is rejected: \(reason)"
        case .noCertificate: "the peer sent no certificate"
        case .refused(let reason): "the peer rejected the TLS connection: \(reason)"
        case .notTLS: "the peer does not speak TLS"
        case .noHandshake: "the peer closed the connection during the TLS handshake"
        case .cutOff: "the TLS connection was cut off"
        case .stalled: "the TLS connection stalled"
        case .badHost(let host): "\"\(host)\" is not a valid server name"
        case .failed(let reason): "TLS failed: \(reason)"
        }
    }
}
