package import Messages
package import ResourceModel

/// A value under `/keelson/`, stored as JSON.
package protocol ClusterRecord: Equatable, Sendable {
    /// Nil for a value that is missing or damaged.
    init?(json: JSON?)
    var json: JSON { get }
}

extension ClusterRecord {
    package init?(stored bytes: [UInt8]) { self.init(json: try? JSON(parsing: bytes)) }
}

/// The records of one type under a prefix, by node name unless noted.
package struct RecordKind<Record: ClusterRecord>: Sendable {
    package let prefix: String

    private init(_ name: String) { prefix = RecordKey.root + name + "/" }

    package func key(_ name: String) -> String { prefix + name }
}

extension RecordKind<TokenRecord> {
    /// By token ID.
    package static var tokens: Self { Self("tokens") }
}

extension RecordKind<AgentRecord> {
    package static var agents: Self { Self("agents") }
    /// Agents with a valid certificate that the store does not know.
    package static var waiting: Self { Self("waiting") }
}

extension RecordKind<Revocation> {
    /// By registration.
    package static var revoked: Self { Self("revoked") }
}

extension RecordKind<ServerRecord> {
    /// By member ID; with an external store, by address.
    package static var servers: Self { Self("servers") }
}

extension RecordKind<NodeEndpoint> {
    /// A server without a node has `@MEMBER`.
    package static var endpoints: Self { Self("nodes") }
}

extension RecordKind<AwaitedMachine> {
    package static var awaited: Self { Self("awaited") }
}

extension RecordKind<ClaimRecord> {
    package static var claims: Self { Self("claims") }
}

extension RecordKind<CredentialsRecord> {
    package static var credentials: Self { Self("agent-credentials") }
}

extension RecordKind where Record == KeelsonV1.Release {
    /// A server without a node has its member's name.
    package static var releases: RecordKind<KeelsonV1.Release> { Self("releases") }
}
