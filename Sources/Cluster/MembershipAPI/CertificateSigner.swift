internal import APIClient
internal import APIServer
internal import Authorization
internal import Certificates
internal import Logging
internal import Primitives
internal import ResourceModel
internal import StoreModel
internal import Synchronization

/// Signs approved CertificateSigningRequests of the built-in signers with the cluster CA, and
/// deletes old requests. Every server does so; the resourceVersion lets one of them win.
struct CertificateSigner: Sendable {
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
        var requests: [JSON] = []
        // A store that does not respond is reported elsewhere, and a damaged object has no request.
        let listed: Revision? = try? await store.forEachObject(Self.keys) { entry in
            guard var object = try? JSON(parsing: entry.value) else { return }
            object["metadata"]["resourceVersion"] = .string("\(entry.modRevision)")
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

    private func reconcile(_ request: JSON, _ client: ObjectClient) async throws(APIFailure) {
        var address: ObjectClient.Address = ObjectClient.Address(
            Self.kind, name: request["metadata"]["name"].stringValue ?? "")
        let conditions: [JSON] = request["status"]["conditions"].arrayValue ?? []
        let types: [JSON?] = conditions.map { $0["type"] }
        let isSettled: Bool =
            types.contains("Denied") || types.contains("Failed")
            || request["status"]["certificate"].stringValue?.isEmpty == false
        let now: Int64 = surroundings.now()
        guard !isSettled, types.contains("Approved"),
            let signer = BuiltInSigner(rawValue: request["spec"]["signerName"].stringValue ?? "")
        else {
            let times: [JSON?] =
                conditions.map { $0["lastUpdateTime"] } + [request["metadata"]["creationTimestamp"]]
            let changed: Int64 =
                times.compactMap { $0.stringValue.flatMap(Timestamp.seconds) }.max() ?? now
            if now - changed > (isSettled ? Self.settledSeconds : Self.pendingSeconds),
                request["metadata"]["deletionTimestamp"] == nil
            {
                try await client.delete(address, uid: request["metadata"]["uid"].stringValue ?? "")
            }
            return
        }
        var next: JSON = request
        let authority: CertificateAuthority = await cluster.certificates.cluster
        do {
            let pem: String = try Self.certificate(for: request, signer, authority, now: now)
            next["status"]["certificate"] = .string(Base64.encode(pem.utf8))
        } catch {
            let failure: JSON = [
                "type": "Failed", "status": "True", "reason": "SignerValidationFailure",
                "message": .string(error.description),
                "lastUpdateTime": .string(Timestamp.text(seconds: now)),
            ]
            next["status"]["conditions"] = .array(conditions + [failure])
        }
        address.subresource = "status"
        _ = try await client.update(next, at: address)
    }

    private static func certificate(
        for object: JSON, _ signer: BuiltInSigner, _ authority: CertificateAuthority, now: Int64
    ) throws(CertificateError) -> String {
        let request: SigningRequest = try SigningRequestAdmission.signingRequest(of: object)
        let usages: [String] = (object["spec"]["usages"].arrayValue ?? []).compactMap(\.stringValue)
        if let objection = signer.objection(
            user: request.subject.commonName, groups: request.subject.organizations, usages: usages,
            hostNames: request.hostNames, otherNames: request.otherNames)
        {
            throw .unusable(objection)
        }
        let year: Int64 = CertificateAuthority.leafSeconds
        let end: Int64 = min(
            now + min(year, object["spec"]["expirationSeconds"].integerValue ?? year),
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
