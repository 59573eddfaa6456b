package import Primitives
package import ResourceModel
package import StoreModel

/// A JSON value of the store, to be changed and written back if nothing else has changed it.
package struct StoredDocument: Sendable {
    package let key: String
    package let revision: Revision
    private let original: JSON?
    /// Nil if there is no such key, or it holds no JSON.
    package var value: JSON?

    fileprivate init(key: String, revision: Revision, value: JSON?) {
        (self.key, self.revision, self.value, original) = (key, revision, value, value)
    }

    package var hasChanged: Bool { value != original }
}

extension KeyValueClient {
    package func document(_ key: String, isLocal: Bool = false) async throws -> StoredDocument {
        let request: RangeRequest = RangeRequest(KeyRange(key: Bytes(key.utf8)))
        let found: KeyValue? = try await range(request, isSerializable: isLocal).answer.keyValues
            .first
        return StoredDocument(
            key: key, revision: found?.modRevision ?? .zero,
            value: found.flatMap { try? JSON(parsing: $0.value) })
    }

    /// Writes those that have changed, in one transaction.
    /// - Returns: false if another client has changed any of them since they were read.
    package func save(_ documents: [StoredDocument]) async throws -> Bool {
        let puts: [TransactionOperation] = documents.filter(\.hasChanged).compactMap { document in
            document.value.map {
                .put(PutRequest(key: Bytes(document.key.utf8), value: $0.encoded))
            }
        }
        guard !puts.isEmpty else { return true }
        let compares: [Compare] = documents.map {
            Compare(KeyRange(key: Bytes($0.key.utf8)), .equal, .mod($0.revision))
        }
        return try await transaction(TransactionRequest(compares: compares, success: puts)).answer
            .succeeded
    }
}
