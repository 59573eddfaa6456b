internal import Authorization
internal import NIOCore
internal import Primitives
internal import ResourceModel
internal import StoreModel

/// What is special about namespaces, events and CustomResourceDefinitions.
extension APIService {
    /// Seconds that an event is kept (Kubernetes' --event-ttl).
    static let eventSeconds: Int64 = 3_600

    /// An object may only be made in a namespace that is there and stays. Answers with what must
    /// still hold when it is written: nobody would take it out of a namespace that was emptied
    /// meanwhile.
    func checkNamespace(
        _ call: ResourceCall, of objectName: String
    ) async throws(APIFailure) -> [Compare] {
        guard call.kind.isNamespaced, let namespace = call.address.namespace else { return [] }
        let name = GroupName("namespaces", group: "")
        guard let resource = registry.contents.stored(name) else { return [] }
        let key = resource.keys.key(namespace: nil, name: namespace)
        guard let object = try await store.object(key) else {
            throw .notFound(resource.kind, namespace)
        }
        let parsed = try parse(object, resource)
        guard parsed["metadata"]["deletionTimestamp"] != nil else {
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
            let parsed = try parsed(object, definitions.kind)
            guard parsed["metadata"]["deletionTimestamp"] == nil else {
                throw .definitionEnds(resource.kind)
            }
        }
        return [Compare(KeyRange(key: key), .equal, .mod(object.revision))]
    }

    /// Namespaces that the server makes for itself stay.
    func checkMayGo(_ resource: ServedResource, _ name: String) throws(APIFailure) {
        guard Self.isNamespace(resource), Self.initialNamespaces.contains(name) else { return }
        throw .forbidden(
            resource.kind.groupVersionResource.groupResource, name,
            "this namespace may not be deleted")
    }

    /// A definition that cannot be read does not say what has to be deleted before it: its objects
    /// would stay where nobody sees them, and be back with the next definition of the name.
    func checkLeavesNothing(
        _ resource: ServedResource, _ name: String
    ) async throws(APIFailure) {
        let parts = name.split(separator: ".", maxSplits: 1).map(String.init)
        guard Self.isDefinition(resource), parts.count == 2,
            !registry.isBuiltIn(GroupName(parts[0], group: parts[1]))
        else { return }
        let keys = RegistryKeys(group: parts[1], resource: parts[0], isNamespaced: false)
        let found = try await store.range(
            RangeRequest(keys.range(namespace: nil), isCountOnly: true))
        guard found.answer.count > 0 else { return }
        let prefix = String(decoding: keys.prefix(namespace: nil), as: UTF8.self)
        throw .conflict(
            resource.kind.groupVersionResource.groupResource, name,
            "the CRD is missing, but \(found.answer.count) of its custom resources would "
                + "remain; restore the CRD from a backup, or delete all keys under \(prefix) "
                + "in the store first")
    }

    /// The lease under which an object is kept; zero for ever.
    func lease(for resource: ServedResource) async throws(APIFailure) -> LeaseID {
        // Whoever defines events of their own wants to keep them.
        guard resource.kind.resource == "events", !resource.isCustom else { return .zero }
        return try await eventLeases.lease()
    }

    /// Whether a resource is that of the namespaces.
    static func isNamespace(_ resource: ServedResource) -> Bool {
        resource.kind.group.isEmpty && resource.kind.resource == "namespaces"
    }

    /// Whether a resource is that of the definitions.
    static func isDefinition(_ resource: ServedResource) -> Bool {
        resource.kind.group == "apiextensions.k8s.io"
            && resource.kind.resource == "customresourcedefinitions"
    }

    /// Completes what only this server can know of an object, and checks it.
    func completed(
        _ object: JSON, old: JSON?, _ resource: ServedResource
    ) throws(APIFailure) -> JSON {
        guard Self.isDefinition(resource) else { return object }
        let name = object["metadata"]["name"].stringValue ?? ""
        let read = CustomDefinition(object, metadata: registry.metadataSchema)
        var errors = DefinitionChecks.errors(of: object, old: old)
        if errors.isEmpty { errors = read.errors }
        if registry.isBuiltIn(read.name) {
            errors.append(
                .invalid(
                    "spec.names.plural", .string(read.name.name), "is served by the server itself"))
        }
        guard errors.isEmpty else { throw .invalid(resource.kind, name, errors) }
        return DefinitionStatus.accepted(object, nowSeconds: surroundings.now())
    }

    /// An object has been written or deleted.
    func resourceChanged(
        _ resource: ServedResource, _ object: JSON, at revision: Revision, isGone: Bool
    ) async {
        admissionObserved(resource, object, at: revision, isGone: isGone)
        if isGone, resource.kind.group.isEmpty, resource.kind.kind == "Node" {
            await forgetUsage(of: object["metadata"]["name"].stringValue ?? "")
        }
        if Self.isDefinition(resource) {
            if isGone {
                await unserve(object["metadata"]["name"].stringValue ?? "", at: revision)
            } else {
                await serve(object, at: revision)
            }
        }
        if Self.isNamespace(resource) || Self.isDefinition(resource) { wakeHousekeeper() }
        if resource.kind.group == AccessPolicy.group,
            let source = AccessPolicy.Source(rawValue: resource.kind.resource)
        {
            // Where the server stops nobody asks any more.
            try? await onLoop { caches in caches.rightsInForce.expect(source, at: revision) }
        }
    }

    /// Serves the resources of a definition, as it was at a revision. Watches in versions that are
    /// no longer served end, and those in versions that have changed: they would go on to leave out
    /// what their schema did not have.
    func serve(_ definition: JSON, at revision: Revision) async {
        let name = definition["metadata"]["name"].stringValue ?? ""
        guard registry.lastingRevision(of: name) != revision else { return }
        let read = CustomDefinition(definition, metadata: registry.metadataSchema)
        let source: JSON = [
            "spec": definition["spec"] ?? .null, "isEnding": .bool(read.isEnding),
        ]
        let keys = registry.customKeys(of: name)
        let before = registry.customVersions(of: name)
        let isNews = registry.setCustom(
            read.resources, of: name, definition: source, at: revision)
        guard isNews, !keys.isEmpty else { return }
        let same = (definition["spec"]["versions"].arrayValue ?? []).filter { before.contains($0) }
        let versions = Set(read.resources.map(\.kind.version))
            .intersection(same.compactMap { $0["name"].stringValue })
        // Where the server stops all watches end.
        let current = registry.customKeys(of: name)
        try? await loop.submit { [caches] in
            for keys in keys { caches.value.known(keys)?.endWatches(except: versions) }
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
}
