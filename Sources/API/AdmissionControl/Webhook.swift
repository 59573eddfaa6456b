package import CEL
internal import Objects
package import ResourceModel

/// One webhook of a MutatingWebhookConfiguration or a ValidatingWebhookConfiguration.
package struct Webhook: Sendable {
    package let name: String
    package let clientConfig: JSON
    package let matcher: RequestMatcher
    package let timeoutSeconds: Int64
    package let ignoresFailures: Bool
    package let allowsReinvocation: Bool
    private let reviewVersion: String?
    private let conditions: [AdmissionExpression]

    package init(_ json: JSON) {
        // A validating webhook has the same fields, except for `reinvocationPolicy`.
        let webhook = AdmissionregistrationV1.MutatingWebhook(json)
        name = webhook.name
        clientConfig = webhook.clientConfig.json
        matcher = RequestMatcher(json, rules: webhook.rules.map(\.json))
        timeoutSeconds = Int64(min(30, max(1, webhook.timeoutSeconds?.count ?? 10)))
        ignoresFailures = webhook.failurePolicy == "Ignore"
        allowsReinvocation = webhook.reinvocationPolicy == "IfNeeded"
        reviewVersion = webhook.admissionReviewVersions.first {
            $0 == "v1" || $0 == "v1beta1"
        }
        conditions = AdmissionExpression.conditions(
            webhook.matchConditions, AdmissionExpression.variables)
    }

    package static func all(in configuration: JSON) -> [Webhook] {
        AdmissionregistrationV1.MutatingWebhookConfiguration(configuration).webhooks.map {
            Webhook($0.json)
        }
    }

    package var usesAuthorizer: Bool { conditions.contains(where: \.usesAuthorizer) }

    package func problems(at path: String) -> [FieldError] {
        conditions.problems(at: "\(path).matchConditions")
    }

    package func conditionsHold(in scope: ExpressionScope) -> Result<Bool, EvaluationError> {
        scope.allHold(conditions)
    }

    private var apiVersion: JSON { .string("admission.k8s.io/\(reviewVersion ?? "v1")") }

    package func review(of request: AdmissionRequest, version: String, uid: String) -> JSON {
        var attributes: JSON = request.attributes(version: version)
        attributes["uid"] = .string(uid)
        attributes["object"] = request.object ?? .null
        attributes["oldObject"] = request.oldObject ?? .null
        return ["kind": "AdmissionReview", "apiVersion": apiVersion, "request": attributes]
    }

    /// What a webhook answered.
    package struct Verdict: Sendable {
        package var denial: APIFailure?
        /// A JSON patch, not yet parsed.
        package var patch: [UInt8] = []
        package var warnings: [String] = []

        package init(denial: APIFailure? = nil) { self.denial = denial }
    }

    /// The verdict for a call that failed: what `failurePolicy` says.
    package func verdict(failure problem: String) -> Verdict {
        let message: String = "failed calling webhook \(GoText.quoted(name)): \(problem)"
        return Verdict(denial: ignoresFailures ? nil : .internalError(message))
    }

    package func verdict(in review: JSON, uid: String, mayPatch: Bool) -> Verdict {
        if let problem = problem(in: review, uid: uid, mayPatch: mayPatch) {
            return verdict(failure: "received invalid webhook response: \(problem)")
        }
        let response: JSON? = review["response"]
        var verdict: Verdict = Verdict()
        verdict.warnings = response["warnings"].texts
        verdict.patch = Base64.decode(response["patch"].text) ?? []
        guard response["allowed"] != true else { return verdict }
        var status: JSON = response["status"].objectValue.map(JSON.object) ?? .emptyObject
        let code: Int64 = status["code"].integerValue ?? 0
        let explanation: String? = [status["message"].text, status["reason"].text].first {
            !$0.isEmpty
        }
        status["kind"] = "Status"
        status["status"] = "Failure"
        status["code"] = .integer((400...599).contains(code) ? code : 400)
        status["message"] = .string(
            "admission webhook \(GoText.quoted(name)) denied the request"
                + (explanation.map { ": \($0)" } ?? " without explanation"))
        verdict.denial = APIFailure(status: status) ?? .badRequest(status["message"].text)
        return verdict
    }

    private func problem(in review: JSON, uid: String, mayPatch: Bool) -> String? {
        guard let response = review["response"], !response.isNull else {
            return "webhook response was absent"
        }
        let patch: String = response["patch"].text
        if Base64.decode(patch) == nil { return "response.patch is not base64" }
        // v1beta1 demands neither the uid nor the types.
        guard reviewVersion != "v1beta1" else { return nil }
        if response["uid"] != .string(uid) {
            return "expected response.uid=\"\(uid)\", got \(GoText.quoted(response["uid"].text))"
        }
        if review["apiVersion"] != apiVersion || review["kind"] != "AdmissionReview" {
            return "expected webhook response of admission.k8s.io/v1, Kind=AdmissionReview, got "
                + "\(review["apiVersion"].text), Kind=\(review["kind"].text)"
        }
        if patch.isEmpty { return nil }
        if !mayPatch { return "validating webhook may not return response.patch" }
        return response["patchType"] == "JSONPatch"
            ? nil : "webhook returned response.patch but not response.patchType"
    }
}
