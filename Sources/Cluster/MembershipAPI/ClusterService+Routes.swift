internal import APIServer
internal import BackupHistory
internal import ObjectHistory
internal import ResourceModel
internal import ServiceModel
internal import Streaming
internal import Synchronization

extension ClusterState {
    /// What a server of a cluster serves besides resources. `ClusterService` comes last, since it
    /// takes every remaining path under `/keelson/v1`.
    func routes(for service: APIService, podStreams: any PodStreams) -> [any APIRoutes] {
        let nodes = NodeAccess(ownNode: hooks.ownNode) { [certificates] in
            try await certificates.kubeletClient()
        }
        var restore: HistoryService.Restore?
        if let perform = hooks.restore {
            restore = { [self] call async throws(APIFailure) in
                guard let transport = changing.withLock({ $0.transport }) else {
                    throw .serviceUnavailable("the server is starting")
                }
                return try await perform(call, transport)
            }
        }
        return [
            HistoryService(service, archive: hooks.archive, restore: restore),
            PodConnections(service, podStreams: podStreams, cluster: nodes),
            ClusterService(
                cluster: self, facts: service.facts, store: service.store,
                authorizer: service.access.authorizer,
                decoder: service.access.decoder, tokens: service.tokens,
                settledNetwork: service.settledNetwork,
                surroundings: service.surroundings, log: service.log),
        ]
    }
}

extension ClusterService: APIRoutes {
    func serve(_ exchange: Exchange, for user: UserInfo) async throws(APIFailure) -> Outcome? {
        try await clusterAnswer(to: exchange.request, from: user).map(Outcome.answer)
    }

    func prepare() async throws(APIFailure) {
        try await beginEpoch()
        await cluster.certificates.include(address: settledNetwork.network.apiAddress.octets)
        try await cluster.settle(store)
    }

    func run() async {
        await withDiscardingTaskGroup { group in
            if facts.features.contains(.certificateSigning) {
                let signer = CertificateSigner(
                    cluster: cluster, store: store, surroundings: surroundings, log: log)
                group.addTask { await signer.run() }
            }
            group.addTask { await maintainCluster() }
            group.addTask { await followAddress() }
            group.addTask { await probeOtherServers() }
        }
    }
}
