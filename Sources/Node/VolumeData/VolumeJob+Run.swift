internal import HostSystem
internal import Objects
internal import Primitives
internal import ResourceModel
internal import Runtimes
internal import VolumeProtocol

/// A node keeps the records of its runs on its own disk, so that it can run a post hook while no
/// server responds. It has one job for a volume at a time, so a record that it finds has expired.
extension VolumeJob {
    private func recordPath(_ kind: VolumeRun.Kind) -> String {
        "\(nodeDirectory)/volume-runs/\(name).\(kind.rawValue)"
    }

    static func planner(_ goal: VolumeRunPlanner.Goal) -> VolumeRunPlanner {
        VolumeRunPlanner(goal, id: "\(HostClock.now())")
    }

    /// Runs the post hooks that a crash has left out.
    func recover() async throws {
        var job = BackupJob(job: self)
        try await run(Self.planner(.recover), .backup) { try await job.perform($0, &$1) }
    }

    func run(
        _ given: VolumeRunPlanner, _ kind: VolumeRun.Kind,
        perform: (VolumeRunPlanner.Step, inout VolumeObservation) async throws -> Void
    ) async throws {
        var planner: VolumeRunPlanner = given
        var seen = VolumeObservation()
        let path: String = recordPath(kind)
        seen.record = VolumeRun(text: HostFiles.text(path))
        seen.record?.isExpired = true
        while let step = planner.next(seen) {
            do {
                switch step {
                case .record(let run):
                    // No sync: a power cut also ends the pods that a hook has locked.
                    try HostFiles.makeFolder(BytePath(path).directory)
                    try HostFiles.replace(path, with: Bytes(run.text.utf8))
                    seen.record = run
                case .release: try HostFiles.remove(path)
                default: try await perform(step, &seen)
                }
                if kind == .restore { seen.isInUse = try await users.areRunning() }
                planner.succeed(step)
            } catch {
                planner.fail(step, error, mayRetry: (error as? VolumeError)?.isTransient == true)
            }
        }
        if case .failed(let error)? = planner.outcome { throw error }
        if case .refused(let reason)? = planner.outcome {
            throw VolumeError(reason + ". " + VolumeKeys.overwriteAdvice)
        }
    }
}
