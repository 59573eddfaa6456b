internal import Primitives

/// Reads values as etcd's flag library does.
enum GoValues {
    /// A flag's truth; nil for other words.
    static func bool(_ text: String) -> Bool? {
        switch text {
        case "1", "t", "T", "true", "TRUE", "True": true
        case "0", "f", "F", "false", "FALSE", "False": false
        default: nil
        }
    }

    /// The items of a comma-separated list, without the spaces around them.
    static func list(_ text: String) -> [String] {
        text.split(separator: ",").map { item in
            String(item.drop { $0 == " " }.reversed().drop { $0 == " " }.reversed())
        }.filter { !$0.isEmpty }
    }

    /// Nanoseconds of a duration such as `1h30m`, `1.5s` or `100ms`; nil for other texts and for
    /// what is negative or longer than 292 years.
    static func nanoseconds(_ text: String) -> Int64? {
        DurationText.nanoseconds(text).flatMap { $0 < 0 || $0 >= 9_000_000_000_000_000_000 ? nil : $0 }
    }
}
