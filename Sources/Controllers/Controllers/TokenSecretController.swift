internal import APIClient
internal import Logging
internal import Objects
internal import Primitives
internal import Reconciliation
internal import ResourceModel
internal import Synchronization

/// Fills Secrets of type `kubernetes.io/service-account-token` with a token that lasts as long as
/// the Secret and its account do. It is no planner, which would cache every Secret of the cluster.
struct TokenSecretController: Sendable {
    static let name: String = "serviceaccount-token-controller"
    private static let kind: GroupVersionKind = GroupVersionKind(
        group: "", version: "v1", kind: "Secret")
    private static let annotation: String = "kubernetes.io/service-account."
    /// How often the accounts of such Secrets are looked at. A cluster without them costs nothing.
    private static let periodMilliseconds: Int64 = 10_000

    let client: ObjectClient
    let clockwork: Clockwork
    let log: Logger

    /// Runs until the task is cancelled.
    func run(mayWrite: @escaping @Sendable () -> Bool) async {
        let secrets: Mutex<[ObjectKey: Resource]> = Mutex([:])
        let informer: Informer = Informer(
            client, Self.kind, fieldSelector: "type=kubernetes.io/service-account-token",
            clockwork: clockwork, log: log)
        async let watching: Void = informer.run { news in
            var changed: [Resource] = []
            switch news {
            case .list(let objects, _):
                changed = objects.map(Resource.init)
                secrets.withLock { $0 = [:] }
            case .event(.added(let object)), .event(.modified(let object)):
                changed = [Resource(object)]
            case .event(.deleted(let object)):
                secrets.withLock { $0[Resource(object).key] = nil }
                if mayWrite() { await removeReference(to: Resource(object)) }
            case .event(.bookmark): break
            }
            for secret in changed {
                secrets.withLock { $0[secret.key] = secret }
                if mayWrite() { await reconcile(secret) }
            }
        }
        while !Task.isCancelled {
            await clockwork.pause(milliseconds: Self.periodMilliseconds)
            for secret in secrets.withLock({ Array($0.values) }) where mayWrite() {
                await reconcile(secret)
            }
        }
        await watching
    }

    private func reconcile(_ secret: Resource) async {
        do throws(APIFailure) {
            try await fill(secret)
        } catch {
            // The next period tries again.
            guard ![.notFound, .conflict].contains(error.reason), !Task.isCancelled else { return }
            log.warning(
                "failed to fill a token Secret",
                metadata: ["secret": "\(secret.key)", "reason": "\(error.message)"])
        }
    }

    /// Takes a deleted Secret out of its account's `secrets`.
    private func removeReference(to secret: Resource) async {
        guard let name = secret.annotation(Self.annotation + "name") else { return }
        let address = ObjectClient.Address(
            CoreKinds.serviceAccount, namespace: secret.namespace, name: name)
        for _ in 0..<5 {
            do throws(APIFailure) {
                var account = CoreV1.ServiceAccount(try await client.get(address))
                guard account.uid == secret.annotation(Self.annotation + "uid"),
                    account.secrets.contains(where: { $0.name == secret.name })
                else { return }
                account.secrets.removeAll { $0.name == secret.name }
                _ = try await client.update(account.json, at: address)
                return
            } catch {
                // A name that stays grants nothing, since the token has ended with its Secret.
                guard error.reason == .conflict else { return }
            }
        }
    }

    private func fill(_ secret: Resource) async throws(APIFailure) {
        let place: ObjectClient.Address = ObjectClient.Address(
            Self.kind, namespace: secret.namespace, name: secret.name)
        var address: ObjectClient.Address = ObjectClient.Address(
            CoreKinds.serviceAccount, namespace: secret.namespace,
            name: secret.annotation(Self.annotation + "name") ?? "")
        let uid: String? = secret.annotation(Self.annotation + "uid")
        var account: Resource?
        do throws(APIFailure) {
            account = Resource(try await client.get(address))
        } catch {
            guard error.reason == .notFound else { throw error }
        }
        guard let account, uid == nil || uid == account.uid else {
            // One that was never filled waits, since a manifest may have it before its account.
            if uid != nil { _ = try await client.delete(place, uid: secret.uid) }
            return
        }
        let authority: JSON = try await client.get(
            ObjectClient.Address(
                CoreKinds.configMap, namespace: secret.namespace, name: "kube-root-ca.crt"))
        let present: StringMap = CoreV1.Secret(secret.json).data
        var data: StringMap = present
        data["ca.crt"] = Base64.encode((CoreV1.ConfigMap(authority).data["ca.crt"] ?? "").utf8)
        if data["namespace"]?.isEmpty ?? true {
            data["namespace"] = Base64.encode(secret.namespace.utf8)
        }
        if data["token"]?.isEmpty ?? true {
            address.subresource = "token"
            let bound: JSON = [
                "kind": "Secret", "name": .string(secret.name), "uid": .string(secret.uid),
            ]
            let issued: JSON = try await client.create(
                ["spec": ["expirationSeconds": .integer(1 << 32), "boundObjectRef": bound]],
                at: address)
            data["token"] = Base64.encode(AuthenticationV1.TokenRequest(issued).status.token.utf8)
        }
        guard data != present || uid == nil else { return }
        var patch = CoreV1.Secret(.emptyObject)
        patch.metadata.resourceVersion = secret.resourceVersion
        patch.metadata.annotations[Self.annotation + "uid"] = account.uid
        patch.data = data
        _ = try await client.patch(place, patch.json)
    }
}
