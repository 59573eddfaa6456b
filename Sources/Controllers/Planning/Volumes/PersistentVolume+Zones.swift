import ResourceModel

extension PersistentVolume {
    /// Each topology label with its deprecated form.
    private static let topologyLabels: [(stable: String, beta: String)] = [
        ("topology.kubernetes.io/zone", "failure-domain.beta.kubernetes.io/zone"),
        ("topology.kubernetes.io/region", "failure-domain.beta.kubernetes.io/region"),
    ]

    /// Whether the volume's zone and region labels admit a node. A label lists several values with
    /// `__` between them. A node without any topology label is taken to be in a single-zone cluster.
    func isInZone(of node: Resource) -> Bool {
        var isLabelled: Bool = false
        var isAdmitted: Bool = true
        for (stable, beta) in Self.topologyLabels {
            for key in [stable, beta] {
                let value: String? = (node.labels[key] ?? node.labels[stable]).stringValue
                isLabelled = isLabelled || value != nil
                guard let listed = labels[key].stringValue, !listed.isEmpty else { continue }
                if !listed.split(separator: "__").contains(Substring(value ?? "")) {
                    isAdmitted = false
                }
            }
        }
        return isAdmitted || !isLabelled
    }
}
