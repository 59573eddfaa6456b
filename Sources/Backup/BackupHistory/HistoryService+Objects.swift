internal import APIServer
internal import Messages
internal import ObjectHistory
internal import Objects
internal import Primitives
internal import ResourceModel
internal import StoreModel

/// Objects as they were.
extension HistoryService {
    /// A get or a list of the Kubernetes API, at a moment. A list is not paged.
    func resource(
        at address: ResourceAddress, _ request: HTTPRequest, _ user: UserInfo,
        _ reach: HistoryReader.Reach
    ) async throws(APIFailure) -> Answer {
        let served: ServedResource? = reader.registry.contents.resource(
            group: address.group, version: address.version, resource: address.resource)
        guard let served, !served.isVirtual, !served.isComponentStatuses,
            address.subresource == nil, served.kind.isNamespaced || address.namespace == nil,
            !served.kind.isNamespaced || address.namespace != nil || address.name == nil
        else { throw .pageNotFound }
        let scope: HistoryScope = try await scope(
            served, namespace: address.namespace, name: address.name, user)
        for name in ["watch", "resourceVersion", "continue"] where request.query[name] != nil {
            throw .badRequest("\(name) cannot be used with history")
        }
        guard let moment = try Self.moment("at", in: request.query) else {
            throw .badRequest("the parameter at is required")
        }
        let call: ResourceCall = ResourceCall(
            address: address, resource: served, request: request, user: user, store: store)
        let filter: WatchFilter = try reader.filter(call, try ListOptions(request.query))
        let revision: Revision = try await past.revision(of: moment, reach)
        var found: [KeyValue] = try await past.keyValues(scope.selection, at: revision, reach)
        if let converter = store.converting(served, webhooks).client as? ConvertingClient {
            do {
                found = try await converter.served(found)
            } catch {
                throw APIFailure(error)
            }
        }
        let objects: [VersionedObject] = found.compactMap {
            let object: VersionedObject = ObjectStore.object($0).checked
            return object.isReadable && filter.covers(served.keys.place(of: $0.key))
                && filter.chooses(object) ? object : nil
        }
        var view: APIServer.ObjectView = try reader.encoder.view(call)
        // Ages are those of then.
        if case .time(let time) = moment {
            view = ObjectView(served, form: view.form) { time / 1_000 }
        }
        guard let name = address.name else {
            return Answer(body: view.bytes(of: ListPage(objects: objects, revision: revision)))
        }
        guard let object = objects.first else { throw .notFound(served.kind, name) }
        return Answer(body: view.bytes(of: object))
    }

    /// `objects`: those of several resources, each in the version in which it was stored.
    func objects(_ query: QueryParameters, _ user: UserInfo, _ reach: HistoryReader.Reach)
        async throws(APIFailure) -> KeelsonV1.HistoryObjectList
    {
        let scope: HistoryScope = try await scope(query, user, others: ["at"])
        let revision: Revision =
            if let moment = try Self.moment("at", in: query) {
                try await past.revision(of: moment, reach)
            } else {
                try await past.newest()
            }
        let items: [KeelsonV1.HistoryObject] = try await past.keyValues(
            scope.selection, at: revision, reach
        )
        .compactMap { stored in
            // What is no object must not hide all others.
            guard let resource = scope.resource(of: stored.key),
                var object = try? Resource(JSON(parsing: stored.value)),
                VersionedObject.isObject(object.json)
            else { return nil }
            object.metadata.resourceVersion = "\(stored.modRevision)"
            return KeelsonV1.HistoryObject(resource: Self.name(of: resource), object: object)
        }
        return KeelsonV1.HistoryObjectList(revision: revision.rawValue, items: items)
    }
}
