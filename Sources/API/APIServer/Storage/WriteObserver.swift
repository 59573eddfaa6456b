internal import AdmissionControl
internal import Authorization
internal import NIOCore
internal import Objects
package import Primitives
package import ResourceModel
internal import StoreModel

/// Puts a write in force on this server before it is acknowledged: admission, RBAC, and the
/// resources of a CustomResourceDefinition.
package struct WriteObserver: Sendable {
    let admission: AdmissionState
    let registry: ResourceRegistry
    let store: ObjectStore
    let caches: NIOLoopBound<CacheDirectory>
    let wakeHousekeeper: @Sendable () -> Void

    var loop: any EventLoop { caches.eventLoop }

    /// An object has been written or deleted.
    func resourceChanged(
        _ resource: ServedResource, _ object: JSON, at revision: Revision, isGone: Bool
    ) async {
        admissionObserved(resource, object, at: revision, isGone: isGone)
        if isGone, resource.kind.group.isEmpty, resource.kind.kind == "Node" {
            await ResourceUsage.forget(object["metadata"]["name"].stringValue ?? "", in: store)
        }
        if isGone, resource.kind.group.isEmpty, resource.kind.kind == "Service" {
            // As in Kubernetes, a failure here does not fail the deletion of the Service.
            try? await deleteEndpoints(of: CoreV1.Service(object))
        }
        if resource.isDefinition {
            if isGone {
                await unserve(object["metadata"]["name"].stringValue ?? "", at: revision)
            } else {
                await serve(object, at: revision)
            }
        }
        if resource.isNamespace || resource.isDefinition { wakeHousekeeper() }
        if resource.kind.group == AccessPolicy.group,
            let source = AccessPolicy.Source(rawValue: resource.kind.resource)
        {
            // Where the server stops nobody asks any more.
            try? await caches.onLoop { caches in caches.rightsInForce.expect(source, at: revision) }
        }
    }

    /// The controller deletes only the Endpoints that it wrote: it cannot tell a user's Endpoints
    /// whose Service is gone from those whose Service is yet to come.
    private func deleteEndpoints(of service: CoreV1.Service) async throws(APIFailure) {
        guard service.spec.selector.isEmpty,
            let resource = registry.contents.stored(GroupName("endpoints", group: ""))
        else { return }
        let key: Bytes = resource.keys.key(namespace: service.namespace, name: service.name)
        guard let endpoints = try await store.object(key),
            Resource(try resource.parse(endpoints)).finalizers.isEmpty
        else { return }
        _ = try await store.delete(key, expecting: endpoints.revision)
    }

    /// Serves the resources of a definition, as it was at a revision. Watches in versions that are
    /// no longer served end, and those in versions that have changed: they would go on to leave out
    /// what their schema did not have.
    package func serve(_ definition: JSON, at revision: Revision) async {
        let given = ApiextensionsV1.CustomResourceDefinition(definition)
        let name: String = given.name
        guard registry.lastingRevision(of: name) != revision else { return }
        func isFalse(_ type: String) -> Bool {
            given.status.conditions.contains { $0.type == type && $0.status == "False" }
        }
        // Its names belong to another definition.
        guard !isFalse("Established") else { return }
        var named: ApiextensionsV1.CustomResourceDefinition = given
        if isFalse("NamesAccepted") { named.spec.names = given.status.acceptedNames }
        let read = CustomDefinition(named.json, metadata: registry.metadataSchema)
        let source: JSON = [
            "spec": given.spec.json, "isEnding": .bool(read.isEnding),
            "names": given.status.acceptedNames.json,
        ]
        let keys = registry.customKeys(of: name)
        let before = registry.customVersions(of: name)
        let isNews = registry.setCustom(
            read.resources, of: name, definition: source, at: revision)
        guard isNews, !keys.isEmpty else { return }
        let isChanged: Bool = given.spec.versions.map(\.json) != before
        // Where the server stops all watches end.
        let current = registry.customKeys(of: name)
        try? await loop.submit { [caches] in
            for keys in keys where isChanged { caches.value.known(keys)?.endWatches() }
            // Their objects were converted in a way that no longer holds.
            for stale in keys.subtracting(current) where !current.isEmpty {
                caches.value.close(stale)
            }
        }.get()
    }

    /// Ends the resources of a definition with all their watches, as it ended at a revision.
    func unserve(_ name: String, at revision: Revision) async {
        let keys = registry.customKeys(of: name)
        guard registry.setCustom([], of: name, definition: .null, at: revision) else { return }
        for keys in keys { await tellTheLast(of: keys) }
        // Where the server stops there is nothing to close.
        try? await loop.submit { [caches] in
            for keys in keys { caches.value.close(keys) }
        }.get()
    }

    /// Lets the watchers of a resource hear what became of its last objects: nobody can ask for
    /// that later.
    private func tellTheLast(of keys: RegistryKeys) async {
        // Where the store is away the watches end without.
        guard let revision = try? await store.revision(of: keys) else { return }
        // The same where it does not tell the cache in time.
        try? await loop.flatSubmit { [loop, caches] () -> EventLoopFuture<Void> in
            guard let cache = caches.value.known(keys) else {
                return loop.makeSucceededVoidFuture()
            }
            return cache.wait(for: revision, on: loop, atMost: .seconds(5))
        }.get()
    }

    /// This server has written or deleted an object.
    private func admissionObserved(
        _ resource: ServedResource, _ object: JSON, at revision: Revision, isGone: Bool
    ) {
        let namespace: String? =
            resource.kind.isNamespaced ? object["metadata"]["namespace"].stringValue : nil
        if let source = AdmissionState.Source(resource.kind) {
            let name: String = object["metadata"]["name"].stringValue ?? ""
            admission.record(
                source, place: namespace.map { "\($0)/\(name)" } ?? name, isGone ? nil : object,
                at: revision)
        }
        let hasEnded: Bool = resource.kind.kind == "Pod" && Pod(object).isFinished
        if isGone || hasEnded, let namespace, admission.hasQuotas(in: namespace) {
            admission.recount(in: namespace)
        }
    }
}
