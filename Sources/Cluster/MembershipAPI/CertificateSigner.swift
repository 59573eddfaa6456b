internal import APIClient
internal import APIServer
internal import Authorization
internal import Certificates
internal import Logging
internal import Objects
internal import Primitives
internal import ResourceModel
internal import StoreModel
internal import Synchronization

/// Signs approved CertificateSigningRequests of the built-in signers with the cluster CA, and
/// deletes old requests. Every server does so; the resourceVersion lets one of them win.
struct CertificateSigner: Sendable {
    private typealias Request = CertificatesV1.CertificateSigningRequest

    private static let kind: GroupVersionKind = GroupVersionKind(
        group: "certificates.k8s.io", version: "v1", kind: "CertificateSigningRequest")
    private static let keys: RegistryKeys = RegistryKeys(
        group: kind.group, resource: "certificatesigningrequests", isNamespaced: false)
    /// As in Kubernetes: how far a certificate is backdated, and how long a request is kept.
    private static let skewSeconds: Int64 = 300
    private static let settledSeconds: Int64 = 3_600
    private static let pendingSeconds: Int64 = 86_400

    let cluster: ClusterState
    let store: ObjectStore
    let surroundings: ServerEnvironment
    let log: Logger

    /// Runs until its task is cancelled, which also ends each sleep.
    func run() async {
        let (wakes, wake): (AsyncStream<Void>, AsyncStream<Void>.Continuation) =
            AsyncStream.makeStream(bufferingPolicy: .bufferingNewest(1))
        let watch: DefinitionWatch = DefinitionWatch(
            keys: Self.keys, client: store.client, surroundings: surroundings, wake: wake)
        await withDiscardingTaskGroup { group in
            group.addTask { await watch.run() }
            group.addTask {
                while (try? await surroundings.clock.sleep(for: .seconds(600))) != nil {
                    wake.yield()
                }
            }
            for await _ in wakes {
                guard await !reconcile() else { continue }
                try? await surroundings.clock.sleep(for: .seconds(1))
                wake.yield()
            }
        }
    }

    /// - Returns: false if it has to be repeated.
    private func reconcile() async -> Bool {
        var requests: [Request] = []
        // A store that does not respond is reported elsewhere, and a damaged object has no request.
        let listed: Revision? = try? await store.forEachObject(Self.keys) { entry in
            guard var object = try? Request(JSON(parsing: entry.value)) else { return }
            object.metadata.resourceVersion = "\(entry.modRevision)"
            requests.append(object)
        }
        guard listed != nil, let transport = cluster.changing.withLock({ $0.transport }) else {
            return false
        }
        var isDone: Bool = true
        for request in requests {
            do {
                try await reconcile(request, ObjectClient(transport, manager: "keelson-signer"))
            } catch {
                isDone = false
                if [404, 409].contains(error.code) || Task.isCancelled { continue }
                log.error(
                    "failed to update a CertificateSigningRequest",
                    metadata: ["reason": "\(error.message)"])
            }
        }
        return isDone
    }

    private func reconcile(_ request: Request, _ client: ObjectClient) async throws(APIFailure) {
        var address: ObjectClient.Address = ObjectClient.Address(
            Self.kind, name: request.name)
        let conditions: [CertificatesV1.CertificateSigningRequestCondition] = request.status
            .conditions
        let types: [String] = conditions.map(\.type)
        let isSettled: Bool =
            types.contains("Denied") || types.contains("Failed")
            || !request.status.certificate.isEmpty
        let now: Int64 = surroundings.now()
        guard !isSettled, types.contains("Approved"),
            let signer = BuiltInSigner(rawValue: request.spec.signerName)
        else {
            let times: [WallTime?] =
                conditions.map { $0.lastUpdateTime } + [request.metadata.creationTimestamp]
            let changed: Int64 = times.compactMap { $0?.seconds }.max() ?? now
            if now - changed > (isSettled ? Self.settledSeconds : Self.pendingSeconds),
                !request.isTerminating
            {
                try await client.delete(address, uid: request.uid)
            }
            return
        }
        var next: Request = request
        let authority: CertificateAuthority = await cluster.certificates.cluster
        do {
            let pem: String = try Self.certificate(for: request, signer, authority, now: now)
            next.status.certificate = Base64.encode(pem.utf8)
        } catch {
            let failure = CertificatesV1.CertificateSigningRequestCondition.with {
                $0.type = "Failed"
                $0.status = "True"
                $0.reason = "SignerValidationFailure"
                $0.message = error.description
                $0.lastUpdateTime = WallTime(seconds: now)
            }
            next.status.conditions = conditions + [failure]
        }
        address.subresource = "status"
        _ = try await client.update(next.json, at: address)
    }

    private static func certificate(
        for object: Request, _ signer: BuiltInSigner, _ authority: CertificateAuthority, now: Int64
    ) throws(CertificateError) -> String {
        let request: SigningRequest = try SigningRequestAdmission.signingRequest(of: object.json)
        let usages: [String] = object.spec.usages
        if let objection = signer.objection(
            user: request.subject.commonName, groups: request.subject.organizations, usages: usages,
            hostNames: request.hostNames, otherNames: request.otherNames)
        {
            throw .unusable(objection)
        }
        let year: Int64 = CertificateAuthority.leafSeconds
        let end: Int64 = min(
            now + min(year, object.spec.expirationSeconds.map { Int64($0.count) } ?? year),
            CertificateAuthority.expiry(of: authority.identity.certificate))
        guard end > now else { throw .unusable("the cluster CA has expired") }
        let names: [String: String] = [
            "digital signature": "digitalSignature", "key encipherment": "keyEncipherment",
        ]
        return try authority.sign(
            request, usages: usages.compactMap { names[$0] },
            extendedUsages: [signer == .kubeletServing ? "serverAuth" : "clientAuth"],
            validity: (now - skewSeconds)...end)
    }
}
