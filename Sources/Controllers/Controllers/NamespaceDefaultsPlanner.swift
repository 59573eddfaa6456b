internal import Planning
internal import ResourceModel

/// Keeps the ServiceAccount `default` and the ConfigMap `kube-root-ca.crt` in every namespace.
struct NamespaceDefaultsPlanner: SelectivePlanner {
    static let name: String = "serviceaccount-controller"
    static let reads: [GroupVersionKind] = [
        CoreKinds.namespace, CoreKinds.serviceAccount, CoreKinds.configMap,
    ]

    private static let accountName: String = "default"
    private static let bundleName: String = "kube-root-ca.crt"

    func readsContent(of object: Resource) -> Bool {
        object.name == Self.bundleName || object.reference == ServerCAPublisher.reference
    }

    func keys(affectedBy object: Resource, in observed: Observed) -> [ObjectReference] {
        if object.kind == CoreKinds.namespace { return [object.reference] }
        if object.reference == ServerCAPublisher.reference {
            return observed[CoreKinds.namespace].all.map(\.reference)
        }
        let kept: String = object.kind == CoreKinds.configMap ? Self.bundleName : Self.accountName
        return object.name == kept
            ? [ObjectReference(CoreKinds.namespace, "", object.namespace)] : []
    }

    func plan(_ reference: ObjectReference, in observed: Observed, at now: WallTime) -> Plan {
        var plan: Plan = Plan()
        guard let namespace = observed.object(reference), !namespace.isTerminating else {
            return plan
        }
        func object(_ kind: String, _ name: String) -> JSON {
            [
                "apiVersion": "v1", "kind": .string(kind),
                "metadata": ["name": .string(name), "namespace": .string(namespace.name)],
            ]
        }
        if observed[CoreKinds.serviceAccount][ObjectKey(namespace.name, Self.accountName)] == nil {
            plan.append(.create(object("ServiceAccount", Self.accountName)))
        }
        let authorities: JSON? = observed.object(ServerCAPublisher.reference).map {
            CoreV1.ConfigMap($0.json).data.json
        }
        let certificates: [String] = (authorities.objectValue?.members ?? []).compactMap {
            $0.value.stringValue
        }
        guard !certificates.isEmpty else { return plan }
        let data: JSON = ["ca.crt": .string(Set(certificates).sorted().joined())]
        if let bundle = observed[CoreKinds.configMap][ObjectKey(namespace.name, Self.bundleName)] {
            if let change = CoreV1.ConfigMap(bundle.json).data.patch(to: StringMap(data)) {
                plan.append(.guardedPatch(of: bundle, ["data": change.json]))
            }
        } else {
            var bundle = CoreV1.ConfigMap(object("ConfigMap", Self.bundleName))
            bundle.data = StringMap(data)
            plan.append(.create(bundle.json))
        }
        return plan
    }
}
