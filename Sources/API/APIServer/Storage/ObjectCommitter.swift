internal import AdmissionControl
internal import Primitives
internal import ResourceModel
internal import StoreModel

/// ResourceQuotas. An object and the usage that it adds are stored in one transaction, and a
/// recount is stored only if the quota has not changed since before it began. So usage is never
/// too low, with any number of servers. It is too high from a deletion until the recount after it.
extension APIService {
    private typealias StoredQuota = (key: Bytes, revision: Revision, quota: ResourceQuota)

    /// Concurrent writers in a namespace take turns at its quotas: one wins each round.
    private static let quotaRoundsMax: Int = 500
    private static let recountPeriod: Duration = .seconds(300)

    /// Stores an object if the quotas of its namespace have room for it.
    /// - Returns: nil for a dry run.
    func commit(
        _ stored: VersionedObject, _ object: JSON, old: JSON?, to key: Bytes, _ call: ResourceCall,
        given conditions: [Compare], isDryRun: Bool
    ) async throws(APIFailure) -> ObjectStore.Outcome? {
        let lease: LeaseID = isDryRun ? .zero : try await lease(for: call.resource)
        guard let namespace = call.address.namespace, call.address.subresource != "status",
            admission.hasQuotas(in: namespace)
        else {
            if isDryRun { return nil }
            return try await store.write(
                stored, to: key, expecting: stored.revision, lease: lease, given: conditions)
        }
        let request: AdmissionRequest = bareRequest(
            old == nil ? .create : .update, call, object, old: old)
        var ticket: WriteQueues.Ticket?
        defer { writeQueues.release(ticket) }
        for _ in 0..<Self.quotaRoundsMax {
            let (charged, frees) = try await charge(request)
            if isDryRun { return nil }
            let outcome: ObjectStore.Outcome = try await store.write(
                stored, to: key, expecting: stored.revision, lease: lease,
                given: conditions
                    + charged.map { Compare(KeyRange(key: $0.key), .equal, .mod($0.revision)) },
                with: charged.map {
                    .put(PutRequest(key: $0.key, value: VersionedObject($0.quota.json).bytes))
                })
            guard case .changed(let now) = outcome else {
                if frees { admission.recount(in: namespace) }
                return outcome
            }
            guard !charged.isEmpty, now?.revision ?? .zero == stored.revision,
                try await store.objects(charged.map(\.key)).map({ $0?.revision })
                    != charged.map({ $0.revision })
            else { return outcome }
            if ticket == nil {
                ticket = await writeQueues.acquire(.quota(namespace: namespace), on: loop)
            }
        }
        throw .busy
    }

    /// The quotas whose usage a write raises, raised; and whether an update may lower any.
    private func charge(_ request: AdmissionRequest) async throws(APIFailure) -> (
        [StoredQuota], frees: Bool
    ) {
        let resource: GroupName = request.resource.groupResource
        var charged: [StoredQuota] = []
        var frees: Bool = false
        for var entry in try await quotas(in: request.namespace)
        where entry.quota.resources.contains(resource) {
            if !entry.quota.isCurrent {
                entry.quota = try await counted(entry.quota, in: request.namespace)
            }
            if try entry.quota.charge(request) { charged.append(entry) }
            guard let old = request.oldObject else { continue }
            frees =
                frees
                || entry.quota.usage(of: old, resource)
                    != entry.quota.usage(of: request.object, resource)
        }
        return (charged, frees)
    }

    private func quotas(in namespace: String) async throws(APIFailure) -> [StoredQuota] {
        var found: [StoredQuota] = []
        try await forEachObject(AdmissionState.Source.quotas.keys, in: namespace) { keyValue in
            guard let json = try? JSON(parsing: keyValue.value) else { return }
            found.append((keyValue.key, keyValue.modRevision, ResourceQuota(json)))
        }
        return found
    }

    private func counted(_ quota: ResourceQuota, in namespace: String) async throws(APIFailure)
        -> ResourceQuota
    {
        var total: ResourceAmounts = ResourceAmounts()
        for resource in quota.resources {
            let keys: RegistryKeys = RegistryKeys(
                group: resource.group, resource: resource.name, isNamespaced: true)
            try await forEachObject(keys, in: namespace) {
                total = total + quota.usage(of: try? JSON(parsing: $0.value), resource)
            }
        }
        var result: ResourceQuota = quota
        result.setStatus(used: total)
        return result
    }

    /// Keeps the status of quotas current until the task is cancelled. The periodic recount finds
    /// what no request reported: expired events, and deletions by a server that then crashed.
    func maintainQuotas() async {
        let recountAll: @Sendable () -> Void = { [admission] in
            for place in admission.places(.quotas) {
                admission.recount(in: String(place.prefix { $0 != "/" }))
            }
        }
        await serve(admission.quotaWork, period: Self.recountPeriod, tick: recountAll) {
            () async throws(APIFailure) in
            var pending: Set<String> = admission.takeStaleQuotas()
            defer { for namespace in pending { admission.recount(in: namespace) } }
            for namespace in pending where try await recount(namespace) {
                pending.remove(namespace)
            }
        }
    }

    /// - Returns: false if a write came in between.
    private func recount(_ namespace: String) async throws(APIFailure) -> Bool {
        var isDone: Bool = true
        for entry in try await quotas(in: namespace) {
            let fresh: JSON = try await counted(entry.quota, in: namespace).json
            guard fresh != entry.quota.json else { continue }
            if case .changed = try await store.write(
                VersionedObject(fresh), to: entry.key, expecting: entry.revision)
            {
                isDone = false
            }
        }
        return isDone
    }
}
