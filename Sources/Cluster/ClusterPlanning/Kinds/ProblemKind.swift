internal import KeelsonObjectModel
internal import Kinds
internal import Objects
package import ResourceModel

package typealias Problem = ClusterV1alpha1.Problem

extension KindDefinition {
    /// Something that is or was broken (docs/reference/PROBLEMS.md). The status is no subresource, so
    /// that one write records a problem.
    package static let problem = KindDefinition(
        group: "keelson.dev", version: "v1alpha1", kind: "Problem", resource: "problems",
        isNamespaced: true, hasStatus: false, lazySchema: ProblemSchema.root,
        columns: [
            .text("Reason", at: "status.reason", "What is wrong."),
            .text("Severity", at: "status.severity", "Whether users are affected."),
            .shown("State", "Whether it lasts.") {
                Problem($0).status.endTime == nil ? "Open" : "Ended"
            },
            .shown("Silenced", "Until when no message is sent about it.") {
                let spec: ClusterV1alpha1.ProblemSpec = Problem($0).spec
                return spec.silenced ? "for good" : spec.silencedUntil?.json.stringValue ?? "no"
            },
            .age,
        ],
        strategy: Strategy())
}

private enum ProblemSchema {
    static let root: ObjectSchema = .resource(
        ClusterKinds.schemaPrefix + "Problem", "Something that is or was broken.",
        [
            Field(2, "spec", .object(spec), "What an administrator asks for."),
            Field(3, "status", .object(status), "What the controller has found."),
        ])

    private static let spec = ObjectSchema(
        ClusterKinds.schemaPrefix + "ProblemSpec", "A silence also holds when the problem returns.",
        [
            Field(1, "silenced", .boolean, "Sends no message about it, for good."),
            Field(
                2, "silencedUntil", .time(isMicro: false),
                "Sends no message about it before this time."),
            Field(3, "test", .boolean, "Asks for a test message."),
            Field(
                4, "dismissedAt", .time(isMicro: false),
                "Ends the outage of a host that is meant to be gone."),
        ])

    private static let status = ObjectSchema(
        ClusterKinds.schemaPrefix + "ProblemStatus",
        "The object and the reason identify a problem.",
        [
            Field(1, "object", .object(object), "What is broken or missing."),
            Field(2, "reason", .text, "A word for programs, such as OOMKilled."),
            Field(
                3, "severity", .oneOf("Outage", "AtRisk", "Note"),
                "The highest severity that it has had."),
            Field(4, "message", .text, "One line for people."),
            Field(5, "startTime", .time(isMicro: false), "When it was first seen."),
            Field(
                6, "endTime", .time(isMicro: false),
                "When it was last seen; absent while it is open."),
            Field(7, "recurrences", .int32, "How often it has returned shortly after its end."),
            Field(8, "affects", .list(.text), "The objects that need the broken one."),
            Field(9, "evidence", .list(.text), "Further observations."),
            Field(10, "log", .list(.text), "The last lines of a failing container."),
            Field(11, "changes", .list(.text), "The changes since the last good state."),
            Field(12, "undo", .text, "The command line that takes those changes back."),
            Field(13, "manifestSet", .text, "The ManifestSet that declares the object."),
            Field(
                14, "notification", .oneOf("Pending", "Opened", "Ended"),
                "What the receiver has been told."),
            Field(15, "hosts", .list(.text), "The hosts of the Ingresses that it affects."),
            Field(16, "cause", .text, "The finding that explains the outage of a host."),
            Field(17, "causeKey", .text, "The kind, namespace, name and reason of that finding."),
            Field(18, "updates", .int32, "How often a message has told of a new cause."),
            Field(
                19, "awaitsSuccess", .boolean,
                "Whether the host's requests have stopped before any succeeded."),
        ])

    private static let object = ObjectSchema(
        ClusterKinds.schemaPrefix + "ProblemObject", "An object, a server or the store.",
        [
            Field(1, "kind", .text, "Its kind."),
            Field(2, "namespace", .text, "Empty if it is cluster-scoped."),
            Field(3, "name", .text, "Its name."),
        ])
}
