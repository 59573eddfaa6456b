internal import CDashboardPage

/// A file of the page, from inside the binary.
///
/// SAFETY: the C module hands out static data with its length.
struct PageFile {
    private static let types: [Substring: String] = [
        "html": "text/html; charset=utf-8", "js": "text/javascript; charset=utf-8",
        "css": "text/css; charset=utf-8", "svg": "image/svg+xml",
    ]

    let bytes: [UInt8]
    let type: String

    init?(target: String) {
        let name: String = target == "/" ? "index.html" : String(target.dropFirst())
        var count: Int = 0
        guard let type = Self.types[name.split(separator: ".").last ?? ""],
            let start = unsafe keelson_page_file(name, &count)
        else { return nil }
        self.type = type
        bytes = unsafe Array(UnsafeBufferPointer(start: start, count: count))
    }
}
