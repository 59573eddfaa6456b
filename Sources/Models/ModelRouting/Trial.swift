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
    package var margins: RolloutMargins = RolloutMargins()

    package init(id: String, candidate: String, stable: String) {
        self.id = id
        self.candidate = candidate
        self.stable = stable
    }
}

package struct TrialReport: Equatable, Sendable {
    package var id: String
    package var candidate: RequestCounts = RequestCounts()
    package var stable: RequestCounts = RequestCounts()
    /// Shadowed requests that both revisions answered, and those they answered differently.
    package var compared: Int = 0
    package var disagreements: Int = 0
    /// Why the gateway sends the candidate no more requests.
    package var verdict: String?

    package init(id: String) {
        self.id = id
    }
}


// The JSON of the gateway's routes and of its reports (docs/formats/models.md).

extension Route {
    /// The name that OpenAI-style requests use; nil for a plain Service.
    package var model: String? {
        get { policy["model"].stringValue }
        set { policy["model"] = newValue.map(JSON.string) }
    }

    package var trial: Trial? {
        get {
            guard let json = policy["trial"] else { return nil }
            var trial: Trial = Trial(
                id: json["id"].stringValue ?? "", candidate: json["candidate"].stringValue ?? "",
                stable: json["stable"].stringValue ?? "")
            trial.shadows = json["shadows"] == true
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
                return [
                    "id": .string(trial.id), "candidate": .string(trial.candidate),
                    "stable": .string(trial.stable), "shadows": .bool(trial.shadows),
                    "margins": margins,
                ]
            }
        }
    }
}

extension RouteReport {
    package var trial: TrialReport? {
        get { findings.map { TrialReport($0.json) } }
        set { findings = newValue.map { CodableJSON($0.json) } }
    }
}

extension TrialReport {
    package init(_ json: JSON) {
        self.init(id: json["id"].stringValue ?? "")
        (candidate, stable) = (RequestCounts(json["candidate"]), RequestCounts(json["stable"]))
        (compared, disagreements) = (json["compared"].count, json["disagreements"].count)
        verdict = json["verdict"].stringValue
    }

    package var json: JSON {
        var json: JSON = [
            "id": .string(id), "candidate": candidate.json, "stable": stable.json,
            "compared": JSON(count: compared), "disagreements": JSON(count: disagreements),
        ]
        json["verdict"] = verdict.map(JSON.string)
        return json
    }

    /// Adds the report of another gateway.
    package mutating func add(_ other: TrialReport) {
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
