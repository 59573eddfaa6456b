public import KeelsonObjectModel
public import ResourceModel

// The most used views need no namespace. This list does not grow, since a new top-level name could
// make a name in a user's program ambiguous.
public typealias Pod = CoreV1.Pod
public typealias PodSpec = CoreV1.PodSpec
public typealias PodStatus = CoreV1.PodStatus
public typealias Container = CoreV1.Container
public typealias ContainerPort = CoreV1.ContainerPort
public typealias ContainerStatus = CoreV1.ContainerStatus
public typealias ResourceRequirements = CoreV1.ResourceRequirements
public typealias Toleration = CoreV1.Toleration
public typealias Node = CoreV1.Node
public typealias NodeSpec = CoreV1.NodeSpec
public typealias NodeStatus = CoreV1.NodeStatus
public typealias Taint = CoreV1.Taint
public typealias Deployment = AppsV1.Deployment
public typealias DeploymentSpec = AppsV1.DeploymentSpec
public typealias DeploymentStatus = AppsV1.DeploymentStatus
public typealias ReplicaSet = AppsV1.ReplicaSet
public typealias ReplicaSetSpec = AppsV1.ReplicaSetSpec
public typealias ReplicaSetStatus = AppsV1.ReplicaSetStatus
public typealias StatefulSet = AppsV1.StatefulSet
public typealias StatefulSetSpec = AppsV1.StatefulSetSpec
public typealias DaemonSet = AppsV1.DaemonSet
public typealias DaemonSetSpec = AppsV1.DaemonSetSpec
public typealias ControllerRevision = AppsV1.ControllerRevision
public typealias Job = BatchV1.Job
public typealias JobSpec = BatchV1.JobSpec
public typealias JobStatus = BatchV1.JobStatus
public typealias CronJob = BatchV1.CronJob
public typealias CronJobSpec = BatchV1.CronJobSpec
public typealias CronJobStatus = BatchV1.CronJobStatus
public typealias PersistentVolume = CoreV1.PersistentVolume
public typealias PersistentVolumeSpec = CoreV1.PersistentVolumeSpec
public typealias PersistentVolumeClaim = CoreV1.PersistentVolumeClaim
public typealias PersistentVolumeClaimSpec = CoreV1.PersistentVolumeClaimSpec
public typealias StorageClass = StorageV1.StorageClass

// These fields were released as plain JSON. Each has a typed property of the same name too.

extension JSONView where Self == DeploymentSpec {
    @inlinable public var template: JSON? { json["template"] }
}

extension JSONView where Self == ReplicaSetSpec {
    @inlinable public var template: JSON? { json["template"] }
}

extension JSONView where Self == StatefulSetSpec {
    @inlinable public var template: JSON? { json["template"] }
}

extension JSONView where Self == DaemonSetSpec {
    @inlinable public var template: JSON? { json["template"] }
}

extension JSONView where Self == JobSpec {
    @inlinable public var template: JSON? { json["template"] }
}

extension JSONView where Self == CronJobStatus {
    @inlinable public var active: [JSON] { json[items: "active"] }
}

extension JSONView where Self == PersistentVolumeSpec {
    @inlinable public var claimRef: JSON? { json["claimRef"] }
}

extension JSONView where Self: ObjectView {
    /// The typed metadata. `ObjectView.metadata` is chosen wherever plain JSON would compile too.
    @inlinable @_disfavoredOverload public var metadata: MetaV1.ObjectMeta {
        get { json[view: "metadata"] }
        set { json[view: "metadata"] = newValue }
    }
}
