internal import Objects
internal import Primitives
internal import ResourceModel
internal import StoreModel

/// The cluster-scoped objects of a backup that go with a selection (docs/reference/RESTORE.md).
package struct ClusterDependencies {

    private static let rbac: String = ".rbac.authorization.k8s.io"
    private static let kindsByField: [String: String] = [
        "storageClassName": "storageclasses.storage.k8s.io",
        "priorityClassName": "priorityclasses.scheduling.k8s.io",
        "runtimeClassName": "runtimeclasses.node.k8s.io",
        "ingressClassName": "ingressclasses.networking.k8s.io",
    ]

    /// What the selected objects refer to.
    package private(set) var required: [ObjectName] = []
    /// The other parts of a namespace's applications. A copy has none: they serve the original.
    package private(set) var related: [ObjectName] = []
    private let isCopy: Bool
    private var saved: [ObjectName: Bytes] = [:]
    private var namesByUID: [String: ObjectName] = [:]
    private var definitionNames: [ObjectName] = []
    private var seen: Set<ObjectName> = []

    package init(_ source: any SavedObjects, _ selection: RestoreSelection) {
        isCopy = selection.isCopy
        guard selection.namespace != nil || !selection.objects.isEmpty || selection.filter.narrows
        else { return }
        var parts: [ObjectName] = []
        var installations: [ObjectName: [String]] = [:]
        let filter: RestoreFilter = selection.filter
        let whole: String? =
            selection.objects.isEmpty && !isCopy && filter.names == nil ? selection.namespace : nil
        source.forEachObject(in: "", includesClusterScoped: true) { name, entry in
            // What is encrypted at rest or no object refers to nothing.
            guard name.kind != "nodes", name.kind != "namespaces" || filter.narrows,
                !selection.wants(name),
                let object = try? JSON(parsing: entry.value),
                !Resource(object).isTerminating
            else { return }
            saved[name] = entry.value
            if let uid = Resource(object)[optional: \.metadata.uid] { namesByUID[uid] = name }
            if name.kind == ObjectName.definitions { definitionNames.append(name) }
            guard let whole, name.kind != "namespaces", filter.includes(name),
                filter.matches(entry.value)
            else { return }
            if Self.isPart(object, name, of: whole) { parts.append(name) }
            if name.kind != "persistentvolumes", object["subjects"] == nil,
                object["webhooks"] == nil,
                Resource(object).annotation("meta.helm.sh/release-namespace") == nil
            {
                installations[name] = Self.installation(of: object)
            }
        }
        guard !saved.isEmpty else { return }
        var (needed, managed): ([ObjectName], [ObjectName]) = ([], [])
        source.forEachObject(of: selection) { name, entry in
            guard !selection.skips(entry.value, name) else { return }
            // A custom resource that is encrypted at rest still needs its CRD.
            let object: JSON = (try? JSON(parsing: entry.value)) ?? .null
            needed += references(of: object, name)
            if filter.resources.isEmpty { managed += definitions(managedBy: object, name) }
            guard name.group == "apps", let own = Self.installation(of: object) else { return }
            parts += installations.filter { $0.value == own }.keys
        }
        required = closure(needed, followsRules: false)
        if whole != nil { related = closure(parts + managed, followsRules: true) }
    }

    private mutating func closure(_ start: [ObjectName], followsRules: Bool) -> [ObjectName] {
        var (found, open): ([ObjectName], [ObjectName]) = ([], start)
        while let name = open.popLast() {
            guard let value = saved[name], seen.insert(name).inserted,
                let object = try? JSON(parsing: value)
            else { continue }
            found.append(name)
            open += references(of: object, name)
            if followsRules { open += definitions(managedBy: object, name) }
        }
        return found.sorted { $0.key < $1.key }
    }

    /// The recommended labels that name one installation of an application.
    private static func installation(of object: JSON) -> [String]? {
        let values: [String] = ["name", "instance"].compactMap {
            Resource(object).labels["app.kubernetes.io/" + $0].stringValue
        }
        return values.count == 2 ? values : nil
    }

    /// Whether Helm installed it with a release of the namespace, or it names one of the namespace's
    /// service accounts or Services.
    private static func isPart(_ object: JSON, _ name: ObjectName, of namespace: String) -> Bool {
        let subjects: [RbacV1.Subject] =
            name.kind == "clusterrolebindings" + rbac
            ? RbacV1.ClusterRoleBinding(object).subjects : []
        return Resource(object).annotation("meta.helm.sh/release-namespace") == namespace
            || serviceNamespaces(of: object).contains(namespace)
            || ApiextensionsV1.CustomResourceDefinition(object).spec.conversion.webhook.clientConfig
                .service.namespace == namespace
            || subjects.contains { $0.namespace == namespace }
    }

    /// The namespaces of the Services that a webhook configuration or an APIService calls.
    static func serviceNamespaces(of object: JSON) -> [String?] {
        AdmissionregistrationV1.ValidatingWebhookConfiguration(object).webhooks.map {
            $0.clientConfig.service?.namespace
        } + [ApiregistrationV1.APIService(object).spec.service?.namespace]
    }

    private func references(of object: JSON, _ name: ObjectName) -> [ObjectName] {
        var found: [ObjectName] = [ObjectName(kind: ObjectName.definitions, name: name.kind)]
        if let namespace = name.namespace {
            found.append(ObjectName(kind: "namespaces", name: namespace))
        }
        found += Resource(object).owners.compactMap { namesByUID[$0.uid] }
        if name.kind != ObjectName.definitions { found += Self.classes(in: object["spec"]) }
        let role: RbacV1.RoleRef = RbacV1.RoleBinding(object).roleRef
        if role.kind == "ClusterRole" {
            found.append(ObjectName(kind: "clusterroles" + Self.rbac, name: role.name))
        }
        if name.kind == "persistentvolumeclaims", !isCopy,
            let volume = PersistentVolumeClaim(object).spec[optional: \.volumeName]
        {
            let place: ObjectName = ObjectName(kind: "persistentvolumes", name: volume)
            if let value = saved[place], let bound = try? PersistentVolume(JSON(parsing: value)),
                Self.outlivesClaim(bound)
            {
                found.append(place)
            }
        }
        return found
    }

    /// A provisioner deletes the data of other volumes, and a node's directory follows its claim.
    private static func outlivesClaim(_ volume: PersistentVolume) -> Bool {
        volume.spec.persistentVolumeReclaimPolicy == "Retain"
            && volume.metadata.annotations["pv.kubernetes.io/provisioned-by"]
                != LocalStorage.provisioner
    }

    private static func classes(in value: JSON?) -> [ObjectName] {
        if let items = value.arrayValue { return items.flatMap { classes(in: $0) } }
        return (value.objectValue?.members ?? []).flatMap { member -> [ObjectName] in
            guard let kind = kindsByField[member.name], let name = member.value.stringValue else {
                return classes(in: member.value)
            }
            return [ObjectName(kind: kind, name: name)]
        }
    }

    /// An operator does not start without the kinds that its role names, even if they have no objects.
    private func definitions(managedBy object: JSON, _ name: ObjectName) -> [ObjectName] {
        let role = RbacV1.ClusterRole(object)
        guard name.kind.hasSuffix("roles" + Self.rbac), role.aggregationRule == nil else {
            return []
        }
        return role.rules.flatMap { rule -> [ObjectName] in
            definitionNames.filter {
                let kind: ObjectName = ObjectName(kind: $0.name, name: "")
                return rule.apiGroups.contains(kind.group)
                    && (rule.resources.contains("*") || rule.resources.contains(kind.resource))
            }
        }
    }
}
