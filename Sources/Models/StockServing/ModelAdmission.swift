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
        else {
            return Self.refusal(.badRequest("this kind is not in the API group models.keelson.dev"))
        }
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
        guard let namespace = request["namespace"].stringValue, namespace != "" else { return nil }
        let user = AuthenticationV1.UserInfo(request["userInfo"] ?? .null)
        return AuthorizationV1.SubjectAccessReview.with {
            $0.spec.resourceAttributes = .with {
                $0.namespace = namespace
                $0.verb = "create"
                $0.resource = "pods"
            }
            $0.spec[optional: \.user] = user[optional: \.username]
            $0.spec[optional: \.groups] = user[optional: \.groups]
            $0.spec[optional: \.uid] = user[optional: \.uid]
            $0.spec.extra = user.extra
        }.json
    }

    package static func refusal(_ failure: APIFailure) -> JSON {
        ["allowed": false, "status": failure.status]
    }

    private static func unsupported(in object: JSON) -> [FieldError] {
        let spec: ModelsV1alpha1.ModelDeploymentSpec = ModelsV1alpha1.ModelDeployment(object).spec
        let source = ModelsV1alpha1.ModelDeploymentModel(sourceOf: Resource(object))
        let path: String = spec.model.isAbsent ? "spec" : "spec.model"
        let uri: String = source.uri
        var errors: [FieldError] = []
        func refuse(_ path: String, _ remedy: String) {
            errors.append(.forbidden(path, "needs Keelson's own nodes; on this cluster, " + remedy))
        }
        if uri.hasPrefix("file:") { refuse(path + ".uri", "use pvc://, s3://, hf:// or https://") }
        if !spec.model.isAbsent, RegistryURI.hasScheme(uri) {
            refuse(path + ".uri", "make a Model of one version of the registry, and give its name")
        }
        if source[optional: \.credentials] != nil {
            refuse(path + ".credentials", "give secretName")
        }
        if !ModelsV1alpha1.Model(object).spec.prefetch.isAbsent {
            refuse("spec.prefetch", "give the pods a claim as the volume model-cache")
        }
        if !ModelsV1alpha1.ServingRuntime(object).spec.pythonPackages.isEmpty {
            refuse("spec.pythonPackages", "put them in an image")
        }
        let hasTemplate: Bool = !spec.template.spec.isAbsent
        let pod = PodSpec(hasTemplate ? spec.template.spec.json : spec.json)
        let place: String = hasTemplate ? "spec.template.spec" : "spec"
        for (index, container) in pod.containers.enumerated() {
            // A template's container may have its image from the runtime.
            let image: String? = hasTemplate ? container[optional: \.image] : container.image
            if image == "" || image == "host" {
                refuse("\(place).containers[\(index)].image", "name a container image")
            }
        }
        for (index, volume) in pod.volumes.enumerated() where ModelVolume(of: volume.json) != nil {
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
