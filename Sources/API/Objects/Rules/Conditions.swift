public import ResourceModel

/// The conditions of a status, by the rules of Kubernetes: the transition time changes only with
/// the status.
public struct Conditions: Sendable {
    public private(set) var list: [JSON]

    public init(_ object: some ObjectView) { self.init(of: object.json) }

    public init(of object: JSON?) {
        list = object["status"]["conditions"].arrayValue ?? []
    }

    public subscript(type: String) -> JSON? { list.first { $0["type"].stringValue == type } }

    public func isTrue(_ type: String) -> Bool { self[type]["status"] == "True" }

    /// Sets a condition. Nothing changes if status, reason and message are as they were, unless
    /// `refreshes` asks for a new update time.
    public mutating func set(
        _ type: String, _ status: String, _ reason: String, _ message: String, at now: WallTime,
        hasUpdateTime: Bool = false, refreshes: Bool = false
    ) {
        let old: JSON? = self[type]
        let isSame: Bool =
            old["status"].stringValue == status && old["reason"].stringValue == reason
            && old["message"].stringValue == message
        if isSame && !refreshes { return }
        var condition: JSON = ["type": .string(type), "status": .string(status)]
        if hasUpdateTime { condition["lastUpdateTime"] = now.json }
        // Kubernetes' controllers leave the time alone at which a node last spoke for itself.
        condition["lastHeartbeatTime"] = old["lastHeartbeatTime"]
        let since: JSON? = old["status"].stringValue == status ? old["lastTransitionTime"] : nil
        condition["lastTransitionTime"] = since ?? now.json
        condition["reason"] = .string(reason)
        condition["message"] = .string(message)
        put(condition, type)
    }

    public mutating func remove(_ type: String) {
        list.removeAll { $0["type"].stringValue == type }
    }

    private mutating func put(_ condition: JSON, _ type: String) {
        if let place = list.firstIndex(where: { $0["type"].stringValue == type }) {
            list[place] = condition
        } else {
            list.append(condition)
        }
    }

    public var json: JSON { .array(list) }
}
