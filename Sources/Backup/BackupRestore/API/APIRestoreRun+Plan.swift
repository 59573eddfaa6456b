internal import APIClient
internal import BackupPlan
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
        var saved: JSON = item.saved
        let isConverted: Bool = kind != nil && kind?.apiVersion != item.apiVersion
        if let kind, isConverted { saved["apiVersion"] = .string(kind.apiVersion) }
        var step: RestoreStep = try await LiveObjects.resolve(with: objects.respond) {
            try planner.step(saved, name, over: present, $0)
        }
        if let kind, isConverted {
            step.caveats.append(
                "\(item.apiVersion ?? "") is not served, so its fields are written as \(kind.apiVersion)"
            )
        }
        var write = Write(item: item, record: RestoreRecord(step), present: present)
        guard step.action != .skip else { return write }
        try await planData(of: &write, &step)
        guard write.record.writes else { return write }
        if step.action == .create { planner.created[name] = saved }
        if case .plan = pass, name.group == "apps", let present,
            StatefulSet(present).spec.template.json != StatefulSet(saved).spec.template.json
        {
            writer.changedTemplates.insert(name)
        }
        if pass == .readBack, let present { write.record.note = cause(ofChangeTo: present, name) }
        guard let kind, pass == .write || isValidated(write, isRequired: isConverted || isReplacing)
        else { return write }
        if pass == .write, let volume = step.releasedVolume,
            let path = try await objects.kind(volume.kind)?.path(of: volume)
        {
            try await api.call(
                Self.patch(path, ["spec": ["claimRef": ["uid": .null, "resourceVersion": .null]]]))
        }
        var namespace: String? = name.namespace
        if pass != .write, planner.isInNewNamespace(name) {
            // The server validates nothing for a namespace that is not there yet.
            var body = try Resource(JSON(parsing: step.value))
            body.metadata.namespace = "default"
            namespace = body.namespace
            step.value = body.json.encoded
        }
        let path: String = try kind.path(of: name)
        let query: String =
            "?fieldManager=\(Self.manager)" + (pass == .write ? "" : "&dryRun=All")
            + (isConverted ? "&fieldValidation=Strict" : "")
        write.request = APIRequest(
            present == nil ? "POST" : "PUT",
            (present == nil ? try kind.path(in: namespace) : path) + query,
            contentType: "application/json", body: step.value)
        write.patches = step.patches.map {
            (Self.patch(path + $0.subresource, $0.body), $0.failure)
        }
        write.outgoingRevision = step.outgoingRevision
        return write
    }

    static func patch(_ path: String, _ body: JSON) -> APIRequest {
        APIRequest(
            "PATCH", path + "?fieldManager=" + manager, contentType: "application/merge-patch+json",
            body: body.encoded)
    }

    private func isValidated(_ write: Write, isRequired: Bool) -> Bool {
        guard case .plan(let validatesAll) = pass, !restoresDefinition(of: write.item.name) else {
            return false
        }
        return validatesAll || isRequired || write.present != nil
            || writer.portability?.isMove == true
    }

    private func cause(ofChangeTo present: JSON, _ name: ObjectName) -> String? {
        if let written = writer.written[name],
            FieldChange.all(
                from: present, to: AssignedFields.requestBody(written, name, over: present)
            ).isEmpty
        {
            return "changed on admission, by a webhook, a policy or a default"
        }
        let before: [JSON] = Resource(writer.written[name] ?? .null).metadata.managedFields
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
        guard let filler = writer.filler, pass != .readBack else { return }
        guard step.name.kind == ObjectName.claims else {
            let makesPods: Bool =
                step.name.isCustom || step.name.kind == "pods"
                || (write.item.saved["spec"]["template"] ?? write.item.saved["spec"]["jobTemplate"])
                    != nil
            guard write.record.writes, makesPods,
                let claim = unfilled.first(where: { $0.namespace == step.name.namespace })
            else { return }
            throw BackupError(
                description: "it is not created until claim \(claim.name) has its data")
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
}
