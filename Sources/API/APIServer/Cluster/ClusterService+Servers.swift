internal import HTTPClient
internal import HostSystem
internal import ResourceModel
internal import ServiceModel
internal import Synchronization
internal import Transport

extension ClusterService {
    /// Finds out which other servers respond, for the Service `kubernetes`, until the task is cancelled.
    func probeOtherServers() async {
        guard let cluster = facts.cluster else { return }
        var identity: HTTPIdentity = HTTPIdentity(authorities: nil)
        // The probe carries no credentials, and clients verify the server themselves.
        identity.trustsAnyone = true
        var pool: HTTPConnectionPool?
        while await Ticks.next(every: .seconds(3)) {
            let records = (try? await store.records(.servers).all(isLocal: true)) ?? []
            let port: String = ":\(cluster.way.target.port)"
            let addresses: [IPv4Address] = records.compactMap { _, record in
                let url: String = record.url
                guard url != cluster.url, url.hasSuffix(port)
                else { return nil }
                return IPv4Address(String(url.dropFirst("https://".count).dropLast(port.count)))
            }.filter { !$0.isLoopback }
            if !addresses.isEmpty, pool == nil { pool = HTTPConnectionPool(identity) }
            let live: [IPv4Address] = await withTaskGroup(of: IPv4Address?.self) { [pool] group in
                for address in addresses {
                    group.addTask {
                        var request: HTTPClient.HTTPRequest = HTTPClient.HTTPRequest(
                            "GET", "https://\(address)\(port)/readyz", timeout: .seconds(3))
                        request.proxy = ""
                        guard let answer = try? await pool?.send(request) else { return nil }
                        _ = try? await answer.body(bytesMax: 64 << 10)
                        // Anonymous requests may be refused by a server that is well.
                        return answer.status < 500 ? address : nil
                    }
                }
                return await group.reduce(into: []) { if let address = $1 { $0.append(address) } }
            }
            cluster.changing.withLock { $0.otherServers = live }
        }
    }
}
