internal import APIClient
internal import Messages
internal import ModelKinds
internal import ModelSources
internal import Primitives
internal import ResourceModel

/// An upload comes from a server, over the node's own connection to the API.
extension ModelDownload {
    func download(upload name: String) async throws {
        let route: String = ModelUpload.route(namespace: volume.namespace, name: name)
        // The server decides whether this namespace has it, also where the file is on this machine.
        let reply: Bytes = try await ask(route)
        // A reply that is no JSON names no digest.
        let facts = KeelsonV1.UploadState((try? JSON(parsing: reply)) ?? .null)
        guard facts.sha256 == volume.sha256, facts.isComplete,
            let size = facts.sizeBytes
        else {
            throw ModelFailure.unavailable("Model \(name) has no complete upload with this sha256")
        }
        try await cache.expect(size, for: volume)
        let stored: StoredModel = StoredModel(sha256: volume.sha256, sizeBytes: size)
        if !volume.unpacks, let uploads = cache.uploads, uploads.has(stored),
            // The cache may be on another file system.
            (try? await draft.link(uploads.file(stored.name), as: stored)) != nil
        {
            return try await cache.account(Int(size), for: volume)
        }
        var (offset, validator): (Int64, String) = try await draft.open("")
        if validator != volume.sha256 {
            try await draft.restart(validator: volume.sha256)
            offset = 0
        }
        try await cache.account(Int(offset), for: volume)
        while offset < size {
            let piece: Bytes = try await ask("\(route)/content?offset=\(offset)")
            guard !piece.isEmpty else { throw ModelFailure.unavailable("the upload ends early") }
            try await keep(piece)
            offset += Int64(piece.count)
        }
    }

    /// Waits while the server is busy, or gets the file from the backups.
    private func ask(_ target: String) async throws -> Bytes {
        guard let api = access.api else { throw ModelFailure.unavailable("no server is known") }
        while true {
            let (status, body): (Int, Bytes)
            do throws(APIFailure) {
                let answer: any APIAnswer = try await api.send(APIRequest("GET", target))
                (status, body) = (answer.status, try await answer.body())
            } catch {
                throw ModelFailure.unavailable(error.message)
            }
            if status == 200 { return body }
            guard status == UploadService.restoringStatus || status == 429 else {
                // A proxy's page has no message.
                let message: String? = (try? JSON(parsing: body))["message"].stringValue
                throw message.map(ModelFailure.unavailable) ?? .answer(status: status)
            }
            draft.activity.note()
            try await Task.sleep(for: .milliseconds(500))
        }
    }
}
