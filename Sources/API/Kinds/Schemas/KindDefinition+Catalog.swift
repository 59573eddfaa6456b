package import ResourceModel

/// The lines of `generatedResources` by type: the API version, the resource, then flags.
private let resources: [String: [String]] = Dictionary(
    uniqueKeysWithValues: generatedResources.lines.map(\.words).map { ($0[0], Array($0[1...])) })

extension KindDefinition {
    /// Reads the schema only when it is needed. Any schema parses the whole catalog, which most
    /// commands can do without.
    package init(
        group: String, version: String, kind: String, resource: String, shortNames: [String] = [],
        categories: [String] = [], isNamespaced: Bool = true, hasStatus: Bool = false,
        scale: ScalePaths? = nil, lazySchema: @autoclosure @escaping @Sendable () -> ObjectSchema,
        columns: [Column], strategy: Strategy = Strategy()
    ) {
        self.init(
            group: group, version: version, kind: kind, resource: resource, shortNames: shortNames,
            categories: categories, isNamespaced: isNamespaced, hasStatus: hasStatus, scale: scale,
            schema: ObjectSchema("", "", []), columns: columns, strategy: strategy)
        loadSchema = lazySchema
    }

    /// A kind of Kubernetes. Its names and schema are the catalog's. Objects are normalized before
    /// `strategy` sets its defaults, and checked against the catalog's rules after its own.
    init(
        _ type: String, scale: ScalePaths? = nil, columns: [Column], strategy: Strategy = Strategy()
    ) {
        guard let words = resources[type], let version = GroupVersion(apiVersion: words[0]) else {
            preconditionFailure("no resource for \(type)")
        }
        func list(_ key: String) -> [String] {
            words.first { $0.keyAndValue.key == key }?.keyAndValue.value.items ?? []
        }
        self.init(
            group: version.group, version: version.version,
            kind: String(type.split(separator: ".")[2]), resource: words[1],
            shortNames: list("shortNames"), categories: list("categories"),
            isNamespaced: words.contains("namespaced"), hasStatus: words.contains("status"),
            scale: scale, lazySchema: SchemaCatalog.type(type).schema, columns: columns,
            strategy: strategy)
        traits = KindTraits(kubernetesKind: kind)
        self.strategy.setDefaults = { object in
            SchemaCatalog.type(type).normalize(&object)
            strategy.setDefaults(&object)
        }
        self.strategy.validate = { object, old in
            Self.errors(of: object, old: old, SchemaCatalog.type(type), strategy)
        }
        self.strategy.warnings = { [traits, kind] object, old in
            var warnings: [String] = strategy.warnings(object, old)
            if old == nil { warnings += Self.hostnameWarnings(of: object, kind: kind) }
            if let path = traits.podSpecPath, object.value(at: path) != old?.value(at: path) {
                warnings += podSpecWarnings(object.value(at: path), at: path)
            }
            guard old == nil || object["spec"] != old["spec"] else { return warnings }
            if let consequence = traits.notActedOn {
                return warnings + ["Keelson stores \(kind) objects but \(consequence)"]
            }
            return warnings
                + SchemaCatalog.type(type).inertFields(in: object).map {
                    "\($0): Keelson stores this field but does not act on it"
                }
        }
    }

    /// As in `core.v1.Pod`.
    var catalogName: String { schema.name.split(separator: ".").suffix(3).joined(separator: ".") }

    /// The minor release of Kubernetes that first served it by default; 0 if all that can be emulated do.
    var firstRelease: Int {
        resources[catalogName]?.first { $0.hasPrefix("since=") }.flatMap {
            Int($0.keyAndValue.value)
        } ?? 0
    }

    private static func hostnameWarnings(of object: JSON, kind: String) -> [String] {
        let name: String = object["metadata"]["name"].stringValue ?? ""
        let problems: [String] =
            (name.utf8.count > 63 ? ["must be no more than 63 characters"] : [])
            + (name.utf8.contains(UInt8(ascii: ".")) ? ["must not contain dots"] : [])
        guard !problems.isEmpty,
            ["Pod", "Deployment", "ReplicaSet", "ReplicationController", "Job", "CronJob"].contains(
                kind)
        else { return [] }
        return [
            "metadata.name: this is used in \(kind == "Pod" ? "the Pod's hostname" : "Pod names and hostnames"), which can "
                + "result in surprising behavior; a DNS label is recommended: [\(problems.joined(separator: " "))]"
        ]
    }

    private static func errors(
        of object: JSON, old: JSON?, _ type: SchemaType, _ strategy: Strategy
    ) -> [FieldError] {
        func all(_ object: JSON, _ old: JSON?) -> [FieldError] {
            let own: [FieldError] = strategy.validate(object, old)
            let paths: Set<String> = Set(own.map(\.path))
            return own
                + Findings.collectLazily { type.validate(object, old: old, at: "", &$0) }
                .filter { !paths.contains($0.path) }
        }
        let errors: [FieldError] = all(object, old)
        guard let old, !errors.isEmpty else { return errors }
        // An object that an earlier, more lenient release stored must stay writable: its status is
        // updated and its finalizers are removed. So only new errors count.
        let tolerated: Set<ExactText> = Set(all(old, nil).map(\.text.exact))
        return errors.filter { !tolerated.contains($0.text.exact) }
    }
}

extension KindTraits {
    fileprivate init(kubernetesKind kind: String) {
        self.init()
        strategyCoversSchema = true
        switch kind {
        case "Pod":
            (podSpecPath, readiness) = ("spec", .condition("Ready"))
            unreadByColumns += [
                "annotations", "env", "volumeMounts", "volumes", "tolerations", "resources",
                "ports", "readinessProbe", "livenessProbe", "securityContext", "affinity", "labels",
                "command", "args", "ownerReferences",
            ]
        case "Deployment", "StatefulSet", "DaemonSet", "ReplicaSet", "ReplicationController":
            (podSpecPath, readiness) = ("spec.template.spec", .replicas)
        case "Job": (podSpecPath, readiness) = ("spec.template.spec", .condition("Complete"))
        case "CronJob": podSpecPath = "spec.jobTemplate.spec.template.spec"
        case "PodTemplate": podSpecPath = "template.spec"
        case "Node": readiness = .condition("Ready")
        case "APIService": readiness = .condition("Available")
        case "Namespace": readiness = .phase("Active")
        case "PersistentVolumeClaim": readiness = .phase("Bound")
        default: break
        }
        setWorkloadTraits(of: kind)
        restoreRank =
            switch kind {
            case "Namespace": .frames
            case "ConfigMap", "Secret", "Service", "ServiceAccount", "Node", "StorageClass", "Role",
                "RoleBinding", "ClusterRole", "ClusterRoleBinding", "PriorityClass", "RuntimeClass",
                "IngressClass", "LimitRange", "NetworkPolicy", "ClusterTrustBundle":
                .settings
            case "PersistentVolume": .volumes
            case "PersistentVolumeClaim": .claims
            case "Pod", "ControllerRevision": .parts
            case "ReplicaSet", "ReplicationController", "StatefulSet", "DaemonSet", "Job":
                .podMakers
            case "APIService", "MutatingWebhookConfiguration", "ValidatingWebhookConfiguration",
                "ValidatingAdmissionPolicyBinding", "MutatingAdmissionPolicyBinding",
                "ResourceQuota":
                .admission
            default: .rest
            }
        countsGenerations = podSpecPath != nil || Self.otherKindsWithGeneration.contains(kind)
        notActedOn = Self.consequences[kind]
    }

    private mutating func setWorkloadTraits(of kind: String) {
        switch kind {
        case "Deployment", "StatefulSet", "ReplicaSet", "ReplicationController":
            replicaCounts = ReplicaCounts(
                desired: ["spec.replicas"], fallback: 1, ready: "status.readyReplicas")
        case "DaemonSet":
            replicaCounts = ReplicaCounts(
                desired: ["status.desiredNumberScheduled"], fallback: 0, ready: "status.numberReady"
            )
        case "Job":
            replicaCounts = ReplicaCounts(
                desired: ["spec.completions"], fallback: 1, ready: "status.succeeded")
        default: break
        }
        if kind == "Deployment" { rolloutHistory = .replicaSets }
        if kind == "StatefulSet" || kind == "DaemonSet" { rolloutHistory = .controllerRevisions }
        isWorkload = rolloutHistory != nil || kind == "Job" || kind == "CronJob"
    }

    private static let otherKindsWithGeneration: Set<String> = [
        "DeviceClass", "EndpointSlice", "FlowSchema", "Ingress", "IngressClass",
        "MutatingWebhookConfiguration", "NetworkPolicy", "PodDisruptionBudget", "PriorityClass",
        "PriorityLevelConfiguration", "ResourceSlice", "ValidatingAdmissionPolicy",
        "ValidatingAdmissionPolicyBinding", "ValidatingWebhookConfiguration", "DeviceTaintRule",
        "HorizontalPodAutoscaler", "MutatingAdmissionPolicy", "MutatingAdmissionPolicyBinding",
    ]

    /// The kinds that are stored but not acted on.
    private static let consequences: [String: String] = [
        "DeviceClass": "does not allocate devices",
        "DeviceTaintRule": "does not allocate devices",
        "IPAddress": "does not allocate Service addresses by them",
        "ResourceClaim": "does not allocate devices",
        "ResourceClaimTemplate": "does not allocate devices",
        "ResourceSlice": "does not allocate devices",
        "ServiceCIDR": "does not allocate Service addresses by them",
    ]
}
