internal import Kinds
internal import ModelKinds
internal import Objects
package import ResourceModel

/// The CustomResourceDefinitions and roles with which Keelson serves `serving.kserve.io`.
package enum KServeDefinitions {
    private typealias Column = ApiextensionsV1.CustomResourceColumnDefinition

    package static let group: String = "serving.kserve.io"
    static let service: GroupVersionKind = GroupVersionKind(
        group: group, version: "v1beta1", kind: "InferenceService")
    static let runtime: GroupVersionKind = GroupVersionKind(
        group: group, version: "v1alpha1", kind: "ServingRuntime")
    static let clusterRuntime: GroupVersionKind = GroupVersionKind(
        group: group, version: "v1alpha1", kind: "ClusterServingRuntime")
    package static let resources: [GroupVersionKind: String] = [
        service: "inferenceservices", runtime: "servingruntimes",
        clusterRuntime: "clusterservingruntimes",
    ]
    /// The definition that turns the controller on.
    package static let mainName: String = "inferenceservices." + group

    /// The older spelling of `model`, whose key is the format.
    static let frameworks: [String] = [
        "sklearn", "xgboost", "tensorflow", "pytorch", "triton", "onnx", "huggingface", "pmml",
        "lightgbm", "paddle",
    ]

    private static let mark: String = "Served by Keelson, as ModelDeployments."

    /// The mark is in the schema, which KServe's own installation replaces. A label would stay.
    package static func isOurs(_ definition: JSON) -> Bool {
        ApiextensionsV1.CustomResourceDefinition(definition).spec.versions.first?.schema
            .openAPIV3Schema.description == mark
    }

    /// The main one is last, so that the controller finds the others.
    package static var definitions: [JSON] {
        let formats: Column = column("ModelType", ".spec.supportedModelFormats[*].name")
        let traffic: String = ".status.components.predictor.traffic"
        return [
            definition("ServingRuntime", "v1alpha1", runtimeSpec, columns: [formats]),
            definition("ClusterServingRuntime", "v1alpha1", runtimeSpec, columns: [formats]),
            definition(
                "InferenceGraph", "v1alpha1",
                refused("inference graphs are not supported: call the services from a transformer")),
            definition(
                "TrainedModel", "v1alpha1",
                refused("multi-model serving is not supported: use an InferenceService for each")),
            definition(
                "InferenceService", "v1beta1", serviceSpec,
                columns: [
                    column("URL", ".status.url"),
                    column("Ready", ".status.conditions[?(@.type=='Ready')].status"),
                    column("Prev", traffic + "[?(@.tag=='prev')].percent", type: "integer"),
                    column(
                        "Latest", traffic + "[?(@.latestRevision==true)].percent", type: "integer"),
                    column(
                        "LatestReadyRevision", ".status.components.predictor.latestReadyRevision"),
                ]),
        ]
    }

    /// They give `view` and `edit` what these have for the native kinds.
    package static var roles: [JSON] {
        let verbs: [(role: String, verbs: [String])] = [
            ("view", ["get", "list", "watch"]),
            ("edit", ["create", "update", "patch", "delete", "deletecollection"]),
        ]
        return verbs.map { role, verbs in
            let rule = RbacV1.PolicyRule.with {
                $0.apiGroups = [group]
                $0.verbs = verbs
                $0.resources = [
                    "inferenceservices", "servingruntimes", "inferencegraphs", "trainedmodels",
                ]
            }
            return RbacV1.ClusterRole.named("keelson:kserve-" + role) {
                $0.metadata.labels["rbac.authorization.k8s.io/aggregate-to-" + role] = "true"
                $0.rules = [rule]
            }
        }
    }

    private static func definition(
        _ kind: String, _ version: String, _ spec: JSON, columns: [Column] = []
    ) -> JSON {
        let plural: String = kind.lowercased() + "s"
        var names = ApiextensionsV1.CustomResourceDefinitionNames.with {
            $0.kind = kind
            $0.plural = plural
        }
        if kind == service.kind { names.shortNames = ["isvc"] }
        var root = ApiextensionsV1.JSONSchemaProps(
            object(["spec": spec, "status": open], required: ["spec"]))
        root.description = mark
        let age: Column = column("Age", ".metadata.creationTimestamp", type: "date")
        let served = ApiextensionsV1.CustomResourceDefinitionVersion.with {
            $0.name = version
            $0.served = true
            $0.storage = true
            $0.schema.openAPIV3Schema = root
            $0.subresources.status = .init(.emptyObject)
            $0.additionalPrinterColumns = columns + [age]
        }
        return ApiextensionsV1.CustomResourceDefinition.with {
            $0.metadata.name = plural + "." + group
            $0.spec.group = group
            $0.spec.names = names
            $0.spec.versions = [served]
            $0.spec.scope = kind == clusterRuntime.kind ? "Cluster" : "Namespaced"
        }.json
    }

    private static var serviceSpec: JSON {
        var server: JSON = properties(ObjectSchema.container.fields)
        var uri: JSON = ["type": "string", "maxLength": 4_096]
        uri["x-kubernetes-validations"] = [
            rule(
                "self.matches('^((gs|s3|https?|hf|pvc|oci([+][a-z]+)?)://|(models|runs):/|data:)')",
                "the scheme must be gs, s3, http, https, hf, pvc, oci, models, runs or data")
        ]
        (server["storageUri"], server["runtimeVersion"]) = (uri, text)
        server["protocolVersion"] = choice(["v1", "v2", "grpc-v1", "grpc-v2"])
        server["storage"] = refused("storage is not supported: use storageUri and a ServiceAccount")
        server["confidential"] = refused("confidential serving is not supported")
        var predictor: JSON = component
        for name in frameworks { predictor[name] = object(server) }
        server["runtime"] = text
        server["modelFormat"] = object(["name": text, "version": text], required: ["name"])
        predictor["model"] = object(server, required: ["modelFormat"])
        predictor["workerSpec"] = multiNode
        var checked: JSON = object(predictor)
        let count: String = (frameworks + ["model"]).map { "(has(self.\($0)) ? 1 : 0)" }
            .joined(separator: " + ")
        checked["x-kubernetes-validations"] = [
            rule(count + " <= 1", "only one of model, sklearn, xgboost and the like may be given"),
            rule(count + " > 0 || has(self.containers)", "a predictor needs a model or containers"),
        ]
        return object(
            [
                "predictor": checked, "transformer": object(component, required: ["containers"]),
                "explainer": refused("explainers are not supported: deploy one as its own service"),
                "canary": refused(
                    "named canaries are not supported: use canaryTrafficPercent", list(open)),
            ], required: ["predictor"])
    }

    /// What a predictor and a transformer share.
    private static var component: JSON {
        var fields: JSON = properties(ModelPodTemplate.specFields)
        for name in [
            "minReplicas", "maxReplicas", "scaleTarget", "containerConcurrency", "timeout",
        ] {
            fields[name] = ["type": "integer", "minimum": 0]
        }
        fields["canaryTrafficPercent"] = ["type": "integer", "minimum": 0, "maximum": 100]
        (fields["labels"], fields["annotations"]) = (texts, texts)
        (fields["scaleMetric"], fields["scaleMetricType"]) = (text, text)
        (fields["autoScaling"], fields["deploymentStrategy"]) = (open, open)
        fields["batcher"] = refused("the batcher is not supported: batch in the model server")
        fields["storageUris"] = refused(
            "storageUris is not supported: use one storageUri", list(open))
        fields["logger"] = object(
            [
                "url": text, "mode": choice(["all", "request", "response"]),
                "metadataHeaders": list(text),
                "storage": refused("logging to a bucket is not supported: use an HTTP sink"),
            ], required: ["url"])
        return fields
    }

    private static var runtimeSpec: JSON {
        let shared: [String] = [
            "containers", "volumes", "nodeSelector", "affinity", "tolerations", "imagePullSecrets",
            "hostIPC", "schedulerName", "resourceClaims",
        ]
        var fields: JSON = properties(
            ModelPodTemplate.specFields.filter { shared.contains($0.name) })
        (fields["labels"], fields["annotations"]) = (texts, texts)
        (fields["disabled"], fields["multiModel"]) = (flag, flag)
        fields["protocolVersions"] = list(text)
        fields["supportedModelFormats"] = list(
            object(
                [
                    "name": text, "version": text, "autoSelect": flag,
                    "priority": ["type": "integer"],
                ],
                required: ["name"]))
        fields["workerSpec"] = multiNode
        // ModelMesh's, for runtimes with multiModel. As in KServe, no service selects those.
        for name in ["grpcEndpoint", "grpcDataEndpoint", "httpDataEndpoint"] { fields[name] = text }
        (fields["storageHelper"], fields["builtInAdapter"]) = (open, open)
        fields["replicas"] = ["type": "integer"]
        return object(fields, required: ["containers"])
    }

    // MARK: OpenAPI

    private static let text: JSON = ["type": "string"]
    private static let flag: JSON = ["type": "boolean"]
    private static let texts: JSON = ["type": "object", "additionalProperties": text]
    private static let open: JSON = [
        "type": "object", "x-kubernetes-preserve-unknown-fields": true,
    ]
    private static let multiNode: JSON = refused("multi-node models are not supported")

    private static func list(_ items: JSON) -> JSON { ["type": "array", "items": items] }

    private static func choice(_ values: JSON) -> JSON { ["type": "string", "enum": values] }

    private static func object(_ properties: JSON, required: JSON? = nil) -> JSON {
        var schema: JSON = ["type": "object", "properties": properties]
        schema["required"] = required
        return schema
    }

    private static func rule(_ rule: String, _ message: String) -> JSON {
        ["rule": .string(rule), "message": .string(message)]
    }

    private static func refused(_ message: String, _ shape: JSON = open) -> JSON {
        var schema: JSON = shape
        schema["x-kubernetes-validations"] = [rule("false", message)]
        return schema
    }

    private static func column(_ name: String, _ path: String, type: String = "string") -> Column {
        ApiextensionsV1.CustomResourceColumnDefinition.with {
            $0.name = name
            $0.jsonPath = path
            $0.type = type
        }
    }

    private static func properties(_ fields: [Field]) -> JSON {
        var result: JSON = .emptyObject
        for field in fields { result[field.name] = structural(field.schema) }
        return result
    }

    /// Names and types alone. The ModelDeployment's validation does the rest.
    private static func structural(_ schema: Schema) -> JSON {
        switch schema {
        case .string, .time, .bytes: text
        case .integer: ["type": "integer"]
        case .number: ["type": "number"]
        case .boolean: flag
        case .integerOrString: ["x-kubernetes-int-or-string": true]
        case .object(let inner): object(properties(inner.fields))
        case .array(let inner): list(structural(inner.items))
        case .map(let inner): ["type": "object", "additionalProperties": structural(inner.values)]
        case .quantity, .any, .reference: ["x-kubernetes-preserve-unknown-fields": true]
        }
    }
}
