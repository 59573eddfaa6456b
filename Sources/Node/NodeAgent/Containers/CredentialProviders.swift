internal import FoundationEssentials
internal import HostNetwork
internal import HostSystem
package import PodModel
package import ResourceModel
internal import Runtimes

/// Runs a node's credential providers, and keeps their logins in memory for as long as they say.
package actor CredentialProviders {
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

    /// The `auths` of a Docker configuration.
    /// - Throws: a reason that quotes nothing of the file.
    package static func auths(in path: String) throws(ConfigurationFailure) -> JSON {
        let text: [UInt8]
        do {
            text = try HostFiles.read(path)
        } catch {
            throw ConfigurationFailure("\(error)")
        }
        // An editor may have put a byte order mark first.
        let json: JSON? = try? JSON(parsing: Array(text.trimmingPrefix([0xEF, 0xBB, 0xBF])))
        guard let auths = json["auths"], let entries = auths.objectValue?.members, !entries.isEmpty,
            entries.allSatisfy({ entry in
                ["auth", "password", "identitytoken"].contains { entry.value[$0] != nil }
            })
        else {
            throw ConfigurationFailure(
                "\(path) is not a Docker config.json with a login in each entry of auths; credential helpers are not run"
            )
        }
        return auths
    }

    /// A provider that fails does not stop the pull, which may need no login.
    func logins(for image: ImageReference) async -> (
        logins: [RegistryCredential], failures: [String]
    ) {
        var (logins, failures): ([RegistryCredential], [String]) = ([], [])
        do throws(ConfigurationFailure) {
            if let authFile {
                logins = RegistryCredential.all(byPattern: try Self.auths(in: authFile), for: image)
            }
        } catch {
            failures.append("--registry-auth-file: \(error)")
        }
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
