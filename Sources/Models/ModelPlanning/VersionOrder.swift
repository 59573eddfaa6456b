/// Orders version names as people mean them: `2` < `10`, `1.9` < `1.10`, `1.0-rc1` < `1.0`,
/// `2026-05-01` < `2026-11-01`, with or without a leading `v`.
enum VersionOrder {
    private static let prereleaseWords: Set<String> = [
        "a", "alpha", "b", "beta", "dev", "pre", "preview", "rc", "snapshot",
    ]

    /// False for names without an order, such as commit hashes or `red` and `blue`.
    static func canOrder(_ versions: [String]) -> Bool {
        let isHash: (String) -> Bool = { version in
            version.utf8.count >= 7 && version.allSatisfy(\.isHexDigit)
                && !version.allSatisfy(\.isNumber)
        }
        let stems: Set<[String]> = Set(versions.map { Array(parts($0).prefix { !isNumber($0) }) })
        return stems.count == 1 && !versions.contains(where: isHash)
    }

    static func precedes(_ left: String, _ right: String) -> Bool {
        let (first, second): ([String], [String]) = (parts(left), parts(right))
        for index in 0..<max(first.count, second.count) {
            let (one, other): ((Int, Int, String), (Int, Int, String)) = (
                rank(first.dropFirst(index).first), rank(second.dropFirst(index).first)
            )
            if one != other { return one < other }
        }
        return false
    }

    /// A prerelease word, then the end of the name or a zero, then other words, then numbers.
    private static func rank(_ part: String?) -> (Int, Int, String) {
        guard let part else { return (1, 0, "") }
        guard isNumber(part) else {
            return prereleaseWords.contains(part) ? (0, part == "dev" ? 0 : 1, part) : (2, 0, part)
        }
        let digits: Substring = part.drop { $0 == "0" }
        return digits.isEmpty ? (1, 0, "") : (3, digits.count, String(digits))
    }

    private static func isNumber(_ part: String) -> Bool { part.first?.isNumber == true }

    /// Runs of digits and runs of letters.
    private static func parts(_ version: String) -> [String] {
        var parts: [String] = []
        var rest: Substring = version.lowercased()[...]
        while let first = rest.first {
            let run: Substring = rest.prefix { first.isNumber ? $0.isNumber : $0.isLetter }
            if !run.isEmpty { parts.append(String(run)) }
            rest = rest.dropFirst(max(1, run.count))
        }
        return parts.first == "v" ? Array(parts.dropFirst()) : parts
    }
}
