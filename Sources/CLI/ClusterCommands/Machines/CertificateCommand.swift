internal import ArgumentParser
internal import ClusterAccess
internal import CommandSupport
internal import HostSystem
internal import Messages
internal import Printing
internal import ResourceModel

/// `keelson certificate`: the cluster's own certificates and keys.
package struct CertificateCommand: ParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "certificate",
        abstract: "List and rotate the cluster's certificates and keys.",
        subcommands: [List.self, Rotate.self])

    private static let path: String = "/keelson/v1/certificates"

    package init() {}

    /// Asks each server, which has it take up a rotation at once.
    private static func items(_ session: Session, _ cluster: ClusterOptions) throws -> [KeelsonV1
        .Certificate]
    {
        let first = try KeelsonV1.CertificateList(
            session.client.json(ClusterClient.Request("GET", path)))
        var items: [KeelsonV1.Certificate] = first.cluster + first.server
        let servers = try KeelsonV1.ServerList(
            session.client.json(ClusterClient.Request("GET", "/keelson/v1/servers")))
        var options: ClusterOptions = cluster
        options.requestTimeout = cluster.requestTimeout ?? "10s"
        for server in servers.items.dropFirst() {
            options.server = server.url
            do {
                let client: ClusterClient = try options.session(warns: false).client
                items +=
                    try KeelsonV1.CertificateList(client.json(ClusterClient.Request("GET", path)))
                    .server
            } catch {
                let name: String = server.node ?? server.url ?? ""
                let text: String = CommandFailure.text(error, place: server.url ?? name)
                Standard.complain(
                    PlainText.line(
                        "Warning: server \(name): \(text.trimmingPrefix("error: "))")
                )
            }
        }
        return items
    }

    struct List: ClusterCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            commandName: "list",
            abstract: "Show when the certificates of all servers and agents expire.",
            discussion: "keelson certificate list")

        @OptionGroup(title: "Connection") var cluster: ClusterOptions

        func run(_ session: Session) throws {
            let rows: [[String]] = try items(session, cluster).map { item in
                let expiry: String? = item.expires
                let left: Int64? = expiry.flatMap(Timestamp.seconds).map {
                    $0 - Standard.nowSeconds
                }
                let node: String = item.node
                return [
                    node.isEmpty ? "(cluster)" : node, item.name,
                    expiry ?? "-",
                    left.map { $0 > 0 ? "\($0 / 86_400)d" : "expired" } ?? "-",
                    item.note,
                ].map { PlainText.line($0) }
            }
            Standard.say(
                PrintedTable(names: ["NODE", "NAME", "EXPIRES", "LEFT", "NOTE"], rows: rows).lines)
        }
    }

    struct Rotate: ClusterCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            commandName: "rotate",
            abstract: "Replace the cluster CA or the key that signs ServiceAccount tokens.",
            discussion: """
                The previous one is accepted until --finish. No pod is restarted.

                keelson certificate rotate ca
                keelson certificate rotate ca --finish
                """)

        @Argument(help: "ca or token-key.", completion: .list(["ca", "token-key"])) var credential:
            String
        @Flag(help: "Stop accepting the previous CA or key.") var finish: Bool = false
        @Flag(help: "Finish even if agents or pods may still depend on the previous CA or key.")
        var force: Bool =
            false
        @OptionGroup(title: "Connection") var cluster: ClusterOptions

        func run(_ session: Session) throws {
            guard ["ca", "token-key"].contains(credential) else {
                throw CommandFailure(
                    "cannot rotate \(GoText.quoted(credential)): expected ca or token-key")
            }
            guard finish || !force else { throw CommandFailure("--force needs --finish") }
            var request: ClusterClient.Request = ClusterClient.Request(
                "POST", path + "/" + credential)
            request.body = KeelsonV1.RotationRequest(finish: finish, force: force).json.encoded
            _ = try session.client.json(request)
            // Servers look every ten seconds anyway, and this user's certificate may just have been retired.
            _ = try? items(session, cluster)
            guard !finish else {
                Standard.say("the previous \(credential) is no longer accepted")
                return warnIfRefused()
            }
            Standard.say("\(credential) rotated; the previous one is still accepted")
            let step: String =
                credential == "ca"
                ? "Copy a server's kubeconfig again, and issue new certificates to users. Then"
                : "Pods renew their tokens within an hour. Then"
            Standard.complain("\(step) run: keelson certificate rotate \(credential) --finish")
        }

        /// It takes a new connection to have the user's certificate verified again.
        private func warnIfRefused() {
            do {
                _ = try cluster.session(warns: false).client.call("GET", "/version")
            } catch {
                guard (error as? APIFailure)?.code == 401 else { return }
                Standard.complain(
                    "Warning: the cluster no longer accepts your kubeconfig. Copy a server's kubeconfig again"
                )
            }
        }
    }
}
