internal import APIServer
internal import Certificates
internal import Messages
internal import ResourceModel
internal import ServiceModel

extension ClusterService {
    /// A certificate of the cluster CA for an agent's port, so that Prometheus can verify it. With
    /// one for a server's address the agent could pose as that server, so it gets one only for the
    /// address that it connects from, and never for one under which the API is known.
    func servingCertificate(
        for node: String, at address: String, _ request: HTTPRequest, _ cluster: ClusterState
    ) async throws(APIFailure) -> KeelsonV1.KeyPair? {
        let host: String = String(address.prefix { $0 != ":" })
        guard host == request.sourceAddress, let ip = IPv4Address(host), !ip.isLoopback,
            !settledNetwork.network.services.contains(ip),
            await !cluster.certificates.covers(ip.octets),
            try await !servers(cluster).contains(where: {
                $0.url.hasPrefix("https://\(host):")
            })
        else { return nil }
        do throws(CertificateError) {
            let identity: CertificateAuthority.Identity = try await cluster.certificates.cluster
                .issue(
                    to: CertificateSubject(commonName: "system:node:" + node),
                    for: .server(names: [], addresses: [ip.octets]), now: surroundings.now())
            return KeelsonV1.KeyPair(certificate: identity.certificate, key: identity.key)
        } catch {
            throw .internalError("cannot issue a serving certificate: \(error)")
        }
    }
}
