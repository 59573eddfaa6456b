/// How clients are authenticated once authentication is enabled.
package struct AuthSettings: Sendable, Equatable {
    /// `simple`, or `jwt` with its options.
    package var tokenOption: String = "simple"
    /// Seconds without use after which a simple token expires.
    package var tokenSeconds: Int64 = 300
    package var bcryptCost: Int = 10
    /// The common name of a client certificate names a user.
    package var usesCommonNames: Bool = false

    /// etcd's defaults.
    package init() {}
}

extension StoreFlag {
    static let authentication: [StoreFlag] = [
        text("auth-token", "simple, or jwt,priv-key=FILE,sign-method=RS256") {
            $0.auth.tokenOption = $1.isEmpty ? "simple" : $1
        },
        number("auth-token-ttl", "TTL of simple tokens in seconds (300)", atLeast: 0) {
            if $1 > 0 { $0.auth.tokenSeconds = Int64(min($1, 1 << 30)) }
        },
        number("bcrypt-cost", "cost of password hashes, 4 to 31 (10)", atLeast: 0) {
            if (4...31).contains($1) {
                $0.auth.bcryptCost = $1
            } else {
                $0.ignoredFlags.append("bcrypt-cost")
            }
        },
    ]
}
