package import PodModel
internal import Primitives
package import ResourceModel

/// What the download of a model needs to ask an image's registry.
extension ImageReference {
    /// Reads what follows `oci://`: `[REGISTRY/]REPOSITORY[:TAG][@sha256:DIGEST]`.
    package static func ofModel(_ text: String) throws(ModelFailure) -> ImageReference {
        guard let image = ImageReference(text),
            !image.version.contains("@") || image.reference.hasPrefix("sha256:")
        else { throw .invalid("it must be oci://REGISTRY/REPOSITORY[:TAG] or …@sha256:DIGEST") }
        return image
    }

    /// The digest if there is one, and otherwise the tag.
    package var reference: String {
        let start: String.Index = version.firstIndex(of: "@") ?? version.startIndex
        return String(version[start...].dropFirst())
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
        let names: [String] =
            registry == "docker.io"
            ? [registry, "index.docker.io", "registry-1.docker.io"] : [registry]
        let entry: JSON? = configuration["auths"].objectValue?.members.first { member in
            names.contains(
                BytePath(member.name.trimmingPrefix("https://").trimmingPrefix("http://")).head)
        }?.value
        guard let user = entry["username"].stringValue else { return entry["auth"].stringValue }
        return Base64.encode("\(user):\(entry["password"].stringValue ?? "")".utf8)
    }
}
