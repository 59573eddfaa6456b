internal import ClusterAccess
internal import CommandSupport
internal import HTTPClient
internal import HostSystem
internal import ModelKinds
internal import ModelPlanning
internal import ModelSources
internal import Objects
internal import Primitives
internal import ResourceModel

/// A ModelDeployment as `model serve` and `model call` use it.
struct ServedModel {
    /// How long a failure other than a crash may last, such as a full node or a download that is retried.
    static let graceTime: Duration = .seconds(20)

    let place: ObjectPlace
    let session: Session
    var apiKey: String? = Standard.variable("KEELSON_API_KEY")

    init(_ place: ObjectPlace, _ session: Session) { (self.place, self.session) = (place, session) }

    /// The name by which its server knows the model, and its format.
    static func identify(_ deployment: ModelsV1alpha1.ModelDeployment, _ session: Session) throws
        -> (
            model: String, format: String
        )
    {
        let source: ModelsV1alpha1.ModelDeploymentModel = deployment.spec.model
        guard let name = source[optional: \.name] else {
            return (deployment.name, source.format.name)
        }
        let versions: [ModelsV1alpha1.Model] = try ModelObjects.versions(
            of: name, in: session.namespace, session)
        let chosen: ModelsV1alpha1.Model? =
            versions.first { $0.spec.version == source.version } ?? versions.last
        return (name, chosen?.spec.format.name ?? "")
    }

    /// The sha256 of the files that the pods of its latest revision have; empty unless they report one and the same.
    func fetchedDigest() throws -> String {
        let deployment = try ModelsV1alpha1.ModelDeployment(session.find(place) ?? .null)
        guard let revision = deployment.status[optional: \.latestCreatedRevision] else { return "" }
        var digests: Set<String> = []
        for pod in try session.listIfPermitted("pods", in: place.namespace) ?? []
        where Resource(pod).labels[ModelAPI.revisionLabel].stringValue == revision {
            if case .fetched(let digest, _) = ModelReport(of: pod) { digests.insert(digest) }
        }
        return digests.count == 1 ? digests.removeFirst() : ""
    }

    /// Sends a request through the API server and its node's gateway.
    /// - Throws: `APIFailure` with the status and the body, for a response other than 2xx.
    func send(
        _ path: String, body: Bytes?, mediaType: String? = nil, revision: String? = nil,
        onPiece: @escaping (Bytes) -> Void
    ) throws {
        if body?.count ?? 0 > 3 << 20, try session.isKeelson() {
            throw APIFailure(
                413, .unknown,
                "the API server passes on bodies of up to 3 MiB. Send the rows with --file, or use: keelson port-forward service/"
                    + GatewayContract.serviceName(of: place.name) + " 8080:80")
        }
        let service: String = GatewayContract.serviceName(of: place.name)
        var request: ClusterClient.Request = ClusterClient.Request(
            body == nil ? "GET" : "POST",
            "/api/v1/namespaces/\(place.namespace)/services/\(service):80/proxy\(path)")
        (request.body, request.accept) = (body, "*/*")
        if let mediaType { request.contentType = mediaType }
        if let apiKey { request.headers.append(HTTPHeader("x-api-key", apiKey)) }
        if let revision { request.headers.append(HTTPHeader("x-keelson-revision", revision)) }
        try session.client.stream(request, timeout: session.client.requestTimeout) {
            onPiece($0)
            return true
        }
    }

    /// Returns once the requested revision serves, or waits as a canary. One that fails is given up.
    func awaitVerdict(within waitTimeout: Duration, isSaid: Bool) throws {
        let line: LiveLine? = isSaid ? LiveLine(isSaidOnPipes: true) : nil
        defer { line?.end() }
        let deadline: ContinuousClock.Instant = .now + waitTimeout
        var failingSince: ContinuousClock.Instant?
        var step: String?
        while ContinuousClock.now < deadline {
            var seen: ModelsV1alpha1.ModelDeployment = .absent
            // Time alone can decide, so the watch ends every few seconds.
            _ = try Waiting(session, timeout: min(.seconds(3), waitTimeout)).follow(place) {
                object in
                guard let object else { throw CommandFailure("\(place.printed) has been deleted") }
                seen.json = object
                guard case .waiting(let text) = ModelFindings.progress(object) else { return true }
                if Self.failure(of: seen).exitCode != nil { return true }
                line?.show(PlainText.line(ModelFindings.isStarting(object) ? step ?? text : text))
                return false
            }
            if isSaid, ModelFindings.isStarting(seen.json) { step = latestStep(of: seen) ?? step }
            let failure: ModelsV1alpha1.FailureInfo = Self.failure(of: seen)
            failingSince = failure.isAbsent ? nil : failingSince ?? .now
            let lasted: Duration = failingSince?.duration(to: .now) ?? .zero
            let isInvalid: Bool = seen.status.modelStatus.transitionStatus == "InvalidSpec"
            switch ModelFindings.progress(seen.json) {
            case .done(let text):
                let mismatch: LibraryMismatch? = LibraryMismatch(of: seen.json)
                if let mismatch, mismatch.predictsWrongly, seen.status.rollout.isAbsent {
                    throw CommandFailure(mismatch.message)
                }
                line?.end(text)
                if let mismatch {
                    Standard.complain("Warning: " + PlainText.line(mismatch.message))
                }
                return
            // The controller may hear of the deployment before it hears of the Model.
            case .failed where isInvalid && lasted < .seconds(2): Standard.pause(.milliseconds(200))
            case .failed(let text): throw verdict(text, seen)
            default:
                guard failure.exitCode != nil || lasted > Self.graceTime else { continue }
                throw try giveUp(seen, failure.message)
            }
        }
        throw CommandFailure(
            "timed out; follow the rollout with: keelson rollout status modeldeployment/\(place.name)"
        )
    }

    /// What the new revision's replica is doing, from its log.
    private func latestStep(of deployment: ModelsV1alpha1.ModelDeployment) -> String? {
        // The command works without the steps, so it needs no permission for pods or their logs.
        let pods: [JSON]? = try? session.list(
            session.directory.kind(named: "pods"), namespace: place.namespace,
            labels: "\(ModelAPI.revisionLabel)=\(deployment.status.latestCreatedRevision)"
        ).items
        guard let pod = pods?.first else { return nil }
        var request = ClusterClient.Request(
            "GET", "/api/v1/namespaces/\(place.namespace)/pods/\(pod.objectName)/log")
        request.accept = "*/*"
        request.query = [("container", "server"), ("tailLines", "20"), ("limitBytes", "20000")]
        guard let log = try? session.client.bytes(request) else { return nil }
        let lines: [Substring] = String(decoding: log, as: UTF8.self).split(separator: "\n")
        return lines.last { $0.hasPrefix(PythonServer.stepPrefix) }.map { String($0) }
    }

    /// Absent unless the status is about the present spec.
    private static func failure(of object: ModelsV1alpha1.ModelDeployment)
        -> ModelsV1alpha1.FailureInfo
    {
        object.status.observedGeneration == object.metadata.generation
            ? object.status.modelStatus.lastFailureInfo : .absent
    }

    /// The controller would retry a revision that does not start until its deadline.
    private func giveUp(_ object: ModelsV1alpha1.ModelDeployment, _ cause: String) throws
        -> CommandFailure
    {
        guard !object.status.latestReadyRevision.isEmpty,
            let id = object.status.rollout[optional: \.id]
        else {
            return verdict(
                "modeldeployment \(GoText.quoted(place.name)) does not start: \(cause)", object)
        }
        _ = try session.patch(
            place, Resource.annotationPatch([ModelDeploymentPlanner.abortAnnotation: id]),
            type: .merge,
            manager: "kubectl-serve")
        let hasEnded: Bool = try Waiting(session, timeout: .seconds(60)).follow(place) {
            let rollout: ModelsV1alpha1.ModelRolloutStatus = ModelsV1alpha1.ModelDeployment(
                $0 ?? .null
            ).status.rollout
            return rollout.phase == "RolledBack" || rollout.id != id
        }
        let outcome: String = hasEnded ? "was rolled back" : "is being rolled back"
        return verdict("modeldeployment \(GoText.quoted(place.name)) \(outcome): \(cause)", object)
    }

    private func verdict(_ text: String, _ object: ModelsV1alpha1.ModelDeployment) -> CommandFailure
    {
        var lines: [String] = text.split(separator: "\n").map(String.init)
        let stable: String? = object.status[optional: \.latestReadyRevision]
        let failure: ModelsV1alpha1.FailureInfo = Self.failure(of: object)
        if let mismatch = LibraryMismatch(of: object.json) {
            lines.append("Warning: " + mismatch.message)
        }
        if failure.exitCode == 137 {
            lines.append("If it ran out of memory, give it more with --memory.")
        }
        if failure.message.hasPrefix("check "),
            object.spec.rollout.checks.first?.json == ExampleRequest(of: object.json)?.json
        {
            lines.append(
                "The previous version answers that request. If the inputs are meant to change, add --no-check."
            )
        }
        if let name = stable, stable != object.status.latestCreatedRevision {
            lines.append("Revision \(name) keeps serving.")
        } else if stable == nil, object.status.rollout.phase == "RolledBack" {
            lines.append("To remove it, run: keelson delete modeldeployment \(place.name)")
        } else if stable == nil {
            lines.append(
                "It is retried until you run: keelson delete modeldeployment \(place.name)")
        }
        return CommandFailure(lines.joined(separator: "\n"))
    }
}
