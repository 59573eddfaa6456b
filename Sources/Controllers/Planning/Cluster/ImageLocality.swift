import ResourceModel

/// The score of kube-scheduler's plugin ImageLocality: a pod prefers nodes that have its images.
struct ImageLocality {
    /// Images below the first size give no score. The second, for each container, gives the full score.
    private static let bytesMin: Double = 23 * 1_048_576
    private static let bytesMax: Double = 1_000 * 1_048_576

    /// An image counts by the share of nodes that have it, so that the first node to pull it does not
    /// attract all of its pods.
    private let images: [(name: String, share: Double)]

    /// Nil if the score would be the same on all nodes.
    /// - Parameter holders: the number of nodes that have each image.
    init?(for pod: Pod, holders: [String: Int], nodeCount: Int) {
        guard !holders.isEmpty else { return nil }
        images = (pod.spec.initContainers + pod.spec.containers).map { container in
            let name: String = Self.normalized(container.image)
            return (name, Double(holders[name] ?? 0) / Double(nodeCount))
        }
        guard images.contains(where: { $0.share > 0 && $0.share < 1 }) else { return nil }
    }

    /// From 0 to 100.
    func score(on node: SchedulingNode) -> Int64 {
        let bytes: Double = images.reduce(0) {
            $0 + Double(node.imageSizes[$1.name] ?? 0) * $1.share
        }
        let range: Double = Self.bytesMax * Double(images.count) - Self.bytesMin
        return Int64(100 * min(1, max(0, (bytes - Self.bytesMin) / range)))
    }

    /// The sizes of a node's images, under each of their names.
    static func sizes(on node: Node) -> [String: Int] {
        var sizes: [String: Int] = [:]
        for image in node.status.images {
            for name in image.names { sizes[normalized(name)] = image.sizeBytes }
        }
        return sizes
    }

    /// Nodes report `docker.io/library/nginx:latest` for what a pod calls `nginx`.
    private static func normalized(_ image: String) -> String {
        var name: Substring = image[...]
        for prefix in ["docker.io/", "library/"] where name.hasPrefix(prefix) {
            name = name.dropFirst(prefix.count)
        }
        return String(name.hasSuffix(":latest") ? name.dropLast(":latest".count) : name)
    }
}
