package import ClusterPlanning
package import Diagnosis
package import Objects
internal import ResourceModel

extension ClusterV1alpha1.Silence {
    package var object: ObjectID { ObjectID(kind, namespace, name) }

    package func covers(_ subject: ObjectID) -> Bool {
        kind.isEmpty || object == subject || kind == "Namespace" && name == subject.namespace
    }
}

/// The silences that were set before their problems opened.
package struct PlannedSilences: Sendable {
    /// A drained node that has not come back after this time is reported.
    private static let drainSeconds: Int64 = 3_600

    private var declared: [ClusterV1alpha1.Silence] = []
    private var cordoned: Set<ObjectID> = []

    package init() {}

    package init(_ declared: [ClusterV1alpha1.Silence], nodes: [Node]) {
        self.declared = declared
        cordoned = Set(nodes.filter(\.spec.unschedulable).map { ObjectID($0) })
    }

    /// Until when no message is sent about a finding that opens now; nil if it is not silenced.
    func end(for finding: Finding, at now: WallTime) -> WallTime? {
        var ends: [WallTime] = declared.filter { $0.covers(finding.object) }.compactMap(\.until)
        if finding.hasReason(.nodeNotReady), cordoned.contains(finding.object),
            finding.affects.isEmpty
        {
            ends.append(WallTime(seconds: now.seconds + Self.drainSeconds))
        }
        return ends.filter { now < $0 }.max()
    }
}
