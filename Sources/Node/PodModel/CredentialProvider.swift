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

    /// `tokenAttributes`: the provider logs in as the pod's ServiceAccount.
    package struct TokenAttributes: Sendable {
        package let audience: String
        /// Whether a login is kept for the pod alone, and not for its ServiceAccount.
        package let isCachedByToken: Bool
        fileprivate let requiredAnnotations: [String]
        fileprivate let optionalAnnotations: [String]

        /// Those of a ServiceAccount's annotations that the provider gets.
        package func annotations(from all: JSON) throws(ConfigurationFailure) -> JSON {
            if let missing = requiredAnnotations.first(where: { all[$0] == nil }) {
                throw ConfigurationFailure(
                    "the pod's ServiceAccount lacks the annotation \(missing)")
            }
            return (requiredAnnotations + optionalAnnotations).reduce(into: .emptyObject) {
                $0[$1] = all[$1]
            }
        }
    }

    /// Reads a duration in Go's notation.
    package typealias DurationParser = @Sendable (String) -> Duration?

    private static let versions: [String] = ["v1", "v1beta1", "v1alpha1"]

    package let name: String
    /// The program's path and arguments.
    package let command: [String]
    package let environment: [String: String]
    package let tokenAttributes: TokenAttributes?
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
            "tokenAttributes",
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
        do throws(ConfigurationFailure) {
            tokenAttributes = try entry["tokenAttributes"].map(Self.tokenAttributes)
        } catch {
            throw failure("tokenAttributes \(error)")
        }
        if patterns.isEmpty { throw failure("matchImages is required") }
    }

    /// Every pod has a ServiceAccount, so `requireServiceAccount` is always met.
    private static func tokenAttributes(_ json: JSON) throws(ConfigurationFailure)
        -> TokenAttributes
    {
        let lists: [String] = ["required", "optional"].map { $0 + "ServiceAccountAnnotationKeys" }
        let known: [String] =
            lists + ["serviceAccountTokenAudience", "cacheType", "requireServiceAccount"]
        if let other = json.objectValue?.members.first(where: { !known.contains($0.name) }) {
            throw ConfigurationFailure("has no field \(other.name)")
        }
        guard let audience = json["serviceAccountTokenAudience"].stringValue, !audience.isEmpty,
            let cacheType = json["cacheType"].stringValue,
            ["Token", "ServiceAccount"].contains(cacheType)
        else {
            throw ConfigurationFailure(
                "needs serviceAccountTokenAudience, and the cacheType Token or ServiceAccount")
        }
        let keys: [[String]] = lists.map { (json[$0].arrayValue ?? []).compactMap(\.stringValue) }
        guard
            zip(lists, keys).allSatisfy({
                json[$0] == nil || json[$0].arrayValue?.count == $1.count
            })
        else {
            throw ConfigurationFailure("needs lists of strings as annotation keys")
        }
        return TokenAttributes(
            audience: audience, isCachedByToken: cacheType == "Token", requiredAnnotations: keys[0],
            optionalAnnotations: keys[1])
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
