package import Objects
internal import Primitives
internal import ResourceModel

/// The hosts from which a set fetches what its source names.
package struct AllowedHosts: Sendable {
    private let patterns: [String]

    /// The manifests directory is an administrator's, and may name any host.
    package init(_ spec: SyncV1alpha1.ManifestSetSpec) {
        let own: [String] = [spec.git.url, spec.helm.repository, spec.helm.chart]
        patterns =
            spec.manifestsDirectory
            ? ["*"] : spec.allowedHosts.map { $0.lowercased() } + own.compactMap(Self.authority)
    }

    /// The host and the port, in lower case. Nil for a URL that programs might read in different ways.
    package static func authority(of url: String) -> String? {
        guard !url.hasPrefix("-"),
            !url.utf8.contains(where: { $0 <= 0x20 || $0 == UInt8(ascii: "\\") })
        else { return nil }
        let match =
            url.contains("://")
            ? url.prefixMatch(
                of:
                    #/(?:https?|ssh|git|oci):\/\/(?:[\w.~-]+@)?((?:\w[\w.-]*|\[[\w:]+\])(?::\d+)?)(?:\/|$)/#
            )
            : url.prefixMatch(of: #/\w[\w.-]*@(\w[\w.-]*):[^:]/#)
        return match?.1.lowercased()
    }

    /// - Parameter origin: the file that names the URL.
    package func check(_ url: String, namedIn origin: String) throws(SyncFailure) {
        guard let authority = Self.authority(of: url) else {
            throw .invalid(
                "\(origin): \(RedactedURL(url)) is not an https, http, ssh, git or oci URL without a password"
            )
        }
        let host = String(authority.replacing(#/:(443|22)$/#, with: ""))
        guard
            patterns.contains(where: {
                $0 == "*" || $0 == authority || $0 == host
                    || $0.hasPrefix("*.") && host.hasSuffix($0.dropFirst())
            })
        else {
            throw .invalid(
                "\(origin) names the host \(authority), which is not in spec.allowedHosts. Give keelson sync add the flag --allow-host \(authority)"
            )
        }
    }
}
