internal import CJournal
package import JSONModel
internal import Primitives
internal import Synchronization

/// A child process's side of the quarantine: it notes in the journal which object each thread
/// works on, and sets aside those that its supervisor has blamed twice. In any other process there
/// is no journal and no suspect, and all work goes on.
///
/// SAFETY: the journal copies the subject during the call.
package enum Quarantine {
    /// What one component does about one object.
    package struct Work: Sendable {
        let component: String
        /// As in `Job shop/nightly`.
        let object: String

        package init(_ component: String, kind: String, namespace: String, name: String) {
            self.component = component
            object = namespace.isEmpty ? "\(kind) \(name)" : "\(kind) \(namespace)/\(name)"
        }

        var id: String { "\(component)\t\(object)" }
    }

    package enum Verdict: Sendable {
        /// With the subject to note for it.
        case proceed(String)
        /// With the message of its Event, the first time.
        case setAside(String?)
    }

    private struct State {
        /// By `Work.id`.
        var suspects: [String: Suspect] = [:]
        /// What is set aside now, by `Work.id`.
        var problems: [String: String] = [:]
    }

    private static let state: Mutex<State> = Mutex(State())

    /// For `keelson status`.
    package static var problems: [String] { state.withLock { $0.problems.values.sorted() } }

    /// Takes what the supervisor knows of earlier processes.
    package static func heed(_ suspects: [Suspect]) {
        state.withLock { $0.suspects = Dictionary(suspects.map { ($0.work, $0) }) { $1 } }
    }

    /// - Parameter object: nil if it is gone. Only a suspect's is looked at.
    package static func judge(_ work: Work, _ object: @autoclosure () -> JSON?) -> Verdict {
        let id: String = work.id
        guard let suspect = state.withLock({ $0.suspects[id] }) else { return .proceed(id) }
        let object: JSON? = object()
        let fingerprint: String = fingerprint(of: object)
        guard suspect.fingerprint == fingerprint else {
            state.withLock { $0.problems[id] = nil }
            return .proceed("\(id)\n\(fingerprint)")
        }
        guard object != nil else { return .setAside(nil) }
        let message: String =
            "\(work.object) is quarantined: it has stopped \(work.component) twice "
            + "(\(suspect.cause)). Edit or delete it"
        let isNew: Bool = state.withLock { $0.problems.updateValue(message, forKey: id) == nil }
        return .setAside(isNew ? message : nil)
    }

    /// Whether any version of the object has been set aside for this work.
    package static func hasCondemned(_ work: Work) -> Bool {
        state.withLock { !$0.suspects.isEmpty && $0.suspects[work.id]?.fingerprint != nil }
    }

    /// Stops reporting an object that is gone; nil for all, when this process stops working on them.
    package static func release(_ work: Work?) {
        state.withLock { state in
            guard !state.problems.isEmpty else { return }
            state.problems = state.problems.filter { problem in
                work.map { !problem.key.hasSuffix("\t" + $0.object) } ?? false
            }
        }
    }

    /// Runs synchronous work under a subject of `judge`.
    package static func noting<Result>(_ subject: String, _ body: () -> Result) -> Result {
        let slot: Int32 = unsafe keelson_journal_enter(subject)
        defer { keelson_journal_leave(slot) }
        return body()
    }

    /// Changes with whatever a user can edit, and with a deletion.
    private static func fingerprint(of object: JSON?) -> String {
        guard var object else { return "absent" }
        object["status"] = nil
        for name in ["resourceVersion", "managedFields"] { object["metadata"]?[name] = nil }
        return Base64.encode(Digest.sha256(object.encoded))
    }
}
