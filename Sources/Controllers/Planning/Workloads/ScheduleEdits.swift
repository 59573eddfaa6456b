internal import ResourceModel

/// When this controller saw each CronJob's schedule or time zone change. A time of the new schedule
/// that passed under the old one is not a missed run.
package struct ScheduleEdits: Sendable {
    /// Holds that moment for the next controller. It is written only if a time is skipped.
    static let annotation: String = "keelson.dev/schedule-changed-at"

    /// By the CronJob's UID.
    private(set) var times: [String: WallTime] = [:]

    package mutating func note(_ change: ObjectCache.Change, at now: WallTime) {
        switch change {
        case .changed(let old, let new):
            let (before, after): (CronJob, CronJob) = (CronJob(old.json), CronJob(new.json))
            if old.uid != new.uid {
                times[old.uid] = nil
            } else if before.schedule != after.schedule || before.timeZone != after.timeZone {
                // An edit may name an earlier moment itself, to have a run caught up.
                let given: String? = new.annotation(Self.annotation)
                times[new.uid] =
                    given == nil || given == old.annotation(Self.annotation) ? now : nil
            }
        case .removed(let object): times[object.uid] = nil
        case .added, .stale: break
        }
    }
}
