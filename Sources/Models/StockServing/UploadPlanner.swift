internal import ModelKinds
internal import ModelPlanning
package import Planning
package import ResourceModel

/// Keeps the file of an `upload://` Model in a claim. A pod receives it and hands it to the replicas, so
/// they need not share a node. That pod runs until the file has arrived, and while a revision uses it.
package struct UploadPlanner: Planner {
    package static let name: String = "model-upload-controller"
    package static let reads: [GroupVersionKind] = [
        .model, .deployment, .service, .persistentVolumeClaim,
    ]
    package static let directory: String = "/mnt/uploads"
    private static let label: String = "models.keelson.dev/upload"

    private let image: String
    private let pullSecret: String?

    package init(image: String, pullSecret: String? = nil) {
        (self.image, self.pullSecret) = (image, pullSecret)
    }

    /// Of the claim, the Deployment and the Service.
    package static func name(of model: Resource) -> String {
        GatewayContract.serviceName(of: model.name + "-upload")
    }

    /// The UID in the path keeps out those who may not read the Model.
    static func address(of model: Resource) -> String {
        "http://\(name(of: model)).\(model.namespace).svc/\(model.uid)"
    }

    /// The same on the API server.
    package static func proxyPath(of model: Resource) -> String {
        "/api/v1/namespaces/\(model.namespace)/services/\(name(of: model)):80/proxy/\(model.uid)"
    }

    package func keys(affectedBy object: Resource, in observed: Observed) -> [ObjectReference] {
        if object.kind == .model { return [object.reference] }
        if let name = object.annotation(ModelDeploymentPlanner.modelAnnotation) {
            return [ObjectReference(.model, object.namespace, name)]
        }
        return object.controller == nil ? [] : observed[.model].owners(of: object, kind: .model)
    }

    package func plan(_ reference: ObjectReference, in observed: Observed, at now: WallTime) -> Plan
    {
        var plan: Plan = Plan()
        guard let model = observed.object(reference),
            !model.isTerminating || model.finalizers == [ModelAPI.protectionFinalizer],
            let upload = ModelUpload(model.json)
        else { return plan }
        let name: String = Self.name(of: model)
        let labels: StringMap = [
            Self.label: name, PodRole.label: PodRole.upload.rawValue,
        ]
        // An upload leaves a tenth of its disk free, and the file system needs some.
        let gibibytes: Int64 = (upload.sizeBytes * 5 / 4) >> 30 + 1
        let claim = PersistentVolumeClaimSpec.with {
            $0.accessModes = ["ReadWriteOnce"]
            $0.resources.requests = ResourceAmounts(["storage": .string("\(gibibytes)Gi")])
        }
        // The pod is ready when it has the file.
        let service = CoreV1.ServiceSpec.with {
            $0.selector = labels
            $0.publishNotReadyAddresses = true
            $0.ports = [
                .with {
                    $0.port = 80
                    $0.targetPort = JSON(count: PodRole.uploadPort)
                }
            ]
        }
        plan.tellOfRefusal(for: model, in: observed, by: Self.name)
        plan.ensure(
            [
                PersistentVolumeClaim.named(name) { $0.spec = claim },
                CoreV1.Service.named(name) { $0.spec = service },
                Deployment.named(name) {
                    $0.spec = spec(name, labels, ModelsV1alpha1.Model(model.json))
                },
            ], labels: labels, ownedBy: model, in: observed)
        guard
            let keeper = observed[.deployment].owned(by: model.uid).first.map({
                Deployment($0.json)
            })
        else { return plan }
        // The first revision follows the upload by a moment, and need not wait for a new pod.
        let graceLeft: Int64 =
            60
            - now.seconds(
                since: keeper.status.conditions.first { $0.type == "Available" }?.lastTransitionTime
                    ?? now)
        let isFresh: Bool = keeper.status.readyReplicas > 0 && graceLeft > 0
        if isFresh { plan.append(.requeue(afterSeconds: graceLeft)) }
        let isNeeded: Bool =
            upload.phase == nil || isFresh
            || observed[.deployment].inNamespace(model.namespace).contains {
                $0.annotation(ModelDeploymentPlanner.modelAnnotation) == model.name
            }
        let (present, wanted): (Int, Int) = (keeper.spec.replicas ?? 1, isNeeded ? 1 : 0)
        if upload.phase == nil, keeper.status.readyReplicas > 0 {
            var status: ModelsV1alpha1.ModelStatus = ModelsV1alpha1.Model(model.json).status
            status.upload = ModelUpload.Phase.stored.rawValue
            plan.updateStatus(of: model, to: status.json)
        } else if present != wanted {
            plan.append(
                .scale(
                    keeper.reference, from: present, to: wanted,
                    resourceVersion: keeper.resourceVersion))
        }
        return plan
    }

    private func spec(_ name: String, _ labels: StringMap, _ model: ModelsV1alpha1.Model)
        -> DeploymentSpec
    {
        var settings = ModelsV1alpha1.Model(.emptyObject)
        settings.metadata.name = model.name
        settings.metadata.namespace = model.namespace
        settings.metadata.uid = model.uid
        settings.spec.uri = model.spec.uri
        settings.spec.sha256 = model.spec.sha256
        settings.spec.sizeBytes = model.spec.sizeBytes
        var container: Container = PodRole.upload.container(
            "upload", image: image, settings, resources: PodRole.resources(memoryLimit: "256Mi"))
        container.volumeMounts = [.init("upload", at: Self.directory)]
        container.readinessProbe = PodRole.probe("/readyz", port: PodRole.uploadPort)
        var spec: DeploymentSpec = PodRole.deploymentSpec(
            labels, replicas: 1, pullSecret: pullSecret,
            pod: PodSpec.with {
                $0.containers = [container]
                $0.automountServiceAccountToken = false
                $0.securityContext = .with {
                    $0.fsGroup = PodRole.user
                    $0.fsGroupChangePolicy = "OnRootMismatch"
                }
                $0.volumes = [
                    .with {
                        $0.name = "upload"
                        $0.persistentVolumeClaim = .with { $0.claimName = name }
                    }
                ]
            })
        spec.strategy.type = "Recreate"
        return spec
    }
}
