internal import ClusterRecords
internal import Objects
internal import Primitives
internal import ResourceModel
internal import StoreModel

/// The record of which pod has a `PodSlot`, written in the transaction that creates the pod. It
/// ends with its lease: by then no cache is so old as to lack the pod.
struct SlotClaim: Sendable {
    let key: Bytes
    private let identity: String
    private let podKey: Bytes
    /// Of the record as it was read. The first attempt assumes that there is none.
    private var revision: Revision = .zero

    /// Nil for a pod without a slot.
    init?(_ pod: JSON, at podKey: Bytes, in namespace: String) {
        guard let identity = PodSlot.identity(of: pod["metadata"]) else { return nil }
        (self.identity, self.podKey) = (identity, podKey)
        key = Bytes(
            "\(RecordKey.slots)\(namespace)/\(OpenAPIDocument.hash(of: Bytes(identity.utf8)))".utf8)
    }

    var condition: Compare { Compare(KeyRange(key: key), .equal, .mod(revision)) }

    func write(lease: LeaseID) -> TransactionOperation {
        .put(PutRequest(key: key, value: podKey, lease: lease))
    }

    /// Reads the record after a failed write.
    /// - Returns: whether it has changed, so that another attempt may succeed.
    /// - Throws: AlreadyExists if the pod that it names still has the slot.
    mutating func refresh(_ store: ObjectStore, _ kind: KindDefinition) async throws(APIFailure)
        -> Bool
    {
        let record: VersionedObject? = try await store.object(key)
        if let record, let holder = try await store.object(record.bytes) {
            let metadata: JSON? = StoredObject(holder.bytes)?.value(at: "metadata")
            if PodSlot.identity(of: metadata) == identity {
                throw .alreadyExists(kind, metadata["name"].stringValue ?? "")
            }
        }
        return exchange(&revision, with: record?.revision ?? .zero) != revision
    }
}
