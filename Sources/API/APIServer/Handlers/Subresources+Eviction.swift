internal import Objects
internal import Primitives
internal import ResourceModel
internal import StoreModel

/// `pods/eviction`: a deletion that a PodDisruptionBudget may refuse. The budget's status is charged
/// by a conditional write before the pod is deleted, so concurrent evictions cannot overdraw it.
extension Subresources {
    private typealias Budget = (key: Bytes, revision: Revision, json: JSON)

    /// Evictions that the disruption controller has yet to confirm, for each budget.
    private static let disruptedPodsMax: Int = 2_000

    func evict(_ call: ResourceCall) async throws(APIFailure) -> Answer {
        let eviction = PolicyV1.Eviction(try decoder.body(of: call.request).json)
        guard eviction.name == call.name else {
            throw .badRequest("name in URL does not match name in Eviction object")
        }
        var options: DeleteOptions = try DeleteOptions(
            eviction.deleteOptions?.json, call.request.query)
        var isCharged: Bool = false
        for _ in 0..<ObjectStore.attemptsMax {
            guard let stored = try await store.object(call.key) else {
                throw .notFound(call.kind, call.name)
            }
            var pod: JSON = try call.kind.parsed(stored)
            try deleter.check(options, pod, call.kind, call.name)
            options.uid = Pod(pod).uid
            if !isCharged, let budget = try await budget(protecting: pod) {
                let charged: JSON = try charged(budget.json, for: call.name)
                if !options.isDryRun {
                    let outcome: ObjectStore.Outcome = try await call.store.write(
                        VersionedObject(charged), to: budget.key, expecting: budget.revision)
                    guard case .done = outcome else { continue }
                }
                isCharged = true
            }
            if !options.isDryRun {
                setCondition(
                    [
                        "type": "DisruptionTarget", "status": "True",
                        "reason": "EvictionByEvictionAPI", "message": "Eviction API: evicting",
                    ], of: &pod)
                let outcome: ObjectStore.Outcome = try await call.store.write(
                    VersionedObject(pod), to: call.key, expecting: stored.revision)
                guard case .done = outcome else { continue }
            }
            options.resourceVersion = nil
            _ = try await deleter.remove(
                call.resource, call.key, call.name, options, in: call.store)
            return Self.created
        }
        throw .tooManyRequests(
            "the pod or its disruption budget keeps changing", retryAfterSeconds: 1)
    }

    /// The budget that the eviction of a pod counts against, if any.
    private func budget(protecting pod: JSON) async throws(APIFailure) -> Budget? {
        guard Pod(pod).phase != .pending, Pod(pod).isActive else { return nil }
        var found: [Budget] = []
        try await store.forEachObject(
            RegistryKeys(group: "policy", resource: "poddisruptionbudgets", isNamespaced: true),
            in: Pod(pod).namespace
        ) { keyValue in
            guard let json = try? JSON(parsing: keyValue.value),
                let given = PolicyV1.PodDisruptionBudget(json).spec.selector,
                let selector = try? LabelSelector(object: given.json),
                selector.matches(Pod(pod).labels)
            else { return }
            found.append((keyValue.key, keyValue.modRevision, json))
        }
        guard found.count < 2 else {
            throw APIFailure(
                500, .unknown,
                "This pod has more than one PodDisruptionBudget, which the eviction subresource "
                    + "does not support.")
        }
        guard let budget = found.first else { return nil }
        guard !Pod(pod).isReady else { return budget }
        let view = PolicyV1.PodDisruptionBudget(budget.json)
        let desired: Int = view.status.desiredHealthy
        let healthy: Int = view.status.currentHealthy
        let isAlwaysAllowed: Bool = view.spec.unhealthyPodEvictionPolicy == "AlwaysAllow"
        return isAlwaysAllowed || (desired > 0 && healthy >= desired) ? nil : budget
    }

    /// The budget with one disruption less.
    private func charged(_ given: JSON, for pod: String) throws(APIFailure) -> JSON {
        var budget = PolicyV1.PodDisruptionBudget(given)
        let name: String = budget.name
        guard budget.status.observedGeneration >= budget.generation,
            budget.status.disruptedPods.objectValue?.count ?? 0 < Self.disruptedPodsMax
        else {
            throw Self.refusal(
                "\(name) is still being processed by the server.", retryAfterSeconds: 10)
        }
        let allowed: Int = budget.status.disruptionsAllowed
        guard allowed > 0 else {
            throw Self.refusal(
                "\(name) needs \(budget.status.desiredHealthy) healthy pods and has "
                    + "\(budget.status.currentHealthy) currently", retryAfterSeconds: 0)
        }
        budget.status.disruptionsAllowed = allowed - 1
        budget.status.disruptedPods[pod] = .string(
            Timestamp.text(seconds: surroundings.now()))
        return budget.json
    }

    private static func refusal(_ cause: String, retryAfterSeconds: Int) -> APIFailure {
        var details: APIFailure.Details = APIFailure.Details()
        details.retryAfterSeconds = retryAfterSeconds
        details.causes = [
            APIFailure.Cause(
                reason: "DisruptionBudget", message: "The disruption budget " + cause, field: "")
        ]
        return APIFailure(
            429, .tooManyRequests,
            "Cannot evict pod as it would violate the pod's disruption budget.",
            details)
    }
}
