internal import FoundationEssentials
package import ServiceModel

/// What a node agent tells its DNS process, as a file: one line of settings, then one line for each
/// Service. Changes are appended, and a Service's last line counts.
package struct DNSConfiguration: Sendable {
    package static let fileName: String = "zone.jsonl"
    /// The file beside it with `spec.dns` of ClusterSettings.
    package static let additionsName: String = "additions.json"

    package struct Settings: Codable, Equatable, Sendable {
        package var host: String
        package var port: Int
        /// The ClusterIP at which pods reach the server.
        package var serverAddress: String
        package var reverseRanges: [String]
        /// The file that names the upstream servers.
        package var resolvConf: String

        package init(host: IPv4Address, port: Int, network: ClusterNetwork, resolvConf: String) {
            self.host = "\(host)"
            self.port = port
            serverAddress = "\(network.dnsAddress)"
            reverseRanges = ["\(network.pods)", "\(network.services)"]
            self.resolvConf = resolvConf
        }
    }

    private var lines: [ServiceKey: [UInt8]] = [:]
    /// The lines of the changes that the file lacks. The endpoints behind a ClusterIP are none.
    package private(set) var unwritten: [UInt8] = []
    /// Those of the file and of `unwritten`.
    private var lineCount: Int = 0

    package init() {}

    /// Adds, replaces or, with nil, removes a Service.
    package mutating func set(_ service: ServiceRecord?, for key: ServiceKey) {
        let line: [UInt8]? = service.map { Self.line(DNSEntry($0)) }
        guard line != lines[key] else { return }
        lines[key] = line
        unwritten += line ?? Self.line(DNSEntry(removing: key))
        lineCount += 1
    }

    /// Whether the file should be written anew, since most of its lines are outdated.
    package var isBloated: Bool { lineCount > 2 * lines.count + 100 }

    package mutating func takeUnwritten() -> [UInt8] { exchange(&unwritten, with: []) }

    /// The whole file, which includes what was unwritten.
    package mutating func takeContents(_ settings: Settings) -> [UInt8] {
        (unwritten, lineCount) = ([], lines.count)
        return lines.values.reduce(into: Self.line(settings)) { $0 += $1 }
    }

    private static func line(_ value: some Encodable) -> [UInt8] {
        let encoder: JSONEncoder = JSONEncoder()
        encoder.outputFormatting = .sortedKeys
        // Strings and integers always encode.
        return [UInt8]((try? encoder.encode(value)) ?? Data()) + [UInt8(ascii: "\n")]
    }
}

/// The part of a `ServiceRecord` that DNS responses depend on.
struct DNSEntry: Codable {
    struct Port: Codable {
        var name: String
        var transport: String
        var number: UInt16
    }

    struct Host: Codable {
        var address: String
        var hostname: String?
        var ports: [String: UInt16]
    }

    var namespace: String
    var name: String
    var clusterIP: String?
    var externalName: String?
    var ports: [Port]
    var hosts: [Host] = []
    var isRemoved: Bool?

    init(removing key: ServiceKey) {
        (namespace, name, ports, isRemoved) = (key.namespace, key.name, [], true)
    }

    init(_ service: ServiceRecord) {
        namespace = service.namespace
        name = service.name
        ports = service.ports.map {
            Port(name: $0.name, transport: $0.protocol.rawValue, number: $0.number)
        }
        switch service.form {
        case .virtual(let address): clusterIP = "\(address)"
        case .external(let target): externalName = target
        case .headless:
            hosts = service.endpoints.map {
                Host(address: "\($0.address)", hostname: $0.hostname, ports: $0.ports)
            }
        }
    }

    var record: ServiceRecord {
        var service: ServiceRecord = ServiceRecord(
            namespace: namespace, name: name, form: .headless)
        if let externalName { service.form = .external(externalName) }
        if let address = IPv4Address(clusterIP ?? "") { service.form = .virtual(address) }
        service.ports = ports.map {
            ServicePort(
                name: $0.name, protocol: PortProtocol(rawValue: $0.transport) ?? .tcp,
                number: $0.number)
        }
        for host in hosts {
            guard let address = IPv4Address(host.address) else { continue }
            service.endpoints.append(
                Endpoint(address: address, hostname: host.hostname, ports: host.ports))
        }
        return service
    }
}
