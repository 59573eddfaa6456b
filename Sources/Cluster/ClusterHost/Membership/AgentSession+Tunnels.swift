internal import HostSystem
internal import Primitives
internal import ResourceModel
internal import Transport

/// Where the servers cannot reach the node's port, keeps one connection waiting at each of them.
extension AgentSession {
    private var tunnelServers: [String] { needsTunnel ? Self.servers(in: state) : [] }

    /// For `keelson status`. The URL of `--join` may be that of a server that is gone, or the only server's public one.
    var tunnelProblems: [String] {
        let members: [String] = state.servers
        guard members.count > 1 || tunnelFailures.count == tunnelServers.count else { return [] }
        return tunnelFailures.filter {
            members.contains($0.key) && $0.value.since + .seconds(30) < .now
        }.map { url, failure in
            "it has no connection for logs and exec to the server \(url) (\(failure.reason)). "
                + "Allow TCP port \(RequestRelay.Target(url: url).port) from the agent, or give that server an --advertise-address that it reaches"
        }.sorted()
    }

    /// Runs until the task is cancelled.
    func keepTunnels() async {
        var started: Set<String> = []
        await withDiscardingTaskGroup { group in
            while await Ticks.next(every: .seconds(2)) {
                for url in tunnelServers where started.insert(url).inserted {
                    group.addTask { await self.keepTunnel(to: url) }
                }
            }
        }
    }

    private func keepTunnel(to url: String) async {
        await withDiscardingTaskGroup { group in
            while !Task.isCancelled {
                if tunnelServers.contains(url) {
                    let (outcomes, outcome) = AsyncStream<Bool>.makeStream()
                    group.addTask { await self.serveTunnel(to: url, isTaken: outcome) }
                    if await outcomes.contains(true) { continue }
                } else {
                    tunnelFailures[url] = nil
                }
                // Cancelled while asleep: the loop ends.
                try? await Task.sleep(for: .milliseconds(Int.random(in: 1_000...3_000)))
            }
        }
    }

    private func serveTunnel(to url: String, isTaken: AsyncStream<Bool>.Continuation) async {
        defer { isTaken.finish() }
        var server = RequestRelay.Target(url: url)
        server.path = "/keelson/v1/tunnel"
        var trust = RequestRelay.MutualTLS(
            certificate: Bytes((state.certificate ?? "").utf8),
            key: Bytes(state.key.utf8))
        trust.authorities = Bytes(Self.authorities(in: state).utf8)
        await ReverseTunnel.serve(server, as: trust) { failure in
            await self.noteTunnel(to: url, failure: failure)
        } taken: {
            isTaken.yield(true)
            return RequestRelay.Target(url: await self.way.address ?? "")
        }
    }

    private func noteTunnel(to url: String, failure: String?) {
        let since: ContinuousClock.Instant = tunnelFailures[url]?.since ?? .now
        tunnelFailures[url] = failure.map { (since, $0) }
    }
}
