package import APIClient
internal import ModelSources
internal import ModelStorage
package import NetworkAgent
internal import Objects
package import ResourceModel

/// Limits a request that the cluster sends for a namespace as it limits a download.
package struct OutboundGuard: Sendable {
    let client: ObjectClient
    /// A rehearsal reads from the registry, and writes neither there nor to a sink.
    let isRehearsal: Bool
    private let reachOf: @Sendable (JSON) async throws(APIFailure) -> EgressPolicy?

    /// - Parameter reach: where NetworkPolicies let a pod connect.
    package init(
        _ transport: any APITransport, isRehearsal: Bool,
        reach: @escaping @Sendable (JSON) async throws(APIFailure) -> EgressPolicy?
    ) {
        (client, reachOf) = (ObjectClient(transport, manager: "model-controller"), reach)
        self.isRehearsal = isRehearsal
    }

    /// What a pod with these labels may reach.
    func access(in namespace: String, labels: StringMap) async throws(ModelFailure) -> ModelAccess {
        let pod: JSON = Pod.with {
            $0.metadata.namespace = namespace
            $0.metadata.labels = labels.isAbsent ? [:] : labels
        }.json
        let (object, reach): (JSON, EgressPolicy?)
        do throws(APIFailure) {
            object = try await client.getCached(
                ObjectClient.Address(.coreNamespace, name: namespace))
            reach = try await reachOf(pod)
        } catch {
            throw .unavailable(error.message)
        }
        var access: ModelAccess = ModelAccess()
        try access.confine(to: object, reach)
        return access
    }
}
