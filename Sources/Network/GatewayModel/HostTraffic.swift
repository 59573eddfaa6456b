/// A host whose visitors are turned away.
package struct RefusingHost: Codable, Equatable, Sendable {
    package let host: String
    /// The Service that last served it.
    package let namespace: String
    package let service: String
    /// That of the last response.
    package var status: Int
    /// Since 1970.
    package let sinceSeconds: Int64
    package var lastSeconds: Int64
    package let lastSuccessSeconds: Int64
}

/// Notices when a host refuses the requests that it served before, as after a typo in its Ingress. A scanner's requests
/// never succeeded, and so do not count. It keeps digests of paths, and no request.
package struct HostTraffic: Sendable {
    private struct Host: Sendable {
        var namespace: String = ""
        var service: String = ""
        var lastSuccessSeconds: Int64 = 0
        /// How often each path has succeeded, up to `successesMin`.
        var paths: [Int: Int] = [:]
        /// The refusals of such paths since the last success.
        var refusal: RefusingHost?
        var refusals: Int = 0
    }

    private static let hostsMax: Int = 2_000
    private static let pathsMax: Int = 64
    private static let successesMin: Int = 3
    private static let refusalsMin: Int = 5
    private static let refusalSecondsMin: Int64 = 10
    /// A host that has been gone for so long was meant to go.
    private static let memorySeconds: Int64 = 86_400
    /// Of a busy gateway's successes, only so many a second are looked at.
    private static let samplesMax: Int = 100

    private var hosts: [String: Host] = [:]
    private var samples: Int = 0
    /// Whether some host has been refusing since the last tick, so that no success may be missed.
    private var hasRefusals: Bool = false

    package init() {}

    /// False if `noteSuccess` may be left out.
    package var wantsSuccesses: Bool { hasRefusals || samples < Self.samplesMax }

    package mutating func noteSuccess(
        host name: String, path: Int, namespace: String, service: String, atSeconds now: Int64
    ) {
        samples += 1
        guard
            var host = hosts.removeValue(forKey: name)
                ?? (hosts.count < Self.hostsMax ? Host() : nil)
        else { return }
        (host.namespace, host.service, host.lastSuccessSeconds) = (namespace, service, now)
        (host.refusal, host.refusals) = (nil, 0)
        if host.paths[path] == nil, host.paths.count >= Self.pathsMax {
            host.paths = host.paths.filter { $0.value >= Self.successesMin }
            if host.paths.count >= Self.pathsMax { host.paths = [:] }
        }
        host.paths[path] = min(host.paths[path, default: 0] + 1, Self.successesMin)
        hosts[name] = host
    }

    package mutating func noteRefusal(
        host name: String, path: Int, status: Int, atSeconds now: Int64
    ) {
        guard hosts[name]?.paths[path] == Self.successesMin,
            var host = hosts.removeValue(forKey: name)
        else { return }
        var refusal: RefusingHost =
            host.refusal
            ?? RefusingHost(
                host: name, namespace: host.namespace, service: host.service, status: status,
                sinceSeconds: now, lastSeconds: now, lastSuccessSeconds: host.lastSuccessSeconds)
        (refusal.status, refusal.lastSeconds) = (status, now)
        (host.refusal, host.refusals) = (refusal, host.refusals + 1)
        hosts[name] = host
        hasRefusals = true
    }

    /// Called every second.
    package mutating func tick(atSeconds now: Int64) {
        (samples, hasRefusals) = (0, false)
        for (name, host) in hosts {
            if now - host.lastSuccessSeconds > Self.memorySeconds { hosts[name] = nil }
            if let refusal = host.refusal, now - refusal.lastSeconds < 120 { hasRefusals = true }
        }
    }

    package var refusing: [RefusingHost] {
        hosts.values.filter { $0.refusals >= Self.refusalsMin }.compactMap(\.refusal)
            .filter { $0.lastSeconds - $0.sinceSeconds >= Self.refusalSecondsMin }
            .sorted { $0.host < $1.host }
    }
}
