package import Primitives
package import StoreModel

/// A store whose values are encrypted on the way in and decrypted on the way out. Comparisons of
/// values see the stored form; the API server compares revisions only.
package struct EncryptingClient: KeyValueClient {
    let store: any KeyValueClient
    let configuration: EncryptionConfiguration

    package init(_ store: any KeyValueClient, _ configuration: EncryptionConfiguration) {
        self.store = store
        self.configuration = configuration
    }

    package func range(
        _ request: RangeRequest, isSerializable: Bool
    ) async throws(KeyValueFailure) -> Revised<RangeResponse> {
        var response: Revised<RangeResponse> = try await store.range(
            request, isSerializable: isSerializable)
        try configuration.decrypt(&response.answer)
        return response
    }

    package func transaction(
        _ request: TransactionRequest
    ) async throws(KeyValueFailure) -> Revised<TransactionResponse> {
        var response: Revised<TransactionResponse> = try await store.transaction(
            configuration.rules.isEmpty ? request : encrypted(request))
        try configuration.decrypt(&response.answer)
        return response
    }

    package func watch(_ request: WatchRequest) -> any KeyValueWatch {
        DecryptingWatch(watch: store.watch(request), configuration: configuration)
    }

    package func compact(_ revision: Revision) async throws(KeyValueFailure) {
        try await store.compact(revision)
    }

    package func grantLease(ttlSeconds: Int64) async throws(KeyValueFailure) -> LeaseID {
        try await store.grantLease(ttlSeconds: ttlSeconds)
    }

    package func keepAlive(_ lease: LeaseID) async throws(KeyValueFailure) -> Int64 {
        try await store.keepAlive(lease)
    }

    package func revokeLease(_ lease: LeaseID) async throws(KeyValueFailure) {
        try await store.revokeLease(lease)
    }

    private func encrypted(_ request: TransactionRequest) -> TransactionRequest {
        func change(_ operation: TransactionOperation) -> TransactionOperation {
            switch operation {
            case .put(var put) where !put.ignoresValue:
                put.value = configuration.stored(put.value, at: put.key)
                return .put(put)
            case .transaction(let nested): return .transaction(encrypted(nested))
            default: return operation
            }
        }
        return TransactionRequest(
            compares: request.compares, success: request.success.map(change),
            failure: request.failure.map(change))
    }
}

private struct DecryptingWatch: KeyValueWatch {
    let watch: any KeyValueWatch
    let configuration: EncryptionConfiguration

    func next() async throws(KeyValueFailure) -> WatchBatch? {
        guard var batch = try await watch.next() else { return nil }
        for index in batch.events.indices {
            try configuration.decrypt(&batch.events[index].keyValue)
            if batch.events[index].previous != nil {
                try configuration.decrypt(&batch.events[index].previous!)
            }
        }
        return batch
    }

    func requestProgress() { watch.requestProgress() }

    func close() { watch.close() }
}

extension EncryptionConfiguration {
    fileprivate func decrypt(_ entry: inout KeyValue) throws(KeyValueFailure) {
        do {
            entry.value = try plain(entry.value, at: entry.key)
        } catch {
            throw .refused(error.description)
        }
    }

    fileprivate func decrypt(_ response: inout RangeResponse) throws(KeyValueFailure) {
        let list: KeyValueList = response.keyValues
        // Most lists have nothing encrypted, and stay packed.
        guard list.indices.contains(where: { list.slice(at: $0).value.starts(with: Self.mark) })
        else { return }
        var entries: [KeyValue] = Array(list)
        for index in entries.indices { try decrypt(&entries[index]) }
        response.keyValues = KeyValueList(entries)
    }

    fileprivate func decrypt(_ response: inout TransactionResponse) throws(KeyValueFailure) {
        for index in response.parts.indices {
            switch response.parts[index] {
            case .range(var range):
                try decrypt(&range)
                response.parts[index] = .range(range)
            case .put(var previous?):
                try decrypt(&previous)
                response.parts[index] = .put(previous)
            case .put(nil): break
            case .deleteRange(var deletion):
                for place in deletion.previous.indices { try decrypt(&deletion.previous[place]) }
                response.parts[index] = .deleteRange(deletion)
            case .transaction(var nested):
                try decrypt(&nested)
                response.parts[index] = .transaction(nested)
            }
        }
    }
}
