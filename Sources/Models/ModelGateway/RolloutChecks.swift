internal import Gateway
internal import GatewayModel
internal import JSONModel
internal import ModelKinds
internal import ModelRouting
internal import NIOCore

/// Sends `spec.rollout.checks` to a candidate, one after the other.
struct RolloutChecks {
    enum Result {
        case passed
        case failed(String)
        /// No replica could be reached; they are to be tried again.
        case postponed
    }

    let route: LiveRoute
    let candidate: String
    let done: (Result) -> Void

    func run(_ checks: ArraySlice<JSON>) {
        guard let check = checks.first.map(ModelsV1alpha1.ModelCheck.init) else {
            return done(.passed)
        }
        let port: String = route.balancer.route.mainPort
        guard let choice = route.balancer.choose(port: port, of: candidate) else {
            return done(.postponed)
        }
        let body: String? = check[optional: \.body]
        let method: String = check[optional: \.method] ?? (body == nil ? "GET" : "POST")
        let path: String = check[optional: \.path] ?? "/"
        var head: MessageHead = .request(method, path)
        head.fields.append(HeaderField("content-length", String(body?.utf8.count ?? 0)))
        if body != nil {
            let type: String = check[optional: \.contentType] ?? "application/json"
            head.fields.append(HeaderField("content-type", type))
        }
        Subrequest(route, to: choice) { response in
            guard response.isConnected else { return done(.postponed) }
            guard let fault = Self.fault(in: response, check, method, path.prefix { $0 != "?" })
            else {
                return run(checks.dropFirst())
            }
            done(.failed("check \(checks.startIndex + 1) (\(method) \(path)) failed: \(fault)"))
        }.send(head, body: body.map { [ByteBuffer(string: $0)] } ?? [], port: port)
    }

    private static func fault(
        in response: Subrequest.Result, _ check: ModelsV1alpha1.ModelCheck, _ method: String,
        _ path: Substring
    ) -> String? {
        guard response.isComplete else { return "no complete response" }
        let start: String = JSON.string(String(decoding: response.body.prefix(200), as: UTF8.self))
            .encodedText
        let expected: Int = check[optional: \.status] ?? 200
        if response.status != expected {
            return "expected status \(expected), got \(response.status) with \(start)"
        }
        let answer = InferenceResponse(response.body, isWhole: response.response.isWhole)
        if expected == 200, InferenceResponse.isKnown(method: method, path: path),
            let defect = answer.defect(at: path)
        {
            return "got \(defect): \(start)"
        }
        if let wanted = check[optional: \.response],
            !answer.agrees(with: InferenceResponse(Array(wanted.utf8)))
        {
            return "expected the result of \(wanted.prefix(200)), got \(start)"
        }
        let text: String = check.contains
        guard !text.isEmpty,
            response.body.firstRange(of: text.utf8) == nil
        else { return nil }
        return "expected a body that contains \(JSON.string(text).encodedText), got \(start)"
    }
}
