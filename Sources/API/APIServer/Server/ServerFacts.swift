package import Kinds
package import ResourceModel
package import ServiceModel

/// What the server says of itself.
package struct ServerFacts: Sendable {
    /// Where clients reach it, as in `127.0.0.1:6443`.
    package var address: String
    /// Keelson's version.
    package var keelsonVersion: String

    /// The node whose pods this server reaches by itself; nil for none.
    package var nodeName: String?
    package var networkRequest: NetworkRequest = NetworkRequest()
    package var features: Set<APIServerSettings.Feature> = Set(APIServerSettings.Feature.allCases)
    package var release: KubernetesRelease = .newest
    /// Nil for a server without a port.
    package var settings: APIServerSettings?
    package var audit: (any AuditSink)?
    /// The objects whose `spec.sizeBytes` counts as `requests.storage`.
    package var uploadResource: GroupName?
    /// Says why a pod may not be created, as in a rehearsal.
    package var podRefusal: (@Sendable (JSON) -> String?)?
    /// The CAs of the API's client certificates, in PEM, which aggregated servers are told.
    package var clientAuthorities: @Sendable () async -> String = { "" }

    /// The Kubernetes version whose API this is; clients compare it with their own.
    static let kubernetesVersion = "v\(KubernetesRelease.newest).0"

    /// Names them.
    package init(address: String, keelsonVersion: String, nodeName: String? = nil) {
        self.address = address
        self.keelsonVersion = keelsonVersion
        self.nodeName = nodeName
    }

    /// `/version`.
    var version: JSON {
        [
            "major": "1", "minor": .string("\(KubernetesRelease.newest.minor)"),
            "emulationMajor": "1", "emulationMinor": .string("\(release.minor)"),
            "gitVersion": .string("\(Self.kubernetesVersion)+keelson-\(keelsonVersion)"),
            "gitCommit": "", "gitTreeState": "clean", "buildDate": "1970-01-01T00:00:00Z",
            "goVersion": "none", "compiler": "swift", "platform": Self.platform,
        ]
    }

    #if arch(arm64)
    private static let platform: JSON = "linux/arm64"
    #else
    private static let platform: JSON = "linux/amd64"
    #endif
}
