package import Objects
package import Primitives
package import ResourceModel
internal import StoreModel

/// Decides how each saved object goes back, into a store or through an API (docs/reference/RESTORE.md).
/// It is pure: a target answers its queries, and validates and writes its steps.
package struct RestorePlanner {
    package enum Target: Sendable {
        /// It takes any value, so deleted objects keep their UIDs and statuses, and nothing is admitted.
        case store
        /// It assigns UIDs, and applies RBAC and admission.
        case api
    }

    let target: Target
    package let source: any SavedObjects
    package var selection: RestoreSelection
    /// Set for the objects of a backup, which may be another cluster's.
    package var portability: Portability?
    package var allowsDataLoss: Bool = false
    /// Whether steps are only shown, so that they may name owners which do not exist yet.
    package var isDryRun: Bool = false
    /// The saved UIDs of the objects that are still to be written through an API.
    package var coming: Set<String> = []
    /// What the run has created so far, or would have.
    package var created: [ObjectName: JSON] = [:]
    /// What it has written in any way, or would have.
    package var touched: Set<ObjectName> = []

    package init(_ source: any SavedObjects, _ selection: RestoreSelection, for target: Target) {
        self.source = source
        self.selection = selection.resolved(in: source)
        self.target = target
    }

    /// The step of an object that stays out of the restore, whatever the cluster has.
    package func omission(of value: Bytes, _ name: ObjectName, parsed: @autoclosure () -> JSON?)
        -> RestoreStep?
    {
        guard
            selection.skips(value, name)
                || portability?.isMachinery(parsed() ?? .null, name) == true
        else { return nil }
        return skip(name, selection.exclusion(of: value, name))
    }

    package func step(_ saved: JSON, _ name: ObjectName, over present: JSON?, _ live: LiveObjects)
        throws -> RestoreStep
    {
        if selection.history.contains(name) {
            guard present == nil else { return skip(name, nil) }
            guard try live.permits(.mayCreate(name)) else {
                return skip(name, "this user may not restore rollout history")
            }
        }
        if present == nil, name.kind == "persistentvolumes",
            let objection = portability?.objection(toCreating: PersistentVolume(saved))
        {
            return skip(name, objection)
        }
        var step = RestoreStep(name: name, action: .create, modRevision: .zero, value: [])
        step.expectation = selection.expectation(of: saved, name)
        var object: JSON = saved
        if target == .api {
            guard !Resource(present ?? .null).isTerminating else {
                throw BackupError(description: "it is being deleted: restore it when it is gone")
            }
            (object, step.caveats) = try
                (portability ?? Portability(source, selection, isMove: false, runsHostImages: true))
                .adapted(saved, name) { $0 == name ? present : try expected($0, live) }
        }
        let (wanted, caveats) = selection.adjusted(object, name, over: present)
        step.caveats += caveats + (selection.copyNotes[name] ?? [])
        switch target {
        case .api: object = AssignedFields.requestBody(wanted, name, over: present)
        case .store:
            step.replaces = try present.map { try replaces($0, by: wanted, name, live) } ?? false
            object = AssignedFields.storedValue(wanted, name, over: step.replaces ? nil : present)
            step.note = try admit(&object, name, over: present, live)
        }
        try fitOwners(of: &object, &step, live)
        try fitStorage(of: &object, &step, saved: wanted, over: present, live)
        if let present {
            var final: JSON = object
            if !step.awaitedOwners.isEmpty {
                final["metadata"]["ownerReferences"] = .array(step.awaitedOwners)
            }
            let changes: [FieldChange] = BackupDifference.fields(from: present, to: final, of: name)
            step.action = changes.isEmpty ? .none : .change(changes)
        }
        guard try target == .store || addStatus(of: wanted, to: &object, &step, over: present, live)
        else {
            return skip(name, "it had finished, and would run again")
        }
        step.value = object.encoded
        return step
    }

    private func skip(_ name: ObjectName, _ note: String?) -> RestoreStep {
        RestoreStep(name: name, action: .skip, modRevision: .zero, value: [], note: note)
    }

    /// What the cluster has, or gets from this run.
    func expected(_ name: ObjectName, _ live: LiveObjects) throws -> JSON? {
        try created[name] ?? live.object(name)
    }

    func goesBack(_ name: ObjectName) -> Bool { selection.wants(name) && source.entry(name) != nil }

    /// Each owner with the UID that it has now, or else with the name under which it is missing.
    package func owners(_ references: [JSON], of name: ObjectName, _ live: LiveObjects) throws -> [(
        reference: MetaV1.OwnerReference, missing: ObjectName?
    )] {
        try references.map {
            var owner = MetaV1.OwnerReference($0)
            let kind = GroupName(owner.kind, group: BytePath(owner.apiVersion).parent ?? "")
            let found = try live[
                .referent(kind, name: owner.name, namespace: name.namespace, uid: owner.uid)
            ].first
            guard let (place, object) = found else { return (owner, nil) }
            if !object.isNull { owner.uid = Resource(object).uid }
            return (owner, object.isNull ? place : nil)
        }
    }

    /// The garbage collector deletes an object that names only missing owners.
    private func fitOwners(of json: inout JSON, _ step: inout RestoreStep, _ live: LiveObjects)
        throws
    {
        var object = Resource(json)
        let saved: [MetaV1.OwnerReference] = object.metadata.ownerReferences
        guard !saved.isEmpty else { return }
        let owners = try owners(saved.map(\.json), of: step.name, live)
        if target == .store, !selection.objects.isEmpty, let lost = owners[0].missing,
            owners.allSatisfy({ $0.missing.map(selection.wants) == false })
        {
            throw BackupError(
                description:
                    "\(lost) is gone, and \(step.name), which it owns, would be deleted at once:"
                    + " restore \(lost.kind)/\(lost.name) first, or both together")
        }
        let isEarly: Bool =
            RestoreRank(step.name).precedesOwners || selection.history.contains(step.name)
            || selection.filter.narrows
        var kept: [MetaV1.OwnerReference] = []
        for (before, (owner, missing)) in zip(saved, owners) {
            // A Job finds its pods by labels with its UID.
            for label in ["controller-uid", "batch.kubernetes.io/controller-uid"]
            where object.metadata.labels[label] == before.uid {
                object.metadata.labels[label] = owner.uid
            }
            if missing == nil || target == .store && !isEarly {
                kept.append(owner)
            } else if target == .store {
                step.awaitedOwners = owners.map(\.reference.json)
            } else if !coming.contains(owner.uid) {
                step.note = "without its owner, which is gone"
            } else if isDryRun {
                kept.append(owner)
                kept[kept.count - 1].uid = "(new)"
            }
        }
        object[optional: \.metadata.ownerReferences] = kept.isEmpty ? nil : kept
        json = object.json
    }
}
