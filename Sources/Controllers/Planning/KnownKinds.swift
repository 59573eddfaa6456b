public import ResourceModel

extension GroupVersionKind {
    /// The kinds that planners know.
    public static let pod = GroupVersionKind(group: "", version: "v1", kind: "Pod")
    /// A machine that runs pods.
    public static let node = GroupVersionKind(group: "", version: "v1", kind: "Node")
    /// An address for pods.
    public static let service = GroupVersionKind(group: "", version: "v1", kind: "Service")
    /// What happened.
    public static let event = GroupVersionKind(group: "", version: "v1", kind: "Event")
    /// Keeps so many pods.
    public static let replicaSet = GroupVersionKind(
        group: "apps", version: "v1", kind: "ReplicaSet")
    /// Rolls out versions of a template.
    public static let deployment = GroupVersionKind(
        group: "apps", version: "v1", kind: "Deployment")
    /// Keeps numbered pods.
    public static let statefulSet = GroupVersionKind(
        group: "apps", version: "v1", kind: "StatefulSet")
    /// Keeps a pod on each node.
    public static let daemonSet = GroupVersionKind(
        group: "apps", version: "v1", kind: "DaemonSet")
    /// A version of the template of one of those two.
    package static let controllerRevision = GroupVersionKind(
        group: "apps", version: "v1", kind: "ControllerRevision")
    /// Runs pods to their end.
    public static let job = GroupVersionKind(group: "batch", version: "v1", kind: "Job")
    /// Starts jobs at set times.
    public static let cronJob = GroupVersionKind(group: "batch", version: "v1", kind: "CronJob")
    /// Addresses behind a service.
    public static let endpointSlice = GroupVersionKind(
        group: "discovery.k8s.io", version: "v1", kind: "EndpointSlice")
    /// A sign of life.
    public static let leaseResource = GroupVersionKind(
        group: "coordination.k8s.io", version: "v1", kind: "Lease")
    /// Storage that is there.
    package static let persistentVolume = GroupVersionKind(
        group: "", version: "v1", kind: "PersistentVolume")
    /// Storage that somebody asks for.
    package static let persistentVolumeClaim = GroupVersionKind(
        group: "", version: "v1", kind: "PersistentVolumeClaim")
    /// A sort of storage.
    package static let storageClass = GroupVersionKind(
        group: "storage.k8s.io", version: "v1", kind: "StorageClass")
    /// A kind of custom resources.
    package static let customResourceDefinition = GroupVersionKind(
        group: "apiextensions.k8s.io", version: "v1", kind: "CustomResourceDefinition")
}
