package import ResourceModel

/// What a server tells a node to do with one of its volumes.
package struct VolumeTask: Sendable, Equatable {
    package enum Action: String, Sendable {
        case idle
        case backup
        case restore
        /// Stop the pods and take a last backup, so that another node can take over.
        case handOver
    }

    package var action: Action = .idle
    /// The ID of the request behind it; empty for what the schedule or an annotation asks.
    package var request: String = ""
    /// When the node asks again, in seconds.
    package var checkSeconds: Int64 = 30
    /// Whether a restore takes the directory of the deleted claim, if this node has kept it.
    package var prefersKept: Bool = false
    /// Whether a volume without any backup starts empty.
    package var mayStartEmpty: Bool = false

    package init() {}

    /// An action of a later version is not ours to perform.
    package init(_ json: JSON) {
        action = Action(rawValue: json["action"].stringValue ?? "") ?? .idle
        request = json["request"].stringValue ?? ""
        checkSeconds = min(3_600, max(1, json["checkSeconds"].integerValue ?? 30))
        prefersKept = json["prefersKept"] == true
        mayStartEmpty = json["mayStartEmpty"] == true
    }

    package var json: JSON {
        [
            "action": .string(action.rawValue), "request": .string(request),
            "checkSeconds": .integer(checkSeconds), "prefersKept": .bool(prefersKept),
            "mayStartEmpty": .bool(mayStartEmpty),
        ]
    }
}
