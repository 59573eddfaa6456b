internal import Diagnosis
internal import Kinds
internal import ModelKinds
internal import ModelPlanning
internal import Objects
package import ResourceModel

/// How an object is, in a few words.
package enum ObjectState {
    /// The state of any object; empty for kinds that have none.
    package static func text(_ object: JSON) -> String {
        if object["metadata"]["deletionTimestamp"] != nil { return "going" }
        switch object["kind"].stringValue {
        case "Pod": return pod(object)
        case "Node":
            let ready = Readiness.hasCondition(object, "Ready", "True") ? "ready" : "not ready"
            return object["spec"]["unschedulable"] == true ? ready + ", cordoned" : ready
        case "ModelDeployment":
            if Readiness.hasCondition(object, "Ready", "True") { return "ready" }
            return ModelFindings.isStarting(object) ? "starting" : "not ready"
        case "PersistentVolumeClaim", "PersistentVolume":
            return object["status"]["phase"].stringValue?.lowercased() ?? ""
        default:
            guard let copies = copies(object) else { return "" }
            return "\(copies.ready)/\(copies.desired) ready"
        }
    }

    /// How many copies there are to be and are; nil for kinds without.
    package static func copies(_ object: JSON) -> (desired: Int64, ready: Int64)? {
        guard let counts = BuiltInKinds.traits(of: object).replicaCounts else { return nil }
        let desired: [Int64] = counts.desired.compactMap { object.value(at: $0).integerValue }
        return (desired.first ?? counts.fallback, object.value(at: counts.ready).integerValue ?? 0)
    }

    private static func pod(_ pod: JSON) -> String {
        let phase = pod["status"]["phase"].stringValue ?? "Unknown"
        guard phase == "Running" else { return phase.lowercased() }
        let isReady = Readiness.hasCondition(pod, "Ready", "True")
        return isReady ? "running, ready" : "running, not ready"
    }
}
