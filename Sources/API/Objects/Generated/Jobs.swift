// Generated from the schemas by Tests/API/ObjectsTests/ViewGenerator.swift. Do not edit.
// swift-format-ignore-file

public import ResourceModel

/// A view of `io.k8s.api.batch.v1.Job`.
public struct Job: ObjectView {
    public let json: JSON

    public init(_ json: JSON) { self.json = json }

    /// The desired state.
    public var spec: JobSpec { JobSpec(json["spec"] ?? .null) }
    /// The observed state.
    public var status: JobStatus { JobStatus(json["status"] ?? .null) }
}

/// A view of `io.k8s.api.batch.v1.JobSpec`.
public struct JobSpec: Sendable {
    public let json: JSON

    public init(_ json: JSON) { self.json = json }

    /// Seconds after its start at which the Job fails.
    public var activeDeadlineSeconds: Seconds? { Seconds(json["activeDeadlineSeconds"]) }
    /// Number of retries before the Job fails. Default 6.
    public var backoffLimit: Int? { json["backoffLimit"].integerValue.map { Int($0) } }
    /// NonIndexed (default), or Indexed to give each pod an index.
    public var completionMode: String? { json["completionMode"].stringValue }
    /// Number of pods that must succeed. If unset, the first success completes the Job.
    public var completions: Int? { json["completions"].integerValue.map { Int($0) } }
    /// The controller that runs this Job.
    public var managedBy: String? { json["managedBy"].stringValue }
    /// The most pods that run at once. Default 1.
    public var parallelism: Int? { json["parallelism"].integerValue.map { Int($0) } }
    /// Deletes the running pods and creates none until it is cleared.
    public var suspend: Bool? { json["suspend"].boolValue }
    /// The template of the pods.
    public var template: JSON? { json["template"] }
}

/// A view of `io.k8s.api.batch.v1.JobStatus`.
public struct JobStatus: Sendable {
    public let json: JSON

    public init(_ json: JSON) { self.json = json }

    public var failed: Int { json["failed"].integerValue.map { Int($0) } ?? 0 }
    public var startTime: WallTime? { WallTime(json["startTime"]) }
    public var succeeded: Int { json["succeeded"].integerValue.map { Int($0) } ?? 0 }
}

/// A view of `io.k8s.api.batch.v1.CronJob`.
public struct CronJob: ObjectView {
    public let json: JSON

    public init(_ json: JSON) { self.json = json }

    /// The desired state.
    public var spec: CronJobSpec { CronJobSpec(json["spec"] ?? .null) }
    /// The observed state.
    public var status: CronJobStatus { CronJobStatus(json["status"] ?? .null) }
}

/// A view of `io.k8s.api.batch.v1.CronJobSpec`.
public struct CronJobSpec: Sendable {
    public let json: JSON

    public init(_ json: JSON) { self.json = json }

    /// Number of failed Jobs to keep. Default 1.
    public var failedJobsHistoryLimit: Int? { json["failedJobsHistoryLimit"].integerValue.map { Int($0) } }
    /// The schedule in cron format.
    public var schedule: String { json["schedule"].stringValue ?? "" }
    /// A run that is later than this many seconds is skipped.
    public var startingDeadlineSeconds: Seconds? { Seconds(json["startingDeadlineSeconds"]) }
    /// Number of successful Jobs to keep. Default 3.
    public var successfulJobsHistoryLimit: Int? { json["successfulJobsHistoryLimit"].integerValue.map { Int($0) } }
    /// Suspends later runs. Running Jobs are not affected.
    public var suspend: Bool? { json["suspend"].boolValue }
    /// The IANA time zone of the schedule. Default UTC.
    public var timeZone: String? { json["timeZone"].stringValue }
}

/// A view of `io.k8s.api.batch.v1.CronJobStatus`.
public struct CronJobStatus: Sendable {
    public let json: JSON

    public init(_ json: JSON) { self.json = json }

    /// A reference to an object.
    public var active: [JSON] { json["active"].arrayValue ?? [] }
    public var lastScheduleTime: WallTime? { WallTime(json["lastScheduleTime"]) }
}
