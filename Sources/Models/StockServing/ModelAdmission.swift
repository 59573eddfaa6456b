internal import Admission
internal import Kinds
internal import ModelKinds
internal import ModelPlanning
internal import Planning
internal import Primitives
package import ResourceModel

/// Gives the kinds of models the defaults and the validation that Keelson's API server gives them, and
/// refuses what a stock Kubernetes cannot do.
package struct ModelAdmission: Sendable {
    private let kinds: [(definition: KindDefinition, rules: KindRules)] = ModelAPI.kinds.map {
        ($0, KindRules($0.groupVersionKind, $0.schema, .builtIn, table: BuiltInKinds.schemaTable))
    }

    package init() {}

    /// The response to the request of an AdmissionReview. The mutating webhook validates too, so that a
    /// user reads Keelson's words before those of the CRD's schema.
    package func respond(to request: JSON?, mutates: Bool) -> JSON {
        let given: JSON = request["object"] ?? .emptyObject
        let old: JSON? = request["oldObject"].flatMap { $0.isNull ? nil : $0 }
        guard let (kind, rules) = kinds.first(where: { $0.0.kind == given["kind"].stringValue })
        else { return Self.refusal(.badRequest("this is no kind of models.keelson.dev")) }
        var object: JSON = given
        (object["status"], object["metadata"]) = (nil, ["name": given["metadata"]["name"] ?? ""])
        do throws(APIFailure) {
            object = try rules.decode(object, .ignore).object
        } catch {
            return Self.refusal(error)
        }
        rules.setDefaults(&object)
        kind.strategy.setDefaults(&object)
        var errors: [FieldError] = rules.validate(object) + kind.strategy.validate(object, old)
        if errors.isEmpty { errors = Self.unsupported(in: object) }
        guard errors.isEmpty else {
            return Self.refusal(
                .invalid(kind.groupVersionKind.groupKind, Resource(given).name, errors))
        }
        guard mutates else {
            let warnings: [String] = kind.strategy.warnings(object, old) + Self.warnings(of: object)
            return ["allowed": true, "warnings": .array(warnings.map(JSON.string))]
        }
        let patch: JSON = [["op": "add", "path": "/spec", "value": object["spec"] ?? .emptyObject]]
        return [
            "allowed": true, "patchType": "JSONPatch",
            "patch": .string(Base64.encode(patch.encoded)),
        ]
    }

    /// A spec chooses images, accounts and Secrets, so its author must be able to create such a pod.
    /// - Returns: nil for an object of no namespace.
    package static func accessReview(of request: JSON?) -> JSON? {
        guard let namespace = request["namespace"], namespace != "" else { return nil }
        let user: JSON? = request["userInfo"]
        var spec: JSON = [
            "resourceAttributes": ["namespace": namespace, "verb": "create", "resource": "pods"]
        ]
        spec["user"] = user["username"]
        for field in ["groups", "uid", "extra"] { spec[field] = user[field] }
        return [
            "apiVersion": "authorization.k8s.io/v1", "kind": "SubjectAccessReview", "spec": spec,
        ]
    }

    package static func refusal(_ failure: APIFailure) -> JSON {
        ["allowed": false, "status": failure.status]
    }

    private static func unsupported(in object: JSON) -> [FieldError] {
        let spec: JSON? = object["spec"]
        let (path, source): (String, JSON?) =
            spec["model"] == nil ? ("spec", spec) : ("spec.model", spec["model"])
        let uri: String = source["uri"].stringValue ?? ""
        var errors: [FieldError] = []
        func refuse(_ path: String, _ remedy: String) {
            errors.append(.forbidden(path, "needs Keelson's own nodes; on this cluster, " + remedy))
        }
        if uri.hasPrefix("file:") { refuse(path + ".uri", "use pvc://, s3://, hf:// or https://") }
        if spec["model"] != nil, RegistryURI.hasScheme(uri) {
            refuse(path + ".uri", "make a Model of one version of the registry, and give its name")
        }
        if source["credentials"] != nil { refuse(path + ".credentials", "give secretName") }
        if spec["prefetch"] != nil {
            refuse("spec.prefetch", "give the pods a claim as the volume model-cache")
        }
        if spec["pythonPackages"][0] != nil {
            refuse("spec.pythonPackages", "put them in an image")
        }
        let pod: JSON? = spec["template"]["spec"]
        let place: String = pod == nil ? "spec" : "spec.template.spec"
        for (index, container) in ((pod ?? spec)["containers"].arrayValue ?? []).enumerated() {
            // A template's container may have its image from the runtime.
            let image: String? = container["image"].stringValue ?? (pod == nil ? "" : nil)
            if image == "" || image == "host" {
                refuse("\(place).containers[\(index)].image", "name a container image")
            }
        }
        for (index, volume) in ((pod ?? spec)["volumes"].arrayValue ?? []).enumerated()
        where ModelVolume(of: volume) != nil {
            refuse("\(place).volumes[\(index)].csi", "a pod has one model")
        }
        return errors
    }

    private static func warnings(of object: JSON) -> [String] {
        guard SourcePin(of: Resource(object)) != nil else { return [] }
        return [
            "each replica downloads what this branch or tag is when it starts; "
                + "name a commit or a digest, or give sha256"
        ]
    }
}
