/// A path of a file, a URL or an object key, split at the byte `/` as the kernel and Go split it.
///
/// `String` works on grapheme clusters: a slash with a combining accent after it, or U+0600 before
/// it, is one `Character` that is no slash. A check of `String.split(separator: "/")` therefore
/// misses a `..` that the kernel follows. Nothing here resolves links or normalises.
package struct BytePath: Sendable {
    private static let slash: UInt8 = UInt8(ascii: "/")

    package let text: String

    package init(_ text: some StringProtocol) { self.text = String(text) }

    package var isAbsolute: Bool { text.utf8.first == Self.slash }
    package var hasTrailingSlash: Bool { text.utf8.last == Self.slash }
    package var hasSlash: Bool { text.utf8.contains(Self.slash) }

    /// What stands between slashes, empty segments included: `/a//b` gives `["", "a", "", "b"]`.
    package var segments: [String] {
        text.utf8.split(separator: Self.slash, omittingEmptySubsequences: false).map(Self.string)
    }

    /// The segments that are not empty.
    package var components: [String] { text.utf8.split(separator: Self.slash).map(Self.string) }

    package var hasDotDot: Bool { components.contains("..") }

    /// Whether it stays below the directory that it is appended to, as Go's `filepath.IsLocal`,
    /// except that the empty path does, and that no `..` is allowed at all.
    package var isLocal: Bool { !isAbsolute && !hasDotDot && !text.utf8.contains(0) }

    /// Whether it names one entry of a directory.
    package var isFileName: Bool { isLocal && !hasSlash && !text.isEmpty && text != "." }

    /// Before the first slash; everything if there is none.
    package var head: String { Self.string(text.utf8.prefix { $0 != Self.slash }) }

    /// After the first slash; nil if there is none.
    package var tail: String? {
        text.utf8.firstIndex(of: Self.slash).map { Self.string(text.utf8[$0...].dropFirst()) }
    }

    /// Before the last slash, so empty for `/a`; nil if there is none.
    package var parent: String? {
        text.utf8.lastIndex(of: Self.slash).map { Self.string(text.utf8[..<$0]) }
    }

    /// The directory to open for this file: `.` for `a`, and `/` for `/a`.
    package var directory: String { parent.map { $0.isEmpty ? "/" : $0 } ?? "." }

    /// After the last slash; everything if there is none.
    package var name: String {
        text.utf8.lastIndex(of: Self.slash).map { Self.string(text.utf8[$0...].dropFirst()) }
            ?? text
    }

    /// Whether it is `directory` or lies below it, by whole components.
    package func isWithin(_ directory: String) -> Bool {
        isAbsolute == BytePath(directory).isAbsolute
            && text.utf8.split(separator: Self.slash)
                .starts(with: directory.utf8.split(separator: Self.slash)) { $0.elementsEqual($1) }
    }

    /// Whether the two differ only in repeated and trailing slashes.
    package func isSame(as other: String) -> Bool {
        isWithin(other) && BytePath(other).isWithin(text)
    }

    package func starts(with prefix: String) -> Bool { text.utf8.starts(with: prefix.utf8) }

    private static func string(_ bytes: Substring.UTF8View) -> String {
        String(decoding: bytes, as: UTF8.self)
    }
}
