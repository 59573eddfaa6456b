package import Messages

/// The steps of every restore into a running cluster, of objects and of volumes, on Keelson and on a stock Kubernetes
/// (docs/reference/RESTORE.md). It names one step at a time, and hears how that has ended.
///
/// Nothing is written before the restore point is saved. So a command that dies at any step has either changed
/// nothing, or has printed its undo.
package struct RestoreMachine: Sendable {
    package struct Options: Sendable {
        package var isDryRun: Bool = false
        /// Whether a person confirms the plan.
        package var asks: Bool = false
        /// Whether a volume whose backup fails is overwritten all the same.
        package var allowsDataLoss: Bool = false
        /// Whether the restore ends only when the volumes have their data.
        package var waits: Bool = true

        package init() {}
    }

    package enum Step: Sendable, Equatable {
        /// Compare the backup with the cluster. Changes are always validated, new objects only with `validatesAll`.
        case plan(validatesAll: Bool)
        /// Show the plan, which the command may refuse.
        case review
        case confirm
        /// Let the command stop what would undo the restore.
        case prepare
        /// Back up a volume that will be overwritten.
        case saveVolume(ObjectName)
        case savePoint
        /// Write and prune the objects, and ask for the data of their claims.
        case write
        /// Wait for volumes and workloads.
        case wait
        /// Wait until the controllers have seen the objects.
        case converge
        /// Back up a claim whose data so far is only in the backups of an earlier claim of its name.
        case saveRestored(ObjectName)
        case readBack
        /// Take back the overwrites that have not begun.
        case cancel([KeelsonV1.RestoredVolume])
    }

    package enum Event: Sendable {
        /// For a step that has no result.
        case done
        case planned([RestoreRecord], volumes: [KeelsonV1.RestoredVolume])
        case declined
        /// The time of the backup; nil if the volume has no data.
        case savedVolume(time: String?)
        case volumeNotSaved(reason: String)
        case wrote([RestoreRecord], volumes: [KeelsonV1.RestoredVolume])
        case found([RestoreFinding])
        /// What a plan would still write, and the deleted objects that exist again.
        case readBack([RestoreRecord], survivors: [ObjectName])
        /// Ctrl-C. It takes the place of the next step.
        case interrupted
    }

    package enum Outcome: Sendable, Equatable {
        case dryRun
        /// The cluster is as the backup has it.
        case unchanged
        case restored
        /// Nothing was changed.
        case refused(String)
        case interrupted
    }

    package private(set) var outcome: Outcome = .restored
    package private(set) var plan: [RestoreRecord] = []
    /// Nil until the step `write` has ended.
    package private(set) var written: [RestoreRecord]?
    /// The claims whose data is on its way, or would be.
    package private(set) var volumes: [KeelsonV1.RestoredVolume] = []
    /// For the restore point: the overwritten claims, each with the time of its backup.
    package private(set) var savedVolumes: [ObjectName: String] = [:]
    package private(set) var findings: [RestoreFinding] = []

    private let options: Options
    private var steps: [Step]
    private var isConfirmed: Bool = false

    package init(_ options: Options) {
        self.options = options
        steps = [.plan(validatesAll: options.isDryRun || options.asks), .review]
    }

    /// Nil when the restore has ended.
    package var step: Step? { steps.first }

    package var changesAnything: Bool { plan.contains(where: \.writes) || !volumes.isEmpty }

    /// Whether Ctrl-C has to be heard as an event, because there are overwrites to cancel. Elsewhere it may end the process.
    package var catchesInterrupts: Bool {
        [.savePoint, .write, .wait].contains(step) && !overwritten.isEmpty
    }

    private var overwritten: [KeelsonV1.RestoredVolume] { volumes.filter(\.overwrites) }

    package mutating func handle(_ event: Event) {
        guard !steps.isEmpty else { return }
        switch (steps.removeFirst(), event) {
        case (_, .interrupted):
            outcome = .interrupted
            steps = written == nil || overwritten.isEmpty ? [] : [.cancel(overwritten)]
        case (_, .planned(let records, let claims)): adopt(records, claims)
        case (.review, _): begin()
        case (.confirm, .done):
            // The second plan gives the restore point what has changed meanwhile.
            (isConfirmed, steps) = (true, [.plan(validatesAll: false), .prepare])
        case (.confirm, _): refuse("")
        case (.prepare, _):
            steps = overwritten.map { .saveVolume(ObjectName(claim: $0)) } + [.savePoint, .write]
        case (.saveVolume(let claim), .savedVolume(let time)): savedVolumes[claim] = time
        case (.saveVolume(let claim), .volumeNotSaved(let reason)):
            guard options.allowsDataLoss else {
                return refuse(
                    ": cannot back up \(claim) before overwriting it: \(reason). "
                        + "Give --allow-data-loss to go on without an undo for it")
            }
            findings.append(
                RestoreFinding(
                    claim, "was not backed up, so the undo does not cover its data: " + reason))
        case (_, .wrote(let records, let claims)):
            (written, volumes) = (records, claims)
            let recreated: [Step] = claims.filter(\.isRecreated).map {
                .saveRestored(ObjectName(claim: $0))
            }
            steps =
                options.waits
                ? [.wait, .converge] + recreated + [.readBack] : [.converge, .readBack]
        case (.saveRestored(let claim), .volumeNotSaved(let reason)):
            findings.append(
                RestoreFinding(claim, "has no backup of its restored data yet: " + reason))
        case (_, .found(let more)): findings += more
        case (_, .readBack(let records, let survivors)):
            findings += RestoreFinding.all(
                planned: plan.filter { $0.action != .delete }, written: written ?? [],
                again: records,
                survivors: survivors)
        default: break
        }
    }

    private mutating func adopt(_ records: [RestoreRecord], _ claims: [KeelsonV1.RestoredVolume]) {
        func losses(_ records: [RestoreRecord], _ claims: [KeelsonV1.RestoredVolume]) -> Set<
            ObjectName
        > {
            Set(
                records.filter { [.delete, .replace].contains($0.action) }.map(\.name)
                    + claims.filter(\.overwrites).map(ObjectName.init(claim:)))
        }
        guard !isConfirmed || losses(records, claims).isSubset(of: losses(plan, volumes)) else {
            return refuse(": the cluster has changed since the plan. Run the command again")
        }
        (plan, volumes) = (records, claims)
    }

    private mutating func begin() {
        if options.isDryRun {
            outcome = .dryRun
        } else if changesAnything {
            steps = [options.asks ? .confirm : .prepare]
        } else {
            (outcome, steps) = (.unchanged, options.waits ? [.wait] : [])
        }
    }

    private mutating func refuse(_ reason: String) {
        (outcome, steps) = (.refused("nothing was changed" + reason), [])
    }
}

extension ObjectName {
    package init(claim: KeelsonV1.RestoredVolume) {
        self.init(kind: Self.claims, namespace: claim.namespace, name: claim.name)
    }
}
