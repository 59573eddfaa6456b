internal import ServiceModel
internal import ServiceRules

extension FilterTable {
    /// What of the traffic this table drops, with commands in the terms of the program that manages
    /// it: rules added behind its back are lost at its next reload.
    package func problems(for traffic: PodTraffic) -> [MachineProblem] {
        var openings: [MissingFirewallRule] = []
        for packet in traffic.bridged {
            for chain in chains(dropping: packet) {
                let sides: [MissingFirewallRule.Match] =
                    packet.hook == .forward
                    ? [.fromBridge, .toBridge] : [packet.hook == .input ? .fromBridge : .toBridge]
                openings += sides.map {
                    MissingFirewallRule(chain: chain, hook: packet.hook, match: $0)
                }
            }
        }
        var dropped: [String] = openings.isEmpty ? [] : ["the pods' packets"]
        // A port may be open to some nodes only, such as the store's to the servers.
        for packets in traffic.fromPeers
        where packets.allSatisfy({ !chains(dropping: $0).isEmpty }) {
            let match: MissingFirewallRule.Match = .port(packets[0].transport, packets[0].port)
            openings += chains(dropping: packets[0]).map {
                MissingFirewallRule(chain: $0, hook: .input, match: match)
            }
            dropped.append("the other nodes' packets to \(packets[0].port)/\(packets[0].transport)")
        }
        guard !openings.isEmpty else { return [] }
        let firewall: Firewall = manager(of: openings)
        var commands: [String] = []
        for command in openings.flatMap({ firewall.commands(for: $0, pods: traffic.pods) })
        where !commands.contains(command) {
            commands.append(command)
        }
        if case .firewalld = firewall { commands.append("firewall-cmd --reload") }
        let message: String =
            "\(firewall.name) drops \(dropped.joined(separator: " and ")). \(firewall.persistence)"
            + "Run: \(commands.joined(separator: " && "))"
        return [MachineProblem(.firewall, message)]
    }

    private func manager(of openings: [MissingFirewallRule]) -> Firewall {
        if syntax == .nftables("inet firewalld") || chains["INPUT_ZONES"] != nil {
            return .firewalld
        }
        if chains["ufw-user-input"] != nil || chains["ufw-before-input"]?.isEmpty == false {
            return .ufw
        }
        switch syntax {
        case .nftables(let table): return .nftables(table: table)
        case .iptables(let program):
            let isDocker: Bool =
                chains["DOCKER-USER"] != nil && openings.allSatisfy { $0.hook == .forward }
            return isDocker ? .docker(program: program) : .iptables(program: program)
        }
    }
}

/// A rule that a base chain lacks.
private struct MissingFirewallRule {
    enum Match {
        case fromBridge, toBridge
        case port(String, UInt16)
    }

    var chain: String
    var hook: Packet.Hook
    var match: Match
}

private enum Firewall {
    case ufw, firewalld
    case docker(program: String)
    case iptables(program: String)
    case nftables(table: String)

    var name: String {
        switch self {
        case .ufw: "the firewall ufw"
        case .firewalld: "firewalld"
        case .docker: "Docker's firewall"
        case .iptables(let program): "the \(program) firewall"
        case .nftables(let table): "the firewall in the nftables table \(table)"
        }
    }

    /// Empty where the commands outlive a reboot by themselves.
    var persistence: String {
        switch self {
        case .ufw, .firewalld: ""
        case .docker:
            "For the next reboot, also add each command as an ExecStartPost= line under [Service] "
                + "with `systemctl edit docker`. "
        case .iptables:
            "For the next reboot, also add the rules where the others are loaded from, such as "
                + "/etc/iptables/rules.v4 of iptables-persistent. "
        case .nftables:
            "For the next reboot, also add the rules at the top of their chains in "
                + "/etc/nftables.conf. "
        }
    }

    func commands(for opening: MissingFirewallRule, pods: IPv4Range) -> [String] {
        let bridge: String = NodeNetwork.bridge
        let words: (ufw: String, iptables: String, nft: String) =
            switch opening.match {
            case .fromBridge: ("in on \(bridge)", "-i \(bridge)", "iifname \(bridge)")
            case .toBridge: ("out on \(bridge)", "-o \(bridge)", "oifname \(bridge)")
            case .port(let transport, let port):
                (
                    "\(port)/\(transport)", "-p \(transport) --dport \(port)",
                    "\(transport) dport \(port)"
                )
            }
        switch self {
        case .ufw: return ["ufw \(opening.hook == .forward ? "route " : "")allow \(words.ufw)"]
        case .firewalld:
            let program: String = "firewall-cmd --permanent"
            if case .port = opening.match { return ["\(program) --add-port=\(words.ufw)"] }
            return [
                "\(program) --zone=trusted --add-interface=\(bridge)",
                "\(program) --zone=trusted --add-source=\(pods)",
            ]
        case .docker(let program): return ["\(program) -I DOCKER-USER \(words.iptables) -j ACCEPT"]
        case .iptables(let program):
            return ["\(program) -I \(opening.chain) \(words.iptables) -j ACCEPT"]
        case .nftables(let table):
            return ["nft insert rule \(table) \(opening.chain) \(words.nft) accept"]
        }
    }
}
