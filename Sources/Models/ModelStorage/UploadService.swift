package import APIClient
internal import ClusterRecords
internal import HTTPClient
internal import HostSystem
package import Logging
internal import Messages
internal import ModelKinds
internal import ModelSources
package import Primitives
package import ResourceModel
package import VolumeProtocol

/// The files of uploads in a backup location. The calls block.
package protocol UploadArchive: Sendable {
    /// Changes with the location and its key.
    var identity: String { get }
    var isReadOnly: Bool { get }
    /// Does nothing if the location has it.
    func save(_ digest: String, from path: String, isStopped: @escaping () -> Bool) throws
    /// - Returns: false if no location has it.
    func restore(_ digest: String, to path: String, isStopped: @escaping () -> Bool) throws -> Bool
    /// Removes the files that are not among these, once no snapshot can need them.
    func expire(keeping digests: Set<String>, isStopped: @escaping () -> Bool) throws
}

/// A server's uploads, by digest, and the routes under `/keelson/v1/uploads`
/// (docs/internals/formats/models.md).
package actor UploadService {
    /// 425 Too Early: the server is reading the file from the backups.
    static let restoringStatus: Int = 425
    private static let syncBytes: Int64 = 32 << 20

    struct Receipt {
        let draft: ModelDraft
        var offset: Int64 = 0
        var isWriting: Bool = false
    }

    let directory: String
    let folder: ModelFolder
    let log: Logger
    /// The `address`, `authority` and `token` of each server.
    let servers: @Sendable () async throws -> [JSON]
    /// Nil if the cluster has no backup policy.
    let archive: @Sendable () async throws -> (any UploadArchive)?
    /// Uploads under way, by the UID of their Model.
    var receipts: [String: Receipt] = [:]
    var upkeep: UploadMaintenance = UploadMaintenance()
    var peers: [String: HTTPConnectionPool] = [:]
    var lastPeer: String?
    var draftCount: Int = 0
    let wakes: (stream: AsyncStream<Void>, continuation: AsyncStream<Void>.Continuation) =
        AsyncStream.makeStream(bufferingPolicy: .bufferingNewest(1))

    /// Removes what an earlier process left unfinished.
    package init(
        directory: String, log: Logger, servers: @escaping @Sendable () async throws -> [JSON],
        archive: @escaping @Sendable () async throws -> (any UploadArchive)?
    ) {
        (self.directory, self.log, self.servers, self.archive) = (directory, log, servers, archive)
        folder = ModelFolder(directory)
        do {
            if HostFiles.isFolder(directory) { _ = try folder.open() }
        } catch {
            log.warning("failed to open the uploads", metadata: ["reason": "\(error)"])
        }
    }

    /// - Parameter transport: has an administrator's rights.
    package func respond(to call: VolumeCall, _ transport: any APITransport)
        async throws(APIFailure) -> Bytes
    {
        let isContent: Bool = call.path.dropFirst(2) == ["content"]
        guard call.path.count == 2 || isContent,
            call.method == "GET" || call.method == "PUT" && isContent,
            call.path.prefix(2).allSatisfy(NameRule.dns1123Subdomain.allows)
        else { throw .pageNotFound }
        let client: ObjectClient = ObjectClient(transport, manager: "model-uploads")
        try await authorize(call, readsContent: isContent && call.method == "GET", client)
        let model: JSON = try await client.get(
            ObjectClient.Address(.model, namespace: call.path[0], name: call.path[1]))
        guard let upload = ModelUpload(model) else {
            throw .badRequest("the URI of Model \(call.path[1]) is not upload://")
        }
        return try await transfer(
            upload, offset: isContent ? call.query("offset") ?? "" : nil,
            piece: call.method == "PUT" ? call.body : nil, asksPeers: call.query("local") == nil,
            client)
    }

    /// The same routes for a pod that keeps the upload of one Model, and asks no API server.
    package func respond(to request: APIRequest, about given: JSON) async throws(APIFailure)
        -> Bytes
    {
        var model = ModelsV1alpha1.Model(given)
        if has(uploadOf: given) { model.status.upload = "Stored" }
        guard let upload = ModelUpload(model.json) else { throw .pageNotFound }
        let content: String = upload.route + "/content?offset="
        let offset: String? =
            request.target.hasPrefix(content)
            ? String(request.target.dropFirst(content.count)) : nil
        guard request.target == upload.route || offset != nil,
            request.method == "GET" || request.method == "PUT" && offset != nil
        else { throw .pageNotFound }
        return try await transfer(
            upload, offset: offset, piece: request.method == "PUT" ? request.body : nil,
            asksPeers: false, nil)
    }

    package func has(uploadOf model: JSON) -> Bool { ModelUpload(model).map(has) ?? false }

    /// - Parameters:
    ///   - text: where a piece is written or read; nil asks for the state.
    ///   - client: notes in the Model that all of it has arrived.
    private func transfer(
        _ upload: ModelUpload, offset text: String?, piece: Bytes?, asksPeers: Bool,
        _ client: ObjectClient?
    ) async throws(APIFailure) -> Bytes {
        let (offset, isContent): (Int64, Bool) = (text.flatMap { Int64($0) } ?? -1, text != nil)
        guard !isContent || (0..<upload.sizeBytes).contains(offset) else {
            throw .badRequest("offset must be at least 0 and below \(upload.sizeBytes)")
        }
        do {
            if let piece { return try await receive(piece, at: offset, of: upload, client).encoded }
            guard isContent else {
                return state(of: upload, isComplete: upload.phase != nil).encoded
            }
            return try await read(upload, at: offset, asksPeers: asksPeers)
        } catch let failure as APIFailure {
            throw failure
        } catch {
            // Not a 5xx: the server is well, and an agent would leave it.
            throw APIFailure(424, .unknown, "\(error)")
        }
    }

    /// A node reads what its pods use. Reading a Model does not give its weights; running a pod does.
    private func authorize(_ call: VolumeCall, readsContent: Bool, _ client: ObjectClient)
        async throws(APIFailure)
    {
        let (namespace, name): (String, String) = (call.path[0], call.path[1])
        if let node = call.node, call.method == "GET" {
            let selector: String = ObjectClient.escaped("spec.nodeName=" + node)
            let pods: JSON = try await client.call(
                APIRequest("GET", "/api/v1/namespaces/\(namespace)/pods?fieldSelector=\(selector)"))
            let isUsed: Bool = (pods["items"].arrayValue ?? []).flatMap(ModelVolume.all).contains {
                ModelUpload.modelName(in: $0.volume.uri) == name
            }
            if isUsed { return }
        }
        do {
            try await readsContent
                ? call.authorize("create", "pods", namespace, "")
                : call.authorize(
                    "update", "models." + GroupVersionKind.model.group, namespace, name)
        } catch {
            throw error as? APIFailure ?? .internalError("\(error)")
        }
    }

    func has(_ upload: ModelUpload) -> Bool {
        folder.has(StoredModel(sha256: upload.sha256, sizeBytes: upload.sizeBytes))
    }

    /// `offset` is where this server wants the next piece. A file that another namespace has sent
    /// is asked for all the same: a digest is no proof of access.
    private func state(of upload: ModelUpload, isComplete: Bool) -> JSON {
        let offset: Int64 =
            isComplete && has(upload) ? upload.sizeBytes : receipts[upload.uid]?.offset ?? 0
        return KeelsonV1.UploadState(
            sha256: upload.sha256, sizeBytes: upload.sizeBytes, isComplete: isComplete,
            offset: offset
        ).json
    }

    /// A piece at another offset than the expected one is dropped, and the reply has that one.
    private func receive(
        _ piece: Bytes, at offset: Int64, of upload: ModelUpload, _ client: ObjectClient?
    )
        async throws -> JSON
    {
        let before: JSON = state(of: upload, isComplete: upload.phase != nil)
        guard KeelsonV1.UploadState(before).offset == offset else { return before }
        guard receipts[upload.uid]?.isWriting != true else {
            throw APIFailure(409, .conflict, "another client is uploading this Model")
        }
        let end: Int64 = offset + Int64(piece.count)
        guard end <= upload.sizeBytes else {
            throw APIFailure.badRequest("it is larger than spec.sizeBytes, \(upload.sizeBytes)")
        }
        let draft: ModelDraft = receipts[upload.uid]?.draft ?? newDraft()
        receipts[upload.uid] = Receipt(draft: draft, offset: offset, isWriting: true)
        do {
            try checkRoom(for: upload.sizeBytes - offset)
            try await append(piece, at: offset, to: draft)
            guard end == upload.sizeBytes else {
                receipts[upload.uid] = Receipt(draft: draft, offset: end)
                return state(of: upload, isComplete: false)
            }
            _ = try await draft.commit(expecting: upload.sha256)
        } catch {
            receipts[upload.uid] = nil
            await draft.discard()
            throw error
        }
        receipts[upload.uid] = nil
        upkeep.noteArrival(of: upload.sha256)
        if upload.phase == nil, let client { try await set(.stored, of: upload, client) }
        wakes.continuation.yield()
        return state(of: upload, isComplete: true)
    }

    func append(_ piece: Bytes, at offset: Int64, to draft: ModelDraft) async throws {
        try await draft.write(piece)
        if (offset + Int64(piece.count)) / Self.syncBytes > offset / Self.syncBytes {
            try await draft.sync()
        }
    }

    func newDraft() -> ModelDraft {
        draftCount += 1
        return folder.draft(String(draftCount))
    }

    /// The store is on the same disk, so an upload leaves a tenth of it free, or 10 GiB if that is less.
    func checkRoom(for bytes: Int64) throws {
        try HostFiles.makeFolder(directory)
        guard let space = folder.space else { return }
        let room: Int64 = max(0, space.freeBytes - min(space.totalBytes / 10, 10 << 30))
        guard bytes > room else { return }
        throw ModelFailure.unavailable(
            "the server's disk has room for \(VolumeKeys.size(room)) of uploads, and this one needs "
                + "\(VolumeKeys.size(bytes)): delete old Models, or serve it from a bucket or a hub"
        )
    }

    func set(_ phase: ModelUpload.Phase, of upload: ModelUpload, _ client: ObjectClient)
        async throws(APIFailure)
    {
        _ = try await client.patch(
            ObjectClient.Address(
                .model, namespace: upload.namespace, name: upload.name, subresource: "status"),
            ModelsV1alpha1.Model.patch {
                $0.metadata.uid = upload.uid
                $0.status.upload = phase.rawValue
            })
    }

    private func read(_ upload: ModelUpload, at offset: Int64, asksPeers: Bool) async throws
        -> Bytes
    {
        guard upload.phase != nil else {
            throw ModelFailure.unavailable(
                "the upload has not finished: run keelson model serve again")
        }
        if has(upload) {
            return try await ModelFile(folder.file(upload.sha256))
                .read(from: offset, count: ModelUpload.pieceBytes)
        }
        guard asksPeers else { throw APIFailure.pageNotFound }
        if let piece = try await readFromPeers(upload, at: offset) { return piece }
        wakes.continuation.yield()
        if let problem = upkeep.takeProblem(of: upload.sha256) {
            throw ModelFailure.unavailable(problem)
        }
        throw APIFailure(Self.restoringStatus, .unknown, "it is being read from the backups")
    }

    /// Nil if no server that responds has it.
    func readFromPeers(_ upload: ModelUpload, at offset: Int64) async throws -> Bytes? {
        let all: [NodeEndpoint] = try await servers().compactMap(NodeEndpoint.init(json:))
        peers = peers.filter { authority, _ in
            all.contains { $0.authority == authority }
        }
        let isLast: (NodeEndpoint) -> Bool = { [lastPeer] in $0.address == lastPeer }
        for server in all.filter(isLast) + all.filter({ !isLast($0) }) {
            let address: String = server.address
            let authority: String = server.authority
            let pool: HTTPConnectionPool =
                peers[authority]
                ?? HTTPConnectionPool(HTTPIdentity(authorities: Bytes(authority.utf8)))
            peers[authority] = pool
            var request: HTTPRequest = HTTPRequest(
                "GET", "https://\(address)\(upload.route)/content?local=true&offset=\(offset)",
                headers: [.bearer(server.token)], connectTimeout: .seconds(2))
            (request.proxy, request.stallTimeout) = ("", .seconds(8))
            // Another server may have it, and the caller says so if none has.
            guard let answer = try? await pool.send(request),
                let piece = try? await answer.body(bytesMax: ModelUpload.pieceBytes),
                answer.status == 200, !piece.isEmpty
            else { continue }
            lastPeer = address
            return piece
        }
        return nil
    }
}
