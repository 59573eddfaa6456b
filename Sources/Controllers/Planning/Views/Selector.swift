internal import ResourceModel

extension ObjectView {
    /// The selector at `spec.selector`; nil if there is none or it is none.
    var selector: LabelSelector? {
        guard let object = json.value(at: "spec.selector"), !object.isNull else { return nil }
        if json["kind"] == "ReplicationController" {
            return try? LabelSelector(object: ["matchLabels": object])
        }
        // Admission refuses what is no selector; such an object selects nothing.
        return try? LabelSelector(object: object)
    }
}
