package import APIClient
internal import Certificates
internal import FoundationEssentials
internal import HealthPages
internal import HostSystem
internal import NIOCore
internal import Objects
internal import Primitives
package import ResourceModel
internal import Synchronization
internal import Transport

/// Serves webhooks over TLS. Replicas share a CA in a Secret, from which each issues its own
/// certificate, so nothing else need be installed.
package final class WebhookListener: Sendable {
    /// Gives the response of a review; nil for an unknown path.
    package typealias Reviewer = @Sendable (_ request: JSON?, _ path: Substring) async -> JSON?

    struct InvalidSetting: Error, CustomStringConvertible {
        let description: String
    }

    /// A conversion may bring a page of a list.
    private static let bodyBytesMax: Int = 64 << 20

    private let review: Reviewer
    private let name: String
    private let host: String
    private let port: Int
    private let target: WebhookTarget
    private let secret: ObjectClient.Address
    private let state: Mutex<(authority: String, channel: (any Channel)?)> = Mutex(("", nil))

    package init(
        name: String, address: String, target: String, secretNamespace: String,
        review: @escaping Reviewer
    ) throws {
        guard let colon = address.lastIndex(of: ":"),
            let port = UInt16(address[colon...].dropFirst())
        else {
            throw InvalidSetting(
                description: "invalid --webhook-address \"\(address)\": use HOST:PORT")
        }
        self.review = review
        self.name = name
        self.port = Int(port)
        self.target = try WebhookTarget(target)
        host = colon == address.startIndex ? "0.0.0.0" : String(address[..<colon])
        secret = ObjectClient.Address(
            CoreV1.Secret.groupVersionKind, namespace: secretNamespace, name: name + "-webhook-ca")
    }

    package func start(_ client: ObjectClient) async throws {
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

    package func clientConfig(_ path: String) -> JSON {
        target.clientConfig(path: path, authority: state.withLock { $0.authority })
    }

    /// The first replica creates it. A server that is away is waited for.
    private func authority(_ client: ObjectClient) async throws -> CertificateAuthority {
        while true {
            do {
                return try await storedAuthority(client)
            } catch let failure as APIFailure
                where failure.code >= 500 || failure.code == 429 || failure.reason == .alreadyExists
            {
                try await Task.sleep(for: .seconds(1))
            }
        }
    }

    private func storedAuthority(_ client: ObjectClient) async throws -> CertificateAuthority {
        do {
            let data: StringMap = CoreV1.Secret(try await client.get(secret)).data
            let texts: [String] = ["tls.crt", "tls.key"].map {
                String(decoding: Base64.decode(data[$0] ?? "") ?? [], as: UTF8.self)
            }
            return try CertificateAuthority(
                CertificateAuthority.Identity(certificate: texts[0], key: texts[1]))
        } catch let failure as APIFailure where failure.reason == .notFound {
            let authority = try CertificateAuthority(commonName: name, now: HostClock.unixSeconds)
            let new: CoreV1.Secret = .with {
                $0.metadata.name = secret.name
                $0.type = "kubernetes.io/tls"
                $0.stringData = [
                    "tls.crt": authority.identity.certificate, "tls.key": authority.identity.key,
                ]
            }
            _ = try await client.create(
                new.json, at: ObjectClient.Address(secret.kind, namespace: secret.namespace))
            return authority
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
                    HostClock.unixSeconds,
                    CertificateAuthority.expiry(of: authority.identity.certificate)))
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
