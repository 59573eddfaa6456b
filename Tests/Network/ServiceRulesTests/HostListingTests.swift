import ServiceModel
import ServiceRules
import Testing

@Suite struct HostListingTests {
    private static let own = """
        default via 192.168.1.1 dev eth0
        0.0.0.0/1 via 172.20.0.1 dev tun0
        10.96.0.0/16 dev kbr0 proto 107 scope link src 10.244.0.1
        unreachable 10.244.0.0/16 proto 107 metric 4096
        10.244.0.0/24 dev kbr0 proto 2 scope link src 10.244.0.1

        """

    @Test(
        arguments: [
            ("", nil), ("10.0.0.0/8 via 192.168.1.9 dev eth0", "--cluster-cidr"),
            ("10.96.3.4 dev wg0 scope link", "10.96.3.4/32 on wg0"),
            ("blackhole 10.244.7.0/24", "10.244.7.0/24"),
        ] as [(String, String?)])
    func `only other routes collide`(route: String, expected: String?) {
        let routes = HostListings.foreignRoutes(in: Self.own + route)
        let collision = HostRoute.collision(of: .podDefault, with: routes)
        #expect(expected.map { collision?.contains($0) == true } ?? (collision == nil))
    }

    @Test(arguments: [
        ("10.96.0.0/12", "10.96.0.0/16", "overlaps"), ("127.0.0.0/16", "10.96.0.0/16", "unicast"),
        ("10.244.0.0/25", "10.96.0.0/16", "mask-size"),
        ("10.244.0.0/16", "10.96.0.0/30", "12 to 27"),
    ])
    func `unusable ranges are refused`(pods: String, services: String, reason: String) {
        var request = NetworkRequest(mode: .pod)
        (request.pods, request.services) = (IPv4Range(cidr: pods), IPv4Range(cidr: services))
        let error = #expect(throws: NetworkConflict.self) { try request.resolve(stored: nil) }
        #expect(error?.description.contains(reason) == true)
    }

    @Test(arguments: ["10.244.0.1/16", "10.244.0.0", "10.244.0.0/33", "fd00::/64", "10.0.0.0/8/8"])
    func `malformed ranges are not read`(text: String) {
        #expect(IPv4Range(cidr: text) == nil)
    }

    @Test func `a pod's link must be up and on the bridge`() {
        let listing = """
            4: veth1@if2: <BROADCAST,MULTICAST,UP,LOWER_UP> mtu 1500 master kbr0 state UP
            5: veth2@if2: <BROADCAST,MULTICAST> mtu 1500 master kbr0 state DOWN
            6: veth3@if2: <BROADCAST,MULTICAST,UP,LOWER_UP> mtu 1500 state UP
            """
        #expect(
            HostListings.bridgePorts(in: listing) == [
                "veth1": true, "veth2": false, "veth3": false,
            ])
    }

    @Test func `a host port needs each of its rules`() {
        let rules = [
            "-A PREROUTING -m addrtype --dst-type LOCAL -j CNI-HOSTPORT-DNAT",
            "-A OUTPUT -m addrtype --dst-type LOCAL -j CNI-HOSTPORT-DNAT",
            "-A POSTROUTING -m comment --comment masquerade -j CNI-HOSTPORT-MASQ",
            "-A CNI-HOSTPORT-DNAT -p tcp -m comment --comment \"id: abc\" --dports 80 -j CNI-DN-1",
            "-A CNI-DN-1 -p tcp -m tcp --dport 80 -j DNAT --to-destination 10.244.0.2:80",
        ]
        #expect(HostListings.hasHostPorts(of: "abc", in: rules.joined(separator: "\n")))
        for lost in rules {
            let rest = rules.filter { $0 != lost }.joined(separator: "\n")
            #expect(!HostListings.hasHostPorts(of: "abc", in: rest))
        }
    }
}
