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
        let labels: JSON = [
            Self.label: .string(name), PodRole.label: .string(PodRole.upload.rawValue),
        ]
        // An upload leaves a tenth of its disk free, and the file system needs some.
        let gibibytes: Int64 = (upload.sizeBytes * 5 / 4) >> 30 + 1
        let claim: JSON = [
            "accessModes": ["ReadWriteOnce"],
            "resources": ["requests": ["storage": .string("\(gibibytes)Gi")]],
        ]
        // The pod is ready when it has the file.
        let service: JSON = [
            "selector": labels, "publishNotReadyAddresses": true,
            "ports": [["port": 80, "targetPort": JSON(count: PodRole.uploadPort)]],
        ]
        plan.tellOfRefusal(for: model, in: observed, by: Self.name)
        plan.ensure(
            [
                GroupVersionKind.persistentVolumeClaim.object(name, ["spec": claim]),
                GroupVersionKind.service.object(name, ["spec": service]),
                GroupVersionKind.deployment.object(name, ["spec": spec(name, labels, model)]),
            ], labels: labels, ownedBy: model, in: observed)
        guard let keeper = observed[.deployment].owned(by: model.uid).first else { return plan }
        // The first revision follows the upload by a moment, and need not wait for a new pod.
        let graceLeft: Int64 =
            60
            - now.seconds(
                since: WallTime(Conditions(keeper)["Available"]["lastTransitionTime"]) ?? now)
        let isFresh: Bool = keeper.integer("status.readyReplicas") ?? 0 > 0 && graceLeft > 0
        if isFresh { plan.append(.requeue(afterSeconds: graceLeft)) }
        let isNeeded: Bool =
            upload.phase == nil || isFresh
            || observed[.deployment].inNamespace(model.namespace).contains {
                $0.annotation(ModelDeploymentPlanner.modelAnnotation) == model.name
            }
        let (present, wanted): (Int, Int) = (keeper.integer("spec.replicas") ?? 1, isNeeded ? 1 : 0)
        if upload.phase == nil, keeper.integer("status.readyReplicas") ?? 0 > 0 {
            var status: JSON = model.json["status"] ?? .emptyObject
            status["upload"] = .string(ModelUpload.Phase.stored.rawValue)
            plan.updateStatus(of: model, to: status)
        } else if present != wanted {
            plan.append(
                .scale(
                    keeper.reference, from: present, to: wanted,
                    resourceVersion: keeper.resourceVersion))
        }
        return plan
    }

    private func spec(_ name: String, _ labels: JSON, _ model: Resource) -> JSON {
        var settings: JSON = .emptyObject
        for field in ["name", "namespace", "uid"] {
            settings["metadata"][field] = model.metadata[field]
        }
        for field in ["uri", "sha256", "sizeBytes"] {
            settings["spec"][field] = model.json["spec"][field]
        }
        var container: JSON = PodRole.upload.container(
            "upload", image: image, settings, resources: PodRole.resources(memoryLimit: "256Mi"))
        container["volumeMounts"] = [["name": "upload", "mountPath": .string(Self.directory)]]
        container["readinessProbe"] = PodRole.probe("/readyz", port: PodRole.uploadPort)
        var spec: JSON = PodRole.deploymentSpec(
            labels, replicas: 1, pullSecret: pullSecret,
            pod: [
                "containers": [container], "automountServiceAccountToken": false,
                "securityContext": [
                    "fsGroup": PodRole.user, "fsGroupChangePolicy": "OnRootMismatch",
                ],
                "volumes": [
                    ["name": "upload", "persistentVolumeClaim": ["claimName": .string(name)]]
                ],
            ])
        spec["strategy"] = ["type": "Recreate"]
        return spec
    }
}
