internal import Primitives
internal import ResourceModel
internal import ServiceModel

/// The virtual addresses that services have, as the cache of the services shows them: what has
/// changed since they were last asked for is all that is looked at. Belongs to the event loop.
final class AddressesInUse {
    /// Addresses from elsewhere are not in it.
    private var pool = ServiceAddresses.pool
    /// What each service has, by its place.
    private var addresses: [String: IPv4Address] = [:]
    /// How many services have an address: those that were given twice stay as they are.
    private var counts: [IPv4Address: Int] = [:]
    /// The node ports of the services that have any, by place.
    private var nodePorts: [String: Set<Int64>] = [:]
    private var network: ClusterNetwork = .loopback
    /// Everything up to here is in it.
    private var revision = Revision.zero

    /// The addresses and node ports that other services than the one at a place have, and as of
    /// which revision.
    func besides(
        _ place: String, accordingTo services: ResourceCache, in network: ClusterNetwork
    ) -> (AddressPool, Set<Int64>, Revision) {
        follow(services, network)
        var others = pool
        if let own = addresses[place], counts[own] == 1 {
            // It is in the pool, as all that are counted.
            try? others.release(own)
        }
        let ports: Set<Int64> = Set(nodePorts.lazy.filter { $0.key != place }.flatMap(\.value))
        return (others, ports, revision)
    }

    private func follow(_ services: ResourceCache, _ network: ClusterNetwork) {
        if network == self.network, let events = services.events(after: revision) {
            // What cannot be read any more has not given its address back.
            for event in events where event.object?.isReadable != false {
                note(event.object, at: event.place)
            }
        } else {
            self.network = network
            pool = ServiceAddresses.pool(of: network)
            addresses = [:]
            counts = [:]
            nodePorts = [:]
            for entry in services.entries { note(entry.object, at: entry.place) }
        }
        revision = services.revision
    }

    /// There may be thousands of services: nothing else of them is parsed.
    private func note(_ service: VersionedObject?, at place: String) {
        let object: StoredObject? = service.flatMap { StoredObject($0.bytes) }
        let given: JSON? = object?.value(at: "spec.clusterIP")
        let address: IPv4Address? = IPv4Address(given.stringValue ?? "")
        set(address.flatMap { network.services.contains($0) ? $0 : nil }, at: place)
        let type: JSON? = object?.value(at: "spec.type")
        nodePorts[place] =
            type == "NodePort" || type == "LoadBalancer"
            ? NodePorts.named(in: object?.value(at: "spec")) : nil
    }

    private func set(_ address: IPv4Address?, at place: String) {
        let before = addresses[place]
        guard address != before else { return }
        addresses[place] = address
        if let before {
            counts[before, default: 1] -= 1
            if counts[before] == 0 {
                counts[before] = nil
                // It is in the pool, as all that are counted.
                try? pool.release(before)
            }
        }
        if let address {
            // Whoever else has it has taken it already.
            if counts[address] == nil { try? pool.allocate(address) }
            counts[address, default: 0] += 1
        }
    }
}
