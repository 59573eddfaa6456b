internal import ArgumentParser
internal import ClusterConnection
internal import Commands
internal import HTTPClient
internal import HostSystem
internal import Primitives
internal import ResourceModel

/// The operator's way to the cluster: the shipped commands and plain requests, with the kubeconfig of
/// a server. All calls block.
final class Workstation {
    struct Failure: Error, CustomStringConvertible {
        /// 0 without a response.
        let status: Int
        let description: String
    }

    private let cluster: Cluster
    /// The last one that has served.
    private var server: Machine?
    /// By the text of a kubeconfig.
    private var clients: [String: (identity: HTTPIdentity, connection: HTTPConnection)] = [:]
    /// Parsing takes longer than most commands.
    private var parsed: [[String]: any ParsableCommand] = [:]

    init(_ cluster: Cluster) { self.cluster = cluster }

    private var target: Machine {
        if let server, server.isSound, !server.isForeign { return server }
        return cluster.servers.first { $0.clusterID == cluster.id } ?? cluster.servers[0]
    }

    func identity(from machine: Machine) throws -> HTTPIdentity { try client(of: machine).identity }

    /// Whether it has a quorum, and has started its API.
    func isServing(_ machine: Machine) -> Bool {
        (try? send("GET", "/api/v1/namespaces/default", to: machine)) != nil
    }

    /// Looks for a server to work with, for as long as one can be expected.
    func findServer(seconds: Int = 40) -> Bool {
        let deadline: Int = Scheduler.shared.seconds + seconds
        while cluster.hasQuorum {
            let candidates: [Machine] = cluster.servers.filter(cluster.works).shuffled(
                using: &Scheduler.shared.random)
            if let found = candidates.first(where: isServing) {
                server = found
                return true
            }
            guard Scheduler.shared.seconds < deadline else { break }
            block(for: .milliseconds(500))
        }
        return false
    }

    /// Repeats a request whose outcome is unknown.
    /// - Parameter tolerated: a status that means that there is nothing left to do.
    @discardableResult
    func request(
        _ method: String, _ path: String, _ body: JSON? = nil, unless tolerated: Int? = nil
    ) throws -> JSON {
        var attempts: Int = 0
        while true {
            do {
                return try send(method, path, body, to: target)
            } catch let failure as Failure {
                if failure.status == tolerated { return .null }
                attempts += 1
                guard failure.status == 0 || failure.status > 500, attempts < 10, findServer()
                else { throw failure }
                block(for: .seconds(1))
            }
        }
    }

    func list(_ path: String) throws -> [JSON] {
        try request("GET", path)["items"].arrayValue ?? []
    }

    func send(
        _ method: String, _ path: String, _ body: JSON? = nil, to machine: Machine,
        as identity: HTTPIdentity? = nil
    ) throws -> JSON {
        let type: String = method == "PATCH" ? "application/merge-patch+json" : "application/json"
        let request = HTTPRequest(
            method, "https://\(machine.address):6443" + path,
            headers: [HTTPHeader("Content-Type", type)], body: body?.encoded,
            timeout: .seconds(method == "GET" ? 5 : 30))
        let response: (head: HTTPHead, body: Bytes)
        do {
            response = try (identity.map { HTTPConnection($0) } ?? client(of: machine).connection)
                .answer(to: request)
        } catch {
            throw Failure(status: 0, description: "\(method) \(path): \(error)")
        }
        let json = try JSON(parsing: response.body)
        guard response.head.status < 300 else {
            throw Failure(
                status: response.head.status,
                description: "\(method) \(path): \(json.string("message"))")
        }
        return json
    }

    /// Runs `keelson LINE`.
    func run(_ line: String) throws -> (isSuccess: Bool, lines: [String]) {
        let words: [String] =
            line.split(separator: " ").map(String.init) + [
                "--kubeconfig", target.directory + "/kubeconfig",
            ]
        let verb: (any ParsableCommand.Type)? = ClusterCommands.all.first {
            $0.configuration.commandName == words[0]
        }
        guard var command = try parsed[words] ?? verb?.parseAsRoot(Array(words.dropFirst())) else {
            throw Failure(status: 0, description: "no command \(words[0])")
        }
        parsed[words] = command
        let process: SimulatedProcess = Scheduler.shared.current
        process.output = []
        // It has printed its error.
        let isSuccess: Bool = (try? command.run()) != nil
        return (
            isSuccess,
            (process.output ?? []).split(separator: 0x0A).map {
                String(decoding: $0, as: UTF8.self)
            }
        )
    }

    /// The same, as a part of the story.
    @discardableResult
    func keelson(_ line: String) throws -> Bool {
        cluster.story.tell("keelson " + line)
        let (isSuccess, lines): (Bool, [String]) = try run(line)
        if !isSuccess { cluster.story.tell("  " + (lines.last ?? "it fails")) }
        return isSuccess
    }

    /// What `keelson status` prints in place of "All is well."
    func problems() throws -> [String] {
        // Pod logs would need a real connection.
        let (isSuccess, printed): (Bool, [String]) = try run("status --brief")
        let lines: [String] = printed.filter { !$0.hasPrefix("Note: ") }
        if isSuccess != (lines.last == "All is well.") {
            cluster.story.fail("status", "its exit code contradicts its last line")
        }
        let listed: [String] = lines.reversed().prefix { $0.hasPrefix("  ") }.reversed().map {
            String($0.dropFirst(2))
        }
        return isSuccess || !listed.isEmpty ? listed : lines.suffix(1)
    }

    private func client(of machine: Machine) throws -> (
        identity: HTTPIdentity, connection: HTTPConnection
    ) {
        let path: String = machine.directory + "/kubeconfig"
        let text: String = HostFiles.text(path) ?? ""
        if let known = clients[text] { return known }
        let identity: HTTPIdentity = try Kubeconfig.load(path, inCluster: .never).access(
            readFile: Kubeconfig.read
        ).identity
        let connection = HTTPConnection(identity)
        clients[text] = (identity, connection)
        return (identity, connection)
    }
}
