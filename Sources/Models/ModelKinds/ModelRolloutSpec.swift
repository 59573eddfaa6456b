internal import Kinds
internal import ResourceModel

extension Findings {
    mutating func modelRollout(_ json: JSON?) {
        let spec = ModelsV1alpha1.ModelDeploymentSpec(json ?? .null)
        let rollout: ModelsV1alpha1.ModelRollout = spec.rollout
        let steps: [ModelsV1alpha1.ModelRolloutStep] = rollout.steps
        var stages: [(path: String, json: JSON?)] = [("spec.rollout.shadow", rollout.shadow.json)]
        if steps.count > 100 { tooMany("spec.rollout.steps", steps.count, most: 100) }
        for (index, step) in steps.enumerated() {
            let path: String = "spec.rollout.steps[\(index)]"
            range(path + ".percent", step.percent.json, 1...100)
            stages.append((path, step.json))
        }
        for (path, stage) in stages {
            for field in ["minRequests", "minSeconds"] {
                notNegative("\(path).\(field)", stage[field])
            }
        }
        notNegative("spec.rollout.verifySeconds", rollout.verifySeconds?.count.json)
        notNegative("spec.rollout.fallbackSeconds", rollout.fallbackSeconds?.count.json)
        range("spec.rollout.maxChangedPercent", rollout.maxChangedPercent?.json, 0...100)
        if !(0...100).contains(rollout.tolerancePercent ?? 0) {
            forbidden("spec.rollout.tolerancePercent", "must be from 0 to 100")
        }
        rolloutChecks(rollout)
        if let header = rollout[optional: \.sessionHeader], !Self.isToken(header) {
            invalid("spec.rollout.sessionHeader", .string(header), "must be the name of a header")
        }
        let analysis: ModelsV1alpha1.ModelAnalysis = rollout.analysis
        range(
            "spec.rollout.analysis.maxErrorRateIncrease", analysis.maxErrorRateIncrease?.json,
            0...100)
        range(
            "spec.rollout.analysis.maxDisagreementPercent", analysis.maxDisagreementPercent?.json,
            0...100)
        notNegative(
            "spec.rollout.analysis.maxLatencyIncreasePercent",
            analysis.maxLatencyIncreasePercent?.json
        )
        if analysis.maxDisagreementPercent != nil, rollout.shadow.isAbsent {
            forbidden("spec.rollout.analysis.maxDisagreementPercent", "needs spec.rollout.shadow")
        }
        let isCanary: Bool = spec.canaryTrafficPercent ?? 100 < 100
        if isCanary, !steps.isEmpty {
            forbidden("spec.rollout.steps", "may not be specified with canaryTrafficPercent")
        }
        if rollout.strategy == "Recreate", isCanary || !steps.isEmpty || !rollout.shadow.isAbsent {
            forbidden(
                "spec.rollout.strategy",
                "Recreate runs one revision at a time, so it allows no canary, steps or shadow")
        }
    }
}

extension Findings {
    fileprivate static func isToken(_ text: String) -> Bool {
        !text.isEmpty
            && text.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || "-_.".contains($0)) }
    }

    fileprivate mutating func rolloutChecks(_ rollout: ModelsV1alpha1.ModelRollout) {
        let checks: [ModelsV1alpha1.ModelCheck] = rollout.checks
        guard !checks.isEmpty else { return }
        // They travel in an annotation, escaped once more.
        if JSON.array(checks.map(\.json)).encodedText.utf8.count > 100_000 {
            forbidden("spec.rollout.checks", "may have at most 100,000 bytes in all")
        }
        if rollout.strategy == "Recreate" {
            forbidden("spec.rollout.checks", "may not be specified with the strategy Recreate")
        }
        for (index, check) in checks.enumerated() {
            let place: String = "spec.rollout.checks[\(index)]"
            let path: String = check.path
            if path.utf8.first != 0x2F || !path.utf8.allSatisfy({ (0x21...0x7E).contains($0) }) {
                invalid(place + ".path", .string(path), "must begin with / and be percent-encoded")
            }
            if let type = check[optional: \.contentType],
                !type.utf8.allSatisfy({ (0x20...0x7E).contains($0) })
            {
                invalid(place + ".contentType", .string(type), "must be printable ASCII")
            }
            range(place + ".status", check[optional: \.status]?.json, 200...599)
        }
    }
}

extension Int {
    /// The value as a finding reports it.
    var json: JSON { .integer(Int64(self)) }
}

extension ObjectSchema {
    static let modelCheck: ObjectSchema = ObjectSchema(
        "dev.keelson.models.v1alpha1.ModelCheck", "A request and the response that is expected.",
        [
            Field(1, "path", .text, "With its query.", isRequired: true),
            Field(
                2, "method", .oneOf("GET", "POST", "PUT"), "Defaults to POST with a body, else GET."
            ),
            Field(3, "body", .text, "The request's body."),
            Field(4, "contentType", .text, "Of the body. Defaults to application/json."),
            Field(5, "status", .int32, "The expected status code. Defaults to 200."),
            Field(6, "contains", .text, "Text that the first MiB of the response must contain."),
            Field(
                7, "response", .text,
                "A response with the expected result, compared as shadows are."),
        ])

    static let modelRollout: ObjectSchema = ObjectSchema(
        "dev.keelson.models.v1alpha1.ModelRollout", "How a new revision gets its traffic.",
        [
            Field(
                1, "strategy", .oneOf("Progressive", "Recreate"),
                "Progressive (the default) starts the new revision first; Recreate stops the old first."
            ),
            Field(
                2, "steps", .list(.object(.modelRolloutStep)),
                "Shares of requests that the new revision gets in turn, before it gets all."),
            Field(
                3, "shadow", .object(.modelShadow),
                "First send it copies of live requests, and discard its responses."),
            Field(4, "analysis", .object(.modelAnalysis), "When it is rolled back."),
            Field(
                5, "verifySeconds", .int32,
                "How long the old revision is kept once the new has all requests. Defaults to 30."
            ).keepingZero,
            Field(
                6, "fallbackSeconds", .int32,
                "How long after its promotion a revision is still rolled back. Defaults to 600."
            ).keepingZero,
            Field(
                7, "checks", .list(.object(.modelCheck)),
                "Requests that a new revision must answer as expected before it gets any traffic."),
            Field(
                8, "replay", .boolean,
                "Repeat its failed requests on the old revision. Set to false if they have side effects."
            ).keepingZero,
            Field(
                9, "sessionHeader", .text,
                "Requests with the same value of this header go to the same revision."),
            Field(10, "webhook", .object(.modelWebhook), "Is asked at the end of each step."),
            Field(
                11, "compare", .boolean,
                "True refuses a Python model that fails the serving version's rows; false skips the comparison."
            ).keepingZero,
            Field(
                12, "maxChangedPercent", .int32,
                "The share of the example's answers that may differ from the serving version's."
            ).keepingZero,
            Field(
                13, "tolerancePercent", .number,
                "How far a number or a probability may move and count as unchanged. Defaults to 1 for a number and 25 for a probability, or 0.001 if maxChangedPercent is 0."
            ).keepingZero,
        ])

    private static let stageFields: [Field] = [
        Field(
            1, "minRequests", .int32, "Requests that the new revision must answer. Defaults to 20."
        ).keepingZero,
        Field(2, "minSeconds", .int32, "The least time that it lasts."),
    ]

    static let modelRolloutStep: ObjectSchema = ObjectSchema(
        "dev.keelson.models.v1alpha1.ModelRolloutStep", "One share of requests in a rollout.",
        stageFields + [Field(3, "percent", .int32, "The share, 1 to 100.", isRequired: true)])

    static let modelShadow: ObjectSchema = ObjectSchema(
        "dev.keelson.models.v1alpha1.ModelShadow", "How long requests are copied.", stageFields)

    static let modelAnalysis: ObjectSchema = ObjectSchema(
        "dev.keelson.models.v1alpha1.ModelAnalysis",
        "How much worse than the stable revision a new one may be.",
        [
            Field(
                1, "maxErrorRateIncrease", .int32,
                "Percentage points of failed requests. Defaults to 5; 100 disables the check."
            ).keepingZero,
            Field(
                2, "maxLatencyIncreasePercent", .int32,
                "Percent above the stable revision's p95 latency. Not checked by default."
            ).keepingZero,
            Field(
                3, "maxDisagreementPercent", .int32,
                "Percent of shadowed responses that may differ. Not checked by default."
            ).keepingZero,
            Field(
                4, "maxTimeToFirstTokenIncreasePercent", .int32,
                "Percent above the stable revision's p95, of streams. Not checked by default."
            ).keepingZero,
            Field(
                5, "maxTimePerTokenIncreasePercent", .int32,
                "Percent above the stable revision's p95, of streams. Not checked by default."
            ).keepingZero,
        ])

    static let modelRolloutStatus: ObjectSchema = ObjectSchema(
        "dev.keelson.models.v1alpha1.ModelRolloutStatus", "The progress of a rollout.",
        [
            Field(1, "id", .text, "Identifies this attempt."),
            Field(2, "revision", .text, "The revision that is being tried."),
            Field(
                3, "phase",
                .oneOf(
                    "Checking", "Loading", "Paused", "Progressing", "RolledBack", "Shadowing",
                    "Verifying"),
                "Paused is a canary that waits for promotion."),
            Field(4, "step", .int32, "The stage, counted from 0.").keepingZero,
            Field(5, "percent", .int32, "The revision's share of requests.").keepingZero,
            Field(6, "startTime", .time(isMicro: false), "When the revision first was ready."),
            Field(7, "stepStartTime", .time(isMicro: false), "When the stage began."),
            Field(8, "stepStartRequests", .int64, "Its requests before the stage.").keepingZero,
            Field(9, "progressDeadlineSeconds", .int32, "The deadline of this attempt."),
            Field(10, "message", .text, "Requests, errors and latency so far."),
        ])

    static let modelFallbackStatus: ObjectSchema = ObjectSchema(
        "dev.keelson.models.v1alpha1.ModelFallbackStatus",
        "The revision that is started again if the promoted one fails.",
        [
            Field(1, "id", .text, "The rollout that replaced it."),
            Field(2, "revision", .text, "Its name."),
            Field(3, "startTime", .time(isMicro: false), "When its successor first was ready."),
            Field(
                4, "endTime", .time(isMicro: false),
                "When it is deleted, provided that its successor has answered enough requests."),
        ])

    static let modelScalingStatus: ObjectSchema = ObjectSchema(
        "dev.keelson.models.v1alpha1.ModelScalingStatus", "The autoscaler's state.",
        [
            Field(1, "desiredReplicas", .int32, "The replicas that the load needs.").keepingZero,
            Field(2, "lastNeededTime", .time(isMicro: false), "When all of them were last needed."),
            Field(3, "message", .text, "Why `scaleMetrics` are not followed."),
        ])
}
