internal import Objects
package import ResourceModel

/// What a cluster refuses. An API says so in a dry run; for a store, the plan checks it.
extension RestorePlanner {
    /// A store takes any change, but controllers and nodes do not act on a change of these.
    private static let immutableFields: [String: String] = [
        "jobs.batch": "spec.template.spec", "deployments.apps": "spec.selector",
        "daemonsets.apps": "spec.selector", "pods": "spec.containers",
        "statefulsets.apps": "spec.selector", "replicasets.apps": "spec.selector",
    ]
    /// Kubernetes has no reason code for an immutable field.
    private static let immutability: [String] = [
        "immutable", "may not change", "cannot change", "may not be changed", "updates to ",
        "pod updates may not",
    ]
    /// Deleting these deletes data.
    private static let irreplaceable: Set<String> = [
        ObjectName.claims, "persistentvolumes", "namespaces", "nodes", ObjectName.definitions,
    ]
    /// Once one of these is restored, admission may decide otherwise than in a dry run.
    private static let admissionInputs: Set<String> = [
        "namespaces", "serviceaccounts", "resourcequotas", "limitranges", "roles", "rolebindings",
        "clusterroles", "clusterrolebindings", "priorityclasses", "runtimeclasses",
    ]

    /// Whether an object in a store is deleted first. It is not if the garbage collector would delete data with it.
    package func replaces(_ present: JSON, by saved: JSON, _ name: ObjectName, _ live: LiveObjects)
        throws
        -> Bool
    {
        let uid: String = Resource(present).uid
        guard let path = Self.immutableFields[name.kind], Resource(saved).uid != uid,
            saved.value(at: path) != present.value(at: path), Resource(present).finalizers.isEmpty
        else { return false }
        return try ![ObjectName.claims, "secrets", "configmaps"].contains { kind in
            try live[.list(kind, namespace: name.namespace)].values.contains {
                Resource($0).owners.map(\.uid).contains(uid)
            }
        }
    }

    /// Whether an object whose change an API has refused is deleted first.
    /// - Throws: if that may delete data, and the user has not allowed it.
    package func replaces(_ present: JSON, _ name: ObjectName, after failure: APIFailure) throws
        -> Bool
    {
        guard failure.code == 422, Self.immutability.contains(where: failure.message.contains),
            !Self.irreplaceable.contains(name.kind)
        else { return false }
        let ownsClaims: Bool =
            name.kind == "pods" && Pod(present).spec.volumes.contains { $0.ephemeral != nil }
        guard !allowsDataLoss, name.isCustom || ownsClaims else { return true }
        let loss: String =
            ownsClaims ? "would lose its ephemeral volumes" : "its operator may then delete data"
        throw BackupError(
            description:
                "it has to be replaced, and \(loss): give --allow-data-loss (\(failure.message))")
    }

    /// Checks an object's namespace, and leaves what only one object may have to the one that has it now.
    /// - Returns: what will differ from the backup.
    func admit(_ object: inout JSON, _ name: ObjectName, over present: JSON?, _ live: LiveObjects)
        throws -> String?
    {
        func holder(_ holds: (JSON) -> Bool) throws -> ObjectName? {
            try live[.list(name.kind, namespace: nil)].first { $0 != name && holds($1) }?.key
        }
        if present == nil,
            let place = name.namespace.map({ ObjectName(kind: "namespaces", name: $0) }),
            !goesBack(place)
        {
            guard let namespace = try live.object(place) else {
                throw BackupError(
                    description:
                        "there is no namespace \(place.name) for \(name): "
                        + (selection.isCopy
                            ? "run keelson create namespace \(place.name) first"
                            : "restore namespaces/\(place.name) first")
                )
            }
            guard !Resource(namespace).isTerminating else {
                throw BackupError(
                    description:
                        "the namespace \(place.name) is being deleted, and \(name) would be deleted with it"
                )
            }
        }
        if name.kind == "priorityclasses.scheduling.k8s.io",
            case var priority = SchedulingV1.PriorityClass(object), priority.globalDefault,
            let other = try holder({ SchedulingV1.PriorityClass($0).globalDefault })
        {
            priority[optional: \.globalDefault] = nil
            object = priority.json
            return "\(other) is the global default now, so this one is not"
        }
        var node = Node(object)
        let now: NodeSpec = Node(present ?? .null).spec
        guard name.kind == "nodes", case let subnet = node.spec.podCIDR, subnet != now.podCIDR,
            let other = now.podCIDR.isEmpty ? try holder({ Node($0).spec.podCIDR == subnet }) : name
        else { return nil }
        node.spec[optional: \.podCIDR] = now[optional: \.podCIDR]
        node.spec[optional: \.podCIDRs] = now[optional: \.podCIDRs]
        object = node.json
        return other == name
            ? "it keeps its pod subnet \(now.podCIDR)"
            : "\(other) has its pod subnet \(subnet), so it gets a new one"
    }

    /// Whether the real write would be refused too.
    package func isFinal(_ failure: APIFailure, _ name: ObjectName) -> Bool {
        switch failure.code {
        case 400, 422: !Self.isAllocation(failure, name)
        case 403 where Self.isUnauthorized(failure): !isInNewNamespace(name)
        case 403: !touched.contains { Self.admissionInputs.contains($0.resource) }
        case 404: failure.message.hasPrefix("namespaces ")
        default: false
        }
    }

    package func isInNewNamespace(_ name: ObjectName) -> Bool {
        created[ObjectName(kind: "namespaces", name: name.namespace ?? "")] != nil
    }

    package static func isUnauthorized(_ failure: APIFailure) -> Bool {
        failure.code == 403 && failure.message.contains("is forbidden: User ")
    }

    package static func isAllocation(_ failure: APIFailure, _ name: ObjectName) -> Bool {
        name.kind == "services" && failure.code == 422
            && ["allocate", "range"].contains(where: failure.message.contains)
    }
}
