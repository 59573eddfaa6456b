internal import ClusterRecords
internal import HTTPClient
internal import Objects
package import Primitives
internal import ResourceModel
package import StoreModel
internal import Synchronization

/// Without a bucket, the directory of one server has the cluster's volume backups and named backups: that of the server
/// which has been in the cluster longest. So a repository has one writer, and retention decides in one place. The other
/// servers relay to it.
package struct VolumeServer: Sendable {
    /// It was not reached, or has not answered to the end.
    package struct Silence: Error {}

    /// Keeps the connections to it between requests.
    package final class Connections: Sendable {
        private let last = Mutex<(authority: String, pool: HTTPConnectionPool)?>(nil)

        package init() {}

        fileprivate func pool(trusting authority: String) -> HTTPConnectionPool {
            last.withLock { last in
                if let last, last.authority == authority { return last.pool }
                let pool = HTTPConnectionPool(HTTPIdentity(authorities: Bytes(authority.utf8)))
                last = (authority, pool)
                return pool
            }
        }
    }

    /// A relayed request has this in its query, and is not relayed again.
    package static let relayMark: String = "relayed"
    private static let responseBytesMax: Int = 64 << 20

    let record: ServerRecord
    private let endpointKey: String

    package var name: String { record.title }

    /// Why another server cannot do its work.
    package var absence: String {
        "the volume backups are on server \(name), which does not respond. Start it, or if it is gone for good, run: keelson node remove \(name)"
    }

    /// Pure.
    /// - Parameter servers: their records in the store.
    /// - Returns: nil for fewer than two.
    init?(among servers: [KeyValue]) {
        guard servers.count > 1,
            let oldest = servers.min(by: { $0.createRevision < $1.createRevision }),
            let record = ServerRecord(json: try? JSON(parsing: oldest.value))
        else { return nil }
        let id = String(
            decoding: oldest.key.dropFirst(RecordKind.servers.prefix.utf8.count), as: UTF8.self)
        self.record = record
        endpointKey = RecordKind.endpoints.key(record.node ?? "@" + id)
    }

    /// Nil for a bucket, and for a single server. It needs no quorum.
    package static func read(under policy: BackupPolicy, from store: any KeyValueClient)
        async throws -> VolumeServer?
    {
        guard !policy.isRemote else { return nil }
        let servers = RangeRequest(.prefix(RecordKind.servers.prefix))
        return VolumeServer(
            among: Array(try await store.range(servers, isSerializable: true).answer.keyValues))
    }

    /// Sends a request with a server's rights, unless the headers impersonate a user.
    /// - Returns: the body of a successful response.
    /// - Throws: its `APIFailure`, or `Silence`.
    package func send(
        _ method: String, _ target: String, headers: [(name: String, value: String)] = [],
        body: Bytes = [], over connections: Connections, in store: any KeyValueClient
    ) async throws -> Bytes {
        guard
            let endpoint = NodeEndpoint(
                json: try await store.document(endpointKey, isLocal: true).value)
        else { throw Silence() }
        let separator: String = target.utf8.contains(UInt8(ascii: "?")) ? "&" : "?"
        var request = HTTPRequest(
            method, "https://\(endpoint.address)\(target)\(separator)\(Self.relayMark)=true",
            headers: [.bearer(endpoint.token), HTTPHeader("Content-Type", "application/json")]
                + headers.map { HTTPHeader($0.name, $0.value) },
            body: method == "GET" ? nil : body, connectTimeout: .seconds(5))
        request.proxy = ""
        request.keepsPath = true
        // Longer than a server takes to end a request by itself.
        request.stallTimeout = .seconds(90)
        guard let answer = try? await connections.pool(trusting: endpoint.authority).send(request),
            let response = try? await answer.body(bytesMax: Self.responseBytesMax),
            // It has restarted, and not yet published its new token.
            answer.status != 401
        else { throw Silence() }
        guard answer.status != 200 else { return response }
        throw (try? JSON(parsing: response)).flatMap { APIFailure(status: $0) }
            ?? APIFailure(answer.status, .unknown, "server \(name) returned HTTP \(answer.status)")
    }
}

extension BackupPolicy {
    private static let upgradeKey: String = "/registry/keelson.dev/clusterupgrades/default"

    /// Nil if the cluster has none.
    package static func read(from store: any KeyValueClient, isLocal: Bool = false) async throws
        -> BackupPolicy?
    {
        guard let object = try await store.document(key, isLocal: isLocal).value else { return nil }
        var policy = BackupPolicy(object)
        // Servers of 0.6.0 refuse these backups, and an upgrade takes each new failure or delay for a reason to go back.
        guard policy.isOnByDefault, policy.object.annotation(volumeServerAnnotation) == nil,
            try await VolumeServer.read(under: policy, from: store) != nil,
            let upgrade = try await store.document(upgradeKey, isLocal: true).value
        else { return policy }
        policy.awaitsUpgrade = ["Checking", "Upgrading", "RollingBack"].contains(
            upgrade["status"]["phase"].stringValue ?? "")
        return policy
    }
}
