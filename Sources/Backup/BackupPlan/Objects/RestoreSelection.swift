internal import Objects
package import Primitives
package import ResourceModel
internal import StoreModel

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
    /// Whether the image has copies, made by `copying`.
    package var isCopy: Bool = false
    /// How the copies differ from their originals.
    package var copyNotes: [ObjectName: [String]] = [:]
    /// The Secret of the present backup policy: an older key would take effect at once.
    package var policySecret: String?
    /// Cluster-scoped objects that are missing, and go back with those asked for.
    package var dependencies: Set<ObjectName> = []
    package var filter: RestoreFilter = RestoreFilter()
    /// Whether `resolved(in:)` has set the next three.
    var isResolved: Bool = false
    /// The objects that match the filter's selector; nil without one.
    package var labelled: Set<ObjectName>?
    /// Revisions of workloads, and the pods that a StatefulSet had not updated yet. They
    /// are created if missing, and otherwise left to their controllers.
    package internal(set) var history: Set<ObjectName> = []
    /// The Jobs of CronJobs that have run again since.
    package var superseded: Set<ObjectName> = []
    /// The pods of finished Jobs, which no controller would make again.
    package var finishedPods: Set<ObjectName> = []
    var excludedNamespaces: Set<String> = []
    /// The replicas that autoscalers allow their workloads.
    var autoscaled: [ObjectName: ClosedRange<Int>] = [:]

    /// Everything but what others make again.
    package init() {}

    /// Whether an object is asked for.
    package func wants(_ object: ObjectName) -> Bool {
        if dependencies.contains(object) || history.contains(object)
            || finishedPods.contains(object)
        {
            return true
        }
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
        return name
            == policySecret.map { ObjectName(kind: "secrets", namespace: "kube-system", name: $0) }
            || superseded.contains(name) || Self.isSkipped(value: value, name)
            || exclusion(of: value, name) != nil
    }

    /// Why a label keeps an object out of a restore. That of a namespace counts unless the namespace is asked for.
    package func exclusion(of value: Bytes, _ name: ObjectName) -> String? {
        let isExcluded: Bool =
            name.kind == "namespaces" || excludedNamespaces.contains(name.namespace ?? "")
            ? excludedNamespaces.contains(name.namespace ?? name.name)
            : StoredObject(value)?.labels().contains {
                $0.name == Resource.backupExclusion && $0.value == "true"
            } == true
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

    static func isSkipped(value: Bytes, _ name: ObjectName) -> Bool {
        // Leases and events tell of a moment, and hang on leases of the store that are gone.
        if ["events", "events.events.k8s.io", "leases.coordination.k8s.io", "problems.keelson.dev"]
            .contains(name.kind)
        {
            return true
        }
        // An older location or key would take effect at once.
        if name.kind == "backuppolicies.backup.keelson.dev" { return true }
        // So would older identity providers, and an upgrade would run again.
        if ["clustersettings.keelson.dev", "clusterupgrades.keelson.dev"].contains(name.kind) {
            return true
        }
        if name.description == "secrets kube-system/keelson-backup" { return true }
        // Their owners would make empty ones.
        if [.claims, .volumes].contains(RestoreRank(name)) { return false }
        // What is no object is not the API server's and has no owner.
        guard let object = try? JSON(parsing: value) else { return false }
        if Resource(object).metadata.labels[RestoreSelection.statusLabel] != nil { return true }
        // They name no owner, but their Service's controller makes them again.
        if Resource(object).metadata.labels["endpoints.kubernetes.io/managed-by"] != nil {
            return true
        }
        return Resource(object).controller.map { recreates(.init($0.json), name) } ?? false
    }

    /// Whether one of Keelson's controllers makes an object again from its owner. An operator may not
    /// be able to: it generates a password once.
    private static func recreates(_ owner: MetaV1.OwnerReference, _ name: ObjectName) -> Bool {
        let group: String = BytePath(owner.apiVersion).parent ?? ""
        if group.hasSuffix(".keelson.dev") { return true }
        let kind: String = owner.kind + (group.isEmpty ? "" : "." + group)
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
