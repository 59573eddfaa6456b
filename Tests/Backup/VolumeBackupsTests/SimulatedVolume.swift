import VolumeProtocol

/// A claim with one workload, on which runs of the real planner take their steps. A file is a number.
struct SimulatedVolume {
    /// Each takes one safeguard out of the runs, by falsifying an observation or dropping a step.
    enum Fault: CaseIterable {
        case takesMarkedVolumeForEmpty, trustsRetainedVolume, trustsRecreatedClaim
        case staysLockedAfterFailedSnapshot, forgetsHooksInCrash, staysScaledDownAfterFailure
        case trustsRestorePoint, ignoresOtherRuns, ignoresRoom, replacesUnseenFiles
    }

    enum Command: CaseIterable {
        case backup, restore, overwrite, recover
    }

    enum UserAction: CaseIterable {
        case nothing, write, scaleUpAndWrite, writeAndScaleDown, deleteClaim, recreateClaim,
            loseDisk
    }

    struct Run {
        let command: Command
        let id: String
        var planner: VolumeRunPlanner
        var seen = VolumeObservation()
        var inspected: Set<Int> = []
        var foundRecord = false
    }

    static let backup: Set<Int> = [0]

    var files: Set<Int> = [0, 1]
    var isOriginal = true
    var isRunning = true
    var hasRoom = true
    var snapshotFails = false
    var fault: Fault?
    var record: VolumeRun?
    private(set) var violations: Set<String> = []
    private var saved = backup
    private var exists = true
    private var isPartial = false
    private var isPaused = false
    private var isLocked = false

    static func with(_ change: (inout Self) -> Void) -> Self {
        var volume = Self()
        change(&volume)
        return volume
    }

    mutating func begin(_ command: Command, id: String) -> Run {
        let goals: [Command: VolumeRunPlanner.Goal] = [.backup: .backup, .recover: .recover]
        var planner = VolumeRunPlanner(
            goals[command] ?? .restore(source: "claim", backup: "0"), id: id)
        planner.overwrites = command == .overwrite
        planner.ownsFiles = isOriginal || fault == .trustsRecreatedClaim
        if command == .overwrite {
            // The restore point.
            saved.formUnion(files)
        }
        return Run(
            command: command, id: id, planner: planner, foundRecord: record?.kind == .restore)
    }

    func next(_ run: inout Run) -> VolumeRunPlanner.Step? {
        run.seen.record = record
        if fault == .ignoresOtherRuns { run.seen.record?.isExpired = true }
        if fault == .forgetsHooksInCrash, record?.id != run.id { run.seen.record?.pods = [] }
        run.seen.isClaimGone = !exists && run.command != .backup
        run.seen.isInUse = isRunning
        run.seen.hookedPods = isRunning ? ["pod"] : []
        return run.planner.next(run.seen)
    }

    /// Until the run ends, or has to wait for another.
    mutating func finish(_ run: inout Run) {
        for _ in 0..<200 { guard advance(&run) else { return } }
        violations.insert("a run does not end")
    }

    mutating func advance(_ run: inout Run) -> Bool {
        guard let step = next(&run), step != .wait else { return false }
        do {
            try perform(step, &run)
            run.planner.succeed(step)
        } catch {
            run.planner.fail(step, error, mayRetry: true)
        }
        return true
    }

    mutating func perform(_ step: VolumeRunPlanner.Step, _ run: inout Run) throws {
        switch step {
        case .record(let new):
            require(
                record == nil || record?.id == run.id || record?.isExpired == true,
                "two runs hold the claim")
            record = new
        case .release: record = nil
        case .prepare: require(!isLocked, "the application stays locked")
        case .lock: isLocked = isRunning
        case .capture where snapshotFails:
            snapshotFails = false
            throw VolumeError("no backup target")
        case .capture:
            run.inspected = files
        case .unlock
        where fault == .staysLockedAfterFailedSnapshot && run.command == .backup
            && run.inspected.isEmpty:
            break
        case .unlock(let pods): if !pods.isEmpty { isLocked = false }
        case .commit: saved.formUnion(run.inspected)
        case .look, .inspect: inspect(&run)
        case .quiesce:
            require(
                !isRunning || run.command == .overwrite,
                "the application is stopped without the flag")
            if isRunning { isPaused = true }
            stopPod()
        case .resume:
            if fault == .staysScaledDownAfterFailure, case .failed? = run.planner.outcome { return }
            require(
                !isPartial || isRunning || !isPaused, "the application starts on half of its files")
            if isPaused { isRunning = exists }
            isPaused = false
        case .save: saved.formUnion(files)
        case .fetch: if !hasRoom, !files.isEmpty { throw VolumeError("no space left") }
        case .clear, .install:
            guard files == run.inspected || fault == .replacesUnseenFiles else {
                throw VolumeError("changed")
            }
            require(files.isSubset(of: saved), "data is lost")
            require(
                files.isEmpty || run.command == .overwrite || isPartial,
                "data is replaced without the flag")
            require(!isRunning && record?.id == run.id, "the volume is written without being held")
            isPartial = step == .clear
            files = isPartial ? [] : Self.backup
        case .verify:
            guard !files.isEmpty else { throw VolumeError("empty") }
            isOriginal = true
        case .wait: break
        }
    }

    private func inspect(_ run: inout Run) {
        run.inspected = files
        run.seen.content = isPartial ? .partial : files.isEmpty ? .empty : .files
        run.seen.isSaved = files.isSubset(of: saved) || fault == .trustsRestorePoint
        run.seen.room = hasRoom || files.isEmpty || fault == .ignoresRoom ? .beside : .inPlace
        if fault == .takesMarkedVolumeForEmpty, run.foundRecord { run.seen.content = .empty }
        if fault == .trustsRetainedVolume, isOriginal, !isPartial { run.seen.content = .files }
    }

    mutating func act(_ action: UserAction) {
        switch action {
        case .nothing: break
        case .write: if isRunning { files.insert(2) }
        case .scaleUpAndWrite, .writeAndScaleDown:
            isRunning = true
            files.insert(2)
            if action == .writeAndScaleDown { stopPod() }
        case .deleteClaim, .recreateClaim, .loseDisk:
            stopPod()
            files = action == .recreateClaim ? [3] : []
            isPartial = false
            exists = action != .deleteClaim
            if action != .loseDisk { isOriginal = false }
        }
    }

    /// For a run that nothing has disturbed.
    mutating func checkOutcome(of run: Run) {
        guard [.restore, .overwrite].contains(run.command), exists else { return }
        switch run.planner.outcome {
        case .done?: require(files == Self.backup, "success without the data")
        case .kept?:
            require(
                isOriginal && !files.isEmpty && !isPartial && run.command == .restore,
                "success without the data")
        case .refused?: require(run.command == .restore, "the flag is ignored")
        case .failed?: violations.insert("a restore fails without a cause")
        case nil: break
        }
    }

    mutating func checkEnd() {
        require(!isLocked, "the application stays locked")
        require(!isPaused, "the workload stays scaled down")
        require(record == nil, "a record is left")
    }

    private mutating func stopPod() {
        isRunning = false
        isLocked = false
    }

    private mutating func require(_ condition: Bool, _ violation: String) {
        if !condition { violations.insert(violation) }
    }
}
