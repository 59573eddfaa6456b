internal import APIClient
internal import ClusterPlanning
internal import Diagnosis
internal import HTTPClient
internal import Objects
internal import Primitives
internal import ProblemPlanning
internal import ResourceModel

/// Sends messages and heartbeats to the URLs that ClusterSettings name. The URLs are credentials, so
/// no error repeats them.
struct Notifier: Sendable {
    private static let backoff = Backoff(first: .seconds(5), longest: .seconds(60))
    private static let messageInterval: Duration = .seconds(10)
    private static let heartbeatInterval: Duration = .seconds(60)

    private var settings: ClusterV1alpha1.Notifications = .absent
    private var messageFailure: String?
    private var secretVersion: String?
    private var url: String?
    private var heartbeatURL: String?
    private var settingsFailure: String?
    private var heartbeatFailure: String?
    private var failures: Int = 0
    private var nextMessage: ContinuousClock.Instant = .now
    private var nextHeartbeat: ContinuousClock.Instant = .now
    private var nextRepetition: ContinuousClock.Instant = .now
    private var pool: HTTPConnectionPool?

    private var format: ProblemMessage.Format? { ProblemMessage.Format(rawValue: settings.format) }
    /// Alertmanager groups alerts itself, and routes by their reasons.
    var foldsCauses: Bool { format != .alertmanager }
    var maySend: Bool { url != nil && .now >= nextMessage }
    var needsRepetition: Bool { format == .alertmanager && .now >= nextRepetition }

    var findings: [Finding] {
        let texts: [(reason: ClusterReason, text: String?)] = [
            (
                .receiverFailing,
                (settingsFailure ?? messageFailure).map {
                    "problems cannot be sent to the receiver: " + $0
                }
            ),
            (.heartbeatFailing, heartbeatFailure.map { "the heartbeat cannot be sent: " + $0 }),
        ]
        return texts.compactMap { reason, text in
            guard let text else { return nil }
            var finding = Finding(ProblemController.settings, reason, text)
            finding.isLatent = true
            finding.suspects = []
            return finding
        }
    }

    /// - Parameter version: That of the Secret; nil if it does not exist.
    mutating func configure(
        _ new: ClusterV1alpha1.Notifications, secretVersion version: String?, _ client: ObjectClient
    ) async throws {
        guard new.json != settings.json || version != secretVersion else { return }
        let secret: JSON? =
            version == nil
            ? nil
            : try await client.findVisible(
                "/api/v1/namespaces/\(Problem.systemNamespace)/secrets/" + new.secretName)
        let data: StringMap = CoreV1.Secret(secret ?? .null).data
        func address(_ key: String) -> String? {
            data[key].flatMap { Base64.decode($0) }.flatMap {
                String(decoding: $0, as: UTF8.self).split(whereSeparator: \.isWhitespace).first
            }.map(String.init)
        }
        self = Notifier()
        settings = new
        secretVersion = version
        url = address("url")
        heartbeatURL = address("heartbeatURL")
        if !new.isAbsent, url == nil, heartbeatURL == nil || format != nil {
            settingsFailure =
                "the Secret \(new.secretName) in kube-system "
                + (secret == nil ? "does not exist" : "has no key url")
        } else if url != nil, format == nil {
            settingsFailure = "spec.notifications.format is not set"
        }
    }

    /// - Returns: Why the message was not delivered; nil if it was.
    mutating func send(_ problems: [Problem], isRepetition: Bool = false, at now: WallTime) async
        -> String?
    {
        guard let url, let format else {
            return settingsFailure ?? "no receiver is set; see keelson problem notify"
        }
        let message = ProblemMessage(problems, as: format, settings, at: now)
        let failure: String? = await perform(
            HTTPRequest(
                "POST", url, headers: message.headers.map { HTTPHeader($0.key, $0.value) },
                body: message.body))
        messageFailure = failure
        nextMessage =
            .now + (failure == nil ? Self.messageInterval : Self.backoff.delay(retry: failures))
        failures = failure == nil ? 0 : failures + 1
        if isRepetition, failure == nil {
            nextRepetition = .now + .seconds(ProblemMessage.repetitionSeconds)
        }
        return failure
    }

    /// A heartbeat follows a read through the store's quorum, so it stops when the store does. It also stops while
    /// messages cannot be delivered, since nothing else could tell anyone of that.
    mutating func sendHeartbeatIfDue(_ client: ObjectClient) async throws {
        guard let heartbeatURL, messageFailure == nil, .now >= nextHeartbeat else { return }
        _ = try await client.call(APIRequest("GET", KindDefinition.clusterSettings.singletonPath))
        let failure: String? = await perform(HTTPRequest("GET", heartbeatURL, redirectsMax: 3))
        heartbeatFailure = failure
        nextHeartbeat = .now + (failure == nil ? Self.heartbeatInterval : Self.messageInterval)
    }

    private mutating func perform(_ given: HTTPRequest) async -> String? {
        guard ["http://", "https://"].contains(where: given.address.hasPrefix) else {
            return "its URL is neither http nor https"
        }
        var request: HTTPRequest = given
        request.timeout = .seconds(10)
        let connections: HTTPConnectionPool = pool ?? HTTPConnectionPool()
        pool = connections
        do throws(HTTPFailure) {
            let answer: HTTPAnswer = try await connections.send(request)
            answer.close()
            return (200..<300).contains(answer.status)
                ? nil : "it answered with HTTP \(answer.status)"
        } catch {
            if case .invalid = error { return "its URL is invalid" }
            return error.description
        }
    }
}
