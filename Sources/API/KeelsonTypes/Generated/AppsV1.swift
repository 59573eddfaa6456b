// Generated from the schemas by `make views`. Do not edit.
// swift-format-ignore-file

public import KeelsonObjectModel
public import ResourceModel

public enum AppsV1 {
    public struct ControllerRevision: JSONView, BuiltInKind {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        public static var groupVersionKind: GroupVersionKind { GroupVersionKind("apps/v1", "ControllerRevision") }
        /// The template, as a patch.
        @_alwaysEmitIntoClient public var data: JSON? { get { json["data"] } set { json["data"] = newValue } }
        /// The revision number.
        @_alwaysEmitIntoClient public var revision: Int { get { json[int: "revision"] } set { json[int: "revision"] = newValue } }
    }

    public struct DaemonSet: JSONView, BuiltInKind {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        public static var groupVersionKind: GroupVersionKind { GroupVersionKind("apps/v1", "DaemonSet") }
        /// The desired state.
        @_alwaysEmitIntoClient public var spec: AppsV1.DaemonSetSpec { get { json[view: "spec"] } set { json[view: "spec"] = newValue } }
        /// The observed state.
        @_alwaysEmitIntoClient public var status: AppsV1.DaemonSetStatus { get { json[view: "status"] } set { json[view: "status"] = newValue } }
    }

    public struct DaemonSetCondition: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The aspect, in CamelCase.
        @_alwaysEmitIntoClient public var type: String { get { json[string: "type"] } set { json[string: "type"] = newValue } }
        /// True, False or Unknown.
        @_alwaysEmitIntoClient public var status: String { get { json[string: "status"] } set { json[string: "status"] = newValue } }
        /// When the status last changed.
        @_alwaysEmitIntoClient public var lastTransitionTime: WallTime? { get { json[time: "lastTransitionTime"] } set { json[time: "lastTransitionTime"] = newValue } }
        /// A short, machine-readable cause in CamelCase.
        @_alwaysEmitIntoClient public var reason: String { get { json[string: "reason"] } set { json[string: "reason"] = newValue } }
        /// A human-readable explanation.
        @_alwaysEmitIntoClient public var message: String { get { json[string: "message"] } set { json[string: "message"] = newValue } }
    }

    public struct DaemonSetSpec: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// Selects the workload's pods. Must match the template's labels.
        @_alwaysEmitIntoClient public var selector: MetaV1.LabelSelector? { get { json[viewOrNil: "selector"] } set { json[viewOrNil: "selector"] = newValue } }
        /// The template of the pods.
        @_alwaysEmitIntoClient @_disfavoredOverload public var template: CoreV1.PodTemplateSpec { get { json[view: "template"] } set { json[view: "template"] = newValue } }
        /// How old pods are replaced by new ones.
        @_alwaysEmitIntoClient public var updateStrategy: AppsV1.DaemonSetUpdateStrategy { get { json[view: "updateStrategy"] } set { json[view: "updateStrategy"] = newValue } }
        /// Seconds for which a pod must be ready before it counts as available.
        @_alwaysEmitIntoClient public var minReadySeconds: Seconds { get { json[seconds: "minReadySeconds"] } set { json[seconds: "minReadySeconds"] = newValue } }
        /// Number of old revisions to keep for rollback. Default 10.
        @_alwaysEmitIntoClient public var revisionHistoryLimit: Int? { get { json[intOrNil: "revisionHistoryLimit"] } set { json[intOrNil: "revisionHistoryLimit"] = newValue } }
    }

    public struct DaemonSetStatus: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var currentNumberScheduled: Int { get { json[int: "currentNumberScheduled"] } set { json[int: "currentNumberScheduled"] = newValue } }
        @_alwaysEmitIntoClient public var numberMisscheduled: Int { get { json[int: "numberMisscheduled"] } set { json[int: "numberMisscheduled"] = newValue } }
        @_alwaysEmitIntoClient public var desiredNumberScheduled: Int { get { json[int: "desiredNumberScheduled"] } set { json[int: "desiredNumberScheduled"] = newValue } }
        @_alwaysEmitIntoClient public var numberReady: Int { get { json[int: "numberReady"] } set { json[int: "numberReady"] = newValue } }
        /// The metadata.generation that this status describes.
        @_alwaysEmitIntoClient public var observedGeneration: Int { get { json[int: "observedGeneration"] } set { json[int: "observedGeneration"] = newValue } }
        @_alwaysEmitIntoClient public var updatedNumberScheduled: Int { get { json[int: "updatedNumberScheduled"] } set { json[int: "updatedNumberScheduled"] = newValue } }
        @_alwaysEmitIntoClient public var numberAvailable: Int { get { json[int: "numberAvailable"] } set { json[int: "numberAvailable"] = newValue } }
        @_alwaysEmitIntoClient public var numberUnavailable: Int { get { json[int: "numberUnavailable"] } set { json[int: "numberUnavailable"] = newValue } }
        /// Counts hash collisions. Part of the name of the next revision.
        @_alwaysEmitIntoClient public var collisionCount: Int? { get { json[intOrNil: "collisionCount"] } set { json[intOrNil: "collisionCount"] = newValue } }
        /// The latest observations of its state, by type.
        @_alwaysEmitIntoClient public var conditions: [AppsV1.DaemonSetCondition] { get { json[views: "conditions"] } set { json[views: "conditions"] = newValue } }
    }

    public struct DaemonSetUpdateStrategy: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// RollingUpdate (default), or OnDelete to replace only deleted pods.
        @_alwaysEmitIntoClient public var type: String { get { json[string: "type"] } set { json[string: "type"] = newValue } }
        /// The pace of a rolling update.
        @_alwaysEmitIntoClient public var rollingUpdate: AppsV1.RollingUpdateDaemonSet? { get { json[viewOrNil: "rollingUpdate"] } set { json[viewOrNil: "rollingUpdate"] = newValue } }
    }

    public struct Deployment: JSONView, BuiltInKind {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        public static var groupVersionKind: GroupVersionKind { GroupVersionKind("apps/v1", "Deployment") }
        /// The desired state.
        @_alwaysEmitIntoClient public var spec: AppsV1.DeploymentSpec { get { json[view: "spec"] } set { json[view: "spec"] = newValue } }
        /// The observed state.
        @_alwaysEmitIntoClient public var status: AppsV1.DeploymentStatus { get { json[view: "status"] } set { json[view: "status"] = newValue } }
    }

    public struct DeploymentCondition: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The aspect, in CamelCase.
        @_alwaysEmitIntoClient public var type: String { get { json[string: "type"] } set { json[string: "type"] = newValue } }
        /// True, False or Unknown.
        @_alwaysEmitIntoClient public var status: String { get { json[string: "status"] } set { json[string: "status"] = newValue } }
        /// When the condition was last checked.
        @_alwaysEmitIntoClient public var lastUpdateTime: WallTime? { get { json[time: "lastUpdateTime"] } set { json[time: "lastUpdateTime"] = newValue } }
        /// When the status last changed.
        @_alwaysEmitIntoClient public var lastTransitionTime: WallTime? { get { json[time: "lastTransitionTime"] } set { json[time: "lastTransitionTime"] = newValue } }
        /// A short, machine-readable cause in CamelCase.
        @_alwaysEmitIntoClient public var reason: String { get { json[string: "reason"] } set { json[string: "reason"] = newValue } }
        /// A human-readable explanation.
        @_alwaysEmitIntoClient public var message: String { get { json[string: "message"] } set { json[string: "message"] = newValue } }
    }

    public struct DeploymentSpec: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// Desired number of pods. Default 1.
        @_alwaysEmitIntoClient public var replicas: Int? { get { json[intOrNil: "replicas"] } set { json[intOrNil: "replicas"] = newValue } }
        /// Selects the workload's pods. Must match the template's labels.
        @_alwaysEmitIntoClient @_disfavoredOverload public var selector: MetaV1.LabelSelector? { get { json[viewOrNil: "selector"] } set { json[viewOrNil: "selector"] = newValue } }
        /// The template of the pods.
        @_alwaysEmitIntoClient @_disfavoredOverload public var template: CoreV1.PodTemplateSpec { get { json[view: "template"] } set { json[view: "template"] = newValue } }
        /// How old pods are replaced by new ones.
        @_alwaysEmitIntoClient public var strategy: AppsV1.DeploymentStrategy { get { json[view: "strategy"] } set { json[view: "strategy"] = newValue } }
        /// Seconds for which a pod must be ready before it counts as available.
        @_alwaysEmitIntoClient public var minReadySeconds: Seconds { get { json[seconds: "minReadySeconds"] } set { json[seconds: "minReadySeconds"] = newValue } }
        /// Number of old revisions to keep for rollback. Default 10.
        @_alwaysEmitIntoClient public var revisionHistoryLimit: Int? { get { json[intOrNil: "revisionHistoryLimit"] } set { json[intOrNil: "revisionHistoryLimit"] = newValue } }
        /// Pauses rollouts. Scaling continues.
        @_alwaysEmitIntoClient public var paused: Bool { get { json[bool: "paused"] } set { json[bool: "paused"] = newValue } }
        /// Seconds without progress after which a rollout is reported as failed. Default 600.
        @_alwaysEmitIntoClient public var progressDeadlineSeconds: Seconds? { get { json[secondsOrNil: "progressDeadlineSeconds"] } set { json[secondsOrNil: "progressDeadlineSeconds"] = newValue } }
    }

    public struct DeploymentStatus: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The metadata.generation that this status describes.
        @_alwaysEmitIntoClient public var observedGeneration: Int { get { json[int: "observedGeneration"] } set { json[int: "observedGeneration"] = newValue } }
        /// Number of pods.
        @_alwaysEmitIntoClient public var replicas: Int { get { json[int: "replicas"] } set { json[int: "replicas"] = newValue } }
        /// Number of pods with the current template.
        @_alwaysEmitIntoClient public var updatedReplicas: Int { get { json[int: "updatedReplicas"] } set { json[int: "updatedReplicas"] = newValue } }
        /// Number of ready pods.
        @_alwaysEmitIntoClient public var readyReplicas: Int { get { json[int: "readyReplicas"] } set { json[int: "readyReplicas"] = newValue } }
        /// Number of pods that have been ready for minReadySeconds.
        @_alwaysEmitIntoClient public var availableReplicas: Int { get { json[int: "availableReplicas"] } set { json[int: "availableReplicas"] = newValue } }
        @_alwaysEmitIntoClient public var unavailableReplicas: Int { get { json[int: "unavailableReplicas"] } set { json[int: "unavailableReplicas"] = newValue } }
        /// Number of terminating pods.
        @_alwaysEmitIntoClient public var terminatingReplicas: Int? { get { json[intOrNil: "terminatingReplicas"] } set { json[intOrNil: "terminatingReplicas"] = newValue } }
        /// The latest observations of its state, by type.
        @_alwaysEmitIntoClient public var conditions: [AppsV1.DeploymentCondition] { get { json[views: "conditions"] } set { json[views: "conditions"] = newValue } }
        /// Counts hash collisions. Part of the name of the next revision.
        @_alwaysEmitIntoClient public var collisionCount: Int? { get { json[intOrNil: "collisionCount"] } set { json[intOrNil: "collisionCount"] = newValue } }
    }

    public struct DeploymentStrategy: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// RollingUpdate (default), or Recreate to stop all old pods first.
        @_alwaysEmitIntoClient public var type: String { get { json[string: "type"] } set { json[string: "type"] = newValue } }
        /// The pace of a rolling update.
        @_alwaysEmitIntoClient public var rollingUpdate: AppsV1.RollingUpdateDeployment? { get { json[viewOrNil: "rollingUpdate"] } set { json[viewOrNil: "rollingUpdate"] = newValue } }
    }

    public struct ReplicaSet: JSONView, BuiltInKind {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        public static var groupVersionKind: GroupVersionKind { GroupVersionKind("apps/v1", "ReplicaSet") }
        /// The desired state.
        @_alwaysEmitIntoClient public var spec: AppsV1.ReplicaSetSpec { get { json[view: "spec"] } set { json[view: "spec"] = newValue } }
        /// The observed state.
        @_alwaysEmitIntoClient public var status: AppsV1.ReplicaSetStatus { get { json[view: "status"] } set { json[view: "status"] = newValue } }
    }

    public struct ReplicaSetCondition: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The aspect, in CamelCase.
        @_alwaysEmitIntoClient public var type: String { get { json[string: "type"] } set { json[string: "type"] = newValue } }
        /// True, False or Unknown.
        @_alwaysEmitIntoClient public var status: String { get { json[string: "status"] } set { json[string: "status"] = newValue } }
        /// When the status last changed.
        @_alwaysEmitIntoClient public var lastTransitionTime: WallTime? { get { json[time: "lastTransitionTime"] } set { json[time: "lastTransitionTime"] = newValue } }
        /// A short, machine-readable cause in CamelCase.
        @_alwaysEmitIntoClient public var reason: String { get { json[string: "reason"] } set { json[string: "reason"] = newValue } }
        /// A human-readable explanation.
        @_alwaysEmitIntoClient public var message: String { get { json[string: "message"] } set { json[string: "message"] = newValue } }
    }

    public struct ReplicaSetSpec: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// Desired number of pods. Default 1.
        @_alwaysEmitIntoClient public var replicas: Int? { get { json[intOrNil: "replicas"] } set { json[intOrNil: "replicas"] = newValue } }
        /// Seconds for which a pod must be ready before it counts as available.
        @_alwaysEmitIntoClient public var minReadySeconds: Seconds { get { json[seconds: "minReadySeconds"] } set { json[seconds: "minReadySeconds"] = newValue } }
        /// Selects the workload's pods. Must match the template's labels.
        @_alwaysEmitIntoClient public var selector: MetaV1.LabelSelector? { get { json[viewOrNil: "selector"] } set { json[viewOrNil: "selector"] = newValue } }
        /// The template of the pods.
        @_alwaysEmitIntoClient @_disfavoredOverload public var template: CoreV1.PodTemplateSpec { get { json[view: "template"] } set { json[view: "template"] = newValue } }
    }

    public struct ReplicaSetStatus: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// Number of pods.
        @_alwaysEmitIntoClient public var replicas: Int { get { json[int: "replicas"] } set { json[int: "replicas"] = newValue } }
        /// Number of pods that have all labels of the template.
        @_alwaysEmitIntoClient public var fullyLabeledReplicas: Int { get { json[int: "fullyLabeledReplicas"] } set { json[int: "fullyLabeledReplicas"] = newValue } }
        /// Number of ready pods.
        @_alwaysEmitIntoClient public var readyReplicas: Int { get { json[int: "readyReplicas"] } set { json[int: "readyReplicas"] = newValue } }
        /// Number of pods that have been ready for minReadySeconds.
        @_alwaysEmitIntoClient public var availableReplicas: Int { get { json[int: "availableReplicas"] } set { json[int: "availableReplicas"] = newValue } }
        /// Number of terminating pods.
        @_alwaysEmitIntoClient public var terminatingReplicas: Int? { get { json[intOrNil: "terminatingReplicas"] } set { json[intOrNil: "terminatingReplicas"] = newValue } }
        /// The metadata.generation that this status describes.
        @_alwaysEmitIntoClient public var observedGeneration: Int { get { json[int: "observedGeneration"] } set { json[int: "observedGeneration"] = newValue } }
        /// The latest observations of its state, by type.
        @_alwaysEmitIntoClient public var conditions: [AppsV1.ReplicaSetCondition] { get { json[views: "conditions"] } set { json[views: "conditions"] = newValue } }
    }

    public struct RollingUpdateDaemonSet: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// Number or percentage of pods that may be unavailable during the update.
        @_alwaysEmitIntoClient public var maxUnavailable: JSON? { get { json["maxUnavailable"] } set { json["maxUnavailable"] = newValue } }
        /// Number or percentage of pods that may exist above the desired count.
        @_alwaysEmitIntoClient public var maxSurge: JSON? { get { json["maxSurge"] } set { json["maxSurge"] = newValue } }
    }

    public struct RollingUpdateDeployment: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// Number or percentage of pods that may be unavailable during the update.
        @_alwaysEmitIntoClient public var maxUnavailable: JSON? { get { json["maxUnavailable"] } set { json["maxUnavailable"] = newValue } }
        /// Number or percentage of pods that may exist above the desired count.
        @_alwaysEmitIntoClient public var maxSurge: JSON? { get { json["maxSurge"] } set { json["maxSurge"] = newValue } }
    }

    public struct RollingUpdateStatefulSetStrategy: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// Only pods with at least this ordinal are updated.
        @_alwaysEmitIntoClient public var partition: Int? { get { json[intOrNil: "partition"] } set { json[intOrNil: "partition"] = newValue } }
        /// Number or percentage of pods that may be unavailable during the update.
        @_alwaysEmitIntoClient public var maxUnavailable: JSON? { get { json["maxUnavailable"] } set { json["maxUnavailable"] = newValue } }
    }

    public struct StatefulSet: JSONView, BuiltInKind {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        public static var groupVersionKind: GroupVersionKind { GroupVersionKind("apps/v1", "StatefulSet") }
        /// The desired state.
        @_alwaysEmitIntoClient public var spec: AppsV1.StatefulSetSpec { get { json[view: "spec"] } set { json[view: "spec"] = newValue } }
        /// The observed state.
        @_alwaysEmitIntoClient public var status: AppsV1.StatefulSetStatus { get { json[view: "status"] } set { json[view: "status"] = newValue } }
    }

    public struct StatefulSetCondition: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The aspect, in CamelCase.
        @_alwaysEmitIntoClient public var type: String { get { json[string: "type"] } set { json[string: "type"] = newValue } }
        /// True, False or Unknown.
        @_alwaysEmitIntoClient public var status: String { get { json[string: "status"] } set { json[string: "status"] = newValue } }
        /// When the status last changed.
        @_alwaysEmitIntoClient public var lastTransitionTime: WallTime? { get { json[time: "lastTransitionTime"] } set { json[time: "lastTransitionTime"] = newValue } }
        /// A short, machine-readable cause in CamelCase.
        @_alwaysEmitIntoClient public var reason: String { get { json[string: "reason"] } set { json[string: "reason"] = newValue } }
        /// A human-readable explanation.
        @_alwaysEmitIntoClient public var message: String { get { json[string: "message"] } set { json[string: "message"] = newValue } }
    }

    public struct StatefulSetOrdinals: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The first ordinal. Default 0.
        @_alwaysEmitIntoClient public var start: Int { get { json[int: "start"] } set { json[int: "start"] = newValue } }
    }

    public struct StatefulSetPersistentVolumeClaimRetentionPolicy: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// Retain (default) or Delete, when the StatefulSet is deleted.
        @_alwaysEmitIntoClient public var whenDeleted: String { get { json[string: "whenDeleted"] } set { json[string: "whenDeleted"] = newValue } }
        /// Retain (default) or Delete, when it is scaled down.
        @_alwaysEmitIntoClient public var whenScaled: String { get { json[string: "whenScaled"] } set { json[string: "whenScaled"] = newValue } }
    }

    public struct StatefulSetSpec: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// Desired number of pods. Default 1.
        @_alwaysEmitIntoClient public var replicas: Int? { get { json[intOrNil: "replicas"] } set { json[intOrNil: "replicas"] = newValue } }
        /// Selects the workload's pods. Must match the template's labels.
        @_alwaysEmitIntoClient public var selector: MetaV1.LabelSelector? { get { json[viewOrNil: "selector"] } set { json[viewOrNil: "selector"] = newValue } }
        /// The template of the pods.
        @_alwaysEmitIntoClient @_disfavoredOverload public var template: CoreV1.PodTemplateSpec { get { json[view: "template"] } set { json[view: "template"] = newValue } }
        /// Each pod gets one PersistentVolumeClaim from each template.
        @_alwaysEmitIntoClient public var volumeClaimTemplates: [CoreV1.PersistentVolumeClaim] { get { json[views: "volumeClaimTemplates"] } set { json[views: "volumeClaimTemplates"] = newValue } }
        /// The headless Service that gives the pods their DNS names.
        @_alwaysEmitIntoClient public var serviceName: String { get { json[string: "serviceName"] } set { json[string: "serviceName"] = newValue } }
        /// OrderedReady (default) or Parallel.
        @_alwaysEmitIntoClient public var podManagementPolicy: String { get { json[string: "podManagementPolicy"] } set { json[string: "podManagementPolicy"] = newValue } }
        /// How old pods are replaced by new ones.
        @_alwaysEmitIntoClient public var updateStrategy: AppsV1.StatefulSetUpdateStrategy { get { json[view: "updateStrategy"] } set { json[view: "updateStrategy"] = newValue } }
        /// Number of old revisions to keep for rollback. Default 10.
        @_alwaysEmitIntoClient public var revisionHistoryLimit: Int? { get { json[intOrNil: "revisionHistoryLimit"] } set { json[intOrNil: "revisionHistoryLimit"] = newValue } }
        /// Seconds for which a pod must be ready before it counts as available.
        @_alwaysEmitIntoClient public var minReadySeconds: Seconds { get { json[seconds: "minReadySeconds"] } set { json[seconds: "minReadySeconds"] = newValue } }
        /// Whether claims outlive their pods.
        @_alwaysEmitIntoClient public var persistentVolumeClaimRetentionPolicy: AppsV1.StatefulSetPersistentVolumeClaimRetentionPolicy? { get { json[viewOrNil: "persistentVolumeClaimRetentionPolicy"] } set { json[viewOrNil: "persistentVolumeClaimRetentionPolicy"] = newValue } }
        /// The numbering of the pods.
        @_alwaysEmitIntoClient public var ordinals: AppsV1.StatefulSetOrdinals? { get { json[viewOrNil: "ordinals"] } set { json[viewOrNil: "ordinals"] = newValue } }
    }

    public struct StatefulSetStatus: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The metadata.generation that this status describes.
        @_alwaysEmitIntoClient public var observedGeneration: Int { get { json[int: "observedGeneration"] } set { json[int: "observedGeneration"] = newValue } }
        /// Number of pods.
        @_alwaysEmitIntoClient public var replicas: Int { get { json[int: "replicas"] } set { json[int: "replicas"] = newValue } }
        /// Number of ready pods.
        @_alwaysEmitIntoClient public var readyReplicas: Int { get { json[int: "readyReplicas"] } set { json[int: "readyReplicas"] = newValue } }
        @_alwaysEmitIntoClient public var currentReplicas: Int { get { json[int: "currentReplicas"] } set { json[int: "currentReplicas"] = newValue } }
        /// Number of pods with the current template.
        @_alwaysEmitIntoClient public var updatedReplicas: Int { get { json[int: "updatedReplicas"] } set { json[int: "updatedReplicas"] = newValue } }
        @_alwaysEmitIntoClient public var currentRevision: String { get { json[string: "currentRevision"] } set { json[string: "currentRevision"] = newValue } }
        @_alwaysEmitIntoClient public var updateRevision: String { get { json[string: "updateRevision"] } set { json[string: "updateRevision"] = newValue } }
        /// Counts hash collisions. Part of the name of the next revision.
        @_alwaysEmitIntoClient public var collisionCount: Int? { get { json[intOrNil: "collisionCount"] } set { json[intOrNil: "collisionCount"] = newValue } }
        /// The latest observations of its state, by type.
        @_alwaysEmitIntoClient public var conditions: [AppsV1.StatefulSetCondition] { get { json[views: "conditions"] } set { json[views: "conditions"] = newValue } }
        /// Number of pods that have been ready for minReadySeconds.
        @_alwaysEmitIntoClient public var availableReplicas: Int { get { json[int: "availableReplicas"] } set { json[int: "availableReplicas"] = newValue } }
    }

    public struct StatefulSetUpdateStrategy: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// RollingUpdate (default), or OnDelete to replace only deleted pods.
        @_alwaysEmitIntoClient public var type: String { get { json[string: "type"] } set { json[string: "type"] = newValue } }
        /// The pace of a rolling update.
        @_alwaysEmitIntoClient public var rollingUpdate: AppsV1.RollingUpdateStatefulSetStrategy? { get { json[viewOrNil: "rollingUpdate"] } set { json[viewOrNil: "rollingUpdate"] = newValue } }
    }
}
