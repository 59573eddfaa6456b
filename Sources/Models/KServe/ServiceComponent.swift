internal import Kinds
internal import ModelKinds
internal import ModelPlanning
internal import Planning
internal import Primitives
internal import ResourceModel

/// The predictor or the transformer of an InferenceService, as the spec of a ModelDeployment.
struct ServiceComponent {
    static let mountPath: String = "/mnt/models"
    private static let serverName: String = "kserve-container"

    /// `predictor` or `transformer`.
    let role: String
    private(set) var spec = ModelsV1alpha1.ModelDeploymentSpec.with {
        $0.model = .init(.emptyObject)
    }
    private(set) var runtime: KServeV1beta1.ServingRuntime?
    /// What was asked for and has no effect here.
    private(set) var warnings: [String] = []

    private let service: Resource
    private let given: KServeV1beta1.Component
    private var pod = PodSpec(.emptyObject)
    private var labels: StringMap
    private var annotations: StringMap

    static func name(_ role: String, of service: Resource) -> String { "\(service.name)-\(role)" }

    init(_ role: String, of service: Resource, in observed: Observed) throws(InvalidService) {
        self.role = role
        self.service = service
        given = KServeV1beta1.InferenceService(service.json).spec[role] ?? .absent
        labels = ModelPodTemplate.merge(service.metadata.labels, given.labels)
        annotations = ModelPodTemplate.merge(service.metadata.annotations, given.annotations)
        for field in ModelPodTemplate.specFields { pod.json[field.name] = given.json[field.name] }
        var containers: [Container] = pod.containers
        var uri: String?
        if let model = role == "predictor" ? model : nil {
            let chosen: KServeV1beta1.ServingRuntime = try RuntimeSelection.runtime(
                for: model, in: service.namespace, observed)
            runtime = chosen
            uri = model.storageUri
            try merge(model, over: chosen)
            containers = pod.containers
        }
        guard !containers.isEmpty else {
            throw InvalidService(message: "the \(role) has no container")
        }
        if containers[0].name.isEmpty { containers[0].name = Self.serverName }
        if let unnamed = containers.first(where: \.image.isEmpty) {
            throw InvalidService(
                message: "container \(unnamed.name) has no image")
        }
        for index in containers.indices {
            for (place, variable) in containers[index].env.enumerated()
            where variable.name == "STORAGE_URI" {
                guard let value = variable[optional: \.value] else { continue }
                uri = uri ?? value
                containers[index].env[place].value = Self.mountPath
            }
        }
        if role == "transformer" { addTransformerArguments(to: &containers[0]) }
        // The first container gets the requests; a transformer in the predictor's pod comes first.
        for name in [Self.serverName, "transformer-container"] {
            guard let index = containers.firstIndex(where: { $0.name == name }) else { continue }
            containers.insert(containers.remove(at: index), at: 0)
        }
        pod.containers = containers
        if let uri { try addSource(uri) }
        addScaling()
        addTemplate()
    }

    /// `model`, or what the older spelling means.
    private var model: KServeV1beta1.Model? {
        var result: KServeV1beta1.Model = given.model ?? .absent
        for name in KServeDefinitions.frameworks {
            guard let framework = given.json[name] else { continue }
            result = KServeV1beta1.Model(framework)
            result.modelFormat = .init(name: name)
            if name == "onnx" || name == "huggingface" {
                result.protocolVersion = result.protocolVersion ?? "v2"
            }
        }
        if result.modelFormat.name == "triton" || result.modelFormat.name == "vLLM" {
            result.protocolVersion = result.protocolVersion ?? "v2"
        }
        return result.isAbsent ? nil : result
    }

    private mutating func merge(
        _ model: KServeV1beta1.Model, over runtime: KServeV1beta1.ServingRuntime
    ) throws(InvalidService) {
        let source: KServeV1beta1.ServingRuntimeSpec = runtime.spec
        var base = PodSpec(.emptyObject)
        for field in ModelPodTemplate.specFields { base.json[field.name] = source.json[field.name] }
        guard let server = base.containers.first(where: { $0.name == Self.serverName }) else {
            throw InvalidService(
                message: "runtime \(GoText.quoted(runtime.name)) has no container kserve-container")
        }
        var own = Container(.emptyObject)
        for field in ObjectSchema.container.fields { own.json[field.name] = model.json[field.name] }
        own.name = Self.serverName
        let args: [String] = server.args + own.args
        own[optional: \.args] = args.isEmpty ? nil : args
        if own[optional: \.image] == nil, let version = model.runtimeVersion,
            let image = server[optional: \.image]?.prefix(while: { $0 != "@" })
        {
            let tag: Int = BytePath(image).name.drop { $0 != ":" }.count
            own.image = image.dropLast(tag) + ":" + version
        }
        annotations["modelFormat"] = annotations["modelFormat"] ?? model.modelFormat.name
        addServerDefaults(to: &own, model, runtime)
        // The predictor's ports say which of the runtime's protocols it serves.
        if own[optional: \.ports] != nil {
            for (index, container) in base.containers.enumerated()
            where container.name == Self.serverName {
                base.containers[index][optional: \.ports] = nil
            }
        }
        pod = ModelPodTemplate.merge(
            ModelPodTemplate.merge(base, PodSpec.with { $0.containers = [own] }), pod)
        var room: Int = ModelPodTemplate.expandedBytesMax
        let containers: [Container] = pod.containers.map { Container(filled($0.json, &room)) }
        guard room >= 0 else { throw InvalidService(message: ModelPodTemplate.tooLarge) }
        pod.containers = containers
        labels = ModelPodTemplate.merge(source.labels, labels)
        annotations = ModelPodTemplate.merge(source.annotations, annotations)
    }

    /// What KServe's controller tells three kinds of server.
    private mutating func addServerDefaults(
        to container: inout Container, _ model: KServeV1beta1.Model,
        _ runtime: KServeV1beta1.ServingRuntime
    ) {
        let hasModel: Bool = model.storageUri != nil
        var variables: [(name: String, value: String)] = []
        switch runtime.annotation("serving.kserve.io/server-type")
            ?? String(runtime.name.trimmingPrefix("kserve-"))
        {
        case "mlserver":
            let classes: StringMap = [
                "xgboost": "mlserver_xgboost.XGBoostModel",
                "mlflow": "mlserver_mlflow.MLflowRuntime",
                "lightgbm": "mlserver_lightgbm.LightGBMModel",
            ]
            labels["modelClass"] =
                classes[model.modelFormat.name]
                ?? "mlserver_sklearn.SKLearnModel"
            variables = [("MLSERVER_LOAD_MODELS_AT_STARTUP", "false")]
            if hasModel {
                variables = [
                    ("MLSERVER_MODEL_NAME", service.name),
                    ("MLSERVER_MODEL_URI", Self.mountPath),
                ]
            }
        case "torchserve":
            let version: String = model.protocolVersion ?? "v1"
            labels["serviceEnvelope"] =
                version == "v2" || version == "grpc-v2" ? "kservev2" : "kserve"
            variables = [("PROTOCOL_VERSION", version)]
        case "tritonserver" where !hasModel:
            container.args.append("--model-control-mode=explicit")
        default: break
        }
        guard !variables.isEmpty else { return }
        let defaults = Container.with {
            $0.env = variables.map { CoreV1.EnvVar($0.name, $0.value) }
        }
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
            "Labels": labels.json, "Annotations": annotations.json,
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

    private func addTransformerArguments(to container: inout Container) {
        let predictor: String = GatewayContract.serviceName(of: Self.name("predictor", of: service))
        var args: [String] = container.args
        for (flag, value) in [
            ("--model_name", service.name),
            ("--predictor_host", "\(predictor).\(service.namespace)"),
            ("--http_port", "8080"),
        ] where !args.contains(where: { $0.prefix { $0 != "=" } == flag[...] }) {
            args += [flag, value]
        }
        container.args = args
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
            var mount = CoreV1.VolumeMount("kserve-pvc-source", at: Self.mountPath, readOnly: true)
            let path: String = place.components.dropFirst().joined(separator: "/")
            if !path.isEmpty { mount.subPath = path }
            let mounting = Container.with { $0.volumeMounts = [mount] }
            pod.containers = pod.containers.map { ModelPodTemplate.merge($0, mounting) }
            let volume = CoreV1.Volume.with {
                $0.name = mount.name
                $0.persistentVolumeClaim = .with { $0.claimName = place.head }
            }
            pod = ModelPodTemplate.merge(pod, PodSpec.with { $0.volumes = [volume] })
            return
        }
        spec.model.uri = uri
        spec.model.mountPath = Self.mountPath
        guard scheme != "pvc", scheme != "data" else { return }
        spec.model.credentials = "ServiceAccount"
        spec.model[optional: \.secretName] = annotations["serving.kserve.io/storageSecretName"]
        if ["gs", "http", "https", "s3"].contains(scheme),
            [".tar", ".tar.gz", ".tgz", ".zip"].contains(where: name.hasSuffix)
        {
            spec.model.unpack = true
        }
    }

    private mutating func addScaling() {
        func annotated(_ name: String) -> Int? {
            annotations["autoscaling.knative.dev/" + name].flatMap { Int($0) }
        }
        let least: Int = given.minReplicas ?? annotated("min-scale") ?? 1
        if annotations["serving.kserve.io/stop"] == "true" {
            spec.replicas = 0
        } else {
            spec.minReplicas = least
            spec.maxReplicas = max(1, least, given.maxReplicas ?? annotated("max-scale") ?? 0)
        }
        let metric: String? = given.scaleMetric ?? annotations["autoscaling.knative.dev/metric"]
        if metric ?? "concurrency" == "concurrency", given.autoScaling == nil {
            spec.scaleTarget = (given.scaleTarget ?? annotated("target")).flatMap {
                $0 > 0 ? $0 : nil
            }
        } else {
            warnings.append(
                "the \(role) scales by requests in flight, not by the metric that it names")
        }
        spec[optional: \.containerConcurrency] = given.containerConcurrency
        spec[optional: \.timeoutSeconds] = given.timeout.map(Seconds.init(integerLiteral:))
        spec.canaryTrafficPercent = given.canaryTrafficPercent
        spec.logger = given.logger
        // As in KServe, a revision with all the traffic is rolled out at once. The fallback remains.
        spec.rollout.verifySeconds = 0
        if given.deploymentStrategy.type == "Recreate" {
            spec.rollout.strategy = "Recreate"
        }
        if given.deploymentStrategy.rollingUpdate != nil {
            warnings.append(
                "the \(role)'s rollingUpdate has no effect: a revision starts beside the old")
        }
    }

    private mutating func addTemplate() {
        labels["serving.kserve.io/inferenceservice"] = service.name
        labels["component"] = role
        // Those of tools and of scaling must not make a new revision.
        for (key, _) in annotations.entries
        where ["kubectl.kubernetes.io/last-", "autoscaling.knative.dev/", "serving.kserve.io/stop"]
            .contains(where: key.hasPrefix)
        {
            annotations[key] = nil
        }
        spec.template.metadata.labels = labels
        spec.template.metadata.annotations = annotations
        spec.template.spec.json = pod.json
    }
}
