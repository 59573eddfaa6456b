internal import NIOCore
internal import ServiceModel
internal import ServiceProxy

/// Carries connections from the machine's IPv6 addresses to Services, which have IPv4 only.
actor IPv6Relays {
    private let original: TrafficProxy
    /// By address.
    private var proxies: [String: (proxy: TrafficProxy, records: [ServiceKey: ServiceRecord])] = [:]

    init(beside proxy: TrafficProxy) { original = proxy }

    /// - Returns: What cannot be served.
    func serve(_ records: [ServiceRecord], at addresses: [String]) async -> [String] {
        let wanted = Dictionary(records.map { ($0.key, $0) }) { first, _ in first }
        var problems: [String] = []
        // The proxies' futures fail only when their event loop has shut down.
        for address in proxies.keys where !addresses.contains(address) {
            try? await proxies.removeValue(forKey: address)?.proxy.close().get()
        }
        for address in addresses {
            let (proxy, known): (TrafficProxy, [ServiceKey: ServiceRecord]) =
                proxies[address] ?? (original.sibling(listeningAt: address), [:])
            proxies[address] = (proxy, wanted)
            for key in known.keys where wanted[key] == nil { try? await proxy.remove(key).get() }
            for (key, record) in wanted where known[key] != record {
                problems += ((try? await proxy.update(record).get()) ?? []).map {
                    "cannot serve \(key) on \(address): \($0)"
                }
            }
        }
        return problems
    }
}
