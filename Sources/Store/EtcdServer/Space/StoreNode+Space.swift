internal import CMalloc
internal import Dispatch
internal import Environment
internal import HostSystem
internal import Logging
internal import Primitives
internal import ReplicatedStore
internal import StoreModel
internal import Synchronization

/// Why the store lacks space, for other threads.
final class SpaceReport: Sendable {
    let problem: Mutex<String?> = Mutex(nil)
}

/// The state of `StoreNode.manageSpace`.
struct SpaceMaintenance {
    var nextCheck: MonotonicInstant?
    var checkCount: Int = 0
    /// When the next step out of a full quota is due; nil without an alarm.
    var nextRecovery: MonotonicInstant?
    var isRecovering: Bool = false
    var previousApplied: LogIndex = .zero
    /// The applied index when free memory was last returned to the system.
    var trimmedThrough: LogIndex?
}

/// Keeps disk space, quota and memory in order.
extension StoreNode {
    /// Entries after which an idle member returns the memory that they took.
    private static let trimEntries: UInt64 = 5_000

    /// Why writes are refused or at risk for lack of space, and what to do; nil if they are not.
    /// For any thread.
    package var spaceProblem: String? { spaceReport.problem.withLock { $0 } }

    /// To be called at every tick.
    func manageSpace(_ now: MonotonicInstant) {
        member.noteLog(isShort: reserve.isLogShort)
        reportSpace()
        guard upkeep.nextCheck.map({ $0 <= now }) ?? true else { return }
        upkeep.nextCheck = now.adding(seconds: 1)
        if upkeep.checkCount % 10 == 0 || reserve.isLogShort {
            jobs.async { [reserve] in reserve.refill() }
        }
        upkeep.checkCount += 1
        if settings.recoversQuota { recoverQuota(now) }
        trimWhenIdle()
    }

    /// Runs a job, and a commit that finds no room again with reserved room. On the jobs' thread.
    func withReserve(
        _ work: () -> Result<MemberJobResult, MemberFailure>
    ) -> Result<MemberJobResult, MemberFailure> {
        var bytes: Int = 1 << 20
        while true {
            let result: Result<MemberJobResult, MemberFailure> = work()
            guard case .success(.commitRefused) = result, reserve.release(bytes, to: .backend)
            else { return result }
            log.warning(
                "the disk is full; using reserved space", metadata: ["dir": "\(folder.root)"])
            bytes *= 2
        }
    }

    private func reportSpace() {
        let problem: String? = findSpaceProblem()
        guard problem != spaceProblem else { return }
        spaceReport.problem.withLock { $0 = problem }
        if let problem { log.error("\(problem)") } else { log.info("the store has space again") }
    }

    private func findSpaceProblem() -> String? {
        if member.lacksRoom {
            let state: String = member.isAside ? "; it has stopped replicating" : ""
            return "this member's disk is full\(state): free space in \(folder.root)"
        }
        guard let alarm = member.alarms.first(where: { $0.kind == .noSpace }) else { return nil }
        return "NOSPACE alarm of member \(MemberRecord.hex(alarm.member.rawValue)): its disk or "
            + "quota is full and writes are refused. Delete data or raise --quota-backend-bytes"
            + (settings.recoversQuota
                ? "" : ", compact, then run keelson defrag and keelson alarm disarm")
    }

    /// Does what an operator does for a full etcd, one step every few seconds.
    private func recoverQuota(_ now: MonotonicInstant) {
        let alarm: Alarm = Alarm(member: member.id, kind: .noSpace)
        guard member.alarms.contains(alarm), !member.lacksRoom else {
            upkeep.nextRecovery = nil
            return
        }
        let due: MonotonicInstant = upkeep.nextRecovery ?? now.adding(seconds: 3)
        upkeep.nextRecovery = due
        guard due <= now, !upkeep.isRecovering, !member.isCompacting else { return }
        upkeep.nextRecovery = now.adding(seconds: 2)
        let status: MemberStatus = member.status
        // With less room the alarm would be back at once.
        let limit: Int =
            settings.effectiveQuotaBytes == 0 ? .max : settings.effectiveQuotaBytes / 10 * 9
        if status.allocatedBytes < limit {
            log.info("clearing the NOSPACE alarm")
            ask(.command(.deactivateAlarm(alarm))) { _ in }
        } else if status.inUseBytes < limit {
            upkeep.isRecovering = true
            defragment { [unowned self] failure in
                upkeep.isRecovering = false
                if failure != nil { upkeep.nextRecovery = HostClock.instant.adding(seconds: 60) }
            }
        } else if status.compactRevision < status.revision {
            log.warning("compacting all history: the store has reached its quota")
            ask(.command(.compact(status.revision))) { _ in }
        } else {
            _ = member.purgeCompacted()
        }
    }

    /// A burst of writes leaves memory behind: in what waits for a commit, then in the allocator.
    private func trimWhenIdle() {
        let applied: LogIndex = member.appliedIndex
        let isIdle: Bool = applied.rawValue < upkeep.previousApplied.rawValue + 100
        upkeep.previousApplied = applied
        let trimmed: LogIndex = upkeep.trimmedThrough ?? applied
        upkeep.trimmedThrough = trimmed
        guard isIdle, applied.rawValue > trimmed.rawValue + Self.trimEntries else { return }
        upkeep.trimmedThrough = applied
        member.receive(.commitSoon)
        wait { [unowned self] in
            guard member.durableIndex >= applied else { return false }
            jobs.async { _ = malloc_trim(0) }
            return true
        }
    }
}
