internal import Objects
internal import ResourceModel

/// A pod gets the zone and region of its node as labels, which the downward API can show it.
enum TopologyLabels {
    static func copy(from node: VersionedObject?, to pod: inout JSON) {
        let labels: JSON? = node.flatMap { StoredObject($0.bytes)?.value(at: "metadata.labels") }
        for name in ["topology.kubernetes.io/zone", "topology.kubernetes.io/region"] {
            // A label of its own may be one that its controller selects it by.
            guard let value = labels[name].stringValue, Pod(pod).metadata.labels[name] == nil else {
                continue
            }
            pod[as: Pod.self].metadata.labels[name] = value
        }
    }
}
