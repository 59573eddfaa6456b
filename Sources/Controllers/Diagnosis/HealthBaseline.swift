/// What was already wrong at some moment. Sync and the upgrade ask it what has become worse since.
package struct HealthBaseline: Sendable {
    /// The key and severity of each problem, as they are stored. A key is repeated if several problems have it.
    package let entries: [String]

    package init(entries: [String]) { self.entries = entries }

    package init(_ findings: [Finding]) {
        entries = findings.map { Self.entry($0.key, $0.severity) }.sorted()
    }

    package static func entry(_ key: String, _ severity: Finding.Severity) -> String {
        key + " " + severity.rawValue
    }

    /// The findings that are new, or more severe than they were.
    package func worse(among findings: [Finding]) -> [Finding] {
        var known: [String: Int] = Dictionary(entries.map { ($0, 1) }, uniquingKeysWith: +)
        return findings.filter { finding in
            let excuses: [String] = [finding.severity, .outage].map { Self.entry(finding.key, $0) }
            guard let excuse = excuses.first(where: { known[$0, default: 0] > 0 }) else {
                // An upgrade that release 0.4.0 has begun holds the texts without their digits.
                return known[String(finding.headline.filter { !$0.isNumber }.prefix(120))] == nil
            }
            known[excuse]? -= 1
            return false
        }
    }
}
