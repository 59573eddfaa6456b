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

    /// Whether the output of `iptables -t nat -S` leads packets to the host ports of a sandbox.
    package static func hasHostPorts(of sandbox: String, in listing: String) -> Bool {
        let rules: [Substring] = listing.split(separator: "\n")
        func has(_ chain: some StringProtocol, _ part: String) -> Bool {
            rules.contains { $0.hasPrefix("-A \(chain) ") && $0.contains(part) }
        }
        let entry: Substring? = rules.first {
            $0.hasPrefix("-A CNI-HOSTPORT-DNAT ") && $0.contains(sandbox)
        }
        guard let own = entry?.split(separator: " ").last else { return false }
        return has(own, "-j DNAT") && has("PREROUTING", "-j CNI-HOSTPORT-DNAT")
            && has("OUTPUT", "-j CNI-HOSTPORT-DNAT") && has("POSTROUTING", "-j CNI-HOSTPORT-MASQ")
    }
}
