internal import AdmissionControl
internal import ModelKinds
internal import ModelPlanning
internal import ModelSources
package import Planning
package import ResourceModel

/// Has a replica's pod do what a Keelson node does for it: download the model, say where it is, and
/// let requests end before SIGTERM.
package struct InitContainerDelivery: FileDelivery {
    /// A volume of this name in the pod's template keeps the models, each in a directory.
    static let cacheVolume: String = "model-cache"
    private static let secretVolume: String = "model-secret"
    private static let claimVolume: String = "model-source"
    private static let directory: String = "/mnt/models"

    private let image: String
    private let pullSecret: String?

    package init(image: String, pullSecret: String? = nil) {
        (self.image, self.pullSecret) = (image, pullSecret)
    }

    package func adapt(_ given: JSON, in observed: Observed) -> JSON {
        var deployment: JSON = given
        var pod: JSON = deployment["spec"]["template"] ?? .emptyObject
        let namespace: String = Resource(deployment).namespace
        addDownload(to: &pod, in: namespace, observed)
        addDrain(to: &pod)
        var spec: JSON = pod["spec"] ?? .emptyObject
        PodRole.add(pullSecret: pullSecret, to: &spec)
        pod["spec"] = spec
        PodSecurity("enforce", namespace: observed[.coreNamespace][ObjectKey("", namespace)]?.json)
            .setDefaults(in: &pod)
        pod["metadata"]["labels"][PodRole.label] = .string(PodRole.replica)
        deployment["metadata"]["labels"][PodRole.label] = .string(PodRole.replica)
        deployment["spec"]["template"] = pod
        return deployment
    }

    private func addDownload(to pod: inout JSON, in namespace: String, _ observed: Observed) {
        var volumes: [JSON] = pod["spec"]["volumes"].arrayValue ?? []
        guard let index = volumes.firstIndex(where: { $0["name"].stringValue == ModelVolume.name }),
            let model = ModelVolume(of: volumes[index])
        else { return }
        let source: JSON = volumes.remove(at: index)
        var settings: JSON = ["volume": source, "namespace": .string(namespace)]
        var (store, part): (String, String?) = (Self.cacheVolume, nil)
        if volumes.contains(where: { $0["name"].stringValue == store }) {
            part = String(ModelVolume.nodeLabel(source.encodedText).suffix(24))
            if pod["spec"]["securityContext"]["fsGroup"] == nil {
                pod["spec"]["securityContext"]["fsGroup"] = PodRole.user
                pod["spec"]["securityContext"]["fsGroupChangePolicy"] = "OnRootMismatch"
            }
        } else {
            store = ModelVolume.name
            volumes.append(["name": .string(store), "emptyDir": .emptyObject])
        }
        settings["directory"] = .string(Self.directory + (part.map { "/" + $0 } ?? ""))
        var mounts: [JSON] = [["name": .string(store), "mountPath": .string(Self.directory)]]
        func mount(_ name: String, as setting: String) {
            settings[setting] = .string("/mnt/" + name)
            mounts.append([
                "name": .string(name), "mountPath": .string("/mnt/" + name), "readOnly": true,
            ])
        }
        if model.claimName != nil { mount(Self.claimVolume, as: "claim") }
        if !model.secretName.isEmpty {
            // Optional, so that the container starts and says that it is missing.
            let secret: JSON = ["secretName": .string(model.secretName), "optional": true]
            volumes.append(["name": .string(Self.secretVolume), "secret": secret])
            mount(Self.secretVolume, as: "secret")
        }
        if let name = ModelUpload.modelName(in: model.uri),
            let owner = observed[.model][ObjectKey(namespace, name)]
        {
            settings["uploads"] = .string(UploadPlanner.address(of: owner))
        }
        var download: JSON = PodRole.download.container(
            ModelVolume.initContainer, image: image, settings, resources: Self.resources(of: pod))
        download["volumeMounts"] = .array(mounts)
        for list in ["initContainers", "containers"] {
            pod["spec"][list]?.withItems { containers in
                for index in containers.indices {
                    Self.giveModel(to: &containers[index], in: store, below: part)
                }
            }
        }
        pod["spec"]["initContainers"] = .array(
            [download] + (pod["spec"]["initContainers"].arrayValue ?? []))
        pod["spec"]["volumes"] = .array(volumes)
    }

    /// The server's own, which cost the pod nothing more and keep its QoS class.
    private static func resources(of pod: JSON) -> JSON {
        var resources: JSON = .emptyObject
        for field in ["requests", "limits"] {
            for name in ["cpu", "memory"] {
                guard let amount = pod["spec"]["containers"][0]["resources"][field][name] else {
                    continue
                }
                resources[field][name] = amount
            }
        }
        return resources
    }

    private static func giveModel(to container: inout JSON, in volume: String, below part: String?)
    {
        var mounts: [JSON] = container["volumeMounts"].arrayValue ?? []
        if !mounts.contains(where: { $0["name"].stringValue == ModelVolume.name }) {
            mounts.append(["name": .string(ModelVolume.name), "mountPath": "/mnt/keelson-model"])
        }
        container["volumeMounts"] = .array(mounts)
        let path: String = ModelVolume.path(in: container, volume: ModelVolume.name, folder: "")
        // First, so that other variables can refer to it.
        let variables: [JSON] = container["env"].arrayValue ?? []
        if !variables.contains(where: { $0["name"] == "MODEL_PATH" }) {
            container["env"] = .array([["name": "MODEL_PATH", "value": .string(path)]] + variables)
        }
        for index in mounts.indices
        where part != nil && mounts[index]["name"].stringValue == PythonServer.cacheVolume {
            (mounts[index]["name"], mounts[index]["subPath"]) = (.string(volume), "python")
        }
        for index in mounts.indices where mounts[index]["name"].stringValue == ModelVolume.name {
            (mounts[index]["name"], mounts[index]["readOnly"]) = (.string(volume), true)
            guard let part else { continue }
            let below: String = mounts[index]["subPath"].stringValue.map { "/" + $0 } ?? ""
            mounts[index]["subPath"] = .string(part + below)
        }
        container["volumeMounts"] = .array(mounts)
    }

    private func addDrain(to pod: inout JSON) {
        guard pod["spec"]["hostNetwork"] != true else { return }
        var containers: [JSON] = pod["spec"]["containers"].arrayValue ?? []
        // A scraper keeps its connection.
        let ports: [JSON] = containers.flatMap { $0["ports"].arrayValue ?? [] }
            .filter { $0["name"] != "metrics" }.compactMap { $0["containerPort"] }
        let grace: Int64 = pod["spec"]["terminationGracePeriodSeconds"].integerValue ?? 30
        for index in containers.indices where containers[index]["lifecycle"]["preStop"] == nil {
            containers[index]["lifecycle"]["preStop"] = [
                "httpGet": ["path": "/", "port": JSON(count: PodRole.drainPort)]
            ]
        }
        let amounts: JSON = ["cpu": "50m", "memory": "32Mi"]
        containers.append(
            PodRole.drain.container(
                "keelson-drain", image: image,
                ["ports": .array(ports), "seconds": .integer(min(grace, 1 << 31) * 9 / 10)],
                resources: ["requests": amounts, "limits": amounts]))
        pod["spec"]["containers"] = .array(containers)
    }
}
