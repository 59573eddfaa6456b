internal import NIOCore
internal import Objects
internal import Primitives
internal import ResourceModel
internal import ServiceModel
internal import StoreModel

/// Virtual addresses of services. The services themselves tell which are taken: a deleted one
/// leaves nothing to be given back, and one that was restored has its own.
struct ServiceAllocator: Sendable {
    let store: ObjectStore
    let reader: ObjectReader
    let caches: NIOLoopBound<CacheDirectory>
    let settledNetwork: ResolvedNetwork
    let writeQueues: WriteQueues

    /// Gives a service an address if it lacks one, or sees whether the one it asks for is free.
    /// The same for its node ports.
    /// - Parameter old: the stored service; nil for a new one.
    /// - Returns: what must still hold when it is written: no service has changed, so that nobody
    ///   else has got the same address meanwhile.
    func giveAddress(
        to service: inout JSON, old: JSON?, _ call: ResourceCall, _ part: ObjectAdmission.Part
    ) async throws(APIFailure) -> [Compare] {
        let (needsAddress, needsPorts): (Bool, Bool) = Self.needs(service, old: old, call, part)
        let wanted = CoreV1.Service(service).spec.clusterIP
        guard needsAddress || needsPorts else { return [] }
        let keys = call.resource.keys
        let name = Resource(service).name
        let key = keys.key(namespace: call.address.namespace, name: name)
        let (others, ports, revision) = try await addressesInUse(call, but: keys.place(of: key))
        var taken: AddressPool = others
        if needsPorts {
            let errors: [FieldError] = try NodePorts.allocate(in: &service, old: old, taken: ports)
            guard errors.isEmpty else { throw .invalid(call.kind, name, errors) }
        }
        guard needsAddress else {
            return [Compare(keys.range(namespace: nil), .less, .mod(revision.next))]
        }
        if wanted.isEmpty {
            let address = try Self.freeAddress(for: service, &taken)
            service[as: CoreV1.Service.self].spec.clusterIP = address
            service[as: CoreV1.Service.self].spec.clusterIPs = [address]
        } else if let problem = Self.problem(of: wanted, taken) {
            let error = FieldError.invalid(
                "spec.clusterIPs", [.string(wanted)],
                "failed to allocate IP \(wanted): \(problem)")
            throw .invalid(call.kind, name, [error])
        } else if CoreV1.Service(service).spec.clusterIPs.isEmpty {
            service[as: CoreV1.Service.self].spec.clusterIPs = [wanted]
        }
        return [Compare(keys.range(namespace: nil), .less, .mod(revision.next))]
    }

    /// A ticket to hold from `giveAddress` until the write; nil if nothing is to be allocated.
    func queueForAllocation(
        _ service: JSON, old: JSON?, _ call: ResourceCall, _ part: ObjectAdmission.Part
    ) async -> WriteQueues.Ticket? {
        guard Self.needs(service, old: old, call, part) != (false, false) else { return nil }
        return await writeQueues.acquire(.serviceAllocation, on: caches.eventLoop)
    }

    private static func needs(
        _ service: JSON, old: JSON?, _ call: ResourceCall, _ part: ObjectAdmission.Part
    ) -> (address: Bool, ports: Bool) {
        guard call.resource.isService, part == .main else { return (false, false) }
        let spec: CoreV1.ServiceSpec = CoreV1.Service(service).spec
        let before: CoreV1.ServiceSpec? = old.map { CoreV1.Service($0).spec }
        guard spec.type != "ExternalName" else { return (false, false) }
        let isKept: Bool = !spec.clusterIP.isEmpty && spec.clusterIP == before?.clusterIP
        return (
            spec.clusterIP != "None" && !isKept,
            NodePorts.needAllocation(spec.json, old: before?.json)
        )
    }

    /// Attempts at a write. Of services that are given addresses at once, one succeeds at a time.
    static func writesMax(_ resource: ServedResource) -> Int {
        resource.isService ? 1_000 : ObjectStore.attemptsMax
    }

    /// The addresses that services have, all at one revision, and no older than the request.
    /// - Parameter own: who asks. One that is there already is told so, not that its address is.
    private func addressesInUse(
        _ call: ResourceCall, but own: String
    ) async throws(APIFailure) -> (AddressPool, Set<Int64>, Revision) {
        let network: ClusterNetwork = settledNetwork.network
        let keys = call.resource.keys
        try await reader.freshCache(call, atLeast: store.revision(of: keys))
        let found = try await caches.onLoop { caches in
            caches.cache(keys).map { services in
                caches.addressesInUse.besides(own, accordingTo: services, in: network)
            }
        }
        guard let found else { throw .stopping }
        return found
    }

    /// Each service begins to look for a free address at a place of its own: the addresses are the
    /// machine's, and another cluster may be on it.
    static func freeAddress(
        for service: JSON, _ pool: inout AddressPool
    ) throws(APIFailure) -> String {
        var hasher = StableHasher()
        hasher.combine(Bytes(Resource(service).uid.utf8))
        do throws(AddressPoolError) {
            return try pool.allocate(from: hasher.value).description
        } catch {
            throw .internalError("failed to allocate a serviceIP: range is full")
        }
    }

    /// Why a service cannot have the address that it asks for; nil if it can.
    private static func problem(of wanted: String, _ taken: AddressPool) -> String? {
        guard let address = IPv4Address(wanted), taken.range.contains(address) else {
            return "the provided IP (\(wanted)) is not in the valid range. "
                + "The range of valid IPs is \(taken.range)"
        }
        return taken.isInUse(address) ? "provided IP is already allocated" : nil
    }
}
