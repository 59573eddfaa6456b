package import Messages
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

    package static func objects(_ items: [KeelsonV1.HistoryObject]) -> ObjectList {
        ObjectList(
            items.compactMap { item in
                let object: Resource = item.object
                guard !object.name.isEmpty else { return nil }
                return KeyValue(
                    ObjectName(
                        kind: item.resource, namespace: object[optional: \.metadata.namespace],
                        name: object.name),
                    object.json.encoded)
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
            var volume = PersistentVolume(object)
            volume.spec.claimRef?[optional: \.uid] = nil
            volume.spec.claimRef?[optional: \.resourceVersion] = nil
            object = volume.json
        case "persistentvolumeclaims":
            if present != nil {
                for group in ["volume.kubernetes.io", "volume.beta.kubernetes.io"] {
                    keep("metadata", "annotations", group + "/storage-provisioner")
                }
            }
            for annotation in bindingAnnotations { keep("metadata", "annotations", annotation) }
            let live = PersistentVolumeClaim(present ?? .null)
            if let volume = PersistentVolumeClaim(saved).spec[optional: \.volumeName],
                live.uid != Resource(saved).uid, volume != live.spec[optional: \.volumeName]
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

    /// The merge patch that gives an object's fields back to their managers; nil unless one of them
    /// uses server-side apply, which would otherwise conflict with the restore.
    package static func ownership(of saved: JSON) -> JSON? {
        let entries: [MetaV1.ManagedFieldsEntry] = Resource(saved).metadata.managedFields.filter {
            $0.subresource != "status"
        }
        guard entries.contains(where: { $0.operation == "Apply" }) else { return nil }
        return Resource.with { $0.metadata.managedFields = entries }.json
    }

    /// A Service without the address, or else the node ports, that another has taken since.
    package static func withoutAllocations(_ service: JSON, address: Bool) -> JSON {
        var result = CoreV1.Service(service)
        if address {
            result.spec[optional: \.clusterIP] = nil
            result.spec[optional: \.clusterIPs] = nil
        } else {
            result.spec[optional: \.healthCheckNodePort] = nil
            for index in result.spec.ports.indices {
                result.spec.ports[index][optional: \.nodePort] = nil
            }
        }
        return result.json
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
