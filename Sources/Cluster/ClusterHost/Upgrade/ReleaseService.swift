internal import ClusterPlanning
internal import ClusterRecords
internal import HTTPClient
internal import Primitives
internal import ResourceModel
internal import StoreModel
internal import VolumeProtocol

/// Takes the files of an upgrade from an administrator, and hands them to the other machines.
struct ReleaseService: Sendable {
    private typealias File = ClusterV1alpha1.ReleaseFile

    let files: ReleaseFiles
    let store: any KeyValueClient

    /// `GET` and `PUT /keelson/v1/releases/SHA256`.
    func respond(to call: VolumeCall) async throws(APIFailure) -> Bytes {
        if call.node == nil || call.method != "GET" { try await Self.requireAdministrator(call) }
        guard call.path.count == 1, File.isDigest(call.path[0]),
            ["GET", "PUT"].contains(call.method)
        else {
            throw .pageNotFound
        }
        let (sha256, size): (String, Int) = (
            call.path[0], call.query("size").flatMap { Int($0) } ?? 0
        )
        guard let offset = call.query("offset").flatMap({ Int($0) }),
            (0..<File.bytesMax).contains(offset),
            call.method == "GET"
                || (offset + call.body.count...File.bytesMax + call.body.count).contains(size)
        else {
            throw .badRequest(
                "offset and size must lie within the file, which may have up to 2 GiB")
        }
        // Not a 5xx: the server is well, and an agent would leave it.
        guard call.method == "PUT" || files.has(sha256) else { throw Self.missing }
        do {
            if call.method == "GET" { return try await files.read(sha256, at: offset) }
            if !files.has(sha256) {
                try await files.write(call.body, at: offset, of: sha256, sizeBytes: size)
            }
            return JSON.emptyObject.encoded
        } catch {
            throw APIFailure(424, .unknown, "\(error)")
        }
    }

    /// Requires cluster-admin, because an uploaded release runs as root on every machine.
    static func requireAdministrator(_ call: VolumeCall) async throws(APIFailure) {
        do {
            try await call.authorize("*", "*.*", "", "")
        } catch {
            throw APIFailure(403, .forbidden, "only an administrator of the cluster can upgrade it")
        }
    }

    static var missing: APIFailure {
        APIFailure(404, .notFound, "the release's file has not reached the server yet")
    }

    /// Fetches a file from the first server that has it.
    func copy(_ file: ClusterV1alpha1.ReleaseFile) async throws {
        guard !files.has(file.sha256) else { return }
        let endpoints: [String: NodeEndpoint] = try await store.records(.endpoints)
        for (id, server) in try await store.records(.servers).sorted(by: { $0.key < $1.key }) {
            guard let peer = endpoints[server.node ?? "@" + id] else { continue }
            let pool = HTTPConnectionPool(HTTPIdentity(authorities: Bytes(peer.authority.utf8)))
            do {
                return try await files.fetch(file.sha256, sizeBytes: file.sizeBytes) {
                    (sha256, offset) async throws(APIFailure) in
                    var request = HTTPRequest(
                        "GET",
                        "https://\(peer.address)\(File.route(sha256: sha256))?offset=\(offset)",
                        headers: [.bearer(peer.token)], connectTimeout: .seconds(2))
                    request.proxy = ""
                    request.stallTimeout = .seconds(8)
                    guard let answer = try? await pool.send(request), answer.status == 200,
                        let piece = try? await answer.body(bytesMax: File.pieceBytes)
                    else { throw Self.missing }
                    return piece
                }
            } catch is APIFailure {
                // The next server may have it.
            }
        }
    }
}
