internal import ArgumentParser
internal import ClusterAccess
internal import CommandSupport
internal import HostSystem
internal import Messages
internal import Printing
internal import ResourceModel
internal import SystemdUnits

/// `keelson token`: join tokens.
package struct TokenCommand: ParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "token", abstract: "Manage the tokens with which machines join the cluster.",
        subcommands: [Create.self, List.self, Delete.self])

    private static let path: String = "/keelson/v1/tokens"

    struct Create: ClusterCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            commandName: "create", abstract: "Print the commands that join the next machine.",
            discussion:
                "keelson token create --open\nkeelson token create --service --role agent --ttl 1h")

        @Option(help: "Print only the command for a server or for an agent (default: both).")
        var role: String?
        @Option(help: "How long the tokens are valid.") var ttl: String = "24h"
        @Flag(
            help:
                "Print keelson up --service, for machines where Keelson is installed (default on the terminal of such a machine)."
        )
        var service: Bool = false
        @Flag(
            help:
                "If this machine's installed server listens only on loopback, restart it on all addresses. Implies --service."
        )
        var open: Bool = false
        @OptionGroup(title: "Connection") var cluster: ClusterOptions

        func run(_ first: Session) throws {
            let seconds: Int64 = try ShortDuration.parse(ttl, flag: "ttl")?.components.seconds ?? 0
            let session: Session = try openIfAsked(first) ? cluster.session() : first
            // Scripts take the released form apart.
            let isForService: Bool =
                service || open || Standard.isTerminal && SystemdUnit.server.state?.isInUse == true
            var made = KeelsonV1.TokenResponse()
            for role in role.map({ [$0] }) ?? ["server", "agent"] {
                var request: ClusterClient.Request = ClusterClient.Request("POST", path)
                request.body = KeelsonV1.TokenRequest(role: role, ttlSeconds: seconds).json.encoded
                do {
                    made.json = try session.client.json(request)
                } catch let failure as APIFailure
                    where self.role == nil && failure.message.hasSuffix("--store-endpoints")
                {
                    continue
                }
                let line: String = "\(role) --join \(made.url) --token \(made.token)"
                let isPod: Bool = made.networkMode == "pod"
                Standard.say(
                    isForService
                        ? "sudo keelson up --service " + line + (isPod ? "" : " --runtime process")
                        : "keelson " + line + (isPod ? " --runtime containerd" : ""))
            }
            Standard.complain("Valid until \(made.expires).")
            if made.isEncrypted, role != "agent" {
                Standard.complain(
                    "A server also needs this cluster's --encryption-provider-config.")
            }
            if made.url.hasPrefix("https://127.") {
                Standard.complain(
                    "Warning: other machines cannot reach this server; "
                        + (SystemdUnit.server.state?.phase == .running
                            ? "to open it, run: sudo keelson token create --open"
                            : "start it with --api-listen \(InstalledServer.openAddress(for: made.url))")
                )
            } else if made.networkMode != "pod" {
                Standard.complain(
                    "Warning: in loopback mode, pods and Services are reachable only on their own "
                        + "node; use --runtime containerd")
            }
        }

        /// Opens a server on loopback with `--open`, or if the user agrees on a terminal.
        /// - Returns: whether the server was restarted.
        private func openIfAsked(_ session: Session) throws -> Bool {
            let canAsk: Bool =
                Standard.isTerminal && StandardStream.input.isTerminal
                && InstalledServer.isBehind(session)
            guard open || canAsk, [nil, "server", "agent"].contains(role) else { return false }
            let url: String = try InstalledServer.url(of: session)
            guard ClusterEndpoint.isLoopback(url) else { return false }
            let address: String = InstalledServer.openAddress(for: url)
            guard InstalledServer.isBehind(session) else {
                throw CommandFailure(
                    "--open needs root, on the machine whose unit keelson-server is this server. "
                        + "Restart any other server with --api-listen \(address)")
            }
            if !open {
                Standard.write(
                    "Other machines cannot reach this server. Restart it on \(address)? Its pods keep running. [y/N] "
                )
                guard ["y", "yes"].contains(readLine()?.lowercased()) else { return false }
            }
            try InstalledServer.open(at: url)
            return true
        }
    }

    struct List: ClusterCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            commandName: "list", abstract: "List the join tokens that have not expired.",
            discussion: "keelson token list")

        @OptionGroup(title: "Connection") var cluster: ClusterOptions

        func run(_ session: Session) throws {
            let list = try KeelsonV1.TokenList(
                session.client.json(ClusterClient.Request("GET", path)))
            let rows: [[String]] = list.items.map { [$0.id, $0.role, $0.expires] }
            guard !rows.isEmpty else { return Standard.complain("No tokens found.") }
            Standard.say(PrintedTable(names: ["ID", "ROLE", "EXPIRES"], rows: rows).lines)
        }
    }

    struct Delete: ClusterCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            commandName: "delete", abstract: "Revoke a join token. Joined machines are unaffected.",
            discussion: "keelson token delete 0f3a9c1e")

        @Argument(help: "The token or its ID.") var token: String
        @OptionGroup(title: "Connection") var cluster: ClusterOptions

        func run(_ session: Session) throws {
            let parts: [Substring] = token.split(separator: ".")
            let id: String = parts.count == 4 ? String(parts[2]) : token
            guard !id.isEmpty, id.allSatisfy(\.isHexDigit) else {
                throw CommandFailure("expected a token or its ID, as keelson token list shows it")
            }
            _ = try session.client.json(ClusterClient.Request("DELETE", path + "/" + id))
            Standard.say("token \"\(id)\" deleted")
        }
    }

    package init() {}
}
