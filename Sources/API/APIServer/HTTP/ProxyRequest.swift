internal import Primitives
package import ResourceModel
internal import ServiceModel

/// The URL of a `proxy` subresource: `.../[SCHEME:]NAME[:PORT]/proxy/PATH`.
package struct ProxyRequest: Sendable {
    static let resources: Set<String> = ["pods", "services", "nodes"]

    package let name: String
    /// Empty where the URL has none, like `port`.
    package let scheme: String
    package let port: String
    /// The URL up to `proxy`, as it was sent.
    package let prefix: String
    /// What follows it, as it was sent; empty, or with a leading slash.
    package let path: String
    /// Empty, or with a leading question mark.
    package let query: String

    package init(_ address: ResourceAddress, target: String) throws(APIFailure) {
        let given: String = address.name ?? ""
        let parts: [String] = given.split(separator: ":", omittingEmptySubsequences: false)
            .map { String($0) }
        scheme = parts.count == 3 ? parts[0] : ""
        name = parts[parts.count == 3 ? 1 : 0]
        port = parts.count > 1 ? parts[parts.count - 1] : ""
        guard parts.count <= 3, !name.isEmpty, ["", "http", "https"].contains(scheme) else {
            throw .badRequest(
                "invalid \(address.resource.dropLast()) request \(GoText.quoted(given))")
        }
        let whole: Substring = target.prefix { $0 != "?" }
        query = String(target[whole.endIndex...])
        var rest: Substring.UTF8View = whole.utf8
        for _ in 0..<(address.namespace == nil ? 5 : 7) {
            rest = rest.drop { $0 == UInt8(ascii: "/") }.drop { $0 != UInt8(ascii: "/") }
        }
        prefix = String(decoding: whole.utf8[..<rest.startIndex], as: UTF8.self)
        path = String(decoding: rest, as: UTF8.self)
    }

    /// - Parameter fallback: for a URL without a port; without that, the scheme's.
    package func portNumber(or fallback: Int64? = nil) throws(APIFailure) -> Int {
        guard !port.isEmpty else { return Int(fallback ?? (scheme == "https" ? 443 : 80)) }
        guard let number = UInt16(port), number > 0 else {
            throw .badRequest("invalid port \(GoText.quoted(port)): expected 1 to 65535")
        }
        return Int(number)
    }

    /// Keeps a redirect within the backend on the way through the API server.
    package func rewrite(location: String, authority: String) -> String {
        for origin in ["", "http://" + authority, "https://" + authority]
        where location.hasPrefix(origin + "/") && !BytePath(location).starts(with: "//") {
            return prefix + String(location.dropFirst(origin.count))
        }
        return location
    }

    /// Addresses come from a status that others write. As in Kubernetes, they may not lead to the
    /// server's own machine or link, except that pods have loopback addresses in loopback mode.
    package static func allows(_ host: String, isLoopbackMode: Bool) -> Bool {
        guard let octets = IPv4Address(host)?.octets else { return false }
        if octets[0] == 127 { return isLoopbackMode }
        return octets[0] != 0 && octets[0] < 224 && !(octets[0] == 169 && octets[1] == 254)
    }
}

extension ResourceAddress {
    package var isOfProxy: Bool {
        subresource == "proxy" && group.isEmpty && ProxyRequest.resources.contains(resource)
    }
}
