internal import Kinds
package import Objects
internal import Primitives
package import ResourceModel

/// `spec.template` of a ModelDeployment: a part of a pod, which is merged over the runtime's.
package enum ModelPodTemplate {
    /// What a pod's containers may grow to when placeholders are filled in. The API takes less.
    package static let expandedBytesMax: Int = 4 << 20
    package static let tooLarge: String =
        "the containers exceed 4 MiB once their variables and placeholders are filled in"

    /// The fields of a pod's spec that a template may have.
    package static let specFields: [Field] = ObjectSchema.named("core.v1.PodSpec").fields
        .filter {
            !["ephemeralContainers", "restartPolicy", "activeDeadlineSeconds"].contains($0.name)
        }
        .map { given in
            var field: Field = given
            (field.isRequired, field.defaultValue) = (false, nil)
            return field
        }

    /// They say where a pod runs, and nothing of what it may do there.
    static let placementFields: Set<String> = [
        "affinity", "topologySpreadConstraints", "nodeSelector", "tolerations",
    ]

    private static let mergeKeys: [String: String] = [
        "containers": "name", "env": "name", "volumeMounts": "mountPath", "ports": "containerPort",
        "volumes": "name", "imagePullSecrets": "name",
    ]
    /// Their members exclude each other.
    private static let replaced: Set<String> = [
        "readinessProbe", "livenessProbe", "startupProbe", "lifecycle", "seccompProfile",
    ]

    /// Merges a pod's spec, or a container, as a strategic merge patch would.
    package static func merge(_ base: JSON?, _ over: JSON?) -> JSON {
        guard var result = base, result.objectValue != nil, let members = over.objectValue?.members
        else { return over ?? base ?? .emptyObject }
        for member in members where !member.value.isNull {
            let (name, value): (String, JSON) = (member.name, member.value)
            if let key = mergeKeys[name], let added = value.arrayValue {
                var items: [JSON] = result[name].arrayValue ?? []
                var places: [[UInt8]?: Int] = Dictionary(
                    zip(items.map { $0[key]?.encoded }, items.indices)
                ) { first, _ in first }
                for item in added {
                    guard let index = places[item[key]?.encoded] else {
                        places[item[key]?.encoded] = items.count
                        items.append(item)
                        continue
                    }
                    items[index] = name == "containers" ? merge(items[index], item) : item
                }
                result[name] = .array(items)
            } else if name == "tolerations", let added = value.arrayValue {
                result[name] = .array((result[name].arrayValue ?? []) + added)
            } else if name == "resources" {
                result[name] = resources(result[name], value)
            } else {
                result[name] = replaced.contains(name) ? value : merge(result[name], value)
            }
        }
        return result
    }

    package static func merge<View: JSONView>(_ base: View, _ over: View) -> View {
        View(merge(base.isAbsent ? nil : base.json, over.isAbsent ? nil : over.json))
    }

    /// An inherited request or limit gives way where it would contradict a given one.
    package static func resources(_ base: JSON?, _ over: JSON) -> JSON {
        func amount(_ json: JSON?) -> Quantity? {
            // Validation reports what is no quantity.
            json.flatMap { try? Quantity(parsing: $0.stringValue ?? $0.encodedText) }
        }
        var result: JSON = merge(base, over)
        let own = ResourceRequirements(over)
        for request in ResourceRequirements(result)[raw: \.requests].objectValue?.members ?? [] {
            let limit: JSON? = ResourceRequirements(result)[raw: \.limits][request.name]
            guard let least = amount(request.value), let most = amount(limit), most < least else {
                continue
            }
            if own.limits[request.name] == nil {
                result[as: ResourceRequirements.self][raw: \.limits][request.name] = request.value
            } else if own.requests[request.name] == nil {
                result[as: ResourceRequirements.self][raw: \.requests][request.name] = limit
            }
        }
        return result
    }
}

extension Findings {
    mutating func modelPods(_ spec: JSON?) {
        let template: JSON? = spec["template"]
        labels("spec.template.metadata.labels", template["metadata"]["labels"])
        if var pod = template["spec"] {
            var names: Set<String> = volumes("spec.template.spec.volumes", pod["volumes"])
            if names.contains(ModelVolume.name) {
                forbidden("spec.template.spec.volumes", "`model` is the volume with the model")
            }
            // The runtime may have the volumes that they mount.
            let own: [Container] = PodSpec(pod).containers
            names.formUnion((own + PodSpec(pod).initContainers).flatMap(\.volumeMounts).map(\.name))
            pod.setContainerDefaults()
            if !own.isEmpty {
                containers("spec.template.spec", pod, volumes: names, needsImage: false)
            }
        }
        let view = ModelsV1alpha1.ModelDeploymentSpec(spec ?? .null)
        if let path = view.model[optional: \.mountPath],
            !BytePath(path).isAbsolute || BytePath(path).hasDotDot
                || BytePath(path).components.isEmpty
        {
            invalid("spec.model.mountPath", .string(path), "must be an absolute path below /")
        }
        guard !view.logger.isAbsent else { return }
        let text: String = view.logger.url
        let url = RedactedURL(text)
        if !text.hasPrefix("http://") && !text.hasPrefix("https://") || url.authority.isEmpty
            || url.userInfo != nil || !text.utf8.allSatisfy({ (0x21...0x7E).contains($0) })
        {
            invalid(
                "spec.logger.url", .string(url.description),
                "must be an http or https URL without a user or password")
        }
    }
}

extension ObjectSchema {
    static let modelPodFields: [Field] = [
        Field(
            40, "template", .object(.modelPodTemplate),
            "Merged over the runtime's pod. With containers and no format, no runtime is needed."),
        Field(41, "logger", .object(.modelLogger), "Sends payloads to a sink, as CloudEvents."),
    ]

    private static let modelPodTemplate: ObjectSchema = ObjectSchema(
        "dev.keelson.models.v1alpha1.ModelPodTemplate", "A part of a pod.",
        [
            Field(
                1, "metadata",
                .object(
                    ObjectSchema(
                        "dev.keelson.models.v1alpha1.ModelPodMetadata", "The pods' metadata.",
                        [
                            Field(1, "labels", .map(of: .text), "Labels of the pods."),
                            Field(2, "annotations", .map(of: .text), "Annotations of the pods."),
                        ])), "Labels and annotations of the pods."),
            Field(
                2, "spec",
                .object(
                    ObjectSchema(
                        "dev.keelson.models.v1alpha1.ModelPodSpec", "Fields of a pod's spec.",
                        ModelPodTemplate.specFields)),
                "Containers, their resources and volumes merge with the runtime's by name."),
        ])

    private static let modelLogger: ObjectSchema = ObjectSchema(
        "dev.keelson.models.v1alpha1.ModelLogger", "Where payloads are sent.",
        [
            Field(1, "url", .text, "The sink: an http or https URL.", isRequired: true),
            Field(
                2, "mode", .oneOf("all", "request", "response"), "What is sent. Defaults to all."),
            Field(3, "metadataHeaders", .list(.text), "Request headers that events carry."),
        ])
}
