internal import HostSystem

/// Colours, on a terminal that takes them.
package enum Colour {
    package static func bold(_ text: String) -> String { wrapped(text, "1") }
    static func dim(_ text: String) -> String { wrapped(text, "2") }
    package static func red(_ text: String) -> String { wrapped(text, "31") }
    package static func green(_ text: String) -> String { wrapped(text, "32") }
    package static func yellow(_ text: String) -> String { wrapped(text, "33") }

    private static func wrapped(_ text: String, _ code: String) -> String {
        Standard.isColoured ? "\u{1B}[\(code)m\(text)\u{1B}[0m" : text
    }
}
