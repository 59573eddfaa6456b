internal import ClusterAccess
internal import ClusterPlanning
internal import CommandSupport
internal import Diagnosis
internal import HostSystem
internal import Kinds
internal import Objects
internal import ProblemPlanning
internal import ResourceModel

/// Reads and prints the Problems that the controller has kept.
enum RecordedProblems {
    static func path(in namespace: String) -> String {
        "/apis/keelson.dev/v1alpha1" + (namespace.isEmpty ? "" : "/namespaces/" + namespace)
            + "/problems"
    }

    /// The oldest comes first.
    static func all(in namespace: String, _ session: Session) throws -> [Problem] {
        try session.client.call("GET", path(in: namespace))[items: "items"].map { Problem($0) }
            .filter { !$0.spec.test }.sorted { $0.start < $1.start }
    }

    /// None where the cluster keeps no Problems, or the user may not read them.
    static func visible(in namespace: String, _ session: Session) throws -> [Problem] {
        do {
            return try all(in: namespace, session)
        } catch let failure as APIFailure where [403, 404].contains(failure.code) {
            return []
        }
    }

    /// - Parameters:
    ///   - places: Empty for all objects.
    ///   - isGone: Whether an open Problem is over. The controller ends it only after a quiet time.
    static func ended(
        within seconds: Int64, about places: [ObjectPlace], in namespace: String,
        _ session: Session, isGone: (Problem) -> Bool
    ) throws -> [Problem] {
        do {
            return try all(in: namespace, session).filter { problem in
                let hasEnded: Bool =
                    problem.status.endTime.map { $0.seconds >= Standard.nowSeconds - seconds }
                    ?? isGone(problem)
                guard hasEnded, problem.severity != .note else { return false }
                return places.isEmpty
                    || places.contains {
                        $0.id == problem.subject || problem.status.affects.contains($0.id.shortName)
                    }
            }
        } catch let failure as APIFailure where failure.code == 404 {
            throw CommandFailure(
                "--since needs a server that keeps Problems: Keelson 0.5.0 or later")
        }
    }

    static func lines(ofEnded problem: Problem) -> [String] {
        lines(problem, problem.isOpen ? "Ending (began \(problem.start.text))" : problem.period)
    }

    private static func lines(_ problem: Problem, _ period: String) -> [String] {
        let status: ClusterV1alpha1.ProblemStatus = problem.status
        var lines: [String] = ["\(period): \(status.message)"]
        if !status.cause.isEmpty { lines.append("  Cause: " + status.cause) }
        if !status.affects.isEmpty {
            lines.append("  Affects: " + status.affects.joined(separator: ", "))
        }
        lines += status.log.map { "  Log: " + $0 }
        return lines + status.changes.map { "  Changed before: " + $0 }
    }

    /// A rollback deletes the pods, so only these still have their last lines.
    static func lines(ofSet name: String, _ session: Session) throws -> [String] {
        try visible(in: "", session).filter { $0.status.manifestSet == name }.suffix(3).flatMap {
            lines($0, $0.period)
        }
    }

    static func seconds(_ text: String, flag: String) throws -> Int64 {
        guard let milliseconds = PolicyDuration.milliseconds(text), milliseconds >= 1_000 else {
            throw CommandFailure(
                "invalid --\(flag) \(GoText.quoted(text)): expected a duration such as 30m, 12h or 7d"
            )
        }
        return milliseconds / 1_000
    }
}
