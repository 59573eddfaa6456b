package import Primitives
internal import ResourceModel
package import StoreModel

/// A view of the store in which the objects of one custom resource all have one version: they are
/// converted on their way out, and to the storage version on their way in. Handlers and watch
/// caches work on it as on the store itself.
package struct ConvertingClient: KeyValueClient {
    let base: any KeyValueClient
    let prefix: Bytes
    let conversion: WebhookConversion
    let webhooks: WebhookClient

    /// Marks the failures that come from conversion and not from the store.
    static let failurePrefix: String = "conversion webhook"

    /// `base` itself for a resource without a conversion webhook.
    static func client(
        _ base: any KeyValueClient, for keys: RegistryKeys, _ webhooks: WebhookClient
    ) -> any KeyValueClient {
        guard let conversion = keys.conversion else { return base }
        return ConvertingClient(
            base: base, prefix: keys.prefix(namespace: nil), conversion: conversion,
            webhooks: webhooks)
    }

    private func converted(_ values: [(key: Bytes, value: Bytes)], to target: String)
        async throws(KeyValueFailure) -> [Bytes]
    {
        var indices: [Int] = []
        var objects: [JSON] = []
        for (index, entry) in values.enumerated() where entry.key.starts(with: prefix) {
            guard StoredObject(entry.value)?.value(at: "apiVersion") != .string(target),
                let object = try? JSON(parsing: entry.value), VersionedObject.isObject(object)
            else { continue }
            indices.append(index)
            objects.append(object)
        }
        do {
            objects = try await conversion.convert(objects, to: target, webhooks)
        } catch {
            throw .unavailable(error.description)
        }
        var results: [Bytes] = values.map(\.value)
        for (index, object) in zip(indices, objects) {
            results[index] = VersionedObject(object).bytes
        }
        return results
    }

    package func served(_ keyValues: [KeyValue]) async throws(KeyValueFailure) -> [KeyValue] {
        var results: [KeyValue] = keyValues
        let values: [Bytes] = try await converted(
            keyValues.map { ($0.key, $0.value) }, to: conversion.apiVersion)
        for index in results.indices { results[index].value = values[index] }
        return results
    }

    package func range(_ request: RangeRequest, isSerializable: Bool) async throws(KeyValueFailure)
        -> Revised<RangeResponse>
    {
        var response: Revised<RangeResponse> = try await base.range(
            request, isSerializable: isSerializable)
        response.answer.keyValues = KeyValueList(try await served(Array(response.answer.keyValues)))
        return response
    }

    package func transaction(_ given: TransactionRequest) async throws(KeyValueFailure) -> Revised<
        TransactionResponse
    > {
        var request: TransactionRequest = given
        for (index, operation) in given.success.enumerated() {
            guard case .put(var put) = operation else { continue }
            put.value = try await converted(
                [(put.key, put.value)], to: conversion.storedAPIVersion)[0]
            request.success[index] = .put(put)
        }
        var response: Revised<TransactionResponse> = try await base.transaction(request)
        for (index, part) in response.answer.parts.enumerated() {
            guard case .range(var found) = part else { continue }
            found.keyValues = KeyValueList(try await served(Array(found.keyValues)))
            response.answer.parts[index] = .range(found)
        }
        return response
    }

    package func watch(_ request: WatchRequest) -> any KeyValueWatch {
        ConvertingWatch(base: base.watch(request), client: self)
    }

    package func compact(_ revision: Revision) async throws(KeyValueFailure) {
        try await base.compact(revision)
    }

    package func grantLease(ttlSeconds: Int64) async throws(KeyValueFailure) -> LeaseID {
        try await base.grantLease(ttlSeconds: ttlSeconds)
    }

    package func keepAlive(_ lease: LeaseID) async throws(KeyValueFailure) -> Int64 {
        try await base.keepAlive(lease)
    }

    package func revokeLease(_ lease: LeaseID) async throws(KeyValueFailure) {
        try await base.revokeLease(lease)
    }
}

private struct ConvertingWatch: KeyValueWatch {
    let base: any KeyValueWatch
    let client: ConvertingClient

    func next() async throws(KeyValueFailure) -> WatchBatch? {
        guard var batch = try await base.next() else { return nil }
        var values: ArraySlice<KeyValue> = try await client.served(
            batch.events.flatMap { [$0.keyValue] + ($0.previous.map { [$0] } ?? []) })[...]
        for index in batch.events.indices {
            batch.events[index].keyValue = values.removeFirst()
            if batch.events[index].previous != nil {
                batch.events[index].previous = values.removeFirst()
            }
        }
        return batch
    }

    func requestProgress() { base.requestProgress() }
    func close() { base.close() }
}

extension ObjectStore {
    /// The store for requests to a resource.
    package func converting(_ resource: ServedResource, _ webhooks: WebhookClient) -> ObjectStore {
        guard resource.conversion != nil else { return self }
        return ObjectStore(client: ConvertingClient.client(client, for: resource.keys, webhooks))
    }
}
