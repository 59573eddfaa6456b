internal import HTTPClient
package import ModelSources
internal import NIOCore
package import NetworkAgent
internal import Objects
package import ResourceModel
internal import ServiceModel

extension ModelAccess {
    /// Limits the node's downloads for a pod to what the pod could reach itself. Its egress policy
    /// always holds; the rest holds under Pod Security.
    /// - Parameter reach: nil if no NetworkPolicy is enforced.
    package mutating func confine(to namespace: JSON, _ reach: EgressPolicy?) throws(ModelFailure) {
        let level: String? = HostAccess.forbiddingLevel(of: namespace)
        isConfined = level != nil || reach?.isIsolated == true
        guard isConfined else { return }
        let list: String? = Resource(namespace).annotation(DownloadAddresses.annotation)
        let exceptions: DownloadAddresses = try DownloadAddresses(allowing: list ?? "") {
            Destination($0, port: 0)?.address
        }
        let remedy: String =
            "an administrator can allow it with the namespace's annotation "
            + DownloadAddresses.annotation
        addressFilter = { destination in
            let (bytes, port): ([UInt8], UInt16) = (destination.address, destination.port)
            let address: IPv4Address? =
                bytes.count == 4 ? IPv4Address(bytes[0], bytes[1], bytes[2], bytes[3]) : nil
            guard reach?.mayLeave(to: address, port: port) != false else {
                return "no egress rule of the pod's NetworkPolicies allows it"
            }
            guard let level, !exceptions.allows(bytes, port: port) else { return nil }
            if let kind = DownloadAddresses.reservedKind(of: bytes) {
                return "PodSecurity \"\(level)\" forbids \(kind) addresses; \(remedy)"
            }
            // The node would connect to itself over loopback, past its firewall.
            if Self.isOwn(bytes) {
                return "PodSecurity \"\(level)\" forbids the node's own addresses; \(remedy)"
            }
            guard let address, reach?.mayEnter(address, port: port) == false else { return nil }
            return "it does not lead to pods whose NetworkPolicies admit this pod; \(remedy)"
        }
    }

    /// Read for each connection, since addresses come and go. True if they cannot be read.
    private static func isOwn(_ address: [UInt8]) -> Bool {
        guard let devices = try? System.enumerateDevices() else { return true }
        return devices.compactMap { $0.address?.ipAddress }
            .contains { Destination($0, port: 0)?.address == address }
    }
}
