package import Diagnosis
package import Messages
internal import Objects
package import ResourceModel

/// A field that differs from the manifest, or a missing object, with the author of that state.
package struct Difference: Sendable {
    /// From the cluster's value to the manifest's; nil for a missing object.
    package let change: FieldChanges.Change?
    package var manager: String?
    package var user: String?
    package var time: String?

    package init(_ change: FieldChanges.Change?) { self.change = change }

    package var isByController: Bool { manager.map { !ManualFields.isPerson($0) } == true }

    /// As in `by alice with kubectl-edit at 2027-01-01T10:00:00Z`; empty if nothing is known.
    package var authorship: String {
        [("by ", user), ("with ", manager), ("at ", time)].compactMap { word, value in
            value.map { word + $0 }
        }.joined(separator: " ")
    }

    /// Takes the author from the object's history. Managed fields know neither users nor removals.
    /// - Parameter writes: the items of the history API, the newest first.
    package func attributed(to writes: [KeelsonV1.Change]) -> Difference {
        let write: KeelsonV1.Change? = writes.first { write in
            guard let change else { return write.type == "DELETED" }
            guard write.manager == nil || manager == nil || write.manager == manager else {
                return false
            }
            return write.type == "ADDED"
                ? manager != nil : write.fields.contains { FieldPath.overlap($0, change.path) }
        }
        guard let write else { return self }
        var result: Difference = self
        result.user = write.user
        result.manager = manager ?? write.manager
        result.time = WallTime(.string(write.time))?.text ?? time
        return result
    }

    package var json: JSON {
        var json: JSON = [:]
        json[stringOrNil: "path"] = change?.path
        json["live"] = change?.before
        json["declared"] = change?.after
        json[stringOrNil: "user"] = user
        json[stringOrNil: "manager"] = manager
        json[stringOrNil: "time"] = time
        return json
    }
}
