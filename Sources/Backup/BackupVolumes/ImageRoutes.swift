internal import APIClient
internal import BackupScheduling
internal import ClusterRecords
internal import HostSystem
internal import Messages
internal import Primitives
internal import ResourceModel
internal import StoreModel
internal import VolumeProtocol

/// `images/NODE`: the backups of the images that were imported on a node, which no registry has. A node reads only
/// the pieces that it has sent itself, or that an administrator has given to it.
struct ImageRoutes {
    private static let listBytesMax: Int = 1 << 20

    private let service: VolumeService

    init(_ service: VolumeService) { self.service = service }

    /// By node.
    static func lists(in store: any KeyValueClient) async throws -> [String: KeelsonV1.ImageList] {
        try await store.range(RangeRequest(.prefix(RecordKey.savedImages)), isSerializable: false)
            .answer.keyValues
            .reduce(into: [:]) { lists, record in
                let node = String(
                    decoding: record.key.dropFirst(RecordKey.savedImages.utf8.count), as: UTF8.self)
                // The node replaces a damaged list.
                lists[node] = KeelsonV1.ImageList((try? JSON(parsing: record.value)) ?? .null)
            }
    }

    func respond(to call: VolumeCall) async throws -> Bytes {
        let node: String = call.path[1]
        guard call.node == node || call.isAdministrator, NameRule.dns1123Subdomain.allows(node)
        else {
            throw APIFailure.forbidden(
                GroupName("nodes", group: ""), node, "only a node reaches the backups of its images"
            )
        }
        let digest: String? = call.path.dropFirst(2).first
        switch (call.method, digest) {
        case ("GET", nil): return try await checked(list(of: node)).json.encoded
        case ("PUT", nil) where call.body.count <= Self.listBytesMax:
            return try await replace(try call.message(), of: node).json.encoded
        case ("POST", nil) where call.isAdministrator:
            let other: KeelsonV1.ImageList = try await list(
                of: try call.message(KeelsonV1.ImageList.self).from ?? "")
            return try await update(node) { list in
                list.items += other.items.filter { image in
                    !list.items.contains { $0.id == image.id }
                }
            }.json.encoded
        case ("GET", let digest?)
        where try await list(of: node).items.contains(where: { $0.pieces.contains(digest) }):
            let uploads = UploadBackups(locations: try await service.locations())
            guard let piece = try await runBlocking({ try uploads.piece(digest) }) else {
                throw VolumeError("a part of its backup is missing in the backup location")
            }
            return piece
        case ("POST", let digest?) where VolumeBackup.isID(digest):
            try await save(call.body, as: digest, of: node)
            return JSON.emptyObject.encoded
        default: throw APIFailure.pageNotFound
        }
    }

    private func list(of node: String) async throws -> KeelsonV1.ImageList {
        KeelsonV1.ImageList(
            try await service.store.document(RecordKey.savedImages + node).value ?? .emptyObject)
    }

    @discardableResult
    private func update(_ node: String, _ change: (inout KeelsonV1.ImageList) throws -> Void)
        async throws -> KeelsonV1.ImageList
    {
        while true {
            var record: StoredDocument = try await service.store.document(
                RecordKey.savedImages + node)
            var list = KeelsonV1.ImageList(record.value ?? .emptyObject)
            try change(&list)
            record.value = list.json
            if try await service.store.save([record]) { return list }
        }
    }

    /// Asks the location which images it has, under the present key, and which others it has room for.
    private func checked(_ stored: KeelsonV1.ImageList) async throws -> KeelsonV1.ImageList {
        var list = KeelsonV1.ImageList(
            items: stored.items, isEnabled: try await service.policy()?.backsUpVolumes == true)
        guard list.isEnabled, !list.items.isEmpty else { return list }
        let uploads = UploadBackups(locations: try await service.locations())
        let present: Set<String> =
            stored.keyMark == BackupPolicy.mark(uploads.identity) ? try await uploads.digests() : []
        for index in list.items.indices {
            let image: KeelsonV1.SavedImage = list.items[index]
            list.items[index].isSaved =
                !image.pieces.isEmpty && image.pieces.allSatisfy(present.contains)
            guard !list.items[index].isSaved else { continue }
            // Half of the room is left to the volumes, which cannot be imported again.
            list.items[index].refusal = try await VolumeArchive.with(uploads.locations.own) {
                try LocalSpace($0)?.refusal(of: image.bytes, share: 2)
            }
        }
        return list
    }

    private func replace(_ given: KeelsonV1.ImageList, of node: String) async throws
        -> KeelsonV1.ImageList
    {
        let mark: String = BackupPolicy.mark(
            UploadBackups(locations: try await service.locations()).identity)
        return try await checked(
            update(node) { list in
                let own = Set(list.items.flatMap(\.pieces) + list.uploaded)
                guard given.items.allSatisfy({ $0.pieces.allSatisfy(own.contains) }) else {
                    throw APIFailure.badRequest(
                        "the list names a piece that this node has not sent")
                }
                let items: [KeelsonV1.SavedImage] = given.items.map {
                    KeelsonV1.SavedImage(
                        id: $0.id, names: $0.names, bytes: $0.bytes, pieces: $0.pieces,
                        failure: $0.failure.map { String($0.prefix(500)) })
                }
                // A node sets this once it has sent all its images again, after a change of the key.
                list = KeelsonV1.ImageList(
                    items: items,
                    keyMark: given.isEnabled || list.keyMark == nil ? mark : list.keyMark)
            })
    }

    private func save(_ piece: Bytes, as digest: String, of node: String) async throws {
        guard try await service.policy()?.backsUpVolumes == true else {
            throw VolumeError(ClaimRoutes.disabled)
        }
        var found = Digest()
        found.update(piece)
        // The location may have it already, and only its bytes prove that the node has it too.
        guard found.text == digest else {
            throw APIFailure.badRequest("the uploaded part does not match its digest")
        }
        let uploads = UploadBackups(locations: try await service.locations())
        try await VolumeArchive.with(uploads.locations.own) { archive in
            if let refusal = try LocalSpace(archive)?.refusal(of: Int64(piece.count)) {
                throw VolumeError(refusal)
            }
            var rest: Bytes? = piece
            try uploads.save(digest, compresses: true, damage: "", archive.isStopped) {
                rest.take() ?? []
            }
        }
        try await update(node) { if !$0.uploaded.contains(digest) { $0.uploaded.append(digest) } }
    }

    func recordedImages() async throws -> [KeelsonV1.RecordedFile] {
        var files: [KeelsonV1.RecordedFile] = []
        for (node, stored) in try await Self.lists(in: service.store).sorted(by: { $0.key < $1.key }
        ) {
            let list: KeelsonV1.ImageList = try await checked(stored)
            let isUp: Bool = try await VolumeService.isReady(node, in: service.store)
            for image in list.items where list.isEnabled {
                var file = KeelsonV1.RecordedFile(
                    name: "image \(image.names.first ?? image.id) of node \(node)",
                    digests: image.pieces)
                if !image.isSaved {
                    let reason: String? = image.refusal ?? image.failure
                    file.missing = reason ?? "its node has not sent it yet"
                    file.isPending = reason == nil && isUp
                    if image.refusal == nil, image.failure != nil { file.hasFailed = true }
                }
                files.append(file)
            }
        }
        return files
    }

    /// Earlier snapshots still have the lists, and so keep the pieces.
    func forgetRemovedNodes() async throws {
        for node in try await Self.lists(in: service.store).keys
        where try await service.object("nodes", node) == nil {
            let key = KeyRange(key: Bytes((RecordKey.savedImages + node).utf8))
            _ = try await service.store.transaction(
                TransactionRequest(success: [.deleteRange(DeleteRangeRequest(key))]))
        }
    }
}
