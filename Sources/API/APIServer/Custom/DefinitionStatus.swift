internal import ResourceModel

/// What the server says in the status of a CustomResourceDefinition. Pure.
enum DefinitionStatus {
    /// A definition that is to be deleted gets this finalizer until its objects are gone. They are
    /// served as long: who holds one with a finalizer must be able to let go of it.
    static let cleanupFinalizer = "customresourcecleanup.apiextensions.k8s.io"

    /// The definition as it is to be stored: names and conditions accepted, versions recorded.
    static func accepted(_ definition: JSON, nowSeconds: Int64) -> JSON {
        var definition = definition
        let spec = definition["spec"]
        var names = spec["names"] ?? .emptyObject
        let kind = names["kind"].stringValue ?? ""
        if names["singular"] == nil { names["singular"] = .string(kind.lowercased()) }
        if names["listKind"] == nil { names["listKind"] = .string(kind + "List") }
        definition["spec", default: .emptyObject]["names"] = names
        if definition["spec"]["conversion"] == nil {
            definition["spec", default: .emptyObject]["conversion"] = ["strategy": "None"]
        }
        let storage = (spec["versions"].arrayValue ?? []).first { $0["storage"] == .bool(true) }
        var stored = definition["status"]["storedVersions"].arrayValue ?? []
        if let name = storage?["name"], !stored.contains(name) { stored.append(name) }
        let conditions = definition["status"]["conditions"].arrayValue ?? []
        var status: JSON = ["acceptedNames": names, "storedVersions": .array(stored)]
        let time = Timestamp.text(seconds: nowSeconds)
        status["conditions"] = .array(
            set(
                "Established", "InitialNamesAccepted", "the initial names have been accepted",
                in: set("NamesAccepted", "NoConflicts", "no conflicts found", in: conditions, time),
                time))
        definition["status"] = status
        return definition
    }

    /// A definition that is to be deleted, with the condition by which Kubernetes says that none of
    /// its objects is left.
    static func emptied(_ definition: JSON, nowSeconds: Int64) -> JSON {
        let conditions = definition["status"]["conditions"].arrayValue ?? []
        var definition = definition
        definition["status", default: .emptyObject]["conditions"] = .array(
            set(
                "Terminating", isTrue: false, "InstanceDeletionCompleted", "removed all instances",
                in: conditions, Timestamp.text(seconds: nowSeconds)))
        return definition
    }

    private static func set(
        _ type: String, isTrue: Bool = true, _ reason: String, _ message: String,
        in conditions: [JSON], _ time: String
    ) -> [JSON] {
        let status: JSON = isTrue ? "True" : "False"
        if conditions.contains(where: { $0["type"] == .string(type) && $0["status"] == status }) {
            return conditions
        }
        return conditions.filter { $0["type"] != .string(type) } + [
            [
                "type": .string(type), "status": status, "lastTransitionTime": .string(time),
                "reason": .string(reason), "message": .string(message),
            ]
        ]
    }
}
