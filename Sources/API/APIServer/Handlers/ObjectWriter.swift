internal import Admission
internal import Primitives
internal import ResourceModel
internal import StoreModel

/// Create, update, patch and apply. `createObject` and `modify` lead an object through the stages:
/// default, record the managed fields, mutate, check the schema, authorize its content, allocate,
/// validate, store.
struct ObjectWriter: Sendable {
    let decoder: RequestDecoder
    let mutation: MutatingAdmission
    let access: RequestAuthorizer
    let allocator: ServiceAllocator
    let validation: ValidatingAdmission
    let committer: ObjectCommitter
    let observer: WriteObserver
    let encoder: ResponseEncoder
    let registry: ResourceRegistry
    let surroundings: ServerEnvironment

    /// Creates an object.
    func create(_ call: ResourceCall) async throws(APIFailure) -> Answer {
        guard call.address.name == nil else { throw .methodNotAllowed(call.kind, "create") }
        let options = try WriteOptions(call.request, type: "CreateOptions")
        let view = try encoder.view(call)
        let body = try decoder.object(of: call, options)
        let object = try await createObject(call, body.object, options, isApply: false)
        return Answer(
            status: 201, headers: body.warningHeaders,
            body: view.bytes(of: object) + [UInt8(ascii: "\n")])
    }

    /// Replaces an object, or a part of it.
    func update(
        _ call: ResourceCall, _ part: ObjectAdmission.Part = .main
    ) async throws(APIFailure) -> Answer {
        let body = try updateBody(call)
        return try await modified(call, body.options, part, body.warnings) {
            (present: JSON?) throws(APIFailure) in try replacement(body, of: present, call)
        }
    }

    /// The body of a PUT and its options.
    private func updateBody(_ call: ResourceCall) throws(APIFailure) -> UpdateBody {
        let options = try WriteOptions(call.request, type: "UpdateOptions")
        let body = try decoder.object(of: call, options)
        guard let name = body.object["metadata"]["name"].stringValue else {
            throw .badRequest(
                "name must be provided; the name of the object does not match the name on the URL "
                    + "(\(call.name))")
        }
        guard name == call.name else {
            throw .badRequest(
                "the name of the object (\(name)) does not match the name on the URL "
                    + "(\(call.name))")
        }
        return UpdateBody(object: body.object, options: options, warnings: body.warningHeaders)
    }

    /// What a PUT brings in place of what there is. Some kinds want to be told the version of
    /// that; where there is nothing, there is no version either.
    private func replacement(
        _ body: UpdateBody, of present: JSON?, _ call: ResourceCall
    ) throws(APIFailure) -> JSON {
        let isFree = present == nil || call.kind.strategy.allowsUnconditionalUpdate
        // Another object's UID is refused later, as a conflict.
        let isOther: Bool = ![nil, "", present["metadata"]["uid"]].contains(body.object["metadata"]["uid"])
        guard isFree || isOther || ObjectMetadata.version(of: body.object) != nil else {
            throw .invalid(
                call.kind, call.name,
                [
                    .invalid(
                        "metadata.resourceVersion", 0, "must be specified for an update")
                ])
        }
        return body.object
    }

    /// What a PUT brings.
    private struct UpdateBody {
        var object: JSON
        var options: WriteOptions
        var warnings: [(name: String, value: String)]
    }

    /// Makes a new object out of what there is, and answers with it.
    func modified(
        _ call: ResourceCall, _ options: WriteOptions, _ part: ObjectAdmission.Part,
        _ headers: [(name: String, value: String)] = [],
        _ change: (JSON?) throws(APIFailure) -> JSON
    ) async throws(APIFailure) -> Answer {
        let view = try encoder.view(call)
        let (object, isNew) = try await modify(call, options, part, isApply: false, change)
        return Answer(
            status: isNew ? 201 : 200, headers: headers,
            body: view.bytes(of: object) + [UInt8(ascii: "\n")])
    }

    /// Creates an object. An applied one has its managed fields already.
    private func createObject(
        _ call: ResourceCall, _ sent: JSON, _ options: WriteOptions, isApply: Bool
    ) async throws(APIFailure) -> VersionedObject {
        let namespace = call.address.namespace
        let kind = call.kind
        guard !call.resource.isEnding else { throw .definitionEnds(kind) }
        var given = ObjectAdmission.defaulted(new: sent, call.resource)
        // In Kubernetes only the store refuses a version, and a dry run does not get there.
        if options.isDryRun { given["metadata"]?["resourceVersion"] = nil }
        if !isApply { given = recorded(call, given, old: nil, options, .main) }
        given = try await mutation.mutated(given, old: nil, call, isDryRun: options.isDryRun)
        let prefix = given["metadata"]["generateName"].stringValue ?? ""
        let isGenerated =
            (given["metadata"]["name"].stringValue ?? "").isEmpty && !prefix.isEmpty
        var takenNames = 0
        for attempt in 0..<ServiceAllocator.writesMax(call.resource) {
            var object = given
            if isGenerated {
                object["metadata", default: .emptyObject]["name"] = .string(
                    GeneratedName.name(prefix, random: surroundings.random()))
            }
            try ObjectMetadata.prepareForCreate(&object, kind, surroundings.birth(in: namespace))
            object = try ObjectAdmission.admitted(
                object, old: nil, call.resource, .main, hasDefaults: true, warnings: call.warnings)
            guard ObjectMetadata.version(of: given) == nil else {
                throw .badRequest("resourceVersion should not be set on objects to be created")
            }
            let name = object["metadata"]["name"].stringValue ?? ""
            let trusts: Bool = attempt == 0 && !options.isDryRun
            let conditions = try await committer.checkNamespace(call, of: name, trusts: trusts)
            do throws(APIFailure) {
                switch try await insert(object, call, options, given: conditions) {
                case .created(let stored): return stored
                case .outdated: continue
                case .nameIsTaken: break
                }
            } catch {
                // A namespace that has gone meanwhile is the first cause of any refusal.
                if trusts, error.code < 500 { _ = try await committer.checkNamespace(call, of: name) }
                throw error
            }
            if trusts { _ = try await committer.checkNamespace(call, of: name) }
            takenNames += 1
            guard isGenerated, takenNames < Self.generationsMax else {
                throw .alreadyExists(kind, name)
            }
        }
        // Who is told that an object exists takes it for made. Clients repeat this by themselves.
        throw .serverTimeout(
            kind.groupVersionResource.groupResource, "create", retryAfterSeconds: 1)
    }

    private enum Insertion {
        case created(VersionedObject)
        case nameIsTaken
        /// The name is free: it is the namespace or the definition that has changed, and may be going.
        case outdated
    }

    /// The stages of a create that follow the check of its namespace.
    private func insert(
        _ admitted: JSON, _ call: ResourceCall, _ options: WriteOptions, given: [Compare]
    ) async throws(APIFailure) -> Insertion {
        var conditions = given + (try await committer.checkDefinition(of: call.resource))
        var object = try completed(admitted, old: nil, call.resource)
        object = try await access.authorized(object, old: nil, call)
        // A dry run takes no address, so it need not wait for the writes that do.
        let ticket: WriteQueues.Ticket? =
            options.isDryRun ? nil : await allocator.queueForAllocation(object, old: nil, call, .main)
        defer { allocator.writeQueues.release(ticket) }
        conditions += try await allocator.giveAddress(to: &object, old: nil, call, .main)
        try await validation.validate(object, old: nil, call, isDryRun: options.isDryRun)
        let name = object["metadata"]["name"].stringValue ?? ""
        let key = call.resource.keys.key(namespace: call.address.namespace, name: name)
        let stored = VersionedObject(call.resource.stored(object))
        switch try await committer.commit(
            stored, object, old: nil, to: key, call, given: conditions, isDryRun: options.isDryRun)
        {
        case nil: return try await call.store.object(key) == nil ? .created(stored) : .nameIsTaken
        case .done(let revision):
            await observer.resourceChanged(call.resource, object, at: revision, isGone: false)
            return .created(stored.at(revision))
        case .changed(let present): return present == nil ? .outdated : .nameIsTaken
        }
    }

    /// Attempts at a generated name that is not taken.
    private static let generationsMax = 8

    /// Changes an object, again for as long as others come in between. Without a change nothing
    /// is written, unless the store lacks a later default or has another version than the storage
    /// version.
    func modify(
        _ call: ResourceCall, _ options: WriteOptions, _ part: ObjectAdmission.Part, isApply: Bool,
        _ change: (JSON?) throws(APIFailure) -> JSON
    ) async throws(APIFailure) -> (VersionedObject, isNew: Bool) {
        let kind = call.kind
        var known = try await call.store.object(call.key)
        for _ in 0..<ServiceAllocator.writesMax(call.resource) {
            guard let present = known else {
                guard isApply || kind.strategy.allowsCreateOnUpdate, part == .main else {
                    throw .notFound(kind, call.name)
                }
                var object = try change(nil)
                // A UID names one object, so a write that races with its deletion does not bring it back.
                if let uid = object["metadata"]["uid"].stringValue, !uid.isEmpty {
                    throw .conflict(
                        kind.groupVersionResource.groupResource, call.name,
                        "uid mismatch: the provided object specified UID \(uid), and no existing object was found")
                }
                object["metadata"]?["resourceVersion"] = nil
                try await access.authorizeCreation(call)
                do throws(APIFailure) {
                    return (try await createObject(call, object, options, isApply: isApply), true)
                } catch where error.reason == .alreadyExists {
                    // Somebody else was faster: now there is something to change.
                    known = try await call.store.object(call.key)
                    continue
                }
            }
            let bare = try kind.parsed(present)
            var old = bare
            if call.resource.isCustom {
                // A schema may have lost fields since. Who changes others has not set them.
                old = try call.resource.rules.decode(old, .ignore).object
            }
            call.resource.laterDefaults?.set(in: &old)
            // An earlier release may have stored it with other zeros and defaults: that is no change.
            if kind.traits.strategyCoversSchema { kind.strategy.setDefaults(&old) }
            var object = try change(old)
            ObjectAdmission.setDefaults(&object, call.resource)
            if !isApply { object = recorded(call, object, old: old, options, part) }
            object = try await mutation.mutated(object, old: old, call, isDryRun: options.isDryRun)
            object = try prepared(object, old: old, call, part)
            object = try completed(object, old: old, call.resource)
            object = try await access.authorized(object, old: old, call)
            let ticket: WriteQueues.Ticket? = await allocator.queueForAllocation(object, old: old, call, part)
            defer { allocator.writeQueues.release(ticket) }
            let others = try await allocator.giveAddress(to: &object, old: old, call, part)
            try await validation.validate(object, old: old, call, isDryRun: options.isDryRun)
            // A migration also encrypts with the current key.
            let isMigration: Bool = options.manager == "storage-version-migrator-controller"
            if !Self.differs(object, from: bare), !isMigration, try await isInStorageVersion(present, call) {
                return (present, false)
            }
            let next = VersionedObject(call.resource.stored(object), revision: present.revision)
            let outcome: ObjectStore.Outcome?
            if Deletion.isDue(object), !options.isDryRun {
                outcome = try await call.store.delete(call.key, expecting: present.revision)
            } else {
                outcome = try await committer.commit(
                    next, object, old: old, to: call.key, call, given: others,
                    isDryRun: options.isDryRun)
            }
            guard let outcome else { return (next, false) }
            switch outcome {
            case .done(let revision):
                await observer.resourceChanged(
                    call.resource, object, at: revision, isGone: Deletion.isDue(object))
                return (next.at(revision), false)
            case .changed(let now): known = now
            }
        }
        throw .modified(kind, call.name)
    }

    /// Joins what a request may write with what it may not.
    private func prepared(
        _ given: JSON, old: JSON, _ call: ResourceCall, _ part: ObjectAdmission.Part
    ) throws(APIFailure) -> JSON {
        let kind = call.kind
        var object = given
        try ObjectMetadata.prepareForUpdate(&object, old: old, kind, call.name)
        object = part.merged(object, into: old, call.resource)
        if part == .status { ObjectAdmission.completeStatus(of: &object, old: old, kind, now: surroundings.now()) }
        object = try ObjectAdmission.admitted(
            object, old: old, call.resource, part, hasDefaults: true, warnings: call.warnings)
        if part == .main || part.writesPodSpec {
            ObjectMetadata.countGeneration(&object, old: old, kind)
        }
        return object
    }

    /// Whether there is more than new times in the managed fields.
    private static func differs(_ object: JSON, from old: JSON) -> Bool {
        func plain(_ object: JSON) -> JSON {
            var object = object
            object["metadata"]["managedFields"] = .array(
                (object["metadata"]["managedFields"].arrayValue ?? []).map { entry in
                    var entry = entry
                    entry["time"] = nil
                    return entry
                })
            return object
        }
        return plain(object) != plain(old)
    }

    /// Storage migrations write each object back as it is, and then drop the old version.
    private func isInStorageVersion(
        _ present: VersionedObject, _ call: ResourceCall
    ) async throws(APIFailure) -> Bool {
        guard call.resource.isCustom else { return true }
        var stored: VersionedObject? = present
        // The request's own view of the store has converted it.
        if call.resource.conversion != nil { stored = try await committer.store.object(call.key) }
        let version: JSON? = stored.flatMap { StoredObject($0.bytes)?.value(at: "apiVersion") }
        return version == .string(call.resource.storedAPIVersion)
    }

    /// Completes what only this server can know of an object, and checks it.
    private func completed(
        _ object: JSON, old: JSON?, _ resource: ServedResource
    ) throws(APIFailure) -> JSON {
        guard resource.isDefinition else { return object }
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
        return DefinitionStatus.accepted(
            object, beside: registry.acceptedNames(beside: name), nowSeconds: surroundings.now())
    }
}
