internal import ClusterRecords
internal import HTTPClient
internal import HostSystem
internal import ResourceModel
internal import ServiceModel
internal import Synchronization
internal import Transport

extension ClusterService {
    /// Of the servers that this one reaches at only one of their two ports.
    func blockedPortProblems(_ cluster: ClusterState, _ status: MemberStatus?) async
        -> [ClusterProblem]
    {
        // A store that is away is a problem of its own.
        let records = (try? await store.records(.servers).all(isLocal: true)) ?? []
        return await withTaskGroup(of: String?.self) { group in
            for (_, server) in records where server.url != cluster.url {
                guard let name = server.name, let url = status?.voterURLs[name] else { continue }
                let (api, peer) = (
                    RequestRelay.Target(url: server.url), RequestRelay.Target(url: url)
                )
                guard IPv4Address(api.host)?.isLoopback == false, IPv4Address(peer.host) != nil
                else { continue }
                group.addTask {
                    async let hasAPI: Bool = api.isReachable
                    let hasPeer: Bool = await peer.isReachable
                    guard await hasAPI != hasPeer else { return nil }
                    let (open, closed): (Int, Int) =
                        hasPeer ? (peer.port, api.port) : (api.port, peer.port)
                    return
                        "it reaches server \(server.node ?? name) at TCP port \(open), but not at \(closed): allow that port between the two machines"
                }
            }
            return await group.reduce(into: [String]()) { if let text = $1 { $0.append(text) } }
        }.sorted().map { ClusterProblem(.componentFailing, $0) }
    }

    /// Of the servers that began to join a minute ago or more, and have no vote yet.
    func unfinishedJoinProblems(_ cluster: ClusterState) async -> [String] {
        // Without a quorum nothing is known, and that is reported by itself.
        guard let members = try? await cluster.hooks.administration?.members() else { return [] }
        // A member that an operator has added as a learner has a name once it runs.
        let joining: [StoreMember] = members.filter { $0.isLearner && $0.name.isEmpty }
        let now: Int64 = surroundings.monotonic()
        let since: [UInt64: Int64] = cluster.changing.withLock { state in
            state.learners = Dictionary(joining.map { ($0.id, state.learners[$0.id] ?? now) }) {
                $1
            }
            return state.learners
        }
        return joining.filter { now - since[$0.id, default: now] >= 60_000_000_000 }.map {
            "the server at \($0.peerURLs.joined(separator: ",")) has not finished joining: allow that port "
                + "between the servers and start it again, or run: keelson member remove \($0.hexID)"
        }
    }

    /// Finds out which other servers respond, for the Service `kubernetes`, and lists all in the kubeconfig,
    /// until the task is cancelled.
    func probeOtherServers() async {
        var identity: HTTPIdentity = HTTPIdentity(authorities: nil)
        // The probe carries no credentials, and clients verify the server themselves.
        identity.trustsAnyone = true
        var pool: HTTPConnectionPool?
        while await Ticks.next(every: .seconds(3)) {
            guard let records = try? await store.records(.servers).all(isLocal: true) else {
                continue
            }
            await cluster.certificates.list(servers: records.map(\.record.url))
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
