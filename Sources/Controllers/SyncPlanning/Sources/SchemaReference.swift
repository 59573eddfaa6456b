/// A `$ref` of a JSON schema that leads to a document on a web server.
package struct SchemaReference: Equatable, Sendable {
    package let url: String
    /// Empty, or beginning with `#`.
    package let fragment: String

    /// Nil for a reference within the document or the chart, and for the drafts, which Helm has built in.
    /// - Parameter base: the URL of the document that has it, if that was downloaded.
    package init?(_ text: String, base: String?) {
        let target = String(text.prefix { $0 != "#" })
        fragment = String(text.dropFirst(target.count))
        if target.hasPrefix("http://") || target.hasPrefix("https://") {
            url = target
        } else if let base, !target.isEmpty, !target.contains(":") {
            let parts: [Substring] = base.split(separator: "/", omittingEmptySubsequences: false)
            let count: Int = target.hasPrefix("/") ? 3 : max(3, parts.count - 1)
            var result = Array(parts.prefix(count))
            for name in target.split(separator: "/") where name != "." {
                if name != ".." {
                    result.append(name)
                } else if result.count > 3 {
                    result.removeLast()
                }
            }
            url = result.joined(separator: "/")
        } else {
            return nil
        }
        guard AllowedHosts.authority(of: url) != "json-schema.org" else { return nil }
    }
}
