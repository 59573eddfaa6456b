internal import ResourceModel

// What a NetworkPolicy means, for the node that enforces it and for the diagnosis.

extension NetworkingV1.NetworkPolicy {
    /// - Parameter direction: `Ingress` or `Egress`.
    package func restricts(_ direction: String) -> Bool {
        spec.policyTypes.isEmpty ? direction == "Ingress" : spec.policyTypes.contains(direction)
    }
}

extension NetworkingV1.NetworkPolicyPort {
    package var transport: String { self.protocol ?? "TCP" }

    /// The ports that it allows at a destination; nil for a name that the destination does not have.
    package func numbers(at destination: PodSpec?) -> ClosedRange<UInt16>? {
        guard let port else { return 0...65_535 }
        let named: Int? = port.stringValue.flatMap {
            destination?.port(named: $0, transport: transport)
        }
        let number: Int64? = port.integerValue ?? named.map { Int64($0) }
        guard let low = number.flatMap({ UInt16(exactly: $0) }) else { return nil }
        let high: UInt16 = endPort.flatMap { UInt16(exactly: $0) } ?? low
        return low...max(low, high)
    }
}
