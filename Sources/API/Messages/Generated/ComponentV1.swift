// Generated from Sources/Tools/Generate/Schemas by `make views`. Do not edit.
// swift-format-ignore-file

internal import KeelsonObjectModel
package import ResourceModel

package enum ComponentV1 {
    /// What is fixed while a child runs.
    package struct Settings: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(flags: [String]? = nil, nodeName: String? = nil, memberName: String? = nil, dataDirectory: String? = nil, isAgent: Bool? = nil, network: KeelsonV1.Network? = nil, apiHost: String? = nil, apiPort: Int? = nil, nodePort: Int? = nil, logLevel: String? = nil, isRehearsal: Bool? = nil, cacheSecret: String? = nil) {
            json = .emptyObject
            if let flags { self.flags = flags }
            if let nodeName { self.nodeName = nodeName }
            if let memberName { self.memberName = memberName }
            if let dataDirectory { self.dataDirectory = dataDirectory }
            if let isAgent { self.isAgent = isAgent }
            if let network { self.network = network }
            if let apiHost { self.apiHost = apiHost }
            if let apiPort { self.apiPort = apiPort }
            if let nodePort { self.nodePort = nodePort }
            if let logLevel { self.logLevel = logLevel }
            if let isRehearsal { self.isRehearsal = isRehearsal }
            if let cacheSecret { self.cacheSecret = cacheSecret }
        }
        package var flags: [String] { get { json[strings: "flags"] } set { json[strings: "flags"] = newValue } }
        package var nodeName: String { get { json[string: "nodeName"] } set { json[string: "nodeName"] = newValue } }
        package var memberName: String { get { json[string: "memberName"] } set { json[string: "memberName"] = newValue } }
        package var dataDirectory: String { get { json[string: "dataDirectory"] } set { json[string: "dataDirectory"] = newValue } }
        package var isAgent: Bool { get { json[bool: "isAgent"] } set { json[bool: "isAgent"] = newValue } }
        package var network: KeelsonV1.Network { get { json[view: "network"] } set { json[view: "network"] = newValue } }
        package var apiHost: String { get { json[string: "apiHost"] } set { json[string: "apiHost"] = newValue } }
        package var apiPort: Int { get { json[int: "apiPort"] } set { json[int: "apiPort"] = newValue } }
        package var nodePort: Int { get { json[int: "nodePort"] } set { json[int: "nodePort"] = newValue } }
        package var logLevel: String { get { json[string: "logLevel"] } set { json[string: "logLevel"] = newValue } }
        package var isRehearsal: Bool { get { json[bool: "isRehearsal"] } set { json[bool: "isRehearsal"] = newValue } }
        package var cacheSecret: String? { get { json[stringOrNil: "cacheSecret"] } set { json[stringOrNil: "cacheSecret"] = newValue } }
    }

    /// What may change. It comes with each probe.
    package struct Facts: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(nodeAddress: [String]? = nil, otherServers: [String]? = nil, isAlone: Bool? = nil, portHosts: [String]? = nil, authorities: String? = nil, certificateExpiries: JSON? = nil, registryMirrors: JSON? = nil, goneMembers: [String]? = nil) {
            json = .emptyObject
            if let nodeAddress { self.nodeAddress = nodeAddress }
            if let otherServers { self.otherServers = otherServers }
            if let isAlone { self.isAlone = isAlone }
            if let portHosts { self.portHosts = portHosts }
            if let authorities { self.authorities = authorities }
            if let certificateExpiries { self.certificateExpiries = certificateExpiries }
            if let registryMirrors { self.registryMirrors = registryMirrors }
            if let goneMembers { self.goneMembers = goneMembers }
        }
        package var nodeAddress: [String] { get { json[strings: "nodeAddress"] } set { json[strings: "nodeAddress"] = newValue } }
        package var otherServers: [String] { get { json[strings: "otherServers"] } set { json[strings: "otherServers"] = newValue } }
        package var isAlone: Bool { get { json[bool: "isAlone"] } set { json[bool: "isAlone"] = newValue } }
        package var portHosts: [String] { get { json[strings: "portHosts"] } set { json[strings: "portHosts"] = newValue } }
        package var authorities: String { get { json[string: "authorities"] } set { json[string: "authorities"] = newValue } }
        package var certificateExpiries: JSON? { get { json["certificateExpiries"] } set { json["certificateExpiries"] = newValue } }
        package var registryMirrors: JSON? { get { json["registryMirrors"] } set { json["registryMirrors"] = newValue } }
        package var goneMembers: [String] { get { json[strings: "goneMembers"] } set { json[strings: "goneMembers"] = newValue } }
    }
}
