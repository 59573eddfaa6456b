internal import Kinds
internal import ObjectHistory
internal import ResourceModel
internal import ServiceModel

/// What the server says of itself.
package struct ServerFacts: Sendable {
    /// Where clients reach it, as in `127.0.0.1:6443`.
    package var address: String
    /// Keelson's version.
    package var keelsonVersion: String

    /// The node whose pods this server reaches by itself; nil for none.
    package var nodeName: String?
    var networkRequest: NetworkRequest = NetworkRequest()
    var features: Set<APIServerSettings.Feature> = Set(APIServerSettings.Feature.allCases)
    var release: KubernetesRelease = .newest
    /// Nil for a server without a port.
    var cluster: ClusterState?
    /// The history of a `ReadOnlyServer`, which has no cluster.
    var archive: (any HistoryArchive)?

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
