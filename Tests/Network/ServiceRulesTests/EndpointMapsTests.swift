import ServiceModel
import ServiceRules
import Testing

@Suite struct EndpointMapsTests {
    private let node = NodeNetwork(
        cluster: .podDefault, subnet: IPv4Range(cidr: "10.244.0.0/24")!,
        address: IPv4Address(192, 168, 1, 2))

    private func service(_ name: String, at host: UInt8, _ endpoints: [IPv4Address])
        -> ServiceRecord
    {
        ServiceRecord(
            namespace: "default", name: name, form: .virtual(IPv4Address(10, 96, 0, host)),
            ports: [ServicePort(protocol: .udp, number: 80)],
            endpoints: endpoints.map { Endpoint(address: $0, ports: ["": 8_080]) })
    }

    /// Runs a script as nft does, which refuses to delete what is missing or to overwrite.
    private func run(_ script: String, on kernel: inout [String: String]) {
        for line in script.split(separator: "\n") {
            let words = line.split(separator: " ", maxSplits: 5)
            for element in words[5].dropFirst(2).dropLast(2).split(separator: ", ") {
                let parts = element.split(separator: " : ")
                let key = "\(words[4]) \(parts[0])"
                #expect((kernel[key] == nil) == (words[0] == "add"), "\(line)")
                kernel[key] = words[0] == "add" ? String(parts.last!) : nil
            }
        }
    }

    @Test func `a change touches the elements of its Service alone`() {
        var maps = EndpointMaps()
        let (one, two) = (IPv4Address(10, 244, 1, 2), IPv4Address(10, 244, 1, 3))
        for host in UInt8(20)...200 {
            let record = service("s\(host)", at: host, [one])
            maps.set(record, for: record.key)
        }
        _ = maps.takeUpdate(on: node, isEmptied: true)
        let record = service("s20", at: 20, [one, two])
        maps.set(record, for: record.key)
        #expect(
            maps.takeUpdate(on: node, isEmptied: false).script == """
                delete element ip keelson size-1 { 10.96.0.20 . udp . 80 }
                add element ip keelson endpoints-1 { 10.96.0.20 . udp . 80 : 10.244.1.3 . 8080 }
                add element ip keelson size-2 { 10.96.0.20 . udp . 80 }

                """)
        maps.set(nil, for: record.key)
        let update = maps.takeUpdate(on: node, isEmptied: false)
        #expect(update.removed == [two] && maps.leads(to: one))
        #expect(update.udpFlows.old.count == 2 && update.udpFlows.new.isEmpty)
    }

    @Test func `any sequence of changes ends where a fresh start does`() {
        var state: UInt64 = 1
        func random(_ bound: UInt8) -> UInt8 {
            state = state &* 6_364_136_223_846_793_005 &+ 1
            return UInt8(state >> 57) % bound
        }
        var (maps, kernel, services) = (
            EndpointMaps(), [String: String](), [ServiceKey: ServiceRecord]()
        )
        for _ in 0..<300 {
            for _ in 0...random(3) {
                // Few addresses, so that Services collide and share endpoints, local ones too.
                let record = service(
                    "s\(random(5))", at: 20 + random(4),
                    (0..<random(4)).map { _ in IPv4Address(10, 244, random(2), 2 + random(3)) })
                services[record.key] = random(4) == 0 ? nil : record
                maps.set(services[record.key], for: record.key)
            }
            let isEmptied = random(20) == 0
            if isEmptied { kernel = [:] }
            run(maps.takeUpdate(on: node, isEmptied: isEmptied).script, on: &kernel)
            var (fresh, expected) = (EndpointMaps(), [String: String]())
            for (key, record) in services { fresh.set(record, for: key) }
            run(fresh.takeUpdate(on: node, isEmptied: true).script, on: &expected)
            #expect(kernel == expected)
        }
    }

    @Test func `a Service with more endpoints than maps gets its own chain`() {
        let addresses = (1...33).map { IPv4Address(10, 244, 1, $0) }
        #expect(EndpointMaps.suffice(for: service("s", at: 20, Array(addresses.dropLast()))))
        #expect(!EndpointMaps.suffice(for: service("s", at: 20, addresses)))
        #expect(ServiceRules([], on: node).ruleset.chains["pick-32"] != nil)
    }
}
