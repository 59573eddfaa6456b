internal import ArgumentParser
internal import ClusterAccess
internal import CommandSupport
internal import HostSystem
internal import Messages
internal import Printing
internal import ResourceModel

/// `keelson token`: join tokens.
package struct TokenCommand: ParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "token", abstract: "Manage the tokens with which machines join the cluster.",
        subcommands: [Create.self, List.self, Delete.self])

    private static let path: String = "/keelson/v1/tokens"

    struct Create: ClusterCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            commandName: "create", abstract: "Print the commands that join the next machine.",
            discussion: "keelson token create\nkeelson token create --role agent --ttl 1h")

        @Option(help: "Print only the command for a server or for an agent (default: both).")
        var role: String?
        @Option(help: "How long the tokens are valid.") var ttl: String = "24h"
        @OptionGroup(title: "Connection") var cluster: ClusterOptions

        func run(_ session: Session) throws {
            let seconds: Int64 = try ShortDuration.parse(ttl, flag: "ttl")?.components.seconds ?? 0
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
                var line: String = "keelson \(role) --join \(made.url)"
                line += " --token \(made.token)"
                Standard.say(line + (made.networkMode == "pod" ? " --runtime containerd" : ""))
            }
            Standard.complain("Valid until \(made.expires).")
            if made.isEncrypted, role != "agent" {
                Standard.complain(
                    "A server also needs this cluster's --encryption-provider-config.")
            }
            if made.url.hasPrefix("https://127.") {
                Standard.complain(
                    "Warning: other machines cannot reach this server; start it with "
                        + "--api-listen 0.0.0.0:6443")
            } else if made.networkMode != "pod" {
                Standard.complain(
                    "Warning: in loopback mode, pods and Services are reachable only on their own "
                        + "node; use --runtime containerd")
            }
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
            commandName: "delete", abstract: "Revoke a join token. Machines that joined stay.",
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
