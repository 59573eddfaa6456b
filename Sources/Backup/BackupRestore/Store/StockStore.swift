internal import BackupArchive
internal import BackupPlan
internal import Objects
package import Primitives
internal import ResourceModel
package import StoreModel

/// The running etcd of a stock Kubernetes under Keelson's keys, for `RestorePlan`. Objects are read as
/// JSON and written so, which kube-apiserver reads as well as its protobuf. What is encrypted at rest
/// passes unchanged both ways. Keelson's own records are never there.
package struct StockStore: KeyValueClient {
    private let client: any KeyValueClient
    private let layout: StockLayout

    /// Nil unless kube-apiserver has written the store.
    package init?(_ client: any KeyValueClient) async throws(KeyValueFailure) {
        func has(_ key: Bytes) async throws(KeyValueFailure) -> Bool {
            let request: RangeRequest = RangeRequest(KeyRange(key: key), isCountOnly: true)
            return try await client.range(request, isSerializable: false).answer.count > 0
        }
        guard try await !has(StockLayout.ownKey) else { return nil }
        var found: StockLayout?
        for layout in StockLayout.all where try await has(layout.systemKey) { found = layout }
        guard let found else { return nil }
        (self.client, layout) = (client, found)
    }

    private func stock(_ range: KeyRange) -> KeyRange {
        KeyRange(
            key: layout.stockKey(of: range.key) ?? range.key,
            end: layout.stockKey(of: range.end) ?? range.end)
    }

    private func own(_ response: RangeResponse) -> RangeResponse {
        var translated: RangeResponse = response
        translated.keyValues = KeyValueList(response.keyValues.compactMap(layout.own))
        return translated
    }

    package func range(_ given: RangeRequest, isSerializable: Bool) async throws(KeyValueFailure)
        -> Revised<RangeResponse>
    {
        var request: RangeRequest = given
        request.range = stock(given.range)
        var found: Revised<RangeResponse> = try await client.range(
            request, isSerializable: isSerializable)
        found.answer = own(found.answer)
        return found
    }

    package func transaction(_ given: TransactionRequest) async throws(KeyValueFailure)
        -> Revised<TransactionResponse>
    {
        var request: TransactionRequest = given
        for index in request.compares.indices {
            request.compares[index].range = stock(request.compares[index].range)
        }
        (request.success, request.failure) = (
            try given.success.map(stock), try given.failure.map(stock)
        )
        var done: Revised<TransactionResponse> = try await client.transaction(request)
        for case (let index, .range(let found)) in done.answer.parts.enumerated() {
            done.answer.parts[index] = .range(own(found))
        }
        return done
    }

    private func stock(_ operation: TransactionOperation) throws(KeyValueFailure)
        -> TransactionOperation
    {
        let remedy: String = "keelson restore --from writes it through the API"
        switch operation {
        case .range(var request):
            request.range = stock(request.range)
            return .range(request)
        case .put(var request):
            guard let name = ObjectName(key: request.key),
                let key = layout.stockKey(of: request.key)
            else { break }
            // What is encrypted has its address.
            if name.kind == "services",
                let spec = try? CoreV1.Service(JSON(parsing: request.value)).spec,
                !spec.isAbsent, spec[optional: \.clusterIP] == nil, spec.type != "ExternalName"
            {
                throw .refused("\(name) needs a new address from kube-apiserver: " + remedy)
            }
            request.key = key
            return .put(request)
        case .deleteRange(var request):
            guard request.range.end.isEmpty, ObjectName(key: request.range.key) != nil else {
                break
            }
            request.range = stock(request.range)
            return .deleteRange(request)
        case .transaction: break
        }
        throw .refused("only objects are written to the store of a stock Kubernetes: " + remedy)
    }

    package func watch(_ request: WatchRequest) -> any KeyValueWatch { client.watch(request) }

    package func compact(_ revision: Revision) async throws(KeyValueFailure) {
        try await client.compact(revision)
    }

    package func grantLease(ttlSeconds: Int64) async throws(KeyValueFailure) -> LeaseID {
        try await client.grantLease(ttlSeconds: ttlSeconds)
    }

    package func keepAlive(_ lease: LeaseID) async throws(KeyValueFailure) -> Int64 {
        try await client.keepAlive(lease)
    }

    package func revokeLease(_ lease: LeaseID) async throws(KeyValueFailure) {
        try await client.revokeLease(lease)
    }
}
