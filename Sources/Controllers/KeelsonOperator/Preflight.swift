internal import Logging
internal import Operators
internal import Planning
internal import ResourceModel

/// What an operator does before it competes for the lease. It waits for a server that is down, and
/// fails on what waiting cannot mend.
struct Preflight {
    let client: KubernetesClient
    let log: Logger

    /// Applies a CRD, unless another manager owns it or RBAC forbids it and the kind is served.
    func install(_ definition: JSON) async throws {
        let name: String = Resource(definition).name
        let spec: ApiextensionsV1.CustomResourceDefinitionSpec =
            ApiextensionsV1.CustomResourceDefinition(definition).spec
        let kind = GroupVersionKind(
            group: spec.group, version: spec.versions.first?.name ?? "", kind: spec.names.kind)
        do {
            try await retrying { try await client.apply(definition, force: false) }
        } catch let refusal as APIFailure {
            guard [403, 409].contains(refusal.code), try await serves(kind) else {
                throw OperatorError("cannot install the CRD \(name): \(refusal.message)")
            }
            return log.notice(
                "using the installed CRD",
                metadata: ["crd": "\(name)", "reason": "\(refusal.message)"])
        }
        for _ in 0..<600 {
            if try await serves(kind) { return }
            try await Task.sleep(for: .milliseconds(100))
        }
        throw OperatorError("the CRD \(name) is not served after 60 seconds: see its conditions")
    }

    /// Without this, an operator that may not use the lease would stand by for ever.
    func checkLease(_ lease: ObjectReference) async throws {
        let empty: JSON = [
            "apiVersion": "coordination.k8s.io/v1", "kind": "Lease",
            "metadata": ["name": .string(lease.name), "namespace": .string(lease.namespace)],
        ]
        do {
            try await retrying {
                if try await client.get(lease) == nil { try await client.create(empty) }
            }
        } catch let refusal as APIFailure {
            guard refusal.reason != .alreadyExists else { return }
            throw OperatorError("cannot use \(lease) for leader election: \(refusal.message)")
        }
    }

    private func serves(_ kind: GroupVersionKind) async throws -> Bool {
        do {
            try await retrying { _ = try await client.discovery.resource(for: kind) }
            return true
        } catch is APIFailure {
            return false
        }
    }

    private func retrying(_ request: () async throws -> Void) async throws {
        while true {
            do {
                return try await request()
            } catch let failure as APIFailure where failure.code >= 500 || failure.code == 429 {
                try Task.checkCancellation()
                log.warning("API server unavailable", metadata: ["error": "\(failure.message)"])
                try await Task.sleep(for: .seconds(2))
            }
        }
    }
}
