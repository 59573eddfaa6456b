internal import ModelKinds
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
        var annotations: StringMap = [
            EndpointSlicePlanner.trafficAnnotation: shares.encodedText,
            GatewayContract.settingsAnnotation: gatewaySettings.json.encodedText,
        ]
        let wanted: [CoreV1.ServicePort] =
            (try? target.get())?.servicePorts.map(CoreV1.ServicePort.init) ?? []
        guard let service else {
            annotations[GatewayContract.keysAnnotation] = apiKeys?.annotation
            if !wanted.isEmpty { plan.append(.create(newService(annotations, ports: wanted))) }
            return
        }
        var patch: CoreV1.Service = .absent
        for (key, value) in annotations.entries where service.annotation(key)?.exact != value.exact
        {
            patch.metadata.annotations[key] = value
        }
        // Ports that a user added or changed are left alone.
        let present: [CoreV1.ServicePort] = CoreV1.Service(service.json).spec.ports
        let missing: [CoreV1.ServicePort] = wanted.filter { port in
            !present.contains { $0.name == port.name || $0.port == port.port }
        }
        if !missing.isEmpty {
            patch.spec.ports = present + missing
            patch.metadata.resourceVersion = service.resourceVersion
        }
        guard !patch.isAbsent else { return }
        plan.append(.patch(service.reference, patch.json))
        if patch.metadata.annotations[EndpointSlicePlanner.trafficAnnotation] != nil {
            tell(.normal, "TrafficChanged", "Requests go by \(shares.encodedText)")
        }
    }

    private var gatewaySettings: ServingV1.GatewaySettings {
        let spec: ModelsV1alpha1.ModelDeploymentSpec = deployment.spec
        var settings = ServingV1.GatewaySettings(
            model: spec.model[optional: \.name] ?? deployment.name)
        if !spec.logger.isAbsent {
            settings.logger = ServingV1.PayloadSink(spec.logger.json)
            settings.logger?.labels = spec.template.metadata.labels
        }
        if serviceName != deployment.name { settings.deployment = deployment.name }
        settings.concurrency = spec[optional: \.containerConcurrency]
        settings.timeoutSeconds = spec[optional: \.timeoutSeconds]?.count
        // Requests wait for a replica that is on its way, not for one that is known to fail.
        let isFailing: Bool =
            lastFailure.reason != "Unschedulable" && !deployment.recreates && fallback == nil
            && lastFailure[optional: \.modelRevisionName].map {
                traffic[$0] == 100 || stable == nil
            }
                == true
        if !scaling.isStopped, !isFailing {
            settings.queueLimit = spec.maxQueuedRequests ?? 1_000
            settings.queueSeconds = deployment.progressDeadlineSeconds
        }
        addServingSettings(to: &settings)
        let id: String? = Self.trialID(progress: progress, fallback: fallback)
        if let id, let progress, progress.percent != nil {
            settings.trial = ServingV1.Trial(
                id: id, candidate: progress.revision, stable: stable ?? "",
                shadows: progress.phase == .shadowing)
        } else if let stable, let id, let previous = fallback?.revision {
            settings.trial = ServingV1.Trial(id: id, candidate: stable, stable: previous)
        } else {
            return settings
        }
        let rollout: ModelsV1alpha1.ModelRollout = spec.rollout
        settings.trial?.analysis = rollout.analysis
        settings.trial?.sessionHeader = rollout[optional: \.sessionHeader]
        settings.trial?.webhook = webhookSettings
        if progress?.phase == .checking, !asksWebhook {
            settings.trial?[optional: \.checks] = rollout[optional: \.checks]?.map(\.json)
        }
        // With Recreate the old revision cannot run beside the new one.
        if rollout.replay == false || deployment.recreates {
            settings.trial?.replays = false
        }
        return settings
    }

    private func newService(_ annotations: StringMap, ports: [CoreV1.ServicePort]) -> JSON {
        CoreV1.Service.with {
            $0.metadata = childMetadata(serviceName)
            $0.metadata.annotations = annotations
            $0.spec.type = "ClusterIP"
            $0.spec.selector =
                settings.gateways?.selector(of: Resource(deployment.json)) ?? $0.metadata.labels
            $0.spec.ports = ports
        }.json
    }
}
