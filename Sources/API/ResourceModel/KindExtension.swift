/// Kinds that a subject above the API adds to the server, with their part in its guards.
package struct KindExtension: Sendable {
    package typealias Violation = (control: String, detail: String)

    package var kinds: [KindDefinition] = []
    /// What the spec of a pod, or of an object of these kinds, asks of a node that Pod Security
    /// forbids from `baseline` on.
    package var hostAccess: @Sendable (_ spec: JSON?) -> [Violation] = { _ in [] }
    /// Whether a controller of these kinds wrote the pod. It gets the settings that its namespace's
    /// Pod Security level requires.
    package var isGeneratedPod: @Sendable (_ pod: JSON) -> Bool = { _ in false }
    /// Why a write of such an object takes the permission to create pods; nil if it does not.
    package var needsPodPermission: @Sendable (_ object: JSON, _ old: JSON?) -> String? = { _, _ in
        nil
    }
    /// Whether a node's gateway writes this Lease about that Service. Nodes write no other Lease but
    /// their heartbeat.
    package var isGatewayReport:
        @Sendable (_ lease: JSON, _ service: JSON, _ node: String) -> Bool = {
            _, _, _ in false
        }

    package init() {}

    package func has(_ kind: KindDefinition) -> Bool {
        kinds.contains { $0.kind == kind.kind && $0.group == kind.group }
    }
}
