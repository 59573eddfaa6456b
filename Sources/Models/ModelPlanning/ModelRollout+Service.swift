internal import ModelRouting
internal import Planning
internal import ResourceModel

/// The Service of a ModelDeployment, whose annotations configure the gateways.
extension ModelRollout {
    var serviceName: String { GatewayContract.serviceName(of: deployment.name) }
    private var serviceKey: ObjectKey { ObjectKey(deployment.namespace, serviceName) }

    /// The Service of that name, if it is ours.
    var service: Resource? {
        let found: Resource? = observed[.service][serviceKey]
        return found?.controller?.uid == deployment.uid ? found : nil
    }

    var isServiceNameTaken: Bool { service == nil && observed[.service][serviceKey] != nil }

    mutating func prepareService() {
        guard !isServiceNameTaken else { return }
        var shares: JSON = .emptyObject
        for (name, share) in traffic.sorted(by: { $0.key < $1.key }) {
            shares[name] = JSON(count: share)
        }
        var annotations: JSON = [
            EndpointSlicePlanner.trafficAnnotation: .string(shares.encodedText),
            GatewayContract.settingsAnnotation: .string(gatewaySettings.encodedText),
        ]
        let wanted: [JSON] = (try? target.get())?.servicePorts ?? []
        guard let service else {
            annotations[GatewayContract.keysAnnotation] = apiKeys?.annotation
            if !wanted.isEmpty { plan.append(.create(newService(annotations, ports: wanted))) }
            return
        }
        var patch: JSON = .emptyObject
        for member in annotations.objectValue?.members ?? []
        where service.metadata["annotations"][member.name] != member.value {
            patch["metadata"]["annotations"][member.name] = member.value
        }
        // Ports that a user added or changed are left alone.
        let present: [JSON] = service.json["spec"]["ports"].arrayValue ?? []
        let missing: [JSON] = wanted.filter { port in
            !present.contains { $0["name"] == port["name"] || $0["port"] == port["port"] }
        }
        if !missing.isEmpty {
            patch["spec"]["ports"] = .array(present + missing)
            patch["metadata"]["resourceVersion"] = .string(service.resourceVersion)
        }
        guard patch != .emptyObject else { return }
        plan.append(.patch(service.reference, patch))
        if patch["metadata"]["annotations"][EndpointSlicePlanner.trafficAnnotation] != nil {
            tell(.normal, "TrafficChanged", "Requests go by \(shares.encodedText)")
        }
    }

    private var gatewaySettings: JSON {
        var settings: JSON = [
            "model": deployment.json["spec"]["model"]["name"] ?? .string(deployment.name)
        ]
        if var logger = deployment.json["spec"]["logger"] {
            logger["labels"] = deployment.json["spec"]["template"]["metadata"]["labels"]
            settings["logger"] = logger
        }
        if serviceName != deployment.name { settings["deployment"] = .string(deployment.name) }
        settings["concurrency"] = deployment.json["spec"]["containerConcurrency"]
        settings["timeoutSeconds"] = deployment.json["spec"]["timeoutSeconds"]
        // Requests wait for a replica that is on its way, not for one that is known to fail.
        let isFailing: Bool =
            failure["reason"] != "Unschedulable" && !deployment.recreates && fallback == nil
            && failure["modelRevisionName"].stringValue.map { traffic[$0] == 100 || stable == nil }
                == true
        if !scaling.isStopped, !isFailing {
            settings["queueLimit"] = deployment.json["spec"]["maxQueuedRequests"] ?? 1_000
            settings["queueSeconds"] = JSON(count: deployment.progressDeadlineSeconds)
        }
        addServingSettings(to: &settings)
        let id: JSON? = Self.trialID(progress: progress, fallback: fallback).map(JSON.string)
        if let id, let progress, progress.percent != nil {
            settings["trial"] = [
                "id": id, "candidate": .string(progress.revision), "stable": .string(stable ?? ""),
                "shadows": .bool(progress.phase == .shadowing),
            ]
        } else if let stable, let id, let previous = fallback?.revision {
            settings["trial"] = [
                "id": id, "candidate": .string(stable), "stable": .string(previous),
            ]
        } else {
            return settings
        }
        let rollout: JSON? = deployment.json["spec"]["rollout"]
        settings["trial"]["analysis"] = rollout["analysis"]
        settings["trial"]["sessionHeader"] = rollout["sessionHeader"]
        settings["trial"]["webhook"] = webhookSettings
        if progress?.phase == .checking, !asksWebhook {
            settings["trial"]["checks"] = rollout["checks"]
        }
        // With Recreate the old revision cannot run beside the new one.
        if rollout["replay"] == false || deployment.recreates {
            settings["trial"]["replays"] = false
        }
        return settings
    }

    private func newService(_ annotations: JSON, ports: [JSON]) -> JSON {
        let labels: JSON = [ModelRevision.deploymentLabel: .string(deployment.name)]
        let selector: JSON = settings.gateways?.selector(of: Resource(deployment.json)) ?? labels
        return [
            "apiVersion": "v1", "kind": "Service",
            "metadata": [
                "name": .string(serviceName), "namespace": .string(deployment.namespace),
                "labels": labels, "annotations": annotations,
                "ownerReferences": [deployment.controllerReference],
            ],
            "spec": ["type": "ClusterIP", "selector": selector, "ports": .array(ports)],
        ]
    }
}
