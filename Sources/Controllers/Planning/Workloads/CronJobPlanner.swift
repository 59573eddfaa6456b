package import Primitives
package import ResourceModel

/// Starts jobs at the times of a schedule.
package struct CronJobPlanner: Planner {
    /// Its name.
    package static let name = "cronjob-controller"
    /// What it looks at.
    package static let reads: [GroupVersionKind] = [.cronJob, .job]

    private let zones: @Sendable (String) -> TimeZoneRules?

    /// - Parameter zones: finds a time zone other than UTC by its name.
    package init(zones: @escaping @Sendable (String) -> TimeZoneRules? = { _ in nil }) {
        self.zones = zones
    }

    /// The cron job itself, or that of a job.
    package func keys(affectedBy object: Resource, in observed: Observed) -> [ObjectReference] {
        object.kind == .cronJob
            ? [object.reference] : observed[.cronJob].owners(of: object, kind: .cronJob)
    }

    /// One step of a cron job.
    package func plan(
        _ reference: ObjectReference, in observed: Observed, at now: WallTime
    ) -> Plan {
        guard let object = observed.object(reference) else { return Plan() }
        let cronJob = CronJob(object.json)
        let jobs = observed[.job].owned(by: cronJob.uid).filter {
            $0.controller?.uid == cronJob.uid
        }
        var step = CronJobStep(
            cronJob: cronJob, jobs: jobs.map { Job($0.json) }, cache: observed[.job], now: now)
        step.editedAt = observed.scheduleEdits.times[cronJob.uid]
        step.noteJobs()
        // What has happened is written down first: jobs that are deleted cannot tell it any more.
        guard step.plan.isSettled, !cronJob.isTerminating else { return step.plan }
        step.trimHistory()
        let zone = cronJob.timeZone ?? "UTC"
        step.startJob(
            in: zone == "UTC" || zone == "Etc/UTC" ? .utc : zones(zone),
            after: observed.failures[reference])
        return step.plan
    }
}

/// One look at a cron job and its jobs, and what follows from it.
private struct CronJobStep {
    let cronJob: CronJob
    let jobs: [Job]
    /// All jobs.
    let cache: ObjectCache
    let now: WallTime
    var plan = Plan()
    var editedAt: WallTime?

    private mutating func tell(
        _ reason: String, _ message: String, _ type: EventNote.Kind = .normal
    ) {
        plan.emit(type, reason, message, about: cronJob, by: CronJobPlanner.name)
    }

    private mutating func delete(_ name: String, uid: String) {
        let job = ObjectReference(.job, cronJob.namespace, name)
        plan.append(.delete(job, uid: uid, .background))
        tell("SuccessfulDelete", "Deleted job \(name)")
    }
}

/// The jobs that are there.
extension CronJobStep {
    /// Brings the status up to date.
    mutating func noteJobs() {
        var notes: [(reason: String, message: String, type: EventNote.Kind)] = []
        var active: [JSON] = []
        for entry in cronJob.active {
            let name = entry["name"].stringValue ?? ""
            if let job = jobs.first(where: { $0.uid == entry["uid"].stringValue }) {
                if let verdict = job.verdict {
                    let message = "Saw completed job: \(name), condition: \(verdict)"
                    notes.append(("SawCompletedJob", message, .normal))
                } else {
                    active.append(entry)
                }
            } else if cache.resourceVersion >= cronJob.version {
                notes.append(("MissingJob", "Active job went missing: \(name)", .normal))
            } else {
                // Who wrote the status had seen the job: an older cache does not tell that it is
                // gone.
                active.append(entry)
                plan.append(.requeue(afterSeconds: 1))
            }
        }
        let known = Set(active.compactMap { $0["uid"].stringValue })
        for job in jobs
        where job.verdict == nil && !job.isTerminating && !known.contains(job.uid) {
            if cronJob.time(of: job) != nil {
                active.append(job.activeEntry)
            } else if job.creation >= cronJob.handledUntil {
                // Once the next job was started it is no news any more: said at each look, it would
                // use up what a cron job may tell.
                let message = "Saw a job that the controller did not create or forgot: \(job.name)"
                notes.append(("UnexpectedJob", message, .warning))
            }
        }
        var status = cronJob.json["status"] ?? .emptyObject
        if active != cronJob.active { status["active"] = active.isEmpty ? nil : JSON.array(active) }
        status.advance("lastScheduleTime", to: jobs.compactMap { cronJob.time(of: $0) }.max())
        let successes = jobs.filter { $0.verdict == "Complete" }.compactMap {
            WallTime($0.json.value(at: "status.completionTime"))
        }
        status.advance("lastSuccessfulTime", to: successes.max())
        plan.updateStatus(of: cronJob, to: status)
        for note in notes { tell(note.reason, note.message, note.type) }
    }

    /// Deletes the oldest of the jobs that have ended, if there are too many.
    mutating func trimHistory() {
        for (verdict, limit) in [
            ("Complete", cronJob.successfulJobsHistoryLimit),
            ("Failed", cronJob.failedJobsHistoryLimit),
        ] {
            let ended = jobs.filter { $0.verdict == verdict && !$0.isTerminating }.sorted {
                ($0.beginning, $0.name) < ($1.beginning, $1.name)
            }
            for job in ended.dropLast(max(0, limit)) { delete(job.name, uid: job.uid) }
        }
    }
}

/// The job that is due.
extension CronJobStep {
    /// So many times may be missed before somebody should hear of it.
    private static let missedTimesMax = 100
    /// The longest wait: `@every` can name a time that clocks cannot count up to.
    private static let waitSecondsMax: Int64 = 86_400

    /// - Parameter failure: why the last plan failed.
    mutating func startJob(in zone: TimeZoneRules?, after failure: APIFailure?) {
        guard let zone else {
            let name = GoText.quoted(cronJob.timeZone ?? "")
            return tell(
                "UnknownTimeZone", "invalid timeZone: \(name): unknown time zone", .warning)
        }
        if cronJob.isSuspended { return }
        guard let schedule = ZonedSchedule(cronJob.schedule, in: zone) else {
            let problem = CronSchedule.problem(in: cronJob.schedule) ?? ""
            return tell(
                "UnparseableSchedule",
                "unparseable schedule: \(GoText.quoted(cronJob.schedule)) : \(problem)", .warning)
        }
        let start = cronJob.handledUntil.seconds
        let last = schedule.last(after: start, through: now.seconds)
        guard let next = schedule.next(after: last ?? start) else {
            return tell(
                "InvalidSchedule", "invalid schedule: \(cronJob.schedule) : it names no time",
                .warning)
        }
        plan.append(.requeue(afterSeconds: min(next - now.seconds, Self.waitSecondsMax)))
        guard let time = last.map(WallTime.init(seconds:)), !precedesEdit(time), isInTime(time, by: schedule) else {
            return
        }
        // Somebody else's job, or that of a time in the same minute.
        guard cache[ObjectKey(cronJob.namespace, cronJob.jobName(at: time))] == nil else { return }
        var status = cronJob.json["status"] ?? .emptyObject
        if !cronJob.active.isEmpty, cronJob.concurrencyPolicy == "Forbid" {
            return tell(
                "JobAlreadyActive",
                "Not starting job because prior execution is running and concurrency policy is "
                    + "Forbid")
        }
        confirm()
        if cronJob.concurrencyPolicy == "Replace" {
            for job in cronJob.active {
                delete(job["name"].stringValue ?? "", uid: job["uid"].stringValue ?? "")
            }
            status["active"] = nil
        }
        if let failure { tell("FailedCreate", "Error creating job: \(failure.message)", .warning) }
        plan.append(.create(cronJob.job(at: time, in: zone)))
        tell("SuccessfulCreate", "Created job \(cronJob.jobName(at: time))")
        // Not left to the next look at the job, which may be gone by then.
        status["lastScheduleTime"] = time.json
        plan.updateStatus(of: cronJob, to: status)
    }

    /// Whether a time passed before its schedule came into force.
    private mutating func precedesEdit(_ time: WallTime) -> Bool {
        let recorded = WallTime(cronJob.annotation(ScheduleEdits.annotation).map(JSON.string))
        if let recorded, time < recorded, recorded <= now.adding(seconds: 60) { return true }
        guard let editedAt, time < editedAt, editedAt <= now else { return false }
        plan.append(cronJob.patchingMetadata { $0.annotations[ScheduleEdits.annotation] = Timestamp.text(seconds: editedAt.seconds) })
        return true
    }

    /// Changes nothing, and is refused if the cron job is not as the cache has it: an old one does
    /// not tell of a job that was started and is gone again, and its time would get another.
    private mutating func confirm() {
        plan.append(cronJob.patchingMetadata { _ in })
    }

    /// Whether a job may still be started for a time; tells of times that were missed.
    private mutating func isInTime(_ time: WallTime, by schedule: ZonedSchedule) -> Bool {
        var start = cronJob.handledUntil.seconds
        if let deadline = cronJob.startingDeadlineSeconds.map({ Int64($0) }) {
            guard time.adding(seconds: deadline) >= now else {
                let text = CalendarText.rfc1123(seconds: time.seconds, offset: 0)
                tell("MissSchedule", "Missed scheduled time to start a job: \(text)", .warning)
                return false
            }
            start = max(start, now.adding(seconds: -deadline).seconds)
        }
        for _ in 0...Self.missedTimesMax {
            guard let next = schedule.next(after: start), next <= now.seconds else { return true }
            start = next
        }
        tell(
            "TooManyMissedTimes",
            "too many missed start times. Set or decrease .spec.startingDeadlineSeconds or check "
                + "clock skew", .warning)
        return true
    }
}

extension JSON {
    /// Sets a time, unless a later one is there.
    fileprivate mutating func advance(_ name: String, to time: WallTime?) {
        guard let time else { return }
        if let present = WallTime(self[name]), present >= time { return }
        self[name] = time.json
    }
}
