internal import APIClient
internal import Backups
internal import Objects
internal import Primitives
internal import ResourceModel

/// The requests for one object.
extension APIRestoreRun {
    private static let manager: String = "keelson-restore"

    /// - Parameter isReplacing: plan as if the present object were gone.
    func plan(_ item: Item, isReplacing: Bool = false) async throws -> Write {
        let name: ObjectName = item.name
        let kind: ServedKind? = try await objects.kind(name.kind, apiVersion: item.apiVersion)
        guard kind != nil || (pass != .write && restoresDefinition(of: name)) else {
            throw BackupError(description: "the server does not serve \(name.kind)")
        }
        let present: JSON? =
            isReplacing ? nil : try await objects.find(name, apiVersion: item.apiVersion)
        var write: Write = Write(item: item, record: RestoreRecord(name, .skip), present: present)
        if destination.selection.history.contains(name) {
            guard present == nil, let kind else { return write }
            guard try await isPermitted("POST", try kind.path(in: name.namespace)) else {
                write.record.note = "this user may not restore rollout history"
                return write
            }
        }
        guard present.map(Resource.init)?.isTerminating != true else {
            throw BackupError(description: "it is being deleted: restore it when it is gone")
        }
        var (saved, caveats): (JSON, [String]) = try await adapted(item, over: present)
        let isConverted: Bool = kind != nil && kind?.apiVersion != item.apiVersion
        if let kind, isConverted {
            saved["apiVersion"] = .string(kind.apiVersion)
            caveats.append(
                "\(item.apiVersion ?? "") is not served, so its fields are written as \(kind.apiVersion)"
            )
        }
        var status: JSON? = APIRestore.lostStatus(saved, name, over: present)
        let isFinished: Bool =
            APIRestore.hasFinished(saved, name) && (present == nil || status != nil)
        let inlineStatus: JSON? = name.isCustom ? status : nil
        if status != nil, let kind,
            try await !isPermitted("PATCH", try kind.path(of: name) + "/status")
        {
            status = nil
            caveats.append("this user may not write its status")
        }
        if let kind, let revision = APIRestore.outgoingRevision(saved, name, over: present) {
            if try await isPermitted("PATCH", try kind.path(of: name) + "/status") {
                write.outgoingRevision = revision
            } else if present == nil {
                caveats.append(
                    "this user may not write its status, so a pod that is deleted returns with the new template"
                )
            }
        }
        guard !isFinished || status != nil else {
            write.record.note = "it had finished, and would run again"
            return write
        }
        var step: RestoreStep = try await step(saved, name, over: present)
        try await fitStorage(&step, saved)
        step.caveats += caveats
        step.expectation = destination.selection.expectation(of: item.saved, name)
        write.record = RestoreRecord(step)
        try await planData(of: &write, &step)
        if status != nil, present != nil {
            write.record.action = .change
            write.record.fields.append(".status: added")
        }
        if write.outgoingRevision != nil, present != nil {
            write.record.action = .change
            write.record.fields.append(".status.currentRevision: changed")
        }
        guard write.record.writes else { return write }
        if step.action == .create { created[name] = saved }
        if pass == .readBack, let present { write.record.note = cause(ofChangeTo: present, name) }
        guard let kind, pass == .write || isValidated(write, isRequired: isConverted || isReplacing)
        else { return write }

        var namespace: String? = name.namespace
        var release: JSON?
        let isTrial: Bool = pass != .write && isInNewNamespace(name)
        if isTrial || isFinished || inlineStatus != nil {
            var body: JSON = try JSON(parsing: step.value)
            // The server validates nothing for a namespace that is not there yet.
            if isTrial { (namespace, body["metadata"]["namespace"]) = ("default", "default") }
            if isFinished { release = APIRestore.hold(&body, name) }
            if let inlineStatus { body["status"] = inlineStatus }
            step.value = body.encoded
        }
        let path: String = try kind.path(of: name)
        let query: String =
            "?fieldManager=\(Self.manager)" + (pass == .write ? "" : "&dryRun=All")
            + (isConverted ? "&fieldValidation=Strict" : "")
        write.request = APIRequest(
            present == nil ? "POST" : "PUT",
            (present == nil ? try kind.path(in: namespace) : path) + query,
            contentType: "application/json", body: step.value)
        if let status {
            write.patches.append(
                (Self.patch(path + "/status", ["status": status]), "its status was refused"))
        }
        if let release {
            write.patches.append((Self.patch(path, release), "it is still suspended or gated"))
        }
        if let managers = APIRestore.ownership(of: item.saved) {
            write.patches.append(
                (
                    Self.patch(path, managers),
                    "it has lost its field managers, so a server-side apply may conflict"
                ))
        }
        return write
    }

    static func patch(_ path: String, _ body: JSON) -> APIRequest {
        APIRequest(
            "PATCH", path + "?fieldManager=" + manager, contentType: "application/merge-patch+json",
            body: body.encoded)
    }

    func isInNewNamespace(_ name: ObjectName) -> Bool {
        created[ObjectName(kind: "namespaces", name: name.namespace ?? "")] != nil
    }

    private func isValidated(_ write: Write, isRequired: Bool) -> Bool {
        guard case .plan(let validatesAll) = pass, !restoresDefinition(of: write.item.name) else {
            return false
        }
        return validatesAll || isRequired || write.present != nil
            || destination.portability?.isMove == true
    }

    /// By an empty dry run: authorization comes before all else.
    private func isPermitted(_ method: String, _ path: String) async throws -> Bool {
        do {
            let type: String =
                method == "PATCH" ? "application/merge-patch+json" : "application/json"
            try await api.call(
                APIRequest(
                    method, path + "?dryRun=All", contentType: type, body: JSON.emptyObject.encoded)
            )
            return true
        } catch let failure as APIFailure {
            return !Self.isUnauthorized(failure)
        }
    }

    static func isUnauthorized(_ failure: APIFailure) -> Bool {
        failure.code == 403 && failure.message.contains("is forbidden: User ")
    }

    private func adapted(_ item: Item, over present: JSON?) async throws -> (JSON, [String]) {
        var (object, caveats): (JSON, [String]) = (item.saved, [])
        let portability: Portability =
            destination.portability
            ?? Portability(
                destination.source, destination.selection, isMove: false, runsHostImages: true)
        // The rules are synchronous, so they run again with the objects that they have asked for.
        var (known, missing): ([ObjectName: JSON?], [ObjectName]) = ([item.name: present], [])
        repeat {
            for name in exchange(&missing, with: []) {
                known[name] = .some(try await expected(name))
            }
            (object, caveats) = portability.adapted(item.saved, item.name) { name in
                if known[name] == nil { missing.append(name) }
                return known[name].flatMap(\.self)
            }
        } while !missing.isEmpty
        let adjusted: (object: JSON, caveats: [String]) = destination.selection.adjusted(
            object, item.name, over: present)
        return (adjusted.object, caveats + adjusted.caveats)
    }

    /// What the target has, or gets from this run.
    private func expected(_ name: ObjectName) async throws -> JSON? {
        if let object = created[name] { return object }
        return try await objects.find(name)
    }

    private func step(_ given: JSON, _ name: ObjectName, over present: JSON?) async throws
        -> RestoreStep
    {
        var (saved, uids): (JSON, [String: JSON]) = (given, [:])
        let owners: [OwnerReference] = Resource(given).owners
        for owner in owners {
            if let kind = owner.kind,
                let place = try await objects.name(
                    owner.name, kind: kind.kind, group: kind.group, in: name.namespace)
            {
                uids[owner.uid] = try await objects.find(place)["metadata"]["uid"]
            }
            // A plan shows the reference that the object ends up with.
            if case .plan = pass, uids[owner.uid] == nil, coming.contains(owner.uid) {
                uids[owner.uid] = APIRestore.pendingUID
            }
        }
        if !owners.isEmpty {
            // Until an owner is back, the garbage collector would delete what names it.
            saved["metadata"]["ownerReferences"] = .array(
                owners.filter { !coming.contains($0.uid) || uids[$0.uid] != nil }.map(\.json))
        }
        return APIRestore.step(saved, name, over: present) { uids[$0["uid"].stringValue ?? ""] }
    }

    private func cause(ofChangeTo present: JSON, _ name: ObjectName) -> String? {
        if let written = destination.written[name],
            APIRestore.step(written, name, over: present, ownerUID: { $0["uid"] }).action == .none
        {
            return "changed on admission, by a webhook, a policy or a default"
        }
        let before: [JSON] = Resource(destination.written[name] ?? .null).metadata.managedFields
            .map(\.json)
        let writers: [MetaV1.ManagedFieldsEntry] = Resource(present).metadata.managedFields.filter {
            $0.subresource != "status" && $0.manager != Self.manager && !before.contains($0.json)
        }
        if writers.contains(where: { $0.subresource == "scale" }) {
            return "scaled after the restore, perhaps by an autoscaler"
        }
        return writers.max { $0.time?.seconds ?? .min < $1.time?.seconds ?? .min }?[
            optional: \.manager
        ].map { "changed since by " + $0 }
    }

    private func planData(of write: inout Write, _ step: inout RestoreStep) async throws {
        guard let filler = destination.filler, pass != .readBack else { return }
        guard step.name.kind == ObjectName.claims else {
            let makesPods: Bool =
                step.name.isCustom || step.name.kind == "pods"
                || (write.item.saved["spec"]["template"] ?? write.item.saved["spec"]["jobTemplate"])
                    != nil
            guard write.record.writes, makesPods,
                let claim = unfilled.first(where: { $0.namespace == step.name.namespace })
            else { return }
            throw BackupError(description: "it is held back until claim \(claim.name) has its data")
        }
        var claim = try PersistentVolumeClaim(JSON(parsing: step.value))
        unfilled.insert(step.name)
        let marks: [String: String] = try await filler.plan(
            &write.record, saved: write.item.saved, present: write.present,
            isRetained: write.present == nil
                && !claim.spec.volumeName.isEmpty,
            isWriting: pass == .write)
        if pass != .write || write.record.volume == nil { unfilled.remove(step.name) }
        for (key, value) in marks { claim.metadata.annotations[key] = value }
        step.value = claim.json.encoded
    }

    /// Binds a claim to its retained volume.
    private func fitStorage(_ step: inout RestoreStep, _ saved: JSON) async throws {
        if step.name.kind == "persistentvolumes", step.action == .create,
            let objection = destination.portability?.objection(toCreating: PersistentVolume(saved))
        {
            (step.action, step.note) = (.skip, objection)
        }
        guard step.name.kind == ObjectName.claims else { return }
        if step.action == .create { try await dropLostSource(&step) }
        let name: ObjectName = ObjectName(
            kind: "persistentvolumes", name: PersistentVolumeClaim(saved).spec.volumeName)
        guard step.note != nil, !name.name.isEmpty else { return }
        if destination.portability != nil {
            step.note =
                step.action == .create ? "it gets an empty volume" : "it keeps its present volume"
        }
        guard step.action == .create else { return }
        let volume: PersistentVolume
        do {
            volume = try await PersistentVolume(expected(name) ?? .null)
        } catch let failure as APIFailure where failure.code == 403 {
            step.caveats.append("only an administrator binds a retained volume")
            return
        }
        guard Portability.isRetained(volume, for: step.name),
            let kind = try await objects.kind(name.kind)
        else { return }
        if pass == .write, created[name] == nil, volume.spec.claimRef?[optional: \.uid] != nil {
            try await api.call(
                Self.patch(
                    try kind.path(of: name),
                    ["spec": ["claimRef": ["uid": .null, "resourceVersion": .null]]]))
        }
        var claim = try PersistentVolumeClaim(JSON(parsing: step.value))
        claim.spec.volumeName = name.name
        claim.spec.storageClassName = volume.spec.storageClassName
        (step.value, step.note) = (
            claim.json.encoded, "bound again to its retained volume \(name.name)"
        )
    }

    private func dropLostSource(_ step: inout RestoreStep) async throws {
        guard let source = step.dataSource else { return }
        if let name = try await objects.name(
            source.name, kind: source.kind, group: source.group, in: source.namespace)
        {
            guard destination.source.entry(name) == nil || !destination.selection.wants(name),
                try await objects.read([name])[name] == .some(nil)
            else { return }
        }
        try step.dropDataSource()
    }
}
