internal import APIClient
internal import FoundationEssentials
internal import HostNetwork
internal import HostSystem
internal import Objects
package import PodModel
internal import Primitives
package import ResourceModel
internal import Runtimes

/// Runs a node's credential providers, and keeps their logins in memory for as long as they say.
package actor CredentialProviders {
    /// A pod's identity for a provider with `tokenAttributes`.
    struct PodIdentity: Sendable {
        /// Tells whose logins the cache may give it.
        var cacheScope: String = ""
        var token: String?
        var annotations: JSON?
    }

    typealias Identify = @Sendable (CredentialProvider.TokenAttributes) async throws -> PodIdentity

    /// As in the kubelet.
    private static let timeout: [String] = ["timeout", "-s", "KILL", "60"]

    private let providers: [CredentialProvider]
    /// It is read at each pull, so that a new password needs no restart.
    private let authFile: String?
    private var cache: [String: (auth: JSON?, expiry: ContinuousClock.Instant)] = [:]

    package init(_ providers: [CredentialProvider], authFile: String? = nil) {
        self.providers = providers
        self.authFile = authFile
    }

    /// The usable `auths` of a Docker configuration, and a reason for the rest that quotes nothing of the file.
    package static func auths(in path: String) -> (logins: JSON, problem: String?) {
        let text: [UInt8]
        do {
            text = try HostFiles.read(path)
        } catch {
            return (.emptyObject, "\(error)")
        }
        // An editor may have put a byte order mark first.
        let json: JSON? = try? JSON(parsing: Array(text.trimmingPrefix([0xEF, 0xBB, 0xBF])))
        guard let entries = json["auths"].objectValue?.members, !entries.isEmpty else {
            return (
                .emptyObject,
                "\(path) is not a Docker config.json with logins in auths; credential helpers are not run"
            )
        }
        var (logins, problem): (JSON, String?) = (.emptyObject, nil)
        for entry in entries {
            if ["auth", "password", "identitytoken"].allSatisfy({ entry.value[$0] == nil }) {
                problem = "\(path) has an entry without a login; credential helpers are not run"
            } else if let auth = entry.value["auth"].stringValue, !auth.isEmpty,
                Base64.decode(auth)?.contains(UInt8(ascii: ":")) != true
            {
                problem = "\(path) has an auth that is not USER:PASSWORD in base64"
            } else {
                logins[entry.name] = entry.value
            }
        }
        return (logins, problem)
    }

    /// A provider that fails does not stop the pull, which may need no login.
    func logins(for image: ImageReference, identify: Identify) async -> (
        logins: [RegistryCredential], failures: [String]
    ) {
        var (logins, failures): ([RegistryCredential], [String]) = ([], [])
        if let file = authFile.map(Self.auths) {
            logins = RegistryCredential.all(byPattern: file.logins, for: image)
            if let problem = file.problem { failures.append("--registry-auth-file: " + problem) }
        }
        for provider in providers where provider.matches(image) {
            do {
                var identity = PodIdentity()
                if let attributes = provider.tokenAttributes {
                    identity = try await identify(attributes)
                }
                logins += RegistryCredential.all(
                    byPattern: try await auth(of: provider, for: image, as: identity), for: image)
            } catch {
                // The arguments are the administrator's, and the pod's owner reads this.
                let command: String =
                    (Self.timeout + provider.command).joined(separator: " ") + ": "
                failures.append(
                    "credential provider \(provider.name): \("\(error)".trimmingPrefix(command).prefix(300))"
                )
            }
        }
        return (logins, failures)
    }

    private func auth(
        of provider: CredentialProvider, for image: ImageReference, as identity: PodIdentity
    ) async throws
        -> JSON?
    {
        cache = cache.filter { $0.value.expiry > .now }
        if let known = provider.cacheKeys(for: image).compactMap({ cache[identity.cacheScope + $0] }
        ).first {
            return known.auth
        }
        let variables: [String] = ProcessInfo.processInfo.environment.filter {
            $0.key != "KEELSON_TOKEN"
        }
        .merging(provider.environment) { $1 }.map { "\($0)=\($1)" }
        var request: JSON = provider.request(for: image)
        request["serviceAccountToken"] = identity.token.map(JSON.string)
        request["serviceAccountAnnotations"] = identity.annotations
        let output: String = try await offPoolUntilCancelled { [request] in
            try HostCommand.run(
                Self.timeout + provider.command,
                input: request.encodedText + "\n", environment: variables)
        }
        let response: CredentialProvider.Response = try provider.response(in: output, for: image)
        cache[identity.cacheScope + response.cacheKey] = (response.auth, .now + response.lifetime)
        return response.auth
    }
}

extension CredentialProviders.PodIdentity {
    /// Asks for a token that is bound to the pod.
    init(of pod: JSON, _ attributes: CredentialProvider.TokenAttributes, client: ObjectClient)
        async throws
    {
        var address = ObjectClient.Address(
            GroupVersionKind(group: "", version: "v1", kind: "ServiceAccount"),
            namespace: Pod(pod).namespace,
            name: InClusterAccess.accountName(of: pod))
        let account = Resource(try await client.getCached(address))
        let annotations: JSON = try attributes.annotations(from: account.metadata.annotations.json)
        address.subresource = "token"
        let projection = TokenProjection(
            CoreV1.ServiceAccountTokenProjection.with { $0.audience = attributes.audience }.json)
        let issued = AuthenticationV1.TokenRequest(
            try await client.create(projection.request(for: pod), at: address))
        self.init(
            cacheScope: (attributes.isCachedByToken ? Pod(pod).uid : account.uid)
                + annotations.encodedText,
            token: issued.status.token, annotations: annotations)
    }
}
