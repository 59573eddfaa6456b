package import GatewayModel
package import JSONModel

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
    package var webhook: JSON?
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
    /// The name that OpenAI-style requests use; nil for a plain Service.
    package var model: String? {
        get { policy["model"].stringValue }
        set { policy["model"] = newValue.map(JSON.string) }
    }

    /// The name of the ModelDeployment, which its Service may not have.
    package var deployment: String {
        get { policy["deployment"].stringValue ?? name }
        set { policy["deployment"] = newValue == name ? nil : .string(newValue) }
    }

    /// The node whose gateway has the route.
    package var node: String {
        get { policy["node"].stringValue ?? "" }
        set { policy["node"] = .string(newValue) }
    }

    package var trial: Trial? {
        get {
            guard let json = policy["trial"] else { return nil }
            var trial: Trial = Trial(
                id: json["id"].stringValue ?? "", candidate: json["candidate"].stringValue ?? "",
                stable: json["stable"].stringValue ?? "")
            trial.read(optionsOf: json)
            let margins: JSON? = json["margins"]
            trial.margins.errorPercent = margins["errorPercent"].count
            trial.margins.latencyPercent = margins["latencyPercent"].map { $0.optional.count }
            trial.margins.disagreementPercent = margins["disagreementPercent"].map {
                $0.optional.count
            }
            return trial
        }
        set {
            policy["trial"] = newValue.map { trial in
                var margins: JSON = ["errorPercent": JSON(count: trial.margins.errorPercent)]
                margins["latencyPercent"] = trial.margins.latencyPercent.map(JSON.init(count:))
                margins["disagreementPercent"] = trial.margins.disagreementPercent.map(
                    JSON.init(count:))
                var json: JSON = [
                    "id": .string(trial.id), "candidate": .string(trial.candidate),
                    "stable": .string(trial.stable), "shadows": .bool(trial.shadows),
                    "margins": margins, "replays": .bool(trial.replays),
                    "checks": .array(trial.checks),
                ]
                json["sessionHeader"] = trial.sessionHeader.map(JSON.string)
                json["webhook"] = trial.webhook
                return json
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

    package mutating func read(optionsOf json: JSON) {
        (shadows, replays) = (json["shadows"] == true, json["replays"] != false)
        (checks, webhook) = (json["checks"].arrayValue ?? [], json["webhook"])
        sessionHeader = json["sessionHeader"].stringValue?.lowercased()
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

    fileprivate var optional: JSON? { self }
}

extension JSON? {
    /// Annotations can be edited by hand, so numbers are clamped to where sums cannot overflow.
    package var count: Int { Int(Swift.min(Swift.max(0, integerValue ?? 0), 1 << 52)) }
}
