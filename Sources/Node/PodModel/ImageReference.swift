internal import Objects
internal import Primitives
package import ResourceModel

/// An image name in full, as in `docker.io/library/nginx:latest`.
package struct ImageReference: Sendable, Equatable, CustomStringConvertible {
    package var registry: String
    package var repository: String
    /// `:tag`, `@digest` or both.
    package var version: String

    /// Whether a container of this image runs the machine's own programs.
    package static func isHost(_ image: String) -> Bool { HostAccess.isHostImage(image) }

    /// Nil for a text that is no image name.
    package init?(_ text: String) {
        var rest: Substring = text[...]
        registry = "docker.io"
        if let slash = rest.firstIndex(of: "/"),
            rest[..<slash] == "localhost" || rest[..<slash].contains(where: { ".:".contains($0) })
        {
            registry = Self.canonical(String(rest[..<slash]))
            rest = rest[slash...].dropFirst()
        }
        repository = String(rest.prefix { $0 != ":" && $0 != "@" })
        version = String(rest.dropFirst(repository.count))
        let parts: [Substring] = repository.split(separator: "/", omittingEmptySubsequences: false)
        func isMade(_ text: some StringProtocol, of others: String) -> Bool {
            text.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || others.contains($0)) }
        }
        guard parts.allSatisfy({ isMade($0.prefix(1), of: "") && !$0.isEmpty }),
            isMade(repository, of: "._-/"), repository == repository.lowercased(),
            isMade(registry, of: ".-:[]"), isMade(version, of: "._-:@"),
            version.last != ":", version.last != "@"
        else { return nil }
        if registry == "docker.io", parts.count == 1 { repository = "library/" + repository }
        if version.isEmpty { version = ":latest" }
    }

    package var description: String { "\(registry)/\(repository)\(version)" }

    static func canonical(_ registry: String) -> String {
        ["index.docker.io", "registry-1.docker.io"].contains(registry) ? "docker.io" : registry
    }
}

/// When a container's image is pulled.
package enum PullPolicy: String, Sendable {
    case always = "Always"
    case ifNotPresent = "IfNotPresent"
    case never = "Never"

    package init(of container: JSON, _ image: ImageReference) {
        self =
            PullPolicy(rawValue: Container(container).imagePullPolicy)
            ?? (image.version == ":latest" ? .always : .ifNotPresent)
    }
}

/// A login to a registry.
package struct RegistryCredential: Sendable, Equatable {
    package var userName: String
    package var password: String
    package var identityToken: String

    /// The logins that an image pull Secret has for an image, the most specific first.
    package static func all(in secret: JSON, for image: ImageReference) -> [RegistryCredential] {
        let entries: [String: Bytes] = VolumeSources.entries(ofSecret: secret)
        // A Secret that does not parse has no logins.
        let current: JSON? = entries[".dockerconfigjson"].flatMap { try? JSON(parsing: $0) }
        let legacy: JSON? = entries[".dockercfg"].flatMap { try? JSON(parsing: $0) }
        return all(byPattern: current["auths"] ?? legacy, for: image)
    }

    package static func all(byPattern logins: JSON?, for image: ImageReference)
        -> [RegistryCredential]
    {
        (logins.objectValue?.members ?? [])
            .filter { matches($0.name, image) }
            .sorted { $0.name.count > $1.name.count }
            .map { RegistryCredential($0.value) }
    }

    private init(_ entry: JSON) {
        userName = entry["username"].stringValue ?? ""
        password = entry["password"].stringValue ?? ""
        identityToken = entry["identitytoken"].stringValue ?? ""
        if let pair = entry["auth"].stringValue.flatMap({ Base64.decode($0) }),
            let colon = pair.firstIndex(of: UInt8(ascii: ":"))
        {
            userName = String(decoding: pair[..<colon], as: UTF8.self)
            password = String(decoding: pair[(colon + 1)...], as: UTF8.self)
        }
    }

    /// A key is a host, whose labels may contain `*`, and perhaps a path prefix.
    static func matches(_ key: String, _ image: ImageReference) -> Bool {
        var parts: [Substring] = key.trimmingPrefix("https://").trimmingPrefix("http://")
            .split(separator: "/")
        guard !parts.isEmpty else { return false }
        let host: String = ImageReference.canonical(String(parts.removeFirst()))
        if parts.first == "v1" || parts.first == "v2" { parts.removeFirst() }
        let wanted: [Substring] = host.split(separator: ".")
        let labels: [Substring] = image.registry.split(separator: ".")
        return wanted.count == labels.count
            && zip(wanted, labels).allSatisfy { matches(glob: $0, $1) }
            && image.repository.split(separator: "/").starts(with: parts)
    }

    private static func matches(glob: Substring, _ label: Substring) -> Bool {
        let pieces: [Substring] = glob.split(separator: "*", omittingEmptySubsequences: false)
        guard pieces.count > 1, label.hasPrefix(pieces[0]) else { return glob == label }
        var rest: Substring = label.dropFirst(pieces[0].count)
        for piece in pieces.dropFirst().dropLast() where !piece.isEmpty {
            guard let found = rest.firstRange(of: piece) else { return false }
            rest = rest[found.upperBound...]
        }
        return rest.hasSuffix(pieces[pieces.count - 1])
    }
}
