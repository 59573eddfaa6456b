internal import Objects
internal import Primitives
package import ResourceModel
internal import StoreModel

/// Plans how an earlier state of an object is written through the API, where `RestorePlan` writes
/// to the store. RBAC and admission apply then, and a deleted object gets a new UID.
package enum APIRestore {
    /// In a plan, that of an owner which is still to be created.
    package static let pendingUID: JSON = "(new)"
    /// What the server sets, and keeps on an update.
    private static let assigned: [String] = [
        "uid", "resourceVersion", "creationTimestamp", "generation", "managedFields",
        "deletionTimestamp", "deletionGracePeriodSeconds",
    ]
    private static let gates: JSON = [["name": "backup.keelson.dev/restore"]]
    private static let bindingAnnotations: [String] = [
        "pv.kubernetes.io/bind-completed", "pv.kubernetes.io/bound-by-controller",
        "volume.kubernetes.io/selected-node", ClaimOrigin.time, ClaimOrigin.source,
        "backup.keelson.dev/filling",
    ]

    /// - Parameter items: as the history API lists them, each with its `resource` and `object`.
    package static func objects(_ items: [JSON]) -> ObjectList {
        ObjectList(
            items.compactMap { item in
                guard let object = item["object"], let name = object["metadata"]["name"].stringValue
                else { return nil }
                return KeyValue(
                    ObjectName(
                        kind: item["resource"].stringValue ?? "",
                        namespace: object["metadata"]["namespace"].stringValue, name: name),
                    object.encoded)
            })
    }

    /// - Parameter ownerUID: the present UID of the owner in a reference; nil if it is gone.
    /// - Returns: a step whose value is the body of a POST or a PUT.
    package static func step(
        _ saved: JSON, _ name: ObjectName, over present: JSON?, ownerUID: (JSON) throws -> JSON?
    ) rethrows -> RestoreStep {
        var object: JSON = saved
        var note: String?
        for field in assigned { object["metadata"][field] = present["metadata"][field] }
        object["status"] = present["status"]
        let references: [JSON] = saved["metadata"]["ownerReferences"].arrayValue ?? []
        let owners: [JSON] = try references.compactMap { reference in
            var owner: JSON = reference
            owner["uid"] = try ownerUID(reference)
            if let uid = owner["uid"], uid != pendingUID {
                LiveIdentities.relabel(&object, from: reference["uid"].stringValue ?? "", to: uid)
            }
            return owner["uid"] == nil ? nil : owner
        }
        object["metadata"]["ownerReferences"] = owners.isEmpty ? nil : .array(owners)
        if owners.count < references.count { note = "without its owner, which is gone" }
        AssignedFields.keep(of: present, in: &object, name)
        func keep(_ path: String...) { take(path[...], from: present, into: &object) }
        switch name.kind {
        case "statefulsets.apps":
            // The API adds these two, which kube-apiserver does not store.
            object["spec"]["volumeClaimTemplates"]?.withItems { claims in
                for index in claims.indices {
                    for field in ["apiVersion", "kind"] {
                        claims[index][field] =
                            present["spec"]["volumeClaimTemplates"][index][field]
                            ?? claims[index][field]
                    }
                }
            }
        case "persistentvolumes" where present == nil:
            // Reserved for a claim of that name, which will have a new UID.
            for field in ["uid", "resourceVersion"] { object["spec"]["claimRef"]?[field] = nil }
        case "persistentvolumeclaims":
            if present != nil {
                for group in ["volume.kubernetes.io", "volume.beta.kubernetes.io"] {
                    keep("metadata", "annotations", group + "/storage-provisioner")
                }
            }
            for annotation in bindingAnnotations { keep("metadata", "annotations", annotation) }
            if saved["spec"]["volumeName"] != nil,
                present["metadata"]["uid"] != saved["metadata"]["uid"],
                saved["spec"]["volumeName"] != present["spec"]["volumeName"]
            {
                note = "without its data: see keelson restore --overwrite-volumes"
            }
        default: break
        }
        let action: RestoreStep.Action =
            present.map { RestorePlan.action(from: $0.encoded, to: object.encoded, name) }
            ?? .create

        return RestoreStep(
            name: name, action: action, modRevision: .zero, value: object.encoded, note: note)
    }

    /// The saved status that no controller would write again, and that the object lacks.
    package static func lostStatus(_ saved: JSON, _ name: ObjectName, over present: JSON?) -> JSON?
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
                present == nil || present["spec"]["schedulingGates"] == gates
            else { return nil }
            for field in ["qosClass", "observedGeneration", "ephemeralContainerStatuses"] {
                status[field] = nil
            }
            return status
        case _ where name.isCustom && present["status"] ?? .emptyObject == .emptyObject:
            // The generation starts over, and the operator has yet to see it.
            if status["observedGeneration"].integerValue != nil { status["observedGeneration"] = 0 }
            return status == .emptyObject ? nil : status
        default: return nil
        }
    }

    /// Keeps a finished Job or pod from starting until it has its status.
    /// - Returns: the merge patch that ends this.
    package static func hold(_ object: inout JSON, _ name: ObjectName) -> JSON {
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

    /// The revision that a StatefulSet in a rollout gives the pods below its partition.
    /// Nil if the present one needs no correction: only one that an interrupted restore created does.
    package static func outgoingRevision(_ saved: JSON, _ name: ObjectName, over present: JSON?)
        -> JSON?
    {
        let status: JSON? = saved["status"]
        let update: JSON? = status["updateRevision"]
        guard name.kind == "statefulsets.apps", status["currentRevision"] != update else {
            return nil
        }
        if let set = present.map(Resource.init) {
            guard set.generation == 1, present["status"]["currentRevision"] ?? update == update,
                set.integer("status.updatedReplicas") ?? 0 < set.integer("spec.replicas") ?? 1
            else { return nil }
        }
        return status["currentRevision"]
    }

    package static func hasFinished(_ saved: JSON, _ name: ObjectName) -> Bool {
        guard name.kind == "jobs.batch" else { return name.kind == "pods" && Pod(saved).isFinished }
        return ["Complete", "Failed"].contains { Conditions(of: saved)[$0]["status"] == "True" }
    }

    /// The merge patch that gives an object's fields back to their managers; nil unless one of them
    /// uses server-side apply, which would otherwise conflict with the restore.
    package static func ownership(of saved: JSON) -> JSON? {
        let entries: [JSON] = (saved["metadata"]["managedFields"].arrayValue ?? []).filter {
            $0["subresource"] != "status"
        }
        guard entries.contains(where: { $0["operation"] == "Apply" }) else { return nil }
        return ["metadata": ["managedFields": .array(entries)]]
    }

    /// A Service without the address, or else the node ports, that another has taken since.
    package static func withoutAllocations(_ service: JSON, address: Bool) -> JSON {
        var result: JSON = service
        if address {
            result["spec"]["clusterIP"] = nil
            result["spec"]["clusterIPs"] = nil
            return result
        }
        result["spec"]["healthCheckNodePort"] = nil
        result["spec"]["ports"] = service["spec"]["ports"].arrayValue.map { ports in
            .array(
                ports.map { given in
                    var port: JSON = given
                    port["nodePort"] = nil
                    return port
                })
        }
        return result
    }

    static func take(
        _ path: ArraySlice<String>, from source: JSON?, into object: inout JSON
    ) {
        guard let first = path.first else { return }
        guard path.count > 1 else {
            object[first] = source[first]
            return
        }
        var inner: JSON = object[first] ?? .emptyObject
        take(path.dropFirst(), from: source[first], into: &inner)
        object[first] = inner == .emptyObject ? nil : inner
    }
}
