package import ResourceModel

/// A controller's pod fills a numbered place of its owner, and the API server lets only one pod at
/// a time have it. So a controller that plans from a stale cache creates no duplicate, though each
/// pod has a new name (docs/internals/decisions/0008).
package enum PodSlot {
    package static let annotation: String = "keelson.dev/slot"

    /// Tells a pod's slot from all others of its namespace; nil if it has none.
    package static func identity(of metadata: JSON?) -> String? {
        guard let slot = metadata["annotations"][annotation].stringValue,
            let owner = Resource(["metadata": metadata ?? .null]).controller
        else { return nil }
        return "\(owner.uid)/\(slot)"
    }
}
