internal import ArgumentParser
internal import Certificates
internal import ClusterAccess
internal import CommandSupport
internal import HostSystem
internal import Manifests
internal import Messages
internal import Objects
internal import Primitives
internal import ResourceModel

/// `keelson create kubeconfig`: makes a key, and has a CertificateSigningRequest for it approved
/// and signed. The key never reaches the server. Its `--user` is not who asks.
struct CreateKubeconfigCommand: ClusterCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "kubeconfig",
        abstract: "Print a kubeconfig with a new client certificate for --user.",
        discussion: "keelson create kubeconfig --user jane --ttl 30d -n shop > jane.config")
    @Option(help: "Group of the user; repeatable.") var group: [String] = []
    @Option(help: "Lifetime of the certificate, from 10m to 365d. It cannot be revoked.")
    var ttl: String = "30d"
    @OptionGroup(title: "Connection") var connection: ClusterOptions

    var cluster: ClusterOptions {
        var options: ClusterOptions = connection
        options.user = []
        return options
    }

    func run(_ session: Session) throws {
        guard connection.user.count == 1, let user = connection.user.first, !user.isEmpty else {
            throw CommandFailure("exactly one --user is required")
        }
        guard !group.contains("") else { throw CommandFailure("--group cannot be empty") }
        let made: (request: String, key: String) = try SigningRequest.make(
            for: CertificateSubject(commonName: user, organizations: group))
        let credentials: JSON = [
            "client-certificate-data": try certificate(for: made.request, session),
            "client-key-data": .string(Base64.encode(try PEM.kubeconfigKey(made.key).utf8)),
        ]
        Standard.write(
            Manifest.text(of: Self.kubeconfig(user, credentials, server: server(session), session)))
    }

    private func seconds() throws -> Int64 {
        let days: UInt16? = ttl.hasSuffix("d") ? UInt16(ttl.dropLast()) : nil
        // The error below names the range, with days.
        let seconds: Int64? =
            days.map { Int64($0) * 86_400 }
            ?? (try? ShortDuration.parse(ttl, flag: "ttl"))?.components.seconds
        guard let seconds, (600...CertificateAuthority.leafSeconds).contains(seconds) else {
            throw CommandFailure("invalid --ttl \(GoText.quoted(ttl)): expected 10m to 365d")
        }
        return seconds
    }

    /// In Base64, as the status has it.
    private func certificate(for pem: String, _ session: Session) throws -> JSON {
        let lifetime = Seconds(integerLiteral: Int(try seconds()))
        let request: JSON = CertificatesV1.CertificateSigningRequest.with {
            $0.metadata.generateName = "kubeconfig-"
            $0.spec.request = Base64.encode(pem.utf8)
            $0.spec.signerName = "kubernetes.io/kube-apiserver-client"
            $0.spec.usages = ["digital signature", "client auth"]
            $0.spec.expirationSeconds = lifetime
        }.json
        var place: ObjectPlace = try session.place(of: request)
        place.name = try Creation.create(
            request, place, manager: "keelson", validation: .strict, dryRun: .none, session
        ).objectName
        // The server removes a request that is left.
        defer { try? session.delete(place) }
        let approval = CertificatesV1.CertificateSigningRequestCondition.with {
            $0.type = "Approved"
            $0.status = "True"
            $0.reason = "CreateKubeconfig"
        }
        _ = try session.patch(
            place,
            CertificatesV1.CertificateSigningRequest.patch { $0.status.conditions = [approval] },
            type: .merge, manager: "keelson",
            subresource: "approval")
        var issued: JSON?
        _ = try Waiting(session, timeout: .seconds(60)).follow(place) { object in
            let signing = CertificatesV1.CertificateSigningRequest(object ?? .null)
            if let failure = signing.status.conditions.first(where: { $0.type == "Failed" }) {
                throw CommandFailure("not signed: \(failure.message)")
            }
            issued = signing.status[optional: \.certificate].map(JSON.string)
            return issued != nil
        }
        guard let issued else {
            throw CommandFailure("the request was not signed within a minute; see the server's log")
        }
        return issued
    }

    /// The address that was asked. In place of a loopback address, the one that other machines use.
    private func server(_ session: Session) -> String {
        let asked: String = session.client.endpoint.server
        guard connection.server == nil, ClusterEndpoint.isLoopback(asked) else { return asked }
        // A stock Kubernetes does not tell its address.
        let list: JSON? = try? session.client.json(
            ClusterClient.Request("GET", "/keelson/v1/servers"))
        if let url = list.flatMap({ KeelsonV1.ServerList($0).items.first?.url }),
            !ClusterEndpoint.isLoopback(url)
        {
            return url
        }
        Standard.complain(
            "Warning: this kubeconfig works only on this machine, since it names \(asked). "
                + "A server is open to other machines with --api-listen 0.0.0.0:6443")
        return asked
    }

    /// Trusts the server in the same way as the session does.
    private static func kubeconfig(
        _ user: String, _ credentials: JSON, server: String, _ session: Session
    ) -> JSON {
        let endpoint: ClusterEndpoint = session.client.endpoint
        var cluster: JSON = ["server": .string(server)]
        cluster["certificate-authority-data"] = endpoint.identity.authorities.map {
            .string(Base64.encode($0))
        }
        cluster["tls-server-name"] = endpoint.identity.serverName.map(JSON.string)
        if endpoint.identity.trustsAnyone { cluster["insecure-skip-tls-verify"] = true }
        var context: JSON = ["cluster": "keelson", "user": .string(user)]
        if session.namespaceIsGiven { context["namespace"] = .string(session.namespace) }
        return [
            "apiVersion": "v1", "kind": "Config", "current-context": "keelson",
            "clusters": [["name": "keelson", "cluster": cluster]],
            "contexts": [["name": "keelson", "context": context]],
            "users": [["name": .string(user), "user": credentials]],
        ]
    }
}
