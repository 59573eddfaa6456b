internal import Objects
package import ResourceModel

/// An object that is created at one moment of a sync, and is neither corrected nor pruned afterwards.
package struct Hook: Sendable {
    package enum Phase: String, Sendable {
        /// The `crds` directory of a chart. What exists already is left alone.
        case definitions
        case before
        /// After the objects of its wave.
        case beside
        case after
        case afterReady
    }

    package enum Deletion: String, Sendable { case beforeCreation, afterSuccess, afterFailure }

    package struct Timing: Equatable, Sendable {
        package let phase: Phase
        /// Helm's weight, or Argo CD's wave.
        var order: Int = 0
        /// Helm runs one hook at a time, and Argo CD a whole wave.
        package var isSerial: Bool = false
        var deletions: [Deletion] = []
    }

    package internal(set) var object: DeclaredObject
    package let timing: Timing

    package var id: MemberID { object.id }
    package var runsProgram: Bool { id.isJob || id.groupKind == "Pod" }

    /// No policy deletes what holds data.
    package func isDeleted(_ moment: Deletion) -> Bool {
        guard !id.isIrreplaceable else { return false }
        // The Job of an earlier sync cannot run again, whatever its policy says.
        return timing.deletions.contains(moment) || moment == .beforeCreation && runsProgram
    }

    package func health(of live: JSON) -> MemberHealth {
        if id.groupKind == "Pod", ![.succeeded, .failed].contains(Pod(live).phase) {
            return .waiting("\(id) has not ended")
        }
        return runsProgram || id.isDefinition
            ? MemberHealth(builtIn: live) ?? .ready(hasPods: false) : .ready(hasPods: false)
    }
}

/// One step of writing a commit. The next begins when it is complete.
package enum SyncStep: Sendable {
    case backUp
    /// Writes the objects of this wave and of all earlier ones.
    case apply(wave: Int)
    /// Waits until the objects that have been written are healthy.
    case awaitHealth
    /// - Parameter earlier: the hooks that have succeeded, and are deleted if one of these fails.
    case run([Hook], earlier: [Hook])
    case delete([Hook])

    var wave: Int? { if case .apply(let wave) = self { wave } else { nil } }
}

/// The order in which a commit is written.
package struct SyncSchedule: Sendable {
    package private(set) var steps: [SyncStep] = []

    package init(_ commit: RenderedCommit) {
        let beside: [Hook] = commit.hooks.filter { $0.timing.phase == .beside }
        var waves: [Int] = Set(commit.objects.values.map(\.wave) + beside.map(\.timing.order))
            .sorted()
        if commit.needsBackup { steps.append(.backUp) }
        if waves.first == DeclaredObject.firstWave, waves.count > 1 || !commit.hooks.isEmpty {
            waves.removeFirst()
            // Otherwise the order of the kinds is enough.
            if !commit.hooks.isEmpty { steps.append(.apply(wave: DeclaredObject.firstWave)) }
        }
        add(.definitions, of: commit)
        add(.before, of: commit)
        for wave in waves {
            steps.append(.apply(wave: wave))
            let own: [Hook] = beside.filter { $0.timing.order == wave }
            if !own.isEmpty { steps.append(.run(own, earlier: [])) }
            if wave != waves.last { steps.append(.awaitHealth) }
        }
        add(.after, of: commit)
        if commit.hooks.contains(where: { $0.timing.phase == .afterReady }) {
            steps.append(.awaitHealth)
        }
        add(.afterReady, of: commit)
        delete(commit.hooks.filter { !$0.timing.isSerial })
    }

    /// In the order in which they run.
    var hooks: [Hook] {
        steps.flatMap { step -> [Hook] in if case .run(let hooks, _) = step { hooks } else { [] } }
    }

    /// The last wave among the first steps; nil if they write none.
    package func wave(inFirst count: Int) -> Int? {
        steps.prefix(count).compactMap(\.wave).last
    }

    private mutating func add(_ phase: Hook.Phase, of commit: RenderedCommit) {
        let hooks: [Hook] = commit.hooks.filter { $0.timing.phase == phase }.sorted {
            ($0.timing.order, $0.id.name) < ($1.timing.order, $1.id.name)
        }
        var groups: [[Hook]] = []
        for hook in hooks {
            if let last = groups.last?.last, !hook.timing.isSerial, !last.timing.isSerial,
                last.timing.order == hook.timing.order
            {
                groups[groups.count - 1].append(hook)
            } else {
                groups.append([hook])
            }
        }
        var done: [Hook] = []
        for group in groups {
            steps.append(.run(group, earlier: done.filter { $0.isDeleted(.afterSuccess) }))
            done += group.filter(\.timing.isSerial)
        }
        delete(done.reversed())
    }

    private mutating func delete(_ hooks: [Hook]) {
        let deleted: [Hook] = hooks.filter { $0.isDeleted(.afterSuccess) }
        if !deleted.isEmpty { steps.append(.delete(deleted)) }
    }
}
