internal import FoundationEssentials
package import NIOCore
internal import NameService
package import ServiceModel

extension DNSServer {
    /// The servers that a resolv.conf names, without this one; none if the file is missing.
    package static func upstreams(inFile path: String, except own: IPv4Address) -> [SocketAddress] {
        let text: String = (try? String(contentsOfFile: path, encoding: .utf8)) ?? ""
        return ResolvConf.nameservers(in: text, except: own).compactMap {
            try? SocketAddress(ipAddress: $0, port: 53)
        }
    }
}
