package import ResourceModel

extension BuiltInKind where Self: JSONView {
    /// Builds the manifest of an object.
    package static func named(
        _ name: String, in namespace: String? = nil, _ setFields: (inout Self) -> Void = { _ in }
    ) -> JSON {
        with {
            $0.metadata.name = name
            if let namespace { $0.metadata.namespace = namespace }
            setFields(&$0)
        }.json
    }
}

extension JSONView {
    /// Builds a merge patch, which has only the fields that are set.
    package static func patch(_ setFields: (inout Self) -> Void) -> JSON { with(setFields).json }
}

extension Resource {
    /// A merge patch that sets annotations, and removes those whose value is nil.
    package static func annotationPatch(_ annotations: [String: String?]) -> JSON {
        patch {
            $0.metadata.annotations = [:]
            for (key, value) in annotations.sorted(by: { $0.key < $1.key }) {
                $0.metadata.annotations.json[key] = value.map(JSON.string) ?? JSON.null
            }
        }
    }
}

extension PodSpec {
    /// Changes the init containers and the containers. A list that is absent stays absent.
    package mutating func updateContainers(_ update: (inout Container) -> Void) {
        func updated(_ given: Container) -> Container {
            var container: Container = given
            update(&container)
            return container
        }
        if !initContainers.isEmpty { initContainers = initContainers.map(updated) }
        if !containers.isEmpty { containers = containers.map(updated) }
    }

    /// The init containers, the containers and the ephemeral containers.
    package var containersOfAllTypes: [Container] {
        initContainers + containers + ephemeralContainers.map { Container($0.json) }
    }
}

extension CoreV1.EnvVar {
    package init(_ name: String, _ value: String) {
        self.init(.emptyObject)
        self.name = name
        self.value = value
    }

    /// A variable from the downward API.
    package init(_ name: String, field path: String) {
        self.init(.emptyObject)
        self.name = name
        valueFrom = .with { $0.fieldRef = .with { $0.fieldPath = path } }
    }
}

extension CoreV1.VolumeMount {
    package init(_ name: String, at path: String, readOnly: Bool? = nil) {
        self.init(.emptyObject)
        self.name = name
        mountPath = path
        if let readOnly { self.readOnly = readOnly }
    }
}

extension MetaV1.ObjectMeta {
    /// The metadata of an object that `owner` controls, in the owner's namespace.
    package init(name: String, labels: StringMap = .absent, controlledBy owner: some ObjectView) {
        self.init(.emptyObject)
        self.name = name
        namespace = owner.namespace
        self.labels = labels
        ownerReferences = [MetaV1.OwnerReference(owner.controllerReference)]
    }
}
