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
        var deployment = Deployment(given)
        var pod: CoreV1.PodTemplateSpec = deployment.spec.template
        let namespace: String = deployment.namespace
        addDownload(to: &pod.spec, in: namespace, observed)
        addDrain(to: &pod.spec)
        PodRole.add(pullSecret: pullSecret, to: &pod.spec)
        PodSecurity("enforce", namespace: observed[.coreNamespace][ObjectKey("", namespace)]?.json)
            .setDefaults(in: &pod.json)
        pod.metadata.labels[PodRole.label] = PodRole.replica
        deployment.metadata.labels[PodRole.label] = PodRole.replica
        deployment.spec.template = pod
        return deployment.json
    }

    private func addDownload(to pod: inout PodSpec, in namespace: String, _ observed: Observed) {
        var volumes: [CoreV1.Volume] = pod.volumes
        guard let index = volumes.firstIndex(where: { $0.name == ModelVolume.name }),
            let model = ModelVolume(of: volumes[index].json)
        else { return }
        let source: CoreV1.Volume = volumes.remove(at: index)
        var settings = ServingV1.DownloadSettings(volume: source, namespace: namespace)
        var (store, part): (String, String?) = (Self.cacheVolume, nil)
        if volumes.contains(where: { $0.name == store }) {
            part = String(ModelVolume.nodeLabel(source.json.encodedText).suffix(24))
            if case var context = pod.securityContext ?? .absent, context.fsGroup == nil {
                context.fsGroup = PodRole.user
                context.fsGroupChangePolicy = "OnRootMismatch"
                pod.securityContext = context
            }
        } else {
            store = ModelVolume.name
            volumes.append(
                CoreV1.Volume.with {
                    $0.name = store
                    $0.emptyDir = .init(.emptyObject)
                })
        }
        settings.directory = Self.directory + (part.map { "/" + $0 } ?? "")
        var mounts: [CoreV1.VolumeMount] = [.init(store, at: Self.directory)]
        func mount(_ name: String) -> String {
            mounts.append(.init(name, at: "/mnt/" + name, readOnly: true))
            return "/mnt/" + name
        }
        if model.claimName != nil { settings.claim = mount(Self.claimVolume) }
        if !model.secretName.isEmpty {
            // Optional, so that the container starts and says that it is missing.
            let secret = CoreV1.SecretVolumeSource.with {
                $0.secretName = model.secretName
                $0.optional = true
            }
            volumes.append(
                CoreV1.Volume.with {
                    $0.name = Self.secretVolume
                    $0.secret = secret
                })
            settings.secret = mount(Self.secretVolume)
        }
        if let name = ModelUpload.modelName(in: model.uri),
            let owner = observed[.model][ObjectKey(namespace, name)]
        {
            settings.uploads = UploadPlanner.address(of: owner)
        }
        var download: Container = PodRole.download.container(
            ModelVolume.initContainer, image: image, settings, resources: Self.resources(of: pod))
        download.volumeMounts = mounts
        for index in pod.initContainers.indices {
            Self.giveModel(to: &pod.initContainers[index], in: store, below: part)
        }
        for index in pod.containers.indices {
            Self.giveModel(to: &pod.containers[index], in: store, below: part)
        }
        pod.initContainers.insert(download, at: 0)
        pod.volumes = volumes
    }

    /// The server's own, which cost the pod nothing more and keep its QoS class.
    private static func resources(of pod: PodSpec) -> ResourceRequirements {
        var resources: JSON = .emptyObject
        for field in ["requests", "limits"] {
            for name in ["cpu", "memory"] {
                guard let amount = pod.containers.first?.resources.json[field][name] else {
                    continue
                }
                resources[field][name] = amount
            }
        }
        return ResourceRequirements(resources)
    }

    private static func giveModel(
        to container: inout Container, in volume: String, below part: String?
    ) {
        var mounts: [CoreV1.VolumeMount] = container.volumeMounts
        if !mounts.contains(where: { $0.name == ModelVolume.name }) {
            mounts.append(.init(ModelVolume.name, at: "/mnt/keelson-model"))
        }
        container.volumeMounts = mounts
        let path: String = ModelVolume.path(
            in: container.json, volume: ModelVolume.name, folder: "")
        // First, so that other variables can refer to it.
        let variables: [CoreV1.EnvVar] = container.env
        if !variables.contains(where: { $0.name == "MODEL_PATH" }) {
            container.env = [CoreV1.EnvVar("MODEL_PATH", path)] + variables
        }
        for index in mounts.indices
        where part != nil && mounts[index].name == PythonServer.cacheVolume {
            mounts[index].name = volume
            mounts[index].subPath = "python"
        }
        for index in mounts.indices where mounts[index].name == ModelVolume.name {
            mounts[index].name = volume
            mounts[index].readOnly = true
            guard let part else { continue }
            let below: String = mounts[index][optional: \.subPath].map { "/" + $0 } ?? ""
            mounts[index].subPath = part + below
        }
        container.volumeMounts = mounts
    }

    private func addDrain(to pod: inout PodSpec) {
        guard !pod.hostNetwork else { return }
        var containers: [Container] = pod.containers
        // A scraper keeps its connection.
        let ports: [Int] = containers.flatMap(\.ports).filter { $0.name != "metrics" }.map(
            \.containerPort)
        let grace: Int = pod.terminationGracePeriodSeconds?.count ?? 30
        for index in containers.indices where containers[index].lifecycle?.preStop == nil {
            var lifecycle: CoreV1.Lifecycle = containers[index].lifecycle ?? .absent
            lifecycle.preStop = .with {
                $0.httpGet = PodRole.probe("/", port: PodRole.drainPort).httpGet
            }
            containers[index].lifecycle = lifecycle
        }
        let amounts: JSON = ["cpu": "50m", "memory": "32Mi"]
        containers.append(
            PodRole.drain.container(
                "keelson-drain", image: image,
                ServingV1.DrainSettings(ports: ports, seconds: min(grace, 1 << 31) * 9 / 10),
                resources: ResourceRequirements.with {
                    $0.requests = ResourceAmounts(amounts)
                    $0.limits = ResourceAmounts(amounts)
                }))
        pod.containers = containers
    }
}
