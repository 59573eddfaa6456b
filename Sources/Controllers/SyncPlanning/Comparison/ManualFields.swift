internal import Objects
internal import ResourceModel

/// Finds what people have added to an object. Applying a manifest leaves such fields alone, so only
/// the managed fields tell them from defaults and from the fields of controllers and webhooks.
struct ManualFields {
    /// The field managers of interactive clients besides kubectl. An unknown manager counts as a
    /// controller, since removing a controller's fields would break it.
    private static let clients: Set<String> = [
        "keelson", "k9s", "oc", "curl", "HTTPie", "Mozilla", "node-fetch", "dashboard",
        "dashboard-api", "headlamp", "rancher",
    ]
    /// The tools from which a set takes objects over. They will not write again, so they remove no field.
    static let formerTools: Set<String> = [
        "helm", "helm-controller", "kustomize-controller", "argocd-controller",
        "argocd-application-controller",
    ]
    /// Bookkeeping. Taking back `rollout restart` would restart the pods a second time.
    private static let exempt: Set<String> = [
        "status", "metadata.labels." + Inventory.memberLabel,
        "metadata.annotations." + Inventory.setAnnotation,
        "metadata.annotations." + ObjectComparison.lastApplied,
        "metadata.annotations.kubernetes.io/change-cause",
        "metadata.annotations.deployment.kubernetes.io/revision",
        "metadata.annotations." + ManifestSet.triggerAnnotation,
        "metadata.annotations." + Directives.replaceAnnotation,
        "spec.template.metadata.annotations.kubectl.kubernetes.io/restartedAt",
    ]

    let ignored: IgnoredFields

    static func isPerson(_ manager: String) -> Bool {
        manager.hasPrefix("kubectl") || clients.contains(manager)
    }

    /// `rollout promote` and `rollout abort` give their orders in annotations, and so does a person who protects an object from pruning.
    private static func isExempt(_ path: String) -> Bool {
        exempt.contains(path) || path.hasSuffix(".keelson.dev/promote")
            || path.hasSuffix(".keelson.dev/abort")
            || PrunePolicy.keepMarks.contains { path.hasSuffix($0.key) }
    }

    static func lastWriter(of path: String, in object: JSON) -> MetaV1.ManagedFieldsEntry? {
        Resource(object).metadata.managedFields.last { entry in
            entry.subresource != "status"
                && FieldPath.leaves(entry.json["fieldsV1"], of: object).contains {
                    FieldPath.overlap($0, path)
                }
        }
    }

    /// The object without the undeclared fields that only these managers own.
    func removed(
        from object: JSON, declared: JSON, managers isManual: (MetaV1.ManagedFieldsEntry) -> Bool
    ) -> JSON {
        let entries: [MetaV1.ManagedFieldsEntry] = Resource(object).metadata.managedFields
        let derived: [MetaV1.ManagedFieldsEntry] =
            strategyDefaults(of: declared)
            + (entries.contains { $0.manager == Inventory.manager }
                ? derivedDefaults(of: declared) : [])
        guard let owned = Self.union(entries.filter(isManual) + derived) else { return object }
        let context = Context(
            others: Self.union(entries.filter { !isManual($0) }), declared: declared,
            defaulted: LocalAdmission.withDefaults(declared))
        return remainder(of: object, owned, context, at: "") ?? object
    }

    /// The defaults of a rolling update, which no other strategy allows.
    private func strategyDefaults(of declared: JSON) -> [MetaV1.ManagedFieldsEntry] {
        ["strategy", "updateStrategy"].filter {
            Resource(declared).kind.group == "apps"
                && ["Recreate", "OnDelete"].contains(
                    declared.value(at: "spec.\($0).type").stringValue)
        }.map {
            MetaV1.ManagedFieldsEntry([
                "fieldsV1": ["f:spec": ["f:" + $0: ["f:rollingUpdate": [:]]]]
            ])
        }
    }

    /// Defaults that the server derives from another field once, and that nobody owns. They would
    /// keep the pull policy of an earlier commit's image, or a service account that it has named.
    private func derivedDefaults(of declared: JSON) -> [MetaV1.ManagedFieldsEntry] {
        guard let kind = LocalAdmission.definition(of: declared, in: nil),
            !["Pod", "Job"].contains(kind.kind), let path = kind.traits.podSpecPath
        else { return [] }
        let spec = PodSpec(declared.value(at: path) ?? .null)
        var fields: JSON = ["f:serviceAccount": [:], "f:serviceAccountName": [:]]
        for (list, containers) in [
            ("containers", spec.containers), ("initContainers", spec.initContainers),
        ] {
            for container in containers
            where !ignored.contains("\(path).\(list)[\(container.name)].image") {
                fields["f:" + list]["k:{\"name\":\(JSON.string(container.name).encodedText)}"] = [
                    "f:imagePullPolicy": [:]
                ]
            }
        }
        for name in path.split(separator: ".").reversed() { fields = ["f:\(name)": fields] }
        return [MetaV1.ManagedFieldsEntry(["fieldsV1": fields])]
    }

    /// The reasons to keep a field.
    private struct Context {
        let others: JSON?
        let declared: JSON?
        let defaulted: JSON?

        var isUnwanted: Bool { others == nil && declared ?? .null == .null }

        subscript(element: String) -> Context {
            Context(
                others: others[element], declared: FieldPath.part(element, of: declared),
                defaulted: FieldPath.part(element, of: defaulted))
        }
    }

    private func remainder(of value: JSON, _ owned: JSON, _ context: Context, at path: String)
        -> JSON?
    {
        guard value != context.defaulted, !Self.isExempt(path), !ignored.contains(path)
        else { return value }
        let elements: [JSONObject.Member] = owned.objectValue?.members ?? []
        guard !elements.isEmpty else { return context.isUnwanted ? nil : value }
        var result: JSON = value
        for element in elements {
            let inner: Context = context[element.name]
            if let name = FieldPath.name(in: element.name) {
                guard let member = result[name] else { continue }
                result[name] = remainder(
                    of: member, element.value, inner, at: FieldPath.member(name, of: path))
            } else if let index = FieldPath.index(of: element.name, in: result),
                var items = result.arrayValue
            {
                let itemPath: String = FieldPath.item(items[index], of: path)
                let isAdded: Bool =
                    element.value["."] != nil && inner.isUnwanted && !ignored.contains(itemPath)
                if !isAdded,
                    let rest = remainder(of: items[index], element.value, inner, at: itemPath)
                {
                    items[index] = rest
                } else {
                    items.remove(at: index)
                }
                result = .array(items)
            }
        }
        return result != value && (result == [:] || result == []) && context.isUnwanted
            ? nil : result
    }

    private static func union(_ entries: [MetaV1.ManagedFieldsEntry]) -> JSON? {
        func merged(_ left: JSON?, _ right: JSON) -> JSON {
            guard var all = left else { return right }
            if all == [:] || right == [:], all != right { all["."] = [:] }
            for member in right.objectValue?.members ?? [] {
                all[member.name] = merged(all[member.name], member.value)
            }
            return all
        }
        return entries.compactMap { $0.json["fieldsV1"] }.reduce(JSON?.none) { merged($0, $1) }
    }
}
