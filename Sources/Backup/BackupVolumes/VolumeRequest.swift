package import BackupPlan
internal import BackupScheduling
internal import ClusterRecords
internal import Objects
internal import Primitives
internal import ResourceModel
package import StoreModel
package import VolumeProtocol

/// What a user has asked for a claim, until its node has done it. It is kept outside the API,
/// where neither a tenant nor a node can write: only this can name another namespace's data.
package struct VolumeRequest: Sendable, Equatable {
    static let prefix: String = RecordKey.volumeRequests
    static let restorePointSuffix: String = "-point"

    package var id: String = String(UInt64.random(in: 0...(.max)), radix: 36)
    package var action: VolumeTask.Action
    /// Whose backups a restore reads; nil for the claim's own.
    package var source: ClaimIdentity?
    /// The moment of a restore, since 1970; nil for the last backup.
    package var seconds: Int64?
    package var overwrites: Bool = false
    /// A backup before a restore expires no other: that may be the one to be restored.
    var isRestorePoint: Bool = false
    /// A restore that succeeds without a change if the volume has files.
    var isCheck: Bool = false
    /// An overwrite can be cancelled until its node begins to replace the files.
    var isCancelled: Bool = false
    var isBegun: Bool = false
    /// The node to which the volume moves.
    var target: String?
    /// The kept directory that takes the place of the volume's.
    var kept: String?
    /// The one file or directory that is restored, from the root of the volume.
    var path: String?

    package init(_ action: VolumeTask.Action) { self.action = action }

    /// A server or node of an earlier release finds no backup of that moment, and changes nothing.
    init(recovering kept: String) {
        action = .restore
        (self.kept, seconds, overwrites) = (kept, 0, true)
    }

    init?(_ json: JSON?) {
        guard let action = VolumeTask.Action(rawValue: json["action"].stringValue ?? "") else {
            return nil
        }
        self.action = action
        id = json["id"].stringValue ?? ""
        source = json["source"].stringValue.flatMap(ClaimIdentity.init(parsing:))
        seconds = (json["pathSeconds"] ?? json["seconds"]).integerValue
        path = json["path"].stringValue
        overwrites = json["overwrites"] == true
        target = json["target"].stringValue
        kept = json["kept"].stringValue
        isRestorePoint = json["isRestorePoint"] == true
        isCheck = json["isCheck"] == true
        isCancelled = json["isCancelled"] == true
        isBegun = json["isBegun"] == true
    }

    /// A recorder keeps a request, which is always for a backup, as its ID on the volume until that has its outcome.
    init?(announcedOn volume: PersistentVolume) {
        // A damaged outcome ends no request.
        guard let id = volume.annotation(VolumeKeys.request), volume.lastOutcome.id != id
        else { return nil }
        (self.id, action, isRestorePoint) = (id, .backup, id.hasSuffix(Self.restorePointSuffix))
    }

    var json: JSON {
        var json: JSON = [
            "id": .string(id), "action": .string(action.rawValue), "overwrites": .bool(overwrites),
        ]
        json["source"] = source.map { .string($0.description) }
        json["seconds"] = seconds.map(JSON.integer)
        if let path {
            // A server of an earlier release finds no backup of that moment, and does not replace the whole volume.
            (json["path"], json["pathSeconds"]) = (.string(path), seconds.map(JSON.integer))
            json["seconds"] = 0
        }
        json["target"] = target.map(JSON.string)
        json["kept"] = kept.map(JSON.string)
        if isRestorePoint { json["isRestorePoint"] = true }
        if isCheck { json["isCheck"] = true }
        if isCancelled { json["isCancelled"] = true }
        if isBegun { json["isBegun"] = true }
        return json
    }

    /// Whether another request has to wait for it.
    var holdsClaim: Bool { action != .backup && !isCheck }
    /// Whether a backup for it has data that is about to be replaced.
    var precedesRestore: Bool { isRestorePoint || (action == .restore && overwrites) }

    static func key(_ claim: ClaimIdentity) -> String { prefix + claim.description }

    /// Replaces the claim's pending request.
    package func save(for claim: ClaimIdentity, in store: any KeyValueClient) async throws {
        while true {
            var document: StoredDocument = try await store.document(Self.key(claim))
            document.value = json
            if try await store.save([document]) { return }
        }
    }

    /// Changes a request in one transaction, so that a cancellation and the node's first write exclude each other.
    /// - Returns: nil if another has taken its place.
    @discardableResult
    static func update(
        _ id: String, of claim: ClaimIdentity, in store: any KeyValueClient,
        _ change: (inout VolumeRequest) -> Void
    ) async throws -> VolumeRequest? {
        while true {
            var document: StoredDocument = try await store.document(key(claim))
            guard var request = VolumeRequest(document.value), request.id == id else { return nil }
            change(&request)
            document.value = request.json
            if try await store.save([document]) { return request }
        }
    }

    /// Removes a request, unless another has taken its place.
    static func remove(
        _ id: String, of claim: ClaimIdentity, in store: any KeyValueClient
    ) async throws {
        let document: StoredDocument = try await store.document(key(claim))
        guard document.value["id"].stringValue == id else { return }
        let range: KeyRange = KeyRange(key: Bytes(document.key.utf8))
        _ = try await store.transaction(
            TransactionRequest(
                compares: [Compare(range, .equal, .mod(document.revision))],
                success: [.deleteRange(DeleteRangeRequest(range))]))
    }
}
