package import PodModel
package import ResourceModel

/// Brings volumes of pods to the node as read-only directories, before their containers start.
package protocol VolumeDriver: Sendable {
    /// As `csi.driver` of a pod's volume has it.
    var name: String { get }
    /// Finds what the node has from before.
    func open() async
    /// Works until the task is cancelled.
    func run() async
    /// Keeps what a pod uses, until `release`.
    func retain(for pod: JSON) async
    func release(_ uid: String) async
    /// How far the pod's volumes are; nil if it has none of this driver.
    /// - Parameter wake: called when it is worth asking again.
    func prepare(
        _ pod: JSON, _ inputs: any VolumeInputs, now: Duration, wake: @escaping @Sendable () -> Void
    ) async -> VolumeDriverStatus?
    /// Environment variables for a container.
    func variables(of container: JSON, in pod: JSON, _ volumes: VolumeDriverStatus) -> [String:
        String]
}

/// What a driver may read in a pod's namespace.
package protocol VolumeInputs: Sendable {
    func secret(_ name: String) async throws(APIFailure) -> [String: String]?
    /// Nil if the claim has no directory on this node.
    func directory(ofClaim name: String) async throws(APIFailure) -> String?
}
