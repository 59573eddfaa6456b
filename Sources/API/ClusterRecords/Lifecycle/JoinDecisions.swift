internal import ResourceModel

/// What a server makes of a join token.
package enum TokenCheck: Equatable, Sendable {
    case valid(TokenRecord)
    case refused(String)

    /// - Parameter record: the one with the token's ID.
    package init(_ record: TokenRecord?, secretHash: String, for role: JoinRole, nowSeconds: Int64)
    {
        self =
            if let record, record.secretHash == secretHash {
                if record.expires <= nowSeconds {
                    .refused("the join token expired at \(Timestamp.text(seconds: record.expires))")
                } else if role == .server, record.role != .server {
                    .refused("this token is for agents, and a server needs a server token")
                } else {
                    .valid(record)
                }
            } else {
                .refused("the join token is not valid")
            }
    }
}

/// What the cluster has under the name that a machine asks for.
package struct NodeNameUsage: Sendable {
    let hasNode: Bool
    let agent: AgentRecord?
    let awaited: JoinRole?

    package init(hasNode: Bool = false, agent: AgentRecord? = nil, awaited: JoinRole? = nil) {
        (self.hasNode, self.agent, self.awaited) = (hasNode, agent, awaited)
    }
}

/// What a server does about an agent with a valid token.
package enum AgentAdmission: Equatable, Sendable {
    case register
    /// It is registered, and only needs a certificate.
    case renew
    /// It takes the name of an agent that has not been back since a restore.
    case replace
    case refuseName
    /// An agent that retries its old token by itself must not undo its removal.
    case refuseRemoved

    /// - Parameter lastRestore: a token from before it must not take the name of an agent that is
    ///   on its way.
    package init(
        _ agent: AgentRecord, name: NodeNameUsage, token: TokenRecord, lastRestore: Int64?,
        isRevoked: Bool, isRenewal: Bool
    ) {
        self =
            if isRevoked, isRenewal {
                .refuseRemoved
            } else if name.awaited == .agent, token.restoreTime == lastRestore {
                .replace
            } else if name.agent == agent {
                .renew
            } else {
                name.hasNode || name.agent != nil ? .refuseName : .register
            }
    }
}

/// What a server does about another with a valid token.
package enum ServerAdmission: Equatable, Sendable {
    case addLearner
    /// An earlier attempt has added its member, which has never started.
    case resume
    case refuseAddress
    case refuseName

    /// - Parameter atAddress: the member that has its peer URLs.
    package init(
        name: NodeNameUsage, isMemberName: Bool, atAddress: (name: String, isLearner: Bool)?
    ) {
        self =
            if let atAddress, !atAddress.name.isEmpty || !atAddress.isLearner {
                .refuseAddress
            } else if isMemberName || name.agent != nil || name.hasNode && name.awaited != .server {
                .refuseName
            } else {
                atAddress == nil ? .addLearner : .resume
            }
    }
}
