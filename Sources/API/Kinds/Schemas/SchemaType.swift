import ResourceModel

/// One of Kubernetes' types, with the walks that normalize, validate and warn about its values.
final class SchemaType: Sendable {
    let schema: ObjectSchema
    private let fields: [FieldRules]
    private let names: [String]
    private let fallbacks: [JSONObject.Member]
    /// Groups of fields of which at most one may be set, and whether one must be.
    private let unions: [(names: [String], isRequired: Bool)]
    private let setDefaults: TypeDefault?
    private let check: TypeCheck?
    private let hasInertFields: Bool

    init(_ name: String, _ schema: ObjectSchema, _ fields: [FieldRules], unions: [String]) {
        self.schema = schema
        self.fields = fields
        names = fields.map(\.name)
        fallbacks = fields.compactMap { field in
            field.fallback.map { JSONObject.Member(field.name, $0) }
        }
        self.unions = unions.map { ($0.keyAndValue.value.items, $0.hasPrefix("one=")) }
        setDefaults = typeDefaults[name]
        check = typeChecks[name]
        hasInertFields = fields.contains { $0.isInert || $0.element?.hasInertFields == true }
    }

    /// Types have few fields, so that a scan is faster than a hash.
    private func position(of name: String) -> Int? {
        names.firstIndex { $0.hasSameBytes(as: name) }
    }

    /// Makes a value what Kubernetes would store: without the zeros that Go leaves out, with the
    /// zeros that it writes, and with defaults.
    func normalize(_ value: inout JSON) {
        guard case .object(let given) = value else { return }
        for member in given.members {
            guard let index = position(of: member.name), fields[index].meansAbsence(member.value)
            else { continue }
            value[member.name] = nil
        }
        for fallback in fallbacks where value[fallback.name] == nil {
            value[fallback.name] = fallback.value
        }
        setDefaults?(&value)
        value.updateMembers { name, member in
            guard member.isContainer, let index = position(of: name),
                let element = fields[index].element
            else { return }
            switch fields[index].container {
            case .single: element.normalize(&member)
            case .list: member.updateItems { element.normalize(&$1) }
            case .map: member.updateMembers { element.normalize(&$1) }
            }
        }
    }

    /// Adds what is wrong with a normalized value. A status is taken as its author wrote it.
    /// - Parameter old: the stored value, where fields can be matched: not inside lists.
    func validate(_ value: JSON, old: JSON?, at path: String, _ findings: inout Findings) {
        guard findings.errors.count < Findings.errorsMax else { return }
        for index in fields.indices where !fields[index].isUnchecked {
            let member: JSON? = value[names[index]]
            guard member != nil || fields[index].isRequired || fields[index].isImmutable else {
                continue
            }
            // What an update leaves alone has no new errors.
            if let old, member == old[names[index]] { continue }
            let field: FieldRules = fields[index]
            if field.element != nil, field.name == "status" || field.name == "metadata" { continue }
            let place: String = findings.place(path.child(field.name))
            if field.isImmutable, let old {
                findings.immutable(place, member, was: old[field.name])
            }
            if field.isRequired, member == nil || member == "" || member == [] || member == .null {
                findings.required(place)
            } else if let member {
                field.validate(member, old: old[field.name], at: place, &findings)
            }
        }
        for (names, isRequired) in unions {
            findings.union(path, value, of: names, isRequired: isRequired)
        }
        check?(&findings, path, value)
    }

    /// The paths of the fields that are set and that Keelson does not act on.
    func inertFields(in value: JSON, at path: String) -> [String] {
        guard hasInertFields else { return [] }
        return (value.objectValue?.members ?? []).flatMap { member -> [String] in
            guard let index = position(of: member.name),
                fields[index].isInert || fields[index].element?.hasInertFields == true
            else { return [] }
            let field: FieldRules = fields[index]
            guard field.neutral != member.value else { return [] }
            if field.isInert { return [path.child(member.name)] }
            guard let element = field.element, element.hasInertFields else { return [] }
            let place: String = path.child(member.name)
            guard let items = member.value.arrayValue else {
                return element.inertFields(in: member.value, at: place)
            }
            return items.indices.flatMap {
                element.inertFields(in: items[$0], at: "\(place)[\($0)]")
            }
        }
    }
}

extension FieldRules {
    fileprivate func validate(_ value: JSON, old: JSON?, at path: String, _ found: inout Findings) {
        switch container {
        case .single:
            if let sizeMax, value.stringValue?.utf8.count ?? 0 > sizeMax {
                found.tooLong(path, bytesMax: sizeMax)
            }
            // An empty string that is not required is as good as absent, unless Go has a pointer.
            if value != "" || field.keepsZero { validateOne(value, old: old, at: path, &found) }
        case .list:
            let items: [JSON] = value.arrayValue ?? []
            if let sizeMax, items.count > sizeMax {
                found.tooMany(path, items.count, most: sizeMax)
            }
            for (index, item) in items.enumerated() {
                validateOne(item, old: nil, at: found.place("\(path)[\(index)]"), &found)
            }
            guard isUnique, items.count > 1 else { return }
            var seen: Set<[UInt8]> = []
            for (index, item) in items.enumerated() {
                let key: JSON = item["name"] ?? item
                guard !seen.insert(key.encoded).inserted else { continue }
                found.duplicate("\(path)[\(index)]" + (item["name"] == nil ? "" : ".name"), key)
            }
        case .map:
            let members: [JSONObject.Member] = value.objectValue?.members ?? []
            if let sizeMax, members.count > sizeMax {
                found.tooMany(path, members.count, most: sizeMax)
            }
            for member in members {
                // Kubernetes names the map, not the key, for a wrong label.
                let place: String = found.place(
                    format == .labelValue ? path : "\(path)[\(member.name)]")
                if let keyFormat { found.format(place, .string(member.name), keyFormat) }
                validateOne(member.value, old: nil, at: place, &found)
            }
        }
    }

    private func validateOne(_ value: JSON, old: JSON?, at path: String, _ found: inout Findings) {
        if let element { return element.validate(value, old: old, at: path, &found) }
        if !allowed.isEmpty, !allowed.containsExactly(value.stringValue ?? "") {
            found.unsupported(path, value, allowed)
        }
        if let format { found.format(path, value, format) }
        guard let minimum else { return }
        if let maximum { return found.range(path, value, minimum...maximum) }
        // A quantity is a string; so is a percentage, which is no quantity.
        if let amount = try? Quantity(value), amount < Quantity(minimum) {
            found.invalid(path, value, "must be greater than or equal to \(minimum)")
        }
    }
}

extension JSON {
    fileprivate var isContainer: Bool {
        switch self {
        case .object, .array: true
        default: false
        }
    }
}

extension String {
    /// The path of a field of the value at this path.
    func child(_ name: String) -> String { isEmpty ? name : "\(self).\(name)" }
}

extension Findings {
    static let errorsMax: Int = 100

    /// Paths cost more than most checks, so a first pass only finds out whether there are errors.
    static func collectLazily(_ check: (inout Findings) -> Void) -> [FieldError] {
        var trial: Findings = Findings()
        trial.namesPlaces = false
        check(&trial)
        return trial.errors.isEmpty ? [] : collect(check)
    }

    fileprivate func place(_ path: @autoclosure () -> String) -> String {
        namesPlaces ? path() : ""
    }

    mutating func union(_ path: String, _ value: JSON, of names: [String], isRequired: Bool) {
        let given: [String] = names.filter { value[$0] != nil }
        guard given.count > 1 || given.isEmpty && isRequired else { return }
        let list: String = names.map { "`\($0)`" }.joined(separator: ", ")
        if given.isEmpty { return required(path, "must specify one of: \(list)") }
        forbidden(path.child(given[1]), "may not specify more than one of: \(list)")
    }
}
