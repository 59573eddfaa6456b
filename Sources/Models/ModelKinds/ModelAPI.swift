package import Kinds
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
        added.isGeneratedPod = { $0["metadata"]["labels"][revisionLabel] != nil }
        added.needsPodPermission = podPermissionReason
        return added
    }()

    private static let remedy: String = "use pvc://, s3://, hf:// or https://"

    private static func isNodeFile(_ uri: String?) -> Bool {
        String(decoding: (uri ?? "").utf8.prefix(5), as: UTF8.self).lowercased() == "file:"
    }

    private static func nodeFileViolations(of spec: JSON?) -> [KindExtension.Violation] {
        let volumes: [String] = (spec["volumes"].arrayValue ?? [])
            .filter { isNodeFile(ModelVolume(of: $0)?.uri) }
            .map { GoText.quoted($0["name"].stringValue ?? "") }
        var readers: [String] = []
        if !volumes.isEmpty {
            readers = ["volume\(volumes.count == 1 ? "" : "s") \(volumes.joined(separator: ", "))"]
        }
        if isNodeFile(spec["uri"].stringValue) { readers.append("spec.uri") }
        if isNodeFile(spec["model"]["uri"].stringValue) { readers.append("spec.model.uri") }
        guard !readers.isEmpty else { return [] }
        let subject: String = readers.joined(separator: " and ")
        return [("file:// models", "\(subject) must not read the node's files; \(remedy)")]
    }

    /// A `file://` model reads a node's files, as a hostPath volume does.
    private static func podPermissionReason(_ object: JSON, old: JSON?) -> String? {
        func source(_ object: JSON?) -> [JSON?] {
            let spec: JSON? = object["spec"]["model"] ?? object["spec"]
            return [spec["uri"], spec["include"]]
        }
        let (pod, before): (JSON?, JSON?) = (
            object["spec"]["template"]["spec"], old["spec"]["template"]["spec"]
        )
        for member in (pod.objectValue?.members ?? []) + (before.objectValue?.members ?? [])
        where pod[member.name] != before[member.name]
            && !ModelPodTemplate.placementFields.contains(member.name)
        {
            return
                "spec.template.spec.\(member.name) needs permission to create pods in this namespace"
        }
        guard source(object) != source(old), isNodeFile(source(object)[0].stringValue) else {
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
    fileprivate var withModelTraits: KindDefinition {
        var kind: KindDefinition = with(.rest, .condition("Ready"))
        kind.traits.rolloutHistory = .status
        kind.traits.replicaCounts = KindTraits.ReplicaCounts(
            desired: ["spec.replicas", "status.replicas"], fallback: 0,
            ready: "status.readyReplicas")
        return kind
    }
}
