internal import Primitives

/// Rewrites the URLs in the attributes of an HTML page, and leaves every other byte as it is.
struct HTMLLinkRewriter {
    private static let attributes: Set<String> = [
        "action", "background", "cite", "codebase", "data", "formaction", "href", "icon",
        "longdesc", "manifest", "poster", "src", "usemap",
    ]
    /// Their content is text, whatever it looks like.
    private static let rawElements: Set<String> = ["script", "style", "textarea", "title"]

    private let page: Bytes
    private var place: Int = 0

    static func rewrite(_ page: Bytes, _ change: (String) -> String) -> Bytes {
        var scanner: HTMLLinkRewriter = HTMLLinkRewriter(page: page)
        var result: Bytes = []
        var copied: Int = 0
        for link in scanner.links() {
            guard let text = String(validating: page[link], as: UTF8.self) else { continue }
            result += page[copied..<link.lowerBound] + change(text).utf8
            copied = link.upperBound
        }
        return result + page[copied...]
    }

    private mutating func links() -> [Range<Int>] {
        var links: [Range<Int>] = []
        while place < page.count {
            skip { $0 != UInt8(ascii: "<") }
            if take("<!--") {
                while place < page.count, !take("-->") { place += 1 }
                continue
            }
            guard take("<"), place < page.count, (page[place] | 0x20) &- 0x61 < 26 else { continue }
            let element: String = name()
            while place < page.count, !take(">") {
                if let link = attribute() { links.append(link) }
            }
            guard Self.rawElements.contains(element) else { continue }
            let end: String = "</" + element
            while place < page.count, !take(end) { place += 1 }
        }
        return links
    }

    /// Reads one attribute, and gives its value if that is a URL.
    private mutating func attribute() -> Range<Int>? {
        skip { $0 <= 0x20 || $0 == UInt8(ascii: "/") }
        let attribute: String = name()
        skip { $0 <= 0x20 }
        guard take("=") else { return nil }
        skip { $0 <= 0x20 }
        let quote: UInt8? = take("\"") ? UInt8(ascii: "\"") : take("'") ? UInt8(ascii: "'") : nil
        let value: Range<Int> = skip { byte in
            quote.map { byte != $0 } ?? (byte > 0x20 && byte != UInt8(ascii: ">"))
        }
        if quote != nil, place < page.count { place += 1 }
        return Self.attributes.contains(attribute) ? value : nil
    }

    private mutating func name() -> String {
        let found: Range<Int> = skip { $0 > 0x20 && !"/>=".utf8.contains($0) }
        return String(decoding: page[found], as: UTF8.self).lowercased()
    }

    @discardableResult
    private mutating func skip(while matches: (UInt8) -> Bool) -> Range<Int> {
        let start: Int = place
        while place < page.count, matches(page[place]) { place += 1 }
        return start..<place
    }

    /// - Parameter text: in lower case.
    private mutating func take(_ text: String) -> Bool {
        let matches: Bool = page[place...].starts(with: text.utf8) {
            ($0 &- 0x41 < 26 ? $0 | 0x20 : $0) == $1
        }
        if matches { place += text.utf8.count }
        return matches
    }
}
