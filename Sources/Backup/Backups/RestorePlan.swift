internal import Objects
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
    /// The Secret of the present backup policy: an older key would take effect at once.
    package var policySecret: String?
    /// Cluster-scoped objects that are missing, and go back with those asked for.
    var dependencies: Set<ObjectName> = []
    package var filter: RestoreFilter = RestoreFilter()
    /// Whether `resolved(in:)` has set the next three.
    var isResolved: Bool = false
    /// The objects that match the filter's selector; nil without one.
    var labelled: Set<ObjectName>?
    /// Revisions of workloads, and the pods that a StatefulSet had not updated yet. They
    /// are created if missing, and otherwise left to their controllers.
    package internal(set) var history: Set<ObjectName> = []
    /// The Jobs of CronJobs that have run again since.
    var superseded: Set<ObjectName> = []
    /// The pods of finished Jobs, which no controller would make again.
    package internal(set) var finishedPods: Set<ObjectName> = []
    var excludedNamespaces: Set<String> = []
    /// The replicas that autoscalers allow their workloads.
    var autoscaled: [ObjectName: ClosedRange<Int>] = [:]

    /// Everything but what others make again.
    package init() {}

    /// Whether an object is asked for.
    package func wants(_ object: ObjectName) -> Bool {
        if dependencies.contains(object) || history.contains(object) || finishedPods.contains(object) { return true }
        if let names = filter.names { return names.contains(object) }
        guard filter.includes(object), labelled?.contains(object) != false else { return false }
        if let namespace, object.namespace != namespace {
            guard object.namespace == nil else { return false }
            if objects.isEmpty { return object.kind == "namespaces" && object.name == namespace }
        }
        return objects.isEmpty
            || objects.contains { object.isOfKind($0.kind) && object.name == $0.name }
    }

    /// Whether an object is not put back; what was asked for by name always is.
    package func skips(_ value: Bytes, _ name: ObjectName) -> Bool {
        guard objects.isEmpty, !includesOwned, filter.names == nil, !history.contains(name),
            !finishedPods.contains(name)
        else { return false }
        return name == policySecret.map { ObjectName(kind: "secrets", namespace: "kube-system", name: $0) }
            || superseded.contains(name) || RestorePlan.isSkipped(value: value, name) || exclusion(of: value, name) != nil
    }

    /// Why a label keeps an object out of a restore. That of a namespace counts unless the namespace is asked for.
    package func exclusion(of value: Bytes, _ name: ObjectName) -> String? {
        let isExcluded: Bool =
            name.kind == "namespaces" || excludedNamespaces.contains(name.namespace ?? "")
            ? excludedNamespaces.contains(name.namespace ?? name.name)
            : StoredObject(value)?.labels().contains { $0.name == Resource.backupExclusion && $0.value == "true" } == true
        return isExcluded ? "excluded by the label " + Resource.backupExclusion : nil
    }

    /// Every name must mean one saved object before anything is written.
    /// - Parameter place: what the source is called in an error.
    package func checkNames(in source: any SavedObjects, called place: String) throws {
        guard !objects.isEmpty else { return }
        var names: [ObjectName] = []
        source.forEachObject(of: self) { name, _ in names.append(name) }
        for (kind, name) in objects {
            let meant = names.filter { $0.isOfKind(kind) && $0.name == name }
            guard !meant.isEmpty else {
                throw BackupError(
                    description: "\(place) has no \(kind)/\(name)"
                        + (namespace.map { " in namespace \($0)" } ?? ""))
            }
            guard meant.count == 1 else {
                let choice = Set(meant.map(\.kind)).count > 1 ? "its group" : "--namespace"
                throw BackupError(
                    description: "\(kind)/\(name) may be "
                        + meant.map(\.description).joined(separator: " or ")
                        + ": choose one with \(choice)")
            }
        }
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
    package var caveats: [String] = []
    /// Whether the present object is deleted first.
    var replaces: Bool = false
    package var expectation: RestoreRecord.Expectation?
}

/// Puts chosen objects of a backup back into a running store, each in one transaction that
/// compares the version that the plan has seen. Objects keep their identifiers, and those that were
/// made anew since the backup the ones that they have now, so that what they own stays theirs.
package struct RestorePlan {
    let image: any SavedObjects
    private(set) var selection: RestoreSelection
    let client: any KeyValueClient
    private let leases: RestoredLeases
    private let addresses: LiveAddresses

    /// Plans for a store.
    package init(
        _ image: any SavedObjects, _ selection: RestoreSelection, client: any KeyValueClient
    ) {
        self.image = image
        self.selection = selection.resolved(in: image)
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
        var plan = self
        plan.selection = outline.selection
        var identities = LiveIdentities(image, in: selection.namespace, client: client)
        var early: [RestoreStep] = []
        let names = outline.names
        let start = last.flatMap { last in names.firstIndex { $0.key == last } }.map { $0 + 1 } ?? 0
        for (index, name) in names.enumerated() {
            guard let saved = outline.entry(name) else { continue }
            // The earlier run has not come to the ties.
            let awaitsOwners =
                RestoreRank(name).precedesOwners && saved.value.contains("ownerReferences".utf8)
            guard index >= start || awaitsOwners else { continue }
            var step = try await plan.step(saved, name, &identities)
            if step.action != .skip { step.note = step.note ?? outline.note(on: name) }
            guard index >= start else {
                if step.action != .skip { early.append(step) }
                continue
            }
            let untied = try await untied(step, &identities)
            if untied != nil { early.append(step) }
            try await body(untied ?? step)
        }
        for step in early {
            if let tie = try await tie(after: step, &identities) { try await body(tie) }
        }
    }

    /// A step anew, after its object has changed; nil for a Helm record that was not saved as it is.
    package func replanned(_ step: RestoreStep) async throws -> RestoreStep? {
        guard !step.name.name.hasPrefix(HelmRelease.prefix), let saved = image.entry(step.name)
        else { return nil }
        var identities = LiveIdentities(image, in: selection.namespace, client: client)
        let again = try await self.step(saved, step.name, &identities)
        return try await untied(again, &identities) ?? again
    }

    private func outline() async throws -> RestoreOutline {
        var outline = RestoreOutline(image, selection)
        try await outline.fit { names in
            var found: [ObjectName: JSON?] = [:]
            for name in names { found[name] = .some(try await client.object(at: name.key)) }
            return found
        } releases: { store in
            var records: [ObjectName: JSON] = [:]
            let found = try await client.range(RangeRequest(.prefix(store.key)), isSerializable: false)
            for record in found.answer.keyValues {
                // One that is encrypted at rest stays as it is.
                guard let name = ObjectName(key: record.key) else { continue }
                records[name] = try? JSON(parsing: record.value)
            }
            return records
        } replaces: { name, present in
            try await needsReplacing(name, image.entry(name)?.value ?? [], over: present.encoded)
        }
        return outline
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

    private func step(
        _ saved: KeyValue, _ name: ObjectName, _ identities: inout LiveIdentities
    ) async throws -> RestoreStep {
        var step = RestoreStep(
            name: name, action: .create, modRevision: .zero, value: saved.value)
        if selection.skips(saved.value, name) {
            (step.action, step.note) = (.skip, selection.exclusion(of: saved.value, name))
            return step
        }
        try await checkOwners(of: saved, name, &identities)
        step.ttlSeconds = image.ttlSeconds(of: saved.lease)
        let present = try await client.range(
            RangeRequest(KeyRange(key: saved.key)), isSerializable: false
        ).answer.keyValues.first
        if present != nil, selection.history.contains(name) {
            step.action = .skip
            return step
        }
        // What is encrypted at rest is written as it is.
        if let object = try? JSON(parsing: saved.value) {
            let adjusted = selection.adjusted(object, name, over: present.flatMap { try? JSON(parsing: $0.value) })
            if adjusted.object != object { step.value = adjusted.object.encoded }
            (step.caveats, step.expectation) = (adjusted.caveats, selection.expectation(of: object, name))
        }
        step.replaces = try await needsReplacing(name, step.value, over: present?.value)
        step.value = try await identities.fit(step.value, name, over: step.replaces ? nil : present?.value)
        step = try await addresses.fit(step, over: present?.value)
        step = try await withStorage(step, saved: saved.value, isNew: present == nil)
        step = try await withUniqueValues(step, over: present?.value)
        step = ClaimOrigin.marked(step, saved: saved.value, over: present?.value, selection)
        guard let present else {
            try await checkNamespace(of: name)
            try await dropLostSource(&step)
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
        "DaemonSet.apps": ["pods", "controllerrevisions.apps"],
        "Job.batch": ["pods"], "ReplicationController": ["pods"], "Node": ["pods"],
        "Service": ["endpoints", "endpointslices.discovery.k8s.io"],
    ]
}

extension ObjectName {
    /// Where it is in the store.
    package var key: String {
        Self.root + (group.isEmpty ? "core" : group) + "/\(resource)/"
            + (namespace.map { "\($0)/" } ?? "") + name
    }
}
