internal import Glibc

/// The certificate files of a listener, as etcd's flags name them.
package struct TLSFiles: Sendable, Equatable {
    /// PEM file with the certificate chain.
    package var certificate: String
    /// PEM file with the private key.
    package var key: String
    /// PEM file with the authorities that clients' certificates must be signed by; nil to trust
    /// the system's.
    package var trustedAuthorities: String?
    /// Whether a client must show a valid certificate.
    package var requiresClientCertificate: Bool
    /// Whether a client may show one (and is then held to it).
    package var acceptsClientCertificate: Bool
    /// Versions, cipher suites, revocation and allowed names.
    package var policy: TLSPolicy = TLSPolicy()
    /// The certificate for outgoing connections, where it is not the listener's.
    package var clientCertificate: String?
    /// Its key.
    package var clientKey: String?
    /// Outgoing connections accept any server, as self-signed certificates need.
    package var skipsVerification: Bool = false

    /// A secret file from which the keys of session tickets are derived; its reader can pose as any client.
    /// Without it sessions are not resumed. Tickets end when it or the trusted authorities change.
    package var ticketSecret: String?

    /// Names the files.
    package init(
        certificate: String, key: String, trustedAuthorities: String? = nil,
        requiresClientCertificate: Bool = false, acceptsClientCertificate: Bool = false
    ) {
        self.certificate = certificate
        self.key = key
        self.trustedAuthorities = trustedAuthorities
        self.requiresClientCertificate = requiresClientCertificate
        self.acceptsClientCertificate = acceptsClientCertificate
    }

    /// Reads the files as a server would.
    /// - Throws: if a file cannot be read, or the key is not that of the certificate.
    package func check() throws {
        _ = try TLSContexts(files: self)
    }
}

/// Makes TLS contexts from files and makes them anew when a file has changed, so that
/// certificates are renewed without a restart (etcd reads them for each handshake). Belongs to
/// one event loop.
final class TLSContexts {
    /// Which end of a connection the contexts are for.
    enum Role {
        /// Serves clients, with HTTP/2 and HTTP/1.1 on offer.
        case server
        /// Accepts other members.
        case peerServer
        /// Connects to other members.
        case peerClient
    }

    let files: TLSFiles
    private let role: Role
    private var context: TLSContext
    private var stamps: [FileStamp]

    /// - Throws: which file cannot be read or does not fit.
    init(files: TLSFiles, role: Role = .server) throws(TLSFileError) {
        self.files = files
        self.role = role
        stamps = Self.stamps(of: files)
        context = try Self.make(files, role)
    }

    /// The context for a new connection. While changed files cannot be read or do not fit, the
    /// last good context serves on.
    func current() -> TLSContext {
        let now = Self.stamps(of: files)
        guard now != stamps else { return context }
        // Half-written files are tried again with the next connection.
        if let fresh = try? Self.make(files, role) {
            context = fresh
            stamps = now
        }
        return context
    }

    private static func make(_ files: TLSFiles, _ role: Role) throws(TLSFileError) -> TLSContext {
        let context: TLSContext
        if role == .peerClient {
            context = try TLSContext(
                client: TLSContext.Identity(
                    certificate: files.clientCertificate ?? files.certificate,
                    key: files.clientKey ?? files.key),
                authorities: files.trustedAuthorities, skipsVerification: files.skipsVerification)
        } else {
            context = try TLSContext(
                server: TLSContext.Identity(certificate: files.certificate, key: files.key),
                protocols: role == .server ? ["h2", "http/1.1"] : [],
                clients: files.requiresClientCertificate
                    ? .required : files.acceptsClientCertificate ? .optional : .ignored,
                authorities: files.trustedAuthorities)
        }
        try context.restrict(files.policy)
        if let secret = files.ticketSecret, let trusted = files.trustedAuthorities {
            context.acceptTickets(keyedBy: [secret, trusted])
        }
        return context
    }

    private struct FileStamp: Equatable {
        var inode: UInt
        var seconds: Int
        var nanoseconds: Int
        var size: Int
    }

    // SAFETY: `stat` fills the structure that is passed to it.
    private static func stamps(of files: TLSFiles) -> [FileStamp] {
        let paths: [String?] = [
            files.certificate, files.key, files.trustedAuthorities, files.clientCertificate,
            files.clientKey, files.policy.revocationList,
        ]
        return paths.compactMap { path in
            guard let path else { return nil }
            var facts = stat()
            guard unsafe stat(path, &facts) == 0 else { return nil }
            return FileStamp(
                inode: UInt(facts.st_ino), seconds: facts.st_mtim.tv_sec,
                nanoseconds: facts.st_mtim.tv_nsec, size: Int(facts.st_size))
        }
    }
}

/// Why a certificate file is of no use.
package struct TLSFileError: Error, Equatable, CustomStringConvertible {
    /// The file.
    package let path: String
    /// What is wrong with it.
    package let problem: String

    /// For the operator.
    package var description: String { "\(path) \(problem)" }

    /// A file does not hold what it should; `about` finds out why.
    struct Unreadable: Error {}

    /// Reads a file and says what is wrong with it where that fails.
    // SAFETY: `open` reads the path, `strerror` answers a text that is copied at once.
    static func about<Value>(
        _ path: String, _ kind: String, _ read: (String) throws -> Value
    ) throws(TLSFileError) -> Value {
        do {
            return try read(path)
        } catch let error as TLSFileError {
            throw error
        } catch {
            let file = unsafe open(path, O_RDONLY | O_CLOEXEC)
            let code = errno
            guard file >= 0 else {
                let reason = unsafe String(cString: strerror(code))
                throw TLSFileError(path: path, problem: "cannot be read: \(reason)")
            }
            close(file)
            throw TLSFileError(path: path, problem: "holds no \(kind) in PEM form")
        }
    }
}
