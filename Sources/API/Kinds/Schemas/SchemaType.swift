import ResourceModel

/// One of Kubernetes' types, with the walks that normalize, validate and warn about its values.
final class SchemaType: Sendable {
    let schema: ObjectSchema
    private let fields: [CompiledField]
    private let names: [String]
    /// Sets of fields, a bit for each index: those with a name of each length, those that are
    /// validated at all, and those that are validated even when absent.
    private let byLength: [UInt64]
    private let checked: UInt64
    private let mandatory: UInt64
    private let fallbacks: [JSONObject.Member]
    /// Groups of fields of which at most one may be set, and whether one must be.
    private let unions: [(names: [String], isRequired: Bool)]
    private let setDefaults: TypeDefault?
    private let check: TypeCheck?
    private let hasInertFields: Bool

    /// A reference, so that a walk does not copy the rules and retain all that they hold.
    fileprivate final class CompiledField: Sendable {
        let rules: FieldRules
        init(_ rules: FieldRules) { self.rules = rules }
    }

    init(_ name: String, _ schema: ObjectSchema, _ fields: [FieldRules], unions: [String]) {
        self.schema = schema
        precondition(fields.count <= 64, "too many fields in \(name)")
        self.fields = fields.map(CompiledField.init)
        func mask(_ isIn: (FieldRules) -> Bool) -> UInt64 {
            fields.indices.reduce(0) { isIn(fields[$1]) ? $0 | 1 << $1 : $0 }
        }
        var byLength: [UInt64] = Array(
            repeating: 0, count: 1 + (fields.map(\.name.utf8.count).max() ?? 0))
        for index in fields.indices { byLength[fields[index].name.utf8.count] |= 1 << index }
        self.byLength = byLength
        checked = mask {
            !$0.isUnchecked && ($0.element == nil || $0.name != "status" && $0.name != "metadata")
        }
        mandatory = mask { $0.isRequired || $0.isImmutable }
        names = fields.map(\.name)
        fallbacks = fields.compactMap { field in
            field.fallback.map { JSONObject.Member(field.name, $0) }
        }
        self.unions = unions.map { ($0.keyAndValue.value.items, $0.hasPrefix("one=")) }
        setDefaults = typeDefaults[name]
        check = typeChecks[name]
        hasInertFields = fields.contains { $0.isInert || $0.element?.hasInertFields == true }
    }

    private func position(of name: String) -> Int? {
        let length: Int = name.utf8.count
        var rest: UInt64 = length < byLength.count ? byLength[length] : 0
        while let index = rest.popLowestBit() {
            if names[index].hasSameBytes(as: name) { return index }
        }
        return nil
    }

    /// Makes a value what Kubernetes would store: without the zeros that Go leaves out, with the
    /// zeros that it writes, and with defaults.
    func normalize(_ value: inout JSON) {
        guard case .object(let given) = value else { return }
        for member in given.members {
            guard member.value.stringValue?.isEmpty != false, let index = position(of: member.name),
                fields[index].rules.meansAbsence(member.value)
            else { continue }
            value[member.name] = nil
        }
        for fallback in fallbacks where value[fallback.name] == nil {
            value[fallback.name] = fallback.value
        }
        setDefaults?(&value)
        value.updateMembers { name, member in
            guard member.isContainer, let index = position(of: name),
                let element = fields[index].rules.element
            else { return }
            switch fields[index].rules.container {
            case .single: element.normalize(&member)
            case .list: member.updateItems { element.normalize(&$1) }
            case .map: member.updateMembers { element.normalize(&$1) }
            }
        }
    }

    /// Adds what is wrong with a normalized value. A status is left to `StatusChecks`.
    /// - Parameter old: the stored value, where fields can be matched: not inside lists.
    func validate(_ value: JSON, old: JSON?, at path: String, _ findings: inout Findings) {
        guard findings.errors.count < Findings.errorsMax else { return }
        var rest: UInt64 = mandatory
        for member in value.objectValue?.members ?? [] {
            if let index = position(of: member.name) { rest |= 1 << index }
        }
        rest &= checked
        while let index = rest.popLowestBit() {
            let (member, was): (JSON?, JSON?) = (value[names[index]], old[names[index]])
            // What an update leaves alone has no new errors.
            if case .some = old, member == was { continue }
            let field: CompiledField = fields[index]
            let place: String = findings.place(path.child(names[index]))
            if field.rules.isImmutable, old != nil { findings.immutable(place, member, was: was) }
            if field.rules.isRequired,
                member?.isBlank != false
            {
                findings.required(place)
            } else if let member {
                field.validate(member, old: was, at: place, &findings)
            }
        }
        for (names, isRequired) in unions {
            findings.union(path, value, of: names, isRequired: isRequired)
        }
        check?(&findings, path, value)
    }

    /// The names of the fields, at any depth, that a release does not have yet.
    func fields(in value: JSON, newerThan minor: Int) -> Set<String> {
        var copy: JSON = value
        return dropFields(in: &copy, newerThan: minor, except: [])
    }

    /// - Returns: the names of those that were dropped.
    @discardableResult
    func dropFields(in value: inout JSON, newerThan minor: Int, except kept: Set<String>) -> Set<
        String
    > {
        var dropped: Set<String> = []
        for member in value.objectValue?.members ?? [] where member.name != "metadata" {
            guard let index = position(of: member.name) else { continue }
            var inner: JSON = member.value
            if let element = fields[index].rules.element {
                var below: Set<String> = element.dropFields(
                    in: &inner, newerThan: minor, except: kept)
                inner.updateItems {
                    below.formUnion(element.dropFields(in: &$1, newerThan: minor, except: kept))
                }
                if !below.isEmpty { value[member.name] = inner }
                dropped.formUnion(below)
            }
            guard fields[index].rules.firstRelease > minor, !kept.contains(member.name) else {
                continue
            }
            value[member.name] = nil
            dropped.insert(member.name)
        }
        return dropped
    }

    /// The paths of the fields that are set and that Keelson does not act on.
    func inertFields(in value: JSON) -> [String] {
        guard hasInertFields, case .object(let object) = value else { return [] }
        var paths: [String] = []
        for member in object.members {
            guard let index = position(of: member.name) else { continue }
            let field: CompiledField = fields[index]
            if field.rules.isInert {
                if field.rules.neutral != member.value { paths.append(member.name) }
            } else if let element = field.rules.element, element.hasInertFields {
                for path in element.inertFields(in: member.value) {
                    paths.append("\(member.name).\(path)")
                }
                for (place, item) in (member.value.arrayValue ?? []).enumerated() {
                    for path in element.inertFields(in: item) {
                        paths.append("\(member.name)[\(place)].\(path)")
                    }
                }
            }
        }
        return paths
    }
}

extension UInt64 {
    /// Clears the lowest bit that is set, and returns its index.
    fileprivate mutating func popLowestBit() -> Int? {
        guard self != 0 else { return nil }
        defer { self &= self &- 1 }
        return trailingZeroBitCount
    }
}

extension SchemaType.CompiledField {
    fileprivate func validate(_ value: JSON, old: JSON?, at path: String, _ found: inout Findings) {
        switch rules.container {
        case .single:
            if let sizeMax = rules.sizeMax, value.stringValue?.utf8.count ?? 0 > sizeMax {
                found.tooLong(path, bytesMax: sizeMax)
            }
            // An empty string that is not required is as good as absent, unless Go has a pointer.
            if value.stringValue?.isEmpty != true || rules.field.keepsZero {
                validateOne(value, old: old, at: path, &found)
            }
        case .list:
            let items: [JSON] = value.arrayValue ?? []
            if let sizeMax = rules.sizeMax, items.count > sizeMax {
                found.tooMany(path, items.count, most: sizeMax)
            }
            for (index, item) in items.enumerated() {
                validateOne(item, old: nil, at: found.place("\(path)[\(index)]"), &found)
            }
            guard rules.isUnique, items.count > 1 else { return }
            var seen: Set<[UInt8]> = []
            for (index, item) in items.enumerated() {
                let key: JSON = item["name"] ?? item
                guard !seen.insert(key.encoded).inserted else { continue }
                found.duplicate("\(path)[\(index)]" + (item["name"] == nil ? "" : ".name"), key)
            }
        case .map:
            let members: [JSONObject.Member] = value.objectValue?.members ?? []
            if let sizeMax = rules.sizeMax, members.count > sizeMax {
                found.tooMany(path, members.count, most: sizeMax)
            }
            for member in members {
                // Kubernetes names the map, not the key, for a wrong label.
                let place: String = found.place(
                    rules.format == .labelValue ? path : "\(path)[\(member.name)]")
                if let keyFormat = rules.keyFormat {
                    found.format(place, .string(member.name), keyFormat)
                }
                validateOne(member.value, old: nil, at: place, &found)
            }
        }
    }

    private func validateOne(_ value: JSON, old: JSON?, at path: String, _ found: inout Findings) {
        if let element = rules.element {
            return element.validate(value, old: old, at: path, &found)
        }
        if !rules.allowed.isEmpty, !rules.allowed.containsExactly(value.stringValue ?? "") {
            found.unsupported(path, value, rules.allowed)
        }
        if let format = rules.format { found.format(path, value, format) }
        guard let minimum = rules.minimum else { return }
        if let maximum = rules.maximum { return found.range(path, value, minimum...maximum) }
        // A quantity is a string; so is a percentage, which is no quantity.
        if let amount = try? Quantity(value), amount < Quantity(minimum) {
            found.invalid(path, value, "must be greater than or equal to \(minimum)")
        }
    }
}

extension JSON {
    fileprivate var isBlank: Bool {
        switch self {
        case .null: true
        case .string(let text): text.isEmpty
        case .array(let items): items.isEmpty
        default: false
        }
    }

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
        let count: Int = value.objectValue?.members.count { names.containsExactly($0.name) } ?? 0
        guard count > 1 || count == 0 && isRequired else { return }
        let given: [String] = names.filter { value[$0] != nil }
        let list: String = names.map { "`\($0)`" }.joined(separator: ", ")
        if given.isEmpty { return required(path, "must specify one of: \(list)") }
        forbidden(path.child(given[1]), "may not specify more than one of: \(list)")
    }
}
