internal import Planning
internal import ResourceModel

/// An entry of `status.conditions`, as `kubectl wait --for=condition=...` reads it.
public struct Condition: Codable, Sendable, Equatable {
    public enum Status: String, Codable, Sendable, CaseIterable {
        case `true` = "True"
        case `false` = "False"
        case unknown = "Unknown"
    }

    public var type: String
    public var status: Status
    public var reason: String?
    public var message: String?
    public var observedGeneration: Int64?
    public var lastTransitionTime: String?
}

/// A status with conditions, which `Object.setCondition` maintains.
public protocol ConditionedStatus: ResourceStatus {
    var conditions: [Condition] { get set }
}

extension Object where Kind.Status: ConditionedStatus {
    /// Adds or updates a condition. Its transition time changes only with its status.
    /// - Parameter holds: nil for `Unknown`.
    public mutating func setCondition(
        _ type: String, _ holds: Bool?, reason: String, message: String = ""
    ) {
        var condition: Condition = Condition(
            type: type, status: holds.map { $0 ? .true : .false } ?? .unknown, reason: reason,
            message: message, observedGeneration: resource.generation,
            lastTransitionTime: Timestamp.text(seconds: now.seconds))
        guard let index = status.conditions.firstIndex(where: { $0.type == type }) else {
            return status.conditions.append(condition)
        }
        let old: Condition = status.conditions[index]
        if old.status == condition.status, let since = old.lastTransitionTime {
            condition.lastTransitionTime = since
        }
        status.conditions[index] = condition
    }
}
