/// The devices that plugins offer on a node, and the containers that hold them.
package struct DeviceAllocations: Codable, Equatable, Sendable {
    /// One container's devices of one resource.
    package struct Claim: Codable, Equatable, Sendable {
        package var pod: String
        package var container: String
        package var resource: String
        /// An init container that ends before the next starts, which may then have its devices.
        package var isTemporary: Bool
        package var devices: [String] = []
        /// The plugin's `ContainerAllocateResponse`, as protobuf.
        package var response: [UInt8]?

        package init(pod: String, container: String, resource: String, isTemporary: Bool) {
            (self.pod, self.container, self.resource) = (pod, container, resource)
            self.isTemporary = isTemporary
        }

        fileprivate func isSame(as other: Claim) -> Bool {
            pod == other.pod && container == other.container && resource == other.resource
        }
    }

    /// Whether each device is healthy, by resource and ID.
    package var health: [String: [String: Bool]] = [:]
    package private(set) var claims: [Claim] = []

    package init() {}

    /// A plugin has gone. Its devices stay in the capacity, and with those that hold them.
    package mutating func lose(_ resource: String) {
        health[resource] = health[resource]?.mapValues { _ in false }
    }

    package func existing(_ wanted: Claim) -> Claim? { claims.first(where: wanted.isSame) }

    /// What a claim can have: devices that its pod's init containers are done with, and free ones.
    package func available(to wanted: Claim) -> (reused: [String], free: [String]) {
        let rivals: [Claim] = claims.filter { $0.resource == wanted.resource }
        let held: Set<String> = Set(rivals.flatMap(\.devices))
        let busy: Set<String> = Set(
            rivals.filter { $0.pod != wanted.pod || !$0.isTemporary }.flatMap(\.devices))
        let healthy: [String] = (health[wanted.resource] ?? [:]).filter(\.value).keys.sorted()
        return (
            healthy.filter { held.contains($0) && !busy.contains($0) },
            healthy.filter { !held.contains($0) }
        )
    }

    /// Gives a claim `count` devices, the preferred ones where they are free; nil if too few are.
    package mutating func reserve(_ count: Int, for wanted: Claim, preferring preferred: [String])
        -> Claim?
    {
        let (reused, free): ([String], [String]) = available(to: wanted)
        let order: [String] =
            reused + free.filter(preferred.contains) + free.filter { !preferred.contains($0) }
        guard order.count >= count else { return nil }
        var claim: Claim = wanted
        claim.devices = Array(order.prefix(count))
        claims.append(claim)
        return claim
    }

    package mutating func update(_ claim: Claim) {
        if let index = claims.firstIndex(where: claim.isSame) { claims[index] = claim }
    }

    package mutating func cancel(_ claim: Claim) { claims.removeAll(where: claim.isSame) }

    package mutating func release(pods: Set<String>) {
        claims.removeAll { pods.contains($0.pod) }
    }

    /// Kubernetes' rule: a name with a domain, other than its own.
    package static func isExtendedResource(_ name: String) -> Bool {
        let parts: [Substring] = name.split(separator: "/", omittingEmptySubsequences: false)
        return parts.count == 2 && !name.contains("kubernetes.io/") && !name.hasPrefix("requests.")
            && parts[0].utf8.count <= 244 && parts[1].utf8.count <= 63
            && parts.allSatisfy { part in
                !part.isEmpty
                    && part.allSatisfy {
                        $0.isASCII && ($0.isLetter || $0.isNumber || "-_.".contains($0))
                    }
            }
    }
}
