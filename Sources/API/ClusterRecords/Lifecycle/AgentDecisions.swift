/// What an agent does with its data directory when it starts.
package enum AgentStartup: Equatable, Sendable {
    package enum Certificate: Sendable {
        case missing, expired, valid
    }

    case join
    /// If the join fails, it still runs the pods that it has.
    case joinOrResume
    case resume
    case refuse

    /// - Parameter isTokenOfKnownCA: nil without a join token.
    package init(_ certificate: Certificate, isTokenOfKnownCA: Bool?) {
        self =
            switch (certificate, isTokenOfKnownCA) {
            case (.missing, nil): .refuse
            case (.missing, _): .join
            case (_, nil), (.valid, true): .resume
            default: .joinOrResume
            }
    }
}

/// Why an agent's check-in has failed.
package enum CheckInFailure: Equatable, Sendable {
    /// The end of a server's message to a node that was removed.
    package static let removalSuffix: String = "from the cluster"

    case outage
    /// One side does not accept the other's certificate.
    case credentials
    /// It waits for `keelson node admit`.
    case notAdmitted
    case removed

    package init(code: Int, message: String, hasMetUnknownCA: Bool) {
        self =
            if code != 401 {
                hasMetUnknownCA ? .credentials : .outage
            } else if message.hasSuffix(Self.removalSuffix) {
                .removed
            } else {
                message.contains("is not admitted") ? .notAdmitted : .credentials
            }
    }

    /// Only a token that the agent has not run with overrides an operator's decision.
    package func callsForJoin(isTokenNew: Bool) -> Bool {
        self == .credentials || self != .outage && isTokenNew
    }
}
