internal import Kinds
internal import ModelKinds
internal import ModelPlanning
internal import Planning
internal import Primitives
internal import ResourceModel

/// The predictor or the transformer of an InferenceService, as the spec of a ModelDeployment.
struct ServiceComponent {
    static let mountPath: String = "/mnt/models"
    private static let serverName: JSON = "kserve-container"

    /// `predictor` or `transformer`.
    let role: String
    private(set) var spec: JSON = ["model": .emptyObject]
    private(set) var runtime: Resource?
    /// What was asked for and has no effect here.
    private(set) var warnings: [String] = []

    private let service: Resource
    private let given: JSON?
    private var pod: JSON = .emptyObject
    private var labels: JSON
    private var annotations: JSON

    static func name(_ role: String, of service: Resource) -> String { "\(service.name)-\(role)" }

    init(_ role: String, of service: Resource, in observed: Observed) throws(InvalidService) {
        (self.role, self.service, given) = (role, service, service.json["spec"][role])
        labels = ModelPodTemplate.merge(service.labels, given["labels"])
        annotations = ModelPodTemplate.merge(service.metadata["annotations"], given["annotations"])
        for field in ModelPodTemplate.specFields { pod[field.name] = given[field.name] }
        var containers: [JSON] = pod["containers"].arrayValue ?? []
        var uri: String?
        if let model = role == "predictor" ? model : nil {
            let chosen: Resource = try RuntimeSelection.runtime(
                for: model, in: service.namespace, observed)
            (runtime, uri) = (chosen, model["storageUri"].stringValue)
            try merge(model, over: chosen)
            containers = pod["containers"].arrayValue ?? []
        }
        guard !containers.isEmpty else {
            throw InvalidService(message: "the \(role) has no container")
        }
        if containers[0]["name"].stringValue ?? "" == "" { containers[0]["name"] = Self.serverName }
        if let unnamed = containers.first(where: { $0["image"].stringValue ?? "" == "" }) {
            throw InvalidService(
                message: "container \(unnamed["name"].stringValue ?? "") has no image")
        }
        for index in containers.indices {
            containers[index]["env"]?.withItems { variables in
                for place in variables.indices where variables[place]["name"] == "STORAGE_URI" {
                    guard let value = variables[place]["value"].stringValue else { continue }
                    uri = uri ?? value
                    variables[place]["value"] = .string(Self.mountPath)
                }
            }
        }
        if role == "transformer" { addTransformerArguments(to: &containers[0]) }
        // The first container gets the requests; a transformer in the predictor's pod comes first.
        for name in [Self.serverName, "transformer-container"] {
            guard let index = containers.firstIndex(where: { $0["name"] == name }) else { continue }
            containers.insert(containers.remove(at: index), at: 0)
        }
        pod["containers"] = .array(containers)
        if let uri { try addSource(uri) }
        addScaling()
        addTemplate()
    }

    /// `model`, or what the older spelling means.
    private var model: JSON? {
        var result: JSON? = given["model"]
        for name in KServeDefinitions.frameworks where given[name] != nil {
            result = given[name]
            result["modelFormat"] = ["name": .string(name)]
            if name == "onnx" || name == "huggingface" {
                result["protocolVersion"] = result["protocolVersion"] ?? "v2"
            }
        }
        if result["modelFormat"]["name"] == "triton" || result["modelFormat"]["name"] == "vLLM" {
            result["protocolVersion"] = result["protocolVersion"] ?? "v2"
        }
        return result
    }

    private mutating func merge(_ model: JSON, over runtime: Resource) throws(InvalidService) {
        let source: JSON? = runtime.json["spec"]
        var base: JSON = .emptyObject
        for field in ModelPodTemplate.specFields { base[field.name] = source[field.name] }
        guard
            let server = (base["containers"].arrayValue ?? []).first(where: {
                $0["name"] == Self.serverName
            })
        else {
            throw InvalidService(
                message: "runtime \(GoText.quoted(runtime.name)) has no container kserve-container")
        }
        var own: JSON = .emptyObject
        for field in ObjectSchema.container.fields { own[field.name] = model[field.name] }
        own["name"] = Self.serverName
        let args: [JSON] = (server["args"].arrayValue ?? []) + (own["args"].arrayValue ?? [])
        own["args"] = args.isEmpty ? nil : .array(args)
        if own["image"] == nil, let version = model["runtimeVersion"].stringValue,
            let image = server["image"].stringValue?.prefix(while: { $0 != "@" })
        {
            let tag: Int = BytePath(image).name.drop { $0 != ":" }.count
            own["image"] = .string(image.dropLast(tag) + ":" + version)
        }
        annotations["modelFormat"] = annotations["modelFormat"] ?? model["modelFormat"]["name"]
        addServerDefaults(to: &own, model, runtime)
        // The predictor's ports say which of the runtime's protocols it serves.
        if own["ports"] != nil {
            base["containers"]?.withItems { all in
                for index in all.indices where all[index]["name"] == Self.serverName {
                    all[index]["ports"] = nil
                }
            }
        }
        pod = ModelPodTemplate.merge(ModelPodTemplate.merge(base, ["containers": [own]]), pod)
        var room: Int = ModelPodTemplate.expandedBytesMax
        let containers: JSON? = pod["containers"].map { filled($0, &room) }
        guard room >= 0 else { throw InvalidService(message: ModelPodTemplate.tooLarge) }
        pod["containers"] = containers
        labels = ModelPodTemplate.merge(source["labels"], labels)
        annotations = ModelPodTemplate.merge(source["annotations"], annotations)
    }

    /// What KServe's controller tells three kinds of server.
    private mutating func addServerDefaults(
        to container: inout JSON, _ model: JSON, _ runtime: Resource
    ) {
        let hasModel: Bool = model["storageUri"] != nil
        var variables: [(name: String, value: JSON)] = []
        switch runtime.annotation("serving.kserve.io/server-type")
            ?? String(runtime.name.trimmingPrefix("kserve-"))
        {
        case "mlserver":
            let classes: JSON = [
                "xgboost": "mlserver_xgboost.XGBoostModel",
                "mlflow": "mlserver_mlflow.MLflowRuntime",
                "lightgbm": "mlserver_lightgbm.LightGBMModel",
            ]
            labels["modelClass"] =
                classes[model["modelFormat"]["name"].stringValue ?? ""]
                ?? "mlserver_sklearn.SKLearnModel"
            variables = [("MLSERVER_LOAD_MODELS_AT_STARTUP", "false")]
            if hasModel {
                variables = [
                    ("MLSERVER_MODEL_NAME", .string(service.name)),
                    ("MLSERVER_MODEL_URI", .string(Self.mountPath)),
                ]
            }
        case "torchserve":
            let version: JSON = model["protocolVersion"] ?? "v1"
            labels["serviceEnvelope"] =
                version == "v2" || version == "grpc-v2" ? "kservev2" : "kserve"
            variables = [("PROTOCOL_VERSION", version)]
        case "tritonserver" where !hasModel:
            container["args"] = .array(
                (container["args"].arrayValue ?? []) + ["--model-control-mode=explicit"])
        default: break
        }
        guard !variables.isEmpty else { return }
        let defaults: JSON = [
            "env": .array(variables.map { ["name": .string($0.name), "value": $0.value] })
        ]
        container = ModelPodTemplate.merge(defaults, container)
    }

    /// Fills in `{{.Name}}`, `{{.Namespace}}`, `{{.Labels.KEY}}` and `{{.Annotations.KEY}}`.
    /// It stops once the values have used up `room`, in bytes.
    private func filled(_ value: JSON, _ room: inout Int) -> JSON {
        if let items = value.arrayValue { return .array(items.map { filled($0, &room) }) }
        guard var rest = value.stringValue?[...] else {
            var result: JSON = value
            for member in value.objectValue?.members ?? [] {
                result[member.name] = filled(member.value, &room)
            }
            return result
        }
        let words: JSON = [
            "Name": .string(service.name), "Namespace": .string(service.namespace),
            "Labels": labels,
            "Annotations": annotations,
        ]
        var text: String = ""
        while room >= 0, let open = rest.firstRange(of: "{{"),
            let close = rest[open.upperBound...].firstRange(of: "}}")
        {
            let word: String = rest[open.upperBound..<close.lowerBound].filter { $0 != " " }
            let found: String? =
                word.first == "." ? words.value(at: String(word.dropFirst())).stringValue : nil
            room -= found?.utf8.count ?? 0
            text += found.map { rest[..<open.lowerBound] + $0 } ?? rest[..<close.upperBound]
            rest = rest[close.upperBound...]
        }
        return .string(text + rest)
    }

    private func addTransformerArguments(to container: inout JSON) {
        let predictor: String = GatewayContract.serviceName(of: Self.name("predictor", of: service))
        var args: [JSON] = container["args"].arrayValue ?? []
        for (flag, value) in [
            ("--model_name", service.name),
            ("--predictor_host", "\(predictor).\(service.namespace)"),
            ("--http_port", "8080"),
        ] where !args.contains(where: { $0.stringValue?.prefix { $0 != "=" } == flag[...] }) {
            args += [.string(flag), .string(value)]
        }
        container["args"] = .array(args)
    }

    private mutating func addSource(_ given: String) throws(InvalidService) {
        let scheme: Substring = given.prefix { $0 != ":" }
        let uri: String = scheme.hasPrefix("oci+") ? "oci" + given.dropFirst(scheme.count) : given
        // The controller may read a node's files; the service's author may not.
        guard ModelVolume.isFetched(uri), scheme != "file" else {
            throw InvalidService(
                message:
                    "storage URI \(GoText.quoted(ModelVolume.redacted(uri))) has an unsupported scheme"
            )
        }
        let name: String = BytePath(uri.prefix { $0 != "?" }).name.lowercased()
        let hasSuffix: Bool =
            name.contains(".") && name.split(separator: ".").last?.first?.isLetter == true
        // As in KServe a claim's directory is mounted. A file is copied, to keep its name.
        if scheme == "pvc", !hasSuffix {
            let place: BytePath = BytePath(uri.dropFirst(6))
            var mount: JSON = [
                "name": "kserve-pvc-source", "mountPath": .string(Self.mountPath), "readOnly": true,
            ]
            let path: String = place.components.dropFirst().joined(separator: "/")
            mount["subPath"] = path.isEmpty ? nil : .string(path)
            pod["containers"]?.withItems { all in
                all = all.map { ModelPodTemplate.merge($0, ["volumeMounts": [mount]]) }
            }
            let claim: JSON = ["claimName": .string(place.head)]
            pod = ModelPodTemplate.merge(
                pod, ["volumes": [["name": "kserve-pvc-source", "persistentVolumeClaim": claim]]])
            return
        }
        spec["model"] = ["uri": .string(uri), "mountPath": .string(Self.mountPath)]
        guard scheme != "pvc", scheme != "data" else { return }
        spec["model"]["credentials"] = "ServiceAccount"
        spec["model"]["secretName"] = annotations["serving.kserve.io/storageSecretName"]
        if ["gs", "http", "https", "s3"].contains(scheme),
            [".tar", ".tar.gz", ".tgz", ".zip"].contains(where: name.hasSuffix)
        {
            spec["model"]["unpack"] = true
        }
    }

    private mutating func addScaling() {
        func number(_ field: String, _ annotation: String = "") -> Int64? {
            given[field].integerValue
                ?? annotations["autoscaling.knative.dev/" + annotation].stringValue.flatMap {
                    Int64($0)
                }
        }
        let least: Int64 = number("minReplicas", "min-scale") ?? 1
        if annotations["serving.kserve.io/stop"] == "true" {
            spec["replicas"] = 0
        } else {
            spec["minReplicas"] = .integer(least)
            spec["maxReplicas"] = .integer(max(1, least, number("maxReplicas", "max-scale") ?? 0))
        }
        let metric: JSON? = given["scaleMetric"] ?? annotations["autoscaling.knative.dev/metric"]
        if metric ?? "concurrency" == "concurrency", given["autoScaling"] == nil {
            spec["scaleTarget"] = number("scaleTarget", "target").flatMap {
                $0 > 0 ? .integer($0) : nil
            }
        } else {
            warnings.append(
                "the \(role) scales by requests in flight, not by the metric that it names")
        }
        spec["containerConcurrency"] = given["containerConcurrency"]
        spec["timeoutSeconds"] = given["timeout"]
        spec["canaryTrafficPercent"] = given["canaryTrafficPercent"]
        spec["logger"] = given["logger"]
        // As in KServe, a revision with all the traffic is rolled out at once. The fallback remains.
        spec["rollout"] = ["verifySeconds": 0]
        if given["deploymentStrategy"]["type"] == "Recreate" {
            spec["rollout"]["strategy"] = "Recreate"
        }
        if given["deploymentStrategy"]["rollingUpdate"] != nil {
            warnings.append(
                "the \(role)'s rollingUpdate has no effect: a revision starts beside the old")
        }
    }

    private mutating func addTemplate() {
        labels["serving.kserve.io/inferenceservice"] = .string(service.name)
        labels["component"] = .string(role)
        // Those of tools and of scaling must not make a new revision.
        for member in annotations.objectValue?.members ?? []
        where ["kubectl.kubernetes.io/last-", "autoscaling.knative.dev/", "serving.kserve.io/stop"]
            .contains(where: member.name.hasPrefix)
        {
            annotations[member.name] = nil
        }
        spec["template"] = [
            "metadata": ["labels": labels, "annotations": annotations], "spec": pod,
        ]
    }
}
