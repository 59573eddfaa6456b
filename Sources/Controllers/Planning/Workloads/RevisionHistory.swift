import ResourceModel

/// The versions that a stateful set or a daemon set has had of its template: what
/// `kubectl rollout undo` goes back to.
struct RevisionHistory {
    /// The number of the present version, which is the highest.
    let number: Int64
    /// Tells the present template from others.
    let hash: String
    /// Keeps the present version, and of those that nothing uses any more as many as the set says.
    private(set) var plan: Plan
    /// All that are there, the newest last.
    private let revisions: [ControllerRevision]

    init(
        of set: some ObjectView, selector: LabelSelector, pods: [Pod], in cache: ObjectCache
    ) {
        let claim = Claim<ControllerRevision>(
            by: set, selector: selector, among: cache.candidates(for: set, selector))
        plan = claim.plan
        let revisions = claim.owned.filter { !$0.isTerminating }.sorted {
            ($0.number, $0.name) < ($1.number, $1.name)
        }
        // A template keeps its hash when the server stores it with other zeros and defaults.
        let template = set.json.value(at: "spec.template")
        let same = revisions.last.flatMap { Deployment.isEquivalent($0.template, to: template) ? $0 : nil }
        let hash = same?.hash ?? ControllerRevision.hash(of: template)
        self.hash = hash
        self.revisions = revisions
        // A StatefulSet may have a negative limit, which keeps all revisions.
        let limit = set.integer("spec.revisionHistoryLimit").map { $0 < 0 ? Int.max : $0 } ?? 10
        // As a rule the newest is the present one and none is too many. Each change of a pod comes
        // here, and to hash a template takes long: those of the others are left alone then.
        let others = revisions.dropLast()
        if let newest = revisions.last, newest.number > max(0, others.last?.number ?? 0),
            others.count <= limit, same != nil
        {
            number = newest.number
            return
        }

        let known = revisions.map { (revision: $0, hash: $0.hash) }
        let old = known.filter { $0.hash != hash }
        let present = known.last { $0.hash == hash }?.revision
        // What others wrote may be the highest number that there is.
        number = max(
            present?.number ?? 0, min(old.last?.revision.number ?? 0, Int64.max - 1) + 1)
        if let present {
            if present.number != number {
                plan.append(.patch(present.reference, ["revision": .integer(number)]))
            }
        } else {
            create(of: set, in: cache)
        }

        // Pods of stateful sets bear the name, those of daemon sets the hash alone.
        var used = Set(pods.compactMap { $0.labels[ControllerRevision.hashLabel].stringValue })
        if let current = set.json.value(at: "status.currentRevision").stringValue {
            used.insert(current)
        }
        let unused = old.filter {
            !used.contains(ChildNames.name(of: set, $0.hash)) && !used.contains($0.hash)
        }
        for (revision, _) in unused.dropLast(limit) {
            plan.append(.delete(revision.reference, uid: revision.uid, .background))
        }
    }

    /// The template of an earlier version, by what `status.currentRevision` calls it.
    func earlierTemplate(named name: String, of set: some ObjectView) -> JSON? {
        revisions.last { revision in
            let hash = revision.hash
            return hash != self.hash && ChildNames.name(of: set, hash) == name
        }?.template
    }

    private mutating func create(of set: some ObjectView, in cache: ObjectCache) {
        var name = ChildNames.name(of: set, hash)
        // A set of the other kind may have the same name and template.
        if let owner = cache[ObjectKey(set.namespace, name)]?.controller, owner.kind != set.kind {
            name = ChildNames.name(of: set, hash + "-" + set.kind.kind.lowercased())
        }
        // Else an earlier set of this name has left it, and it will go.
        guard cache[ObjectKey(set.namespace, name)] == nil else { return }
        plan.append(.create(Self.revision(of: set, named: name, hash, number)))
    }

    private static func revision(
        of set: some ObjectView, named name: String, _ hash: String, _ number: Int64
    ) -> JSON {
        var template = set.json.value(at: "spec.template") ?? .emptyObject
        var labels = template["metadata"]["labels"] ?? .emptyObject
        labels[ControllerRevision.hashLabel] = .string(hash)
        if set.kind == .statefulSet { labels["controller.kubernetes.io/hash"] = .string(hash) }
        var annotations = set.metadata["annotations"] ?? .emptyObject
        annotations["kubectl.kubernetes.io/last-applied-configuration"] = nil
        template["$patch"] = "replace"
        return [
            "apiVersion": "apps/v1", "kind": "ControllerRevision",
            "metadata": [
                "name": .string(name), "namespace": .string(set.namespace), "labels": labels,
                "annotations": annotations, "ownerReferences": [set.controllerReference],
            ],
            "data": ["spec": ["template": sorted(template)]], "revision": .integer(number),
        ]
    }

    /// Clients compare a revision's data as bytes with what Go writes, whose keys are sorted.
    private static func sorted(_ value: JSON) -> JSON {
        if let items = value.arrayValue { return .array(items.map(sorted)) }
        guard let members = value.objectValue?.members else { return value }
        let ordered = members.sorted { $0.name.utf8.lexicographicallyPrecedes($1.name.utf8) }
        return .object(JSONObject(uniqueMembers: ordered.map { JSONObject.Member($0.name, sorted($0.value)) }))
    }

    /// The sets of a kind that may have something to do now that a revision has changed or gone:
    /// its own, or the next one of that name, which waits for the revision's name.
    static func keys(
        affectedBy revision: Resource, of kind: GroupVersionKind, in observed: Observed
    ) -> [ObjectReference] {
        guard let owner = revision.controller else {
            return observed[kind].owners(of: revision, kind: kind)
        }
        return owner.kind == kind ? [ObjectReference(kind, revision.namespace, owner.name)] : []
    }
}

/// A version that a stateful set or a daemon set has had of its template.
extension ControllerRevision {
    /// Of revisions and pods: tells of which version they are.
    static let hashLabel = "controller-revision-hash"

    /// What the pods of this version run; the object holds it as a patch that puts it back.
    var template: JSON {
        var template = json.value(at: "data.spec.template") ?? .emptyObject
        template["$patch"] = nil
        return template
    }

    /// Tells its template from others, whoever has named the object.
    var hash: String { Self.hash(of: template) }
    /// Counts up from version to version.
    var number: Int64 { Int64(revision) }

    /// Pods bear it, so it must not change from one release to the next: all would be replaced.
    static func hash(of template: JSON?) -> String {
        ChildNames.hash(Deployment.comparable(template), collisions: 0)
    }
}
