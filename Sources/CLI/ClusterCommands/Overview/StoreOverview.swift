internal import ClusterAccess
internal import CommandSupport
internal import EtcdAPI
internal import EtcdClient
internal import NIOCore
internal import Transport
internal import Wire

/// The members of a store as `status` shows them.
struct StoreOverview: Sendable {
    var rows: [[String]] = []
    /// What is wrong, each a line.
    var problems: [String] = []

    /// Asks each member in turn, from a thread that may block.
    /// - Parameters:
    ///   - endpoints: where some of the members are, with commas between them.
    ///   - variables: the environment, which may name certificates.
    static func ask(_ endpoints: String, _ variables: [String: String]) throws -> StoreOverview {
        var places: [EtcdEndpoint] = []
        for text in endpoints.split(separator: ",") {
            do {
                places.append(try EtcdEndpoint(String(text)))
            } catch {
                throw CommandFailure(error.description)
            }
        }
        guard !places.isEmpty else { throw CommandFailure("--endpoints is empty") }
        let settings = settings(places, variables)
        let loop = EventLoops.shared()
        return try loop.makeFutureWithTask { await overview(settings) }.wait()
    }

    private static func settings(
        _ places: [EtcdEndpoint], _ variables: [String: String]
    ) -> RemoteSettings {
        var settings = RemoteSettings(endpoints: places)
        settings.tls = RemoteSettings.tlsFiles(variables)
        settings.dialTimeout = .seconds(1)
        settings.callTimeout = .seconds(2)
        settings.requiresLeader = false
        return settings
    }

    private static func overview(_ settings: RemoteSettings) async -> StoreOverview {
        var overview = StoreOverview()
        let client = RemoteClient(settings)
        let members = await answer { try await client.members().body }
        // A server's socket is not among its member's URLs, and it may have no port at all.
        var local: UInt64?
        if settings.endpoints.count == 1, settings.endpoints[0].socketPath != nil {
            local = try? await client.status().header.memberID
        }
        await client.close()
        guard case .success(let members) = members else {
            let places = settings.endpoints.map(\.description).joined(separator: ", ")
            overview.problems.append(
                "store: no member responds at \(places) (set others with --endpoints)")
            return overview
        }
        var isLed = false
        for member in members.sorted(by: { $0.attributes.name < $1.attributes.name }) {
            let address =
                member.id == local
                ? settings.endpoints[0].description : member.attributes.clientURLs.first ?? ""
            let name = member.attributes.name.isEmpty ? "(not started)" : member.attributes.name
            let status = await status(of: address, settings)
            isLed = isLed || (status?.leader ?? 0) != 0
            let role = status?.leader == member.id
                ? "leader" : member.isLearner ? "learner" : "follower"
            overview.rows.append([
                name, status == nil ? "does not answer" : role, address,
                status.map { size($0.dbSizeBytes) } ?? "", status.map { "\($0.raftTerm)" } ?? "",
            ])
            if status == nil { overview.problems.append("member \(name): not responding") }
            overview.problems += (status?.errors ?? []).map { "member \(name): \($0)" }
        }
        if !isLed {
            overview.problems.append("store: has no leader, so writes fail")
        }
        return overview
    }

    private static func status(
        of address: String, _ settings: RemoteSettings
    ) async -> WireStatus? {
        // An address that is none is one that does not answer.
        guard let endpoint = try? EtcdEndpoint(address) else { return nil }
        var settings = settings
        settings.endpoints = [endpoint]
        let client = RemoteClient(settings)
        let answer = await answer { try await client.status().body }
        await client.close()
        guard case .success(let status) = answer else { return nil }
        return status
    }

    private static func answer<Body>(
        _ ask: () async throws -> Body
    ) async -> Result<Body, any Error> {
        do {
            return .success(try await ask())
        } catch {
            return .failure(error)
        }
    }

    static func size(_ bytes: Int64) -> String {
        bytes < 1 << 20 ? "\(bytes >> 10) KiB" : "\(bytes >> 20) MiB"
    }
}
