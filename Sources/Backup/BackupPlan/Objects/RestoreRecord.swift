package import Messages
internal import ResourceModel

/// What a restore does with one object, as every command prints it.
package struct RestoreRecord: Sendable, Equatable {
    package enum Action: String, Sendable {
        case create, change, replace, same, skip, delete
    }

    package enum Expectation: String, Sendable {
        /// A workload that was paused or not ready at the moment, and is not waited for.
        case unready
        /// A pod without a controller that was ready at the moment, and is waited for.
        case ready
        /// Its controller may delete it at once.
        case transient
    }

    package var name: ObjectName
    package var action: Action
    package var note: String?
    package var fields: [String] = []
    /// Where the data of a claim comes from.
    package var volume: String?
    /// What will not work on the target as it did.
    package var caveats: [String] = []
    /// Why it was not done.
    package var error: String?
    package var expectation: Expectation?

    /// False for an object that the backup lacks, and `--prune` deletes or spares.
    package var isSaved: Bool = true

    package var writes: Bool { action != .same && action != .skip }

    package init(_ name: ObjectName, _ action: Action) { (self.name, self.action) = (name, action) }

    package init(_ step: RestoreStep) {
        self.init(step.name, .same)
        (note, caveats, expectation) = (step.note, step.caveats, step.expectation)
        switch step.action {
        case .create: action = .create
        case .change(let changes):
            action = step.replaces ? .replace : .change
            // kubectl's copy of the manifest repeats the other changes, so it is shown only alone.
            let others: [FieldChange] = changes.filter {
                !$0.path.hasSuffix("/last-applied-configuration\"]")
            }
            fields = (others.isEmpty ? changes : others).map(\.description)
            if changes.isEmpty { fields = ["(the value is not JSON)"] }
        case .none, .tie: break
        case .skip: action = .skip
        }
        fields += step.statusChanges
        if !step.statusChanges.isEmpty { action = .change }
    }

    package init(_ item: KeelsonV1.RestoredObject) {
        self.init(
            ObjectName(
                kind: item.resource, namespace: item.namespace,
                name: item.name),
            Action(rawValue: item.action) ?? .change)
        note = item.note
        volume = item.volume
        fields = item.fields
        error = item.error
        caveats = item.warnings
        expectation = item.expectation.flatMap(Expectation.init)
    }

    package var message: KeelsonV1.RestoredObject {
        KeelsonV1.RestoredObject(
            action: action.rawValue, resource: name.kind, namespace: name.namespace,
            name: name.name, note: note, volume: volume, error: error,
            expectation: expectation?.rawValue, fields: fields.isEmpty ? nil : fields,
            warnings: caveats.isEmpty ? nil : caveats)
    }

    /// As in `create configmaps default/a`, with details below. What is skipped without a note is only counted.
    package func lines(isDryRun: Bool) -> [String] {
        guard action != .skip || note != nil else { return [] }
        let verb: String = action == .same ? "same  " : (isDryRun ? "would " : "") + action.rawValue
        return ["\(verb) \(name)" + (note.map { " (\($0))" } ?? "")]
            + (fields + [volume].compactMap(\.self) + caveats.map { "warning: " + $0 }).map {
                "    " + $0
            }
    }

    /// For a claim that does not get the data of then, which must not be overlooked.
    package var warning: String? {
        name.kind == ObjectName.claims && action != .skip ? note.map { "\(name): \($0)" } : nil
    }
}

extension [RestoreRecord] {
    package func summary(isDryRun: Bool) -> String {
        func total(_ action: RestoreRecord.Action) -> Int {
            count { $0.action == action && $0.error == nil }
        }
        let kinds: [String] = Dictionary(grouping: filter { $0.action == .skip }, by: \.name.kind)
            .sorted { $0.key < $1.key }.map { "\($0.key) \($0.value.count)" }
        func part(_ action: RestoreRecord.Action) -> String {
            isDryRun
                ? "\(total(action)) to \(action.rawValue)" : "\(total(action)) \(action.rawValue)d"
        }
        let shown: [RestoreRecord.Action] =
            [.create, .change] + [.replace, .delete].filter { total($0) > 0 }
        return (isDryRun ? "Plan: " : "Objects: ") + shown.map(part).joined(separator: ", ")
            + ", \(total(.same)) unchanged, \(total(.skip)) skipped"
            + (kinds.isEmpty ? "" : " (\(kinds.joined(separator: ", ")))")
    }
}
