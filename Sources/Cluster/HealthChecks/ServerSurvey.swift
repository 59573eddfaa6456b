package import APIClient
package import ClusterConnection
internal import ClusterRecords
internal import HostSystem
internal import MachineChecks
internal import Messages
package import ProblemPlanning
internal import ResourceModel

/// Asks each server of a Keelson cluster about itself and its store member.
package enum ServerSurvey {
    package static let timeout: Duration = .seconds(10)

    /// - Parameters:
    ///   - first: Leads to any server.
    ///   - endpoint: Has the credentials for the others, and is called only if there are others.
    package static func read(
        _ first: any APITransport, timeout: Duration = timeout,
        endpoint: () throws -> ClusterEndpoint
    ) async throws -> [ServerReading] {
        let list: JSON = try await ObjectClient(first, manager: "keelson").call(
            APIRequest("GET", "/keelson/v1/servers"))
        var readings: [ServerReading] = []
        for server in KeelsonV1.ServerList(list).items {
            var transport: any APITransport = first
            // The server that has responded comes first.
            if !readings.isEmpty {
                var other: ClusterEndpoint = try endpoint()
                other.server = server.url ?? ""
                other.servers = []
                transport = ClusterTransport(other, timeout: timeout)
            }
            readings.append(await read(server, ObjectClient(transport, manager: "keelson")))
        }
        return readings
    }

    private static func read(_ server: KeelsonV1.Server, _ client: ObjectClient) async
        -> ServerReading
    {
        var reading = ServerReading(server)
        // A reading without a status is reported as unreachable.
        guard let answer = try? await client.call(APIRequest("GET", "/keelson/v1/status")) else {
            return reading
        }
        let status = KeelsonV1.ServerStatus(answer)
        reading.status = status
        let sent: Int64 = HostClock.unixSeconds
        if let clock = try? await client.call(APIRequest("GET", "/keelson/v1/time")),
            let time = Timestamp.seconds(KeelsonV1.ServerTime(clock).time)
        {
            reading.skew = ClockSkew(sent: sent, remote: time, received: HostClock.unixSeconds)
        }
        guard status.problems.allSatisfy({ $0.reason != ClusterProblem.Reason.noLeader.rawValue })
        else { return reading }
        do throws(APIFailure) {
            _ = try await client.call(APIRequest("GET", "/api/v1/namespaces/kube-system"))
        } catch {
            if error.code >= 500 { reading.readFailure = PlainText.line(error.message) }
        }
        return reading
    }
}

extension ClusterEndpoint {
    /// From the kubeconfig in a server's data directory. Servers reach each other without a proxy.
    package static func ofServer(kubeconfig: String) throws -> ClusterEndpoint {
        var endpoint: ClusterEndpoint = try Kubeconfig.load(kubeconfig, inCluster: .never).access(
            readFile: Kubeconfig.read)
        endpoint.proxy = ""
        return endpoint
    }
}
