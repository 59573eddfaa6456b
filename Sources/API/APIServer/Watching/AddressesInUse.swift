internal import NameService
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
    /// Everything up to here is in it.
    private var revision = Revision.zero

    /// The addresses that other services than the one at a place have, and as of which revision.
    func besides(
        _ place: String, accordingTo services: ResourceCache
    ) -> (AddressPool, Revision) {
        follow(services)
        var others = pool
        if let own = addresses[place], counts[own] == 1 {
            // It is in the pool, as all that are counted.
            try? others.release(own)
        }
        return (others, revision)
    }

    private func follow(_ services: ResourceCache) {
        if let events = services.events(after: revision) {
            // What cannot be read any more has not given its address back.
            for event in events where event.object?.isReadable != false {
                set(event.object.flatMap(Self.address(of:)), at: event.place)
            }
        } else {
            pool = ServiceAddresses.pool
            addresses = [:]
            counts = [:]
            for entry in services.entries { set(Self.address(of: entry.object), at: entry.place) }
        }
        revision = services.revision
    }

    /// There may be thousands of services: nothing else of them is parsed.
    private static func address(of service: VersionedObject) -> IPv4Address? {
        let given = StoredObject(service.bytes)?.value(at: "spec.clusterIP")
        guard let text = given.stringValue, let address = IPv4Address(text),
            IPv4Range.services.contains(address)
        else { return nil }
        return address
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
