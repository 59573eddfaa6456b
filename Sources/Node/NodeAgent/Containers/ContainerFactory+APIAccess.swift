internal import APIClient
internal import HostSystem
internal import Planning
internal import PodModel
internal import ResourceModel
internal import Runtimes

/// What a client inside the pod needs: tokens, the CA certificate, the addresses of Services.
extension ContainerFactory {
    /// The controllers give a new namespace its ServiceAccount and CA certificate within this time.
    private static let namespaceSetUp: Duration = .seconds(10)

    /// The pod with the volume of its token, if it is to have one.
    var podWithVolumes: JSON { automounts == true ? InClusterAccess.addingVolume(to: pod) : pod }

    /// Decides once whether the token is mounted without the pod asking for it.
    func decideAutomount() async throws {
        guard automounts == nil else { return }
        if HostFiles.isFolder("\(folder)/volumes/\(InClusterAccess.volumeName)") {
            automounts = true
            return
        }
        let own: Bool? = podSpec.automountServiceAccountToken
        let lacking: [JSON] = PodContainers.all(of: pod).filter {
            !InClusterAccess.isMounted(in: $0)
        }
        guard own != false, !lacking.isEmpty else {
            automounts = false
            return
        }
        let name: String = InClusterAccess.accountName(of: pod)
        let account = CoreV1.ServiceAccount(try await object("ServiceAccount", name) ?? .null)
        if own ?? account.automountServiceAccountToken == false {
            automounts = false
            return
        }
        if account.isAbsent, name != "default" {
            throw PodFailure.delay(
                reason: "FailedMount", message: "serviceaccount \(GoText.quoted(name)) not found",
                milliseconds: PodStateMachine.retryInterval.milliseconds)
        }
        guard !account.isAbsent,
            try await object("ConfigMap", InClusterAccess.authorityConfigMap) != nil
        else {
            // Without an address of the API there is nothing to wait for.
            guard settings.kubernetesService != nil else {
                automounts = false
                return
            }
            guard node.now - createdAt > Self.namespaceSetUp else {
                throw PodFailure.delay(reason: nil, message: "", milliseconds: 100)
            }
            warnOnce(
                "FailedMount",
                "no token is mounted: the namespace lacks the ServiceAccount default or the "
                    + "ConfigMap kube-root-ca.crt, which the controllers create")
            automounts = false
            return
        }
        automounts = true
    }

    /// The tokens of the pod's volumes; those that are due are requested anew.
    func currentTokens() async throws(APIFailure) -> [TokenProjection: String] {
        let wallSeconds: Int64 = node.clockwork.wall().seconds
        // By the wall clock, like their expiry: the monotonic one stops while a machine sleeps.
        // One that is set back renews them too.
        for projection in TokenProjection.all(of: podWithVolumes)
        where tokens[projection]?.fresh.contains(wallSeconds) != true {
            let address: ObjectClient.Address = ObjectClient.Address(
                GroupVersionKind(group: "", version: "v1", kind: "ServiceAccount"),
                namespace: Resource(pod).namespace, name: InClusterAccess.accountName(of: pod),
                subresource: "token")
            let issued = AuthenticationV1.TokenRequest(
                try await client.create(projection.request(for: pod), at: address))
            let expiry: Int64? = issued.status.expirationTimestamp?.seconds
            let lifetime: Int64 = expiry.map { $0 - wallSeconds } ?? projection.expirationSeconds
            tokens[projection] = (
                issued.status.token,
                wallSeconds..<wallSeconds
                    + max(0, TokenProjection.renewalSeconds(lifetime: lifetime))
            )
        }
        return tokens.mapValues(\.text)
    }

    /// The variables of the Service `kubernetes` and, with `enableServiceLinks`, of those in the
    /// pod's namespace.
    func serviceVariables() async throws(APIFailure) -> [String: String] {
        var services: [JSON] = []
        if podSpec.enableServiceLinks != false {
            services = try await client.list(
                .service, fieldSelector: "metadata.namespace=\(Resource(pod).namespace)"
            ).objects
        }
        if let api = settings.kubernetesService {
            let port: JSON = ["name": "https", "port": .integer(Int64(api.port))]
            services.removeAll { Resource($0).name == "kubernetes" }
            services.append([
                "metadata": ["name": "kubernetes"],
                "spec": ["clusterIP": .string(api.host), "ports": [port]],
            ])
        }
        return InClusterAccess.variables(of: services)
    }
}
