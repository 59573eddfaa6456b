package import ResourceModel

/// Nodes of the pod network route to each other's pods by their InternalIP.
package enum SharedAddresses {
    /// One line for each address that several nodes report, with the remedy.
    /// - Parameter nodes: those that are in contact. A lost one's address may have been given away.
    package static func problems(among nodes: [JSON]) -> [String] {
        var names: [String: Set<String>] = [:]
        for node in nodes where node["spec"]["podCIDR"].stringValue != nil {
            for entry in node["status"]["addresses"].arrayValue ?? []
            where entry["type"] == "InternalIP" {
                guard let address = entry["address"].stringValue, !address.hasPrefix("127.")
                else { continue }
                names[address, default: []].insert(node["metadata"]["name"].stringValue ?? "")
            }
        }
        return names.filter { $0.value.count > 1 }.map { address, names in
            names.sorted().map { "node/" + $0 }.joined(separator: ", ")
                + ": all have the address \(address), so their pods cannot reach each other. "
                + "Start each with --node-ip and its address on the network that they share"
        }.sorted()
    }
}
