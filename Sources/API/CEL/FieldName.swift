/// How the properties of a schema are spelled in expressions.
package enum FieldName {
    static let reserved: Set<String> = [
        "true", "false", "null", "in", "as", "break", "const", "continue", "else", "for",
        "function", "if", "import", "let", "loop", "package", "namespace", "return", "var", "void",
        "while",
    ]

    /// The identifiers that select a property: none if it has characters without an escape, two for
    /// a reserved word (`__namespace__` and `namespace`).
    package static func spellings(of property: String) -> [String] {
        guard let first = property.utf8.first, !(0x30...0x39).contains(first),
            property.utf8.allSatisfy({ $0 < 0x80 })
        else { return [] }
        if reserved.contains(property) { return ["__\(property)__", property] }
        var escaped: String = ""
        for character in property.replacing("__", with: "__underscores__") {
            switch character {
            case ".": escaped += "__dot__"
            case "-": escaped += "__dash__"
            case "/": escaped += "__slash__"
            case _ where character.isLetter || character.isNumber || character == "_":
                escaped.append(character)
            default: return []
            }
        }
        return [escaped]
    }
}
