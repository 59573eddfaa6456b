internal import Kinds
internal import Objects
package import ResourceModel

extension KindDefinition {
    /// Models that are served under an address.
    package static let modelDeployment = KindDefinition(
        group: "models.keelson.dev", version: "v1alpha1", kind: "ModelDeployment",
        resource: "modeldeployments", shortNames: ["mdep"], categories: ["all", "serving"],
        hasStatus: true,
        scale: ScalePaths(
            specReplicas: "spec.replicas", statusReplicas: "status.replicas",
            selector: "status.selector"),
        lazySchema: .modelDeployment,
        columns: [
            .text("URL", at: "status.url", "The endpoint URL."),
            .shown("Ready", "The Ready condition.") { object in
                Conditions(of: object)["Ready"]["status"].stringValue ?? "Unknown"
            },
            .shown("Model", "The model that is served.") { object in
                let status: JSON? = object["status"]
                if status["modelStatus"]["transitionStatus"] != "UpToDate",
                    let serving = status["servingModel"].stringValue
                {
                    return serving
                }
                let model = object.value(at: "spec.model")
                let name = model["name"].stringValue ?? ModelVolume.redacted(model["uri"].stringValue ?? "")
                return model["version"].stringValue.map { "\(name):\($0)" }
                    ?? model["alias"].stringValue.map { "\(name)@\($0)" } ?? name
            },
            .shown("Prev", "Traffic percentage of the previous revision.") {
                $0.traffic(ofLatest: false)
            },
            .shown("Latest", "Traffic percentage of the latest revision.") {
                $0.traffic(ofLatest: true)
            },
            .age,
            .text(
                "Status", at: "status.modelStatus.transitionStatus", priority: 1,
                "The rollout status."),
        ],
        strategy: Strategy(
            prepareForCreate: { $0["status"] = [:] },
            validate: { object, _ in
                Findings.collect { $0.modelDeploymentSpec(object["spec"]) }
            })
    ).warning { PythonServer.warnings(of: .init($0), old: .init($1 ?? .null)) }
}

extension JSON {
    fileprivate func traffic(ofLatest isLatest: Bool) -> String {
        let targets = value(at: "status.traffic").arrayValue ?? []
        let target = targets.first { ($0["latestRevision"] == true) == isLatest }
        return target["percent"].integerValue.map { "\($0)" } ?? ""
    }
}

extension Findings {
    fileprivate mutating func modelDeploymentSpec(_ spec: JSON?) {
        let model = spec["model"]
        let hasContainers: Bool = spec["template"]["spec"]["containers"][0] != nil
        modelPods(spec)
        switch (model["name"].isUnset, model["uri"].isUnset) {
        case (true, true) where hasContainers || model["format"] != nil:
            // The model is inside the image.
            if model["format"] != nil { modelFormat("spec.model.format", model["format"]) }
            for field in [
                "secretName", "include", "unpack", "sha256", "alias", "stableVersion", "mountPath",
                "credentials",
            ] where model[field] != nil {
                forbidden("spec.model.\(field)", "needs a name or a uri")
            }
        case (true, true):
            required("spec.model.name", "a model is given by its name or by a uri")
        case (false, false):
            forbidden("spec.model.uri", "may not be specified when `name` is")
        case (false, true):
            form("spec.model.name", model["name"], .dns1123Subdomain)
            for field in ["secretName", "include", "unpack"] where model[field] != nil {
                forbidden("spec.model.\(field)", "belongs in the Model when `name` is specified")
            }
        case (true, false):
            modelSource("spec.model", model)
            if ModelUpload.modelName(in: model["uri"].stringValue ?? "") != nil {
                forbidden("spec.model.uri", "an upload belongs to a Model: give its `name`")
            }
            if !hasContainers || model["format"] != nil {
                modelFormat("spec.model.format", model["format"])
            }
            for field in ["alias", "stableVersion"] where model[field] != nil {
                forbidden("spec.model.\(field)", "may be specified only with `name`")
            }
        }
        if model["alias"] != nil, model["version"] != nil {
            forbidden("spec.model.alias", "may not be specified when `version` is")
        }
        if model["stableVersion"] != nil, spec["canaryTrafficPercent"] == nil {
            forbidden("spec.model.stableVersion", "may be specified only with canaryTrafficPercent")
        }
        form("spec.model.alias", model["alias"], .labelValue)
        form("spec.model.stableVersion", model["stableVersion"], .labelValue)
        form("spec.serviceAccountName", spec["serviceAccountName"], .dns1123Subdomain)
        notNegative("spec.terminationGracePeriodSeconds", spec["terminationGracePeriodSeconds"])
        range("spec.scaleTarget", spec["scaleTarget"], 1...1_000_000)
        range("spec.scaleDownDelaySeconds", spec["scaleDownDelaySeconds"], 1...2_147_483_647)
        range("spec.maxQueuedRequests", spec["maxQueuedRequests"], 1...10_000)
        range("spec.containerConcurrency", spec["containerConcurrency"], 0...1_000_000)
        range("spec.workers", spec["workers"], 1...64)
        modelRollout(spec)
        modelGateway(spec)
        modelContract(ModelsV1alpha1.ModelDeploymentSpec(spec ?? .null).contract)
        PythonServer.validate(example: spec["example"], &self)
        form("spec.model.version", model["version"], .labelValue)
        form("spec.runtime", spec["runtime"], .dns1123Subdomain)
        for name in ["replicas", "minReplicas", "maxReplicas", "timeoutSeconds"] {
            notNegative("spec.\(name)", spec[name])
        }
        if let least = spec["minReplicas"].integerValue,
            let most = spec["maxReplicas"].integerValue, most < least
        {
            invalid("spec.maxReplicas", .integer(most), "must not be less than minReplicas")
        }
        range("spec.canaryTrafficPercent", spec["canaryTrafficPercent"], 0...100)
        range("spec.progressDeadlineSeconds", spec["progressDeadlineSeconds"], 1...2_147_483_647)
        labels("spec.nodeSelector", spec["nodeSelector"])
        variables("spec.env", spec["env"])
        resources("spec.resources", spec["resources"])
    }
}

extension ObjectSchema {
    static let modelDeployment = resource(
        "dev.keelson.models.v1alpha1.ModelDeployment", "Serves a model at an endpoint.",
        [
            Field(
                2, "spec", .object(.modelDeploymentSpec),
                "The model, runtime and replicas.", isRequired: true),
            Field(3, "status", .object(.modelDeploymentStatus), "The observed state."),
        ])

    static let modelDeploymentSpec = ObjectSchema(
        "dev.keelson.models.v1alpha1.ModelDeploymentSpec",
        "The model, runtime and replicas.",
        modelPodFields + modelGatewayFields + [
            Field(1, "model", .object(.modelDeploymentModel), "The model.", isRequired: true),
            Field(
                2, "runtime", .text,
                "The ServingRuntime. By default the model's format selects it."),
            Field(
                3, "replicas", .int32,
                "The number of replicas. With autoscaling, a value above 1 is a floor.",
                default: 1).keepingZero,
            Field(
                4, "minReplicas", .int32,
                "The fewest replicas; 0 scales an idle model to zero.").keepingZero,
            Field(5, "maxReplicas", .int32, "Scale up to this by requests in flight.").keepingZero,
            Field(
                6, "canaryTrafficPercent", .int64,
                "Percentage of traffic for the canary revision.").keepingZero,
            Field(
                7, "resources", .object(.resourceRequirements),
                "Resource requests and limits of each replica, merged with the runtime's."),
            Field(
                8, "timeoutSeconds", .int64,
                "A request that takes longer ends with 504. No limit by default."),
            Field(
                9, "env", .list(.object(.envVar), keys: ["name"], mergeKey: "name"),
                "Environment variables of the runtime."),
            Field(10, "nodeSelector", .map(of: .text), "Labels that nodes must have."),
            Field(
                11, "tolerations", .list(.object(.toleration)),
                "Node taints that the pods tolerate."),
            Field(
                12, "progressDeadlineSeconds", .int32,
                "How long a new version may take to become ready before it is rolled back.",
                default: 600).keepingZero,
            Field(13, "rollout", .object(.modelRollout), "How a new revision gets its traffic."),
            Field(14, "args", .list(.text), "Appended to the arguments of the runtime's server."),
            Field(15, "serviceAccountName", .text, "The ServiceAccount of the pods."),
            Field(
                16, "terminationGracePeriodSeconds", .int64,
                "How long a stopping replica has for its requests and its exit. Defaults to 30."
            ).keepingZero,
            Field(
                17, "scaleTarget", .int32, "Requests in flight for each replica. Defaults to 4."
            ).keepingZero,
            Field(
                18, "scaleDownDelaySeconds", .int32,
                "How long load must stay lower before replicas are removed. Defaults to 60."
            ).keepingZero,
            Field(
                19, "maxQueuedRequests", .int32,
                "Requests that may wait on each node while no replica is ready. Defaults to 1000."
            ).keepingZero,
            Field(
                20, "restartedAt", .text,
                "Set by `rollout restart`; a change makes a new revision."),
            Field(
                21, "containerConcurrency", .int64,
                "The most requests that one replica gets at a time; others wait in the gateway."),
            Field(22, "example", .object(.modelExample), "The example of a model that has none of its own."),
            Field(23, "rollback", .object(.modelRollback), "Set by `rollout undo`."),
            Field(
                24, "workers", .int32,
                "Processes of each replica of a Python model. Each holds a copy of the model.").keepingZero,
            Field(
                25, "contract", .object(.modelContract),
                "What every version of a Python model must take and give. Defaults to status.contract."),
        ])

    private static let modelRollback = ObjectSchema(
        "dev.keelson.models.v1alpha1.ModelRollback",
        "Keeps a revision on the runtime that it had, until the spec or the stored runtime changes.",
        [
            Field(1, "to", .text, "That revision.", isRequired: true),
            Field(2, "from", .text, "The revision that was undone.", isRequired: true),
        ])

    static let modelDeploymentModel = ObjectSchema(
        "dev.keelson.models.v1alpha1.ModelDeploymentModel",
        "The model that is served: by name and version, or by its files.",
        [
            Field(1, "name", .text, "The name of a model."),
            Field(2, "version", .text, "The version. Defaults to the newest."),
            Field(
                3, "uri", .text, "The storage URI, in place of a Model object."),
            Field(4, "format", .object(.modelFormat), "The format of those files."),
            Field(5, "sha256", .text, "The SHA-256 digest of those files, in hexadecimal."),
            Field(6, "alias", .text, "Selects the newest version that has this alias."),
            Field(
                7, "stableVersion", .text,
                "The version that gets the requests that canaryTrafficPercent leaves."),
            Field(
                20, "mountPath", .text,
                "A directory in each container with the model's files, or its one file by name."),
            Field(
                21, "credentials", .oneOf("ServiceAccount"),
                "Without secretName, takes the Secret of the pods' ServiceAccount that fits the URI."),
        ] + sourceFields(from: 8))
}
