/// Names the next step of a volume's backup or restore, on a node of Keelson and on a stock
/// Kubernetes alike (docs/internals/formats/volume-backups.md). It has no I/O and no clock.
package struct VolumeRunPlanner: Sendable {
    package enum Goal: Sendable, Equatable {
        case backup
        case restore(source: String, backup: String)
        /// Take back what an expired run has left, and complete files that it has half replaced.
        case recover
    }

    package enum Step: Sendable, Hashable {
        /// Wait for another run, write this one's record, or remove it.
        case wait, record(VolumeRun), release
        /// Copy what can be copied early, run the pre hooks, take the state, and store it.
        case prepare, lock, capture, commit
        /// Run the post hooks of these pods. It fails only if a pod cannot be reached.
        case unlock([String])
        /// Examine the volume beside its pods, or after they have stopped.
        case look, inspect
        /// Stop the pods, and let them start again.
        case quiesce, resume
        /// Back up the present files, and delete them to make room.
        case save, clear
        /// Download the backup, put it in place, and check the result. `clear` and `install` fail if
        /// a pod has changed the files since `inspect`.
        case fetch, install, verify
    }

    package enum Outcome: Sendable {
        case done
        /// The volume holds its own data.
        case kept
        /// Only `--overwrite-volumes` allows what the restore would have to do.
        case refused(String)
        case failed(any Error)
    }

    private static let attemptsMax: Int = 3

    package var overwrites: Bool = false
    /// Whether the volume is the one that was backed up, or has been filled from that one.
    package var ownsFiles: Bool = false
    /// Whether the claim was created a moment ago, so that a look would only cost time.
    package var isNew: Bool = false
    /// Whether the download is outside the volume, so that the pods can run meanwhile.
    package var fetchesFirst: Bool = false
    /// Whether only one file or directory is restored. Adding it does not stop the pods, but replacing it does.
    package var isSinglePath: Bool = false
    package private(set) var outcome: Outcome?

    private let goal: Goal
    private var run: VolumeRun
    /// The steps that have succeeded in this attempt, and whose results still hold.
    private var done: Set<Step> = []
    private var attempts: Int = 1
    private var saves: Int = 0
    private var hasHeld: Bool = false
    private var hasWritten: Bool = false
    private var isLocked: Bool = false
    private var isOver: Bool = false

    package init(_ goal: Goal, id: String) {
        self.goal = goal
        run = VolumeRun(goal == .backup ? .backup : .restore, id: id)
    }

    /// Nil when the run has ended, and has an outcome.
    package mutating func next(_ seen: VolumeObservation) -> Step? {
        guard !isOver else { return nil }
        if isLocked, outcome != nil || done.contains(.capture) || !done.contains(.lock) {
            return .unlock(run.pods)
        }
        if seen.isClaimGone { end(.failed(VolumeError("the claim has been deleted"))) }
        guard let record = seen.record, record.id == run.id else {
            return hasHeld
                ? end(.failed(VolumeError("another run has taken over the claim"))) : acquire(seen)
        }
        if !hasHeld { run = record }
        hasHeld = true
        if seen.isClaimGone || (done.contains(.inspect) && seen.content != .partial) {
            run.backup = nil
        }
        if outcome == nil, let step = goal == .backup ? backUp(seen) : restore(seen) { return step }
        guard run.kind == .restore else { return .release }
        // No application is started on half of its files. The record stays, for a recovery.
        if run.backup != nil, !seen.isInUse, record.phase != .releasing {
            return goal == .recover ? enter(.stalled, seen) : nil
        }
        run.backup = nil
        return enter(.releasing, seen) ?? once(.resume) ?? .release
    }

    package mutating func succeed(_ step: Step) {
        done.insert(step)
        switch step {
        case .unlock: isLocked = false
        case .save:
            saves += 1
            done.remove(.inspect)
        case .verify: run.backup = nil
        case .release: isOver = true
        default: break
        }
    }

    /// - Parameter step: nil if the observation has failed.
    package mutating func fail(_ step: Step?, _ error: any Error, mayRetry: Bool) {
        // What cannot be taken back now stays in the record, for a recovery.
        if case .unlock? = step { isOver = true }
        if outcome != nil { isOver = true }
        if mayRetry, !isOver, attempts < Self.attemptsMax {
            attempts += 1
        } else if case .failed? = outcome {
            return
        } else {
            outcome = .failed(error)
        }
        done = []
        saves = 0
    }

    /// The loop of a shell whose steps block.
    package mutating func run(
        observe: () throws -> VolumeObservation, perform: (Step) throws -> Void,
        mayRetry: (any Error) -> Bool = { _ in false }
    ) {
        while !isOver {
            var step: Step?
            do {
                step = next(try observe())
                guard let step else { return }
                try perform(step)
                succeed(step)
            } catch {
                fail(step, error, mayRetry: mayRetry(error))
            }
        }
    }

    private mutating func acquire(_ seen: VolumeObservation) -> Step? {
        if goal == .recover {
            guard let record = seen.record, record.isExpired else { return end(.kept) }
            run.kind = record.kind
            if outcome != nil, !seen.isClaimGone { return nil }
        } else {
            // A volume that is only looked at need not wait for its backup.
            if outcome == nil, goal != .backup, seen.record?.kind != .restore,
                let step = checkWithoutFlag(seen)
            {
                return step
            }
            guard outcome == nil else { return nil }
        }
        guard let other = seen.record else { return .record(run) }
        guard other.isExpired, other.kind == .backup || goal != .backup else { return .wait }
        run.source = other.source
        run.backup = other.backup
        return (other.pods.isEmpty ? nil : once(.unlock(other.pods))) ?? .record(run)
    }

    private mutating func backUp(_ seen: VolumeObservation) -> Step? {
        if let step = once(.prepare) { return step }
        if !done.contains(.lock) {
            run.pods = seen.hookedPods
            if let step = enter(.quiesced, seen) { return step }
            isLocked = true
            return .lock
        }
        if let step = once(.capture) { return step }
        run.pods = []
        return enter(.saving, seen) ?? once(.commit) ?? end(.done)
    }

    /// Without the flag, no application is stopped, and a volume's own files stay.
    private mutating func checkWithoutFlag(_ seen: VolumeObservation) -> Step? {
        guard !overwrites, !isSinglePath, goal != .recover else { return nil }
        if ownsFiles, !done.contains(.quiesce), !hasWritten, seen.isInUse || !isNew {
            if let step = once(.look) { return step }
            if seen.content == .files {
                run.backup = nil
                return end(.kept)
            }
        }
        return seen.isInUse
            ? end(.refused("its volume does not hold the backup's data, and a pod is using it"))
            : nil
    }

    private mutating func restore(_ seen: VolumeObservation) -> Step? {
        if isSinglePath, run.backup != nil {
            return end(.refused("its volume is half restored, so restore all of it first"))
        }
        if done.contains(.install) { return (isSinglePath ? nil : once(.verify)) ?? end(.done) }
        if isSinglePath, !overwrites { return once(.fetch) ?? .install }
        if goal == .recover, seen.isInUse || (run.backup == nil && !hasWritten) {
            return end(.kept)
        }
        if let step = checkWithoutFlag(seen) { return step }
        if outcome == nil, seen.isInUse, done.contains(.quiesce) {
            let error = VolumeError("its pods keep starting: pause whatever scales them up")
            fail(nil, error, mayRetry: true)
        }
        guard outcome == nil else { return nil }
        if fetchesFirst, let step = once(.fetch) { return step }
        if !done.contains(.quiesce) { return enter(.quiesced, seen) ?? .quiesce }
        if let step = once(.inspect) { return step }
        let mayReplace: Bool =
            overwrites || (seen.content == .partial && (hasWritten || goal == .recover))
        if seen.content != .empty, !mayReplace {
            let text: String = seen.content == .files ? "has other files" : "is half restored"
            return end(seen.content == .files && ownsFiles ? .kept : .refused("its volume " + text))
        }
        if !done.contains(.fetch), !isSinglePath, seen.room == .insufficient {
            return end(
                .failed(VolumeError("the backup is larger than the volume: expand the claim")))
        }
        // Where the storage's clock is ahead, files look changed after any number of backups.
        if seen.content != .empty, !seen.isSaved, saves < 2 {
            return enter(.saving, seen) ?? .save
        }
        // One path is swapped by renames, so there is nothing that a recovery would have to complete.
        if isSinglePath { return once(.fetch) ?? .install }
        if done.contains(.fetch) { return write(.install, seen) }
        return seen.room == .inPlace && !done.contains(.clear) ? write(.clear, seen) : .fetch
    }

    private mutating func write(_ step: Step, _ seen: VolumeObservation) -> Step {
        run.backup = seen.record?.backup
        if case .restore(let source, let backup) = goal {
            run.source = source
            run.backup = backup
        }
        if let record = enter(.filling, seen) { return record }
        hasWritten = true
        done.remove(.inspect)
        return step
    }

    /// Nil once the record says so.
    private mutating func enter(_ phase: VolumeRun.Phase, _ seen: VolumeObservation) -> Step? {
        run.phase = phase
        run.isExpired = false
        var stored: VolumeRun? = seen.record
        stored?.isExpired = false
        return stored == run ? nil : .record(run)
    }

    private func once(_ step: Step) -> Step? { done.contains(step) ? nil : step }

    @discardableResult
    private mutating func end(_ result: Outcome) -> Step? {
        outcome = outcome ?? result
        return nil
    }
}
