import ServiceModel
import ServiceRules
import Testing

@Suite struct ServiceRulesTests {
    private let node = NodeNetwork(
        cluster: .podDefault, subnet: IPv4Range(cidr: "10.244.0.0/24")!,
        address: IPv4Address(192, 168, 1, 2))

    private func web(_ endpoints: [String], _ proto: PortProtocol = .tcp) -> ServiceRecord {
        ServiceRecord(
            namespace: "default", name: "web", form: .virtual(IPv4Address(10, 96, 0, 20)),
            ports: [ServicePort(protocol: proto, number: 80)],
            endpoints: endpoints.map { Endpoint(address: IPv4Address($0)!, ports: ["": 8_080]) })
    }

    private func rules(_ services: ServiceRecord...) -> Ruleset {
        ServiceRules(services, on: node).ruleset
    }

    @Test(arguments: [("10.244.1.2", false), ("10.244.3.2", true)])
    func `distant endpoints are used only if no preferred one serves`(near: String, usesAll: Bool) {
        var service = web(["10.244.1.2", "10.244.2.2"])
        service.exposure.preferred = [IPv4Address(near)!]
        let chain = "\(rules(service).chains["service-10.96.0.20-tcp-80"]?.rules ?? [])"
        #expect(chain.contains("10.244.1.2") && chain.contains("10.244.2.2") == usesAll)
    }

    @Test func `a change rewrites the chain of its Service and nothing else`() {
        let old = rules(web(["10.244.1.2"]))
        #expect(old.script(replacing: old).isEmpty)
        let script = rules(web(["10.244.1.2", "10.244.1.3"])).script(replacing: old)
        let lines = script.split(separator: "\n").dropFirst()
        #expect(lines.allSatisfy { $0.contains("service-10.96.0.20-tcp-80") })
        #expect(script.contains("mod 2 map { 0 : 10.244.1.2 . 8080, 1 : 10.244.1.3 . 8080 }"))
    }

    @Test func `shares are split among the endpoints of each group`() {
        var service = web(["10.244.0.2", "10.244.0.3", "10.244.0.4", "10.244.0.5"])
        for (index, group) in ["stable", "stable", "canary", "unnamed"].enumerated() {
            service.endpoints[index].group = group
        }
        service.shares = ["stable": 75, "canary": 25, "empty": 50]
        #expect(
            rules(service).script(replacing: nil).contains(
                "mod 1000000 map { 0-374999 : 10.244.0.2 . 8080, 375000-749999 : 10.244.0.3 . 8080, "
                    + "750000-999999 : 10.244.0.4 . 8080 }"))
    }

    @Test(arguments: [
        ("00000000:0050 00000000:0000 0A", true), ("0201A8C0:0050 00000000:0000 0A", true),
        ("00000000000000000000000000000000:0050 0:0000 0A", true),
        ("0100007F:0050 00000000:0000 0A", false), ("0201A8C0:0050 0101A8C0:9000 01", false),
        ("00000000000000000000000001000000:0050 0:0000 0A", false),
    ])
    func `no rule takes a port on which a node listens`(socket: String, isReserved: Bool) {
        var ports = ReservedPorts()
        ports.add(socket: "   0: \(socket) 00000000:00000000", .tcp, at: node.address)
        var service = web(["10.244.0.2"])
        service.exposure.loadBalancerIPs = [node.address]
        let reserved = [node.address: ReservedPorts(annotation: ports.annotation)]
        let script = ServiceRules([service], on: node, reserved: reserved).ruleset.script(
            replacing: nil)
        #expect(script.contains("192.168.1.2 . tcp . 80") != isReserved)
    }

    @Test func `no text of a user reaches nft`() {
        var service = web(["10.244.0.2"])
        let text = "x\"; flush ruleset #"
        (service.name, service.namespace, service.ports[0].name) = (text, text, text)
        service.endpoints[0].ports = [text: 80]
        service.affinitySeconds = 5
        let script = rules(service).script(replacing: nil)
        #expect(script.contains("10.244.0.2:80") && !script.contains("flush ruleset"))
    }

    @Test func `a Local policy uses the endpoints of this node alone`() {
        var service = web(["10.244.0.2", "10.244.1.2"])
        service.exposure.nodePorts = ["": 30_080]
        service.exposure.isExternalLocal = true
        let ruleset = rules(service)
        #expect(
            ruleset.collections["node-ports"]?.elements
                == ["tcp . 30080 : goto external-10.96.0.20-tcp-80"])
        let pick = ruleset.chains["external-10.96.0.20-tcp-80"]?.rules.last ?? ""
        #expect(pick.hasSuffix("{ 0 : 10.244.0.2 . 8080 }"))
        #expect(ruleset.chains["service-10.96.0.20-tcp-80"]?.rules.last?.contains("mod 2") == true)
    }

    @Test func `loopback endpoints and addresses outside the range get no rule`() {
        var foreign = web(["10.244.0.2"])
        foreign.form = .virtual(IPv4Address(127, 64, 3, 3))
        #expect(rules(foreign, web(["127.96.0.1"])) == rules())
    }

    @Test func `UDP flows name the node port too`() {
        var service = web(["10.244.0.2"], .udp)
        service.exposure.nodePorts = ["": 30_053]
        #expect(
            Set(ServiceRules([service], on: node).udpFlows.map(\.destination.port)) == [80, 30_053])
        #expect(ServiceRules([web(["10.244.0.2"])], on: node).udpFlows.isEmpty)
    }

    @Test(arguments: [
        // An endpoint that stays, one that has left, and an entry that is older than the rule.
        ("10.96.0.20", 80, "10.244.0.2", 8_080, false),
        ("10.96.0.20", 80, "10.244.0.3", 8_080, true),
        ("10.96.0.20", 80, "10.96.0.20", 80, true),
        // Another Service, this machine's node port, and the same port elsewhere.
        ("10.96.0.21", 80, "10.244.0.3", 8_080, false),
        ("192.168.1.2", 30_053, "10.244.0.3", 8_080, true),
        ("192.168.1.3", 30_053, "192.168.1.3", 30_053, false),
    ])
    func `a UDP entry is stale unless it leads to an endpoint`(
        address: String, port: Int, reply: String, replyPort: Int, isStale: Bool
    ) {
        func flows(_ endpoints: [String]) -> Set<UDPFlow> {
            var service = web(endpoints, .udp)
            service.exposure.nodePorts = ["": 30_053]
            return ServiceRules([service], on: node).udpFlows
        }
        let line =
            "udp      17 29 src=10.244.0.9 dst=\(address) sport=4000 dport=\(port) src=\(reply) dst=10.244.0.9 sport=\(replyPort) dport=4000 mark=0 use=1\n"
        let stale = UDPFlow.stale(
            in: line, from: flows(["10.244.0.2", "10.244.0.3"]), to: flows(["10.244.0.2"])
        ) { $0 == node.address }
        #expect(stale.count == (isStale ? 1 : 0))
    }

    @Test func `a terminating endpoint stands in, and its pod does not wait for that to end`() {
        var service = web([])
        service.exposure.terminating = web(["10.244.0.2"]).endpoints
        #expect(rules(service) == rules(web(["10.244.0.2"])))
        #expect(ServiceRules([service], on: node).endpoints.isEmpty)
    }

    @Test func `a path is escaped in the CNI configuration`() {
        let text = node.conflist(ipamDirectory: "/a \"b\"\\\n", mtu: 1_460)
        #expect(text.contains(#""dataDir": "/a \u0022b\u0022\u005c\u000a""#))
    }
}
