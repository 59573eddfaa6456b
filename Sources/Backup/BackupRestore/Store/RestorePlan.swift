package import BackupPlan
internal import Objects
internal import Primitives
internal import ResourceModel
package import StoreModel

/// A running store as the target of `RestorePlanner`. It writes each step in one transaction that
/// compares the version that the plan has seen.
package final class RestorePlan {
    /// A store has no discovery, so the data sources of other kinds are left as they are.
    private static let dataSources: [String: String] = [
        "PersistentVolumeClaim": ObjectName.claims, "VolumeSnapshot": "volumesnapshots.snapshot.storage.k8s.io",
    ]

    private(set) var planner: RestorePlanner
    private let selection: RestoreSelection
    private let client: any KeyValueClient
    private let leases: RestoredLeases
    private let addresses: LiveAddresses
    private lazy var namesByUID: [String: ObjectName] = {
        var names: [String: ObjectName] = [:]
        planner.source.forEachObject(in: selection.namespace, includesClusterScoped: true) { name, saved in
            // What is no object has no uid.
            if let uid = try? Resource(JSON(parsing: saved.value)).uid, !uid.isEmpty { names[uid] = name }
        }
        return names
    }()

    /// Plans for a store.
    package init(
        _ image: any SavedObjects, _ selection: RestoreSelection, client: any KeyValueClient
    ) {
        planner = RestorePlanner(image, selection, for: .store)
        self.selection = planner.selection
        self.client = client
        leases = RestoredLeases(client: client)
        addresses = LiveAddresses(client: client)
    }

    /// What is to be done for each object asked for, in the order of `RestoreOrder`, and then the
    /// ties. `body` is given each step before the next is looked at.
    /// - Parameter last: the key of the object after which an earlier run has paused.
    /// - Throws: `KeyValueFailure`, `BackupError` for an object whose namespace or owner is not
    ///   there, and what `body` throws.
    package func forEachStep(after last: String? = nil, _ body: (RestoreStep) async throws -> Void) async throws {
        let outline = try await outline()
        planner.selection = outline.selection
        var early: [RestoreStep] = []
        let names = outline.names
        let start = last.flatMap { last in names.firstIndex { $0.key == last } }.map { $0 + 1 } ?? 0
        for (index, name) in names.enumerated() {
            guard let saved = outline.entry(name) else { continue }
            // The earlier run has not come to the ties.
            let awaitsOwners =
                RestoreRank(name).precedesOwners && saved.value.contains("ownerReferences".utf8)
            guard index >= start || awaitsOwners else { continue }
            var step = try await step(saved, name)
            if step.action != .skip {
                step.note = step.note ?? outline.note(on: name)
                if index < start || step.action != .none && !step.awaitedOwners.isEmpty { early.append(step) }
            }
            if index >= start { try await body(step) }
        }
        for step in early {
            let object = try Resource(JSON(parsing: step.value))
            let all: [JSON] = step.awaitedOwners.isEmpty ? object.owners.map(\.json) : step.awaitedOwners
            let owners: [JSON] = try await LiveObjects.resolve(with: read) { try planner.owners(all, of: step.name, $0) }
                .filter { $0.missing == nil }.map(\.reference.json)
            guard !owners.isEmpty else { continue }
            var part: JSON = ["ownerReferences": .array(owners)]
            part["uid"] = object.json["metadata"]["uid"]
            try await body(RestoreStep(name: step.name, action: .tie, modRevision: .zero, value: part.encoded))
        }
    }

    /// A step anew, after its object has changed; nil for a Helm record that was not saved as it is.
    package func replanned(_ step: RestoreStep) async throws -> RestoreStep? {
        guard !step.name.name.hasPrefix(HelmRelease.prefix), let saved = planner.source.entry(step.name)
        else { return nil }
        return try await self.step(saved, step.name)
    }

    private func outline() async throws -> RestoreOutline {
        var outline = RestoreOutline(planner.source, selection)
        try await outline.fit { names in
            var found: [ObjectName: JSON?] = [:]
            for name in names { found[name] = .some(try await client.object(at: name.key)) }
            return found
        } releases: { store in
            try await objects(in: .prefix(store.key)).filter { $1 != [:] }
        } replaces: { name, present in
            let saved = try JSON(parsing: planner.source.entry(name)?.value ?? [])
            return try await LiveObjects.resolve(with: read) { try planner.replaces(present, by: saved, name, $0) }
        }
        return outline
    }

    private func step(_ saved: KeyValue, _ name: ObjectName) async throws -> RestoreStep {
        if let step = planner.omission(of: saved.value, name, parsed: nil) { return step }
        let stored = try await client.range(
            RangeRequest(KeyRange(key: saved.key)), isSerializable: false
        ).answer.keyValues.first
        // What is encrypted at rest is written as it is, and taken to be like the saved object.
        let object: JSON? = try? JSON(parsing: saved.value)
        let present: JSON? = stored.flatMap { try? JSON(parsing: $0.value) }
        var step: RestoreStep = try await LiveObjects.resolve(with: read) {
            try planner.step(object ?? [:], name, over: stored.map { _ in object.map { present ?? $0 } ?? [:] }, $0)
        }
        guard step.action != .skip else { return step }
        if object == nil { step.value = saved.value }
        let planned: Bytes = step.value
        step = try await addresses.fit(step, over: stored?.value)
        step.ttlSeconds = planner.source.ttlSeconds(of: saved.lease)
        guard let stored else { return step }
        step.modRevision = stored.modRevision
        if object == nil || present == nil || step.value != planned {
            step.action = RestoreStep.action(from: stored.value, to: step.value, name)
        }
        return step
    }

    private func read(_ query: LiveObjects.Query) async throws -> [ObjectName: JSON] {
        switch query {
        case .mayCreate, .mayWriteStatus: return [:]
        case .object(let name): return try await objects(in: KeyRange(key: Bytes(name.key.utf8)))
        case .list(let kind, let namespace):
            return try await objects(in: .prefix(ObjectName(kind: kind, namespace: namespace, name: "").key))
        case .referent(let kind, let name, let namespace, let uid):
            let source: ObjectName? = Self.dataSources[kind.name].map { ObjectName(kind: $0, namespace: namespace, name: name) }
            guard let place = uid.isEmpty ? source : namesByUID[uid] else { return [:] }
            return [place: try await client.object(at: place.key) ?? .null]
        }
    }

    private func objects(in range: KeyRange) async throws -> [ObjectName: JSON] {
        var objects: [ObjectName: JSON] = [:]
        for entry in try await client.range(RangeRequest(range), isSerializable: false).answer.keyValues {
            // Of one that is encrypted at rest, only its existence is known.
            if let name = ObjectName(key: entry.key) { objects[name] = (try? JSON(parsing: entry.value)) ?? [:] }
        }
        return objects
    }

    /// Does what a step says.
    /// - Returns: false if the object was changed since the plan was made; nothing was done then.
    /// - Throws: `BackupError` for a service whose address another one has got since.
    package func perform(_ step: RestoreStep) async throws -> Bool {
        switch step.action {
        case .none, .skip: return true
        case .tie: return try await performTie(step)
        case .create, .change: break
        }
        if step.replaces { return try await performReplacement(step) }
        let key = Bytes(step.name.key.utf8)
        var put = PutRequest(key: key, value: step.value)
        if step.modRevision != .zero {
            put.ignoresLease = true
        } else if let ttlSeconds = step.ttlSeconds {
            // The backup's own lease is gone as a rule.
            put.lease = try await leases.lease(ttlSeconds: ttlSeconds)
        }
        if step.name.kind == "services" { return try await addresses.write(put, for: step) }
        let request = TransactionRequest(
            compares: [Compare(KeyRange(key: key), .equal, .mod(step.modRevision))],
            success: [.put(put)])
        return try await client.transaction(request).answer.succeeded
    }

    /// In two revisions, so that watches see a deletion.
    private func performReplacement(_ step: RestoreStep) async throws -> Bool {
        let range: KeyRange = KeyRange(key: Bytes(step.name.key.utf8))
        let deletion: TransactionRequest = TransactionRequest(
            compares: [Compare(range, .equal, .mod(step.modRevision))],
            success: [.deleteRange(DeleteRangeRequest(range))])
        guard try await client.transaction(deletion).answer.succeeded else { return false }
        var creation: RestoreStep = step
        (creation.replaces, creation.modRevision) = (false, .zero)
        return try await perform(creation)
    }

    /// Adds owners to the object as it is now: controllers have been at it since it went back.
    /// - Returns: false if it did not hold still.
    private func performTie(_ step: RestoreStep) async throws -> Bool {
        let part = try JSON(parsing: step.value)
        let range = KeyRange(key: Bytes(step.name.key.utf8))
        for _ in 0..<100 {
            let found = try await client.range(RangeRequest(range), isSerializable: false)
            guard let now = found.answer.keyValues.first else { return true }
            // What is no object, or another one than went back, is not to be tied.
            guard var object = try? JSON(parsing: now.value),
                object["metadata"]["uid"] == part["uid"]
            else { return true }
            let owners = object["metadata"]["ownerReferences"].arrayValue ?? []
            let missing = (part["ownerReferences"].arrayValue ?? []).filter { owner in
                !owners.contains { $0["uid"] == owner["uid"] }
            }
            if missing.isEmpty { return true }
            object["metadata"]["ownerReferences"] = .array(owners + missing)
            var put = PutRequest(key: range.key, value: object.encoded)
            put.ignoresLease = true
            let request = TransactionRequest(
                compares: [Compare(range, .equal, .mod(now.modRevision))], success: [.put(put)])
            if try await client.transaction(request).answer.succeeded { return true }
        }
        return false
    }
}

extension KeyValueClient {
    /// The object that a running store has under a key; nil if there is none.
    func object(at key: String) async throws -> JSON? {
        let request = RangeRequest(KeyRange(key: Bytes(key.utf8)))
        let found = try await range(request, isSerializable: false).answer.keyValues.first
        // What cannot be read is no object.
        return found.flatMap { try? JSON(parsing: $0.value) }
    }
}

extension RestorePlan {
    /// `NAMESPACE/NAME/UID` of the claim in the backup that a step restores; nil for other objects.
    package func origin(of step: RestoreStep) -> String? {
        guard step.name.kind == "persistentvolumeclaims",
            let saved = planner.source.entry(step.name),
            let claim = try? PersistentVolumeClaim(JSON(parsing: saved.value))
        else { return nil }
        return planner.selection.isCopy
            ? claim.annotation(ClaimOrigin.source) : ClaimOrigin.name(of: claim)
    }
}
