package import ResourceModel

/// A path in kubectl's JSONPath dialect, as printer columns use it: fields, `*`, `..`, indices,
/// slices, unions and filters with `==`, `!=`, `<`, `<=`, `>`, `>=` or a bare path.
package struct JSONPath: Sendable {
    private indirect enum Step: Sendable {
        case name(String)
        case all
        case descendants
        case index(Int)
        case slice(Int?, Int?, stride: Int)
        case union([Step])
        case filter(Operand, relation: String, Operand)
    }

    private enum Operand: Sendable {
        case path(JSONPath)
        case constant(JSON)
    }

    private var steps: [Step] = []

    private static let bytesMax: Int = 1_024
    private static let depthMax: Int = 8
    /// Values visited for one object. Repeated `..` and unions could multiply them without bound.
    private static let visitsMax: Int = 100_000

    /// Nil for malformed text.
    package init?(_ text: String) {
        guard !text.isEmpty, text.utf8.count <= Self.bytesMax else { return nil }
        self.init(text[...], depth: 0)
    }

    private init?(_ text: Substring, depth: Int) {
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
            if !name.isEmpty { steps.append(name == "*" ? .all : .name(name)) }
        }
    }

    /// The names, if it consists of nothing else.
    var fieldNames: [String]? {
        let names: [String] = steps.compactMap {
            if case .name(let name) = $0 { name } else { nil }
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
            return .filter(left, relation: String(relation), right)
        }
        if let comma = firstOutsideQuotes(in: text, where: { $0 == "," }) {
            guard let head = bracket(trimmed(text[..<comma]), depth: depth),
                let tail = bracket(trimmed(text[comma...].dropFirst()), depth: depth)
            else { return nil }
            return .union([head, tail])
        }
        if text == "*" { return .all }
        if let name = unquoted(text) { return .name(name) }
        if let index = Int32(text) { return .index(Int(index)) }
        let parts: [Substring] = text.split(separator: ":", omittingEmptySubsequences: false)
        guard (2...3).contains(parts.count), parts.allSatisfy({ $0.isEmpty || Int32($0) != nil })
        else {
            return nil
        }
        let stride: Int = parts.count == 3 ? Int(parts[2]) ?? 1 : 1
        return stride > 0 ? .slice(Int(parts[0]), Int(parts[1]), stride: stride) : nil
    }

    private static func operand(_ given: Substring, depth: Int) -> Operand? {
        let text: Substring = trimmed(given)
        if text.first == "@" {
            return JSONPath(text.dropFirst(), depth: depth + 1).map(Operand.path)
        }
        if let string = unquoted(text) { return .constant(.string(string)) }
        return (try? JSON(parsing: String(text))).map(Operand.constant)
    }

    package func values(in object: JSON) -> [JSON] {
        var budget: Int = Self.visitsMax
        return values(in: object, &budget)
    }

    private func values(in object: JSON, _ budget: inout Int) -> [JSON] {
        steps.reduce([object]) { found, step in found.flatMap { Self.apply(step, to: $0, &budget) }
        }
    }

    private static func apply(_ step: Step, to value: JSON, _ budget: inout Int) -> [JSON] {
        let items: [JSON] = value.arrayValue ?? []
        budget -= 1 + items.count
        guard budget > 0 else { return [] }
        func position(_ index: Int) -> Int { index < 0 ? items.count + index : index }
        switch step {
        case .name(let name): return value[name].map { [$0] } ?? []
        case .all: return value.objectValue?.members.map(\.value) ?? items
        case .descendants:
            return [value]
                + apply(.all, to: value, &budget).flatMap { apply(.descendants, to: $0, &budget) }
        case .index(let index):
            return items.indices.contains(position(index)) ? [items[position(index)]] : []
        case .slice(let start, let end, let distance):
            let last: Int = min(items.count, position(end ?? items.count))
            return stride(from: max(0, position(start ?? 0)), to: last, by: distance).map {
                items[$0]
            }
        case .union(let parts): return parts.flatMap { apply($0, to: value, &budget) }
        case .filter(let left, let relation, let right):
            return items.filter { item in
                guard let first = resolve(left, in: item, &budget),
                    let second = resolve(right, in: item, &budget)
                else { return false }
                return holds(first, relation, second)
            }
        }
    }

    private static func resolve(_ operand: Operand, in item: JSON, _ budget: inout Int) -> JSON? {
        switch operand {
        case .constant(let value): value
        case .path(let path): path.values(in: item, &budget).first
        }
    }

    private static func holds(_ left: JSON, _ relation: String, _ right: JSON) -> Bool {
        var isLess: Bool = false
        var isEqual: Bool = left == right
        if let first = left.numberValue, let second = right.numberValue {
            (isLess, isEqual) = (first < second, first == second)
        } else if let first = left.stringValue, let second = right.stringValue {
            isLess = first.exact < second.exact
        } else if relation.hasPrefix("<") || relation.hasPrefix(">") {
            return false
        }
        return switch relation {
        case "!=": !isEqual
        case "<": isLess
        case "<=": isLess || isEqual
        case ">": !isLess && !isEqual
        case ">=": !isLess
        default: isEqual
        }
    }
}
