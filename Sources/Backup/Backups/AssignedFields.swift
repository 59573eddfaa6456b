internal import Objects
internal import ResourceModel

/// The fields of a spec that the cluster assigns. They stay as they are now, in a store and through an API.
enum AssignedFields {
    /// - Parameter present: nil removes those that cannot outlast a UID.
    static func keep(of present: JSON?, in object: inout JSON, _ name: ObjectName) {
        let spec: CoreV1.ServiceSpec = CoreV1.Service(object).spec
        let live: CoreV1.ServiceSpec = CoreV1.Service(present ?? .null).spec
        func keep(_ path: String...) { APIRestore.take(path[...], from: present, into: &object) }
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
}
