internal import ResourceModel

/// What `--system-reserved` keeps from pods, for the machine and Keelson itself.
package struct SystemReserved: Sendable, Equatable {
    package var cpuThousandths: Int64 = 0
    package var memoryBytes: Int64 = 0
    package var ephemeralBytes: Int64 = 0

    package init() {}

    /// Reads a list such as `cpu=500m,memory=1Gi,ephemeral-storage=10Gi`.
    package init?(flag text: String) {
        for item in text.split(separator: ",") {
            let parts: [String] = item.split(separator: "=", omittingEmptySubsequences: false)
                .map { $0.filter { !$0.isWhitespace } }
            guard parts.count == 2, let quantity = try? Quantity(parsing: parts[1]),
                quantity.billionths >= 0
            else { return nil }
            switch parts[0] {
            case "cpu": cpuThousandths = quantity.thousandthsRoundedUp
            case "memory": memoryBytes = quantity.roundedUp
            case "ephemeral-storage": ephemeralBytes = quantity.roundedUp
            default: return nil
            }
        }
    }
}
