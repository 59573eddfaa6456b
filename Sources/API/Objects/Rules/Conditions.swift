public import ResourceModel

/// The conditions of a status, by the rules of Kubernetes: the transition time changes only with
/// the status.
public struct Conditions: Sendable {
    public private(set) var list: [JSON]

    public init(_ object: some ObjectView) { self.init(of: object.json) }

    public init(of object: JSON?) {
        list = object["status"]["conditions"].arrayValue ?? []
    }

    package init(_ list: [JSON]) { self.list = list }

    public subscript(type: String) -> JSON? { list.first { $0["type"].stringValue == type } }

    /// The conditions of all kinds have the fields of this one.
    package func condition(_ type: String) -> MetaV1.Condition? {
        self[type].map(MetaV1.Condition.init)
    }

    package func views<View: JSONView>() -> [View] { list.map(View.init) }

    /// The status of an object, with these conditions in place of its own.
    package func status(of object: some ObjectView) -> JSON {
        var status: JSON = object.json["status"] ?? .emptyObject
        status["conditions"] = json
        return status
    }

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
        condition["lastTransitionTime"] = now.json
        condition["reason"] = .string(reason)
        condition["message"] = .string(message)
        put(condition)
    }

    public mutating func remove(_ type: String) {
        list.removeAll { $0["type"].stringValue == type }
    }

    /// Replaces the condition of the same type, or adds it. The given transition time counts only
    /// if the status changes.
    public mutating func put(_ given: JSON) {
        guard let place = list.firstIndex(where: { $0["type"] == given["type"] }) else {
            return list.append(given)
        }
        var condition: JSON = given
        if list[place]["status"] == given["status"], let since = list[place]["lastTransitionTime"],
            since != .null
        {
            condition["lastTransitionTime"] = since
        }
        list[place] = condition
    }

    public var json: JSON { .array(list) }
}
