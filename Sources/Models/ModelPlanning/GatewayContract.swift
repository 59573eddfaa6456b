package import GatewayModel
package import ModelKinds
internal import ModelRouting
package import Planning
package import ResourceModel

/// How the controller and the gateways talk through the API. Settings go down in annotations of
/// the model's Service. Counts come back in one Lease for each deployment and node. Gateways that
/// are pods share one Lease, in which each has an annotation.
package enum GatewayContract {
    package static let settingsAnnotation: String = "keelson.dev/gateway"
    package static let keysAnnotation: String = "models.keelson.dev/api-keys"
    package static let reportAnnotation: String = "models.keelson.dev/report"
    package static let deploymentLabel: String = "models.keelson.dev/deployment"
    /// On gateways that are pods and on what they share, with the name of the ModelDeployment.
    package static let gatewayLabel: String = "models.keelson.dev/gateway"

    /// A gateway with requests in flight writes more often than this; an older load is stale.
    private static let loadSeconds: Int64 = 30

    /// The route of a model's Service, without replicas; nil for any other Service.
    package static func route(of service: Resource) -> Route? {
        guard
            let settings = parsed(service.annotation(settingsAnnotation)).map(
                ServingV1.GatewaySettings.init)
        else { return nil }
        var route: Route = Route()
        (route.namespace, route.name) = (service.namespace, service.name)
        route.model = settings.model ?? service.name
        route.deployment = settings.deployment ?? service.name
        route.concurrencyLimit = number(settings.concurrency).flatMap { $0 > 0 ? $0 : nil }
        route.timeoutSeconds = number(settings.timeoutSeconds)
        route.queueLimit = number(settings.queueLimit) ?? 0
        route.queueSeconds = number(settings.queueSeconds) ?? 0
        if let most = number(settings.backlog.replicas) {
            route.backlog = Backlog.Settings(
                replicas: most, requests: number(settings.backlog.requests) ?? 1)
        }
        route.settings.openAI = settings.openAI
        route.settings[optional: \.scaleMetrics] = settings[optional: \.scaleMetrics]
        // Keys that cannot be read admit nobody.
        route.policy["apiKeys"] = service.annotation(keysAnnotation).map { parsed($0) ?? [] }
        let shares: JSON? = parsed(service.annotation(EndpointSlicePlanner.trafficAnnotation))
        for member in shares.objectValue?.members ?? [] {
            route.shares[member.name] = number(member.value.integerValue)
        }
        guard let given = settings.trial else { return route }
        var trial = Trial(given)
        trial.margins = margins(given.analysis)
        route.trial = trial
        return route
    }

    /// The deployment's own name, unless that is none for a Service, as `qwen2.5-7b` is not.
    package static func serviceName(of deployment: String) -> String {
        let isLabel: Bool =
            deployment.utf8.count <= 63 && !deployment.contains(".")
            && deployment.first?.isLetter == true
        guard !isLabel else { return deployment }
        let start: String = deployment.first?.isLetter == true ? "" : "m"
        let stem: String = String((start + deployment.map { $0 == "." ? "-" : $0 }).prefix(50))
        return stem + "-" + ChildNames.hash(.string(deployment), collisions: 0)
    }

    /// Reads `spec.rollout.analysis`.
    static func margins(_ analysis: ModelsV1alpha1.ModelAnalysis) -> RolloutMargins {
        var margins: RolloutMargins = RolloutMargins()
        margins.errorPercent = number(analysis.maxErrorRateIncrease) ?? margins.errorPercent
        margins.latencyPercent = number(analysis.maxLatencyIncreasePercent)
        margins.disagreementPercent = number(analysis.maxDisagreementPercent)
        margins.firstTokenPercent = number(analysis.maxTimeToFirstTokenIncreasePercent)
        margins.perTokenPercent = number(analysis.maxTimePerTokenIncreasePercent)
        return margins
    }

    /// The Lease in which a node reports on the ModelDeployment that owns a Service.
    package static func lease(
        _ report: RouteReport, of service: Resource, on node: String, at now: WallTime
    ) -> JSON? {
        guard var owner = service.controller.map({ MetaV1.OwnerReference($0.json) }) else {
            return nil
        }
        owner.blockOwnerDeletion = nil
        let suffix: String = "gateway-" + ChildNames.hash(.string(node), collisions: 0)
        return CoordinationV1.Lease.with {
            $0.metadata.name = "\(service.name)-\(suffix)"
            $0.metadata.namespace = service.namespace
            $0.metadata.labels = [deploymentLabel: service.name]
            $0.metadata.annotations = [reportAnnotation: text(of: report)]
            $0.metadata.ownerReferences = [owner]
            $0.spec.holderIdentity = node
            $0.spec.renewTime = Timestamp.text(microseconds: now.seconds * 1_000_000)
        }.json
    }

    /// Whether a Lease is the one that `node` writes about a model's Service. So a node has one voice,
    /// and none for another deployment.
    package static func isReport(_ given: JSON, of service: JSON, on node: String) -> Bool {
        let model: Resource = Resource(service)
        guard route(of: model) != nil,
            let own = lease(RouteReport(), of: model, on: node, at: WallTime(seconds: 0)).map(
                Resource.init)
        else { return false }
        let report = Resource(given)
        return report.name == own.name && report.owners.map(\.uid) == own.owners.map(\.uid)
            && report.labels[deploymentLabel] == own.labels[deploymentLabel]
    }

    /// The name of the Deployment, the Lease and all else that the gateway pods of a Service share.
    package static func sharedName(of service: String) -> String { service + "-gateway" }

    /// By its name too, which a node cannot choose for its own Lease.
    static func isShared(_ object: Resource) -> Bool {
        object.labels[gatewayLabel] != nil && object.name.hasSuffix(sharedName(of: ""))
    }

    /// The annotation of the shared Lease in which a gateway pod reports.
    package static func reportAnnotation(ofPod uid: String) -> String {
        "\(reportAnnotation)-\(uid)"
    }

    package static func text(of report: RouteReport) -> String { json(report).encodedText }

    private static func reports(in lease: Resource) -> [RouteReport] {
        let texts: [String?] =
            isShared(lease)
            ? lease.metadata.annotations.entries.filter { $0.key.hasPrefix(reportAnnotation) }.map(
                \.value)
            : [lease.annotation(reportAnnotation)]
        return texts.compactMap(parsed).map(report)
    }

    /// The sum of the gateways' reports. Counts of another trial than `trial` are left out.
    package static func total(of leases: [Resource], trial: String?, at now: WallTime)
        -> RouteReport
    {
        var total: RouteReport = RouteReport()
        var trials: CanaryReport?
        var usage: ModelUsage = ModelUsage()
        for var report in leases.flatMap(reports) {
            if let part = report.trial, part.id == trial {
                trials = trials ?? CanaryReport(id: part.id)
                trials?.add(part)
            }
            if now.seconds > report.lastActive + loadSeconds {
                (report.inFlight, report.queued) = (0, 0)
            }
            total.add(report)
            usage.add(report.usage, since: Int(now.seconds - loadSeconds))
        }
        (total.trial, total.usage) = (trials, usage)
        return total
    }

    private static func json(_ report: RouteReport) -> JSON {
        var result: JSON = [
            "inFlight": .number(report.inFlight), "queued": JSON(count: report.queued),
            "refused": JSON(count: report.refused), "lastActive": .integer(report.lastActive),
        ]
        for (name, counts) in report.revisions.sorted(by: { $0.key < $1.key }) {
            result["revisions"][name] = counts.json
        }
        result["trial"] = report.findings?.json
        result["usage"] = report.measures?.json
        return result
    }

    private static func report(_ json: JSON) -> RouteReport {
        var report: RouteReport = RouteReport()
        report.inFlight = min(max(0, json["inFlight"].numberValue ?? 0), 1e9)
        report.queued = number(json["queued"].integerValue) ?? 0
        report.refused = number(json["refused"].integerValue) ?? 0
        report.lastActive = Int64(json["lastActive"].count)
        for member in json["revisions"].objectValue?.members ?? [] {
            report.revisions[member.name] = RequestCounts(member.value)
        }
        report.findings = json["trial"].map(CodableJSON.init)
        report.measures = json["usage"].map(CodableJSON.init)
        return report
    }

    private static func number(_ value: (some BinaryInteger)?) -> Int? {
        value.map { max(0, Int(Int32(clamping: $0))) }
    }

    /// `spec.logger`, as a model's Service has it.
    package static func logger(of service: Resource) -> ServingV1.PayloadSink? {
        guard let text = service.annotation(settingsAnnotation), text.contains("logger") else {
            return nil
        }
        return ServingV1.GatewaySettings(parsed(text) ?? .null).logger
    }

    private static func parsed(_ text: String?) -> JSON? { text.flatMap { try? JSON(parsing: $0) } }
}
