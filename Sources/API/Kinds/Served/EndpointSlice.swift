package import ResourceModel

extension KindDefinition {
    /// Some of the addresses that a service leads to.
    package static let endpointSlice = KindDefinition(
        "discovery.v1.EndpointSlice",
        columns: [
            .text("AddressType", at: "addressType", "The family of its addresses."),
            .shown("Ports", "The ports of each address.") { object in
                (object["ports"].arrayValue ?? []).map { port in
                    port["port"].integerValue.map { "\($0)" } ?? port["name"].stringValue ?? "*"
                }.shortList
            },
            .shown("Endpoints", "The addresses.") { object in
                (object["endpoints"].arrayValue ?? []).flatMap { endpoint in
                    (endpoint["addresses"].arrayValue ?? []).compactMap(\.stringValue)
                }.shortList
            },
            .age,
        ],
        strategy: Strategy(
            validate: { object, old in
                Findings.collect { findings in
                    findings.endpoints(object)
                    findings.endpointPorts(object["ports"])
                    if let old {
                        findings.immutable(
                            "addressType", object["addressType"], was: old["addressType"])
                    }
                }
            }))
}

extension [String] {
    /// The first three, and how many more there are.
    var shortList: String {
        guard !isEmpty else { return "<unset>" }
        let text = prefix(3).joined(separator: ",")
        return count > 3 ? "\(text) + \(count - 3) more..." : text
    }
}

extension Findings {
    fileprivate mutating func endpoints(_ object: JSON) {
        let endpoints = object["endpoints"].arrayValue ?? []
        if endpoints.count > 1000 { tooMany("endpoints", endpoints.count, most: 1000) }
        let type = object["addressType"].stringValue
        for (index, endpoint) in endpoints.enumerated() {
            let path = "endpoints[\(index)].addresses"
            let addresses = endpoint["addresses"].arrayValue ?? []
            if addresses.isEmpty { required(path, "must contain at least 1 address") }
            if addresses.count > 100 { tooMany(path, addresses.count, most: 100) }
            for (place, address) in addresses.enumerated() {
                let text = address.stringValue ?? ""
                switch type {
                case "IPv4" where !IPAddress.isV4(text):
                    invalid("\(path)[\(place)]", address, "must be a valid IPv4 address")
                case "IPv6" where !IPAddress.isV6(text):
                    invalid("\(path)[\(place)]", address, "must be a valid IPv6 address")
                case "FQDN": form("\(path)[\(place)]", address, .dns1123Subdomain)
                default: break
                }
            }
            form("endpoints[\(index)].hostname", endpoint["hostname"], .dns1123Label)
        }
    }

    fileprivate mutating func endpointPorts(_ ports: JSON?) {
        let ports = ports.arrayValue ?? []
        if ports.count > 20_000 { tooMany("ports", ports.count, most: 20_000) }
        var seen: Set<String> = []
        for (index, port) in ports.enumerated() {
            let name = port["name"].stringValue ?? ""
            if !seen.insert(name).inserted { duplicate("ports[\(index)].name", .string(name)) }
            form("ports[\(index)].name", port["name"], .dns1123Label)
        }
    }
}
