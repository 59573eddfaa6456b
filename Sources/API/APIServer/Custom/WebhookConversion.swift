internal import Objects
internal import ResourceModel

/// How one version of a custom resource is converted from and to the others
/// (`spec.conversion.strategy: Webhook`).
package struct WebhookConversion: Sendable, Hashable {
    /// The version that clients see.
    let apiVersion: String
    let storedAPIVersion: String
    /// `spec.conversion.webhook`.
    let webhook: JSON

    private static let timeoutSeconds: Int64 = 30
    private static let batchMax: Int = 100

    package func hash(into hasher: inout Hasher) { hasher.combine(apiVersion) }

    /// The objects in a version. Those that have it already are not sent.
    func convert(_ objects: [JSON], to target: String, _ client: WebhookClient)
        async throws(CallFailure) -> [JSON]
    {
        var results: [JSON] = objects
        var pending: ArraySlice<Int> = objects.indices.filter {
            objects[$0]["apiVersion"] != .string(target)
        }[...]
        while let first = pending.first {
            let batch: ArraySlice<Int> = pending.prefix(Self.batchMax)
            pending = pending.dropFirst(batch.count)
            do {
                let converted: [JSON] = try await call(
                    batch.map { objects[$0] }, to: target, client)
                for (index, object) in zip(batch, converted) { results[index] = object }
            } catch {
                let source: String = objects[first]["apiVersion"].stringValue ?? ""
                let kind: String = objects[first]["kind"].stringValue ?? ""
                throw CallFailure("conversion webhook for \(source), Kind=\(kind) failed: \(error)")
            }
        }
        return results
    }

    private func call(_ objects: [JSON], to target: String, _ client: WebhookClient)
        async throws(CallFailure) -> [JSON]
    {
        let settings = ApiextensionsV1.WebhookConversion(webhook)
        let version: String =
            settings.conversionReviewVersions.first { $0 == "v1" || $0 == "v1beta1" } ?? "v1"
        let uid: JSON = .string(GeneratedName.uid(.random(in: 0 ... .max), .random(in: 0 ... .max)))
        let review: JSON = [
            "kind": "ConversionReview", "apiVersion": .string("apiextensions.k8s.io/\(version)"),
            "request": [
                "uid": uid, "desiredAPIVersion": .string(target), "objects": .array(objects),
            ],
        ]
        let response: JSON? = try await client.post(
            review, to: settings.clientConfig.json, timeoutSeconds: Self.timeoutSeconds
        )["response"]
        guard version != "v1" || response["uid"] == uid else {
            throw CallFailure("the response has another uid than the request")
        }
        guard response["result"]["status"] == "Success" else {
            throw CallFailure(
                response["result"]["message"].stringValue
                    ?? "response.result.status was not 'Success'")
        }
        let converted: [JSON] = response["convertedObjects"].arrayValue ?? []
        guard converted.count == objects.count else {
            throw CallFailure("returned \(converted.count) objects, expected \(objects.count)")
        }
        var results: [JSON] = []
        for (original, object) in zip(objects, converted) {
            results.append(try Self.checked(object, original, target))
        }
        return results
    }

    /// Of the metadata, a webhook may change only labels and annotations.
    private static func checked(_ object: JSON, _ original: JSON, _ target: String)
        throws(CallFailure) -> JSON
    {
        guard object["apiVersion"] == .string(target) else {
            throw CallFailure("returned an object that is not of \(target)")
        }
        for path in ["kind", "metadata.name", "metadata.namespace", "metadata.uid"]
        where object.value(at: path) != original.value(at: path) {
            throw CallFailure("returned an object with another \(path)")
        }
        var result: JSON = object
        result["metadata"] = original["metadata"]
        for field in ["labels", "annotations"] {
            let map: JSONObject? = object["metadata"][field].objectValue
            guard map?.members.allSatisfy({ $0.value.stringValue != nil }) ?? true else {
                throw CallFailure("returned metadata.\(field) with a value that is not a string")
            }
            result["metadata"]?[field] = map.map(JSON.object)
        }
        return result
    }
}
