import Primitives
import ResourceModel

/// What planners ask of a cron job.
extension CronJob {
    /// Tells of a job for which time it was made.
    static let timeAnnotation = "batch.kubernetes.io/cronjob-scheduled-timestamp"

    /// When jobs are started, in cron's columns.
    var schedule: String { spec.schedule }
    /// The time zone in which that is meant; nil if nobody says.
    var timeZone: String? { spec.timeZone }
    /// Whether it is held.
    var isSuspended: Bool { spec.suspend == true }
    /// What happens when a job still runs: `Allow`, `Forbid` or `Replace`.
    var concurrencyPolicy: String {
        json.value(at: "spec.concurrencyPolicy").stringValue ?? "Allow"
    }
    /// How late a job may be started; nil if it is never too late.
    var startingDeadlineSeconds: Int? { spec.startingDeadlineSeconds?.count }
    /// How many jobs that succeeded are kept.
    var successfulJobsHistoryLimit: Int { spec.successfulJobsHistoryLimit ?? 3 }
    /// How many jobs that failed are kept.
    var failedJobsHistoryLimit: Int { spec.failedJobsHistoryLimit ?? 1 }
    /// The jobs that run, as references.
    var active: [JSON] { status.active }

    /// After which moment times have had no job yet.
    var handledUntil: WallTime {
        status.lastScheduleTime ?? creation
    }

    /// The name of the job for a time, of which there can be one alone.
    func jobName(at time: WallTime) -> String { "\(name)-\(time.seconds / 60)" }

    /// For which time one of its jobs was made; nil if somebody else has made it.
    func time(of job: Job) -> WallTime? {
        guard let time = WallTime(job.metadata["annotations"][Self.timeAnnotation]),
            job.name == jobName(at: time)
        else { return nil }
        return time
    }

    /// RFC 3339 with the zone's offset, so that a Job can read its local date from the annotation.
    private static func timestamp(_ time: WallTime, in zone: TimeZoneRules) -> String {
        let minutes: Int64 = zone.period(at: time.seconds).offset / 60
        let local: String = Timestamp.text(seconds: time.seconds + minutes * 60)
        guard minutes != 0 else { return local }
        let parts: [String] = [abs(minutes) / 60, abs(minutes) % 60].map { $0 < 10 ? "0\($0)" : "\($0)" }
        return "\(local.dropLast())\(minutes < 0 ? "-" : "+")\(parts[0]):\(parts[1])"
    }

    /// The job for a time.
    func job(at time: WallTime, in zone: TimeZoneRules) -> JSON {
        let template = json.value(at: "spec.jobTemplate")
        var metadata: JSON = [
            "name": .string(jobName(at: time)), "namespace": .string(namespace),
        ]
        metadata["labels"] = template["metadata"]["labels"]
        var annotations = template["metadata"]["annotations"] ?? .emptyObject
        annotations[Self.timeAnnotation] = .string(Self.timestamp(time, in: zone))
        metadata["annotations"] = annotations
        metadata["ownerReferences"] = [controllerReference]
        return [
            "apiVersion": "batch/v1", "kind": "Job", "metadata": metadata,
            "spec": template["spec"] ?? .emptyObject,
        ]
    }
}

extension Job {
    /// How it has ended, `Complete` or `Failed`; nil if it has not.
    var verdict: String? {
        let conditions = Conditions(self)
        return ["Complete", "Failed"].first { conditions.isTrue($0) }
    }

    /// Since when it runs; when it was made, if it has never run.
    var beginning: WallTime { startTime ?? creation }

    /// As an entry of `status.active`.
    var activeEntry: JSON {
        [
            "apiVersion": "batch/v1", "kind": "Job", "name": .string(name),
            "namespace": .string(namespace), "uid": .string(uid),
        ]
    }
}
