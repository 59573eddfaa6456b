internal import Primitives

/// What a URL among the resources of a kustomization names.
package enum RemoteBase: Equatable, Sendable {
    case file(String)
    /// - Parameter reference: empty for the default branch.
    case repository(url: String, path: String, reference: String)

    /// Nil for a local path.
    package init?(_ given: String) {
        var text = String(given.trimmingPrefix("git::"))
        if text.hasPrefix("github.com/") { text = "https://" + text }
        guard text.contains("://") || text.prefixMatch(of: #/\w[\w.-]*@\w[\w.-]*:/#) != nil else {
            return nil
        }
        let parts: [Substring] = text.split(separator: "?", maxSplits: 1)
        let reference: String? = parts.dropFirst().first?.firstMatch(
            of: #/(?:^|&)(?:ref|version)=([^&]*)/#
        )
        .map { String($0.1.replacing("%2F", with: "/")) }
        let place: Substring = parts[0]
        let start: Substring.Index = place.firstRange(of: "://")?.upperBound ?? place.startIndex
        let rest: Substring = place[start...]
        let end: Substring.Index?
        if let marker = rest.firstRange(of: "//") {
            end = marker.lowerBound
        } else if place.hasPrefix("http"), reference == nil,
            [".yaml", ".yml", ".json"].contains(where: place.hasSuffix)
        {
            self = .file(text)
            return
        } else {
            // Without a marker, the repository is the first two parts of the path.
            end =
                (rest.firstMatch(of: #/\/_git\/[^\/]+|\.git(?=\/)/#)
                ?? rest.prefixMatch(of: #/[^\/:]+(?::\d+\/|[:\/])[^\/]+\/[^\/]+/#))?.range
                .upperBound
        }
        self = .repository(
            url: String(place[..<(end ?? place.endIndex)]),
            path: BytePath(place[(end ?? place.endIndex)...]).components.joined(separator: "/"),
            reference: reference ?? "")
    }

    /// A submodule's URL, which may be relative to that of its repository.
    package static func resolve(_ url: String, against base: String) -> String {
        guard url.hasPrefix("../") || url.hasPrefix("./") else { return url }
        var result: String = base.hasSuffix("/") ? base : base + "/"
        for part in BytePath(url).components where part != "." {
            if part == ".." {
                result.removeLast()
                while let last = result.last, last != "/", last != ":" { result.removeLast() }
                if result.isEmpty { return url }
            } else {
                result += part + "/"
            }
        }
        return String(result.dropLast())
    }

    /// A path from a directory, without dots. Nil if it leaves the source.
    package static func path(_ relative: String, from directory: String) -> String? {
        guard !BytePath(relative).isAbsolute else { return nil }
        var parts: [String] = []
        for part in BytePath(directory).components + BytePath(relative).components where part != "."
        {
            if part != ".." {
                parts.append(part)
            } else if parts.popLast() == nil {
                return nil
            }
        }
        return parts.joined(separator: "/")
    }
}
