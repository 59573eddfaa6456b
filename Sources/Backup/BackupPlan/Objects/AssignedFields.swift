internal import Objects
package import ResourceModel

/// The fields of a spec that the cluster assigns. They stay as they are now, in a store and through an API.
package enum AssignedFields {
    /// On a workload, written together with a restore's scale-down. Only a workload that has it is scaled up.
    package static let pausedReplicas: String = "backup.keelson.dev/paused-replicas"
    /// What the server sets, and keeps on an update.
    private static let assigned: [String] = [
        "uid", "resourceVersion", "creationTimestamp", "generation", "managedFields",
        "deletionTimestamp", "deletionGracePeriodSeconds",
    ]
    private static let bindingAnnotations: [String] = [
        "pv.kubernetes.io/bind-completed", "pv.kubernetes.io/bound-by-controller",
        "volume.kubernetes.io/selected-node", ClaimOrigin.time, ClaimOrigin.source,
        "backup.keelson.dev/filling",
    ]

    /// - Parameter present: nil removes those that cannot outlast a UID.
    static func keep(of present: JSON?, in object: inout JSON, _ name: ObjectName) {
        let spec: CoreV1.ServiceSpec = CoreV1.Service(object).spec
        let live: CoreV1.ServiceSpec = CoreV1.Service(present ?? .null).spec
        func keep(_ path: String...) { take(path[...], from: present, into: &object) }
        switch name.kind {
        case "pods": keep("spec", "nodeName")
        case "services"
        where live[optional: \.clusterIP] != nil && spec.type != "ExternalName"
            && (spec.clusterIP == "None") == (live.clusterIP == "None"):
            // Running pods have the address in their environment.
            keep("spec", "clusterIP")
            keep("spec", "clusterIPs")
        case "jobs.batch" where Job(object).spec.manualSelector != true:
            keep("spec", "selector")
            for label in ["controller-uid", "batch.kubernetes.io/controller-uid"] {
                keep("metadata", "labels", label)
                keep("spec", "template", "metadata", "labels", label)
            }
        // A binding stays: the volume has what was written since.
        case "persistentvolumes" where present != nil: keep("spec", "claimRef")
        case ObjectName.claims: keep("spec", "volumeName")
        default: break
        }
    }

    /// A saved object as an API takes it: all that the server assigns is as in the present one.
    package static func requestBody(_ saved: JSON, _ name: ObjectName, over present: JSON?) -> JSON
    {
        var object: JSON = saved
        for field in assigned { object["metadata"][field] = present["metadata"][field] }
        object["status"] = present["status"]
        keep(of: present, in: &object, name)
        // It was saved while another restore had scaled it down.
        if let count = Resource(saved).annotation(pausedReplicas).flatMap({ Int64($0) }) {
            take(["metadata", "annotations", pausedReplicas], from: nil, into: &object)
            if Resource(saved).integer("spec.replicas") == 0 {
                object["spec"]["replicas"] = .integer(count)
            }
        }
        if name.kind == "statefulsets.apps" {
            // The API adds these two, which kube-apiserver does not store.
            let live: [PersistentVolumeClaim] = StatefulSet(present ?? .null).spec
                .volumeClaimTemplates
            for (index, claim) in zip(StatefulSet(object).spec.volumeClaimTemplates.indices, live) {
                for field in ["apiVersion", "kind"] where claim.json[field] != nil {
                    object[as: StatefulSet.self].spec.volumeClaimTemplates[index].json[field] =
                        claim.json[field]
                }
            }
        } else if name.kind == ObjectName.claims {
            let provisioners: [String] = ["volume", "volume.beta"].map {
                $0 + ".kubernetes.io/storage-provisioner"
            }
            for key in (present == nil ? [] : provisioners) + bindingAnnotations {
                take(["metadata", "annotations", key], from: present, into: &object)
            }
        }
        return object
    }

    /// A saved object as a store takes it. One that was deleted keeps its UID and its status.
    static func storedValue(_ saved: JSON, _ name: ObjectName, over present: JSON?) -> JSON {
        var object: JSON = saved
        revive(&object)
        if let present {
            keepIdentity(of: present, in: &object)
            keep(of: present, in: &object, name)
            keepState(of: present, in: &object)
            if name.isCustom, present["status"] == nil { object["status"] = saved["status"] }
            return object
        }
        // Its status is that of the deleted object, so controllers have to look at it first.
        if let generation = Resource(object)[optional: \.metadata.generation] {
            object[as: Resource.self].metadata.generation = generation + 1
        }
        if name.kind == "pods", !Pod(saved).status.isAbsent, !Pod(saved).isFinished {
            // Its containers are gone, and its address may be another pod's by now.
            object[as: Pod.self].status = .with {
                $0.phase = .pending
                $0.qosClass = Pod(saved).qosClass
            }
        }
        return object
    }

    /// What was on its way out when the backup was made is not to go again, and a namespace not to
    /// take along all that is in it.
    private static func revive(_ object: inout JSON) {
        guard Resource(object).isTerminating else { return }
        var metadata: MetaV1.ObjectMeta = Resource(object).metadata
        metadata.deletionTimestamp = nil
        metadata.deletionGracePeriodSeconds = nil
        // What was to become of its dependents is not said of a later deletion.
        let finalizers: [String] = metadata.finalizers.filter {
            !["orphan", "foregroundDeletion"].contains($0)
        }
        metadata[optional: \.finalizers] = finalizers.isEmpty ? nil : finalizers
        object[as: Resource.self].metadata = metadata
        if Resource(object).kind.kind == "Namespace" {
            object[as: CoreV1.Namespace.self].status.phase = "Active"
        }
    }

    /// What was made anew stays what it is now to others.
    private static func keepIdentity(of there: JSON, in object: inout JSON) {
        let live: MetaV1.ObjectMeta = Resource(there).metadata
        guard !live.uid.isEmpty, live.uid != Resource(object).uid else { return }
        object[as: Resource.self].metadata.uid = live.uid
        object[as: Resource.self].metadata.creationTimestamp = live.creationTimestamp
    }

    /// The status tells of what is there now, and the generation tells controllers to look at it
    /// again. Only that of a namespace says what is to be: whether it is on its way out.
    private static func keepState(of there: JSON, in object: inout JSON) {
        let kind: String = Resource(object).kind.kind
        guard kind != "Namespace" else { return }
        object["status"] = there["status"]
        if kind == "Service" {
            keepAllocations(
                of: CoreV1.Service(there).spec, in: &object[as: CoreV1.Service.self].spec)
        }
        guard let generation = Resource(there)[optional: \.metadata.generation] else { return }
        var old = Resource(there)
        var new = Resource(object)
        old.metadata = .absent
        new.metadata = .absent
        object[as: Resource.self].metadata.generation = old == new ? generation : generation + 1
    }

    /// A Service saved without an address or node ports, as a copy is, keeps those it has got since.
    private static func keepAllocations(
        of present: CoreV1.ServiceSpec, in spec: inout CoreV1.ServiceSpec
    ) {
        guard !spec.isAbsent, spec.type == present.type else { return }
        func keep(_ field: WritableKeyPath<CoreV1.ServiceSpec, some ZeroDefaulted>) {
            if spec[raw: field] == nil { spec[raw: field] = present[raw: field] }
        }
        keep(\.clusterIP)
        keep(\.clusterIPs)
        keep(\.healthCheckNodePort)
        for (index, port) in spec.ports.enumerated() where port[raw: \.nodePort] == nil {
            let same: CoreV1.ServicePort? = present.ports.first {
                $0.port == port.port && $0.protocol == port.protocol
            }
            spec.ports[index][raw: \.nodePort] = same?[raw: \.nodePort]
        }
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
