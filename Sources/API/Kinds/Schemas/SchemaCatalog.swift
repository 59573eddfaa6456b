package import ResourceModel

/// Kubernetes' types, parsed at first use from three texts.
///
/// `generatedTypes` has a line for each type and, indented, one for each of its fields:
///
///     io.k8s.api.core.v1.Container
///      ports 6 [core.v1.ContainerPort omitempty keys=containerPort,protocol merge=containerPort
///
/// That is the JSON name, the protobuf number (`1.2` inside an embedded message), the type (`[`
/// for a list, `{` for a map) and words that `FieldRules` reads, with `~` for a space. A type follows those that it refers
/// to. `typeRules` adds words of our own, and `typeDescriptions` the texts of `kubectl explain`.
enum SchemaCatalog {
    /// By group, version and name, as in `core.v1.Pod`.
    static let types: [String: SchemaType] = parse()

    static func type(_ name: String) -> SchemaType {
        guard let type = types[name] else { preconditionFailure("no schema for \(name)") }
        return type
    }

    private static func parse() -> [String: SchemaType] {
        let rules: [String: [String: [String]]] = parseRules()
        let descriptions: [String: [String: String]] = parseDescriptions()
        let common: [String: String] = descriptions["*"] ?? [:]
        var types: [String: SchemaType] = [:]
        var lines: ArraySlice<Substring> = generatedTypes.lines[...]
        while let head = lines.popFirst()?.words {
            let parts: [Substring] = head[0].split(separator: ".")
            let name: String = parts.suffix(3).joined(separator: ".")
            let own: [String: [String]] = rules[name] ?? [:]
            let texts: [String: String] = descriptions[String(parts[parts.count - 1])] ?? [:]
            var fields: [FieldRules] = []
            while let line = lines.first, line.utf8.first == UInt8(ascii: " ") {
                lines.removeFirst()
                let words: [String] = line.words
                var field: FieldRules = FieldRules(words, own[words[0]] ?? [], types: types)
                field.field.summary =
                    texts[words[0]] ?? common[words[0]] ?? field.element?.schema.summary ?? ""
                fields.append(field)
            }
            precondition(
                own.keys.allSatisfy { key in key == "." || fields.contains { $0.name == key } },
                "a rule of \(name) names no field")
            let schema: ObjectSchema = ObjectSchema(
                head[0], texts["."] ?? "", isAtomic: head.count > 1, fields.map(\.field))
            types[name] = SchemaType(name, schema, fields, unions: own["."] ?? [])
        }
        precondition(rules.keys.allSatisfy { types[$0] != nil }, "a rule names no type")
        return types
    }

    /// Words by type and field.
    private static func parseRules() -> [String: [String: [String]]] {
        var rules: [String: [String: [String]]] = [:]
        var prefix: String = ""
        for words in typeRules.lines.map(\.words) {
            guard words.count > 1 else {
                prefix = words[0] + "."
                continue
            }
            for type in words[0].items {
                for field in words[1].items {
                    rules[prefix + type, default: [:]][field, default: []] += words[2...]
                }
            }
        }
        return rules
    }

    /// Texts by unqualified type and field; `.` stands for the type itself.
    private static func parseDescriptions() -> [String: [String: String]] {
        var texts: [String: [String: String]] = [:]
        var types: [String] = []
        for line in typeDescriptions.flatMap(\.lines) {
            guard let colon = line.utf8.firstIndex(of: UInt8(ascii: ":")) else { continue }
            let isField: Bool = line.utf8.first == UInt8(ascii: " ")
            let names: [String] = line[..<colon].words[0].items
            let text: String = String(Substring(line.utf8[colon...].dropFirst(2)))
            if !isField { types = names }
            for type in types {
                for field in isField ? names : ["."] { texts[type, default: [:]][field] = text }
            }
        }
        return texts
    }
}

// By bytes: splitting by Character would take most of the parser's time.
extension String {
    var lines: [Substring] { utf8.split(separator: UInt8(ascii: "\n")).map { Substring($0) } }

    /// The parts between commas, empty ones included.
    var items: [String] {
        utf8.split(separator: UInt8(ascii: ","), omittingEmptySubsequences: false)
            .map { String(Substring($0)) }
    }

    /// The two sides of `key=value`; the value is empty for a word without one.
    var keyAndValue: (key: String, value: String) {
        guard let sign = utf8.firstIndex(of: UInt8(ascii: "=")) else { return (self, "") }
        return (String(self[..<sign]), String(self[utf8.index(after: sign)...]))
    }
}

extension Substring {
    var words: [String] { utf8.split(separator: UInt8(ascii: " ")).map { String(Substring($0)) } }
}

extension ObjectSchema {
    /// One of Kubernetes' types, as in `core.v1.Toleration`.
    package static func named(_ name: String) -> ObjectSchema { SchemaCatalog.type(name).schema }

    // The types that Keelson's own kinds embed.
    static var objectMeta: ObjectSchema { named("meta.v1.ObjectMeta") }
    package static var condition: ObjectSchema { named("meta.v1.Condition") }
    static var labelSelector: ObjectSchema { named("meta.v1.LabelSelector") }
    static var labelSelectorRequirement: ObjectSchema { named("meta.v1.LabelSelectorRequirement") }
    static var affinity: ObjectSchema { named("core.v1.Affinity") }
    package static var container: ObjectSchema { named("core.v1.Container") }
    package static var envVar: ObjectSchema { named("core.v1.EnvVar") }
    static var probe: ObjectSchema { named("core.v1.Probe") }
    package static var resourceRequirements: ObjectSchema { named("core.v1.ResourceRequirements") }
    package static var toleration: ObjectSchema { named("core.v1.Toleration") }
    package static var volume: ObjectSchema { named("core.v1.Volume") }
    static var volumeMount: ObjectSchema { named("core.v1.VolumeMount") }
}
