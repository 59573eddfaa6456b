internal import Diagnosis
internal import Objects
package import ResourceModel

/// What writing a commit does to each object that it changes.
package struct CommitPlan: Sendable {
    package enum Action: Sendable {
        case create
        case change([Difference])
        /// The object exists outside the set. The text says whose it is, if that is known.
        case adopt([Difference], from: String?)
        /// It is deleted and created, because an immutable field changes.
        case replace(isAdopted: Bool)

        package init(_ all: [Difference], to live: JSON, in set: ManifestSet) {
            let marks: [String] = [Inventory.memberLabel, Inventory.setAnnotation]
            let differences: [Difference] = all.filter { difference in
                guard let change = difference.change, change.path.hasPrefix("metadata.") else {
                    return true
                }
                // A new map of labels or annotations overwrites nothing.
                return !marks.contains(where: change.path.hasSuffix)
                    && (change.before != nil || change.after.objectValue == nil)
            }
            let owner: String? = Inventory.owner(of: live)
            let managers: [String] = Resource(live).metadata.managedFields.map(\.manager)
            self =
                owner == set.name
                ? .change(differences)
                : .adopt(
                    differences,
                    from: owner.map { "manifestset/" + $0 } ?? managers.first(
                        where: ManualFields.formerTools.contains)
                        ?? managers.first(where: ManualFields.isPerson))
        }
    }

    package var actions: [MemberID: Action] = [:]
    /// For a set that decrypts files, where any field may hold a secret.
    private let hidesValues: Bool

    package init(hidesValues: Bool) { self.hidesValues = hidesValues }

    package var absent: Set<MemberID> { ids { if case .create = $0 { true } else { false } } }
    package var adopted: Set<MemberID> {
        ids {
            switch $0 {
            case .adopt, .replace(isAdopted: true): true
            default: false
            }
        }
    }
    package var replaced: Set<MemberID> { ids { if case .replace = $0 { true } else { false } } }

    /// What a person would not expect from reading the commit.
    package func surprises(in commit: RenderedCommit) -> [String] {
        var sources: [String: [MemberID]] = [:]
        var lines: [String] = []
        for id in actions.keys.sorted() {
            switch actions[id] {
            case .adopt(let differences, let source):
                sources[source.map { " from " + $0 } ?? "", default: []].append(id)
                lines += differences.filter { $0.change?.before != nil }.map {
                    "overwrites \(id): " + text($0)
                }
            case .change(let differences):
                lines += differences.filter { $0.manager.map(ManualFields.isPerson) == true }.map {
                    "overwrites \(id): " + text($0)
                }
            case .replace: lines.append("replaces \(id), because an immutable field changes")
            case .create, nil: break
            }
        }
        let programs: [MemberID] = SyncSchedule(commit).hooks.filter(\.runsProgram).map(\.id)
        return sources.sorted { $0.key < $1.key }.map { "adopts\($0.key): " + Self.list($0.value) }
            + (programs.isEmpty ? [] : ["runs the hooks " + Self.list(programs)]) + lines
    }

    /// All of it, in the form of `keelson plan`.
    package func lines(for commit: RenderedCommit) -> [String] {
        let objects: [String] = actions.sorted { $0.key < $1.key }.flatMap {
            id, action -> [String] in
            switch action {
            case .create: ["+ \(id)"]
            case .replace: ["! \(id)   is deleted and created, because an immutable field changes"]
            case .change(let differences):
                [(differences.isEmpty ? "= " : "~ ") + id.description]
                    + differences.map { "    " + text($0) }
            case .adopt(let differences, let source):
                ["~ \(id)   is adopted" + (source.map { " from " + $0 } ?? "")]
                    + differences.map { "    " + text($0) }
            }
        }
        return objects
            + SyncSchedule(commit).hooks.map {
                "> \($0.id)   "
                    + ($0.timing.phase == .definitions
                        ? "is created if it is missing" : "is a hook")
            }
    }

    private func ids(where isWanted: (Action) -> Bool) -> Set<MemberID> {
        Set(actions.filter { isWanted($0.value) }.keys)
    }

    private func text(_ difference: Difference) -> String {
        guard let change = difference.change else { return "" }
        let values: (before: String, after: String) = change.shortValues
        return hidesValues ? change.path : "\(change.path): \(values.before) -> \(values.after)"
    }

    private static func list(_ ids: [MemberID]) -> String {
        ids.prefix(20).map(\.description).joined(separator: ", ")
            + (ids.count > 20 ? " and \(ids.count - 20) more" : "")
    }
}
