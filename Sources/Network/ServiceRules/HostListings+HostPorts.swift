extension HostListings {
    /// Input for `iptables-restore` that removes the chains which the CNI plugin portmap leaves
    /// behind, given the output of `iptables -t nat -S`. Nil if there are none, or if a container
    /// of other software still has a host port.
    package static func hostPortCleanup(in listing: String) -> String? {
        let lines: [Substring] = listing.split(separator: "\n")
        guard !lines.contains(where: { $0.hasPrefix("-N CNI-DN-") }) else { return nil }
        let own: [Substring] = lines.filter { line in
            line.split(separator: " ").contains { $0.hasPrefix("CNI-HOSTPORT-") }
        }
        let rules: [String] = own.filter { $0.hasPrefix("-A") }.map { "-D\($0.dropFirst(2))\n" }
        let chains: [String] = own.filter { $0.hasPrefix("-N") }.map { "-X\($0.dropFirst(2))\n" }
        return chains.isEmpty ? nil : "*nat\n\(rules.joined())\(chains.joined())COMMIT\n"
    }
}
