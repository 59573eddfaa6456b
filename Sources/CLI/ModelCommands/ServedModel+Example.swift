internal import APIClient
internal import ClusterAccess
internal import CommandSupport
internal import HostSystem
internal import ModelKinds
internal import ModelRouting
internal import ModelSources
internal import Objects
internal import Primitives
internal import ResourceModel

/// A request that the model answers, and its answers to an example.
extension ServedModel {
    /// What the Python server has found when it loaded the model; nil for another server.
    func serverExample(of revision: String? = nil) throws -> (
        request: ExampleRequest?, notes: [String]
    )? {
        let route: String =
            PythonServer.examplePath + "?token=" + ObjectClient.escaped(try token(of: revision))
        do {
            // Another server may respond with anything.
            let page: Bytes = try ask(route, body: nil, revision: revision)
            guard let json = try? JSON(parsing: page), let path = json["path"].stringValue,
                let notes = json["notes"].arrayValue
            else { return nil }
            let request: ExampleRequest? = json["request"].flatMap {
                $0.isNull ? nil : ExampleRequest(path: path, body: $0.encodedText)
            }
            return (
                request,
                notes.flatMap { ($0.stringValue ?? "").split(separator: "\n") }.map {
                    PlainText.line(String($0))
                }
            )
        } catch let failure as APIFailure where [400, 404, 405, 501].contains(failure.code) {
            return nil
        }
    }

    /// What the server wants for rows of its example: the UID that the deployment had when the revision was made.
    private func token(of revision: String?) throws -> String {
        let deployment = try ModelsV1alpha1.ModelDeployment(session.get(place))
        guard let name = revision ?? deployment.status[optional: \.latestReadyRevision] else {
            return deployment.uid
        }
        // A user may be allowed to read the deployment, but no ConfigMap.
        let map: JSON? = try? session.client.call(
            "GET", "/api/v1/namespaces/\(place.namespace)/configmaps/\(ObjectClient.escaped(name))")
        return RevisionEnvironment(map ?? .null).token ?? deployment.uid
    }

    /// Finds a request that the model answers, keeps it on the deployment, and says how to send it.
    /// - Parameter isChecked: false if the requests of an earlier version are expected to fail.
    /// - Throws: if the model fails the test request.
    func introduce(trying given: [ExampleRequest], asksServer: Bool, isChecked: Bool, isSaid: Bool)
        throws
    {
        let object = try ModelsV1alpha1.ModelDeployment(session.get(place))
        let (model, format): (String, String) = try Self.identify(object, session)
        let known: ExampleRequest? = ExampleRequest(of: object.json)
        var (example, problem): (ExampleRequest?, String?) = (nil, nil)
        // A canary's example is that of the stable version, and a sleeping model stays asleep.
        let isOwn: Bool =
            object.status.rollout.isAbsent
            && object.status.readyReplicas > 0
        var published: (request: ExampleRequest?, notes: [String])?
        if asksServer, object.status.readyReplicas > 0 {
            // A refusal is reported below, where the request gets the same.
            published = try? serverExample(
                of: object.status[optional: \.latestCreatedRevision])
        }
        if isOwn {
            do {
                let own: [ExampleRequest]? = published.map { $0.request.map { [$0] } ?? [] }
                example = try firstAnswered(of: try own ?? given + guesses(model, format))
            } catch let failure as APIFailure where failure.code == 401 {
                (example, problem) = (
                    known,
                    "No test request was sent, because the model needs an API key: set KEELSON_API_KEY."
                )
            } catch let failure as APIFailure {
                if Self.gatewayRefusals.contains(failure.code) {
                    example = known
                } else if published != nil || isChecked && !Self.mayRejectGuess(failure) {
                    throw testFailure(failure, object, isGuess: published == nil)
                }
                problem =
                    "A test request got status \(failure.code): \(PlainText.line(String(failure.message.prefix(300))))"
            }
            // `model call` asks the server for a larger one.
            let kept: ExampleRequest? = example.flatMap {
                $0.body.utf8.count <= ExampleRequest.bodyBytesMax || published == nil ? $0 : nil
            }
            if kept != known {
                _ = try session.patch(
                    place,
                    Resource.annotationPatch([ExampleRequest.annotation: kept?.json.encodedText]),
                    type: .merge,
                    manager: "kubectl-serve")
            }
        } else if let request = published?.request {
            do {
                _ = try firstAnswered(
                    of: [request], revision: object.status[optional: \.latestCreatedRevision])
            } catch let failure as APIFailure {
                guard Self.gatewayRefusals.contains(failure.code) else {
                    throw testFailure(failure, object, isGuess: false)
                }
                problem = "The test request did not reach the model: status \(failure.code)."
            }
        }
        for note in published?.notes ?? [] {
            if isSaid, !note.hasPrefix("Warning: ") {
                Standard.say(note)
            } else {
                Standard.complain(note)
            }
        }
        guard isSaid else {
            if let problem { Standard.complain("Warning: " + problem) }
            return
        }
        let shown: ExampleRequest? = isOwn ? example : known
        let url: String =
            object.status.url
            + (shown?.path ?? ExampleRequest.path(format: format, model: model))
        var command: String = "keelson model call \(place.name)"
        if session.namespaceIsGiven { command += " -n \(place.namespace)" }
        if let shown {
            if shown.body.utf8.count <= 400 {
                command += " -d '\(shown.body.replacing("'", with: "'\\''"))'"
            }
        } else {
            command += " -d @request.json"
            problem =
                (problem.map { $0 + "\n" } ?? "")
                + "No request is known to work, so its answers are unchecked. Serve it with --example FILE."
        }
        Standard.say(
            ["URL in the cluster: " + url] + (problem.map { [$0] } ?? []) + [
                "Try it:", "  " + command,
            ])
    }

    /// Statuses of a request that the model has not seen.
    private static let gatewayRefusals: Set<Int> = [401, 403, 413, 429]

    /// Whether a sound model may respond so to a request with the wrong inputs or protocol.
    private static func mayRejectGuess(_ failure: APIFailure) -> Bool {
        (400..<500).contains(failure.code) || failure.code == 501
    }

    private func testFailure(
        _ failure: APIFailure, _ object: ModelsV1alpha1.ModelDeployment, isGuess: Bool
    ) -> CommandFailure {
        let target: String = "modeldeployment/\(place.name) -n \(place.namespace)"
        var lines: [String] = [
            "modeldeployment \(GoText.quoted(place.name)) runs, but its test request got status \(failure.code): "
                + PlainText.line(String(failure.message.prefix(300)))
        ]
        if isGuess {
            lines.append("If the model needs another request, give it with --example FILE.")
        }
        lines.append(
            object.generation > 1
                ? "To go back, run: keelson rollout undo " + target
                : "To remove it, run: keelson delete " + target)
        return CommandFailure(lines.joined(separator: "\n"))
    }

    private func guesses(_ model: String, _ format: String) throws -> [ExampleRequest] {
        var candidates: [ExampleRequest] = []
        if ExampleRequest.speaksOpenAI(format) {
            candidates += ExampleRequest.openAI(model: model)
        } else if format != "mlflow" {
            var metadata: JSON?
            do {
                metadata = try JSON(parsing: ask("/v2/models/\(model)", body: nil))
            } catch {
                // A server of another protocol has no such page.
                if [401, 403, 503].contains((error as? APIFailure)?.code) { throw error }
            }
            if let example = metadata.flatMap({ ExampleRequest(metadata: $0, model: model) }) {
                candidates.append(example)
            }
        }
        return candidates
    }

    /// - Throws: the most serious refusal, if there is something to try and nothing works.
    private func firstAnswered(of candidates: [ExampleRequest], revision: String? = nil) throws
        -> ExampleRequest?
    {
        var refusal: APIFailure?
        for example in candidates {
            do {
                let answer = InferenceResponse(
                    try ask(example.path, body: Bytes(example.body.utf8), revision: revision))
                guard let defect = answer.defect(at: example.path[...]) else { return example }
                refusal = APIFailure(200, .unknown, defect)
            } catch let failure as APIFailure {
                if refusal.map(Self.mayRejectGuess) ?? true { refusal = failure }
            }
        }
        if let refusal { throw refusal }
        return nil
    }

    /// A gateway hears of a ready replica a moment after the controller does.
    private func ask(_ path: String, body: Bytes?, revision: String? = nil) throws -> Bytes {
        let deadline: ContinuousClock.Instant = .now + Self.graceTime
        while true {
            var response: Bytes = []
            do {
                try send(path, body: body, revision: revision) {
                    if response.count < 16 << 20 { response += $0 }
                }
                return response
            } catch let failure as APIFailure
                where failure.code == 503 && ContinuousClock.now < deadline
            {
                Standard.pause(.milliseconds(200))
            }
        }
    }
}
