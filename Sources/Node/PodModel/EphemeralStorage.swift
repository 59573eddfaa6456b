internal import Objects
package import ResourceModel

/// What a pod takes of its node's disk, and the kubelet's rules for when that evicts it.
package struct EphemeralStorage: Sendable {
    /// Of each emptyDir volume on disk, by name.
    package var volumeBytes: [String: Int64] = [:]
    /// The writable layer and the logs of each container, by name.
    package var containerBytes: [String: Int64] = [:]

    package init() {}

    package var totalBytes: Int64 {
        volumeBytes.values.reduce(0, +) + containerBytes.values.reduce(0, +)
    }

    /// Whether a pod has any limit that `excess` checks.
    package static func isLimited(_ pod: JSON) -> Bool {
        PodResources(of: pod).ephemeralBytesMax != nil
            || Pod(pod).spec.volumes.contains {
                VolumeContent.sizeLimit(of: $0.json) != nil
            }
    }

    /// The message of the eviction; nil while the pod is within its limits.
    package func excess(of pod: JSON) -> String? {
        for volume in Pod(pod).spec.volumes {
            let name: String = volume.name
            guard volumeBytes[name] ?? 0 > VolumeContent.sizeLimit(of: volume.json) ?? .max else {
                continue
            }
            let limit: String = GoText.quoted(volume.emptyDir?.sizeLimit?.description ?? "")
            return "Usage of EmptyDir volume \(GoText.quoted(name)) exceeds the limit \(limit)."
        }
        if let limit = PodResources(of: pod).ephemeralBytesMax, totalBytes > limit {
            return "Pod ephemeral local storage usage exceeds the total limit of containers "
                + "\(Self.text(bytes: limit))."
        }
        for container in PodContainers.all(of: pod).map(Container.init) {
            let name: String = container.name
            let limit: Int64 = container.resources.limits.units(of: "ephemeral-storage")
            guard limit > 0, containerBytes[name] ?? 0 > limit else { continue }
            return "Container \(name) exceeded its local ephemeral storage limit "
                + "\(GoText.quoted(Self.text(bytes: limit)))."
        }
        return nil
    }

    /// With the largest suffix that loses nothing.
    private static func text(bytes: Int64) -> String {
        let units: [(suffix: String, size: Int64)] = [
            ("Ti", 1 << 40), ("T", 1_000_000_000_000), ("Gi", 1 << 30), ("G", 1_000_000_000),
            ("Mi", 1 << 20), ("M", 1_000_000), ("Ki", 1 << 10), ("k", 1_000),
        ]
        return units.first { bytes % $0.size == 0 }.map { "\(bytes / $0.size)\($0.suffix)" }
            ?? "\(bytes)"
    }
}
