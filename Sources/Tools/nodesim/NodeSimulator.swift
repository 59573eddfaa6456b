import APIClient
import ArgumentParser
import Certificates
import Dispatch
import FoundationEssentials
import HostSystem
import Joining
import Logging
internal import Messages
import NodeCache
import Planning
import Reconciliation
import ResourceModel

/// The nodes of `make benchmark-scale`.
@main
struct NodeSimulator: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "nodesim",
        abstract: "Runs agents without machines, each under its own identity.",
        discussion: """
            Prints `registered`, waits for a line of input, prints `watching`, and then a dot for \
            each pod that it has reported as running.
            """)

    @Option(help: "The API server's URL.")
    var server: String
    @Option(help: "The number of the first node.")
    var first: Int
    @Option(help: "How many nodes; each takes a thread.")
    var count: Int
    @Option(help: "On Keelson: a join token.")
    var token: String?
    @Option(help: "On Kubernetes: the client CA, as the stem of its .crt and .key.")
    var clientCA: String = ""
    @Option(help: "On Kubernetes: the file with the server's CA.")
    var serverCA: String = ""

    func run() async throws {
        var nodes: [SimulatedNode] = []
        try await withThrowingDiscardingTaskGroup { group in
            for number in first..<(first + count) {
                let node: SimulatedNode = try await join(number)
                // Controllers write to a new Node too. The last attempt says what is wrong.
                for _ in 0..<10 where (try? await node.register(nil)) == nil {}
                _ = try await node.register(nil)
                nodes.append(node)
                group.addTask { await node.cache.run() }
                group.addTask { await node.beat(afterMilliseconds: .random(in: 0..<10_000)) }
            }
            Self.say("registered\n")
            await withCheckedContinuation { waiter in
                DispatchQueue(label: "input").async {
                    _ = readLine()
                    waiter.resume()
                }
            }
            for node in nodes {
                try await node.list()
                group.addTask { await node.watch { Self.say(".") } }
            }
            Self.say("watching\n")
        }
    }

    private func join(_ number: Int) async throws -> SimulatedNode {
        let name: String = "node-\(number)"
        let transport: FailoverTransport
        if let token {
            let (authority, answer): (String, JSON) = try await JoinClient(
                url: server, token: token
            )
            .join(as: .agent, [("name", name)], nodeSecret: JoinToken.randomHex(64)) { _ in }
            transport = FailoverTransport(
                servers: [server], authority: authority,
                certificate: KeelsonV1.CheckInResponse(answer).certificate ?? "",
                key: KeelsonV1.CheckInResponse(answer).key ?? "")
        } else {
            guard let authority = try CertificateAuthority.load(clientCA) else {
                throw ValidationError("give --token, or --client-ca and --server-ca")
            }
            let identity: CertificateAuthority.Identity = try authority.issue(
                to: CertificateSubject(
                    commonName: "system:node:" + name, organizations: ["system:nodes"]),
                for: .client, now: Self.clockwork.wall().seconds)
            // kube-apiserver sends a bookmark once a minute, and for some resources none.
            transport = FailoverTransport(
                servers: [server], authority: try String(contentsOfFile: serverCA, encoding: .utf8),
                certificate: identity.certificate, key: identity.key,
                watchSilenceMax: .seconds(3_600))
        }
        let log: Logger = Logger(
            label: name, factory: { StreamLogHandler.standardError(label: $0) })
        return SimulatedNode(
            number: number, name: name, transport: transport, isOnKeelson: token != nil,
            cache: NodeCache(
                transport, disk: nil, checksEpochs: token != nil, clockwork: Self.clockwork,
                log: log),
            clockwork: Self.clockwork, log: log)
    }

    private static func say(_ text: String) { StandardStream.output.offer(text) }

    private static var clockwork: Clockwork { .ofMachine }
}
