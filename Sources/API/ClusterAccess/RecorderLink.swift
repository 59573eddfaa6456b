internal import Certificates
internal import HTTPClient
internal import Objects
package import Primitives
internal import ResourceModel
internal import VolumeProtocol

/// Takes a command's requests for history and volumes to the recorder of a stock Kubernetes, through the API server's Service proxy.
///
/// The proxy names no user. So the command creates a CertificateSigningRequest that is named after its token, and the API server writes
/// the user into that. Nothing signs it (docs/internals/formats/recording.md).
package final class RecorderLink {
    package static let namespace: String = "keelson-recorder"
    package static let port: Int = 8_443
    package static let historyRoute: String = "/keelson/v1/history"
    package static let route: String = "/keelson/v1/recording"
    package static let service: String = "https:recorder:\(port)"
    package static let proxy: String =
        "/api/v1/namespaces/\(namespace)/services/\(service)/proxy"
    package static let logins: String = "/apis/certificates.k8s.io/v1/certificatesigningrequests"
    /// `TOKEN.RESOURCEVERSION`.
    package static let header: String = "keelson-login"
    /// Not 401, after which a client would renew its credentials.
    package static let loginRequired: Int = 428

    private var isInstalled: Bool?
    private var login: String?

    package static func loginName(_ token: Substring) -> String {
        var digest = Digest()
        digest.update(Bytes(token.utf8))
        return "keelson-login-" + digest.text
    }

    package static func newToken() -> String {
        (0..<4).map { _ in String(UInt64.random(in: 0...(.max)), radix: 16) }.joined()
    }

    package init() {}

    /// Nil if the cluster has no recorder for this user.
    package func send(_ given: ClusterClient.Request, _ client: ClusterClient) throws -> Bytes? {
        guard
            [Self.route, Self.historyRoute, VolumeKeys.route].contains(
                where: given.path.hasPrefix)
        else { return nil }
        var request: ClusterClient.Request = given
        request.path = Self.proxy + given.path
        func attempt() throws -> Bytes {
            login = try login ?? Self.logIn(client)
            request.headers = given.headers + [HTTPHeader(Self.header, login ?? "")]
            return try client.bytes(request)
        }
        do {
            isInstalled = try isInstalled ?? Self.exists(client)
            return isInstalled == true ? try attempt() : nil
        } catch let failure as APIFailure where failure.code == Self.loginRequired {
            login = nil
            return try attempt()
        } catch let failure as APIFailure where [502, 503].contains(failure.code) {
            throw APIFailure.serviceUnavailable(
                "the recorder does not respond (\(failure.message)): see its pod in \(Self.namespace), or give --from"
            )
        }
    }

    private static func exists(_ client: ClusterClient) throws -> Bool {
        do {
            try client.call("GET", proxy + "/readyz")
            return true
        } catch let failure as APIFailure where [403, 404].contains(failure.code) {
            return false
        }
    }

    private static func logIn(_ client: ClusterClient) throws -> String {
        let token: String = newToken()
        let request: String = try SigningRequest.make(
            for: CertificateSubject(commonName: "keelson-login")
        ).request
        // With an owner that does not exist, the garbage collector removes it at once.
        let owner = MetaV1.OwnerReference.with {
            $0.apiVersion = "v1"
            $0.kind = "Namespace"
            $0.name = "keelson-login"
            $0.uid = "keelson-login"
        }
        let signing = CertificatesV1.CertificateSigningRequest.with {
            $0.metadata.name = loginName(token[...])
            $0.metadata.ownerReferences = [owner]
            $0.metadata.labels[Resource.backupExclusion] = "true"
            $0.spec.signerName = "backup.keelson.dev/login"
            $0.spec.usages = ["digital signature"]
            $0.spec.request = Base64.encode(request.utf8)
        }
        return token + "." + Resource(try client.call("POST", logins, signing.json)).resourceVersion
    }
}
