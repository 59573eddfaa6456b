internal import ClusterRecords
internal import HostSystem
internal import Messages
internal import NIOCore
internal import ResourceModel
internal import ServiceModel
internal import Synchronization

/// Keeps the certificate, and what other machines are told, in step with the machine's addresses.
extension ClusterService {
    /// An agent checks in every ten seconds; one that does not has moved to another server.
    static let checkInNanosecondsMax: Int64 = 30_000_000_000

    /// Runs until the task is cancelled.
    func followAddress() async {
        var published: String = cluster.way.address
        var settled: String?
        while await Ticks.next(every: .seconds(2)) {
            if let outer = cluster.hooks.outerAddress?() { await move(to: outer, cluster) }
            if let bridge = cluster.hooks.addressForPods() {
                await cluster.certificates.cover(machine: [bridge])
            }
            let address: String = cluster.way.address
            // What fails for lack of a quorum is tried again in the next round.
            if address != published, (try? await republish(from: published, cluster)) != nil {
                published = address
            }
            if address != settled, (try? await areAgentsTold(cluster)) == true { settled = address }
        }
    }

    /// Notes what an agent says of its own addresses.
    func noteCheckIn(of node: String, _ body: KeelsonV1.CheckIn, _ cluster: ClusterState) {
        func lines(_ texts: [String], atMost count: Int) -> [String] {
            texts.prefix(count).map { String(decoding: $0.utf8.prefix(800), as: UTF8.self) }
        }
        var checkIn: ClusterState.CheckIn = ClusterState.CheckIn(
            nanoseconds: surroundings.monotonic(),
            staleAddresses: lines(body.staleAddresses, atMost: 4),
            componentProblems: lines(body.componentProblems, atMost: 25))
        checkIn.isUnitDisabled = body.isUnitDisabled
        cluster.changing.withLock { state in
            checkIn.recorded = state.checkIns[node]?.recorded
            state.checkIns[node] = checkIn
        }
    }

    /// What this server's agents have reported, and the agents that have not followed it to a new address.
    func agentProblems(_ cluster: ClusterState) -> [ClusterProblem] {
        var problems: [ClusterProblem] = []
        for (node, checkIn) in recentCheckIns(cluster).sorted(by: { $0.key < $1.key }) {
            problems += checkIn.componentProblems.map {
                ClusterProblem(.componentFailing, "agent \(node): \($0)", node: node)
            }
            if checkIn.isUnitDisabled { problems.append(.unitDisabled(agent: node)) }
            problems += checkIn.staleAddresses.map {
                ClusterProblem(.staleAddress, "agent \(node): \($0)", node: node)
            }
        }
        let stranded: [String] = cluster.changing.withLock { $0.strandedAgents }
        guard !stranded.isEmpty else { return problems }
        let message: String =
            "the server's address has changed, and these agents have not found it: "
            + stranded.prefix(20).joined(separator: ", ")
            + ". Restart them with --join \(cluster.url)"
        return problems + [ClusterProblem(.staleAddress, message)]
    }

    private func recentCheckIns(_ cluster: ClusterState) -> [String: ClusterState.CheckIn] {
        let oldest: Int64 = surroundings.monotonic() - Self.checkInNanosecondsMax
        return cluster.changing.withLock { $0.checkIns.filter { $0.value.nanoseconds > oldest } }
    }

    private func move(to outer: String, _ cluster: ClusterState) async {
        // Without the list, the certificate still gets the address that matters most.
        let devices: [NIONetworkDevice] = (try? System.enumerateDevices()) ?? []
        let all: [String] = [outer] + devices.compactMap(\.address?.ipAddress)
        await cluster.certificates.cover(machine: all.compactMap { IPv4Address($0)?.octets })
        cluster.changing.withLock { state in
            let address: String = "\(outer):\(state.way.target.port)"
            if address != state.way.address { (state.way.address, state.checkIns) = (address, [:]) }
        }
    }

    private func republish(from old: String, _ cluster: ClusterState) async throws(APIFailure) {
        guard cluster.settings.hasOtherServers else { return }
        try await publishServer(cluster)
        // With an external store, the address is the record's name.
        if cluster.hooks.administration == nil { try await store.records(.servers).delete(old) }
    }

    /// The agents of a single server have no other to ask where it went. So its record keeps the URL
    /// that they know, also through a restart, until each has checked in at the new one.
    private func areAgentsTold(_ cluster: ClusterState) async throws(APIFailure) -> Bool {
        guard !cluster.settings.hasOtherServers else { return true }
        let agents: [String] = try await store.records(.agents).all(isLocal: true).map(\.name)
        guard !agents.isEmpty, let member = try await cluster.hooks.administration?.status().hexID
        else {
            cluster.changing.withLock { $0.strandedAgents = [] }
            return false
        }
        let known: String? = try await store.records(.servers).get(member)?.url
        let hasMoved: Bool = known != nil && known != cluster.url
        let stranded: [String] = cluster.changing.withLock { state in
            state.strandedAgents = hasMoved ? agents.filter { state.checkIns[$0] == nil } : []
            return state.strandedAgents
        }
        if stranded.isEmpty, known != cluster.url { try await publishServer(cluster) }
        return stranded.isEmpty
    }
}
