package import ResourceModel

/// The projected volume source `clusterTrustBundle`.
package enum TrustBundles {
    package static let kind = GroupVersionKind(
        group: "certificates.k8s.io", version: "v1", kind: "ClusterTrustBundle")

    package static func areUsed(by pod: JSON) -> Bool {
        PodReferences.projections(of: pod).contains { $0["clusterTrustBundle"] != nil }
    }

    /// The certificates of the selected bundles, each once and without the text between them.
    static func file(_ source: JSON, among bundles: [JSON]) throws(ConfigurationFailure) -> [UInt8]
    {
        let selector: LabelSelector? = source["labelSelector"].flatMap {
            try? LabelSelector(object: $0)
        }
        let selected: [JSON] = bundles.filter { bundle in
            if let name = source["name"] { return bundle["metadata"]["name"] == name }
            return bundle["spec"]["signerName"] == source["signerName"]
                && selector?.matches(bundle["metadata"]["labels"]) == true
        }
        guard !selected.isEmpty || source["optional"] == true else {
            throw ConfigurationFailure(
                "no ClusterTrustBundle matches \(GoText.quoted((source["name"] ?? source["signerName"]).stringValue ?? ""))"
            )
        }
        var certificates: Set<String> = []
        var block: String = ""
        for line in selected.flatMap({
            ($0["spec"]["trustBundle"].stringValue ?? "").split(whereSeparator: \.isNewline)
        }) {
            if line.hasPrefix("-----BEGIN ") { block = "" }
            block += line + "\n"
            if line.hasPrefix("-----END ") { certificates.insert(block) }
        }
        return Array(certificates.sorted().joined().utf8)
    }
}
