internal import Primitives
internal import ResourceModel

/// A request's label and field selectors, compiled for `SelectorValues`.
final class ObjectSelector: Sendable {
    private struct Condition {
        let key: Bytes
        let requirement: LabelSelector.Requirement
        private let values: [Bytes]
        /// In place of `values` where there are many.
        private let set: Set<Bytes>?

        init(key: Bytes, _ requirement: LabelSelector.Requirement) {
            self.key = key
            self.requirement = requirement
            values = requirement.values.map { Bytes($0.utf8) }
            set = values.count > 16 ? Set(values) : nil
        }

        /// Zero unless it asks for one value that is not empty.
        var requiredBits: UInt64 {
            guard values.count == 1, !values[0].isEmpty else { return 0 }
            switch requirement.relation {
            case .equals, .doubleEquals, .isIn: return SelectorValues.bits(key, values[0])
            default: return 0
            }
        }

        func holds(for object: SelectorValues, absent: Range<Int>? = nil) -> Bool {
            guard let range = object.range(of: key) ?? absent else {
                return requirement.matches(nil)
            }
            switch requirement.relation {
            case .equals, .doubleEquals, .isIn: return isListed(range, object)
            case .notEquals, .isNotIn: return !isListed(range, object)
            case .exists: return true
            case .doesNotExist: return false
            case .greaterThan, .lessThan:
                return requirement.matches(String(decoding: object.bytes[range], as: UTF8.self))
            }
        }

        private func isListed(_ range: Range<Int>, _ object: SelectorValues) -> Bool {
            if let set { return set.contains(Bytes(object.bytes[range])) }
            return values.contains { object.holds($0, at: range) }
        }
    }

    static let metadataFields: [String] = ["metadata.name", "metadata.namespace"]

    private let labels: [Condition]
    private let fields: [Condition]
    private let metadata: FieldSelector
    private let selectableFields: SelectorValues.Fields
    private let laterDefaults: LaterDefaults?
    private let isCustom: Bool

    /// - Throws: 400 for a field that the resource cannot be selected by.
    init(_ labels: LabelSelector, _ fields: FieldSelector, _ resource: ServedResource)
        throws(APIFailure)
    {
        let names: [String] = resource.kind.strategy.selectableFields(.emptyObject).map(\.name)
        if let unknown = fields.unknownField(among: Self.metadataFields + names) {
            throw .badRequest("field label not supported: \(unknown)")
        }
        self.labels = labels.requirements.map { Condition(key: Bytes($0.key.utf8), $0) }
        self.fields = fields.terms.compactMap { term in
            names.firstIndex(of: term.field).map { position in
                Condition(
                    key: SelectorValues.key(ofField: position),
                    .init(term.field, term.isEqual ? .equals : .notEquals, [term.value]))
            }
        }
        metadata = FieldSelector(
            fields.terms.filter { ObjectSelector.metadataFields.contains($0.field) })
        selectableFields = resource.kind.strategy.selectableFields
        laterDefaults = resource.laterDefaults
        isCustom = resource.isCustom
    }

    /// A field value that all selected objects have, such as the node of a node's pods.
    var requiredField: WatchIndex.Field? {
        guard !isCustom else { return nil }
        let found: Condition? = fields.first {
            $0.requirement.relation == .equals && $0.requirement.values != [""]
        }
        return found.map {
            WatchIndex.Field(key: $0.key, value: Bytes($0.requirement.values[0].utf8))
        }
    }

    var mask: SelectorValues.Mask {
        SelectorValues.Mask(
            labels: labels.reduce(0) { $0 | $1.requiredBits },
            fields: fields.reduce(0) { $0 | $1.requiredBits })
    }

    func matches(_ object: VersionedObject) -> Bool {
        guard object.isReadable else { return false }
        if !labels.isEmpty {
            let values: SelectorValues = object.selectorValues ?? SelectorValues(of: object.bytes)
            guard labels.allSatisfy({ $0.holds(for: values) }) else { return false }
        }
        if !fields.isEmpty, !matchesFields(object) { return false }
        guard !metadata.isEmpty else { return true }
        let stored: StoredObject? = StoredObject(object.bytes)
        return metadata.matches { (stored?.value(at: $0)).stringValue ?? "" }
    }

    private func matchesFields(_ object: VersionedObject) -> Bool {
        if let values = object.selectorValues, values.hasFields {
            return fields.allSatisfy { $0.holds(for: values, absent: 0..<0) }
        }
        guard let parsed = selectedPart(of: object.bytes) else { return false }
        let values: [(name: String, value: String)] = selectableFields(parsed)
        return fields.allSatisfy { field in
            field.requirement.matches(
                values.first { $0.name == field.requirement.key }?.value ?? "")
        }
    }

    /// The fields of a custom resource are plain paths: unless a default may fill one in, nothing
    /// else has to be parsed.
    private func selectedPart(of bytes: Bytes) -> JSON? {
        if isCustom, let stored = StoredObject(bytes) {
            var part: JSON = .emptyObject
            var isComplete: Bool = true
            for field in fields {
                if let value = stored.value(at: field.requirement.key), value != .null {
                    part.setValue(value, at: field.requirement.key)
                } else if laterDefaults != nil {
                    isComplete = false
                }
            }
            if isComplete { return part }
        }
        guard var object = try? JSON(parsing: bytes) else { return nil }
        laterDefaults?.set(in: &object)
        return object
    }
}
