/// The clients that a rule of an Ingress admits. Addresses are IPv4 addresses as numbers.
package struct IngressSources: Codable, Equatable, Sendable {
    /// Nil for all that are not denied.
    private let allowed: [ClosedRange<UInt32>]?
    private let denied: [ClosedRange<UInt32>]

    /// Nil if every client is admitted.
    package init?(allowed: [ClosedRange<UInt32>]?, denied: [ClosedRange<UInt32>]) {
        guard allowed != nil || !denied.isEmpty else { return nil }
        self.allowed = allowed
        self.denied = denied
    }

    package func admits(_ client: String) -> Bool {
        guard let address = ClientPolicy.number(client) else { return false }
        return allowed?.contains { $0.contains(address) } != false
            && !denied.contains { $0.contains(address) }
    }
}
