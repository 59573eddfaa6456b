/// A file for systemd's `EnvironmentFile=`. A change keeps its comments and its other variables as they are written.
package struct EnvironmentFile: Sendable, Equatable {
    /// An assignment, a comment or an empty line.
    private struct Entry: Equatable {
        var text: String
        var name: String?
        var value: String = ""
    }

    private static let flagsName: String = "KEELSON_FLAGS"
    private var entries: [Entry] = []

    package init(_ text: String) {
        var rest: Substring.UnicodeScalarView = text[...].unicodeScalars
        while !rest.isEmpty {
            let line = Substring(rest.prefix { $0 != "\n" })
            let name: Substring = line.prefix { $0 != "=" }
            let isComment: Bool = line.first { !$0.isWhitespace }.map { "#;".contains($0) } ?? true
            guard !isComment, name.count < line.count else {
                entries.append(Entry(text: String(line)))
                rest = rest.dropFirst(line.unicodeScalars.count + 1)
                continue
            }
            let start: Substring.UnicodeScalarView = rest
            rest = rest.dropFirst(name.unicodeScalars.count + 1)
            let value: String = Self.value(taking: &rest)
            entries.append(
                Entry(
                    text: String(Substring(start[..<rest.startIndex])),
                    name: String(name.filter { !$0.isWhitespace }), value: value))
            rest = rest.dropFirst()
        }
    }

    package var text: String { entries.map { $0.text + "\n" }.joined() }

    package var variables: [String: String] {
        entries.reduce(into: [:]) { all, entry in
            if let name = entry.name { all[name] = entry.value }
        }
    }

    package subscript(name: String) -> String? {
        get { variables[name] }
        set {
            guard newValue != variables[name] else { return }
            let index: Int = entries.firstIndex { $0.name == name } ?? entries.count
            entries.removeAll { $0.name == name }
            guard let newValue else { return }
            let text: String = name + "=\"" + Self.escaping("\\\"$`", in: newValue) + "\""
            entries.insert(Entry(text: text, name: name, value: newValue), at: index)
        }
    }

    /// `KEELSON_FLAGS`, split into words as `ExecStart` does.
    package var flags: [String] {
        get {
            var words: [String] = []
            var word: String?
            var quote: Unicode.Scalar?
            var rest: Substring.UnicodeScalarView = (self[Self.flagsName] ?? "")[...].unicodeScalars
            while let next = rest.popFirst() {
                if next == "\\" {
                    word = (word ?? "") + (rest.popFirst().map { String($0) } ?? "")
                } else if next == quote {
                    quote = nil
                } else if quote == nil, next == "'" || next == "\"" {
                    (quote, word) = (next, word ?? "")
                } else if quote == nil, " \t\r\n".unicodeScalars.contains(next) {
                    if let word { words.append(word) }
                    word = nil
                } else {
                    word = (word ?? "") + String(next)
                }
            }
            return words + (word.map { [$0] } ?? [])
        }
        set {
            guard newValue != flags else { return }
            self[Self.flagsName] = newValue.map { word in
                let isPlain: Bool =
                    !word.isEmpty && word.utf8.allSatisfy { !" \t\r\n\\'\"".utf8.contains($0) }
                return isPlain ? word : "'" + Self.escaping("\\'", in: word) + "'"
            }.joined(separator: " ")
        }
    }

    private static func escaping(_ special: String, in text: String) -> String {
        text.unicodeScalars.map {
            special.unicodeScalars.contains($0) ? "\\" + String($0) : String($0)
        }.joined()
    }

    /// Reads up to the end of the line, which quotes and backslashes may continue. Quotes count only
    /// before unquoted text, as in systemd.exec(5).
    private static func value(taking rest: inout Substring.UnicodeScalarView) -> String {
        var (value, blanks, isUnquoted): (String, String, Bool) = ("", "", false)
        while let next = rest.first, next != "\n" {
            rest = rest.dropFirst()
            if " \t\r".unicodeScalars.contains(next) {
                if isUnquoted { blanks.unicodeScalars.append(next) }
            } else if !isUnquoted, next == "'" || next == "\"" {
                while let inner = rest.popFirst(), inner != next {
                    guard next == "\"", inner == "\\", let escaped = rest.popFirst() else {
                        value.unicodeScalars.append(inner)
                        continue
                    }
                    if !"\\\"$`\n".unicodeScalars.contains(escaped) { value += "\\" }
                    if escaped != "\n" { value.unicodeScalars.append(escaped) }
                }
            } else {
                (value, blanks, isUnquoted) = (value + blanks, "", true)
                if let scalar = next == "\\" ? rest.popFirst() : next, scalar != "\n" {
                    value.unicodeScalars.append(scalar)
                }
            }
        }
        return value
    }
}
