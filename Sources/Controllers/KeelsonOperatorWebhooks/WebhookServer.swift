internal import Certificates
internal import FoundationEssentials
internal import HealthPages
internal import HostSystem
internal import KeelsonOperator
internal import NIOCore
internal import Primitives
internal import Synchronization
internal import Transport

/// Serves an operator's webhooks over TLS. Replicas share a CA in a Secret, from which each issues
/// its own certificate, so nothing else need be installed.
package final class WebhookServer: WebhookServing {
    /// Gives the response of a review; nil for an unknown path.
    package typealias Reviewer = @Sendable (_ request: JSON?, _ path: Substring) async -> JSON?

    /// A conversion may bring a page of a list.
    private static let bodyBytesMax: Int = 64 << 20

    private let webhooks: WebhookSet
    private let review: Reviewer
    private let name: String
    private let host: String
    private let port: Int
    private let target: WebhookTarget
    private let secret: ObjectReference
    private let namespace: String
    private let state: Mutex<(authority: String, channel: (any Channel)?)> = Mutex(("", nil))

    /// - Parameter review: responds in place of `webhooks`.
    package init(
        _ webhooks: WebhookSet, name: String, address: String, target: String,
        secretNamespace: String, watching namespace: String, review: Reviewer? = nil
    ) throws {
        self.review = review ?? { await webhooks.respond(to: $0, at: $1) }
        guard let colon = address.lastIndex(of: ":"),
            let port = UInt16(address[colon...].dropFirst())
        else {
            throw OperatorError("invalid --webhook-address \"\(address)\": use HOST:PORT")
        }
        (self.webhooks, self.target, self.namespace, self.port) = (
            webhooks, try WebhookTarget(target), namespace, Int(port)
        )
        self.name = namespace.isEmpty ? name : "\(name).\(namespace)"
        host = colon == address.startIndex ? "0.0.0.0" : String(address[..<colon])
        secret = ObjectReference(
            GroupVersionKind("v1", "Secret"), secretNamespace, name + "-webhook-ca")
    }

    package func start(_ client: KubernetesClient) async throws {
        let authority: CertificateAuthority = try await authority(client)
        let context: TLSContext = try context(signedBy: authority)
        let channel: any Channel = try await RequestServer.start(
            host: host, port: port, bodyBytesMax: Self.bodyBytesMax
        ) {
            try $0.addHandler(TLSHandler(server: context))
        } respond: { [review] _, target, body in
            guard let given = try? JSON(parsing: body),
                var response = await review(given["request"], target.prefix { $0 != "?" })
            else { return (400, []) }
            response["uid"] = given["request"]["uid"]
            let whole: JSON = [
                "apiVersion": given["apiVersion"] ?? "", "kind": given["kind"] ?? "",
                "response": response,
            ]
            return (200, whole.encoded)
        }
        state.withLock { $0 = (authority.identity.certificate, channel) }
    }

    package func stop() { state.withLock { $0.channel }?.close(promise: nil) }

    package func completed(_ given: JSON) -> JSON {
        guard given["spec"]["versions"][1] != nil else { return given }
        var definition: JSON = given
        definition["spec"]["conversion"] = [
            "strategy": "Webhook",
            "webhook": [
                "conversionReviewVersions": ["v1"], "clientConfig": clientConfig("/convert"),
            ],
        ]
        return definition
    }

    package func register(_ client: KubernetesClient) async throws {
        for (isMutating, kind, path) in [
            (true, "Mutating", "/mutate"), (false, "Validating", "/validate"),
        ] {
            var rules: [JSON] = []
            for served in Set(webhooks.admission.filter { $0.isMutating == isMutating }.map(\.kind))
                .sorted(by: { "\($0)" < "\($1)" })
            {
                let resource: String = BytePath(
                    try await client.discovery.path(served, namespace: "")
                ).name
                rules.append([
                    "operations": ["CREATE", "UPDATE"], "apiGroups": [.string(served.group)],
                    "apiVersions": [.string(served.version)], "resources": [.string(resource)],
                ])
            }
            var webhook: JSON = [
                "name": .string("\(name).operator.keelson.dev"), "clientConfig": clientConfig(path),
                "rules": .array(rules),
                "sideEffects": "None", "admissionReviewVersions": ["v1"],
            ]
            if !namespace.isEmpty {
                webhook["namespaceSelector"] = [
                    "matchLabels": ["kubernetes.io/metadata.name": .string(namespace)]
                ]
            }
            // Also without rules, which ends those of an earlier version of the operator.
            try await client.apply([
                "apiVersion": "admissionregistration.k8s.io/v1",
                "kind": .string(kind + "WebhookConfiguration"),
                "metadata": ["name": .string(name)], "webhooks": rules.isEmpty ? [] : [webhook],
            ])
        }
    }

    package func clientConfig(_ path: String) -> JSON {
        target.clientConfig(path: path, authority: state.withLock { $0.authority })
    }

    private static var now: Int64 { HostClock.unixSeconds }

    /// The first replica creates it. A server that is away is waited for.
    private func authority(_ client: KubernetesClient) async throws -> CertificateAuthority {
        while true {
            do {
                if let data = try await client.get(secret)?.json["data"] {
                    let texts: [String] = ["tls.crt", "tls.key"].map {
                        String(
                            decoding: Base64.decode(data[$0].stringValue ?? "") ?? [], as: UTF8.self
                        )
                    }
                    return try CertificateAuthority(
                        CertificateAuthority.Identity(certificate: texts[0], key: texts[1]))
                }
                let new: CertificateAuthority.Identity = try CertificateAuthority(
                    commonName: name, now: Self.now
                ).identity
                try await client.create([
                    "apiVersion": "v1", "kind": "Secret", "type": "kubernetes.io/tls",
                    "metadata": [
                        "name": .string(secret.name), "namespace": .string(secret.namespace),
                    ],
                    "stringData": [
                        "tls.crt": .string(new.certificate), "tls.key": .string(new.key),
                    ],
                ])
            } catch let failure as APIFailure
                where failure.code >= 500 || failure.code == 429 || failure.reason == .alreadyExists
            {
                try await Task.sleep(for: .seconds(1))
            }
        }
    }

    /// The certificate lasts as long as its CA. Its key is on disk only until it has been read.
    private func context(signedBy authority: CertificateAuthority) throws -> TLSContext {
        let identity: CertificateAuthority.Identity = try authority.issue(
            to: CertificateSubject(commonName: "webhooks"),
            for: .server(
                names: target.address == nil ? [target.host] : [],
                addresses: target.address.map { [$0] } ?? []),
            serial: CertificateAuthority.randomSerial,
            validity:
                0...max(
                    Self.now, CertificateAuthority.expiry(of: authority.identity.certificate)))
        let directory: String =
            FileManager.default.temporaryDirectory.path + "/webhooks-" + UUID().uuidString
        // The directory is private, so what is left in it does no harm.
        defer { try? FileManager.default.removeItem(atPath: directory) }
        try PrivateFiles.write(identity.files(directory + "/tls"))
        return try TLSContext(
            server: TLSContext.Identity(
                certificate: directory + "/tls.crt", key: directory + "/tls.key"))
    }
}
