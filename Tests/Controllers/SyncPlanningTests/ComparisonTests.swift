import Kinds
import Manifests
import Messages
import Objects
import Patching
import ResourceModel
import SyncPlanning
import Testing

func yaml(_ text: String) throws -> JSON { try Manifest.documents(in: Array(text.utf8))[0].value }

struct ComparisonTests {
    private static let container = "spec.template.spec.containers"

    private static func pod(_ containers: String) -> String {
        "spec: {template: {spec: {containers: [\(containers)]}}}"
    }

    /// The drift of a Deployment after a patch, with the API server's own bookkeeping of managers.
    private func drift(
        after patch: String, by manager: String, ignoring fields: [String] = [],
        isAutoscaled: Bool = false
    ) throws -> [Difference] {
        let declared = try yaml(
            """
            {apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {replicas: 2, template: {spec: {containers:
              [{name: web, image: "web:1", args: [a], ports: [{containerPort: 80}], resources: {limits: {cpu: 0.5}}}]}}}}
            """)
        let schema = KindDefinition.deployment.schema
        let ownership = Ownership(ObjectShape(schema, table: BuiltInKinds.schemaTable))
        func apply(_ manifest: JSON, to live: JSON?) throws -> JSON {
            let owner = FieldOwner(Inventory.manager, .apply, apiVersion: "apps/v1")
            return LocalAdmission.withDefaults(
                try ownership.applied(
                    manifest, to: live, by: owner, isForced: true, time: "2026-01-01T00:00:00Z"))
        }
        let created = try apply(declared, to: nil)
        let patched = try StrategicMergePatch(schema, table: BuiltInKinds.schemaTable).applied(
            yaml(patch), to: created)
        let live = ownership.updated(
            LocalAdmission.withDefaults(patched), from: created,
            by: FieldOwner(manager, .update, apiVersion: "apps/v1"), time: "2026-01-02T00:00:00Z")
        let autoscaler = try yaml("spec: {scaleTargetRef: {kind: Deployment, name: web}}")
        let ignored = IgnoredFields(
            for: live, rules: [.with { $0.fields = fields }],
            autoscalers: isAutoscaled ? [autoscaler] : [])
        let comparison = ObjectComparison(declared, live: live, ignoring: ignored)
        let found = comparison.differences(
            to: LocalAdmission.withDefaults(
                comparison.withoutAdditions(try apply(comparison.declared, to: live))))
        #expect(comparison.isEqualLocally == found.isEmpty)
        return found
    }

    @Test(arguments: [
        ("spec: {paused: true}", "spec.paused"),
        ("spec: {revisionHistoryLimit: 1}", "spec.revisionHistoryLimit"),
        ("metadata: {labels: {a: b}}", "metadata.labels"),
        (pod("{name: side, image: x}"), container + "[side]"),
        (pod("{name: web, env: [{name: A}]}"), container + "[web].env"),
        (pod("{name: web, ports: [{containerPort: 81}]}"), container + "[web].ports"),
        (
            pod("{name: web, resources: {limits: {memory: 1Gi}}}"),
            container + "[web].resources.limits.memory"
        ),
    ])
    func `an addition is drift if a person made it, and it is not ignored`(
        patch: String, path: String
    ) throws {
        let found = try drift(after: patch, by: "kubectl-edit")
        #expect(found.map(\.change?.path) == [path])
        #expect(found.first?.authorship == "with kubectl-edit at 2026-01-02T00:00:00Z")
        #expect(try drift(after: patch, by: "injector").isEmpty)
        #expect(
            try drift(
                after: patch, by: "kubectl-edit", ignoring: [path.replacing("[web]", with: "[*]")]
            ).isEmpty)
    }

    @Test(arguments: [
        (pod("{name: web, image: other}"), "image"), (pod("{name: web, args: null}"), "args"),
    ])
    func `a change to a declared field is drift whoever made it`(patch: String, field: String)
        throws
    {
        let path = "\(Self.container)[web].\(field)"
        #expect(try drift(after: patch, by: "operator").map(\.change?.path) == [path])
        #expect(try drift(after: patch, by: "operator", ignoring: [path]).isEmpty)
    }

    @Test(arguments: [(5, true, 0), (5, false, 1), (0, true, 1)])
    func `replicas are no drift while an autoscaler is at work`(
        replicas: Int, isAutoscaled: Bool, count: Int
    ) throws {
        #expect(
            try drift(
                after: "spec: {replicas: \(replicas)}", by: "kubectl", isAutoscaled: isAutoscaled
            ).count == count)
    }

    @Test func `a restart is no drift`() throws {
        #expect(
            try drift(
                after:
                    "spec: {template: {metadata: {annotations: {kubectl.kubernetes.io/restartedAt: now}}}}",
                by: "kubectl-rollout"
            ).isEmpty)
    }

    @Test func `history names who removed a field`() throws {
        let difference = try #require(
            drift(after: Self.pod("{name: web, args: null}"), by: "kubectl-edit").first)
        let writes = try [
            "{user: bob, fields: [spec.replicas]}", "{user: alice, fields: [\(Self.container)]}",
        ].map { KeelsonV1.Change(try yaml($0)) }
        #expect(difference.attributed(to: writes).user == "alice")
    }
}
