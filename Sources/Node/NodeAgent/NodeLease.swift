package import APIClient
internal import Planning
internal import Reconciliation
package import ResourceModel

/// A node's heartbeat. It is one request: the usage report goes with it, and the Node is read only
/// when the response says that it has changed. A server that takes the heartbeat as a plain patch
/// gets a request for each.
package struct NodeLease: Sendable {
    package static let periodMilliseconds: Int64 = 10_000
    /// As kubelet has it.
    private static let durationSeconds: Int64 = 40

    private let name: String
    private let client: ObjectClient
    private let clockwork: Clockwork
    /// As of the last heartbeat.
    private var node: JSON?

    package init(node name: String, client: ObjectClient, clockwork: Clockwork) {
        (self.name, self.client, self.clockwork) = (name, client, clockwork)
    }

    /// - Parameter register: brings the Node up to date and returns it. It reads it if given nil.
    package mutating func renew(
        usage: JSON?, register: (JSON?) async throws(APIFailure) -> JSON
    ) async throws(APIFailure) {
        let known: JSON? = node.take()
        let current: JSON = try await register(known)
        let version: JSON? = try await send(usage)
        if version.stringValue == Resource(current).resourceVersion {
            node = current
        } else if known != nil {
            node = try await register(nil)
        }
        guard version == nil, let usage else { return }
        // The next report replaces it.
        _ = try? await client.update(
            usage, at: ObjectClient.Address(.node, name: name, subresource: "usage"))
    }

    /// - Returns: the Node's resource version, if the server has taken it as a heartbeat.
    private func send(_ usage: JSON?) async throws(APIFailure) -> JSON? {
        let namespace: String = NodeLifecyclePlanner.leaseNamespace
        let now: JSON = .string(Timestamp.text(microseconds: clockwork.wall().seconds * 1_000_000))
        var patch: JSON = ["spec": ["renewTime": now]]
        patch["usage"] = usage
        let target: String =
            "/apis/coordination.k8s.io/v1/namespaces/\(namespace)/leases/\(ObjectClient.escaped(name))"
            + "?fieldManager=kubelet&fieldValidation=Ignore&heartbeat=true"
        do throws(APIFailure) {
            return try await client.call(
                APIRequest(
                    "PATCH", target, contentType: "application/merge-patch+json",
                    body: patch.encoded
                ))["nodeVersion"]
        } catch  where error.reason == .notFound {
            _ = try await client.create(
                [
                    "apiVersion": "coordination.k8s.io/v1", "kind": "Lease",
                    "metadata": ["name": .string(name), "namespace": .string(namespace)],
                    "spec": [
                        "holderIdentity": .string(name), "renewTime": now,
                        "leaseDurationSeconds": .integer(Self.durationSeconds),
                    ],
                ], at: ObjectClient.Address(.leaseResource, namespace: namespace))
            return nil
        }
    }
}
