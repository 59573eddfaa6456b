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

    /// For logs and for people.
    package var description: String {
        switch self {
        case .certificateExpired: "the other end's certificate has expired"
        case .unknownAuthority: "the other end's certificate is signed by an unknown authority"
        case .wrongHost(let host): "the other end's certificate is not for \(host)"
        case .badCertificate(let reason): "the other end's certificate is refused: \(reason)"
        case .noCertificate: "the other end shows no certificate"
        case .refused(let reason): "the other end refuses the TLS connection: \(reason)"
        case .notTLS: "the other end does not speak TLS"
        case .noHandshake: "the other end hung up during the TLS handshake"
        case .cutOff: "the TLS connection was cut off"
        case .stalled: "the other end stalls the TLS connection"
        case .badHost(let host): "\"\(host)\" is no name of a server"
        case .failed(let reason): "TLS failed: \(reason)"
        }
    }
}
