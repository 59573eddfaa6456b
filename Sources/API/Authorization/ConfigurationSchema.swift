package import ResourceModel

/// What is wrong in a configuration file, and where.
package struct ConfigurationProblem: Error, Equatable, CustomStringConvertible {
    package let description: String

    package init(_ path: String, _ problem: String) {
        description = path.isEmpty ? problem : "\(path): \(problem)"
    }
}

/// The fields that a configuration file may have. A misspelt restriction must not be skipped.
package indirect enum ConfigurationSchema: Sendable {
    case any
    case string
    case bool
    case oneOf([String])
    case list(ConfigurationSchema)
    case object([String: ConfigurationSchema], required: [String] = [])

    package func check(_ value: JSON, at path: String = "") throws(ConfigurationProblem) {
        func expected(_ what: String) -> ConfigurationProblem {
            ConfigurationProblem(path, "expected \(what)")
        }
        switch self {
        case .any: return
        case .string: if value.stringValue == nil { throw expected("a string") }
        case .bool: if value.boolValue == nil { throw expected("true or false") }
        case .oneOf(let words):
            guard !words.contains(value.stringValue ?? "") else { return }
            throw expected(words.joined(separator: " or ") + ", not \(value.encodedText)")
        case .list(let shape):
            guard let items = value.arrayValue else { throw expected("a list") }
            for (index, item) in items.enumerated() {
                try shape.check(item, at: "\(path)[\(index)]")
            }
        case .object(let fields, let required):
            guard let members = value.objectValue?.members else { throw expected("an object") }
            let prefix: String = path.isEmpty ? "" : path + "."
            for member in members where !member.value.isNull {
                guard let shape = fields[member.name] else {
                    throw ConfigurationProblem(prefix + member.name, "unknown field")
                }
                try shape.check(member.value, at: prefix + member.name)
            }
            for name in required where [.null, "", []].contains(value[name] ?? .null) {
                throw ConfigurationProblem(prefix + name, "required")
            }
        }
    }
}
