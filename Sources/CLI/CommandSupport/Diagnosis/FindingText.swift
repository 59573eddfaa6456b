package import Diagnosis
internal import DiagnosisClient
internal import HostSystem

/// Findings as a terminal shows them.
package enum FindingText {
    private static let findingsMax: Int = FindingDetails.findingsMax
    private static let itemsMax: Int = 5

    package static func lines(_ findings: [Finding]) -> [String] {
        let shown: [String] = findings.prefix(findingsMax).flatMap { finding in
            ["  " + finding.headline] + details(finding).map { "    " + $0 }
        }
        let more: Int = findings.count - findingsMax
        return shown.map { PlainText.line(String($0.prefix(4_000))) }
            + (more > 0 ? ["  ... and \(more) more"] : [])
    }

    private static func details(_ finding: Finding) -> [String] {
        let affected: [String] = finding.affects.map {
            $0.namespace == finding.object.namespace ? $0.shortName : $0.description
        }
        var lines: [String] =
            affected.isEmpty ? [] : ["Affects: " + shortened(affected).joined(separator: ", ")]
        if finding.object.kind != "Host" {
            lines += shortened(finding.outages.map(\.symptom)).map { "Visitors: " + $0 }
        }
        lines += shortened(finding.evidence).map { "Evidence: " + $0 }
        lines += finding.logLines.map { "Log: " + $0 }
        for change in finding.change.map({ [$0] + $0.others }) ?? [] {
            lines.append("Changed before: " + change.summary)
            lines += shortened(change.fields.map(\.text)).map { "  " + $0 }
        }
        if let undo = finding.change?.undo { lines.append("Undo: " + undo) }
        lines += (finding.change?.notes ?? []).map { "Note: " + $0 }
        return lines + ["Next: " + finding.nextCommand]
    }

    private static func shortened(_ items: [String]) -> [String] {
        items.count > itemsMax + 1
            ? items.prefix(itemsMax) + ["and \(items.count - itemsMax) more"] : items
    }
}
