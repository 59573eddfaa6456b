import Objects
package import Primitives
package import ResourceModel
package import StoreModel

/// What of a backup goes back into a store that runs.
package struct RestoreSelection: Sendable {
    /// Marks the ConfigMaps in which servers report on their backups.
    package static let statusLabel = "keelson.dev/backup-status"

    /// Only objects of this namespace, with the namespace itself; nil for any.
    package var namespace: String?
    /// Only these objects, as kind and name; empty for all.
    package var objects: [(kind: String, name: String)] = []
    /// Objects that have an owner too, which others make again from it.
    package var includesOwned = false
    /// The server's kinds besides the built-in ones, for their place in the order.
    package var addedKinds: [KindDefinition] = []
    /// The moment restored, in RFC 3339, for the volumes of claims.
    package var moment: String?
    /// Whether the image has copies, made by `moving`.
    package var isCopy: Bool = false

    /// Everything but what others make again.
    package init() {}

    /// Whether an object is asked for.
    func wants(_ object: ObjectName) -> Bool {
        if let namespace {
            let isNamespace = object.kind == "namespaces" && object.name == namespace
            guard object.namespace == namespace || (isNamespace && objects.isEmpty) else {
                return false
            }
        }
        return objects.isEmpty
            || objects.contains { object.isOfKind($0.kind) && object.name == $0.name }
    }
}

/// One step of putting objects back.
package struct RestoreStep: Sendable, Equatable {
    /// What is done with the object.
    package enum Action: Sendable, Equatable {
        case create
        case change([FieldChange])
        /// It is there as it was.
        case none
        /// Others make it anew, or it says what was then and is not now.
        case skip
        /// It went back before its owners in an earlier step, and is given them now.
        case tie
    }

    /// The object.
    package var name: ObjectName
    /// What is done.
    package var action: Action
    /// The version that the plan saw; zero for none.
    package var modRevision: Revision
    /// What is written; for a tie, the uid and the owners of its metadata.
    package var value: Bytes
    /// How long an object that is made stays before it goes by itself, in seconds; nil for ever.
    package var ttlSeconds: Int64?
    /// The address that a service gets with it; nil if it has it already, or none.
    package var newAddress: String?
    /// The same for node ports.
    var newPorts: [Int64] = []
    /// What will be other than in the backup, for whoever reads the plan; nil for nothing.
    package var note: String?

    /// One line, as in `create configmaps default/a`.
    package var line: String {
        let note = note.map { " (\($0))" } ?? ""
        return switch action {
        case .create: "create \(name)\(note)"
        case .change: "change \(name)\(note)"
        case .none: "same   \(name)\(note)"
        case .tie: "tie    \(name)"
        case .skip: "skip   \(name)"
        }
    }
}

/// Puts chosen objects of a backup back into a running store, each in one transaction that
/// compares the version that the plan has seen. Objects keep their identifiers, and those that were
/// made anew since the backup the ones that they have now, so that what they own stays theirs.
package struct RestorePlan {
    let image: BackupImage
    let selection: RestoreSelection
    let client: any KeyValueClient
    private let leases: RestoredLeases
    private let addresses: LiveAddresses

    /// Plans for a store.
    package init(
        _ image: BackupImage, _ selection: RestoreSelection, client: any KeyValueClient
    ) {
        self.image = image
        self.selection = selection
        self.client = client
        leases = RestoredLeases(client: client)
        addresses = LiveAddresses(client: client)
    }

    /// What is to be done for each object asked for, in the order of `RestoreOrder`, and then the
    /// ties. `body` is given each step before the next is looked at.
    /// - Throws: `KeyValueFailure`, `BackupError` for an object whose namespace or owner is not
    ///   there, and what `body` throws.
    package func forEachStep(_ body: (RestoreStep) async throws -> Void) async throws {
        var identities = LiveIdentities(image, client: client)
        var early: [RestoreStep] = []
        for name in RestoreOrder(image, selection).names {
            let range = KeyRange(key: Bytes(name.key.utf8))
            guard let saved = image.page(range, limit: 1, keysOnly: false).first else { continue }
            let step = try await step(saved, name, &identities)
            let untied = try await untied(step, &identities)
            if untied != nil { early.append(step) }
            try await body(untied ?? step)
        }
        for step in early {
            if let tie = try await tie(after: step, &identities) { try await body(tie) }
        }
    }

    /// The names of the objects asked for, in the order of keys.
    package func forEachName(_ body: (ObjectName) -> Void) {
        var reader = BackupReader(image, range: .prefix(ObjectName.root), keysOnly: true)
        while let next = reader.next() {
            if let name = ObjectName(key: next.key), selection.wants(name) { body(name) }
        }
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

    private func step(
        _ saved: KeyValue, _ name: ObjectName, _ identities: inout LiveIdentities
    ) async throws -> RestoreStep {
        var step = RestoreStep(
            name: name, action: .create, modRevision: .zero, value: saved.value)
        if isSkipped(saved, name) {
            step.action = .skip
            return step
        }
        try await checkOwners(of: saved, name, &identities)
        step.ttlSeconds = image.ttlSeconds(of: saved.lease)
        let present = try await client.range(
            RangeRequest(KeyRange(key: saved.key)), isSerializable: false
        ).answer.keyValues.first
        step.value = try await identities.fit(saved.value, over: present?.value)
        step = try await addresses.fit(step, over: present?.value)
        step = try await withStorage(step, saved: saved.value, isNew: present == nil)
        step = try await withUniqueValues(step, over: present?.value)
        step = ClaimOrigin.marked(step, saved: saved.value, over: present?.value, selection)
        guard let present else {
            try await checkNamespace(of: name)
            return step
        }
        step.modRevision = present.modRevision
        step.action = Self.action(from: present.value, to: step.value, name)
        return step
    }

    /// Objects are the same if no field is worth printing: the order of fields, which a tie changes,
    /// and `managedFields` do not count. What is not JSON is compared byte by byte.
    static func action(from present: Bytes, to value: Bytes, _ name: ObjectName) -> RestoreStep.Action {
        let fields = BackupDifference.fields(present, value, of: name)
        // Not being JSON is an answer, not an error.
        let areObjects = [present, value].allSatisfy { (try? JSON(parsing: $0)) != nil }
        return present == value || (areObjects && fields.isEmpty) ? .none : .change(fields)
    }

    /// Whether the object of a key is in the backup and asked for.
    func goesBack(_ key: KeyRange) -> Bool {
        ObjectName(key: key.key).map(selection.wants) == true
            && !image.page(key, limit: 1, keysOnly: true).isEmpty
    }

    private static func isLeaving(_ stored: KeyValue) -> Bool {
        // What is no object is not on its way out.
        let object = try? JSON(parsing: stored.value)
        return object["metadata"]["deletionTimestamp"] != nil
    }

    /// What was asked for by name goes back with an owner, or it would not stay.
    private func checkOwners(
        of saved: KeyValue, _ name: ObjectName, _ identities: inout LiveIdentities
    ) async throws {
        guard !selection.objects.isEmpty else { return }
        let lost = try await identities.lostOwner(of: saved.value, unless: selection.wants)
        guard let lost else { return }
        throw BackupError(
            description: "\(lost) is gone, and \(name), which it owns, would be deleted at once:"
                + " restore \(lost.kind)/\(lost.name) first, or both together")
    }

    /// An object goes where there is a namespace for it, or will be.
    private func checkNamespace(of name: ObjectName) async throws {
        guard let namespace = name.namespace else { return }
        let range = KeyRange(key: Bytes("\(ObjectName.root)core/namespaces/\(namespace)".utf8))
        if goesBack(range) { return }
        let present = try await client.range(
            RangeRequest(range), isSerializable: false
        ).answer.keyValues.first
        guard let present else {
            throw BackupError(
                description: "there is no namespace \(namespace) for \(name): restore"
                    + " namespaces/\(namespace) first")
        }
        guard !Self.isLeaving(present) else {
            throw BackupError(
                description: "the namespace \(namespace) is being deleted, and \(name) would be deleted"
                    + " with it")
        }
    }

    /// Whether an object is not put back; what was asked for by name always is.
    private func isSkipped(_ saved: KeyValue, _ name: ObjectName) -> Bool {
        guard selection.objects.isEmpty, !selection.includesOwned else { return false }
        return Self.isSkipped(value: saved.value, name)
    }

    static func isSkipped(value: Bytes, _ name: ObjectName) -> Bool {
        // Leases and events tell of a moment, and hang on leases of the store that are gone.
        if ["events", "events.events.k8s.io", "leases.coordination.k8s.io"].contains(name.kind) {
            return true
        }
        // An older location or key would take effect at once.
        if name.kind == "backuppolicies.backup.keelson.dev" { return true }
        if name.description == "secrets kube-system/keelson-backup" { return true }
        // Their owners would make empty ones.
        if [.claims, .volumes].contains(RestoreRank(name)) { return false }
        // What is no object is not the API server's and has no owner.
        guard let object = try? JSON(parsing: value) else { return false }
        if object["metadata"]["labels"][RestoreSelection.statusLabel] != nil { return true }
        // They name no owner, but their Service's controller makes them again.
        if object["metadata"]["labels"]["endpoints.kubernetes.io/managed-by"] != nil { return true }
        return Resource(object).controller.map { recreates($0.json, name) } ?? false
    }

    /// Whether one of Keelson's controllers makes an object again from its owner. An operator may not
    /// be able to: it generates a password once.
    private static func recreates(_ owner: JSON, _ name: ObjectName) -> Bool {
        let group: String = BytePath(owner["apiVersion"].stringValue ?? "").parent ?? ""
        if group.hasSuffix(".keelson.dev") { return true }
        let kind: String = (owner["kind"].stringValue ?? "") + (group.isEmpty ? "" : "." + group)
        return recreated[kind]?.contains(name.kind) == true
    }

    /// By the owner's kind.
    private static let recreated: [String: [String]] = [
        "Deployment.apps": ["replicasets.apps"], "ReplicaSet.apps": ["pods"],
        "StatefulSet.apps": ["pods", "controllerrevisions.apps"],
        "DaemonSet.apps": ["pods", "controllerrevisions.apps"], "CronJob.batch": ["jobs.batch"],
        "Job.batch": ["pods"], "ReplicationController": ["pods"], "Node": ["pods"],
        "Service": ["endpoints", "endpointslices.discovery.k8s.io"],
    ]
}

extension ObjectName {
    /// Where it is in the store.
    var key: String {
        Self.root + (group.isEmpty ? "core" : group) + "/\(resource)/"
            + (namespace.map { "\($0)/" } ?? "") + name
    }
}
