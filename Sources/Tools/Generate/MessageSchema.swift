/// Describes JSON that the server has no OpenAPI schema for, and writes its views.
///
/// A line at the margin has a type's name, a colon and its summary. The indented lines below it
/// list the fields as `name:SwiftType`. A bare `name` is a `String`, and `name?` is a `String?`.
/// A type with the field `metadata` is an API object. A line that starts with `#` is a comment.
struct MessageSchema {
    let namespace: String
    let directory: String
    /// Imports the views' protocols, and with `package` also types of fields.
    var base: String = "internal import KeelsonObjectModel"
    let text: String

    var path: String { "\(directory)/\(namespace).swift" }

    var source: String {
        var types: [(heading: Substring, fields: [MessageField])] = []
        for line in text.split(separator: "\n") where !line.hasPrefix("#") {
            if line.hasPrefix(" ") {
                types[types.count - 1].fields += line.split(separator: " ").map(MessageField.init)
            } else {
                types.append((line, []))
            }
        }
        return """
            // Generated from Sources/Tools/Generate/Schemas by `make views`. Do not edit.
            // swift-format-ignore-file

            \(base)
            package import ResourceModel

            package enum \(namespace) {
            \(types.map(Self.view).joined(separator: "\n\n"))
            }

            """
    }

    /// The memberwise initialiser writes the fields that it is given, in the schema's order.
    private static func view(heading: Substring, fields all: [MessageField]) -> String {
        let name: Substring = heading.prefix { $0 != ":" }
        let fields: [MessageField] = all.filter { $0.name != "metadata" }
        let conformance: String = fields.count < all.count ? "ObjectView" : "Equatable"
        let parameters: [String] = fields.map { "\($0.name): \($0.type)? = nil" }
        let members: [String] =
            [
                "package var json: JSON", "package init(_ json: JSON) { self.json = json }",
                "package init(\(parameters.joined(separator: ", "))) {", "    json = .emptyObject",
            ] + fields.map(\.assignment) + ["}"] + fields.map(\.declaration)
        return """
                ///\(heading.dropFirst(name.count + 1))
                package struct \(name): JSONView, \(conformance) {
            \(members.map { "        " + $0 }.joined(separator: "\n"))
                }
            """
    }
}

private struct MessageField {
    let name: Substring
    let type: Substring
    let isOptional: Bool

    init(_ word: Substring) {
        isOptional = word.hasSuffix("?")
        let parts: [Substring] = word.dropLast(isOptional ? 1 : 0).split(separator: ":")
        name = parts[0]
        type = parts.count > 1 ? parts[1] : "String"
    }

    private var identifier: Substring { name == "do" ? "`do`" : name }

    /// The subscript of KeelsonObjectModel/JSON+Fields.swift that reads the type.
    private var label: String {
        let suffix: String = isOptional ? "OrNil: " : ": "
        return switch type {
        case "JSON": ""
        case "String", "Bool", "Int", "Int64": type.lowercased() + suffix
        case "[JSON]": "items: "
        case "[Int]": "ints: "
        case "[String]": "strings: "
        default: (type.hasPrefix("[") ? "views" : "view") + suffix
        }
    }

    var assignment: String { "    if let \(identifier) { self.\(name) = \(identifier) }" }

    var declaration: String {
        let value: String = "json[\(label)\"\(name)\"]"
        return "package var \(identifier): \(type)\(isOptional ? "?" : "") "
            + "{ get { \(value) } set { \(value) = newValue } }"
    }
}
