internal import FoundationEssentials
internal import HostNetwork
package import PodModel
internal import ResourceModel
internal import Runtimes

/// Runs a node's credential providers, and keeps their logins in memory for as long as they say.
package actor CredentialProviders {
    /// As in the kubelet.
    private static let timeout: [String] = ["timeout", "-s", "KILL", "60"]

    private let providers: [CredentialProvider]
    private var cache: [String: (auth: JSON?, expiry: ContinuousClock.Instant)] = [:]

    package init(_ providers: [CredentialProvider]) { self.providers = providers }

    /// A provider that fails does not stop the pull, which may need no login.
    func logins(for image: ImageReference) async -> (
        logins: [RegistryCredential], failures: [String]
    ) {
        var (logins, failures): ([RegistryCredential], [String]) = ([], [])
        for provider in providers where provider.matches(image) {
            do {
                logins += RegistryCredential.all(
                    byPattern: try await auth(of: provider, for: image), for: image)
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

    private func auth(of provider: CredentialProvider, for image: ImageReference) async throws
        -> JSON?
    {
        cache = cache.filter { $0.value.expiry > .now }
        if let known = provider.cacheKeys(for: image).compactMap({ cache[$0] }).first {
            return known.auth
        }
        let variables: [String] = ProcessInfo.processInfo.environment.filter {
            $0.key != "KEELSON_TOKEN"
        }
        .merging(provider.environment) { $1 }.map { "\($0)=\($1)" }
        let output: String = try await offPoolUntilCancelled {
            try HostCommand.run(
                Self.timeout + provider.command,
                input: provider.request(for: image).encodedText + "\n", environment: variables)
        }
        let response: CredentialProvider.Response = try provider.response(in: output, for: image)
        cache[response.cacheKey] = (response.auth, .now + response.lifetime)
        return response.auth
    }
}
