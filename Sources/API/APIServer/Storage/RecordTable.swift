package import ClusterRecords
package import Primitives
package import ResourceModel
internal import StoreModel

/// The JSON records under `/keelson/KIND/` (docs/internals/formats/registry.md).
package struct RecordTable<Record: ClusterRecord>: Sendable {
    let store: ObjectStore
    let kind: RecordKind<Record>

    package func key(_ name: String) -> Bytes { Bytes(kind.key(name).utf8) }

    /// - Parameter isLocal: reads what this member has, which needs no quorum but may be outdated.
    package func get(_ name: String, isLocal: Bool = false) async throws(APIFailure) -> Record? {
        try await read(KeyRange(key: key(name)), isLocal: isLocal).first?.record
    }

    package func all(isLocal: Bool = false) async throws(APIFailure) -> [(
        name: String, record: Record
    )] {
        try await read(KeyRange(key: key(""), end: key("").dropLast() + [0x30]), isLocal: isLocal)
    }

    /// - Returns: false if the name is taken.
    package func create(_ name: String, _ record: Record) async throws(APIFailure) -> Bool {
        let value: VersionedObject = VersionedObject(bytes: record.json.encoded, revision: .zero)
        guard case .done = try await store.write(value, to: key(name), expecting: .zero) else {
            return false
        }
        return true
    }

    package func set(_ name: String, _ record: Record) async throws(APIFailure) {
        guard try await get(name) != record else { return }
        try await store.commit(.put(PutRequest(key: key(name), value: record.json.encoded)))
    }

    package func delete(_ name: String) async throws(APIFailure) {
        try await store.deleteRecord(kind.key(name))
    }

    private func read(
        _ range: KeyRange, isLocal: Bool
    ) async throws(APIFailure) -> [(name: String, record: Record)] {
        let found: RangeResponse
        do throws(KeyValueFailure) {
            found = try await store.client.range(RangeRequest(range), isSerializable: isLocal)
                .answer
        } catch {
            throw APIFailure(error)
        }
        let start: Int = key("").count
        return found.keyValues.compactMap { entry in
            Record(stored: entry.value).map {
                (String(decoding: entry.key.dropFirst(start), as: UTF8.self), $0)
            }
        }
    }
}

extension ObjectStore {
    package func records<Record>(_ kind: RecordKind<Record>) -> RecordTable<Record> {
        RecordTable(store: self, kind: kind)
    }

    package func deleteRecord(_ key: String) async throws(APIFailure) {
        try await commit(.deleteRange(DeleteRangeRequest(KeyRange(key: Bytes(key.utf8)))))
    }

    fileprivate func commit(_ operation: TransactionOperation) async throws(APIFailure) {
        do throws(KeyValueFailure) {
            _ = try await client.transaction(TransactionRequest(success: [operation]))
        } catch {
            throw APIFailure(error)
        }
    }
}
