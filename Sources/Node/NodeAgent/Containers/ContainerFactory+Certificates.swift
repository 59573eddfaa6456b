internal import APIClient
internal import Certificates
internal import HostSystem
internal import Objects
internal import Planning
internal import PodModel
internal import ResourceModel
internal import Runtimes

/// Requests and renews the certificates of a pod's projected volumes.
extension ContainerFactory {
    /// A credential that is due stays in use until its successor is issued.
    /// - Returns: the credentials by `PodCredential.id`.
    func currentCredentials() async throws -> [String: PodCredential] {
        var current: [String: PodCredential] = [:]
        var obstacle: (any Error)?
        // All requests are made before the pod waits for the first.
        for source in PodCredential.sources(of: Pod(pod)) {
            let id: String = PodCredential.id(of: source)
            // A missing or damaged record is replaced by a new certificate.
            let held: PodCredential? = try? PodCredential(
                JSON(parsing: HostFiles.read("\(folder)/certificates/\(id)")))
            current[id] = held
            let now: WallTime = node.clockwork.wall()
            if let held, now < held.refreshAt { continue }
            do {
                current[id] = try await issue(id, for: source, replacing: held)
            } catch {
                guard let held else {
                    obstacle = obstacle ?? error
                    continue
                }
                if now > held.notAfter {
                    warnOnce(
                        "CertificateExpired",
                        "signer \(source.signerName) has not renewed the pod's certificate")
                }
            }
        }
        if let obstacle { throw obstacle }
        return current
    }

    /// - Throws: a delay until the signer has issued the certificate.
    private func issue(
        _ id: String, for source: CoreV1.PodCertificateProjection, replacing old: PodCredential?
    ) async throws -> PodCredential {
        func delay(_ message: String) -> PodFailure {
            .delay(reason: "FailedMount", message: message, milliseconds: 2_000)
        }
        if certificateRequests[id] == nil {
            certificateRequests[id] = try await requestCertificate(for: source)
        }
        guard let (name, key) = certificateRequests[id] else { throw delay("no request was made") }
        let request: CertificatesV1.PodCertificateRequest
        do throws(APIFailure) {
            request = .init(try await client.get(requestAddress(name)))
        } catch {
            if error.reason == .notFound { certificateRequests[id] = nil }
            throw error
        }
        switch PodCredential.verdict(on: request, key: key) {
        case .pending:
            throw delay(
                "waiting for signer \(source.signerName) to issue podcertificaterequest/\(name)")
        case .refused(let reason): throw delay(reason)
        case .issued(let credential):
            // A chain that cannot be read matches no key.
            let summary = try? CertificateSummary(.init(certificate: credential.chain, key: key))
            guard summary?.matchesKey == true else {
                throw delay(
                    "the certificate in podcertificaterequest/\(name) is not for the pod's key. Delete the request to try again"
                )
            }
            try await runBlocking { [folder] in
                try HostFiles.makeFolder(folder + "/certificates")
                try HostFiles.replaceDurably(
                    "\(folder)/certificates/\(id)", with: credential.json.encoded)
            }
            certificateRequests[id] = nil
            // A request that stays is deleted with its pod.
            if let old, let stale = try? await client.get(requestAddress(old.request)) {
                try? await client.delete(requestAddress(old.request), uid: Resource(stale).uid)
            }
            return credential
        }
    }

    private func requestCertificate(for source: CoreV1.PodCertificateProjection) async throws -> (
        name: String, key: String
    ) {
        let accountName: String = InClusterAccess.accountName(of: pod)
        guard let account = try await object("ServiceAccount", accountName) else {
            throw ConfigurationFailure("serviceaccount \(GoText.quoted(accountName)) not found")
        }
        let own: JSON = try await client.get(ObjectClient.Address(.node, name: settings.name))
        let stub: StubRequest = try await runBlocking { try StubRequest(keyType: source.keyType) }
        let request: CertificatesV1.PodCertificateRequest = PodCredential.request(
            for: source, of: Pod(pod), account: Resource(account), node: Resource(own),
            stub: stub.request)
        return (
            Resource(try await client.create(request.json, at: requestAddress(""))).name, stub.key
        )
    }

    private func requestAddress(_ name: String) -> ObjectClient.Address {
        ObjectClient.Address(PodCredential.requestKind, namespace: Pod(pod).namespace, name: name)
    }
}
