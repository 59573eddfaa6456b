internal import Kinds
internal import ModelKinds
internal import Objects
internal import ResourceModel

/// How an object is, in a few words.
enum ObjectState {
    /// The state of any object; empty for kinds that have none.
    static func text(_ object: JSON) -> String {
        if object["metadata"]["deletionTimestamp"] != nil { return "going" }
        switch object["kind"].stringValue {
        case "Pod": return pod(object)
        case "Node":
            let ready = Readiness.hasCondition(object, "Ready", "True") ? "ready" : "not ready"
            return object["spec"]["unschedulable"] == true ? ready + ", cordoned" : ready
        case "ModelDeployment":
            return Readiness.hasCondition(object, "Ready", "True") ? "ready" : "not ready"
        case "PersistentVolumeClaim", "PersistentVolume":
            return object["status"]["phase"].stringValue?.lowercased() ?? ""
        default:
            guard let copies = copies(object) else { return "" }
            return "\(copies.ready)/\(copies.desired) ready"
        }
    }

    /// How many copies there are to be and are; nil for kinds without.
    static func copies(_ object: JSON) -> (desired: Int64, ready: Int64)? {
        guard let counts = BuiltInKinds.traits(of: object).replicaCounts else { return nil }
        let desired: [Int64] = counts.desired.compactMap { object.value(at: $0).integerValue }
        return (desired.first ?? counts.fallback, object.value(at: counts.ready).integerValue ?? 0)
    }

    /// What keeps a pod from being ready, beyond that it starts; nil if nothing does.
    static func trouble(_ pod: JSON) -> String? {
        let status = pod["status"]
        let containers = ["initContainerStatuses", "containerStatuses"]
            .flatMap { status[$0].arrayValue ?? [] }
        if status["phase"] == "Failed" {
            let reason = status["reason"].stringValue ?? "Failed"
            return [reason, status["message"].stringValue, containers.compactMap(badEnd).first]
                .compactMap { $0 }.joined(separator: ": ")
        }
        for container in containers {
            let waiting = container["state"]["waiting"]
            // A volume that has lost its directory does not come back by waiting.
            let lacksVolume: Bool =
                waiting["message"].stringValue?.hasPrefix("persistentvolumeclaim ") == true
            guard let reason = waiting["reason"].stringValue, lacksVolume || !usual.contains(reason)
            else { continue }
            let last = container["lastState"]["terminated"]
            let ended = last["exitCode"].integerValue.map { ", last exit code \($0)" } ?? ""
            return [reason, waiting["message"].stringValue].compactMap { $0 }
                .joined(separator: ": ") + ended
        }
        let scheduled: JSON? = Conditions(of: pod)["PodScheduled"]
        return scheduled["status"] == "False"
            ? scheduled["message"].stringValue ?? "unschedulable" : nil
    }

    /// Names a container that has started and is not ready; nil if there is none.
    /// - Returns: also from when on, in seconds since 1970, its probe could have succeeded.
    static func unready(_ pod: JSON) -> (text: String, sinceSeconds: Int64)? {
        guard Pod(pod).isActive else { return nil }
        let container = pod["status"]["containerStatuses"].arrayValue?.first {
            $0["state"]["running"] != nil && $0["started"] != false && $0["ready"] != true
        }
        guard let name = container["name"].stringValue else { return nil }
        func seconds(_ time: JSON?) -> Int64 { time.stringValue.flatMap(Timestamp.seconds) ?? 0 }
        let spec = pod["spec"]["containers"].arrayValue?.first { $0["name"].stringValue == name }
        let delay = spec["readinessProbe"]["initialDelaySeconds"].integerValue ?? 0
        let ready = Conditions(of: pod)["Ready"]
        let started = seconds(container["state"]["running"]["startedAt"])
        let why =
            spec["readinessProbe"] == nil ? "is not ready" : "has not passed its readiness probe"
        return (
            "container \(name) runs, but \(why)",
            max(started + delay, seconds(ready["lastTransitionTime"]))
        )
    }

    /// How a container has ended; nil if it has not, or well.
    private static func badEnd(_ container: JSON) -> String? {
        let end = container["state"]["terminated"]
        guard let code = end["exitCode"].integerValue, code != 0 else { return nil }
        let reason = end["reason"].stringValue.flatMap { $0 == "Error" ? nil : " (\($0))" } ?? ""
        return "container \(container["name"].stringValue ?? "") ended with exit code \(code)"
            + reason
    }

    /// Reasons to wait that pass.
    private static let usual: Set = ["ContainerCreating", "PodInitializing"]

    private static func pod(_ pod: JSON) -> String {
        if let trouble = trouble(pod) { return String(trouble.prefix { $0 != ":" }) }
        let phase = pod["status"]["phase"].stringValue ?? "Unknown"
        guard phase == "Running" else { return phase.lowercased() }
        let isReady = Readiness.hasCondition(pod, "Ready", "True")
        return isReady ? "running, ready" : "running, not ready"
    }
}
