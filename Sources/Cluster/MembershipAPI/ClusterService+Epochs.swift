internal import APIServer
internal import ClusterRecords
internal import Joining
internal import Messages
internal import Primitives
internal import ResourceModel
internal import StoreModel

/// Keeps the names of the store's history, by which agents resume their watches after a restart.
extension ClusterService {
    /// Call it before the first request is served. A cluster whose agents have never asked has no epochs.
    func beginEpoch() async throws(APIFailure) {
        var stored: StoredEpochs = try await readEpochs()
        while !stored.list.items.isEmpty, await append(to: stored) == false {
            stored = try await readEpochs()
        }
    }

    /// `GET /keelson/v1/epochs`.
    func epochs() async throws(APIFailure) -> KeelsonV1.EpochList {
        let stored: StoredEpochs = try await readEpochs()
        guard stored.list.items.isEmpty else { return stored.list }
        _ = await append(to: stored)
        return try await readEpochs().list
    }

    private struct StoredEpochs {
        let list: KeelsonV1.EpochList
        let modRevision: Revision
        let storeRevision: Revision
    }

    private func readEpochs() async throws(APIFailure) -> StoredEpochs {
        let request = RangeRequest(KeyRange(key: Bytes(RecordKey.epochs.utf8)))
        do throws(KeyValueFailure) {
            let found: Revised<RangeResponse> = try await store.client.range(
                request, isSerializable: false)
            let entry: KeyValue? = found.answer.keyValues.first
            // A damaged record starts anew, and the agents list.
            let json: JSON = entry.flatMap { try? JSON(parsing: $0.value) } ?? .emptyObject
            return StoredEpochs(
                list: KeelsonV1.EpochList(json), modRevision: entry?.modRevision ?? .zero,
                storeRevision: found.revision)
        } catch {
            throw APIFailure(error)
        }
    }

    /// - Returns: false if another server was quicker; nil if the store takes no writes, as when it is full.
    private func append(to stored: StoredEpochs) async -> Bool? {
        let list: KeelsonV1.EpochList = stored.list.appending(
            id: JoinToken.randomHex(16), after: stored.storeRevision.rawValue)
        let key = Bytes(RecordKey.epochs.utf8)
        let request = TransactionRequest(
            compares: [Compare(KeyRange(key: key), .equal, .mod(stored.modRevision))],
            success: [.put(PutRequest(key: key, value: list.json.encoded))])
        return try? await store.client.transaction(request).answer.succeeded
    }
}
