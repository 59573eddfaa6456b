internal import Patching
internal import Planning
internal import ResourceModel

/// The state of an `InMemoryAPI`, and the rules of a write.
struct ObjectStore: Sendable {
    struct Change: Sendable {
        var object: Resource
        var isDeleted: Bool
    }

    struct Write {
        var kind: ServedKind
        var reference: ObjectReference
        var manager: String
        var isStatus: Bool
    }

    static let uidPrefix: String = "00000000-0000-4000-8000-"

    private(set) var kinds: [ServedKind] = ServedKind.builtIn
    private(set) var objects: [ObjectReference: JSON] = [:]
    private(set) var revision: Int64 = 1
    /// What a watch would deliver.
    var changes: [Change] = []
    var now: WallTime = WallTime(seconds: 1_700_000_000)

    func name(for object: JSON) -> String {
        let given: String = Resource(object).name
        guard given.isEmpty, let prefix = object["metadata"]["generateName"].stringValue else {
            return given
        }
        return prefix + String(revision + 100_000)
    }

    func checkPreconditions(_ given: JSON?, against old: JSON, _ write: Write) throws(APIFailure) {
        for field in ["uid", "resourceVersion"] {
            guard let value = given[field], value != old["metadata"][field] else { continue }
            throw .modified(write.kind.resource, write.reference.name)
        }
    }

    mutating func update(_ object: JSON, _ write: Write) throws(APIFailure) -> JSON {
        let (ownership, owner): (Ownership, FieldOwner) = ownership(write, .update)
        // A fixed time keeps managed fields from making a change of a write that changes nothing.
        let old: JSON? = objects[write.reference]
        return try store(
            ownership.updated(try write.kind.defaulted(object), from: old, by: owner, time: ""),
            write)
    }

    mutating func apply(_ object: JSON, _ write: Write, isForced: Bool) throws(APIFailure) -> JSON {
        let (ownership, owner): (Ownership, FieldOwner) = ownership(write, .apply)
        let merged: JSON
        do {
            merged = try ownership.applied(
                object, to: objects[write.reference], by: owner, isForced: isForced, time: "")
        } catch {
            throw error.apiFailure
        }
        return try store(merged, write)
    }

    private func ownership(
        _ write: Write, _ operation: FieldOwner.Operation
    ) -> (Ownership, FieldOwner) {
        let reset: [String] = write.isStatus ? ["spec"] : write.kind.hasStatus ? ["status"] : []
        let owner: FieldOwner = FieldOwner(
            write.manager, operation, apiVersion: write.kind.kind.groupVersion.description,
            subresource: write.isStatus ? "status" : "")
        return (Ownership(write.kind.shape, resetPaths: reset), owner)
    }

    private mutating func store(_ given: JSON, _ write: Write) throws(APIFailure) -> JSON {
        let reference: ObjectReference = write.reference
        guard !reference.name.isEmpty, reference.namespace.isEmpty != write.kind.isNamespaced else {
            throw .badRequest("\(reference) lacks a name or a namespace")
        }
        let old: JSON? = objects[reference]
        var new: JSON = given
        if let old { try checkPreconditions(given["metadata"], against: old, write) }
        if write.isStatus, let old {
            new = old
            new["status"] = given["status"]
        } else if write.kind.hasStatus {
            new["status"] = old["status"]
        }
        new = try write.kind.defaulted(new)
        new["metadata"] = metadata(of: new, replacing: old, write)
        new = try write.kind.admitted(new, old: old, isStatus: write.isStatus)
        guard new != old else { return new }
        let object: Resource = Resource(new)
        if let old, object.isTerminating,
            !Set(object.finalizers).isSubset(of: Resource(old).finalizers)
        {
            throw .unprocessable("no new finalizers can be added if the object is being deleted")
        }
        if reference.kind == .customResourceDefinition {
            kinds = ServedKind.defined(by: new) + kinds
        }
        let stored: JSON = commit(new, isDeleted: object.isTerminating && object.finalizers.isEmpty)
        collectGarbage()
        return stored
    }

    private func metadata(of new: JSON, replacing old: JSON?, _ write: Write) -> JSON {
        var metadata: JSON = new["metadata"] ?? .emptyObject
        metadata["name"] = .string(write.reference.name)
        metadata["namespace"] = write.kind.isNamespaced ? .string(write.reference.namespace) : nil
        for field in ["uid", "resourceVersion", "creationTimestamp", "deletionTimestamp"] {
            metadata[field] = old["metadata"][field]
        }
        if old == nil {
            metadata["uid"] = .string(Self.uidPrefix + String(100_000_000_000 + revision))
            metadata["creationTimestamp"] = now.json
        }
        let generation: Int64 = old["metadata"]["generation"].integerValue ?? 0
        let isChanged: Bool = old == nil || old["spec"] != new["spec"]
        metadata["generation"] = .integer(generation + (isChanged ? 1 : 0))
        return metadata
    }

    mutating func delete(_ reference: ObjectReference) {
        guard var object = objects[reference], !Resource(object).isTerminating else { return }
        let isHeld: Bool = !Resource(object).finalizers.isEmpty
        if isHeld { object["metadata"]["deletionTimestamp"] = now.json }
        _ = commit(object, isDeleted: !isHeld)
        collectGarbage()
    }

    private mutating func commit(_ object: JSON, isDeleted: Bool) -> JSON {
        var object: JSON = object
        revision += 1
        object["metadata"]["resourceVersion"] = .string(String(revision))
        objects[Resource(object).reference] = isDeleted ? nil : object
        changes.append(Change(object: Resource(object), isDeleted: isDeleted))
        return object
    }

    private mutating func collectGarbage() {
        let uids: Set<String> = Set(objects.values.map { Resource($0).uid })
        let orphans: [ObjectReference] = objects.filter { _, object in
            let owners: [OwnerReference] = Resource(object).owners
            return !owners.isEmpty && !owners.contains { uids.contains($0.uid) }
        }.keys.sorted()
        for orphan in orphans { delete(orphan) }
    }
}
