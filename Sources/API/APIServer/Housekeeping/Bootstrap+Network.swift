internal import Logging
internal import Objects
internal import Primitives
internal import ResourceModel
internal import ServiceModel
internal import StoreModel

/// Settles the cluster network at the start, and migrates a cluster from one network to another.
extension Bootstrap {
    /// Must come before the first namespace is made, by which a new cluster is told from one in
    /// loopback mode.
    /// - Returns: false if the flags conflict with the store; `settledNetwork` says how.
    func prepareNetwork() async throws(APIFailure) -> Bool {
        let namespace: Bytes = RegistryKeys(group: "", resource: "namespaces", isNamespaced: false)
            .key(namespace: nil, name: "default")
        for _ in 0..<ObjectStore.attemptsMax {
            let found: [VersionedObject?] = try await store.objects([NetworkRecord.key, namespace])
            let record: NetworkRecord? = found[0].flatMap { NetworkRecord($0.bytes) }
            let stored: ClusterNetwork? = record?.network ?? (found[1] == nil ? nil : .loopback)
            let network: ClusterNetwork
            do throws(NetworkConflict) {
                guard record != nil || found[0] == nil else {
                    throw .invalid("/keelson/network in the store is damaged or of a newer version")
                }
                network = try facts.networkRequest.resolve(stored: stored)
            } catch {
                settledNetwork.set(.failure(error))
                return false
            }
            let next: NetworkRecord
            if network != stored ?? .loopback {
                next = NetworkRecord(network, isMigrating: stored != nil)
            } else if let record, record.isMigrating {
                try await renumberServices(for: network)
                try await clearSubnets(outside: network)
                next = NetworkRecord(network, isMigrating: false)
            } else {
                settledNetwork.set(.success(network))
                return true
            }
            // If another server was faster, the next round reads what it wrote.
            _ = try await store.write(
                next.stored, to: NetworkRecord.key, expecting: found[0]?.revision ?? .zero)
        }
        throw .internalError("other servers keep changing the cluster network")
    }

    private func renumberServices(for network: ClusterNetwork) async throws(APIFailure) {
        var pool: AddressPool = ServiceAddresses.pool(of: network)
        var outside: [(found: KeyValue, json: JSON, address: IPv4Address)] = []
        for (found, json) in try await objects(of: "services") {
            guard let address = IPv4Address(CoreV1.Service(json).spec.clusterIP) else {
                continue
            }
            if network.services.contains(address) {
                // It fails for an address that is taken or reserved, which stays unavailable.
                try? pool.allocate(address)
            } else {
                outside.append((found, json, address))
            }
        }
        for (found, old, before) in outside {
            var service = CoreV1.Service(old)
            let name: String = "\(service.namespace)/\(service.name)"
            let address: String =
                name == "default/kubernetes"
                ? "\(network.apiAddress)" : try ServiceAllocator.freeAddress(for: old, &pool)
            service.spec.clusterIP = address
            service.spec.clusterIPs = [address]
            try await rewrite(found, as: service.json)
            log.info(
                "renumbered Service",
                metadata: ["service": "\(name)", "from": "\(before)", "to": "\(address)"])
        }
    }

    /// The node IPAM controller then assigns new subnets.
    private func clearSubnets(outside network: ClusterNetwork) async throws(APIFailure) {
        for (found, old) in try await objects(of: "nodes") {
            let text: String = Node(old).spec.podCIDR
            guard !text.isEmpty else { continue }
            if let subnet = IPv4Range(cidr: text), network.pods.contains(subnet.first),
                subnet.prefixBits == network.nodePrefixBits
            {
                continue
            }
            var node: JSON = old
            node["spec"]["podCIDR"] = nil
            node["spec"]["podCIDRs"] = nil
            try await rewrite(found, as: node)
        }
    }

    private func rewrite(_ found: KeyValue, as object: JSON) async throws(APIFailure) {
        let outcome: ObjectStore.Outcome = try await store.write(
            VersionedObject(object), to: found.key, expecting: found.modRevision)
        guard case .changed(.some) = outcome else { return }
        throw .serviceUnavailable("an object changed during the network migration")
    }

    /// The readable objects of a core resource.
    private func objects(of resource: String) async throws(APIFailure) -> [(KeyValue, JSON)] {
        let keys: RegistryKeys = RegistryKeys(group: "", resource: resource, isNamespaced: false)
        var objects: [(KeyValue, JSON)] = []
        try await store.forEachObject(keys) { found in
            if let json = try? JSON(parsing: found.value) { objects.append((found, json)) }
        }
        return objects
    }
}
