internal import Objects
package import ResourceModel

/// What an API does not take with an object: its status and its field managers.
extension RestorePlanner {
    private static let gates: JSON = [["name": "backup.keelson.dev/restore"]]

    /// - Returns: false for a finished Job or pod whose status cannot be restored.
    func addStatus(
        of saved: JSON, to object: inout JSON, _ step: inout RestoreStep, over present: JSON?,
        _ live: LiveObjects
    ) throws -> Bool {
        let name: ObjectName = step.name
        if let status = Self.lostStatus(saved, name, over: present) {
            let isFinished: Bool = Self.hasFinished(saved, name)
            // A custom resource may have no status subresource.
            if name.isCustom { object["status"] = status }
            if try live.permits(.mayWriteStatus(name)) {
                step.patches.append(
                    .init(
                        subresource: "/status", body: ["status": status],
                        failure: "its status was refused"))
                if isFinished {
                    step.patches.append(
                        .init(
                            body: Self.hold(&object, name),
                            failure: "it is still suspended or gated"))
                }
                if present != nil { step.statusChanges.append(".status: added") }
            } else {
                guard !isFinished else { return false }
                step.caveats.append("this user may not write its status")
            }
        }
        if let revision = Self.outgoingRevision(saved, name, over: present) {
            if try live.permits(.mayWriteStatus(name)) {
                step.outgoingRevision = revision
                if present != nil { step.statusChanges.append(".status.currentRevision: changed") }
            } else if present == nil {
                step.caveats.append(
                    "this user may not write its status, so a pod that is deleted returns with the new template"
                )
            }
        }
        if let managers = Self.ownership(of: saved) {
            step.patches.append(
                .init(
                    body: managers,
                    failure: "it has lost its field managers, so a server-side apply may conflict"))
        }
        return true
    }

    /// The saved status that no controller would write again, and that the object lacks.
    private static func lostStatus(_ saved: JSON, _ name: ObjectName, over present: JSON?) -> JSON?
    {
        guard var status = saved["status"], status.objectValue != nil else { return nil }
        switch name.kind {
        case "jobs.batch":
            // A suspended one is what an interrupted restore leaves.
            let isStaged: Bool =
                present.map { Job($0).spec.suspend == true && !hasFinished($0, name) } ?? true
            return hasFinished(saved, name) && isStaged ? status : nil
        case "pods":
            guard hasFinished(saved, name),
                present.map({ .array(Pod($0).spec.schedulingGates.map(\.json)) == gates }) ?? true
            else { return nil }
            var restored = PodStatus(status)
            restored.qosClass = nil
            restored[optional: \.observedGeneration] = nil
            restored[optional: \.ephemeralContainerStatuses] = nil
            return restored.json
        case _ where name.isCustom && present["status"] ?? .emptyObject == .emptyObject:
            // The generation starts over, and the operator has yet to see it.
            if status["observedGeneration"].integerValue != nil { status["observedGeneration"] = 0 }
            return status == .emptyObject ? nil : status
        default: return nil
        }
    }

    /// Keeps a finished Job or pod from starting until it has its status.
    /// - Returns: the merge patch that ends this.
    private static func hold(_ object: inout JSON, _ name: ObjectName) -> JSON {
        var release: JSON = ["metadata": .emptyObject, "spec": .emptyObject]
        func set(_ part: String, _ field: String, to value: JSON?) {
            release[part][field] = object[part][field] ?? .null
            object[part][field] = value
        }
        guard name.kind == "pods" else {
            set("spec", "suspend", to: true)
            return release
        }
        set("spec", "schedulingGates", to: gates)
        // A finished Job deletes a pod of its own that is pending.
        for field in Resource(object).controller == nil ? [] : ["labels", "ownerReferences"] {
            set("metadata", field, to: nil)
        }
        return release
    }

    /// The merge patch that gives an object's fields back to their managers; nil unless one of them
    /// uses server-side apply, which would otherwise conflict with the restore.
    private static func ownership(of saved: JSON) -> JSON? {
        let entries: [MetaV1.ManagedFieldsEntry] = Resource(saved).metadata.managedFields.filter {
            $0.subresource != "status"
        }
        guard entries.contains(where: { $0.operation == "Apply" }) else { return nil }
        return Resource.with { $0.metadata.managedFields = entries }.json
    }

    /// The revision that a StatefulSet in a rollout gives the pods below its partition.
    /// Nil if the present one needs no correction: only one that an interrupted restore created does.
    package static func outgoingRevision(_ saved: JSON, _ name: ObjectName, over present: JSON?)
        -> String?
    {
        guard name.kind == "statefulsets.apps" else { return nil }
        let status: AppsV1.StatefulSetStatus = StatefulSet(saved).status
        let update: String = status.updateRevision
        guard status.currentRevision != update else { return nil }
        if let set = present.map(StatefulSet.init) {
            guard set.generation == 1, set.status[optional: \.currentRevision] ?? update == update,
                set.status.updatedReplicas < set.spec.replicas ?? 1
            else { return nil }
        }
        return status[optional: \.currentRevision]
    }

    package static func hasFinished(_ saved: JSON, _ name: ObjectName) -> Bool {
        guard name.kind == "jobs.batch" else { return name.kind == "pods" && Pod(saved).isFinished }
        return ["Complete", "Failed"].contains(where: Conditions(of: saved).isTrue)
    }
}
