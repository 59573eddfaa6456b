internal import ClusterAccess
internal import Printing
package import ResourceModel

/// `apply` without `--server-side`: what a file says is noted down in the object, so that next time
/// kubectl or keelson knows what it says no more.
package enum ClientSideApply {
    package static let manager = "kubectl-client-side-apply"
    package static let annotation = "kubectl.kubernetes.io/last-applied-configuration"
    /// Half of what the annotations of an object may have together.
    private static let noteBytesMax = 128 << 10

    /// Whether an object is applied in this way: not if the server alone knows what was applied
    /// before, and not if it is too large to be noted down.
    static func suits(_ object: ManifestObject, over before: JSON?) -> Bool {
        if before["metadata"]["annotations"][annotation] != nil { return true }
        let entries = before["metadata"]["managedFields"].arrayValue ?? []
        return !entries.contains(where: Application.isServerSide)
            && object.value.encoded.count <= noteBytesMax
    }

    /// What a file says, as it is compared and sent.
    /// - Parameter isNoted: whether it carries itself as the annotation.
    package static func configuration(_ value: JSON, over before: JSON?, isNoted: Bool) -> JSON {
        var value = value
        var annotations = value["metadata"]["annotations"] ?? .null
        // With no annotations at all the file would take away those of others.
        if annotations.isNull, isNoted || before["metadata"]["annotations"] != nil {
            annotations = .emptyObject
        }
        guard annotations.objectValue != nil else { return value }
        annotations[annotation] = nil
        value["metadata"]["annotations"] = annotations
        if isNoted { noteDown(&value) }
        return value
    }

    /// What was applied before; nil if that is not noted down.
    package static func last(in object: JSON, _ place: ObjectPlace) throws -> JSON? {
        guard let text = object["metadata"]["annotations"][annotation].stringValue, !text.isEmpty
        else { return nil }
        do {
            return try JSON(parsing: text)
        } catch {
            throw CommandFailure("\(place.printed): its annotation \(annotation): \(error)")
        }
    }

    /// Gives the fields that client-side apply owns to who applies now, as kubectl does: else what
    /// a file says no more would stay for ever. Does nothing if it owns none.
    package static func takeOver(
        _ object: JSON, _ place: ObjectPlace, _ session: Session
    ) throws {
        var entries = object["metadata"]["managedFields"].arrayValue ?? []
        guard let old = entries.firstIndex(where: { isClientSide($0) }) else { return }
        var taken = entries.remove(at: old)
        taken["manager"] = .string(Application.manager)
        taken["operation"] = "Apply"
        if let applied = entries.firstIndex(where: Application.isServerSide) {
            let fields = union(entries[applied]["fieldsV1"], taken["fieldsV1"])
            entries[applied]["fieldsV1"] = fields
        } else {
            entries.append(taken)
        }
        let patch: JSON = [
            [
                "op": "replace", "path": "/metadata/managedFields", "value": .array(entries),
            ],
            [
                "op": "replace", "path": "/metadata/resourceVersion",
                "value": object["metadata"]["resourceVersion"] ?? .null,
            ],
        ]
        _ = try session.patch(place, patch, type: .json, manager: Application.manager)
    }

    /// Writes down what a file says where client-side apply looks for it, if it was there before,
    /// so that one can go back to it.
    package static func keepUp(_ before: JSON, _ object: ManifestObject, _ session: Session) throws {
        guard before["metadata"]["annotations"][annotation] != nil else { return }
        let said = configuration(object.value, over: before, isNoted: false)
        let text = said.sorted.encodedText + "\n"
        var note: JSON = [
            "apiVersion": .string(object.place.kind.apiVersion),
            "kind": .string(object.place.kind.kind),
            "metadata": ["name": .string(object.place.name)],
        ]
        note["metadata"]["annotations"] = .object(
            JSONObject(uniqueMembers: [JSONObject.Member(annotation, .string(text))]))
        _ = try session.patch(
            object.place, note, type: .apply, manager: "kubectl-last-applied",
            query: [("force", "true")])
    }

    /// Writes down in a new object what it is asked to be.
    package static func noteDown(_ object: inout JSON) {
        let text = object.sorted.encodedText + "\n"
        var annotations = object["metadata"]["annotations"] ?? .emptyObject
        annotations[annotation] = .string(text)
        object["metadata"]["annotations"] = annotations
    }

    /// Whether an entry of `managedFields` is that of client-side apply.
    static func isClientSide(_ entry: JSON) -> Bool {
        entry["manager"].stringValue == manager && entry["operation"] == "Update"
            && entry["subresource"] == nil
    }

    /// Two sets of fields as one.
    private static func union(_ left: JSON?, _ right: JSON?) -> JSON {
        var all = left ?? .emptyObject
        for member in right.objectValue?.members ?? [] {
            all[member.name] = union(all[member.name], member.value)
        }
        return all
    }
}
