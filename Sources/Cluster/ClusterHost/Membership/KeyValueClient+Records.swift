internal import ClusterRecords
internal import Primitives
internal import ResourceModel
internal import StoreModel

extension KeyValueClient {
    func records<Record>(_ kind: RecordKind<Record>) async throws -> [String: Record] {
        try await records(kind.prefix).compactMapValues { Record(json: $0) }
    }

    /// The JSON values under a prefix, by the rest of their keys. It needs no quorum, and waits for
    /// an external store that is away, as the API server would.
    func records(_ prefix: String) async throws -> [String: JSON] {
        let start: Bytes = Bytes(prefix.utf8)
        let request: RangeRequest = RangeRequest(
            KeyRange(key: start, end: start.dropLast() + start.suffix(1).map { $0 + 1 }))
        while true {
            do throws(KeyValueFailure) {
                var found: [String: JSON] = [:]
                for entry in try await range(request, isSerializable: true).answer.keyValues {
                    // What is no JSON is no record.
                    found[String(decoding: entry.key.dropFirst(start.count), as: UTF8.self)] =
                        try? JSON(parsing: entry.value)
                }
                return found
            } catch {
                guard case .unavailable = error else { throw error }
            }
            try await Task.sleep(for: .seconds(1))
        }
    }
}

extension TransactionOperation {
    static func put(_ key: String, _ value: JSON) -> TransactionOperation {
        .put(PutRequest(key: Bytes(key.utf8), value: value.encoded))
    }

    static func delete(_ key: String) -> TransactionOperation {
        .deleteRange(DeleteRangeRequest(KeyRange(key: Bytes(key.utf8))))
    }
}
