internal import Objects
package import ResourceModel

/// The projected volume source `clusterTrustBundle`.
package enum TrustBundles {
    package static let kind = GroupVersionKind(
        group: "certificates.k8s.io", version: "v1", kind: "ClusterTrustBundle")

    package static func areUsed(by pod: JSON) -> Bool {
        PodReferences.projections(of: pod).contains {
            CoreV1.VolumeProjection($0).clusterTrustBundle != nil
        }
    }

    /// The certificates of the selected bundles, each once and without the text between them.
    static func file(_ source: JSON, among bundles: [JSON]) throws(ConfigurationFailure) -> [UInt8]
    {
        let source = CoreV1.ClusterTrustBundleProjection(source)
        let selector: LabelSelector? = source.labelSelector.flatMap {
            try? LabelSelector(object: $0.json)
        }
        let selected: [CertificatesV1.ClusterTrustBundle] = bundles.map(
            CertificatesV1.ClusterTrustBundle.init
        ).filter { bundle in
            if let name = source.name { return bundle.name == name }
            return bundle.spec.signerName == source.signerName
                && selector?.matches(bundle.labels) == true
        }
        guard !selected.isEmpty || source.optional == true else {
            throw ConfigurationFailure(
                "no ClusterTrustBundle matches \(GoText.quoted(source.name ?? source.signerName ?? ""))"
            )
        }
        var certificates: Set<String> = []
        var block: String = ""
        for line in selected.flatMap({
            $0.spec.trustBundle.split(whereSeparator: \.isNewline)
        }) {
            if line.hasPrefix("-----BEGIN ") { block = "" }
            block += line + "\n"
            if line.hasPrefix("-----END ") { certificates.insert(block) }
        }
        return Array(certificates.sorted().joined().utf8)
    }
}
