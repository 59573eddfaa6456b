internal import Primitives
package import ResourceModel

/// What follows `oci://`: `[REGISTRY/]REPOSITORY[:TAG][@sha256:DIGEST]`.
package struct ImageReference: Sendable, Equatable {
    package var registry: String
    package var repository: String
    /// A tag or a digest.
    package var reference: String

    package init(_ text: String) throws(ModelFailure) {
        let named: BytePath = BytePath(text.prefix { $0 != "@" })
        let hasRegistry: Bool =
            named.hasSlash
            && (named.head.contains { $0 == "." || $0 == ":" } || named.head == "localhost")
        registry = hasRegistry ? named.head : "docker.io"
        let rest: String = hasRegistry ? named.tail ?? "" : named.text
        repository = String(rest.prefix { $0 != ":" })
        reference = String(text.drop { $0 != "@" }.dropFirst())
        let isPinned: Bool = !reference.isEmpty
        if !isPinned {
            reference = rest.contains(":") ? String(rest.drop { $0 != ":" }.dropFirst()) : "latest"
        }
        guard !repository.isEmpty, !reference.isEmpty, !isPinned || reference.hasPrefix("sha256:"),
            BytePath(repository).isLocal,
            text.allSatisfy({ $0.isASCII && ($0.isLetter || $0.isNumber || "._-/:@".contains($0)) })
        else { throw .invalid("it must be oci://REGISTRY/REPOSITORY[:TAG] or …@sha256:DIGEST") }
        if registry == "docker.io", !BytePath(repository).hasSlash {
            repository = "library/" + repository
        }
    }

    /// As for container runtimes, only a registry on loopback is asked without TLS.
    package var address: String {
        let host: Substring = registry.prefix { $0 != ":" }
        let scheme: String = host == "localhost" || host == "127.0.0.1" ? "http" : "https"
        return
            "\(scheme)://\(registry == "docker.io" ? "registry-1.docker.io" : registry)/v2/\(repository)"
    }

    /// `USER:PASSWORD` in base64, from a Docker configuration.
    package func credentials(in configuration: JSON) -> String? {
        let names: [String] = registry == "docker.io" ? [registry, "index.docker.io"] : [registry]
        let entry: JSON? = configuration["auths"].objectValue?.members.first { member in
            names.contains(
                BytePath(member.name.trimmingPrefix("https://").trimmingPrefix("http://")).head)
        }?.value
        guard let user = entry["username"].stringValue else { return entry["auth"].stringValue }
        return Base64.encode("\(user):\(entry["password"].stringValue ?? "")".utf8)
    }
}
