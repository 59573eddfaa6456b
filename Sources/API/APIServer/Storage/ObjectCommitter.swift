internal import AdmissionControl
internal import Logging
internal import NIOCore
internal import Objects
internal import Primitives
internal import ResourceModel
internal import StoreModel

/// The stage that stores, with ResourceQuotas. An object and the usage that it adds are stored in one transaction, and a
/// recount is stored only if the quota has not changed since before it began. So usage is never
/// too low, with any number of servers. It is too high from a deletion until the recount after it.
struct ObjectCommitter: Sendable {
    let admission: AdmissionState
    let registry: ResourceRegistry
    let store: ObjectStore
    let writeQueues: WriteQueues
    let loop: any EventLoop
    let eventLeases: EventLeases
    /// Nil unless Events have a store of their own.
    let split: (store: SplitStore, leases: EventLeases)?
    let surroundings: ServerEnvironment
    let log: Logger
    let uploadResource: GroupName?
    let openNamespaces: ActiveNamespaceCache = ActiveNamespaceCache()

    private typealias StoredQuota = (key: Bytes, revision: Revision, quota: ResourceQuota)

    /// Concurrent writers in a namespace take turns at its quotas: one wins each round.
    private static let quotaRoundsMax: Int = 500
    private static let recountPeriod: Duration = .seconds(300)

    /// Seconds that an event is kept (Kubernetes' --event-ttl).
    static let eventSeconds: Int64 = 3_600

    /// An object may only be made in a namespace that is there and stays. Answers with what must
    /// still hold when it is written: nobody would take it out of a namespace that was emptied
    /// meanwhile.
    /// - Parameter trusts: takes the namespace to be as it was last seen.
    func checkNamespace(
        _ call: ResourceCall, of objectName: String, trusts: Bool = false
    ) async throws(APIFailure) -> [Compare] {
        guard call.kind.isNamespaced, let namespace = call.address.namespace else { return [] }
        let name = GroupName("namespaces", group: "")
        guard let resource = registry.contents.stored(name) else { return [] }
        let key = resource.keys.key(namespace: nil, name: namespace)
        if trusts, let revision = openNamespaces[namespace] {
            return [Compare(KeyRange(key: key), .equal, .mod(revision))]
        }
        openNamespaces.note(namespace, at: nil)
        guard let object = try await store.object(key) else {
            throw .notFound(resource.kind, namespace)
        }
        let parsed = try resource.parse(object)
        guard parsed["metadata"]["deletionTimestamp"] != nil else {
            openNamespaces.note(namespace, at: object.revision)
            return [Compare(KeyRange(key: key), .equal, .mod(object.revision))]
        }
        var failure = APIFailure.forbidden(
            call.kind.groupVersionResource.groupResource, objectName,
            "unable to create new content in namespace \(namespace) because it is being "
                + "terminated")
        failure.details?.causes = [
            APIFailure.Cause(
                reason: "NamespaceTerminating",
                message: "namespace \(namespace) is being terminated",
                field: "metadata.namespace")
        ]
        throw failure
    }

    /// The same for the definition of a custom resource.
    func checkDefinition(of resource: ServedResource) async throws(APIFailure) -> [Compare] {
        guard resource.isCustom, let definitions = registry.definitions else { return [] }
        let name = "\(resource.kind.resource).\(resource.kind.group)"
        let key = definitions.keys.key(namespace: nil, name: name)
        guard let object = try await store.object(key) else { throw .pageNotFound }
        // Definitions can be long: only one that is not served yet as it is has to be parsed.
        if registry.lastingRevision(of: name) != object.revision {
            let parsed = try definitions.kind.parsed(object)
            guard parsed["metadata"]["deletionTimestamp"] == nil else {
                throw .definitionEnds(resource.kind)
            }
        }
        return [Compare(KeyRange(key: key), .equal, .mod(object.revision))]
    }

    /// The lease under which an object is kept; zero for ever.
    func lease(for resource: ServedResource) async throws(APIFailure) -> LeaseID {
        // Whoever defines events of their own wants to keep them.
        guard resource.kind.resource == "events", !resource.isCustom else { return .zero }
        guard let split else { return try await eventLeases.lease() }
        do {
            _ = try split.store.availableEvents()
        } catch {
            await split.leases.forget()
            throw APIFailure(error)
        }
        return try await split.leases.lease()
    }

    /// Stores an object if the quotas of its namespace have room for it.
    /// - Returns: nil for a dry run.
    func commit(
        _ stored: VersionedObject, _ object: JSON, old: JSON?, to key: Bytes, _ call: ResourceCall,
        given conditions: [Compare], isDryRun: Bool
    ) async throws(APIFailure) -> ObjectStore.Outcome? {
        try ObjectDepth.check(object)
        guard old == nil, !isDryRun, call.isOfPods,
            var claim = SlotClaim(object, at: key, in: call.address.namespace ?? "")
        else {
            return try await commit(
                stored, object, old: old, to: key, call, given: conditions, with: [],
                isDryRun: isDryRun)
        }
        for _ in 0..<ObjectStore.attemptsMax {
            let outcome: ObjectStore.Outcome? = try await commit(
                stored, object, old: nil, to: key, call, given: conditions + [claim.condition],
                with: [claim.write(lease: try await eventLeases.lease())], isDryRun: false)
            guard case .changed(.none)? = outcome, try await claim.refresh(store, call.kind) else {
                return outcome
            }
        }
        throw .busy
    }

    private func commit(
        _ stored: VersionedObject, _ object: JSON, old: JSON?, to key: Bytes, _ call: ResourceCall,
        given conditions: [Compare], with more: [TransactionOperation], isDryRun: Bool
    ) async throws(APIFailure) -> ObjectStore.Outcome? {
        let lease: LeaseID = isDryRun ? .zero : try await lease(for: call.resource)
        guard let namespace = call.address.namespace, call.address.subresource != "status",
            admission.hasQuotas(in: namespace)
        else {
            if isDryRun { return nil }
            defer { recountIfResized(object, old: old, call) }
            return try await call.store.write(
                stored, to: key, expecting: stored.revision, lease: lease, given: conditions,
                with: more)
        }
        let request: AdmissionRequest = call.bareRequest(
            old == nil ? .create : .update, object, old: old)
        if let split, old == nil, SplitStore.isEvent(key) {
            return try await commitEvent(request, in: split.store, call) {
                unchanged async throws(APIFailure) in
                if isDryRun { return nil }
                return try await call.store.write(
                    stored, to: key, expecting: stored.revision, lease: lease,
                    given: conditions + unchanged, with: more)
            }
        }
        var ticket: WriteQueues.Ticket?
        defer { writeQueues.release(ticket) }
        for _ in 0..<Self.quotaRoundsMax {
            let (charged, frees) = try await charge(request)
            if isDryRun { return nil }
            let outcome: ObjectStore.Outcome = try await call.store.write(
                stored, to: key, expecting: stored.revision, lease: lease,
                given: conditions
                    + charged.map { Compare(KeyRange(key: $0.key), .equal, .mod($0.revision)) },
                with: more
                    + charged.map {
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

    /// An Event in a store of its own cannot be written in one transaction with its quota, and a
    /// recount between the two writes would take the charge back. So the Events are counted instead,
    /// and the new one is written only if no other was created since.
    private func commitEvent(
        _ request: AdmissionRequest, in split: SplitStore, _ call: ResourceCall,
        write: ([Compare]) async throws(APIFailure) -> ObjectStore.Outcome?
    ) async throws(APIFailure) -> ObjectStore.Outcome? {
        let namespace: String = request.namespace
        let limits: [ResourceQuota] = try await quotas(in: namespace).map(\.quota)
            .filter { $0.resources.contains(request.resource.groupResource) }
        guard !limits.isEmpty else { return try await write([]) }
        let ticket: WriteQueues.Ticket = await writeQueues.acquire(
            .quota(namespace: namespace), on: loop)
        defer {
            writeQueues.release(ticket)
            admission.recount(in: namespace)
        }
        let events: KeyRange = call.resource.keys.range(namespace: namespace)
        var revision: Revision = try await split.revisionOfEvents()
        for _ in 0..<Self.quotaRoundsMax {
            for limit in limits {
                var quota: ResourceQuota = try await counted(limit, in: namespace)
                _ = try quota.charge(request)
            }
            let outcome: ObjectStore.Outcome? = try await write([
                Compare(events, .less, .create(revision.next))
            ])
            guard case .changed(.none)? = outcome else { return outcome }
            let latest: Revision = try await split.revisionOfEvents()
            // Otherwise the namespace has changed, which the caller checks again.
            guard latest != revision else { return outcome }
            revision = latest
        }
        throw .busy
    }

    /// A pod's status is never refused, but it ends a resize and so changes what the pod takes.
    private func recountIfResized(_ object: JSON, old: JSON?, _ call: ResourceCall) {
        guard call.address.subresource == "status", call.resource.kind.kind == "Pod", let old,
            let namespace = call.address.namespace, admission.hasQuotas(in: namespace),
            Pod(old).effectiveRequests != Pod(object).effectiveRequests
                || Pod(old).effectiveLimits != Pod(object).effectiveLimits
        else { return }
        admission.recount(in: namespace)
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
        try await store.forEachObject(AdmissionState.Source.quotas.keys, in: namespace) {
            keyValue in
            guard let json = try? JSON(parsing: keyValue.value) else { return }
            found.append(
                (keyValue.key, keyValue.modRevision, ResourceQuota(json, uploads: uploadResource)))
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
            try await store.forEachObject(keys, in: namespace) {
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
        await surroundings.serve(
            admission.quotaWork, period: Self.recountPeriod, log: log, tick: recountAll
        ) {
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
