internal import Objects
internal import Primitives
internal import ResourceModel

/// Replaces `${NAME}` in manifests, as Flux's `postBuild` does.
package struct Substitution: Sendable {
    /// The fields whose values are text, also where they look like numbers.
    private static let textFields: Set<String> = [
        "data", "stringData", "labels", "annotations", "env", "args", "command",
    ]
    private static let mark: String = "kustomize.toolkit.fluxcd.io/substitute"

    package let variables: [String: String]

    package init(variables: [String: String]) { self.variables = variables }

    package func apply(to output: inout SourceOutput) throws(SyncFailure) {
        var unset: Set<String> = []
        for (index, document) in output.documents.enumerated()
        where ManifestText.contains("${", in: document.bytes[...]) {
            let object = Resource(document.json)
            guard !Self.isDisabled(object) else { continue }
            do throws(SyncFailure) {
                output.documents[index] = SourceDocument(
                    try expand(object.json, isText: false, &unset), origin: document.origin)
            } catch {
                throw .invalid("\(document.origin): \(error)")
            }
        }
        output.warnings += unset.sorted().map { "the variable \($0) is not set, and became empty" }
    }

    /// For a set without variables. Scripts are left out: texts of several lines, commands and arguments.
    package static func warnings(forUnreplacedIn output: SourceOutput) -> [String] {
        func variable(in json: JSON) -> Substring? {
            if let text = json.stringValue {
                return text.utf8.contains(0x0A) || !text.utf8.contains(UInt8(ascii: "$"))
                    ? nil : text.firstMatch(of: #/\$\{[A-Za-z_]\w*(?::?[=-][^}]{0,40})?\}/#)?.0
            }
            let members: [JSON] = (json.objectValue?.members ?? []).filter {
                !["command", "args"].contains($0.name)
            }.map(\.value)
            for value in json.arrayValue ?? members {
                if let found = variable(in: value) { return found }
            }
            return nil
        }
        let found: [String] = output.documents.compactMap { document in
            guard ManifestText.contains("${", in: document.bytes[...]) else { return nil }
            let object = Resource(document.json)
            // The default of a variable may be a secret.
            guard !isDisabled(object), !MemberID(object.json).isDefinition,
                let name = variable(in: object.json)?.dropFirst(2).prefix(while: {
                    !":=-}".contains($0)
                })
            else { return nil }
            return "\(document.origin): "
                + (object.kind.kind == "Secret" ? "a variable" : "${\(name)}")
        }
        return found.prefix(1).map {
            $0 + (found.count > 1 ? ", like variables in \(found.count - 1) more objects," : "")
                + " is applied as it stands. To have variables replaced, set spec.overlay.postBuild"
        }
    }

    private static func isDisabled(_ object: Resource) -> Bool {
        (object.annotation(mark) ?? object.metadata.labels[mark]) == "disabled"
    }

    /// What YAML makes of a word.
    static func scalar(_ text: String) -> JSON {
        let isTyped: Bool = text.wholeMatch(of: #/true|false|0|-?[1-9]\d{0,17}/#) != nil
        return (isTyped ? try? JSON(parsing: Bytes(text.utf8)) : nil) ?? .string(text)
    }

    private func expand(_ json: JSON, isText: Bool, _ unset: inout Set<String>) throws(SyncFailure)
        -> JSON
    {
        if let text = json.stringValue {
            let result: String = try expand(text, &unset)
            guard result != text else { return json }
            // A variable that holds a quotation mark is Flux's way to keep a number as text.
            if text.hasPrefix("${"), let quoted = result.wholeMatch(of: #/"([^"]*)"|'([^']*)'/#) {
                return .string(String(quoted.1 ?? quoted.2 ?? ""))
            }
            return isText ? .string(result) : Self.scalar(result)
        }
        if let items = json.arrayValue {
            var result: [JSON] = []
            for item in items { result.append(try expand(item, isText: isText, &unset)) }
            return .array(result)
        }
        guard let members = json.objectValue?.members else { return json }
        var result: JSON = .emptyObject
        for member in members {
            let name: String = try expand(member.name, &unset)
            result[name] = try expand(
                member.value, isText: isText || Self.textFields.contains(name), &unset)
        }
        return result
    }

    private func expand(_ text: String, _ unset: inout Set<String>) throws(SyncFailure) -> String {
        guard text.utf8.contains(UInt8(ascii: "$")) else { return text }
        var (result, position): (String, String.Index) = ("", text.startIndex)
        for match in text.matches(of: #/\$\$|\$\{(\w*)((?:[^{}]|\{[^{}]*\})*)\}/#) {
            result += text[position..<match.range.lowerBound]
            position = match.range.upperBound
            if let name = match.1, let operation = match.2 {
                result += try value(of: String(name), String(operation), &unset)
            } else {
                result += "$"
            }
        }
        return result + text[position...]
    }

    private func value(of name: String, _ operation: String, _ unset: inout Set<String>)
        throws(SyncFailure) -> String
    {
        let value: String = variables[name] ?? ""
        if let fallback = operation.wholeMatch(of: #/(?s)(?::=|:-|=)(.*)/#), !name.isEmpty {
            return value.isEmpty ? try expand(String(fallback.1), &unset) : value
        }
        if variables[name] == nil { unset.insert(name) }
        if operation.isEmpty, !name.isEmpty { return value }
        if let part = operation.wholeMatch(of: #/:(\d{1,9})(?::(\d{1,9}))?/#),
            let start = Int(part.1)
        {
            return String(value.dropFirst(start).prefix(part.2.flatMap { Int($0) } ?? .max))
        }
        if let change = operation.wholeMatch(of: #/(\/\/?)([^\/#%][^\/]*)\/(.*)/#) {
            return value.replacing(
                change.2, with: change.3, maxReplacements: change.1 == "/" ? 1 : .max)
        }
        throw .invalid(
            "${\(name)\(operation)} is not a supported substitution. To keep the text, begin it with $$"
        )
    }
}
