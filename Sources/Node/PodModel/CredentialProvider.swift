package import ResourceModel

/// A program that logs in to registries: an entry of the kubelet's CredentialProviderConfig.
package struct CredentialProvider: Sendable {
    /// What a provider has printed.
    package struct Response: Sendable {
        /// One of `cacheKeys`.
        package let cacheKey: String
        package let lifetime: Duration
        /// Logins, by image pattern.
        package let auth: JSON?
    }

    /// Reads a duration in Go's notation.
    package typealias DurationParser = @Sendable (String) -> Duration?

    private static let versions: [String] = ["v1", "v1beta1", "v1alpha1"]

    package let name: String
    /// The program's path and arguments.
    package let command: [String]
    package let environment: [String: String]
    private let patterns: [String]
    private let apiVersion: JSON
    private let defaultLifetime: Duration
    private let duration: DurationParser

    /// - Parameter directory: has the programs.
    package static func all(
        in configuration: JSON, directory: String, duration: @escaping DurationParser
    ) throws(ConfigurationFailure) -> [CredentialProvider] {
        guard configuration["kind"] == "CredentialProviderConfig",
            versions.contains(where: {
                configuration["apiVersion"] == .string("kubelet.config.k8s.io/" + $0)
            }),
            let entries = configuration["providers"].arrayValue, !entries.isEmpty
        else {
            throw ConfigurationFailure(
                "expected a CredentialProviderConfig of kubelet.config.k8s.io/v1 with providers")
        }
        return try entries.map { (entry) throws(ConfigurationFailure) in
            try CredentialProvider(entry, directory: directory, duration: duration)
        }
    }

    private init(_ entry: JSON, directory: String, duration: @escaping DurationParser)
        throws(ConfigurationFailure)
    {
        let name: String = entry["name"].stringValue ?? ""
        func failure(_ text: String) -> ConfigurationFailure {
            ConfigurationFailure("provider \(GoText.quoted(name)): \(text)")
        }
        func strings(_ field: String, _ key: String? = nil) throws(ConfigurationFailure) -> [String]
        {
            guard let list = entry[field], list != .null else { return [] }
            let texts: [String] = (list.arrayValue ?? []).compactMap { item in
                (key.map { item[$0] } ?? item).stringValue
            }
            guard texts.count == list.arrayValue?.count else {
                throw failure("\(field) must be a list of strings\(key.map { " as " + $0 } ?? "")")
            }
            return texts
        }
        guard !name.isEmpty, !name.utf8.contains(UInt8(ascii: "/")) else {
            throw failure("name must be that of a program")
        }
        let known: [String] = [
            "name", "matchImages", "defaultCacheDuration", "apiVersion", "args", "env",
        ]
        if let other = entry.objectValue?.members.first(where: { !known.contains($0.name) }) {
            throw failure("the field \(other.name) is not supported")
        }
        guard let version = entry["apiVersion"],
            Self.versions.contains(where: {
                version == .string("credentialprovider.kubelet.k8s.io/" + $0)
            })
        else { throw failure("apiVersion must be credentialprovider.kubelet.k8s.io/v1") }
        guard let lifetime = entry["defaultCacheDuration"].stringValue.flatMap(duration) else {
            throw failure("defaultCacheDuration must be a duration, as in 12h")
        }
        (self.name, apiVersion, defaultLifetime, self.duration) = (
            name, version, lifetime, duration
        )
        patterns = try strings("matchImages")
        command = ["\(directory)/\(name)"] + (try strings("args"))
        environment = Dictionary(try zip(strings("env", "name"), strings("env", "value"))) { $1 }
        if patterns.isEmpty { throw failure("matchImages is required") }
    }

    package func matches(_ image: ImageReference) -> Bool {
        patterns.contains { RegistryCredential.matches($0, image) }
    }

    /// For the types `Image`, `Registry` and `Global`.
    package func cacheKeys(for image: ImageReference) -> [String] {
        ["\(name)/\(image.registry)/\(image.repository)", "\(name)/\(image.registry)", name]
    }

    package func request(for image: ImageReference) -> JSON {
        [
            "apiVersion": apiVersion, "kind": "CredentialProviderRequest",
            "image": .string("\(image.registry)/\(image.repository)"),
        ]
    }

    /// Its errors quote nothing of the output, which may hold a password.
    package func response(in output: String, for image: ImageReference) throws(ConfigurationFailure)
        -> Response
    {
        guard let json = try? JSON(parsing: Array(output.utf8)),
            json["kind"] == "CredentialProviderResponse", json["apiVersion"] == apiVersion
        else {
            throw ConfigurationFailure(
                "it printed no CredentialProviderResponse of the request's version")
        }
        guard
            let scope = ["Image", "Registry", "Global"].firstIndex(
                of: json["cacheKeyType"].stringValue ?? ""),
            let lifetime = json["cacheDuration"] ?? .null == .null
                ? defaultLifetime : json["cacheDuration"].stringValue.flatMap(duration)
        else { throw ConfigurationFailure("its cacheKeyType or cacheDuration is invalid") }
        return Response(
            cacheKey: cacheKeys(for: image)[scope], lifetime: lifetime, auth: json["auth"])
    }
}
