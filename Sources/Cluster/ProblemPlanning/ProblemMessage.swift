package import ClusterPlanning
internal import Diagnosis
package import Objects
package import Primitives
internal import ResourceModel

/// One request to a receiver about several problems. It holds no evidence and no changed value.
package struct ProblemMessage: Sendable {
    package enum Format: String, CaseIterable, Sendable {
        case alertmanager, slack, ntfy
    }

    /// Alertmanager forgets an alert that is not repeated.
    package static let repetitionSeconds: Int64 = 60
    /// ntfy turns a body above 4,096 bytes into an attachment.
    private static let textBytesMax: Int = 3_900

    package private(set) var headers: [String: String] = ["Content-Type": "application/json"]
    package let body: Bytes

    package init(
        _ problems: [Problem], as format: Format, _ settings: ClusterV1alpha1.Notifications,
        at now: WallTime
    ) {
        switch format {
        case .alertmanager:
            body = JSON.array(problems.map { Self.alert($0, settings, at: now) }).encoded
        case .slack:
            // Otherwise a tenant's text could mention a whole channel.
            let entities: [Unicode.Scalar: String] = ["&": "&amp;", "<": "&lt;", ">": "&gt;"]
            let text: String = Self.text(problems, settings).unicodeScalars.map {
                entities[$0] ?? String($0)
            }.joined()
            let message: JSON = ["text": .string(text), "mrkdwn": false]
            body = message.encoded
        case .ntfy:
            let isUrgent: Bool = problems.contains { $0.isOpen && $0.severity == .outage }
            headers = [
                "Content-Type": "text/plain; charset=utf-8", "Title": "Keelson",
                "Priority": isUrgent ? "high" : "default",
            ]
            body = Bytes(Self.text(problems, settings).utf8)
        }
    }

    private static func alert(
        _ problem: Problem, _ settings: ClusterV1alpha1.Notifications, at now: WallTime
    ) -> JSON {
        var labels: JSON = [
            "alertname": "KeelsonProblem",
            "severity": problem.severity == .outage
                ? "critical" : problem.severity == .note ? "info" : "warning",
        ]
        for (name, value) in problem.identityLabels + [("cluster", settings.clusterName)]
        where !value.isEmpty {
            labels[name] = .string(value)
        }
        let end: WallTime =
            problem.status.endTime ?? WallTime(seconds: now.seconds + 5 * repetitionSeconds)
        let description: String = details(of: problem, settings).joined(separator: "\n")
        return [
            "labels": labels, "startsAt": problem.start.json,
            "endsAt": max(end, problem.start).json,
            "annotations": [
                "summary": .string(problem.status.message),
                "description": .string(description),
            ],
        ]
    }

    private static func details(of problem: Problem, _ settings: ClusterV1alpha1.Notifications)
        -> [String]
    {
        let status: ClusterV1alpha1.ProblemStatus = problem.status
        let lists: [(name: String, items: [String])] = [
            ("Cause", status.cause.isEmpty ? [] : [status.cause]),
            ("Hosts", problem.isOfHost ? [] : status.hosts),
            ("Affects", status.affects),
        ]
        var lines: [String] = lists.filter { !$0.items.isEmpty }.map {
            "\($0.name): " + $0.items.joined(separator: ", ")
        }
        lines += status.changes.map { "Changed before: " + $0 }
        if !status.undo.isEmpty { lines.append("Undo: " + status.undo) }
        lines += problem.undoNotes
        return lines + (settings.includeLogs ? status.log.map { "Log: " + $0 } : [])
    }

    private static func headline(of problem: Problem) -> String {
        let (start, message): (WallTime, String) = (problem.start, problem.status.message)
        guard let end = problem.status.endTime else {
            guard problem.isOfHost else { return problem.period + ": " + message }
            return
                "\(problem.status.updates > 0 ? "Update" : "Outage"): \(message) since \(start.text)"
        }
        let duration: String = HumanDuration.text(seconds: max(0, end.seconds(since: start)))
        guard problem.isOfHost else {
            return "\(problem.period), after \(duration). The problem was: \(message)"
        }
        let host: String =
            problem.subject.name
            + (problem.subject.namespace.isEmpty ? "" : " in " + problem.subject.namespace)
        return problem.spec.dismissedAt == nil
            ? "Ended: \(host) works again. It was down for \(duration), from \(start.text) to \(end.text)."
            : "Dismissed: the outage of \(host), which began at \(start.text)."
    }

    private static func text(_ problems: [Problem], _ settings: ClusterV1alpha1.Notifications)
        -> String
    {
        var text: String =
            settings.clusterName.isEmpty ? "" : "Cluster \(settings.clusterName.prefix(100))\n"
        let ordered: [Problem] = problems.sorted {
            $0.isOpen && $0.severity == .outage && !($1.isOpen && $1.severity == .outage)
        }
        for (index, problem) in ordered.enumerated() {
            let lines: [String] =
                [headline(of: problem)]
                + (problem.isOpen ? details(of: problem, settings).map { "  " + $0 } : [])
            guard text.utf8.count + lines[0].utf8.count < textBytesMax else {
                return text + "And \(problems.count - index) more: keelson status --since 1h\n"
            }
            for line in lines where text.utf8.count + line.utf8.count < textBytesMax {
                text += line + "\n"
            }
        }
        return text
    }
}

extension Problem {
    /// As in "Outage since 2027-01-02T02:14:00Z".
    package var period: String {
        if let end = status.endTime { return "Ended (\(start.text) to \(end.text))" }
        return "\(severity == .atRisk ? "At risk" : severity.rawValue) since \(start.text)"
    }

    fileprivate var identityLabels: [(String, String)] {
        [
            ("kind", subject.kind), ("namespace", subject.namespace), ("name", subject.name),
            ("reason", status.reason),
        ]
    }

    /// One series for each open problem, and their number, which is there even if it is zero.
    package static func metrics(of problems: [Problem], at now: WallTime) -> String {
        let escapes: [Unicode.Scalar: String] = ["\\": "\\\\", "\"": "\\\"", "\n": "\\n"]
        let series: [String] = problems.filter { $0.isOpen && !$0.spec.test }.map { problem in
            let labels: [(String, String)] =
                problem.identityLabels + [
                    ("severity", problem.severity.rawValue),
                    ("silenced", "\(problem.isSilenced(at: now))"),
                ]
            let pairs: [String] = labels.map { name, value in
                "\(name)=\"\(value.unicodeScalars.map { escapes[$0] ?? String($0) }.joined())\""
            }
            return "keelson_problem_open{\(pairs.joined(separator: ","))} 1\n"
        }
        return """
            # HELP keelson_problems The number of open problems.
            # TYPE keelson_problems gauge
            keelson_problems \(series.count)
            # HELP keelson_problem_open An open problem; see keelson status.
            # TYPE keelson_problem_open gauge

            """ + Set(series).sorted().joined()
    }
}
