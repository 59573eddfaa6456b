package import ResourceModel

/// What the flags add to a machine's Node.
package struct NodeRegistration: Sendable {
    package static let controlPlaneLabel: String = "node-role.kubernetes.io/control-plane"

    /// Set at each start.
    package var labels: [String: String] = [:]
    /// Set when the Node is created, since a node may not change its taints.
    package var taints: [JSON] = []
    package var externalAddress: String?

    package init() {}
}
