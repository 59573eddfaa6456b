internal import Primitives
internal import ResourceModel
internal import StoreModel

/// Delete and deletecollection.
struct ObjectDeleter: Sendable {
    let store: ObjectStore
    let registry: ResourceRegistry
    let decoder: RequestDecoder
    let encoder: ResponseEncoder
    let reader: ObjectReader
    let external: AdmissionHooks
    let observer: WriteObserver
    let surroundings: ServerEnvironment

    /// Deletes the object in the address, or marks it as to be deleted.
    func delete(_ call: ResourceCall) async throws(APIFailure) -> Answer {
        let options = try deleteOptions(call)
        let view = try encoder.view(call)
        switch try await remove(call.resource, call.key, call.name, options, for: call) {
        case .gone(let object) where !call.resource.returnsDeletedObject:
            let name = call.kind.groupVersionResource.groupResource
            var details = APIFailure.Details(name, call.name)
            details.uid = view.parsed(object)["metadata"]["uid"].stringValue ?? ""
            return Answer(body: APIFailure.success(details).encoded + [UInt8(ascii: "\n")])
        case .gone(let object): return Answer(body: view.bytes(of: object) + [UInt8(ascii: "\n")])
        case .marked(let object):
            return Answer(
                status: options.refusesOrphans ? 202 : 200,
                body: view.bytes(of: object) + [UInt8(ascii: "\n")])
        }
    }

    /// Deletes what the selectors choose; answers with a list of it.
    func deleteCollection(_ call: ResourceCall) async throws(APIFailure) -> Answer {
        let options = try deleteOptions(call)
        let listOptions = try ListOptions(call.request.query)
        let view = try encoder.view(call)
        let filter = try reader.filter(call, listOptions)
        let page = try await reader.page(call, listOptions, filter)
        for object in page.objects {
            let parsed = view.parsed(object)
            let name = parsed["metadata"]["name"].stringValue ?? ""
            let namespace = parsed["metadata"]["namespace"].stringValue
            let key = call.resource.keys.key(namespace: namespace, name: name)
            do throws(APIFailure) {
                _ = try await remove(call.resource, key, name, options, for: call)
            } catch where error.code == 404 {
                // Somebody else was faster.
            }
        }
        return Answer(body: view.bytes(of: page))
    }

    private func deleteOptions(_ call: ResourceCall) throws(APIFailure) -> DeleteOptions {
        guard !call.request.body.isEmpty else { return try DeleteOptions(nil, call.request.query) }
        let body = try decoder.body(of: call.request).json
        let kind = body["kind"].stringValue ?? "DeleteOptions"
        guard kind == "DeleteOptions" else {
            throw .badRequest("the body of a deletion must be DeleteOptions, not \(kind)")
        }
        return try DeleteOptions(body, call.request.query)
    }

    /// What has become of an object that is to be deleted.
    enum Removal: Sendable {
        /// It is gone; this was its last state.
        case gone(VersionedObject)
        /// It has a deletionTimestamp and waits for its finalizers or its grace period.
        case marked(VersionedObject)
    }

    /// Deletes an object, or marks it.
    /// - Parameter call: the request to admit; nil where the server itself cleans up.
    func remove(
        _ resource: ServedResource, _ key: Bytes, _ name: String, _ options: DeleteOptions,
        for call: ResourceCall? = nil, in given: ObjectStore? = nil
    ) async throws(APIFailure) -> Removal {
        let kind = resource.kind
        let store = given ?? call?.store ?? store
        try checkMayGo(resource, name)
        var known = try await store.object(key)
        for _ in 0..<ObjectStore.attemptsMax {
            guard let object = known else { throw .notFound(kind, name) }
            // Whole: who holds it may need what only another version shows. What is no object has
            // no more than its name and version, and nothing in it can say that it has to wait.
            let isReadable = object.checked.isReadable
            let present =
                try isReadable ? kind.parsed(object) : Self.remains(of: object, resource, name)
            if !isReadable { try await checkLeavesNothing(resource, name) }
            try check(options, present, kind, name)
            if let call {
                try await external.admit(.delete, call, nil, old: present, isDryRun: options.isDryRun)
            }
            var options = options
            if call != nil, options.propagation == nil, resource.orphansByDefault,
                present["metadata"]["finalizers"].arrayValue?.contains("foregroundDeletion") != true
            {
                options.propagation = .orphan
            }
            let deletion = Deletion(
                of: present, kind: kind, options: options, nowSeconds: surroundings.now())
            let mayWait = isReadable || resource.isNamespace
            let decision = mayWait ? deletion.decision : .remove
            let outcome: ObjectStore.Outcome
            switch decision {
            case .nothing: return .marked(object)
            case .remove:
                if options.isDryRun { return .gone(object) }
                outcome = try await store.delete(key, expecting: object.revision)
                if case .done(let revision) = outcome {
                    await observer.resourceChanged(resource, present, at: revision, isGone: true)
                    return .gone(object.at(revision))
                }
            case .mark(var marked):
                if resource.conversion != nil {
                    // Unless a request has had it converted, it is still in its stored version.
                    marked["apiVersion"] = StoredObject(object.bytes)?.value(at: "apiVersion")
                } else {
                    resource.laterDefaults?.setWithoutPruning(in: &marked)
                }
                let next = VersionedObject(resource.stored(marked), revision: object.revision)
                if options.isDryRun { return .marked(next) }
                outcome = try await store.write(next, to: key, expecting: object.revision)
                if case .done(let revision) = outcome {
                    await observer.resourceChanged(resource, marked, at: revision, isGone: false)
                    return .marked(next.at(revision))
                }
            }
            if case .changed(let now) = outcome { known = now }
        }
        throw .modified(kind, name)
    }

    private static func remains(
        of object: VersionedObject, _ resource: ServedResource, _ name: String
    ) -> JSON {
        var remains: JSON = [
            "metadata": ["name": .string(name), "resourceVersion": .string("\(object.revision)")]
        ]
        if resource.isNamespace {
            // It waits until it is empty, as all do: nobody else would delete what is in it.
            remains["apiVersion"] = "v1"
            remains["kind"] = "Namespace"
            remains["spec"] = ["finalizers": ["kubernetes"]]
        }
        return remains
    }

    func check(
        _ options: DeleteOptions, _ object: JSON, _ kind: KindDefinition, _ name: String
    ) throws(APIFailure) {
        let resource = kind.groupVersionResource.groupResource
        let uid = object["metadata"]["uid"].stringValue ?? ""
        if let wanted = options.uid, wanted != uid {
            throw .wrongUID(resource, name, wanted: wanted, found: uid)
        }
        let version = object["metadata"]["resourceVersion"].stringValue ?? ""
        if let wanted = options.resourceVersion, wanted != version {
            throw .wrongResourceVersion(resource, name, wanted: wanted, found: version)
        }
    }

    /// Namespaces that the server makes for itself stay.
    func checkMayGo(_ resource: ServedResource, _ name: String) throws(APIFailure) {
        guard resource.isNamespace, Bootstrap.initialNamespaces.contains(name) else { return }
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
        guard resource.isDefinition, parts.count == 2,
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
}
