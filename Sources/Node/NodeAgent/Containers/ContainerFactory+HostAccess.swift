internal import APIClient
internal import Planning
internal import PodModel
internal import ResourceModel

extension ContainerFactory {
    /// Admission cannot know that a node will run an image's container as a host process, so the
    /// node checks Pod Security before it first starts one.
    /// - Throws: `ConfigurationFailure` if the pod's namespace forbids host processes.
    func checkHostProcessIsAllowed() async throws {
        let name: String = Resource(pod).namespace
        let namespace: JSON = try await client.getCached(
            ObjectClient.Address(.coreNamespace, name: name))
        guard let level = HostAccess.forbiddingLevel(of: namespace) else { return }
        let cause: String =
            hasEngine
            ? "\"image: host\" is a process of the node. Name an image"
            : "this node uses the process runtime, where every container is a process of the node. "
                + "Start the cluster with --runtime containerd"
        throw ConfigurationFailure(
            "namespace \(GoText.quoted(name)) enforces PodSecurity \(GoText.quoted(level)), but "
                + "\(cause), or remove the label pod-security.kubernetes.io/enforce")
    }
}
