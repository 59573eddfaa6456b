internal import Diagnosis
package import Objects
internal import ResourceModel

extension SyncV1alpha1.ManifestSetStatus {
    /// The length of each list in the status.
    package static let entriesMax: Int = 30

    /// Sets the problems and the Ready condition.
    /// - Parameter waitingFor: what keeps the current revision from being Ready, if anything does.
    package mutating func summarize(
        _ failures: [SyncFailure], waitingFor: String?, at now: WallTime
    ) {
        var all: [SyncFailure] =
            failures.filter(\.reason.concernsSource) + commitProblems
            + failures.filter { !$0.reason.concernsSource }
        if let first = drift.first,
            !failures.contains(where: { $0.reason == .contested || $0.reason == .writeFailed })
        {
            all.append(
                SyncFailure(.drifted, "the cluster differs from the manifests: " + first.summary))
        }
        problems = all.prefix(Self.entriesMax).map { failure in
            .with {
                $0.reason = failure.reason.rawValue
                $0.message = failure.description
            }
        }
        if let first = all.first {
            setState(first.reason.rawValue, first.description, at: now)
        } else if let revision = currentRevision, revision.state == .ready, waitingFor == nil {
            setState(
                "Ready", "commit \(revision.shortCommit) is applied, and its objects are ready",
                at: now)
        } else {
            setState("Progressing", waitingFor ?? "reading the source", at: now)
        }
    }

    package mutating func setState(_ reason: String, _ message: String, at now: WallTime) {
        var list = Conditions(conditions.map(\.json))
        list.set("Ready", reason == "Ready" ? "True" : "False", reason, message, at: now)
        conditions = list.list.map { MetaV1.Condition($0) }
    }

    private var commitProblems: [SyncFailure] {
        history.enumerated().compactMap { index, revision in
            let name: String = "commit " + revision.shortCommit
            switch revision.state {
            case .invalid where index == 0:
                return .invalid("\(name) was not applied: \(revision.message)")
            case .rolledBack where index == 0:
                return SyncFailure(
                    .rolledBack,
                    "\(name) was rolled back to \(commit.prefix(8)): \(revision.message)")
            case .failed where revision.number == current:
                return SyncFailure(.failed, "\(name) is not Ready: \(revision.message)")
            default: return nil
            }
        }
    }
}

extension SyncV1alpha1.Difference {
    /// - Parameter hidesValues: for a set that decrypts files, where any field may hold a secret.
    package init(_ difference: Difference, of id: MemberID, hidesValues: Bool) {
        self.init(difference.json)
        object = id.description
        guard let values = difference.change?.shortValues else { return }
        live = hidesValues ? "***" : values.before
        declared = hidesValues ? "***" : values.after
    }

    package var summary: String {
        var author = Difference(nil)
        author.user = user.isEmpty ? nil : user
        author.manager = manager.isEmpty ? nil : manager
        author.time = time.isEmpty ? nil : time
        return "\(object): "
            + (path.isEmpty ? "deleted" : "\(path): \(live) instead of \(declared)")
            + (author.authorship.isEmpty ? "" : " (\(author.authorship))")
    }
}
