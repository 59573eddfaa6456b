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
        let eviction: JSON = try decoder.body(of: call.request).json
        guard eviction["metadata"]["name"] == .string(call.name) else {
            throw .badRequest("name in URL does not match name in Eviction object")
        }
        var options: DeleteOptions = try DeleteOptions(
            eviction["deleteOptions"], call.request.query)
        var isCharged: Bool = false
        for _ in 0..<ObjectStore.attemptsMax {
            guard let stored = try await store.object(call.key) else {
                throw .notFound(call.kind, call.name)
            }
            var pod: JSON = try call.kind.parsed(stored)
            try deleter.check(options, pod, call.kind, call.name)
            options.uid = pod["metadata"]["uid"].stringValue
            if !isCharged, let budget = try await budget(protecting: pod) {
                let charged: JSON = try charged(budget.json, for: call.name)
                if !options.isDryRun {
                    let outcome: ObjectStore.Outcome = try await store.write(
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
            _ = try await deleter.remove(call.resource, call.key, call.name, options)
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
            in: pod["metadata"]["namespace"].stringValue
        ) { keyValue in
            guard let json = try? JSON(parsing: keyValue.value),
                let given = json["spec"]["selector"],
                let selector = try? LabelSelector(object: given),
                selector.matches(pod["metadata"]["labels"])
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
        let desired: Int64 = budget.json["status"]["desiredHealthy"].integerValue ?? 0
        let healthy: Int64 = budget.json["status"]["currentHealthy"].integerValue ?? 0
        let isAlwaysAllowed: Bool =
            budget.json["spec"]["unhealthyPodEvictionPolicy"] == "AlwaysAllow"
        return isAlwaysAllowed || (desired > 0 && healthy >= desired) ? nil : budget
    }

    /// The budget with one disruption less.
    private func charged(_ given: JSON, for pod: String) throws(APIFailure) -> JSON {
        var budget: JSON = given
        let name: String = given["metadata"]["name"].stringValue ?? ""
        func number(_ field: String) -> Int64 { given["status"][field].integerValue ?? 0 }
        guard number("observedGeneration") >= given["metadata"]["generation"].integerValue ?? 0,
            given["status"]["disruptedPods"].objectValue?.count ?? 0 < Self.disruptedPodsMax
        else {
            throw Self.refusal(
                "\(name) is still being processed by the server.", retryAfterSeconds: 10)
        }
        let allowed: Int64 = number("disruptionsAllowed")
        guard allowed > 0 else {
            throw Self.refusal(
                "\(name) needs \(number("desiredHealthy")) healthy pods and has "
                    + "\(number("currentHealthy")) currently", retryAfterSeconds: 0)
        }
        budget["status"]["disruptionsAllowed"] = .integer(allowed - 1)
        budget["status"]["disruptedPods"][pod] = .string(
            Timestamp.text(seconds: surroundings.now()))
        return budget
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
