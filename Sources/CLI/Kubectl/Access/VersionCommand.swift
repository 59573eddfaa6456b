internal import ArgumentParser
internal import ClusterAccess
internal import ClusterConnection
internal import CommandSupport
internal import HostSystem
internal import Objects
internal import ResourceModel

package struct VersionCommand: LocalCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "version", abstract: "Show the versions of this program and of the server.",
        discussion: "keelson version")
    @Flag(help: "Print only this program's version.") var client: Bool = false
    @Option(
        name: [.customShort("o", allowingJoined: true), .long], help: "Output format: json or yaml."
    )
    var output: String?
    @OptionGroup(title: "Connection") var cluster: ClusterOptions

    package init() {}

    func perform() throws {
        let format: ObjectOutput? = try output.map { try ObjectOutput($0, allowsTable: false) }
        var versions: JSON = ["clientVersion": ["gitVersion": .string("v" + ServerVersion.keelson)]]
        // The client's is shown without a server too.
        defer {
            let lines: [String] = [("Client", "clientVersion"), ("Server", "serverVersion")]
                .compactMap { name, field in
                    versions[field]["gitVersion"].stringValue.map { "\(name) Version: \($0)\n" }
                }
            Standard.write(format?.text(of: versions, nil) ?? lines.joined())
        }
        guard !client else { return }
        let session: Session = try cluster.session()
        do {
            versions["serverVersion"] = try session.client.json(
                ClusterClient.Request("GET", "/version"))
        } catch {
            session.tell(error)
            throw CommandFailure.told
        }
    }
}

package struct ClusterInfoCommand: ClusterCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "cluster-info",
        abstract: "Show the addresses of the control plane and of cluster services.",
        discussion: "keelson cluster-info")
    @OptionGroup(title: "Connection") var cluster: ClusterOptions

    package init() {}

    func run(_ session: Session) throws {
        let namespace: String = session.namespaceIsGiven ? session.namespace : "kube-system"
        var services: [JSON] = []
        do {
            services = try session.list(
                try session.directory.kind(named: "services"), namespace: namespace,
                labels: "kubernetes.io/cluster-service=true"
            ).items
        } catch let failure as APIFailure where failure.code == 403 {
            // The server has answered, and a tenant may not see its services.
        }
        let server: String = RequestAttempts.currentServer(of: session.client.endpoint)
        Standard.say("Kubernetes control plane is running at \(server)")
        for service in services {
            let title: String =
                CoreV1.Service(service).metadata.labels["kubernetes.io/name"]
                ?? service.objectName
            let port: String =
                CoreV1.Service(service).spec.ports.first?[optional: \.name].map { ":" + $0 } ?? ""
            Standard.say(
                "\(title) is running at \(server)/api/v1/namespaces/\(namespace)/services/\(service.objectName)\(port)/proxy"
            )
        }
        Standard.say(["", "To further debug and diagnose cluster problems, use 'keelson status'."])
    }
}
