internal import JSONModel

/// The paths in a CustomResourceDefinition. They have no braces, so a name may hold any character.
/// The API server evaluates them, so their size and their work are bounded.
extension JSONPath {
    private static let bytesMax: Int = 1_024
    private static let depthMax: Int = 8
    /// Values visited for one object. Repeated `..` and unions could multiply them without bound.
    private static let visitsMax: Int = 100_000

    /// Nil for malformed text.
    package init?(_ text: String) {
        guard !text.isEmpty, text.utf8.count <= Self.bytesMax,
            let steps = Self.steps(text[...], depth: 0)
        else { return nil }
        parts = [.path(steps)]
        budget = Self.visitsMax
    }

    private static func steps(_ text: Substring, depth: Int) -> [Step]? {
        var steps: [Step] = []
        guard depth < Self.depthMax else { return nil }
        var rest: Substring = text
        while let first = rest.popFirst() {
            if first == "[" {
                guard let end = Self.firstOutsideQuotes(in: rest, where: { $0 == "]" }),
                    let step = Self.bracket(Self.trimmed(rest[..<end]), depth: depth)
                else { return nil }
                steps.append(step)
                rest = rest[end...].dropFirst()
                continue
            }
            guard first == "." else { return nil }
            if rest.first == "." {
                rest.removeFirst()
                steps.append(.descendants)
            }
            var name: String = ""
            while let character = rest.first, character != ".", character != "[" {
                rest.removeFirst()
                name.append(character == "\\" ? rest.popFirst() ?? character : character)
            }
            if !name.isEmpty { steps.append(name == "*" ? .everything : .member(name)) }
        }
        return steps
    }

    /// The names, if it consists of nothing else.
    package var fieldNames: [String]? {
        guard case .path(let steps)? = parts.first else { return nil }
        let names: [String] = steps.compactMap {
            if case .member(let name) = $0 { name } else { nil }
        }
        return names.count == steps.count && !names.isEmpty ? names : nil
    }

    /// Also skips what is inside nested brackets.
    private static func firstOutsideQuotes(
        in text: Substring, where isWanted: (Character) -> Bool
    ) -> Substring.Index? {
        var quote: Character?
        var nesting: Int = 0
        return text.firstIndex { character in
            if quote != nil {
                if character == quote { quote = nil }
                return false
            }
            if nesting == 0, isWanted(character) { return true }
            if character == "\"" || character == "'" { quote = character }
            nesting += character == "[" ? 1 : character == "]" ? -1 : 0
            return false
        }
    }

    private static func trimmed(_ text: Substring) -> Substring {
        text.drop { $0 == " " }.dropLast(text.reversed().prefix { $0 == " " }.count)
    }

    private static func unquoted(_ text: Substring) -> String? {
        guard text.count >= 2, text.first == text.last, text.first == "\"" || text.first == "'"
        else {
            return nil
        }
        return String(text.dropFirst().dropLast())
    }

    private static func bracket(_ text: Substring, depth: Int) -> Step? {
        if text.hasPrefix("?("), text.hasSuffix(")") {
            let condition: Substring = text.dropFirst(2).dropLast()
            let mark: Substring.Index =
                firstOutsideQuotes(in: condition) { "!<>=".contains($0) } ?? condition.endIndex
            let relation: Substring = condition[mark...].prefix { "!<>=".contains($0) }
            guard ["", "==", "!=", "<", "<=", ">", ">="].contains(relation),
                let left = operand(condition[..<mark], depth: depth),
                let right = relation.isEmpty
                    ? left : operand(condition[relation.endIndex...], depth: depth)
            else { return nil }
            return .filter(left, relation.isEmpty ? "exists" : String(relation), right)
        }
        if let comma = firstOutsideQuotes(in: text, where: { $0 == "," }) {
            guard let head = bracket(trimmed(text[..<comma]), depth: depth),
                let tail = bracket(trimmed(text[comma...].dropFirst()), depth: depth)
            else { return nil }
            return .union([[head], [tail]])
        }
        if text == "*" { return .everything }
        if let name = unquoted(text) { return .member(name) }
        if let index = Int32(text) { return .index(Int(index)) }
        let parts: [Substring] = text.split(separator: ":", omittingEmptySubsequences: false)
        guard (2...3).contains(parts.count), parts.allSatisfy({ $0.isEmpty || Int32($0) != nil })
        else {
            return nil
        }
        let stride: Int = parts.count == 3 ? Int(parts[2]) ?? 1 : 1
        return stride > 0 ? .slice(Int(parts[0]), Int(parts[1]), stride) : nil
    }

    private static func operand(_ given: Substring, depth: Int) -> Operand? {
        let text: Substring = trimmed(given)
        if text.first == "@" {
            return steps(text.dropFirst(), depth: depth + 1).map(Operand.path)
        }
        if let string = unquoted(text) { return .value(.string(string)) }
        return (try? JSON(parsing: String(text))).map(Operand.value)
    }
}
