package import GatewayModel
package import JSONModel
package import ModelTypes

/// A new revision that is being compared with the stable one.
package struct Trial: Equatable, Sendable {
    /// Counting starts again when this changes.
    package var id: String
    package var candidate: String
    package var stable: String
    /// Whether the candidate gets copies of the stable revision's requests.
    package var shadows: Bool = false
    /// Whether requests that the candidate fails may be repeated on the stable revision.
    package var replays: Bool = true
    /// `spec.rollout.checks`, while they are due.
    package var checks: [JSON] = []
    /// `spec.rollout.webhook` with the `body` to send, while it is to be asked.
    package var webhook: ServingV1.Webhook?
    /// Requests with the same value of this header go to the same revision.
    package var sessionHeader: String?
    package var margins: RolloutMargins = RolloutMargins()

    package init(id: String, candidate: String, stable: String) {
        self.id = id
        self.candidate = candidate
        self.stable = stable
    }
}

package struct CanaryReport: Equatable, Sendable {
    package var id: String
    package var candidate: RequestCounts = RequestCounts()
    package var stable: RequestCounts = RequestCounts()
    /// Shadowed requests that both revisions answered, and those they answered differently.
    package var compared: Int = 0
    package var disagreements: Int = 0
    /// Why the gateway sends the candidate no more requests.
    package var verdict: String?
    /// The gateway holds requests until the stable revision has answered its replays.
    package var needsStable: Bool = false
    package var checksPassed: Bool = false
    package var webhook: RolloutWebhookResponse?
    /// Parts of the evidence that could hide in the whole: that of each route, and under `recent`
    /// that of the latest writes.
    package var parts: [String: OutcomeCounts] = [:]
    /// The last failure that was not excused: its route, status and the start of its body.
    package var sample: String?
    private var byKind: [OutcomeCounts]?

    package static let recent: String = "recent"

    /// By `RequestKind`. A gateway of an earlier release reports only `candidate` and `stable`.
    package var evidence: [OutcomeCounts] {
        get {
            if let byKind { return byKind }
            var all: OutcomeCounts = OutcomeCounts()
            (all.requests, all.failures) = (candidate.requests, candidate.errors)
            (all.stableRequests, all.stableFailures) = (stable.requests, stable.errors)
            return [all, OutcomeCounts()]
        }
        set { byKind = newValue }
    }

    /// What a step counts: reads only for a model that has never had another request.
    package var main: OutcomeCounts {
        let writes: OutcomeCounts = evidence[RequestKind.write.rawValue]
        return writes.requests + writes.stableRequests > 0
            ? writes : evidence[RequestKind.read.rawValue]
    }

    package init(id: String) {
        self.id = id
    }
}

// The JSON of the gateway's routes and of its reports (docs/internals/formats/models.md).

extension Route {
    /// The policy has those of the Service's settings that concern only models.
    package var settings: ServingV1.GatewaySettings {
        get { ServingV1.GatewaySettings(policy) }
        set { policy = newValue.json }
    }

    /// The name that OpenAI-style requests use; nil for a plain Service.
    package var model: String? {
        get { settings.model }
        set { settings.model = newValue }
    }

    /// The name of the ModelDeployment, which its Service may not have.
    package var deployment: String {
        get { settings.deployment ?? name }
        set { settings.deployment = newValue == name ? nil : newValue }
    }

    /// The node whose gateway has the route.
    package var node: String {
        get { policy["node"].stringValue ?? "" }
        set { policy["node"] = .string(newValue) }
    }

    package var trial: Trial? {
        get {
            guard let given = settings.trial else { return nil }
            var trial = Trial(given)
            trial.margins.errorPercent = given.margins.errorPercent
            trial.margins.latencyPercent = given.margins.latencyPercent
            trial.margins.disagreementPercent = given.margins.disagreementPercent
            return trial
        }
        set {
            settings.trial = newValue.map { trial in
                ServingV1.Trial(
                    id: trial.id, candidate: trial.candidate, stable: trial.stable,
                    shadows: trial.shadows, sessionHeader: trial.sessionHeader,
                    webhook: trial.webhook, checks: trial.checks, replays: trial.replays,
                    margins: .init(
                        errorPercent: trial.margins.errorPercent,
                        latencyPercent: trial.margins.latencyPercent,
                        disagreementPercent: trial.margins.disagreementPercent))
            }
        }
    }
}

extension Trial {
    /// A session that has moved to the candidate stays there as its share grows.
    package func revision(ofSession session: String, share: Int) -> String {
        // FNV-1a, which is the same on every node; its upper bits are the better mixed.
        let hash: UInt64 = (session + id).utf8.reduce(0xCBF2_9CE4_8422_2325) {
            ($0 ^ UInt64($1)) &* 0x100_0000_01B3
        }
        return (hash >> 32) % 100 < share ? candidate : stable
    }

    /// Reads all but the margins.
    package init(_ given: ServingV1.Trial) {
        self.init(id: given.id, candidate: given.candidate, stable: given.stable)
        shadows = given.shadows
        replays = given.replays != false
        checks = given.checks
        webhook = given.webhook
        sessionHeader = given.sessionHeader?.lowercased()
    }
}

extension RouteReport {
    package var trial: CanaryReport? {
        get { findings.map { CanaryReport($0.json) } }
        set { findings = newValue.map { CodableJSON($0.json) } }
    }
}

extension CanaryReport {
    package init(_ json: JSON) {
        self.init(id: json["id"].stringValue ?? "")
        (candidate, stable) = (RequestCounts(json["candidate"]), RequestCounts(json["stable"]))
        (compared, disagreements) = (json["compared"].count, json["disagreements"].count)
        verdict = json["verdict"].stringValue
        (needsStable, checksPassed) = (json["needsStable"] == true, json["checksPassed"] == true)
        webhook = RolloutWebhookResponse(json["webhook"])
        sample = json["sample"].stringValue
        for part in json["parts"].objectValue?.members ?? [] {
            parts[part.name] = OutcomeCounts(part.value)
        }
        byKind = json["evidence"].map { all in
            RequestKind.allCases.map { OutcomeCounts(all[$0.rawValue]) }
        }
    }

    package var json: JSON {
        var json: JSON = [
            "id": .string(id), "candidate": candidate.json, "stable": stable.json,
            "compared": JSON(count: compared), "disagreements": JSON(count: disagreements),
        ]
        json["verdict"] = verdict.map(JSON.string)
        json["evidence"] = byKind.map { .array($0.map(\.json)) }
        json["sample"] = sample.map(JSON.string)
        for (name, part) in parts.sorted(by: { $0.key < $1.key }) {
            json["parts"][name] = part.json
        }
        json["webhook"] = webhook?.json
        if needsStable { json["needsStable"] = true }
        if checksPassed { json["checksPassed"] = true }
        return json
    }

    /// Adds the report of another gateway.
    package mutating func add(_ other: CanaryReport) {
        byKind = zip(evidence, other.evidence).map(+)
        parts.merge(other.parts, uniquingKeysWith: +)
        sample = sample ?? other.sample
        needsStable = needsStable || other.needsStable
        checksPassed = checksPassed || other.checksPassed
        // The webhook's pod may have moved, and left an earlier answer on a lost node.
        if let answer = other.webhook,
            (answer.step, answer.verdict == .pass ? 1 : 0) > (webhook?.step ?? -1, 0)
        {
            webhook = answer
        }
        candidate.add(other.candidate)
        stable.add(other.stable)
        compared &+= other.compared
        disagreements &+= other.disagreements
        verdict = verdict ?? other.verdict
    }
}

extension RequestCounts {
    package init(_ json: JSON?) {
        self.init()
        (requests, errors) = (json["requests"].count, json["errors"].count)
        microseconds = json["microseconds"].count
        for index in buckets.indices { buckets[index] = json["buckets"][index].count }
    }

    package var json: JSON {
        [
            "requests": JSON(count: requests), "errors": JSON(count: errors),
            "microseconds": JSON(count: microseconds),
            "buckets": .array(buckets.map(JSON.init(count:))),
        ]
    }
}

extension JSON {
    package init(count: Int) { self = .integer(Int64(count)) }
}

extension JSON? {
    /// Annotations can be edited by hand, so numbers are clamped to where sums cannot overflow.
    package var count: Int { Int(Swift.min(Swift.max(0, integerValue ?? 0), 1 << 52)) }
}
