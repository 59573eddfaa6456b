internal import ClusterConnection
internal import EtcdAPI
internal import EtcdClient
internal import HTTPClient
internal import Messages
internal import NIOCore
internal import Primitives
internal import ResourceModel
internal import Wire

/// The members that `--cluster` stands for. The member of a joined server has no client URL, and is
/// reached through that server's API with the kubeconfig beside the local socket. A member that
/// cannot be reached either way is a target that fails.
enum ClusterTargets {
    static func all(from settings: RemoteSettings) async throws -> [RemoteSettings] {
        let members: [WireMember] = try await withClient(settings) { try await $0.members() }.body
        // As in etcdctl, one that was added and has never started is not asked.
        let started: [WireMember] = members.filter {
            !$0.attributes.name.isEmpty || !$0.attributes.clientURLs.isEmpty
        }
        var targets: [RemoteSettings] = try ConnectionOptions.endpoints(
            started.flatMap(\.attributes.clientURLs)
        ).map(settings.narrowed)
        let portless: [WireMember] = started.filter(\.attributes.clientURLs.isEmpty)
        guard !portless.isEmpty else { return targets }
        let servers: Result<ServerDirectory, GRPCStatus>
        do throws(GRPCStatus) {
            servers = .success(try await ServerDirectory(beside: settings))
        } catch {
            servers = .failure(error)
        }
        var local: UInt64?
        if settings.endpoints.count == 1 {
            local = try await withClient(settings) { try await $0.status() }.header.memberID
        }
        for member in portless {
            targets.append(member.id == local ? settings : try target(member, servers, settings))
        }
        return targets
    }

    private static func target(
        _ member: WireMember, _ servers: Result<ServerDirectory, GRPCStatus>,
        _ settings: RemoteSettings
    ) throws -> RemoteSettings {
        let id: String = String(member.id, radix: 16)
        var url: String = member.attributes.peerURLs.first ?? "unix:" + id
        let relay: any CallRelay
        switch servers {
        case .success(let directory):
            if let known = directory.urls[id] {
                url = known
                relay = ServerRelay(url: "\(known)/keelson/v1/member/\(id)", pool: directory.pool)
            } else {
                relay = Unreachable(member: id, reason: "its server has not published its address")
            }
        case .failure(let status): relay = Unreachable(member: id, reason: status.message)
        }
        var target: RemoteSettings = settings.narrowed(
            to: try ConnectionOptions.endpoints([url])[0])
        target.relay = relay
        return target
    }
}

extension RemoteSettings {
    func narrowed(to endpoint: EtcdEndpoint) -> RemoteSettings {
        var settings: RemoteSettings = self
        settings.endpoints = [endpoint]
        return settings
    }
}

/// The API servers of the cluster whose store a local socket leads to.
private struct ServerDirectory {
    let pool: HTTPConnectionPool
    /// By member ID in hexadecimal.
    private(set) var urls: [String: String] = [:]

    init(beside settings: RemoteSettings) async throws(GRPCStatus) {
        guard let socket = settings.endpoints[0].socketPath, socket.hasSuffix(LocalStore.socketName)
        else { throw GRPCStatus(.unknown, "run this on a server, without --endpoints") }
        let local: ClusterEndpoint
        do {
            local = try Kubeconfig.load(
                String(socket.dropLast(LocalStore.socketName.count)) + "kubeconfig",
                inCluster: .first
            ).access(Kubeconfig.Overrides(), readFile: Kubeconfig.read)
        } catch {
            throw GRPCStatus(.unknown, "\(error)")
        }
        pool = HTTPConnectionPool(local.identity)
        let list: JSON = try await pool.json(
            "GET", local.server + "/keelson/v1/servers", timeout: settings.callTimeout)
        for server in KeelsonV1.ServerList(list).items {
            if let id = server.member { urls[id] = server.url }
        }
    }
}

private struct ServerRelay: CallRelay {
    let url: String
    let pool: HTTPConnectionPool

    func call(_ method: String, _ request: Bytes, timeout: TimeAmount) async throws(GRPCStatus)
        -> Bytes
    {
        let body = KeelsonV1.MemberRequest(method: method, request: Base64.encode(request))
        let result = try await KeelsonV1.MemberResponse(
            pool.json("POST", url, body.json, timeout: timeout))
        guard let response = result.response.flatMap(Base64.decode) else {
            throw GRPCStatus(.internal, "malformed response")
        }
        return response
    }
}

private struct Unreachable: CallRelay {
    let member: String
    let reason: String

    func call(_ method: String, _ request: Bytes, timeout: TimeAmount) throws(GRPCStatus) -> Bytes {
        throw GRPCStatus(.unknown, "member \(member) has no client URL: \(reason)")
    }
}

extension HTTPConnectionPool {
    fileprivate func json(
        _ method: String, _ url: String, _ body: JSON? = nil, timeout: TimeAmount
    ) async throws(GRPCStatus) -> JSON {
        var request: HTTPRequest = HTTPRequest(
            method, url, headers: [HTTPHeader("Content-Type", "application/json")],
            timeout: .nanoseconds(timeout.nanoseconds))
        if let body { request.body = body.encoded }
        var bytes: Bytes = []
        let status: Int
        do throws(HTTPFailure) {
            let answer: HTTPAnswer = try await send(request)
            while let piece = try await answer.next() { bytes += piece }
            status = answer.status
        } catch {
            throw GRPCStatus(.unknown, error.description)
        }
        // Without JSON, the HTTP status is all there is to tell.
        let json: JSON = (try? JSON(parsing: bytes)) ?? .null
        guard status != 200 else { return json }
        throw GRPCStatus(
            .unknown,
            status == 404
                ? "the server is of an older version: run this there, without --cluster"
                : json["message"].stringValue ?? "HTTP \(status)")
    }
}
