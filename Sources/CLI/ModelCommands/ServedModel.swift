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
    static func identify(_ deployment: JSON, _ session: Session) throws -> (
        model: String, format: String
    ) {
        let source: JSON? = deployment["spec"]["model"]
        guard let name = source["name"].stringValue else {
            return (deployment.objectName, source["format"]["name"].stringValue ?? "")
        }
        let versions: [JSON] = try ModelObjects.versions(of: name, in: session.namespace, session)
        let chosen: JSON? =
            versions.first { $0["spec"]["version"] == source["version"] } ?? versions.last
        return (name, chosen["spec"]["format"]["name"].stringValue ?? "")
    }

    /// Sends a request through the API server and its node's gateway.
    /// - Throws: `APIFailure` with the status and the body, for a response other than 2xx.
    func send(
        _ path: String, body: Bytes?, revision: String? = nil, onPiece: @escaping (Bytes) -> Void
    ) throws {
        if body?.count ?? 0 > 3 << 20, try session.isKeelson() {
            throw APIFailure(
                413, .unknown,
                "the API server passes on bodies of up to 3 MiB. Send fewer rows, or use: keelson port-forward service/"
                    + GatewayContract.serviceName(of: place.name) + " 8080:80")
        }
        let service: String = GatewayContract.serviceName(of: place.name)
        var request: ClusterClient.Request = ClusterClient.Request(
            body == nil ? "GET" : "POST",
            "/api/v1/namespaces/\(place.namespace)/services/\(service):80/proxy\(path)")
        (request.body, request.accept) = (body, "*/*")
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
        while ContinuousClock.now < deadline {
            var seen: JSON = .null
            // Time alone can decide, so the watch ends every few seconds.
            _ = try Waiting(session, timeout: min(.seconds(3), waitTimeout)).follow(place) {
                object in
                guard let object else { throw CommandFailure("\(place.printed) has been deleted") }
                seen = object
                guard case .waiting(let text) = ModelRollouts.progress(object) else { return true }
                if Self.failure(of: object)["exitCode"] != nil { return true }
                line?.show(PlainText.line(text))
                return false
            }
            let failure: JSON? = Self.failure(of: seen)
            failingSince = failure == nil ? nil : failingSince ?? .now
            let lasted: Duration = failingSince?.duration(to: .now) ?? .zero
            let isInvalid: Bool = seen["status"]["modelStatus"]["transitionStatus"] == "InvalidSpec"
            switch ModelRollouts.progress(seen) {
            case .done(let text):
                let mismatch: LibraryMismatch? = LibraryMismatch(of: seen)
                if let mismatch, mismatch.predictsWrongly, seen["status"]["rollout"] == nil {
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
                guard failure["exitCode"] != nil || lasted > Self.graceTime else { continue }
                throw try giveUp(seen, failure["message"].stringValue ?? "")
            }
        }
        throw CommandFailure(
            "timed out; follow the rollout with: keelson rollout status modeldeployment/\(place.name)"
        )
    }

    /// Nil unless the status is about the present spec.
    private static func failure(of object: JSON) -> JSON? {
        object["status"]["observedGeneration"] == object["metadata"]["generation"]
            ? object["status"]["modelStatus"]["lastFailureInfo"] : nil
    }

    /// The controller would retry a revision that does not start until its deadline.
    private func giveUp(_ object: JSON, _ cause: String) throws -> CommandFailure {
        guard object["status"]["latestReadyRevision"] != nil,
            let id = object["status"]["rollout"]["id"]
        else {
            return verdict(
                "modeldeployment \(GoText.quoted(place.name)) does not start: \(cause)", object)
        }
        _ = try session.patch(
            place, ["metadata": ["annotations": [ModelDeploymentPlanner.abortAnnotation: id]]],
            type: .merge,
            manager: "kubectl-serve")
        let hasEnded: Bool = try Waiting(session, timeout: .seconds(60)).follow(place) {
            $0["status"]["rollout"]["phase"] == "RolledBack" || $0["status"]["rollout"]["id"] != id
        }
        let outcome: String = hasEnded ? "was rolled back" : "is being rolled back"
        return verdict("modeldeployment \(GoText.quoted(place.name)) \(outcome): \(cause)", object)
    }

    private func verdict(_ text: String, _ object: JSON) -> CommandFailure {
        var lines: [String] = text.split(separator: "\n").map(String.init)
        let (stable, failure): (JSON?, JSON?) = (
            object["status"]["latestReadyRevision"], Self.failure(of: object)
        )
        if let mismatch = LibraryMismatch(of: object) {
            lines.append("Warning: " + mismatch.message)
        }
        if failure["exitCode"] == 137 {
            lines.append("If it ran out of memory, give it more with --memory.")
        }
        if failure["message"].stringValue?.hasPrefix("check ") == true,
            object["spec"]["rollout"]["checks"][0] == ExampleRequest(of: object)?.json
        {
            lines.append(
                "The previous version answers that request. If the inputs are meant to change, add --no-check."
            )
        }
        if let name = stable.stringValue, stable != object["status"]["latestCreatedRevision"] {
            lines.append("Revision \(name) keeps serving.")
        } else if stable == nil, object["status"]["rollout"]["phase"] == "RolledBack" {
            lines.append("To remove it, run: keelson delete modeldeployment \(place.name)")
        } else if stable == nil {
            lines.append(
                "It is retried until you run: keelson delete modeldeployment \(place.name)")
        }
        return CommandFailure(lines.joined(separator: "\n"))
    }
}
