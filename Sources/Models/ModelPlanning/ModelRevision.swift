internal import ModelKinds
internal import Planning
import ResourceModel

/// One version of a model on one version of its runtime: what a Deployment of its own runs. Its
/// name says what it is, so that equal ones are made once.
struct ModelRevision {
    static let deploymentLabel = "models.keelson.dev/deployment"
    static let revisionLabel = ModelAPI.revisionLabel
    static let versionAnnotation = "models.keelson.dev/version"
    static let uriAnnotation = "models.keelson.dev/uri"
    static let sha256Annotation = "models.keelson.dev/sha256"
    /// The name of the Model, if there is one.
    static let modelAnnotation = "models.keelson.dev/model"
    /// On the Deployment, if `spec.resources` was merged with the runtime's.
    static let mergeAnnotation: String = "models.keelson.dev/resources"
    /// A hash of what the Model's spec states besides its files.
    static let definitionAnnotation: String = "models.keelson.dev/definition-hash"
    static let portName = "http"

    let owner: ModelDeployment
    /// The name of the revision and of its Deployment.
    private(set) var name: String
    /// The fields of the spec that make this revision, with the version that was resolved.
    let pinnedSpec: JSON
    /// Whether its source has not been pinned yet.
    let awaitsPin: Bool
    private(set) var template: JSON
    /// Nil without a runtime.
    let runtimeRecord: JSON?
    /// Absent if the deployment names its files itself.
    let model: ModelsV1alpha1.Model
    private let mergesResources: Bool

    /// - Parameter existing: the Deployments of the revisions that have one, by name.
    init(of deployment: ModelDeployment, _ resolution: ModelResolution, existing: [String: JSON]) {
        owner = deployment
        model = resolution.model
        runtimeRecord = resolution.runtimeRecord
        awaitsPin = resolution.isFetched && resolution.pin?.isPending == true
        var template = Self.template(of: deployment, resolution)
        Self.applyTemplate(to: &template, of: deployment, resolution)
        mergesResources = Self.mergeResources(into: &template, of: deployment, resolution, existing)
        name = Self.name(of: template, deployment, existing)
        for label in [Self.revisionLabel, EndpointSlicePlanner.groupLabel] {
            template["metadata"]["labels"][label] = .string(name)
        }
        Self.complete(&template, resolution)
        Self.completeLifecycle(&template, of: deployment, resolution)
        Self.completePlacement(&template, of: deployment, resolution)
        if resolution.usesPythonServer {
            let source: JSON = ["configMapRef": ["name": .string(name)]]
            template["spec"]["containers"]?.withItems {
                $0[0]["envFrom"] = .array(($0[0]["envFrom"].arrayValue ?? []) + [source])
            }
        }
        self.template = template
        var spec: JSON = .emptyObject
        for field in ModelDeploymentPlanner.revisionFields {
            spec[field] = deployment.json["spec"][field]
        }
        (spec["model"]["alias"], spec["model"]["stableVersion"]) = (nil, nil)
        if resolution.object != nil { spec["model"]["version"] = .string(resolution.version) }
        if spec["model"]["uri"] != nil { spec["model"]["uri"] = .string(resolution.uri) }
        pinnedSpec = spec
    }

    /// Becomes the revision that this Deployment runs.
    mutating func adopt(_ existing: JSON) {
        (name, template) = (Resource(existing).name, existing["spec"]["template"] ?? template)
    }

    /// Makes its pods ask for another version of the same source.
    mutating func ask(for volume: ModelVolume) {
        Self.replaceVersion(in: &template, by: volume, namespace: owner.namespace)
    }

    /// Not part of the name. A built-in runtime's pods with GPUs get NVIDIA's class where the cluster has it.
    mutating func chooseRuntimeClass(in observed: Observed) {
        let server: JSON? = template["spec"]["containers"][0]
        guard runtimeRecord["builtIn"] == true, GPURequest(server["resources"]) != nil,
            server["image"] != "host", template["spec"]["runtimeClassName"] == nil,
            observed[ModelDeploymentPlanner.runtimeClassKind][ObjectKey("", GPURequest.runtimeClass)] != nil
        else { return }
        template["spec"]["runtimeClassName"] = .string(GPURequest.runtimeClass)
    }

    static func name(of template: JSON, _ deployment: ModelDeployment, _ existing: [String: JSON])
        -> String
    {
        let names: [String] = [template, withoutEmptyResources(template)].map {
            ChildNames.name(of: deployment, ChildNames.hash($0, collisions: 0))
        }
        return existing[names[0]] != nil ? names[0] : names[1]
    }

    /// Whether a runtime was stored with `resources: {}` or without depends on the release that
    /// stored it, and must not make another revision.
    private static func withoutEmptyResources(_ template: JSON) -> JSON {
        var template: JSON = template
        template["spec"]["containers"]?.withItems { containers in
            for index in containers.indices where containers[index]["resources"] == .emptyObject {
                containers[index]["resources"] = nil
            }
        }
        return template
    }

    /// Adds what is not part of the revision's name. Anything that applies to existing manifests
    /// belongs here: a changed name would restart every model server after an upgrade.
    private static func complete(_ template: inout JSON, _ resolution: ModelResolution) {
        let given: [JSON] = resolution.runtime.json["spec"]["containers"].arrayValue ?? []
        template["spec"]["containers"]?.withItems { containers in
            for (index, original) in given.enumerated() {
                if original["image"] == nil { containers[index]["image"] = "host" }
                containers[index]["terminationMessagePolicy"] = "FallbackToLogsOnError"
            }
        }
        // A Service named `vllm` would set VLLM_PORT to a URL, at which vLLM exits.
        if template["spec"]["enableServiceLinks"] == nil,
            given.contains(where: { [$0["image"], $0["command"]].contains(where: Self.namesVLLM) })
        {
            template["spec"]["enableServiceLinks"] = false
        }
        template["metadata"]["annotations"][uriAnnotation] = .string(
            ModelVolume.redacted(resolution.uri))
        guard resolution.isFetched else { return }
        template["spec"]["volumes"]?.withItems { $0[$0.count - 1] = resolution.versionedVolume.json }
    }

    /// KServe's Hugging Face server has vLLM inside.
    private static func namesVLLM(_ field: JSON?) -> Bool {
        let text: String = field?.encodedText.lowercased() ?? ""
        return text.contains("vllm") || text.contains("huggingfaceserver")
    }

    private static func completeLifecycle(
        _ template: inout JSON, of deployment: ModelDeployment, _ resolution: ModelResolution
    ) {
        let words: [String: String] = words(of: deployment, resolution)
        template["spec"]["containers"]?.withItems { containers in
            for index in containers.indices {
                containers[index]["env"]?.withItems { variables in
                    for place in variables.indices {
                        variables[place]["value"] = variables[place]["value"].map { fill($0, words) }
                    }
                }
            }
        }
        // Requests have nine tenths of the grace period to end.
        if template["spec"]["terminationGracePeriodSeconds"] == nil,
            let timeout = deployment.json["spec"]["timeoutSeconds"].integerValue, timeout > 20
        {
            template["spec"]["terminationGracePeriodSeconds"] = .integer(
                min(timeout, Int64(Int32.max)) * 10 / 9 + 8)
        }
        // A replica on a lost node is replaced after this, not after the usual five minutes.
        var tolerations: [JSON] = template["spec"]["tolerations"].arrayValue ?? []
        for key in ["node.kubernetes.io/not-ready", "node.kubernetes.io/unreachable"]
        where !tolerations.contains(where: { $0["key"].stringValue ?? key == key }) {
            tolerations.append([
                "key": .string(key), "operator": "Exists", "effect": "NoExecute",
                "tolerationSeconds": 30,
            ])
        }
        template["spec"]["tolerations"] = .array(tolerations)
    }

    private static func words(of deployment: ModelDeployment, _ resolution: ModelResolution)
        -> [String: String]
    {
        [
            "Name": resolution.name, "Version": resolution.version, "Format": resolution.format,
            "URI": resolution.uri, "Deployment": deployment.name,
            // Known to the node alone, which says it in this variable.
            "Path": resolution.isFetched ? "$(MODEL_PATH)" : "",
        ]
    }

    /// Port 80 for the serving port, and each other named TCP port under its own number.
    var servicePorts: [JSON] {
        let ports: [JSON] = (template["spec"]["containers"].arrayValue ?? [])
            .flatMap { $0["ports"].arrayValue ?? [] }
            .filter { $0["name"] != nil && $0["protocol"].stringValue ?? "TCP" == "TCP" }
        let http: JSON = .string(Self.portName)
        let main: JSON = ports.contains { $0["name"] == http } ? http : ports.first["name"] ?? http
        var result: [JSON] = [["name": http, "port": 80, "protocol": "TCP", "targetPort": main]]
        for port in ports {
            guard let name = port["name"], let number = port["containerPort"],
                !result.contains(where: { $0["name"] == name || $0["port"] == number })
            else { continue }
            result.append(["name": name, "port": number, "protocol": "TCP", "targetPort": name])
        }
        return result
    }

    /// Its Deployment.
    func deployment(replicas: Int) -> JSON {
        let labels: JSON = [
            Self.deploymentLabel: .string(owner.name), Self.revisionLabel: .string(name),
        ]
        var annotations: JSON = template.value(at: "metadata.annotations") ?? [:]
        if mergesResources { annotations[Self.mergeAnnotation] = "Merged" }
        return [
            "apiVersion": "apps/v1", "kind": "Deployment",
            "metadata": [
                "name": .string(name), "namespace": .string(owner.namespace), "labels": labels,
                "annotations": annotations,
                "ownerReferences": [owner.controllerReference],
            ],
            "spec": [
                "replicas": .integer(Int64(replicas)), "selector": ["matchLabels": labels],
                "progressDeadlineSeconds": .integer(Int64(owner.progressDeadlineSeconds)),
                "template": template,
            ],
        ]
    }

    private static func template(
        of deployment: ModelDeployment, _ resolution: ModelResolution
    ) -> JSON {
        let runtime = resolution.runtime.json["spec"]
        let spec = deployment.json["spec"]
        var pod = JSON.emptyObject
        for name in [
            "nodeSelector", "tolerations", "volumes", "serviceAccountName",
            "terminationGracePeriodSeconds",
        ] {
            pod[name] = spec[name] ?? runtime[name]
        }
        let containers = runtime["containers"].arrayValue ?? []
        pod["containers"] = .array(
            containers.enumerated().map { index, container in
                Self.container(container, isFirst: index == 0, deployment, resolution)
            })
        var annotations: JSON = [
            versionAnnotation: .string(resolution.version), uriAnnotation: .string(resolution.uri),
        ]
        if let hash = resolution.sha256, !hash.isEmpty {
            annotations[sha256Annotation] = .string(hash)
        }
        annotations[modelAnnotation] = resolution.object.map(JSON.string)
        annotations["kubectl.kubernetes.io/restartedAt"] = spec["restartedAt"]
        annotations["models.keelson.dev/example-hash"] = spec["example"].map {
            .string(ChildNames.hash($0, collisions: 0))
        }
        if case let contract = deployment.spec.contract, !contract.isAbsent {
            annotations["models.keelson.dev/contract-hash"] = .string(ChildNames.hash(contract.json, collisions: 0))
        }
        if case let stated = resolution.model.statedDefinition, !stated.isEmpty {
            annotations[definitionAnnotation] = .string(ChildNames.hash(.array(stated), collisions: 0))
        }
        if resolution.isFetched {
            var added: [JSON] = [resolution.volume.json]
            // Not mounted: it brings the pod to the node that has the claim's volume.
            if let claim = resolution.volume.claimName {
                let source: JSON = ["claimName": .string(claim), "readOnly": true]
                added.insert(["name": "model-source", "persistentVolumeClaim": source], at: 0)
            }
            pod["volumes"] = .array((pod["volumes"].arrayValue ?? []) + added)
        }
        return [
            "metadata": [
                "labels": [deploymentLabel: .string(deployment.name)], "annotations": annotations,
            ],
            "spec": pod,
        ]
    }

    /// A container of the runtime; the first is the one that serves.
    private static func container(
        _ container: JSON, isFirst: Bool, _ deployment: ModelDeployment,
        _ resolution: ModelResolution
    ) -> JSON {
        var container = container
        let words = words(of: deployment, resolution)
        if isFirst, let extra = deployment.json["spec"]["args"].arrayValue, !extra.isEmpty {
            container["args"] = .array((container["args"].arrayValue ?? []) + extra)
        }
        for field in ["command", "args"] {
            container[field]?.withItems { items in
                items = items.map { fill($0, words) }
            }
        }
        let own = ["NAME": "Name", "VERSION": "Version", "FORMAT": "Format", "URI": "URI"]
            .sorted { $0.key < $1.key }
        // An image that was not written for a runtime may have its own MODEL_NAME.
        let hasRuntime: Bool = !resolution.runtime.name.isEmpty
        let added = (hasRuntime ? own : []).map { name, word -> JSON in
            ["name": .string("MODEL_" + name), "value": .string(words[word] ?? "")]
        }
        if container["image"] == nil, let command = container["command"].arrayValue,
            let packages = resolution.runtime.json["spec"]["pythonPackages"].arrayValue,
            !packages.isEmpty
        {
            container["command"] = .array(
                PythonEnvironment.command(installing: packages, before: command))
        }
        // A runtime may be a program of the node itself; pods must name an image all the same.
        container["image"] = container["image"] ?? .string(resolution.runtime.name)
        let given = deployment.json.value(at: "spec.env").arrayValue ?? []
        let names = Set((added + given).compactMap { $0["name"].stringValue })
        let kept = (container["env"].arrayValue ?? []).filter {
            !names.contains($0["name"].stringValue ?? "")
        }
        container["env"] = .array(added + kept + given)
        guard isFirst else { return container }
        if let workers = deployment.spec.workers {
            container["env"]?.withItems { $0.append(CoreV1.EnvVar("KEELSON_WORKERS", String(workers)).json) }
        }
        if let resources = deployment.json.value(at: "spec.resources") {
            container["resources"] = resources
        }
        serve(hasRuntime ? resolution.name : nil, by: &container)
        return container
    }

    /// Names the port and asks for the model's readiness as the Open Inference Protocol has it,
    /// where the runtime does not say otherwise.
    private static func serve(_ model: String?, by container: inout JSON) {
        var ports = container["ports"].arrayValue ?? []
        if ports.isEmpty { ports = [["containerPort": 8080]] }
        ports[0]["name"] = ports[0]["name"] ?? .string(portName)
        container["ports"] = .array(ports)
        guard container["readinessProbe"] == nil else { return }
        guard let model else {
            let port: JSON = ports[0]["containerPort"] ?? 8080
            container["readinessProbe"] = ["tcpSocket": ["port": port], "periodSeconds": 2]
            return
        }
        container["readinessProbe"] = [
            "httpGet": [
                "path": .string("/v2/models/\(model)/ready"), "port": ports[0]["name"] ?? 8080,
            ],
            "periodSeconds": 2,
        ]
    }

    /// Puts words where `{{.Word}}` stands.
    private static func fill(_ value: JSON, _ words: [String: String]) -> JSON {
        guard let text = value.stringValue, text.utf8.contains(UInt8(ascii: "{")) else {
            return value
        }
        var filled = ""
        var rest = Substring(text)
        while let open = rest.firstRange(of: "{{.") {
            filled += rest[..<open.lowerBound]
            rest = rest[open.upperBound...]
            guard let close = rest.firstRange(of: "}}"),
                let word = words[String(rest[..<close.lowerBound])]
            else {
                filled += "{{."
                continue
            }
            filled += word
            rest = rest[close.upperBound...]
        }
        return .string(filled + rest)
    }
}
