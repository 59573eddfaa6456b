internal import ServiceRules

/// Keeps the pods of a rehearsal on their machine. Its own table outlives each change of the
/// Services' rules, and comes after their DNAT.
package enum EgressFilter {
    private static let table: String = "inet keelson-rehearsal"

    /// Blocks.
    package static func set(isBlocking: Bool) throws(HostNetworkError) {
        var lines: [String] = ["add table \(table)", "delete table \(table)"]
        if isBlocking {
            lines += [
                "add table \(table)",
                "add chain \(table) egress { type filter hook forward priority -10; }",
                "add rule \(table) egress iifname \(NodeNetwork.bridge) oifname != \(NodeNetwork.bridge) "
                    + "ct direction != reply reject",
            ]
        }
        try HostCommand.run(["nft", "-f", "-"], input: lines.joined(separator: "\n") + "\n")
    }
}
