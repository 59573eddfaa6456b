package import NIOCore
package import Transport

/// How a remote store is reached.
package struct RemoteSettings: Sendable {
    /// The members to try, in this order; at least one.
    package var endpoints: [EtcdEndpoint]
    /// Certificates; nil for plain text except where an endpoint says https.
    package var tls: ClientTLSFiles?
    /// How long one endpoint may take to answer a connection.
    package var dialTimeout = TimeAmount.seconds(2)
    /// How long a call may take, repetitions included; above the store's own limit of 7 seconds,
    /// so that it is the store that says what happened.
    package var callTimeout = TimeAmount.seconds(10)
    /// Ask for an error as soon as there is no leader, instead of waiting for one.
    package var requiresLeader = true
    /// The store may be an etcd whose progress notifications overtake events (`ProgressCheck`).
    package var checksProgress: Bool = false

    /// The user to authenticate as; nil for none, or for the certificate's.
    package var login: (user: String, password: String)?

    /// Takes the unary calls instead of a connection to the endpoints.
    package var relay: (any CallRelay)?

    /// Settings for these members.
    package init(endpoints: [EtcdEndpoint]) {
        self.endpoints = endpoints
    }

    /// The certificates that etcdctl's variables name; nil if they name none.
    package static func tlsFiles(_ variables: [String: String]) -> ClientTLSFiles? {
        func path(_ name: String) -> String? { variables[name].flatMap { $0.isEmpty ? nil : $0 } }
        var files = ClientTLSFiles()
        files.trustedAuthorities = path("ETCDCTL_CACERT")
        files.certificate = path("ETCDCTL_CERT")
        files.key = path("ETCDCTL_KEY")
        files.skipsVerification = variables["ETCDCTL_INSECURE_SKIP_TLS_VERIFY"] == "true"
        return files == ClientTLSFiles() ? nil : files
    }

    /// The user and password of `--user NAME[:PASSWORD]` and `--password`, as etcdctl reads them;
    /// nil without a user. The password is nil if neither has it.
    package static func login(user: String?, password: String?) -> (String, String?)? {
        guard let user, !user.isEmpty else { return nil }
        if let password, !password.isEmpty { return (user, password) }
        guard let colon = user.firstIndex(of: ":") else { return (user, nil) }
        return (String(user[..<colon]), String(user[user.index(after: colon)...]))
    }

    /// The files with which to speak to an endpoint; nil for plain text.
    func tls(for endpoint: EtcdEndpoint) -> ClientTLSFiles? {
        switch endpoint.isSecure {
        case true?: tls ?? ClientTLSFiles()
        case false?: nil
        case nil: tls
        }
    }
}
