internal import Kinds
package import ResourceModel

extension KindDefinition {
    /// Programs that serve models.
    package static let servingRuntime = KindDefinition(
        group: "models.keelson.dev", version: "v1alpha1", kind: "ServingRuntime",
        resource: "servingruntimes", shortNames: ["srt"], categories: ["serving"],
        lazySchema: .servingRuntime,
        columns: [
            Column("Disabled", type: "boolean", "Whether it is disabled.") { object, _ in
                .bool(object.value(at: "spec.disabled") == true)
            },
            .shown("Formats", "The formats that it serves.") { object in
                let formats = object.value(at: "spec.supportedModelFormats").arrayValue ?? []
                return formats.compactMap { $0["name"].stringValue }.joined(separator: ",")
            },
            .shown("Containers", "The names of its containers.") { object in
                let containers = object.value(at: "spec.containers").arrayValue ?? []
                return containers.compactMap { $0["name"].stringValue }.joined(separator: ",")
            },
            .age,
        ],
        strategy: Strategy(
            setDefaults: { $0["spec"]?.setContainerDefaults() },
            validate: { object, _ in
                Findings.collect { $0.servingRuntimeSpec(object["spec"]) }
            }
        ).warningOfInertRuntimeFields())

    /// The same for all namespaces.
    package static let clusterServingRuntime: KindDefinition = KindDefinition(
        group: "models.keelson.dev", version: "v1alpha1", kind: "ClusterServingRuntime",
        resource: "clusterservingruntimes", shortNames: ["csrt"], isNamespaced: false,
        lazySchema: .clusterServingRuntime, columns: servingRuntime.columns,
        strategy: servingRuntime.strategy)
}

extension GroupVersionKind {
    package static let clusterServingRuntime: GroupVersionKind = GroupVersionKind(
        group: "models.keelson.dev", version: "v1alpha1", kind: "ClusterServingRuntime")
}

extension Strategy {
    fileprivate func warningOfInertRuntimeFields() -> Strategy {
        var strategy: Strategy = self
        strategy.warnings = { object, _ in
            var warnings: [String] = []
            if object["spec"]["multiModel"] == true {
                warnings.append("spec.multiModel has no effect: each pod serves one model")
            }
            if object["spec"]["replicas"].integerValue ?? 0 > 1 {
                warnings.append("spec.replicas has no effect: set it on the ModelDeployment")
            }
            return warnings
        }
        return strategy
    }
}

extension Findings {
    fileprivate mutating func servingRuntimeSpec(_ spec: JSON?) {
        let formats = spec["supportedModelFormats"].arrayValue ?? []
        if formats.isEmpty { required("spec.supportedModelFormats") }
        var seen: Set<String> = []
        for (index, format) in formats.enumerated() {
            let path = "spec.supportedModelFormats[\(index)]"
            modelFormat(path, format)
            let name = format["name"].stringValue ?? ""
            if !seen.insert("\(name):\(format["version"].stringValue ?? "")").inserted {
                duplicate(path, format)
            }
        }
        pythonPackages(of: spec)
        notNegative("spec.replicas", spec["replicas"])
        labels("spec.nodeSelector", spec["nodeSelector"])
        var volumes = self.volumes("spec.volumes", spec["volumes"])
        if !volumes.insert(ModelVolume.name).inserted {
            forbidden("spec.volumes", "`\(ModelVolume.name)` is the volume with the model")
        }
        containers("spec", spec, volumes: volumes, needsImage: false)
    }
}

extension ObjectSchema {
    static let servingRuntime = resource(
        "dev.keelson.models.v1alpha1.ServingRuntime",
        "A model server and the formats that it supports.",
        [
            Field(
                2, "spec", .object(.servingRuntimeSpec),
                "Which formats it serves, and how it is started.", isRequired: true),
        ])

    static let clusterServingRuntime: ObjectSchema = resource(
        "dev.keelson.models.v1alpha1.ClusterServingRuntime",
        "A model server for all namespaces. A namespace's own ServingRuntimes come first.",
        [
            Field(
                2, "spec", .object(.servingRuntimeSpec),
                "Which formats it serves, and how it is started.", isRequired: true),
        ])

    static let servingRuntimeSpec = ObjectSchema(
        "dev.keelson.models.v1alpha1.ServingRuntimeSpec",
        "Which formats a runtime serves, and how it is started.",
        [
            Field(
                1, "supportedModelFormats", .list(.object(.supportedModelFormat), keys: ["name",
                "version"]),
                "The formats.", isRequired: true),
            Field(
                2, "containers", .list(.object(.container), keys: ["name"], mergeKey: "name"),
                "Its containers. Arguments may use templates such as `{{.Path}}`.",
                isRequired: true),
            Field(
                3, "protocolVersions", .list(.text),
                "The supported protocols; v2 is the Open Inference Protocol."),
            Field(
                4, "multiModel", .boolean,
                "Has no effect: each pod serves one model.", default: false),
            Field(
                5, "disabled", .boolean,
                "Excludes it from new deployments.", default: false),
            Field(6, "replicas", .int32, "Has no effect: a ModelDeployment sets its replicas."),
            Field(7, "nodeSelector", .map(of: .text), "Labels that nodes must have."),
            Field(
                8, "tolerations", .list(.object(.toleration)),
                "Node taints that the pods tolerate."),
            Field(
                9, "volumes", .list(.object(.volume), keys: ["name"], mergeKey: "name",
                retainsKeys: true),
                "Volumes that its containers can mount."),
            Field(
                10, "unpackArchives", .boolean,
                "Unpack models whose URI ends in .tar, .tar.gz, .tgz or .zip."),
            Field(
                11, "pythonPackages", .list(.text),
                "As NAME==VERSION. Each node installs them once, for containers without an image."),
        ])

    static let supportedModelFormat = ObjectSchema(
        "dev.keelson.models.v1alpha1.SupportedModelFormat", "A format that a runtime serves.",
        [
            Field(1, "name", .text, "Its name.", isRequired: true),
            Field(2, "version", .text, "Its version; all if empty.", default: ""),
            Field(
                3, "autoSelect", .boolean,
                "Allows automatic selection for this format.", default: false),
            Field(4, "priority", .int32, "The runtime with the highest priority is selected."),
        ])
}
