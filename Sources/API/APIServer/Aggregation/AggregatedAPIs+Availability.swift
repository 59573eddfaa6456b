internal import Certificates
internal import ClusterRecords
internal import HTTPClient
internal import HostSystem
internal import Objects
internal import Primitives
internal import ResourceModel
internal import StoreModel
internal import Synchronization

/// The background work of aggregation. None of it happens while there is no APIService.
extension AggregatedAPIs {
    private static let proxyUser: String = "front-proxy-client"
    private static let authorityKey: Bytes = Bytes(RecordKey.frontProxyAuthority.utf8)
    private static let daySeconds: Int64 = 86_400
    static let localCondition: JSON = [
        "type": "Available", "status": "True", "reason": "Local",
        "message": "Local APIServices are always available",
    ]

    /// Checks each APIService after every change and every ten seconds, until the task is cancelled.
    /// - Parameter clientCA: the CA of the API's client certificates, in PEM.
    func maintainAPIServices(clientCA: @escaping @Sendable () async -> String) async {
        let wakeups: Wakeups = admission.aggregationWork
        await surroundings.serve(wakeups, period: .seconds(10), log: log, tick: { wakeups.send() })
        {
            () async throws(APIFailure) in
            let services: [JSON] = admission.objects(.apiServices)
            if services.contains(where: Self.isRemote) {
                try await publishAuthentication(clientCA())
            }
            let names: [String] = services.map { Resource($0).name }
            aggregator.resourceLists.withLock { lists in
                lists = lists.filter { names.contains($0.key) }
            }
            await withDiscardingTaskGroup { group in
                // A status that cannot be written is written in the next round.
                for service in services { group.addTask { try? await probe(service) } }
            }
        }
    }

    private func probe(_ service: JSON) async throws {
        let name: String = Resource(service).name
        var condition = ApiregistrationV1.APIServiceCondition(Self.localCondition)
        if Self.isRemote(service) {
            var list: JSON?
            do {
                list = try await resourceList(of: service)
                condition.reason = "Passed"
                condition.message = "all checks passed"
            } catch {
                let text: String = "\(error)"
                condition.status = "False"
                condition.message = text
                condition.reason =
                    text.hasPrefix("no endpoints")
                    ? "MissingEndpoints"
                    : text.hasPrefix("service ") ? "ServiceNotFound" : "FailedDiscoveryCheck"
            }
            aggregator.resourceLists.withLock { [list] in $0[name] = list }
        }
        let key: Bytes = AdmissionState.Source.apiServices.keys.key(namespace: nil, name: name)
        guard let stored = try await store.object(key) else { return }
        var object: JSON = try JSON(parsing: stored.bytes)
        var conditions: Conditions = Conditions(of: object)
        // Messages differ from one attempt to the next; each write would start another round.
        guard conditions.condition("Available")?.reason != condition.reason else { return }
        condition.lastTransitionTime = WallTime(seconds: surroundings.now())
        conditions.put(condition.json)
        object["status"] = ["conditions": conditions.json]
        _ = try await store.write(VersionedObject(object), to: key, expecting: stored.revision)
    }

    private func resourceList(of service: JSON) async throws -> JSON {
        let spec: ApiregistrationV1.APIServiceSpec = ApiregistrationV1.APIService(service).spec
        let path: String = "/apis/\(spec.group)/\(spec.version)"
        let answer: HTTPAnswer = try await send(
            HTTPClient.HTTPRequest(
                "GET", path, headers: [HTTPHeader("Accept", "application/json")],
                timeout: .seconds(5)),
            to: service,
            as: UserInfo(name: "system:kube-aggregator", groups: [UserInfo.mastersGroup]))
        guard answer.status == 200 else {
            throw CallFailure("bad status from \(path): \(answer.status)")
        }
        return try JSON(parsing: try await answer.body(bytesMax: 16 << 20))
    }

    /// The front-proxy CA is made at first use and kept in the store, so all servers share it. It
    /// signs nothing else: no other client certificate may claim to speak for a user.
    func proxyCredentials() async throws(APIFailure) -> Aggregator.Credentials {
        let now: Int64 = surroundings.now()
        if let known = aggregator.credentials.withLock({ $0 }), now < known.renewalSeconds {
            return known
        }
        do {
            let authority: CertificateAuthority = try await proxyAuthority(now: now)
            let client: CertificateAuthority.Identity = try authority.issue(
                to: CertificateSubject(commonName: Self.proxyUser), for: .client,
                serial: surroundings.random(),
                validity: (now - Self.daySeconds)...(now + 365 * Self.daySeconds))
            let fresh: Aggregator.Credentials = Aggregator.Credentials(
                authority: authority.identity.certificate, certificate: client.certificate,
                key: client.key,
                renewalSeconds: now + 30 * Self.daySeconds)
            aggregator.credentials.withLock { $0 = fresh }
            return fresh
        } catch {
            throw error as? APIFailure
                ?? .internalError("cannot issue the front-proxy certificate: \(error)")
        }
    }

    private func proxyAuthority(now: Int64) async throws -> CertificateAuthority {
        var stored: VersionedObject? = try await store.object(Self.authorityKey)
        if stored == nil {
            let made: CertificateAuthority = try CertificateAuthority(
                commonName: "keelson-front-proxy-ca", serial: surroundings.random(),
                validity: (now - Self.daySeconds)...(now + 3_650 * Self.daySeconds))
            let json: JSON = [
                "certificate": .string(made.identity.certificate),
                "key": .string(made.identity.key),
            ]
            let outcome: ObjectStore.Outcome = try await store.write(
                VersionedObject(bytes: json.encoded, revision: .zero), to: Self.authorityKey,
                expecting: .zero)
            guard case .changed(let others) = outcome else { return made }
            stored = others
        }
        let json: JSON = try JSON(parsing: stored?.bytes ?? [])
        return try CertificateAuthority(
            CertificateAuthority.Identity(
                certificate: json["certificate"].stringValue ?? "",
                key: json["key"].stringValue ?? ""))
    }

    /// Publishes what aggregated servers read to authenticate requests, and the Role to read it.
    private func publishAuthentication(_ clientCA: String) async throws(APIFailure) {
        let name: String = "extension-apiserver-authentication"
        let data: JSON = [
            "client-ca-file": .string(clientCA),
            "requestheader-client-ca-file": .string(try await proxyCredentials().authority),
            "requestheader-allowed-names": .string("[\"\(Self.proxyUser)\"]"),
            "requestheader-username-headers": #"["X-Remote-User"]"#,
            "requestheader-group-headers": #"["X-Remote-Group"]"#,
            "requestheader-extra-headers-prefix": #"["X-Remote-Extra-"]"#,
        ]
        try await ensure(name, GroupName("configmaps", group: ""), ["data": data]) {
            $0["data"]["requestheader-client-ca-file"] == data["requestheader-client-ca-file"]
        }
        let rule: JSON = [
            "apiGroups": [""], "resources": ["configmaps"], "resourceNames": [.string(name)],
            "verbs": ["get", "list", "watch"],
        ]
        try await ensure(
            name + "-reader", GroupName("roles", group: "rbac.authorization.k8s.io"),
            ["rules": [rule]]
        ) { _ in true }
    }

    private func ensure(
        _ name: String, _ type: GroupName, _ fields: JSON, isCurrent: (JSON) -> Bool
    ) async throws(APIFailure) {
        guard let resource = registry.contents.stored(type) else { return }
        let key: Bytes = resource.keys.key(namespace: "kube-system", name: name)
        let stored: VersionedObject? = try await store.object(key)
        if let stored, let present = try? resource.parse(stored), isCurrent(present) { return }
        var object: JSON = fields
        object["apiVersion"] = .string(resource.kind.apiVersion)
        object["kind"] = .string(resource.kind.kind)
        object["metadata"] = ["name": .string(name)]
        try ObjectMetadata.prepareForCreate(
            &object, resource.kind, surroundings.birth(in: "kube-system"))
        _ = try await store.write(
            VersionedObject(object), to: key, expecting: stored?.revision ?? .zero)
    }
}
