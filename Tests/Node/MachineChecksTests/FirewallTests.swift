import Foundation
import MachineChecks
import ResourceModel
import ServiceModel
import Testing

@Suite struct FirewallTests {
    private static func traffic(peer device: String? = nil) -> PodTraffic {
        var traffic = PodTraffic(
            pods: IPv4Range(cidr: "10.244.0.0/16")!, subnet: IPv4Range(cidr: "10.244.0.0/24")!)
        (traffic.uplink, traffic.apiPort, traffic.clusterPorts) = ("eth0", 6443, [6443])
        traffic.peers = [device].compactMap { $0 }.map {
            PodTraffic.Peer(
                subnet: IPv4Range(cidr: "10.244.1.0/24")!, gateway: IPv4Address(10, 9, 0, 2),
                device: $0)
        }
        return traffic
    }

    private func message(_ table: FilterTable, peer: String? = nil) -> String {
        table.problems(for: Self.traffic(peer: peer)).map(\.message).joined()
    }

    private func iptables(_ lines: String, peer: String? = nil) throws -> String {
        let listing = "*filter\n" + lines.replacing("; ", with: "\n")
        return message(
            try #require(FilterTable(iptablesSave: listing, program: "iptables")), peer: peer)
    }

    @Test(arguments: [
        (":INPUT DROP", "iptables -I INPUT -i kbr0 -j ACCEPT"),
        (":OUTPUT DROP", "iptables -I OUTPUT -o kbr0 -j ACCEPT"),
        (":FORWARD ACCEPT; -A FORWARD -j REJECT --reject-with icmp-host-prohibited", "rules.v4"),
        (":FORWARD DROP; -A FORWARD -o kbr0 -j ACCEPT", "-I FORWARD -i kbr0"),
        (":FORWARD DROP; -A FORWARD ! -i kbr0 -j ACCEPT", "-I FORWARD"),
        (":FORWARD ACCEPT; -A FORWARD -i kbr0 -j DROP; -A FORWARD -i kbr0 -j ACCEPT", "-I FORWARD"),
        (":INPUT DROP; -A INPUT -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT", "-I INPUT"),
        (":INPUT DROP; -A INPUT -m limit --limit 3/min -j LOG", "-I INPUT"),
        (":INPUT DROP; -A INPUT -p udp -j ACCEPT", "-I INPUT"),
        (":INPUT DROP; :a -; -A INPUT -g a; -A INPUT -j ACCEPT", "-I INPUT"),
        (#":INPUT ACCEPT; -A INPUT -m comment --comment "no \" -j ACCEPT" -j DROP"#, "-I INPUT"),
        (
            ":FORWARD DROP; :DOCKER-USER -; -A FORWARD -j DOCKER-USER; -A DOCKER-USER -j RETURN; "
                + "-A FORWARD -i docker0 ! -o docker0 -j ACCEPT",
            "`systemctl edit docker`. Run: iptables -I DOCKER-USER -i kbr0 -j ACCEPT"
        ),
        (":FORWARD DROP; :INPUT_ZONES -", "firewall-cmd --permanent"),
    ])
    func `rules that drop pods' packets are reported`(_ rules: String, _ remedy: String) throws {
        #expect(try iptables(rules).contains(remedy))
    }

    @Test(arguments: [
        ":INPUT ACCEPT; :FORWARD ACCEPT", ":INPUT DROP; -A INPUT -i kbr+ -j ACCEPT",
        ":FORWARD DROP; -A FORWARD -s 10.0.0.0/8 -j ACCEPT",
        ":INPUT DROP; -A INPUT -p udp -m multiport --dports 53,10000:11000 -j ACCEPT; -A INPUT -p tcp -j ACCEPT",
        ":INPUT DROP; -A INPUT -m set --match-set friends src -j ACCEPT",
        ":INPUT ACCEPT; -A INPUT -m mark --mark 0x8000/0x8000 -j DROP",
        ":INPUT ACCEPT; -A INPUT -p tcp -m tcp --dport 22 -j DROP",
        ":INPUT DROP; :a -; -A INPUT -j a; -A INPUT -j ACCEPT",
        ":FORWARD DROP; :DOCKER-USER -; -A FORWARD -j DOCKER-USER; -A DOCKER-USER -i kbr0 -j ACCEPT",
    ])
    func `rules that pass them, or may, are not`(_ rules: String) throws {
        #expect(try iptables(rules) == "")
    }

    @Test func `the ports of the cluster count once there is another node`() throws {
        let rules = ":INPUT DROP; -A INPUT -i kbr0 -j ACCEPT"
        #expect(try iptables(rules) == "")
        #expect(
            try iptables(rules, peer: "eth0").hasSuffix("-I INPUT -p tcp --dport 6443 -j ACCEPT"))
        #expect(try iptables(rules, peer: "kvx0").contains("-p udp --dport 8472"))
        #expect(try iptables(rules + "; -A INPUT -s 10.9.0.0/24 -j ACCEPT", peer: "eth0") == "")
    }

    /// The listings are those of Debian 12's firewalld and ufw, before and after these remedies.
    @Test(arguments: [
        ("firewalld", "--add-source=10.244.0.0/16 && firewall-cmd --permanent --add-port=6443/tcp"),
        (
            "ufw",
            "ufw allow in on kbr0 && ufw route allow in on kbr0 && ufw route allow out on kbr0"
        ),
    ])
    func `a real firewall is named until its remedy is applied`(_ name: String, _ remedy: String)
        throws
    {
        func table(_ state: String) throws -> FilterTable {
            let file = URL(filePath: #filePath).deletingLastPathComponent()
                .appending(path: "Recorded/\(name)-\(state).txt")
            let text = try String(contentsOf: file, encoding: .utf8)
            return try FilterTable(iptablesSave: text, program: "iptables")
                ?? FilterTable(nftables: JSON(parsing: Array(text.utf8)))
        }
        let closed = message(try table("closed"), peer: "eth0")
        #expect(closed.contains("\(name) drops") && closed.contains(remedy), "\(closed)")
        #expect(message(try table("open"), peer: "eth0") == "")
    }
}
