package import ResourceModel

/// The type of a property that reads as zero or empty when its field is absent.
package protocol ZeroDefaulted {}

extension String: ZeroDefaulted {}
extension Bool: ZeroDefaulted {}
extension Int: ZeroDefaulted {}
extension Seconds: ZeroDefaulted {}
extension Array: ZeroDefaulted {}
extension ResourceAmounts: ZeroDefaulted {}

extension JSONView {
    /// What an absent object reads as. Assigning it removes the field.
    package static var absent: Self { Self(.null) }

    package var isAbsent: Bool { json.isNull }

    /// Tells an absent field from its zero value: `pod[optional: \.spec.nodeName] = nil` removes
    /// the field. It is much slower than the property. The key path must name fields only.
    package subscript<Value: ZeroDefaulted>(optional field: WritableKeyPath<Self, Value>) -> Value?
    {
        get { json.value(at: Self.path(of: field))?.isNull == false ? self[keyPath: field] : nil }
        set {
            guard let newValue else { return json.setValue(nil, at: Self.path(of: field)) }
            self[keyPath: field] = newValue
        }
    }

    /// A field's value as it was written, to copy it unchanged or to quote it in an error.
    package subscript<Value: ZeroDefaulted>(raw field: WritableKeyPath<Self, Value>) -> JSON? {
        get { json.value(at: Self.path(of: field)) }
        set { json.setValue(newValue, at: Self.path(of: field)) }
    }

    /// Finds a property's field by writing it to an empty view.
    private static func path<Value>(of field: WritableKeyPath<Self, Value>) -> String {
        var probe: Self = .absent
        probe[keyPath: field] = absent[keyPath: field]
        var names: [String] = []
        var rest: JSON = probe.json
        while let member = rest.objectValue?.members.first {
            names.append(member.name)
            rest = member.value
        }
        return names.joined(separator: ".")
    }
}
