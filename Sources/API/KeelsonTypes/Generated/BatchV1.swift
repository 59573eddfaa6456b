// Generated from the schemas by `make views`. Do not edit.
// swift-format-ignore-file

public import KeelsonObjectModel
public import ResourceModel

public enum BatchV1 {
    public struct CronJob: JSONView, BuiltInKind {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        public static var groupVersionKind: GroupVersionKind { GroupVersionKind("batch/v1", "CronJob") }
        /// The desired state.
        @_alwaysEmitIntoClient public var spec: BatchV1.CronJobSpec { get { json[view: "spec"] } set { json[view: "spec"] = newValue } }
        /// The observed state.
        @_alwaysEmitIntoClient public var status: BatchV1.CronJobStatus { get { json[view: "status"] } set { json[view: "status"] = newValue } }
    }

    public struct CronJobSpec: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The schedule in cron format.
        @_alwaysEmitIntoClient public var schedule: String { get { json[string: "schedule"] } set { json[string: "schedule"] = newValue } }
        /// The IANA time zone of the schedule. Default UTC.
        @_alwaysEmitIntoClient public var timeZone: String? { get { json[stringOrNil: "timeZone"] } set { json[stringOrNil: "timeZone"] = newValue } }
        /// A run that is later than this many seconds is skipped.
        @_alwaysEmitIntoClient public var startingDeadlineSeconds: Seconds? { get { json[secondsOrNil: "startingDeadlineSeconds"] } set { json[secondsOrNil: "startingDeadlineSeconds"] = newValue } }
        /// Allow (default), Forbid or Replace, if the previous Job is still running.
        @_alwaysEmitIntoClient public var concurrencyPolicy: String { get { json[string: "concurrencyPolicy"] } set { json[string: "concurrencyPolicy"] = newValue } }
        /// Suspends later runs. Running Jobs are not affected.
        @_alwaysEmitIntoClient public var suspend: Bool? { get { json[boolOrNil: "suspend"] } set { json[boolOrNil: "suspend"] = newValue } }
        /// The metadata and spec of the Jobs that a CronJob creates.
        @_alwaysEmitIntoClient public var jobTemplate: BatchV1.JobTemplateSpec { get { json[view: "jobTemplate"] } set { json[view: "jobTemplate"] = newValue } }
        /// Number of successful Jobs to keep. Default 3.
        @_alwaysEmitIntoClient public var successfulJobsHistoryLimit: Int? { get { json[intOrNil: "successfulJobsHistoryLimit"] } set { json[intOrNil: "successfulJobsHistoryLimit"] = newValue } }
        /// Number of failed Jobs to keep. Default 1.
        @_alwaysEmitIntoClient public var failedJobsHistoryLimit: Int? { get { json[intOrNil: "failedJobsHistoryLimit"] } set { json[intOrNil: "failedJobsHistoryLimit"] = newValue } }
    }

    public struct CronJobStatus: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// A reference to an object.
        @_alwaysEmitIntoClient @_disfavoredOverload public var active: [CoreV1.ObjectReference] { get { json[views: "active"] } set { json[views: "active"] = newValue } }
        @_alwaysEmitIntoClient public var lastScheduleTime: WallTime? { get { json[time: "lastScheduleTime"] } set { json[time: "lastScheduleTime"] = newValue } }
        @_alwaysEmitIntoClient public var lastSuccessfulTime: WallTime? { get { json[time: "lastSuccessfulTime"] } set { json[time: "lastSuccessfulTime"] = newValue } }
    }

    public struct Job: JSONView, BuiltInKind {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        public static var groupVersionKind: GroupVersionKind { GroupVersionKind("batch/v1", "Job") }
        /// The desired state.
        @_alwaysEmitIntoClient public var spec: BatchV1.JobSpec { get { json[view: "spec"] } set { json[view: "spec"] = newValue } }
        /// The observed state.
        @_alwaysEmitIntoClient public var status: BatchV1.JobStatus { get { json[view: "status"] } set { json[view: "status"] = newValue } }
    }

    public struct JobCondition: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The aspect, in CamelCase.
        @_alwaysEmitIntoClient public var type: String { get { json[string: "type"] } set { json[string: "type"] = newValue } }
        /// True, False or Unknown.
        @_alwaysEmitIntoClient public var status: String { get { json[string: "status"] } set { json[string: "status"] = newValue } }
        /// When the condition was last checked.
        @_alwaysEmitIntoClient public var lastProbeTime: WallTime? { get { json[time: "lastProbeTime"] } set { json[time: "lastProbeTime"] = newValue } }
        /// When the status last changed.
        @_alwaysEmitIntoClient public var lastTransitionTime: WallTime? { get { json[time: "lastTransitionTime"] } set { json[time: "lastTransitionTime"] = newValue } }
        /// A short, machine-readable cause in CamelCase.
        @_alwaysEmitIntoClient public var reason: String { get { json[string: "reason"] } set { json[string: "reason"] = newValue } }
        /// A human-readable explanation.
        @_alwaysEmitIntoClient public var message: String { get { json[string: "message"] } set { json[string: "message"] = newValue } }
    }

    public struct JobSchedulingConfiguration: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var schedulingPolicy: SchedulingV1alpha3.WorkloadPodGroupSchedulingPolicy? { get { json[viewOrNil: "schedulingPolicy"] } set { json[viewOrNil: "schedulingPolicy"] = newValue } }
        @_alwaysEmitIntoClient public var schedulingConstraints: SchedulingV1alpha3.WorkloadPodGroupSchedulingConstraints? { get { json[viewOrNil: "schedulingConstraints"] } set { json[viewOrNil: "schedulingConstraints"] = newValue } }
        @_alwaysEmitIntoClient public var disruptionMode: SchedulingV1alpha3.WorkloadPodGroupDisruptionMode? { get { json[viewOrNil: "disruptionMode"] } set { json[viewOrNil: "disruptionMode"] = newValue } }
        @_alwaysEmitIntoClient public var resourceClaims: [SchedulingV1alpha3.WorkloadPodGroupResourceClaim] { get { json[views: "resourceClaims"] } set { json[views: "resourceClaims"] = newValue } }
    }

    public struct JobSpec: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The most pods that run at once. Default 1.
        @_alwaysEmitIntoClient public var parallelism: Int? { get { json[intOrNil: "parallelism"] } set { json[intOrNil: "parallelism"] = newValue } }
        /// Number of pods that must succeed. If unset, the first success completes the Job.
        @_alwaysEmitIntoClient public var completions: Int? { get { json[intOrNil: "completions"] } set { json[intOrNil: "completions"] = newValue } }
        /// Seconds after its start at which the Job fails.
        @_alwaysEmitIntoClient public var activeDeadlineSeconds: Seconds? { get { json[secondsOrNil: "activeDeadlineSeconds"] } set { json[secondsOrNil: "activeDeadlineSeconds"] = newValue } }
        /// Decides what a pod's failure means for the Job. The first matching rule applies.
        @_alwaysEmitIntoClient public var podFailurePolicy: BatchV1.PodFailurePolicy? { get { json[viewOrNil: "podFailurePolicy"] } set { json[viewOrNil: "podFailurePolicy"] = newValue } }
        /// Completes an Indexed Job when certain indexes have succeeded.
        @_alwaysEmitIntoClient public var successPolicy: BatchV1.SuccessPolicy? { get { json[viewOrNil: "successPolicy"] } set { json[viewOrNil: "successPolicy"] = newValue } }
        /// Number of retries before the Job fails. Default 6.
        @_alwaysEmitIntoClient public var backoffLimit: Int? { get { json[intOrNil: "backoffLimit"] } set { json[intOrNil: "backoffLimit"] = newValue } }
        /// Number of retries for each index of an Indexed Job.
        @_alwaysEmitIntoClient public var backoffLimitPerIndex: Int? { get { json[intOrNil: "backoffLimitPerIndex"] } set { json[intOrNil: "backoffLimitPerIndex"] = newValue } }
        /// The Job fails when more indexes than this have failed.
        @_alwaysEmitIntoClient public var maxFailedIndexes: Int? { get { json[intOrNil: "maxFailedIndexes"] } set { json[intOrNil: "maxFailedIndexes"] = newValue } }
        /// Selects objects by label. All requirements must hold; an empty selector matches everything.
        @_alwaysEmitIntoClient public var selector: MetaV1.LabelSelector? { get { json[viewOrNil: "selector"] } set { json[viewOrNil: "selector"] = newValue } }
        /// Uses the given selector instead of a generated one.
        @_alwaysEmitIntoClient public var manualSelector: Bool? { get { json[boolOrNil: "manualSelector"] } set { json[boolOrNil: "manualSelector"] = newValue } }
        /// The template of the pods.
        @_alwaysEmitIntoClient @_disfavoredOverload public var template: CoreV1.PodTemplateSpec { get { json[view: "template"] } set { json[view: "template"] = newValue } }
        /// Seconds after which a finished Job is deleted.
        @_alwaysEmitIntoClient public var ttlSecondsAfterFinished: Int? { get { json[intOrNil: "ttlSecondsAfterFinished"] } set { json[intOrNil: "ttlSecondsAfterFinished"] = newValue } }
        /// NonIndexed (default), or Indexed to give each pod an index.
        @_alwaysEmitIntoClient public var completionMode: String? { get { json[stringOrNil: "completionMode"] } set { json[stringOrNil: "completionMode"] = newValue } }
        /// Deletes the running pods and creates none until it is cleared.
        @_alwaysEmitIntoClient public var suspend: Bool? { get { json[boolOrNil: "suspend"] } set { json[boolOrNil: "suspend"] = newValue } }
        /// Whether a terminating pod is replaced at once or only after it has failed.
        @_alwaysEmitIntoClient public var podReplacementPolicy: String? { get { json[stringOrNil: "podReplacementPolicy"] } set { json[stringOrNil: "podReplacementPolicy"] = newValue } }
        /// The controller that runs this Job.
        @_alwaysEmitIntoClient public var managedBy: String? { get { json[stringOrNil: "managedBy"] } set { json[stringOrNil: "managedBy"] = newValue } }
        @_alwaysEmitIntoClient public var scheduling: BatchV1.JobSchedulingConfiguration? { get { json[viewOrNil: "scheduling"] } set { json[viewOrNil: "scheduling"] = newValue } }
    }

    public struct JobStatus: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The latest observations of its state, by type.
        @_alwaysEmitIntoClient public var conditions: [BatchV1.JobCondition] { get { json[views: "conditions"] } set { json[views: "conditions"] = newValue } }
        @_alwaysEmitIntoClient public var startTime: WallTime? { get { json[time: "startTime"] } set { json[time: "startTime"] = newValue } }
        @_alwaysEmitIntoClient public var completionTime: WallTime? { get { json[time: "completionTime"] } set { json[time: "completionTime"] = newValue } }
        @_alwaysEmitIntoClient public var active: Int { get { json[int: "active"] } set { json[int: "active"] = newValue } }
        @_alwaysEmitIntoClient public var succeeded: Int { get { json[int: "succeeded"] } set { json[int: "succeeded"] = newValue } }
        @_alwaysEmitIntoClient public var failed: Int { get { json[int: "failed"] } set { json[int: "failed"] = newValue } }
        @_alwaysEmitIntoClient public var terminating: Int? { get { json[intOrNil: "terminating"] } set { json[intOrNil: "terminating"] = newValue } }
        @_alwaysEmitIntoClient public var completedIndexes: String { get { json[string: "completedIndexes"] } set { json[string: "completedIndexes"] = newValue } }
        @_alwaysEmitIntoClient public var failedIndexes: String? { get { json[stringOrNil: "failedIndexes"] } set { json[stringOrNil: "failedIndexes"] = newValue } }
        @_alwaysEmitIntoClient public var uncountedTerminatedPods: BatchV1.UncountedTerminatedPods? { get { json[viewOrNil: "uncountedTerminatedPods"] } set { json[viewOrNil: "uncountedTerminatedPods"] = newValue } }
        @_alwaysEmitIntoClient public var ready: Int? { get { json[intOrNil: "ready"] } set { json[intOrNil: "ready"] = newValue } }
    }

    public struct JobTemplateSpec: JSONView, ObjectView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The desired state.
        @_alwaysEmitIntoClient public var spec: BatchV1.JobSpec { get { json[view: "spec"] } set { json[view: "spec"] = newValue } }
    }

    public struct PodFailurePolicy: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// Decides what a pod's failure means for the Job. The first matching rule applies.
        @_alwaysEmitIntoClient public var rules: [BatchV1.PodFailurePolicyRule] { get { json[views: "rules"] } set { json[views: "rules"] = newValue } }
    }

    public struct PodFailurePolicyOnExitCodesRequirement: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var containerName: String? { get { json[stringOrNil: "containerName"] } set { json[stringOrNil: "containerName"] = newValue } }
        @_alwaysEmitIntoClient public var `operator`: String { get { json[string: "operator"] } set { json[string: "operator"] = newValue } }
        @_alwaysEmitIntoClient public var values: [Int] { get { json[ints: "values"] } set { json[ints: "values"] = newValue } }
    }

    public struct PodFailurePolicyOnPodConditionsPattern: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var type: String { get { json[string: "type"] } set { json[string: "type"] = newValue } }
        /// The observed state.
        @_alwaysEmitIntoClient public var status: String { get { json[string: "status"] } set { json[string: "status"] = newValue } }
    }

    public struct PodFailurePolicyRule: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// FailJob, FailIndex, Ignore or Count.
        @_alwaysEmitIntoClient public var action: String { get { json[string: "action"] } set { json[string: "action"] = newValue } }
        @_alwaysEmitIntoClient public var onExitCodes: BatchV1.PodFailurePolicyOnExitCodesRequirement? { get { json[viewOrNil: "onExitCodes"] } set { json[viewOrNil: "onExitCodes"] = newValue } }
        @_alwaysEmitIntoClient public var onPodConditions: [BatchV1.PodFailurePolicyOnPodConditionsPattern] { get { json[views: "onPodConditions"] } set { json[views: "onPodConditions"] = newValue } }
    }

    public struct SuccessPolicy: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// Completes an Indexed Job when certain indexes have succeeded.
        @_alwaysEmitIntoClient public var rules: [BatchV1.SuccessPolicyRule] { get { json[views: "rules"] } set { json[views: "rules"] = newValue } }
    }

    public struct SuccessPolicyRule: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var succeededIndexes: String? { get { json[stringOrNil: "succeededIndexes"] } set { json[stringOrNil: "succeededIndexes"] = newValue } }
        @_alwaysEmitIntoClient public var succeededCount: Int? { get { json[intOrNil: "succeededCount"] } set { json[intOrNil: "succeededCount"] = newValue } }
    }

    public struct UncountedTerminatedPods: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var succeeded: [String] { get { json[strings: "succeeded"] } set { json[strings: "succeeded"] = newValue } }
        @_alwaysEmitIntoClient public var failed: [String] { get { json[strings: "failed"] } set { json[strings: "failed"] = newValue } }
    }
}
