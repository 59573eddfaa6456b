internal import Diagnosis
package import Objects
internal import ResourceModel

extension SyncV1alpha1.Revision {
    package enum State: String, Sendable {
        case progressing = "Progressing"
        case ready = "Ready"
        /// Nothing of it was written.
        case invalid = "Invalid"
        case rolledBack = "RolledBack"
        /// It was not Ready in time, and stays applied.
        case failed = "Failed"
        case superseded = "Superseded"
    }

    package var state: State? {
        get { State(rawValue: phase) }
        set { phase = newValue?.rawValue ?? "" }
    }

    package var shortCommit: String { String(commit.prefix(8)) }
}

/// The life of a set's commits. The controller saves each transition before it acts on it.
extension SyncV1alpha1.ManifestSetStatus {
    package typealias Revision = SyncV1alpha1.Revision

    private static let historyMax: Int = 20

    package var currentRevision: Revision? { history.first { $0.number == current } }
    package var isRolledBack: Bool {
        history.contains { $0.number > current && $0.state == .rolledBack }
    }

    /// The newest revision, if it is of this commit.
    package func attempt(at commit: String, settings: String) -> Revision? {
        history.first.flatMap { $0.commit == commit && $0.settings == settings ? $0 : nil }
    }

    /// The newest revision that was written.
    package var latestAttempt: Revision? { history.first { $0.state != .invalid } }

    /// Records a commit that renders the same as the latest attempt. It takes that attempt's place, and nothing is written.
    package mutating func repeatLatest(as given: Revision) {
        guard let earlier = latestAttempt else { return }
        var revision: Revision = earlier
        (revision.commit, revision.subject, revision.time) = (
            given.commit, given.subject, given.time
        )
        (revision.settings, revision.inputs) = (given.settings, given.inputs)
        if !given.digest.isEmpty { revision.digest = given.digest }
        updateCurrent { if $0.state == .progressing { $0.state = .superseded } }
        record(revision)
        if lastReady == earlier.number { lastReady = history[0].number }
        if current == earlier.number { (current, commit) = (history[0].number, given.commit) }
    }

    package mutating func reject(_ given: Revision, because cause: String) {
        var revision: Revision = given
        revision.state = .invalid
        revision.message = cause
        record(revision)
    }

    package mutating func accept(_ given: Revision) {
        var revision: Revision = given
        revision.state = .progressing
        // A rollback would go back past the Job and the writes of the revision in between too.
        if let previous = currentRevision, previous.state != .ready {
            if revision.job.isEmpty { revision.job = previous.job }
            revision.writer = previous.writer
            // Once data may have changed, only the earlier backup fits the last Ready commit.
            if lastReady == 0 || !(previous.job + previous.writer).isEmpty {
                revision.backup = previous.backup
            }
        }
        updateCurrent { if $0.state == .progressing { $0.state = .superseded } }
        record(revision)
        enforce(history[0])
    }

    /// The revisions that were accepted since the cluster was last at the Ready one, the newest first.
    package var revisionsOnTrial: [Revision] {
        history.prefix { $0.number > lastReady && $0.state != .rolledBack }
            .filter { $0.state != .invalid }
    }

    /// The backup from before a commit on trial may have changed data; empty if none has.
    var backupToReturnTo: String {
        guard let revision = currentRevision else { return "" }
        guard revision.backup.isEmpty, !revision.writer.isEmpty else { return revision.backup }
        return revisionsOnTrial.first { !$0.backup.isEmpty }?.backup ?? ""
    }

    /// When the cluster last left the Ready revision, since 1970.
    package var trialStartSeconds: Int64 {
        revisionsOnTrial.last.flatMap { Timestamp.seconds($0.time) } ?? 0
    }

    package mutating func markReady() {
        updateCurrent {
            $0.state = .ready
            $0.message = ""
        }
        lastReady = current
    }

    /// Gives up on the current revision, and returns to the last Ready one if the policy allows it.
    /// - Parameter danger: what forbids a rollback under every policy.
    package mutating func fail(
        because cause: String, rollback policy: String, danger: String? = nil
    ) {
        let target: Revision? = history.first { $0.number == lastReady }
        let obstacle: String? =
            if target == nil { "there is no Ready commit to return to" } else if policy == "Never" {
                "spec.rollback is Never"
            } else if let reason = currentRevision?.dataObstacle(under: policy) {
                reason + ", and spec.rollback is not Always"
            } else { danger }
        updateCurrent {
            $0.state = obstacle == nil ? .rolledBack : .failed
            let advice: String =
                $0.restoreCommand.map {
                    ". Push a fix, or take back program and data with: keelson " + $0
                }
                ?? ""
            $0.message = cause + (obstacle.map { ". It stays applied, since " + $0 + advice } ?? "")
        }
        if let target, obstacle == nil { enforce(target) }
    }

    /// Drops a revision whose saved objects are lost, so that the source is rendered again.
    package mutating func forget(_ number: Int) {
        history.removeAll { $0.number == number }
        if lastReady == number { lastReady = 0 }
        if current == number { enforce(Revision([:])) }
    }

    private mutating func enforce(_ revision: Revision) {
        current = revision.number
        commit = revision.commit
        applied = false
    }

    private mutating func record(_ given: Revision) {
        var revision: Revision = given
        var earlier: [Revision] = history
        if let repeated = attempt(at: given.commit, settings: given.settings),
            repeated.state == .invalid
        {
            if given.state == .invalid { revision.time = repeated.time }
            earlier.removeFirst()
        }
        revision.number = (earlier.first?.number ?? 0) + 1
        let needed: [Int?] = [
            current, lastReady, earlier.first { $0.state == .rolledBack }?.number,
        ]
        history =
            [revision]
            + earlier.enumerated().filter { $0 + 1 < Self.historyMax || needed.contains($1.number) }
            .map(\.element)
    }

    package mutating func updateCurrent(_ change: (inout Revision) -> Void) {
        if let index = history.firstIndex(where: { $0.number == current }) {
            change(&history[index])
        }
    }
}
