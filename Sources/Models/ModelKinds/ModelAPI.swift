package import Kinds
internal import Objects
package import ResourceModel

/// What models add to the API server.
package enum ModelAPI {
    package static let kinds: [KindDefinition] = [
        .model.with(.parts), .servingRuntime.with(.parts), .modelDeployment.withModelTraits,
        .clusterServingRuntime.with(.parts),
    ]

    /// On the pods of a ModelDeployment.
    package static let revisionLabel: String = "models.keelson.dev/revision"
    /// On a Model that serves, or is a fallback.
    package static let protectionFinalizer: String = "models.keelson.dev/model-protection"
    /// On a ModelDeployment: a request that it answers.
    package static let exampleAnnotation: String = "models.keelson.dev/example"
    /// On a ModelDeployment, with the checks that `model serve` wrote. Any others are the user's.
    package static let exampleChecksAnnotation: String = "models.keelson.dev/example-checks"

    package static let serverExtension: KindExtension = {
        var added: KindExtension = KindExtension()
        added.kinds = kinds
        added.hostAccess = nodeFileViolations
        added.isGeneratedPod = { Pod($0).labels[revisionLabel] != nil }
        added.needsPodPermission = podPermissionReason
        return added
    }()

    private static let remedy: String = "use pvc://, s3://, hf:// or https://"

    private static func isNodeFile(_ uri: String?) -> Bool {
        String(decoding: (uri ?? "").utf8.prefix(5), as: UTF8.self).lowercased() == "file:"
    }

    private static func nodeFileViolations(of spec: JSON?) -> [KindExtension.Violation] {
        let volumes: [String] = PodSpec(spec ?? .null).volumes.filter {
            isNodeFile(ModelVolume(of: $0.json)?.uri)
        }.map { GoText.quoted($0.name) }
        var readers: [String] = []
        if !volumes.isEmpty {
            readers = ["volume\(volumes.count == 1 ? "" : "s") \(volumes.joined(separator: ", "))"]
        }
        if isNodeFile(ModelsV1alpha1.ModelSpec(spec ?? .null).uri) { readers.append("spec.uri") }
        if isNodeFile(ModelsV1alpha1.ModelDeploymentSpec(spec ?? .null).model.uri) {
            readers.append("spec.model.uri")
        }
        guard !readers.isEmpty else { return [] }
        let subject: String = readers.joined(separator: " and ")
        return [("file:// models", "\(subject) must not read the node's files; \(remedy)")]
    }

    /// A `file://` model reads a node's files, as a hostPath volume does.
    private static func podPermissionReason(_ object: JSON, old: JSON?) -> String? {
        let source = ModelsV1alpha1.ModelDeploymentModel(sourceOf: Resource(object))
        let oldSource = ModelsV1alpha1.ModelDeploymentModel(sourceOf: Resource(old ?? .null))
        let pod: JSON = ModelsV1alpha1.ModelDeployment(object).spec.template.spec.json
        let before: JSON = ModelsV1alpha1.ModelDeployment(old ?? .null).spec.template.spec.json
        for member in (pod.objectValue?.members ?? []) + (before.objectValue?.members ?? [])
        where pod[member.name] != before[member.name]
            && !ModelPodTemplate.placementFields.contains(member.name)
        {
            return
                "spec.template.spec.\(member.name) needs permission to create pods in this namespace"
        }
        // The comparison is by bytes, as the file system's is.
        let paths: [[ExactText]] = [source, oldSource].map { ([$0.uri] + $0.include).map(\.exact) }
        guard paths[0] != paths[1], isNodeFile(source.uri) else {
            return nil
        }
        return "a file:// URI reads the node's files, which needs permission to create pods in "
            + "this namespace; \(remedy)"
    }
}

extension BuiltInKinds {
    /// All that `keelson server` stores without a CustomResourceDefinition.
    package static let served: [KindDefinition] = all + ModelAPI.kinds

    /// The traits of an object's kind; the defaults for a custom resource.
    package static func traits(of object: JSON) -> KindTraits {
        let version: String? = object["apiVersion"].stringValue
        let kind: String? = object["kind"].stringValue
        return served.first { $0.kind == kind && $0.apiVersion == version }?.traits ?? KindTraits()
    }
}

extension KindDefinition {
    func warning(_ warnings: @escaping @Sendable (JSON, JSON?) -> [String]) -> KindDefinition {
        var kind: KindDefinition = self
        kind.strategy.warnings = warnings
        return kind
    }

    fileprivate var withModelTraits: KindDefinition {
        var kind: KindDefinition = with(.rest, .condition("Ready"))
        kind.traits.rolloutHistory = .status
        kind.traits.replicaCounts = KindTraits.ReplicaCounts(
            desired: ["spec.replicas", "status.replicas"], fallback: 0,
            ready: "status.readyReplicas")
        return kind
    }
}
