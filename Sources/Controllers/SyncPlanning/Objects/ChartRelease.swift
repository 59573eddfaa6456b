internal import Objects
internal import Primitives
package import ResourceModel

/// One chart of a commit, as Helm has rendered it.
package struct ChartRelease: Sendable {
    package static let nameAnnotation: String = "meta.helm.sh/release-name"
    package static let namespaceAnnotation: String = "meta.helm.sh/release-namespace"
    private static let managerLabel: String = "app.kubernetes.io/managed-by"

    package let name: String
    package let namespace: String
    /// A digest of the chart and its values.
    package let inputs: String
    /// The file or the kustomization's output that has its HelmChart.
    package var file: String = ""
    /// As in `redis-20.1.0`.
    package var chart: String = ""
    /// A digest of the values that it was given; empty if they are unknown.
    package var values: String = ""
    /// Helm's own record, gzipped and in base64. It is empty for a release that `helm list` is not to show.
    package var record: String = ""
    package internal(set) var members: [MemberID] = []

    package init(name: String, namespace: String, inputs: String) {
        self.name = name
        self.namespace = namespace
        self.inputs = inputs
    }

    package static func digest(ofValues values: JSON) -> String {
        var digest = Digest()
        digest.update(values.encoded)
        return String(digest.text.suffix(24))
    }

    /// Adds what Helm adds to each object of a release.
    func mark(_ object: inout Resource) {
        object.metadata.labels[Self.managerLabel] = "Helm"
        object.metadata.annotations[Self.nameAnnotation] = name
        object.metadata.annotations[Self.namespaceAnnotation] = namespace
    }

    static func unmarked(_ json: JSON) -> JSON {
        var object = Resource(json)
        object.metadata.labels[managerLabel] = nil
        object.metadata.annotations[nameAnnotation] = nil
        object.metadata.annotations[namespaceAnnotation] = nil
        return object.json
    }
}

/// The documents of a commit, before they are checked against the cluster's kinds.
package struct SourceOutput: Sendable {
    package struct Chart: Sendable {
        package var release: ChartRelease
        package var isUpgrade: Bool = false
        package var documents: [SourceDocument] = []
        /// What is created if it is missing, and is never changed.
        package var definitions: [SourceDocument] = []

        package init(_ release: ChartRelease) { self.release = release }
    }

    package var documents: [SourceDocument] = []
    package var charts: [Chart] = []
    /// The releases of the enforced commit whose chart and values have not changed.
    package var unchangedReleases: [ChartRelease] = []
    /// The files that are to be neither applied nor pruned.
    package var skippedFiles: [String] = []
    package var warnings: [String] = []
    /// Whether Flux's objects were taken out of the documents.
    package var isTranslated: Bool = false
    /// See the same properties of `RenderedCommit`.
    package var neverPrunes: Bool = false
    package var variableSources: [FluxInput] = []

    package init() {}
}
