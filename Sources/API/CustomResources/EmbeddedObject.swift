internal import Admission
internal import ResourceModel

/// What `x-kubernetes-embedded-resource` demands of an object's type and metadata.
enum EmbeddedObject {
    static func errors(of object: JSON, at path: String) -> [FieldError] {
        (type(of: object) + metadata(object["metadata"])).map { error in
            var placed: FieldError = error
            placed.path = path.isEmpty ? error.path : "\(path).\(error.path)"
            return placed
        }
    }

    private static func type(of object: JSON) -> [FieldError] {
        ["apiVersion", "kind"].compactMap { field in
            guard let value = object[field] else { return nil }
            guard let text = value.stringValue else {
                return .invalid(field, value, "must be a string")
            }
            if text.isEmpty { return .invalid(field, value, "must not be empty") }
            if field == "apiVersion" {
                return text.count(where: { $0 == "/" }) > 1
                    ? .invalid(field, value, "unexpected GroupVersion string: \(text)") : nil
            }
            return NameRule.dns1035Label.problems(text.lowercased()).first.map {
                .invalid(field, value, "may have mixed case, but should otherwise match: \($0)")
            }
        }
    }

    private static func metadata(_ given: JSON?) -> [FieldError] {
        guard var metadata = given, !metadata.isNull else { return [] }
        let texts: [JSON?] =
            ["name", "generateName", "namespace"].map { metadata[$0] }
            + ["labels", "annotations"].flatMap { field -> [JSON?] in
                guard let map = metadata[field] else { return [] }
                return map.objectValue?.members.map(\.value) ?? [false]
            }
        guard metadata.objectValue != nil, texts.allSatisfy({ $0 == nil || $0.stringValue != nil })
        else {
            return [.invalid("metadata", metadata, "must be an ObjectMeta")]
        }
        // A template has no name yet.
        if metadata["name"].stringValue?.isEmpty ?? true { metadata["name"] = "template" }
        return MetadataRules(
            name: .pathSegment, isNamespaced: metadata["namespace"].stringValue?.isEmpty == false,
            namesFinalizers: false
        ).validate(metadata)
    }
}
