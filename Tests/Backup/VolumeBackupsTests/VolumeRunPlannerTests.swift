import Testing
import VolumeProtocol

@Suite struct VolumeRunPlannerTests {
    /// What happens to the first run at one of its steps.
    enum Stop: CaseIterable {
        case crashBefore, crashMidway, crashAfter, errorBefore, errorAfter, interruption
        /// It goes on after the second run, which finds its record alive or expired.
        case pause, longPause
    }

    static let volumes: [SimulatedVolume] = [
        .with { _ in }, .with { $0.hasRoom = false }, .with { $0.snapshotFails = true },
        .with { $0.isOriginal = false }, .with { $0.isRunning = false }, .with { $0.files = [] },
        .with { $0.act(.loseDisk) },
    ]

    @Test(
        arguments: [
            (false, nil, [.fetch, .install, .resume, .release]),
            (
                true, nil,
                [.quiesce, .inspect, .save, .inspect, .fetch, .install, .resume, .release]
            ),
            (false, "half", []), (true, "half", []),
        ] as [(Bool, String?, [VolumeRunPlanner.Step])])
    func `one path is added beside the pods, and replaced after they stop and are backed up`(
        overwrites: Bool, unfinished: String?, expected: [VolumeRunPlanner.Step]
    ) {
        var planner = VolumeRunPlanner(.restore(source: "claim", backup: "0"), id: "run")
        (planner.isSinglePath, planner.ownsFiles, planner.overwrites) = (true, true, overwrites)
        var seen = VolumeObservation()
        // The whole backup would not fit.
        (seen.content, seen.room, seen.isInUse) = (.files, .insufficient, unfinished == nil)
        if let unfinished {
            seen.record = VolumeRun(.restore, id: "earlier")
            (seen.record!.backup, seen.record!.isExpired) = (unfinished, true)
        }
        var steps: [VolumeRunPlanner.Step] = []
        while let step = planner.next(seen) {
            if case .record(let run) = step {
                // A recovery would restore all of the backup that the record names.
                #expect(run.backup == unfinished)
                seen.record = run
            } else {
                steps.append(step)
            }
            if step == .quiesce { seen.isInUse = false }
            if step == .save { seen.isSaved = true }
            planner.succeed(step)
        }
        #expect(steps == expected)
    }

    /// Tries every order, or stops at the first that shows `wanted`.
    /// - Returns: for each violation, an order that shows it.
    static func explore(_ fault: SimulatedVolume.Fault?, until wanted: String = "") -> [String:
        String]
    {
        var found: [String: String] = [:]
        for (index, start) in volumes.enumerated() {
            for command in [.backup, .restore, .overwrite] as [SimulatedVolume.Command] {
                var volume = start
                volume.fault = fault
                var first = volume.begin(command, id: "first")
                for count in 0..<200 where found[wanted] == nil {
                    for stop in Stop.allCases {
                        for action in SimulatedVolume.UserAction.allCases {
                            for second in SimulatedVolume.Command.allCases {
                                for violation in play(volume, first, stop, action, second)
                                where found[violation] == nil {
                                    found[violation] =
                                        "volume \(index), \(command), \(stop) at step \(count), \(action), \(second)"
                                }
                            }
                        }
                    }
                    guard volume.advance(&first) else { break }
                }
            }
        }
        return found
    }

    static func play(
        _ start: SimulatedVolume, _ run: SimulatedVolume.Run, _ stop: Stop,
        _ action: SimulatedVolume.UserAction, _ command: SimulatedVolume.Command
    ) -> Set<String> {
        var volume = start
        var first = run
        let isCrash = [.crashBefore, .crashMidway, .crashAfter].contains(stop)
        if ![.pause, .longPause].contains(stop), let step = volume.next(&first) {
            if [.crashAfter, .errorAfter].contains(stop) { try? volume.perform(step, &first) }
            if stop == .crashMidway, step == .install { try? volume.perform(.clear, &first) }
            first.planner.fail(step, VolumeError("stopped"), mayRetry: stop != .interruption)
        }
        if isCrash || stop == .longPause { volume.record?.isExpired = true }
        volume.act(action)
        var second = volume.begin(command, id: "second")
        volume.finish(&second)
        volume.checkOutcome(of: second)
        if !isCrash { volume.finish(&first) }
        volume.record?.isExpired = true
        volume.finish(&second)
        volume.record?.isExpired = true
        var recovery = volume.begin(.recover, id: "recovery")
        volume.finish(&recovery)
        volume.checkEnd()
        return volume.violations
    }

    @Test func `no order of stops, users and runs loses data or leaves a workload held`() {
        #expect(Self.explore(nil) == [:])
    }

    @Test(arguments: SimulatedVolume.Fault.allCases)
    func `a safeguard that is taken out is missed`(fault: SimulatedVolume.Fault) {
        let violation =
            switch fault {
            case .takesMarkedVolumeForEmpty: "data is replaced without the flag"
            case .trustsRetainedVolume, .trustsRecreatedClaim: "success without the data"
            case .staysLockedAfterFailedSnapshot, .forgetsHooksInCrash:
                "the application stays locked"
            case .staysScaledDownAfterFailure: "the workload stays scaled down"
            case .trustsRestorePoint, .replacesUnseenFiles: "data is lost"
            case .ignoresOtherRuns: "two runs hold the claim"
            case .ignoresRoom: "a restore fails without a cause"
            }
        #expect(Self.explore(fault, until: violation)[violation] != nil)
    }

    @Test func `a record keeps its format, and a truncated one is no record`() throws {
        let text =
            #"{"id":"a","kind":"restore","phase":"filling","pods":["p"],"source":"s","backup":"b"}"#
        let run = try #require(VolumeRun(text: text))
        #expect(run.phase == .filling && run.text == text)
        for count in 0..<text.count { #expect(VolumeRun(text: String(text.prefix(count))) == nil) }
    }
}
