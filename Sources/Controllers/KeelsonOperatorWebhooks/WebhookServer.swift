internal import Certificates
internal import FoundationEssentials
internal import KeelsonOperator
internal import NIOCore
internal import NIOHTTP1
internal import NIOPosix
internal import Primitives
internal import Synchronization
internal import Transport

/// Serves an operator's webhooks over TLS. Replicas share a CA in a Secret, from which each issues
/// its own certificate, so nothing else need be installed.
final class WebhookServer: WebhookServing {
    /// A conversion may bring a page of a list.
    private static let bodyBytesMax: Int = 64 << 20

    private let webhooks: WebhookSet
    private let name: String
    private let host: String
    private let port: Int
    private let target: WebhookTarget
    private let secret: ObjectReference
    private let namespace: String
    private let state: Mutex<(authority: String, channel: (any Channel)?)> = Mutex(("", nil))

    init(
        _ webhooks: WebhookSet, name: String, address: String, target: WebhookTarget,
        secretNamespace: String, watching namespace: String
    ) throws {
        guard let colon = address.lastIndex(of: ":"),
            let port = UInt16(address[colon...].dropFirst())
        else {
            throw OperatorError("invalid --webhook-address \"\(address)\": use HOST:PORT")
        }
        (self.webhooks, self.target, self.namespace, self.port) = (
            webhooks, target, namespace, Int(port)
        )
        self.name = namespace.isEmpty ? name : "\(name).\(namespace)"
        host = colon == address.startIndex ? "0.0.0.0" : String(address[..<colon])
        secret = ObjectReference(
            GroupVersionKind("v1", "Secret"), secretNamespace, name + "-webhook-ca")
    }

    func start(_ client: KubernetesClient) async throws {
        let authority: CertificateAuthority = try await authority(client)
        let context: TLSContext = try context(signedBy: authority)
        let channel: any Channel = try await ServerBootstrap(
            group: MultiThreadedEventLoopGroup.singleton
        )
        .serverChannelOption(.socketOption(.so_reuseaddr), value: 1)
        .childChannelInitializer { [webhooks] channel in
            channel.eventLoop.makeCompletedFuture {
                let pipeline: ChannelPipeline.SynchronousOperations = channel.pipeline
                    .syncOperations
                try pipeline.addHandler(TLSHandler(server: context))
                try pipeline.configureHTTPServerPipeline()
                try pipeline.addHandlers(
                    NIOHTTPServerRequestAggregator(maxContentLength: Self.bodyBytesMax),
                    ReviewHandler(webhooks))
            }
        }
        .bind(host: host, port: port).get()
        state.withLock { $0 = (authority.identity.certificate, channel) }
    }

    func stop() { state.withLock { $0.channel }?.close(promise: nil) }

    func completed(_ given: JSON) -> JSON {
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

    func register(_ client: KubernetesClient) async throws {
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

    private func clientConfig(_ path: String) -> JSON {
        target.clientConfig(path: path, authority: state.withLock { $0.authority })
    }

    private static var now: Int64 { Int64(Date().timeIntervalSince1970) }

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

private final class ReviewHandler: ChannelInboundHandler {
    typealias InboundIn = NIOHTTPServerRequestFull

    private let webhooks: WebhookSet

    init(_ webhooks: WebhookSet) { self.webhooks = webhooks }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        let request: NIOHTTPServerRequestFull = unwrapInboundIn(data)
        let (path, bytes, channel): (String, [UInt8], any Channel) = (
            request.head.uri, Array(buffer: request.body ?? ByteBuffer()), context.channel
        )
        context.eventLoop.makeFutureWithTask { [webhooks] () -> JSON? in
            // What is no JSON gets 400.
            guard let review = try? JSON(parsing: bytes) else { return nil }
            return await webhooks.respond(to: review, at: path)
        }.whenSuccess { review in
            let body: ByteBuffer = ByteBuffer(bytes: review?.encoded ?? [])
            let head: HTTPResponseHead = HTTPResponseHead(
                version: .http1_1, status: review == nil ? .badRequest : .ok,
                headers: [
                    "content-type": "application/json",
                    "content-length": String(body.readableBytes),
                ])
            for part in [HTTPServerResponsePart.head(head), .body(.byteBuffer(body)), .end(nil)] {
                channel.pipeline.syncOperations.write(NIOAny(part), promise: nil)
            }
            channel.flush()
        }
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        context.close(promise: nil)
    }
}
