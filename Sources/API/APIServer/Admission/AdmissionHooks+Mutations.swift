internal import Admission
internal import AdmissionControl
internal import CEL
internal import Logging
internal import Patching
internal import ResourceModel

/// MutatingAdmissionPolicies.
extension AdmissionHooks {
    /// Applies each mutation to the result of the one before, once for each parameter.
    /// - Returns: whether the policy matched.
    func mutate(
        _ request: inout AdmissionRequest, _ policy: AdmissionPolicy, _ binding: PolicyBinding,
        _ call: ResourceCall, mayChange: Bool
    ) async throws(APIFailure) -> Bool {
        guard request.object != nil, let version = policy.matcher.version(matching: request),
            binding.matcher.version(matching: request) != nil
        else { return false }
        let original: AdmissionRequest = request
        func fail(_ problem: String) throws(APIFailure) {
            guard policy.ignoresFailures else {
                throw binding.failedMutation(problem, of: original)
            }
            log.warning("mutating admission policy failed", metadata: ["policy": "\(policy.name)"])
        }
        var all: [JSON?] = []
        do throws(APIFailure) {
            all = try await parameters(policy, binding, namespace: request.namespace)
        } catch {
            try fail("failed to configure binding: \(error.message)")
        }
        let host: HostFunctions = try await host(for: call.user, authorizes: policy.usesAuthorizer)
        var hasMatched: Bool = false
        for params in all {
            let scope = ExpressionScope(
                try await converted(request, to: version, call), version: version, host: host)
            let verdict: Result<Bool, EvaluationError> = policy.conditionsHold(
                in: scope, params: params)
            if case .failure(let error) = verdict { try fail(error.description) }
            guard verdict == .success(true) else { continue }
            hasMatched = true
            for mutation in policy.mutations {
                let seen: AdmissionRequest = try await converted(request, to: version, call)
                do {
                    let patch: JSON = try policy.patch(
                        of: mutation, in: ExpressionScope(seen, version: version, host: host),
                        params: params)
                    guard mayChange else {
                        throw EvaluationError("the object of this operation cannot be changed")
                    }
                    let changed: JSON = try applying(
                        patch, of: mutation, to: seen.object ?? .null, in: version, call)
                    request.object = try await normalized(changed, from: version, call)
                } catch {
                    try fail(
                        (error as? APIFailure)?.message ?? (error as? PatchFailure)?.message
                            ?? "\(error)")
                }
            }
        }
        return hasMatched
    }

    private func applying(
        _ patch: JSON, of mutation: AdmissionPolicy.Mutation, to object: JSON, in version: String,
        _ call: ResourceCall
    ) throws -> JSON {
        let resource: ServedResource =
            registry.contents.resource(
                group: call.kind.group, version: version, resource: call.kind.resource)
            ?? call.resource
        var result: JSON = object
        if mutation.isJSONPatch {
            do throws(PatchFailure) {
                result = try JSONPatch(patch).applied(to: object)
            } catch {
                // A `test` operation is a patch's condition.
                guard error.isFailedTest else { throw error }
            }
        } else {
            if let (path, problem) = resource.shape.mistake(in: patch) {
                throw EvaluationError("\(path): \(problem)")
            }
            let atomics: [String] = resource.shape.atomicFields(in: patch)
            guard atomics.isEmpty else {
                throw EvaluationError(
                    "invalid ApplyConfiguration: may not mutate atomic arrays, maps or structs: "
                        + atomics.joined(separator: ", "))
            }
            result = resource.shape.merged(patch, over: object)
        }
        return call.isOfScale ? result : try resource.rules.decode(result, .strict).object
    }
}
