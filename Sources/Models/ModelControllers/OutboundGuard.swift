package import APIClient
internal import ModelSources
internal import ModelStorage
package import NetworkAgent
internal import ResourceModel

/// Limits a request that the cluster sends for a namespace as it limits a download.
package struct OutboundGuard: Sendable {
    let client: ObjectClient
    private let network: ServiceAgent?

    /// - Parameter network: nil on a server that is no node.
    package init(_ transport: any APITransport, network: ServiceAgent?) {
        (client, self.network) = (ObjectClient(transport, manager: "model-controller"), network)
    }

    /// What a pod with these labels may reach.
    func access(in namespace: String, labels: JSON?) async throws(ModelFailure) -> ModelAccess {
        let pod: JSON = [
            "metadata": ["namespace": .string(namespace), "labels": labels ?? .emptyObject]
        ]
        let (object, reach): (JSON, PodReach?)
        do throws(APIFailure) {
            object = try await client.get(ObjectClient.Address(.coreNamespace, name: namespace))
            reach = try await network?.reach(of: pod)
            let policies: GroupVersionKind = GroupVersionKind(
                group: "networking.k8s.io", version: "v1", kind: "NetworkPolicy")
            if network == nil {
                let all: [JSON] = try await client.list(policies).objects
                let isSecured: Bool = HostAccess.forbiddingLevel(of: object) != nil
                guard
                    !all.contains(where: {
                        isSecured || $0["metadata"]["namespace"] == .string(namespace)
                    })
                else {
                    throw .serviceUnavailable(
                        "a server without the node role cannot apply NetworkPolicies")
                }
            }
        } catch {
            throw .unavailable(error.message)
        }
        var access: ModelAccess = ModelAccess()
        try access.confine(to: object, reach)
        return access
    }
}
