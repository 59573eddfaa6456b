/// Picks lines of the log of a server, an agent or a store for a message.
package enum ServerLog {
    /// What the process said when it gave up: the reason of its fatal line, or its complaint about a flag.
    package static func fatalReason(in lines: [String]) -> String? {
        guard let line = lines.last(where: { level(of: $0) == "fatal" || $0.hasPrefix("error: ") })
        else {
            return nil
        }
        guard level(of: line) == "fatal", let mark = line.firstRange(of: " reason=\""),
            line.hasSuffix("\"")
        else {
            return String(line.trimmingPrefix("error: "))
        }
        return String(line[mark.upperBound...].dropLast()).replacing("\\\"", with: "\"")
    }

    /// The warnings, without their time and level.
    package static func warnings(in lines: [String]) -> [String] {
        lines.filter { level(of: $0) == "warn" }.compactMap {
            $0.split(separator: " ", maxSplits: 2).last.map(String.init)
        }
    }

    private static func level(of line: String) -> Substring? {
        line.split(separator: " ", maxSplits: 2).dropFirst().first
    }
}
