internal import Admission
internal import AdmissionControl
internal import CEL
internal import Logging
internal import Patching
internal import ResourceModel

extension AdmissionHooks {
    /// Runs the policies and webhooks one after another. Those with `reinvocationPolicy: IfNeeded` run
    /// once more if a later one has changed the object.
    func mutate(
        _ request: inout AdmissionRequest, by mutators: [AdmissionState.Mutator],
        _ call: ResourceCall,
        mayChange: Bool = true
    ) async throws(APIFailure) {
        var lastSeen: [Int: JSON] = [:]
        for isRepeat in [false, true] {
            for (index, mutator) in mutators.enumerated() {
                if isRepeat, lastSeen[index] == nil || lastSeen[index] == request.object {
                    continue
                }
                let mayRepeat: Bool
                switch mutator {
                case .policy(let policy, let binding):
                    mayRepeat =
                        try await mutate(&request, policy, binding, call, mayChange: mayChange)
                        && policy.allowsReinvocation
                case .webhook(let webhook):
                    mayRepeat =
                        try await mutate(&request, webhook, call, mayChange: mayChange)
                        && webhook.allowsReinvocation
                }
                if mayRepeat { lastSeen[index] = request.object }
            }
        }
    }

    /// - Returns: whether it was called.
    private func mutate(
        _ request: inout AdmissionRequest, _ webhook: Webhook, _ call: ResourceCall, mayChange: Bool
    ) async throws(APIFailure) -> Bool {
        guard let (seen, version) = try await match(webhook, request, call) else { return false }
        let verdict: Webhook.Verdict = await ask(webhook, seen, version, mayPatch: true)
        call.warnings.add(verdict.warnings)
        if let denial = verdict.denial { throw denial }
        guard let patched = try patched(seen.object, by: verdict, of: webhook) else { return true }
        guard mayChange else {
            throw .internalError(
                "admission webhook \(GoText.quoted(webhook.name)) attempted to modify the "
                    + "object, which is not supported for this operation")
        }
        request.object = try await normalized(patched, from: version, call)
        return true
    }

    /// Calls the webhooks at the same time.
    func check(_ request: AdmissionRequest, by webhooks: [Webhook], _ call: ResourceCall)
        async throws(APIFailure)
    {
        var matches: [(webhook: Webhook, request: AdmissionRequest, version: String)] = []
        for webhook in webhooks {
            if let (seen, version) = try await match(webhook, request, call) {
                matches.append((webhook, seen, version))
            }
        }
        guard !matches.isEmpty else { return }
        let verdicts: [(Int, Webhook.Verdict)] = await withTaskGroup(
            of: (Int, Webhook.Verdict).self
        ) { group in
            for (index, match) in matches.enumerated() {
                group.addTask {
                    (index, await ask(match.webhook, match.request, match.version, mayPatch: false))
                }
            }
            var all: [(Int, Webhook.Verdict)] = []
            for await verdict in group { all.append(verdict) }
            return all.sorted { $0.0 < $1.0 }
        }
        call.warnings.add(verdicts.flatMap(\.1.warnings))
        if let denial = verdicts.compactMap(\.1.denial).first { throw denial }
    }

    /// The request in the version that the webhook wants; nil if it is not to be called.
    private func match(
        _ webhook: Webhook, _ request: AdmissionRequest, _ call: ResourceCall
    ) async throws(APIFailure) -> (AdmissionRequest, String)? {
        guard let version = webhook.matcher.version(matching: request) else { return nil }
        let seen: AdmissionRequest = try await converted(request, to: version, call)
        let host: HostFunctions = try await host(for: call.user, authorizes: webhook.usesAuthorizer)
        switch webhook.conditionsHold(in: ExpressionScope(seen, version: version, host: host)) {
        case .success(let holds): return holds ? (seen, version) : nil
        case .failure(let error):
            guard webhook.ignoresFailures else { throw request.forbidden(error.description) }
            return nil
        }
    }

    private func ask(
        _ webhook: Webhook, _ request: AdmissionRequest, _ version: String, mayPatch: Bool
    ) async -> Webhook.Verdict {
        let uid: String = surroundings.uid()
        do {
            let response: JSON = try await webhooks.post(
                webhook.review(of: request, version: version, uid: uid), to: webhook.clientConfig,
                timeoutSeconds: webhook.timeoutSeconds)
            return webhook.verdict(in: response, uid: uid, mayPatch: mayPatch)
        } catch {
            log.warning(
                "admission webhook call failed",
                metadata: ["webhook": "\(webhook.name)", "reason": "\(error)"])
            return webhook.verdict(failure: "failed to call webhook: \(error)")
        }
    }

    /// Nil if there is no patch. A patch that does not apply is an error under any failure policy.
    private func patched(_ object: JSON?, by verdict: Webhook.Verdict, of webhook: Webhook)
        throws(APIFailure) -> JSON?
    {
        guard !verdict.patch.isEmpty else { return nil }
        let problem: String =
            "admission webhook \(GoText.quoted(webhook.name)) returned an invalid patch"
        guard let operations = try? JSON(parsing: verdict.patch) else {
            throw .internalError(problem)
        }
        if operations == [] || operations.isNull { return nil }
        do throws(PatchFailure) {
            return try JSONPatch(operations).applied(to: object ?? .emptyObject)
        } catch {
            throw .internalError("\(problem): \(error.message)")
        }
    }

    /// A patched object back in the request's version, pruned and with defaults.
    func normalized(_ patched: JSON, from version: String, _ call: ResourceCall)
        async throws(APIFailure) -> JSON
    {
        if call.isOfScale { return patched }
        var object: JSON = patched
        if version != call.kind.version {
            object = try await converted(object, to: call.kind.version, call.resource)
        }
        do throws(APIFailure) {
            object = try call.resource.rules.decode(object, .ignore).object
        } catch {
            throw .internalError(
                "an admission webhook produced an invalid object: \(error.message)")
        }
        object["apiVersion"] = .string(call.kind.apiVersion)
        object["kind"] = .string(call.kind.kind)
        ObjectAdmission.setDefaults(&object, call.resource)
        return object
    }

    func converted(
        _ request: AdmissionRequest, to version: String, _ call: ResourceCall
    ) async throws(APIFailure) -> AdmissionRequest {
        guard version != call.kind.version, !call.isOfScale else { return request }
        var result: AdmissionRequest = request
        if let object = request.object {
            result.object = try await converted(object, to: version, call.resource)
        }
        if let old = request.oldObject {
            result.oldObject = try await converted(old, to: version, call.resource)
        }
        return result
    }

    private func converted(_ object: JSON, to version: String, _ resource: ServedResource)
        async throws(APIFailure) -> JSON
    {
        let apiVersion: String = "\(resource.kind.group)/\(version)"
        guard let conversion = resource.conversion else {
            var renamed: JSON = object
            renamed["apiVersion"] = .string(apiVersion)
            return renamed
        }
        do {
            return try await conversion.convert([object], to: apiVersion, webhooks)[0]
        } catch {
            throw .internalError(error.description)
        }
    }
}
