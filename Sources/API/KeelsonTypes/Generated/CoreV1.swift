// Generated from the schemas by `make views`. Do not edit.
// swift-format-ignore-file

public import KeelsonObjectModel
public import ResourceModel

public enum CoreV1 {
    public struct AWSElasticBlockStoreVolumeSource: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var volumeID: String { get { json[string: "volumeID"] } set { json[string: "volumeID"] = newValue } }
        /// The file system type, such as ext4.
        @_alwaysEmitIntoClient public var fsType: String { get { json[string: "fsType"] } set { json[string: "fsType"] = newValue } }
        @_alwaysEmitIntoClient public var partition: Int { get { json[int: "partition"] } set { json[int: "partition"] = newValue } }
        /// Mounts the volume read-only.
        @_alwaysEmitIntoClient public var readOnly: Bool { get { json[bool: "readOnly"] } set { json[bool: "readOnly"] = newValue } }
    }

    public struct Affinity: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// Required and preferred rules for the choice of a node.
        @_alwaysEmitIntoClient public var nodeAffinity: CoreV1.NodeAffinity? { get { json[viewOrNil: "nodeAffinity"] } set { json[viewOrNil: "nodeAffinity"] = newValue } }
        /// Required and preferred rules for the choice of a node.
        @_alwaysEmitIntoClient public var podAffinity: CoreV1.PodAffinity? { get { json[viewOrNil: "podAffinity"] } set { json[viewOrNil: "podAffinity"] = newValue } }
        /// Required and preferred rules for the choice of a node.
        @_alwaysEmitIntoClient public var podAntiAffinity: CoreV1.PodAntiAffinity? { get { json[viewOrNil: "podAntiAffinity"] } set { json[viewOrNil: "podAntiAffinity"] = newValue } }
    }

    public struct AppArmorProfile: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// RuntimeDefault, Localhost or Unconfined.
        @_alwaysEmitIntoClient public var type: String { get { json[string: "type"] } set { json[string: "type"] = newValue } }
        /// The profile on the node, for type Localhost.
        @_alwaysEmitIntoClient public var localhostProfile: String? { get { json[stringOrNil: "localhostProfile"] } set { json[stringOrNil: "localhostProfile"] = newValue } }
    }

    public struct AttachedVolume: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The name.
        @_alwaysEmitIntoClient public var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
        @_alwaysEmitIntoClient public var devicePath: String { get { json[string: "devicePath"] } set { json[string: "devicePath"] = newValue } }
    }

    public struct AzureDiskVolumeSource: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var diskName: String { get { json[string: "diskName"] } set { json[string: "diskName"] = newValue } }
        @_alwaysEmitIntoClient public var diskURI: String { get { json[string: "diskURI"] } set { json[string: "diskURI"] = newValue } }
        @_alwaysEmitIntoClient public var cachingMode: String? { get { json[stringOrNil: "cachingMode"] } set { json[stringOrNil: "cachingMode"] = newValue } }
        /// The file system type, such as ext4.
        @_alwaysEmitIntoClient public var fsType: String? { get { json[stringOrNil: "fsType"] } set { json[stringOrNil: "fsType"] = newValue } }
        /// Mounts the volume read-only.
        @_alwaysEmitIntoClient public var readOnly: Bool? { get { json[boolOrNil: "readOnly"] } set { json[boolOrNil: "readOnly"] = newValue } }
        /// The kind of the object.
        @_alwaysEmitIntoClient public var kind: String? { get { json[stringOrNil: "kind"] } set { json[stringOrNil: "kind"] = newValue } }
    }

    public struct AzureFilePersistentVolumeSource: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var secretName: String { get { json[string: "secretName"] } set { json[string: "secretName"] = newValue } }
        @_alwaysEmitIntoClient public var shareName: String { get { json[string: "shareName"] } set { json[string: "shareName"] = newValue } }
        /// Mounts the volume read-only.
        @_alwaysEmitIntoClient public var readOnly: Bool { get { json[bool: "readOnly"] } set { json[bool: "readOnly"] = newValue } }
        @_alwaysEmitIntoClient public var secretNamespace: String? { get { json[stringOrNil: "secretNamespace"] } set { json[stringOrNil: "secretNamespace"] = newValue } }
    }

    public struct AzureFileVolumeSource: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var secretName: String { get { json[string: "secretName"] } set { json[string: "secretName"] = newValue } }
        @_alwaysEmitIntoClient public var shareName: String { get { json[string: "shareName"] } set { json[string: "shareName"] = newValue } }
        /// Mounts the volume read-only.
        @_alwaysEmitIntoClient public var readOnly: Bool { get { json[bool: "readOnly"] } set { json[bool: "readOnly"] = newValue } }
    }

    public struct CSIPersistentVolumeSource: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var driver: String { get { json[string: "driver"] } set { json[string: "driver"] = newValue } }
        @_alwaysEmitIntoClient public var volumeHandle: String { get { json[string: "volumeHandle"] } set { json[string: "volumeHandle"] = newValue } }
        /// Mounts the volume read-only.
        @_alwaysEmitIntoClient public var readOnly: Bool { get { json[bool: "readOnly"] } set { json[bool: "readOnly"] = newValue } }
        /// The file system type, such as ext4.
        @_alwaysEmitIntoClient public var fsType: String { get { json[string: "fsType"] } set { json[string: "fsType"] = newValue } }
        @_alwaysEmitIntoClient public var volumeAttributes: StringMap { get { json[view: "volumeAttributes"] } set { json[view: "volumeAttributes"] = newValue } }
        @_alwaysEmitIntoClient public var controllerPublishSecretRef: CoreV1.SecretReference? { get { json[viewOrNil: "controllerPublishSecretRef"] } set { json[viewOrNil: "controllerPublishSecretRef"] = newValue } }
        @_alwaysEmitIntoClient public var nodeStageSecretRef: CoreV1.SecretReference? { get { json[viewOrNil: "nodeStageSecretRef"] } set { json[viewOrNil: "nodeStageSecretRef"] = newValue } }
        @_alwaysEmitIntoClient public var nodePublishSecretRef: CoreV1.SecretReference? { get { json[viewOrNil: "nodePublishSecretRef"] } set { json[viewOrNil: "nodePublishSecretRef"] = newValue } }
        @_alwaysEmitIntoClient public var controllerExpandSecretRef: CoreV1.SecretReference? { get { json[viewOrNil: "controllerExpandSecretRef"] } set { json[viewOrNil: "controllerExpandSecretRef"] = newValue } }
        @_alwaysEmitIntoClient public var nodeExpandSecretRef: CoreV1.SecretReference? { get { json[viewOrNil: "nodeExpandSecretRef"] } set { json[viewOrNil: "nodeExpandSecretRef"] = newValue } }
    }

    public struct CSIVolumeSource: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var driver: String { get { json[string: "driver"] } set { json[string: "driver"] = newValue } }
        /// Mounts the volume read-only.
        @_alwaysEmitIntoClient public var readOnly: Bool? { get { json[boolOrNil: "readOnly"] } set { json[boolOrNil: "readOnly"] = newValue } }
        /// The file system type, such as ext4.
        @_alwaysEmitIntoClient public var fsType: String? { get { json[stringOrNil: "fsType"] } set { json[stringOrNil: "fsType"] = newValue } }
        @_alwaysEmitIntoClient public var volumeAttributes: StringMap { get { json[view: "volumeAttributes"] } set { json[view: "volumeAttributes"] = newValue } }
        /// A reference to an object in the same namespace.
        @_alwaysEmitIntoClient public var nodePublishSecretRef: CoreV1.LocalObjectReference? { get { json[viewOrNil: "nodePublishSecretRef"] } set { json[viewOrNil: "nodePublishSecretRef"] = newValue } }
    }

    public struct Capabilities: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// Capabilities to add.
        @_alwaysEmitIntoClient public var add: [String] { get { json[strings: "add"] } set { json[strings: "add"] = newValue } }
        /// Capabilities to drop, or ALL.
        @_alwaysEmitIntoClient public var drop: [String] { get { json[strings: "drop"] } set { json[strings: "drop"] = newValue } }
    }

    public struct CephFSPersistentVolumeSource: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var monitors: [String] { get { json[strings: "monitors"] } set { json[strings: "monitors"] = newValue } }
        @_alwaysEmitIntoClient public var path: String { get { json[string: "path"] } set { json[string: "path"] = newValue } }
        @_alwaysEmitIntoClient public var user: String { get { json[string: "user"] } set { json[string: "user"] = newValue } }
        @_alwaysEmitIntoClient public var secretFile: String { get { json[string: "secretFile"] } set { json[string: "secretFile"] = newValue } }
        /// The Secret with the credentials.
        @_alwaysEmitIntoClient public var secretRef: CoreV1.SecretReference? { get { json[viewOrNil: "secretRef"] } set { json[viewOrNil: "secretRef"] = newValue } }
        /// Mounts the volume read-only.
        @_alwaysEmitIntoClient public var readOnly: Bool { get { json[bool: "readOnly"] } set { json[bool: "readOnly"] = newValue } }
    }

    public struct CephFSVolumeSource: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var monitors: [String] { get { json[strings: "monitors"] } set { json[strings: "monitors"] = newValue } }
        @_alwaysEmitIntoClient public var path: String { get { json[string: "path"] } set { json[string: "path"] = newValue } }
        @_alwaysEmitIntoClient public var user: String { get { json[string: "user"] } set { json[string: "user"] = newValue } }
        @_alwaysEmitIntoClient public var secretFile: String { get { json[string: "secretFile"] } set { json[string: "secretFile"] = newValue } }
        /// The Secret with the credentials.
        @_alwaysEmitIntoClient public var secretRef: CoreV1.LocalObjectReference? { get { json[viewOrNil: "secretRef"] } set { json[viewOrNil: "secretRef"] = newValue } }
        /// Mounts the volume read-only.
        @_alwaysEmitIntoClient public var readOnly: Bool { get { json[bool: "readOnly"] } set { json[bool: "readOnly"] = newValue } }
    }

    public struct CinderPersistentVolumeSource: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var volumeID: String { get { json[string: "volumeID"] } set { json[string: "volumeID"] = newValue } }
        /// The file system type, such as ext4.
        @_alwaysEmitIntoClient public var fsType: String { get { json[string: "fsType"] } set { json[string: "fsType"] = newValue } }
        /// Mounts the volume read-only.
        @_alwaysEmitIntoClient public var readOnly: Bool { get { json[bool: "readOnly"] } set { json[bool: "readOnly"] = newValue } }
        /// The Secret with the credentials.
        @_alwaysEmitIntoClient public var secretRef: CoreV1.SecretReference? { get { json[viewOrNil: "secretRef"] } set { json[viewOrNil: "secretRef"] = newValue } }
    }

    public struct CinderVolumeSource: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var volumeID: String { get { json[string: "volumeID"] } set { json[string: "volumeID"] = newValue } }
        /// The file system type, such as ext4.
        @_alwaysEmitIntoClient public var fsType: String { get { json[string: "fsType"] } set { json[string: "fsType"] = newValue } }
        /// Mounts the volume read-only.
        @_alwaysEmitIntoClient public var readOnly: Bool { get { json[bool: "readOnly"] } set { json[bool: "readOnly"] = newValue } }
        /// The Secret with the credentials.
        @_alwaysEmitIntoClient public var secretRef: CoreV1.LocalObjectReference? { get { json[viewOrNil: "secretRef"] } set { json[viewOrNil: "secretRef"] = newValue } }
    }

    public struct ClientIPConfig: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var timeoutSeconds: Seconds? { get { json[secondsOrNil: "timeoutSeconds"] } set { json[secondsOrNil: "timeoutSeconds"] = newValue } }
    }

    public struct ClusterTrustBundleProjection: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The name.
        @_alwaysEmitIntoClient public var name: String? { get { json[stringOrNil: "name"] } set { json[stringOrNil: "name"] = newValue } }
        @_alwaysEmitIntoClient public var signerName: String? { get { json[stringOrNil: "signerName"] } set { json[stringOrNil: "signerName"] = newValue } }
        /// Selects objects by label. All requirements must hold; an empty selector matches everything.
        @_alwaysEmitIntoClient public var labelSelector: MetaV1.LabelSelector? { get { json[viewOrNil: "labelSelector"] } set { json[viewOrNil: "labelSelector"] = newValue } }
        /// Whether the referenced object or key may be missing.
        @_alwaysEmitIntoClient public var optional: Bool? { get { json[boolOrNil: "optional"] } set { json[boolOrNil: "optional"] = newValue } }
        @_alwaysEmitIntoClient public var path: String { get { json[string: "path"] } set { json[string: "path"] = newValue } }
        @_alwaysEmitIntoClient public var user: Int? { get { json[intOrNil: "user"] } set { json[intOrNil: "user"] = newValue } }
    }

    public struct ConfigMap: JSONView, BuiltInKind {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        public static var groupVersionKind: GroupVersionKind { GroupVersionKind("v1", "ConfigMap") }
        /// If true, the data cannot be changed, only deleted.
        @_alwaysEmitIntoClient public var immutable: Bool? { get { json[boolOrNil: "immutable"] } set { json[boolOrNil: "immutable"] = newValue } }
        /// UTF-8 values by key.
        @_alwaysEmitIntoClient @_disfavoredOverload public var data: StringMap { get { json[view: "data"] } set { json[view: "data"] = newValue } }
        /// Base64-encoded values by key.
        @_alwaysEmitIntoClient @_disfavoredOverload public var binaryData: StringMap { get { json[view: "binaryData"] } set { json[view: "binaryData"] = newValue } }
    }

    public struct ConfigMapEnvSource: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The name.
        @_alwaysEmitIntoClient public var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
        /// Whether the referenced object or key may be missing.
        @_alwaysEmitIntoClient public var optional: Bool? { get { json[boolOrNil: "optional"] } set { json[boolOrNil: "optional"] = newValue } }
    }

    public struct ConfigMapKeySelector: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The name.
        @_alwaysEmitIntoClient public var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
        /// The key.
        @_alwaysEmitIntoClient public var key: String { get { json[string: "key"] } set { json[string: "key"] = newValue } }
        /// Whether the referenced object or key may be missing.
        @_alwaysEmitIntoClient public var optional: Bool? { get { json[boolOrNil: "optional"] } set { json[boolOrNil: "optional"] = newValue } }
    }

    public struct ConfigMapNodeConfigSource: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The namespace.
        @_alwaysEmitIntoClient public var namespace: String { get { json[string: "namespace"] } set { json[string: "namespace"] = newValue } }
        /// The name.
        @_alwaysEmitIntoClient public var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
        /// The UID of the object.
        @_alwaysEmitIntoClient public var uid: String { get { json[string: "uid"] } set { json[string: "uid"] = newValue } }
        @_alwaysEmitIntoClient public var resourceVersion: String { get { json[string: "resourceVersion"] } set { json[string: "resourceVersion"] = newValue } }
        @_alwaysEmitIntoClient public var kubeletConfigKey: String { get { json[string: "kubeletConfigKey"] } set { json[string: "kubeletConfigKey"] = newValue } }
    }

    public struct ConfigMapProjection: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The name.
        @_alwaysEmitIntoClient public var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
        /// Only these keys, at these paths.
        @_alwaysEmitIntoClient public var items: [CoreV1.KeyToPath] { get { json[views: "items"] } set { json[views: "items"] = newValue } }
        /// Whether the referenced object or key may be missing.
        @_alwaysEmitIntoClient public var optional: Bool? { get { json[boolOrNil: "optional"] } set { json[boolOrNil: "optional"] = newValue } }
    }

    public struct ConfigMapVolumeSource: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The name.
        @_alwaysEmitIntoClient public var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
        /// Only these keys, at these paths.
        @_alwaysEmitIntoClient public var items: [CoreV1.KeyToPath] { get { json[views: "items"] } set { json[views: "items"] = newValue } }
        /// Permission bits of the files, 0 to 0777. Default 0644.
        @_alwaysEmitIntoClient public var defaultMode: Int? { get { json[intOrNil: "defaultMode"] } set { json[intOrNil: "defaultMode"] = newValue } }
        /// Whether the referenced object or key may be missing.
        @_alwaysEmitIntoClient public var optional: Bool? { get { json[boolOrNil: "optional"] } set { json[boolOrNil: "optional"] = newValue } }
        @_alwaysEmitIntoClient public var defaultUser: Int? { get { json[intOrNil: "defaultUser"] } set { json[intOrNil: "defaultUser"] = newValue } }
    }

    public struct Container: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// A DNS label, unique in the pod.
        @_alwaysEmitIntoClient public var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
        /// The container image.
        @_alwaysEmitIntoClient public var image: String { get { json[string: "image"] } set { json[string: "image"] = newValue } }
        /// Replaces the image's entrypoint. Not run in a shell; $(VAR) is expanded.
        @_alwaysEmitIntoClient @_disfavoredOverload public var command: [String] { get { json[strings: "command"] } set { json[strings: "command"] = newValue } }
        /// Replaces the image's arguments. $(VAR) is expanded.
        @_alwaysEmitIntoClient @_disfavoredOverload public var args: [String] { get { json[strings: "args"] } set { json[strings: "args"] = newValue } }
        /// The working directory.
        @_alwaysEmitIntoClient public var workingDir: String { get { json[string: "workingDir"] } set { json[string: "workingDir"] = newValue } }
        /// Ports that the container listens on.
        @_alwaysEmitIntoClient public var ports: [CoreV1.ContainerPort] { get { json[views: "ports"] } set { json[views: "ports"] = newValue } }
        /// ConfigMaps and Secrets whose keys become environment variables.
        @_alwaysEmitIntoClient public var envFrom: [CoreV1.EnvFromSource] { get { json[views: "envFrom"] } set { json[views: "envFrom"] = newValue } }
        /// Environment variables. They override envFrom.
        @_alwaysEmitIntoClient @_disfavoredOverload public var env: [CoreV1.EnvVar] { get { json[views: "env"] } set { json[views: "env"] = newValue } }
        /// Requested and maximum amounts of resources.
        @_alwaysEmitIntoClient public var resources: CoreV1.ResourceRequirements { get { json[view: "resources"] } set { json[view: "resources"] = newValue } }
        /// Whether a change of a resource restarts the container.
        @_alwaysEmitIntoClient public var resizePolicy: [CoreV1.ContainerResizePolicy] { get { json[views: "resizePolicy"] } set { json[views: "resizePolicy"] = newValue } }
        /// Always makes an init container a sidecar.
        @_alwaysEmitIntoClient public var restartPolicy: String? { get { json[stringOrNil: "restartPolicy"] } set { json[stringOrNil: "restartPolicy"] = newValue } }
        @_alwaysEmitIntoClient public var restartPolicyRules: [CoreV1.ContainerRestartRule] { get { json[views: "restartPolicyRules"] } set { json[views: "restartPolicyRules"] = newValue } }
        /// Where the pod's volumes are mounted.
        @_alwaysEmitIntoClient public var volumeMounts: [CoreV1.VolumeMount] { get { json[views: "volumeMounts"] } set { json[views: "volumeMounts"] = newValue } }
        /// Block volumes to expose as devices.
        @_alwaysEmitIntoClient public var volumeDevices: [CoreV1.VolumeDevice] { get { json[views: "volumeDevices"] } set { json[views: "volumeDevices"] = newValue } }
        /// The container is restarted when this probe fails.
        @_alwaysEmitIntoClient public var livenessProbe: CoreV1.Probe? { get { json[viewOrNil: "livenessProbe"] } set { json[viewOrNil: "livenessProbe"] = newValue } }
        /// The pod leaves Service endpoints while this probe fails.
        @_alwaysEmitIntoClient public var readinessProbe: CoreV1.Probe? { get { json[viewOrNil: "readinessProbe"] } set { json[viewOrNil: "readinessProbe"] = newValue } }
        /// The other probes wait until this one succeeds.
        @_alwaysEmitIntoClient public var startupProbe: CoreV1.Probe? { get { json[viewOrNil: "startupProbe"] } set { json[viewOrNil: "startupProbe"] = newValue } }
        /// Hooks around the container's life.
        @_alwaysEmitIntoClient public var lifecycle: CoreV1.Lifecycle? { get { json[viewOrNil: "lifecycle"] } set { json[viewOrNil: "lifecycle"] = newValue } }
        /// The file whose content becomes the termination message.
        @_alwaysEmitIntoClient public var terminationMessagePath: String { get { json[string: "terminationMessagePath"] } set { json[string: "terminationMessagePath"] = newValue } }
        /// File, or FallbackToLogsOnError to use the end of the log.
        @_alwaysEmitIntoClient public var terminationMessagePolicy: String { get { json[string: "terminationMessagePolicy"] } set { json[string: "terminationMessagePolicy"] = newValue } }
        /// Always, IfNotPresent or Never. Default Always for the tag latest, else IfNotPresent.
        @_alwaysEmitIntoClient public var imagePullPolicy: String { get { json[string: "imagePullPolicy"] } set { json[string: "imagePullPolicy"] = newValue } }
        /// Privileges and access control. A container's settings override the pod's.
        @_alwaysEmitIntoClient public var securityContext: CoreV1.SecurityContext? { get { json[viewOrNil: "securityContext"] } set { json[viewOrNil: "securityContext"] = newValue } }
        /// Keeps standard input open.
        @_alwaysEmitIntoClient public var stdin: Bool { get { json[bool: "stdin"] } set { json[bool: "stdin"] = newValue } }
        /// Closes standard input after the first attach.
        @_alwaysEmitIntoClient public var stdinOnce: Bool { get { json[bool: "stdinOnce"] } set { json[bool: "stdinOnce"] = newValue } }
        /// Allocates a terminal.
        @_alwaysEmitIntoClient public var tty: Bool { get { json[bool: "tty"] } set { json[bool: "tty"] = newValue } }
    }

    public struct ContainerExtendedResourceRequest: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var containerName: String { get { json[string: "containerName"] } set { json[string: "containerName"] = newValue } }
        @_alwaysEmitIntoClient public var resourceName: String { get { json[string: "resourceName"] } set { json[string: "resourceName"] = newValue } }
        @_alwaysEmitIntoClient public var requestName: String { get { json[string: "requestName"] } set { json[string: "requestName"] = newValue } }
    }

    public struct ContainerImage: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var names: [String] { get { json[strings: "names"] } set { json[strings: "names"] = newValue } }
        @_alwaysEmitIntoClient public var sizeBytes: Int { get { json[int: "sizeBytes"] } set { json[int: "sizeBytes"] = newValue } }
    }

    public struct ContainerPort: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// A name that Services and probes can refer to.
        @_alwaysEmitIntoClient public var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
        /// A port on the node that forwards to it.
        @_alwaysEmitIntoClient public var hostPort: Int { get { json[int: "hostPort"] } set { json[int: "hostPort"] = newValue } }
        /// The port on the pod's address.
        @_alwaysEmitIntoClient public var containerPort: Int { get { json[int: "containerPort"] } set { json[int: "containerPort"] = newValue } }
        /// TCP, UDP or SCTP. Default TCP.
        @_alwaysEmitIntoClient public var `protocol`: String { get { json[string: "protocol"] } set { json[string: "protocol"] = newValue } }
        /// The node address that hostPort binds to.
        @_alwaysEmitIntoClient public var hostIP: String { get { json[string: "hostIP"] } set { json[string: "hostIP"] = newValue } }
    }

    public struct ContainerResizePolicy: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var resourceName: String { get { json[string: "resourceName"] } set { json[string: "resourceName"] = newValue } }
        @_alwaysEmitIntoClient public var restartPolicy: String { get { json[string: "restartPolicy"] } set { json[string: "restartPolicy"] = newValue } }
    }

    public struct ContainerRestartRule: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var action: String { get { json[string: "action"] } set { json[string: "action"] = newValue } }
        @_alwaysEmitIntoClient public var exitCodes: CoreV1.ContainerRestartRuleOnExitCodes? { get { json[viewOrNil: "exitCodes"] } set { json[viewOrNil: "exitCodes"] = newValue } }
    }

    public struct ContainerRestartRuleOnExitCodes: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var `operator`: String { get { json[string: "operator"] } set { json[string: "operator"] = newValue } }
        @_alwaysEmitIntoClient public var values: [Int] { get { json[ints: "values"] } set { json[ints: "values"] = newValue } }
    }

    public struct ContainerState: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The container is not running yet.
        @_alwaysEmitIntoClient public var waiting: CoreV1.ContainerStateWaiting? { get { json[viewOrNil: "waiting"] } set { json[viewOrNil: "waiting"] = newValue } }
        /// The container is running.
        @_alwaysEmitIntoClient public var running: CoreV1.ContainerStateRunning? { get { json[viewOrNil: "running"] } set { json[viewOrNil: "running"] = newValue } }
        /// The container has exited.
        @_alwaysEmitIntoClient public var terminated: CoreV1.ContainerStateTerminated? { get { json[viewOrNil: "terminated"] } set { json[viewOrNil: "terminated"] = newValue } }
    }

    public struct ContainerStateRunning: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var startedAt: WallTime? { get { json[time: "startedAt"] } set { json[time: "startedAt"] = newValue } }
    }

    public struct ContainerStateTerminated: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The exit status.
        @_alwaysEmitIntoClient public var exitCode: Int { get { json[int: "exitCode"] } set { json[int: "exitCode"] = newValue } }
        @_alwaysEmitIntoClient public var signal: Int { get { json[int: "signal"] } set { json[int: "signal"] = newValue } }
        /// A short, machine-readable cause in CamelCase.
        @_alwaysEmitIntoClient public var reason: String { get { json[string: "reason"] } set { json[string: "reason"] = newValue } }
        /// A human-readable explanation.
        @_alwaysEmitIntoClient public var message: String { get { json[string: "message"] } set { json[string: "message"] = newValue } }
        @_alwaysEmitIntoClient public var startedAt: WallTime? { get { json[time: "startedAt"] } set { json[time: "startedAt"] = newValue } }
        @_alwaysEmitIntoClient public var finishedAt: WallTime? { get { json[time: "finishedAt"] } set { json[time: "finishedAt"] = newValue } }
        @_alwaysEmitIntoClient public var containerID: String { get { json[string: "containerID"] } set { json[string: "containerID"] = newValue } }
    }

    public struct ContainerStateWaiting: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// A short, machine-readable cause in CamelCase.
        @_alwaysEmitIntoClient public var reason: String { get { json[string: "reason"] } set { json[string: "reason"] = newValue } }
        /// A human-readable explanation.
        @_alwaysEmitIntoClient public var message: String { get { json[string: "message"] } set { json[string: "message"] = newValue } }
    }

    public struct ContainerStatus: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The name.
        @_alwaysEmitIntoClient public var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
        /// The current state.
        @_alwaysEmitIntoClient @_disfavoredOverload public var state: CoreV1.ContainerState { get { json[view: "state"] } set { json[view: "state"] = newValue } }
        /// The state in which the previous instance ended.
        @_alwaysEmitIntoClient public var lastState: CoreV1.ContainerState { get { json[view: "lastState"] } set { json[view: "lastState"] = newValue } }
        /// Whether its readiness probe passes.
        @_alwaysEmitIntoClient public var ready: Bool { get { json[bool: "ready"] } set { json[bool: "ready"] = newValue } }
        /// Number of restarts.
        @_alwaysEmitIntoClient public var restartCount: Int { get { json[int: "restartCount"] } set { json[int: "restartCount"] = newValue } }
        /// The image that runs.
        @_alwaysEmitIntoClient public var image: String { get { json[string: "image"] } set { json[string: "image"] = newValue } }
        /// The image that runs.
        @_alwaysEmitIntoClient public var imageID: String { get { json[string: "imageID"] } set { json[string: "imageID"] = newValue } }
        /// The runtime's ID of the container.
        @_alwaysEmitIntoClient public var containerID: String { get { json[string: "containerID"] } set { json[string: "containerID"] = newValue } }
        /// Whether its startup probe has passed.
        @_alwaysEmitIntoClient public var started: Bool? { get { json[boolOrNil: "started"] } set { json[boolOrNil: "started"] = newValue } }
        @_alwaysEmitIntoClient public var allocatedResources: ResourceAmounts { get { json[amounts: "allocatedResources"] } set { json[amounts: "allocatedResources"] = newValue } }
        /// Requested and maximum amounts of resources.
        @_alwaysEmitIntoClient public var resources: CoreV1.ResourceRequirements? { get { json[viewOrNil: "resources"] } set { json[viewOrNil: "resources"] = newValue } }
        @_alwaysEmitIntoClient public var volumeMounts: [CoreV1.VolumeMountStatus] { get { json[views: "volumeMounts"] } set { json[views: "volumeMounts"] = newValue } }
        @_alwaysEmitIntoClient public var user: CoreV1.ContainerUser? { get { json[viewOrNil: "user"] } set { json[viewOrNil: "user"] = newValue } }
        @_alwaysEmitIntoClient public var allocatedResourcesStatus: [CoreV1.ResourceStatus] { get { json[views: "allocatedResourcesStatus"] } set { json[views: "allocatedResourcesStatus"] = newValue } }
        @_alwaysEmitIntoClient public var stopSignal: String? { get { json[stringOrNil: "stopSignal"] } set { json[stringOrNil: "stopSignal"] = newValue } }
    }

    public struct ContainerUser: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var linux: CoreV1.LinuxContainerUser? { get { json[viewOrNil: "linux"] } set { json[viewOrNil: "linux"] = newValue } }
    }

    public struct DaemonEndpoint: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var Port: Int { get { json[int: "Port"] } set { json[int: "Port"] = newValue } }
    }

    public struct DownwardAPIProjection: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// Fields of the pod as files.
        @_alwaysEmitIntoClient public var items: [CoreV1.DownwardAPIVolumeFile] { get { json[views: "items"] } set { json[views: "items"] = newValue } }
    }

    public struct DownwardAPIVolumeFile: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var path: String { get { json[string: "path"] } set { json[string: "path"] = newValue } }
        /// A field of the pod.
        @_alwaysEmitIntoClient public var fieldRef: CoreV1.ObjectFieldSelector? { get { json[viewOrNil: "fieldRef"] } set { json[viewOrNil: "fieldRef"] = newValue } }
        /// A request or limit of a container.
        @_alwaysEmitIntoClient public var resourceFieldRef: CoreV1.ResourceFieldSelector? { get { json[viewOrNil: "resourceFieldRef"] } set { json[viewOrNil: "resourceFieldRef"] = newValue } }
        /// Permission bits of this file, 0 to 0777.
        @_alwaysEmitIntoClient public var mode: Int? { get { json[intOrNil: "mode"] } set { json[intOrNil: "mode"] = newValue } }
        @_alwaysEmitIntoClient public var user: Int? { get { json[intOrNil: "user"] } set { json[intOrNil: "user"] = newValue } }
    }

    public struct DownwardAPIVolumeSource: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// Fields of the pod as files.
        @_alwaysEmitIntoClient public var items: [CoreV1.DownwardAPIVolumeFile] { get { json[views: "items"] } set { json[views: "items"] = newValue } }
        /// Permission bits of the files, 0 to 0777. Default 0644.
        @_alwaysEmitIntoClient public var defaultMode: Int? { get { json[intOrNil: "defaultMode"] } set { json[intOrNil: "defaultMode"] = newValue } }
        @_alwaysEmitIntoClient public var defaultUser: Int? { get { json[intOrNil: "defaultUser"] } set { json[intOrNil: "defaultUser"] = newValue } }
    }

    public struct EmptyDirVolumeSource: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// Memory for a tmpfs.
        @_alwaysEmitIntoClient public var medium: String { get { json[string: "medium"] } set { json[string: "medium"] = newValue } }
        /// The maximum size.
        @_alwaysEmitIntoClient public var sizeLimit: Quantity? { get { json[quantity: "sizeLimit"] } set { json[quantity: "sizeLimit"] = newValue } }
        /// Permission bits of this file, 0 to 0777.
        @_alwaysEmitIntoClient public var mode: Int? { get { json[intOrNil: "mode"] } set { json[intOrNil: "mode"] = newValue } }
    }

    public struct EndpointAddress: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// An IP address.
        @_alwaysEmitIntoClient public var ip: String { get { json[string: "ip"] } set { json[string: "ip"] = newValue } }
        @_alwaysEmitIntoClient public var hostname: String { get { json[string: "hostname"] } set { json[string: "hostname"] = newValue } }
        /// The name of the node.
        @_alwaysEmitIntoClient public var nodeName: String? { get { json[stringOrNil: "nodeName"] } set { json[stringOrNil: "nodeName"] = newValue } }
        /// A reference to an object.
        @_alwaysEmitIntoClient public var targetRef: CoreV1.ObjectReference? { get { json[viewOrNil: "targetRef"] } set { json[viewOrNil: "targetRef"] = newValue } }
    }

    public struct EndpointPort: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The name.
        @_alwaysEmitIntoClient public var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
        @_alwaysEmitIntoClient public var port: Int { get { json[int: "port"] } set { json[int: "port"] = newValue } }
        /// TCP, UDP or SCTP. Default TCP.
        @_alwaysEmitIntoClient public var `protocol`: String { get { json[string: "protocol"] } set { json[string: "protocol"] = newValue } }
        /// The application protocol, such as http or kubernetes.io/h2c.
        @_alwaysEmitIntoClient public var appProtocol: String? { get { json[stringOrNil: "appProtocol"] } set { json[stringOrNil: "appProtocol"] = newValue } }
    }

    public struct EndpointSubset: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var addresses: [CoreV1.EndpointAddress] { get { json[views: "addresses"] } set { json[views: "addresses"] = newValue } }
        @_alwaysEmitIntoClient public var notReadyAddresses: [CoreV1.EndpointAddress] { get { json[views: "notReadyAddresses"] } set { json[views: "notReadyAddresses"] = newValue } }
        @_alwaysEmitIntoClient public var ports: [CoreV1.EndpointPort] { get { json[views: "ports"] } set { json[views: "ports"] = newValue } }
    }

    public struct Endpoints: JSONView, BuiltInKind {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        public static var groupVersionKind: GroupVersionKind { GroupVersionKind("v1", "Endpoints") }
        @_alwaysEmitIntoClient public var subsets: [CoreV1.EndpointSubset] { get { json[views: "subsets"] } set { json[views: "subsets"] = newValue } }
    }

    public struct EnvFromSource: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// Put before each variable's name.
        @_alwaysEmitIntoClient public var prefix: String { get { json[string: "prefix"] } set { json[string: "prefix"] = newValue } }
        /// All keys of a ConfigMap or Secret in the pod's namespace.
        @_alwaysEmitIntoClient public var configMapRef: CoreV1.ConfigMapEnvSource? { get { json[viewOrNil: "configMapRef"] } set { json[viewOrNil: "configMapRef"] = newValue } }
        /// The Secret with the credentials.
        @_alwaysEmitIntoClient public var secretRef: CoreV1.SecretEnvSource? { get { json[viewOrNil: "secretRef"] } set { json[viewOrNil: "secretRef"] = newValue } }
    }

    public struct EnvVar: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The name.
        @_alwaysEmitIntoClient public var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
        /// Its value. $(VAR) refers to an earlier variable; $$ is a literal $.
        @_alwaysEmitIntoClient public var value: String { get { json[string: "value"] } set { json[string: "value"] = newValue } }
        /// The source of a variable's value. Exactly one field is set.
        @_alwaysEmitIntoClient public var valueFrom: CoreV1.EnvVarSource? { get { json[viewOrNil: "valueFrom"] } set { json[viewOrNil: "valueFrom"] = newValue } }
    }

    public struct EnvVarSource: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// A field of the pod.
        @_alwaysEmitIntoClient public var fieldRef: CoreV1.ObjectFieldSelector? { get { json[viewOrNil: "fieldRef"] } set { json[viewOrNil: "fieldRef"] = newValue } }
        /// A request or limit of a container.
        @_alwaysEmitIntoClient public var resourceFieldRef: CoreV1.ResourceFieldSelector? { get { json[viewOrNil: "resourceFieldRef"] } set { json[viewOrNil: "resourceFieldRef"] = newValue } }
        /// One key of a ConfigMap or Secret in the pod's namespace.
        @_alwaysEmitIntoClient public var configMapKeyRef: CoreV1.ConfigMapKeySelector? { get { json[viewOrNil: "configMapKeyRef"] } set { json[viewOrNil: "configMapKeyRef"] = newValue } }
        /// One key of a ConfigMap or Secret in the pod's namespace.
        @_alwaysEmitIntoClient public var secretKeyRef: CoreV1.SecretKeySelector? { get { json[viewOrNil: "secretKeyRef"] } set { json[viewOrNil: "secretKeyRef"] = newValue } }
        @_alwaysEmitIntoClient public var fileKeyRef: CoreV1.FileKeySelector? { get { json[viewOrNil: "fileKeyRef"] } set { json[viewOrNil: "fileKeyRef"] = newValue } }
    }

    public struct EphemeralContainer: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// A DNS label, unique in the pod.
        @_alwaysEmitIntoClient public var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
        /// The container image.
        @_alwaysEmitIntoClient public var image: String { get { json[string: "image"] } set { json[string: "image"] = newValue } }
        /// Replaces the image's entrypoint. Not run in a shell; $(VAR) is expanded.
        @_alwaysEmitIntoClient public var command: [String] { get { json[strings: "command"] } set { json[strings: "command"] = newValue } }
        /// Replaces the image's arguments. $(VAR) is expanded.
        @_alwaysEmitIntoClient public var args: [String] { get { json[strings: "args"] } set { json[strings: "args"] = newValue } }
        /// The working directory.
        @_alwaysEmitIntoClient public var workingDir: String { get { json[string: "workingDir"] } set { json[string: "workingDir"] = newValue } }
        /// Ports that the container listens on.
        @_alwaysEmitIntoClient public var ports: [CoreV1.ContainerPort] { get { json[views: "ports"] } set { json[views: "ports"] = newValue } }
        /// ConfigMaps and Secrets whose keys become environment variables.
        @_alwaysEmitIntoClient public var envFrom: [CoreV1.EnvFromSource] { get { json[views: "envFrom"] } set { json[views: "envFrom"] = newValue } }
        /// Environment variables. They override envFrom.
        @_alwaysEmitIntoClient public var env: [CoreV1.EnvVar] { get { json[views: "env"] } set { json[views: "env"] = newValue } }
        /// Requested and maximum amounts of resources.
        @_alwaysEmitIntoClient public var resources: CoreV1.ResourceRequirements { get { json[view: "resources"] } set { json[view: "resources"] = newValue } }
        /// Whether a change of a resource restarts the container.
        @_alwaysEmitIntoClient public var resizePolicy: [CoreV1.ContainerResizePolicy] { get { json[views: "resizePolicy"] } set { json[views: "resizePolicy"] = newValue } }
        /// Always makes an init container a sidecar.
        @_alwaysEmitIntoClient public var restartPolicy: String? { get { json[stringOrNil: "restartPolicy"] } set { json[stringOrNil: "restartPolicy"] = newValue } }
        @_alwaysEmitIntoClient public var restartPolicyRules: [CoreV1.ContainerRestartRule] { get { json[views: "restartPolicyRules"] } set { json[views: "restartPolicyRules"] = newValue } }
        /// Where the pod's volumes are mounted.
        @_alwaysEmitIntoClient public var volumeMounts: [CoreV1.VolumeMount] { get { json[views: "volumeMounts"] } set { json[views: "volumeMounts"] = newValue } }
        /// Block volumes to expose as devices.
        @_alwaysEmitIntoClient public var volumeDevices: [CoreV1.VolumeDevice] { get { json[views: "volumeDevices"] } set { json[views: "volumeDevices"] = newValue } }
        /// The container is restarted when this probe fails.
        @_alwaysEmitIntoClient public var livenessProbe: CoreV1.Probe? { get { json[viewOrNil: "livenessProbe"] } set { json[viewOrNil: "livenessProbe"] = newValue } }
        /// The pod leaves Service endpoints while this probe fails.
        @_alwaysEmitIntoClient public var readinessProbe: CoreV1.Probe? { get { json[viewOrNil: "readinessProbe"] } set { json[viewOrNil: "readinessProbe"] = newValue } }
        /// The other probes wait until this one succeeds.
        @_alwaysEmitIntoClient public var startupProbe: CoreV1.Probe? { get { json[viewOrNil: "startupProbe"] } set { json[viewOrNil: "startupProbe"] = newValue } }
        /// Hooks around the container's life.
        @_alwaysEmitIntoClient public var lifecycle: CoreV1.Lifecycle? { get { json[viewOrNil: "lifecycle"] } set { json[viewOrNil: "lifecycle"] = newValue } }
        /// The file whose content becomes the termination message.
        @_alwaysEmitIntoClient public var terminationMessagePath: String { get { json[string: "terminationMessagePath"] } set { json[string: "terminationMessagePath"] = newValue } }
        /// File, or FallbackToLogsOnError to use the end of the log.
        @_alwaysEmitIntoClient public var terminationMessagePolicy: String { get { json[string: "terminationMessagePolicy"] } set { json[string: "terminationMessagePolicy"] = newValue } }
        /// Always, IfNotPresent or Never. Default Always for the tag latest, else IfNotPresent.
        @_alwaysEmitIntoClient public var imagePullPolicy: String { get { json[string: "imagePullPolicy"] } set { json[string: "imagePullPolicy"] = newValue } }
        /// Privileges and access control. A container's settings override the pod's.
        @_alwaysEmitIntoClient public var securityContext: CoreV1.SecurityContext? { get { json[viewOrNil: "securityContext"] } set { json[viewOrNil: "securityContext"] = newValue } }
        /// Keeps standard input open.
        @_alwaysEmitIntoClient public var stdin: Bool { get { json[bool: "stdin"] } set { json[bool: "stdin"] = newValue } }
        /// Closes standard input after the first attach.
        @_alwaysEmitIntoClient public var stdinOnce: Bool { get { json[bool: "stdinOnce"] } set { json[bool: "stdinOnce"] = newValue } }
        /// Allocates a terminal.
        @_alwaysEmitIntoClient public var tty: Bool { get { json[bool: "tty"] } set { json[bool: "tty"] = newValue } }
        /// The container whose namespaces are joined.
        @_alwaysEmitIntoClient public var targetContainerName: String { get { json[string: "targetContainerName"] } set { json[string: "targetContainerName"] = newValue } }
    }

    public struct EphemeralVolumeSource: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var volumeClaimTemplate: CoreV1.PersistentVolumeClaimTemplate? { get { json[viewOrNil: "volumeClaimTemplate"] } set { json[viewOrNil: "volumeClaimTemplate"] = newValue } }
    }

    public struct Event: JSONView, BuiltInKind {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        public static var groupVersionKind: GroupVersionKind { GroupVersionKind("v1", "Event") }
        /// The object that the event is about.
        @_alwaysEmitIntoClient public var involvedObject: CoreV1.ObjectReference { get { json[view: "involvedObject"] } set { json[view: "involvedObject"] = newValue } }
        /// A short, machine-readable cause in CamelCase.
        @_alwaysEmitIntoClient public var reason: String { get { json[string: "reason"] } set { json[string: "reason"] = newValue } }
        /// A human-readable description.
        @_alwaysEmitIntoClient public var message: String { get { json[string: "message"] } set { json[string: "message"] = newValue } }
        @_alwaysEmitIntoClient public var source: CoreV1.EventSource { get { json[view: "source"] } set { json[view: "source"] = newValue } }
        @_alwaysEmitIntoClient public var firstTimestamp: WallTime? { get { json[time: "firstTimestamp"] } set { json[time: "firstTimestamp"] = newValue } }
        @_alwaysEmitIntoClient public var lastTimestamp: WallTime? { get { json[time: "lastTimestamp"] } set { json[time: "lastTimestamp"] = newValue } }
        @_alwaysEmitIntoClient public var count: Int { get { json[int: "count"] } set { json[int: "count"] = newValue } }
        /// Normal or Warning.
        @_alwaysEmitIntoClient public var type: String { get { json[string: "type"] } set { json[string: "type"] = newValue } }
        /// When the event was first observed.
        @_alwaysEmitIntoClient public var eventTime: String { get { json[string: "eventTime"] } set { json[string: "eventTime"] = newValue } }
        /// Repetitions of an event.
        @_alwaysEmitIntoClient public var series: CoreV1.EventSeries? { get { json[viewOrNil: "series"] } set { json[viewOrNil: "series"] = newValue } }
        /// What was done or attempted.
        @_alwaysEmitIntoClient public var action: String { get { json[string: "action"] } set { json[string: "action"] = newValue } }
        /// A reference to an object.
        @_alwaysEmitIntoClient public var related: CoreV1.ObjectReference? { get { json[viewOrNil: "related"] } set { json[viewOrNil: "related"] = newValue } }
        /// The controller that reported it.
        @_alwaysEmitIntoClient public var reportingComponent: String { get { json[string: "reportingComponent"] } set { json[string: "reportingComponent"] = newValue } }
        /// The instance of that controller.
        @_alwaysEmitIntoClient public var reportingInstance: String { get { json[string: "reportingInstance"] } set { json[string: "reportingInstance"] = newValue } }
    }

    public struct EventSeries: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// Number of occurrences.
        @_alwaysEmitIntoClient public var count: Int { get { json[int: "count"] } set { json[int: "count"] = newValue } }
        /// When the last one was observed.
        @_alwaysEmitIntoClient public var lastObservedTime: String { get { json[string: "lastObservedTime"] } set { json[string: "lastObservedTime"] = newValue } }
    }

    public struct EventSource: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var component: String { get { json[string: "component"] } set { json[string: "component"] = newValue } }
        @_alwaysEmitIntoClient public var host: String { get { json[string: "host"] } set { json[string: "host"] = newValue } }
    }

    public struct EvictionResponder: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The name.
        @_alwaysEmitIntoClient public var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
        @_alwaysEmitIntoClient public var priority: Int? { get { json[intOrNil: "priority"] } set { json[intOrNil: "priority"] = newValue } }
    }

    public struct ExecAction: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The program and its arguments. Not run in a shell.
        @_alwaysEmitIntoClient public var command: [String] { get { json[strings: "command"] } set { json[strings: "command"] = newValue } }
    }

    public struct FCVolumeSource: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var targetWWNs: [String] { get { json[strings: "targetWWNs"] } set { json[strings: "targetWWNs"] = newValue } }
        @_alwaysEmitIntoClient public var lun: Int? { get { json[intOrNil: "lun"] } set { json[intOrNil: "lun"] = newValue } }
        /// The file system type, such as ext4.
        @_alwaysEmitIntoClient public var fsType: String { get { json[string: "fsType"] } set { json[string: "fsType"] = newValue } }
        /// Mounts the volume read-only.
        @_alwaysEmitIntoClient public var readOnly: Bool { get { json[bool: "readOnly"] } set { json[bool: "readOnly"] = newValue } }
        @_alwaysEmitIntoClient public var wwids: [String] { get { json[strings: "wwids"] } set { json[strings: "wwids"] = newValue } }
    }

    public struct FileKeySelector: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var volumeName: String { get { json[string: "volumeName"] } set { json[string: "volumeName"] = newValue } }
        @_alwaysEmitIntoClient public var path: String { get { json[string: "path"] } set { json[string: "path"] = newValue } }
        @_alwaysEmitIntoClient public var key: String { get { json[string: "key"] } set { json[string: "key"] = newValue } }
        /// Whether the referenced object or key may be missing.
        @_alwaysEmitIntoClient public var optional: Bool? { get { json[boolOrNil: "optional"] } set { json[boolOrNil: "optional"] = newValue } }
    }

    public struct FlexPersistentVolumeSource: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var driver: String { get { json[string: "driver"] } set { json[string: "driver"] = newValue } }
        /// The file system type, such as ext4.
        @_alwaysEmitIntoClient public var fsType: String { get { json[string: "fsType"] } set { json[string: "fsType"] = newValue } }
        /// The Secret with the credentials.
        @_alwaysEmitIntoClient public var secretRef: CoreV1.SecretReference? { get { json[viewOrNil: "secretRef"] } set { json[viewOrNil: "secretRef"] = newValue } }
        /// Mounts the volume read-only.
        @_alwaysEmitIntoClient public var readOnly: Bool { get { json[bool: "readOnly"] } set { json[bool: "readOnly"] = newValue } }
        @_alwaysEmitIntoClient public var options: StringMap { get { json[view: "options"] } set { json[view: "options"] = newValue } }
    }

    public struct FlexVolumeSource: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var driver: String { get { json[string: "driver"] } set { json[string: "driver"] = newValue } }
        /// The file system type, such as ext4.
        @_alwaysEmitIntoClient public var fsType: String { get { json[string: "fsType"] } set { json[string: "fsType"] = newValue } }
        /// The Secret with the credentials.
        @_alwaysEmitIntoClient public var secretRef: CoreV1.LocalObjectReference? { get { json[viewOrNil: "secretRef"] } set { json[viewOrNil: "secretRef"] = newValue } }
        /// Mounts the volume read-only.
        @_alwaysEmitIntoClient public var readOnly: Bool { get { json[bool: "readOnly"] } set { json[bool: "readOnly"] = newValue } }
        @_alwaysEmitIntoClient public var options: StringMap { get { json[view: "options"] } set { json[view: "options"] = newValue } }
    }

    public struct FlockerVolumeSource: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var datasetName: String { get { json[string: "datasetName"] } set { json[string: "datasetName"] = newValue } }
        @_alwaysEmitIntoClient public var datasetUUID: String { get { json[string: "datasetUUID"] } set { json[string: "datasetUUID"] = newValue } }
    }

    public struct GCEPersistentDiskVolumeSource: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var pdName: String { get { json[string: "pdName"] } set { json[string: "pdName"] = newValue } }
        /// The file system type, such as ext4.
        @_alwaysEmitIntoClient public var fsType: String { get { json[string: "fsType"] } set { json[string: "fsType"] = newValue } }
        @_alwaysEmitIntoClient public var partition: Int { get { json[int: "partition"] } set { json[int: "partition"] = newValue } }
        /// Mounts the volume read-only.
        @_alwaysEmitIntoClient public var readOnly: Bool { get { json[bool: "readOnly"] } set { json[bool: "readOnly"] = newValue } }
    }

    public struct GRPCAction: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The port number.
        @_alwaysEmitIntoClient public var port: Int { get { json[int: "port"] } set { json[int: "port"] = newValue } }
        /// The service name in the request.
        @_alwaysEmitIntoClient public var service: String? { get { json[stringOrNil: "service"] } set { json[stringOrNil: "service"] = newValue } }
        /// Permission bits of this file, 0 to 0777.
        @_alwaysEmitIntoClient public var mode: String? { get { json[stringOrNil: "mode"] } set { json[stringOrNil: "mode"] = newValue } }
    }

    public struct GitRepoVolumeSource: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var repository: String { get { json[string: "repository"] } set { json[string: "repository"] = newValue } }
        @_alwaysEmitIntoClient public var revision: String { get { json[string: "revision"] } set { json[string: "revision"] = newValue } }
        @_alwaysEmitIntoClient public var directory: String { get { json[string: "directory"] } set { json[string: "directory"] = newValue } }
    }

    public struct GlusterfsPersistentVolumeSource: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var endpoints: String { get { json[string: "endpoints"] } set { json[string: "endpoints"] = newValue } }
        @_alwaysEmitIntoClient public var path: String { get { json[string: "path"] } set { json[string: "path"] = newValue } }
        /// Mounts the volume read-only.
        @_alwaysEmitIntoClient public var readOnly: Bool { get { json[bool: "readOnly"] } set { json[bool: "readOnly"] = newValue } }
        @_alwaysEmitIntoClient public var endpointsNamespace: String? { get { json[stringOrNil: "endpointsNamespace"] } set { json[stringOrNil: "endpointsNamespace"] = newValue } }
    }

    public struct GlusterfsVolumeSource: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var endpoints: String { get { json[string: "endpoints"] } set { json[string: "endpoints"] = newValue } }
        @_alwaysEmitIntoClient public var path: String { get { json[string: "path"] } set { json[string: "path"] = newValue } }
        /// Mounts the volume read-only.
        @_alwaysEmitIntoClient public var readOnly: Bool { get { json[bool: "readOnly"] } set { json[bool: "readOnly"] = newValue } }
    }

    public struct HTTPGetAction: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The URL path.
        @_alwaysEmitIntoClient public var path: String { get { json[string: "path"] } set { json[string: "path"] = newValue } }
        /// A port number or name.
        @_alwaysEmitIntoClient public var port: JSON? { get { json["port"] } set { json["port"] = newValue } }
        /// Defaults to the pod's address.
        @_alwaysEmitIntoClient public var host: String { get { json[string: "host"] } set { json[string: "host"] = newValue } }
        /// HTTP (default) or HTTPS.
        @_alwaysEmitIntoClient public var scheme: String { get { json[string: "scheme"] } set { json[string: "scheme"] = newValue } }
        /// A request header.
        @_alwaysEmitIntoClient public var httpHeaders: [CoreV1.HTTPHeader] { get { json[views: "httpHeaders"] } set { json[views: "httpHeaders"] = newValue } }
        /// TCP, UDP or SCTP. Default TCP.
        @_alwaysEmitIntoClient public var `protocol`: String? { get { json[stringOrNil: "protocol"] } set { json[stringOrNil: "protocol"] = newValue } }
    }

    public struct HTTPHeader: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The name.
        @_alwaysEmitIntoClient public var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
        /// Its value.
        @_alwaysEmitIntoClient public var value: String { get { json[string: "value"] } set { json[string: "value"] = newValue } }
    }

    public struct HostAlias: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// An IP address.
        @_alwaysEmitIntoClient public var ip: String { get { json[string: "ip"] } set { json[string: "ip"] = newValue } }
        @_alwaysEmitIntoClient public var hostnames: [String] { get { json[strings: "hostnames"] } set { json[strings: "hostnames"] = newValue } }
    }

    public struct HostIP: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// An IP address.
        @_alwaysEmitIntoClient public var ip: String { get { json[string: "ip"] } set { json[string: "ip"] = newValue } }
    }

    public struct HostPathVolumeSource: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The path on the node.
        @_alwaysEmitIntoClient public var path: String { get { json[string: "path"] } set { json[string: "path"] = newValue } }
        /// What must exist at the path, such as Directory or FileOrCreate.
        @_alwaysEmitIntoClient public var type: String? { get { json[stringOrNil: "type"] } set { json[stringOrNil: "type"] = newValue } }
    }

    public struct ISCSIPersistentVolumeSource: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var targetPortal: String { get { json[string: "targetPortal"] } set { json[string: "targetPortal"] = newValue } }
        @_alwaysEmitIntoClient public var iqn: String { get { json[string: "iqn"] } set { json[string: "iqn"] = newValue } }
        @_alwaysEmitIntoClient public var lun: Int { get { json[int: "lun"] } set { json[int: "lun"] = newValue } }
        @_alwaysEmitIntoClient public var iscsiInterface: String { get { json[string: "iscsiInterface"] } set { json[string: "iscsiInterface"] = newValue } }
        /// The file system type, such as ext4.
        @_alwaysEmitIntoClient public var fsType: String { get { json[string: "fsType"] } set { json[string: "fsType"] = newValue } }
        /// Mounts the volume read-only.
        @_alwaysEmitIntoClient public var readOnly: Bool { get { json[bool: "readOnly"] } set { json[bool: "readOnly"] = newValue } }
        @_alwaysEmitIntoClient public var portals: [String] { get { json[strings: "portals"] } set { json[strings: "portals"] = newValue } }
        @_alwaysEmitIntoClient public var chapAuthDiscovery: Bool { get { json[bool: "chapAuthDiscovery"] } set { json[bool: "chapAuthDiscovery"] = newValue } }
        @_alwaysEmitIntoClient public var chapAuthSession: Bool { get { json[bool: "chapAuthSession"] } set { json[bool: "chapAuthSession"] = newValue } }
        /// The Secret with the credentials.
        @_alwaysEmitIntoClient public var secretRef: CoreV1.SecretReference? { get { json[viewOrNil: "secretRef"] } set { json[viewOrNil: "secretRef"] = newValue } }
        @_alwaysEmitIntoClient public var initiatorName: String? { get { json[stringOrNil: "initiatorName"] } set { json[stringOrNil: "initiatorName"] = newValue } }
    }

    public struct ISCSIVolumeSource: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var targetPortal: String { get { json[string: "targetPortal"] } set { json[string: "targetPortal"] = newValue } }
        @_alwaysEmitIntoClient public var iqn: String { get { json[string: "iqn"] } set { json[string: "iqn"] = newValue } }
        @_alwaysEmitIntoClient public var lun: Int { get { json[int: "lun"] } set { json[int: "lun"] = newValue } }
        @_alwaysEmitIntoClient public var iscsiInterface: String { get { json[string: "iscsiInterface"] } set { json[string: "iscsiInterface"] = newValue } }
        /// The file system type, such as ext4.
        @_alwaysEmitIntoClient public var fsType: String { get { json[string: "fsType"] } set { json[string: "fsType"] = newValue } }
        /// Mounts the volume read-only.
        @_alwaysEmitIntoClient public var readOnly: Bool { get { json[bool: "readOnly"] } set { json[bool: "readOnly"] = newValue } }
        @_alwaysEmitIntoClient public var portals: [String] { get { json[strings: "portals"] } set { json[strings: "portals"] = newValue } }
        @_alwaysEmitIntoClient public var chapAuthDiscovery: Bool { get { json[bool: "chapAuthDiscovery"] } set { json[bool: "chapAuthDiscovery"] = newValue } }
        @_alwaysEmitIntoClient public var chapAuthSession: Bool { get { json[bool: "chapAuthSession"] } set { json[bool: "chapAuthSession"] = newValue } }
        /// The Secret with the credentials.
        @_alwaysEmitIntoClient public var secretRef: CoreV1.LocalObjectReference? { get { json[viewOrNil: "secretRef"] } set { json[viewOrNil: "secretRef"] = newValue } }
        @_alwaysEmitIntoClient public var initiatorName: String? { get { json[stringOrNil: "initiatorName"] } set { json[stringOrNil: "initiatorName"] = newValue } }
    }

    public struct ImageVolumeSource: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var reference: String { get { json[string: "reference"] } set { json[string: "reference"] = newValue } }
        @_alwaysEmitIntoClient public var pullPolicy: String { get { json[string: "pullPolicy"] } set { json[string: "pullPolicy"] = newValue } }
    }

    public struct ImageVolumeStatus: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var imageRef: String { get { json[string: "imageRef"] } set { json[string: "imageRef"] = newValue } }
    }

    public struct KeyToPath: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The key.
        @_alwaysEmitIntoClient public var key: String { get { json[string: "key"] } set { json[string: "key"] = newValue } }
        /// The relative path of the file.
        @_alwaysEmitIntoClient public var path: String { get { json[string: "path"] } set { json[string: "path"] = newValue } }
        /// Permission bits of this file, 0 to 0777.
        @_alwaysEmitIntoClient public var mode: Int? { get { json[intOrNil: "mode"] } set { json[intOrNil: "mode"] = newValue } }
        @_alwaysEmitIntoClient public var user: Int? { get { json[intOrNil: "user"] } set { json[intOrNil: "user"] = newValue } }
    }

    public struct Lifecycle: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// Runs right after the container starts. A failure kills the container.
        @_alwaysEmitIntoClient public var postStart: CoreV1.LifecycleHandler? { get { json[viewOrNil: "postStart"] } set { json[viewOrNil: "postStart"] = newValue } }
        /// Runs before SIGTERM, within the grace period.
        @_alwaysEmitIntoClient public var preStop: CoreV1.LifecycleHandler? { get { json[viewOrNil: "preStop"] } set { json[viewOrNil: "preStop"] = newValue } }
        @_alwaysEmitIntoClient public var stopSignal: String? { get { json[stringOrNil: "stopSignal"] } set { json[stringOrNil: "stopSignal"] = newValue } }
    }

    public struct LifecycleHandler: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// Runs a command in the container. Exit status 0 is success.
        @_alwaysEmitIntoClient public var exec: CoreV1.ExecAction? { get { json[viewOrNil: "exec"] } set { json[viewOrNil: "exec"] = newValue } }
        /// Connects to a port of the container. For HTTP, status 200 to 399 is success.
        @_alwaysEmitIntoClient public var httpGet: CoreV1.HTTPGetAction? { get { json[viewOrNil: "httpGet"] } set { json[viewOrNil: "httpGet"] = newValue } }
        /// Connects to a port of the container. For HTTP, status 200 to 399 is success.
        @_alwaysEmitIntoClient public var tcpSocket: CoreV1.TCPSocketAction? { get { json[viewOrNil: "tcpSocket"] } set { json[viewOrNil: "tcpSocket"] = newValue } }
        /// Waits.
        @_alwaysEmitIntoClient public var sleep: CoreV1.SleepAction? { get { json[viewOrNil: "sleep"] } set { json[viewOrNil: "sleep"] = newValue } }
    }

    public struct LimitRange: JSONView, BuiltInKind {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        public static var groupVersionKind: GroupVersionKind { GroupVersionKind("v1", "LimitRange") }
        /// The desired state.
        @_alwaysEmitIntoClient public var spec: CoreV1.LimitRangeSpec { get { json[view: "spec"] } set { json[view: "spec"] = newValue } }
    }

    public struct LimitRangeItem: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var type: String { get { json[string: "type"] } set { json[string: "type"] = newValue } }
        @_alwaysEmitIntoClient public var max: ResourceAmounts { get { json[amounts: "max"] } set { json[amounts: "max"] = newValue } }
        @_alwaysEmitIntoClient public var min: ResourceAmounts { get { json[amounts: "min"] } set { json[amounts: "min"] = newValue } }
        @_alwaysEmitIntoClient public var `default`: ResourceAmounts { get { json[amounts: "default"] } set { json[amounts: "default"] = newValue } }
        @_alwaysEmitIntoClient public var defaultRequest: ResourceAmounts { get { json[amounts: "defaultRequest"] } set { json[amounts: "defaultRequest"] = newValue } }
        @_alwaysEmitIntoClient public var maxLimitRequestRatio: ResourceAmounts { get { json[amounts: "maxLimitRequestRatio"] } set { json[amounts: "maxLimitRequestRatio"] = newValue } }
    }

    public struct LimitRangeSpec: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var limits: [CoreV1.LimitRangeItem] { get { json[views: "limits"] } set { json[views: "limits"] = newValue } }
    }

    public struct LinuxContainerUser: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The UID of the object.
        @_alwaysEmitIntoClient public var uid: Int { get { json[int: "uid"] } set { json[int: "uid"] = newValue } }
        @_alwaysEmitIntoClient public var gid: Int { get { json[int: "gid"] } set { json[int: "gid"] = newValue } }
        @_alwaysEmitIntoClient public var supplementalGroups: [Int] { get { json[ints: "supplementalGroups"] } set { json[ints: "supplementalGroups"] = newValue } }
    }

    public struct LoadBalancerIngress: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// An IP address.
        @_alwaysEmitIntoClient public var ip: String { get { json[string: "ip"] } set { json[string: "ip"] = newValue } }
        @_alwaysEmitIntoClient public var hostname: String { get { json[string: "hostname"] } set { json[string: "hostname"] = newValue } }
        @_alwaysEmitIntoClient public var ipMode: String? { get { json[stringOrNil: "ipMode"] } set { json[stringOrNil: "ipMode"] = newValue } }
        @_alwaysEmitIntoClient public var ports: [CoreV1.PortStatus] { get { json[views: "ports"] } set { json[views: "ports"] = newValue } }
    }

    public struct LoadBalancerStatus: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var ingress: [CoreV1.LoadBalancerIngress] { get { json[views: "ingress"] } set { json[views: "ingress"] = newValue } }
    }

    public struct LocalObjectReference: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The name.
        @_alwaysEmitIntoClient public var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
    }

    public struct LocalVolumeSource: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The path on the node.
        @_alwaysEmitIntoClient public var path: String { get { json[string: "path"] } set { json[string: "path"] = newValue } }
        /// The file system type, such as ext4.
        @_alwaysEmitIntoClient public var fsType: String? { get { json[stringOrNil: "fsType"] } set { json[stringOrNil: "fsType"] = newValue } }
    }

    public struct ModifyVolumeStatus: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var targetVolumeAttributesClassName: String { get { json[string: "targetVolumeAttributesClassName"] } set { json[string: "targetVolumeAttributesClassName"] = newValue } }
        /// The observed state.
        @_alwaysEmitIntoClient public var status: String { get { json[string: "status"] } set { json[string: "status"] = newValue } }
    }

    public struct NFSVolumeSource: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var server: String { get { json[string: "server"] } set { json[string: "server"] = newValue } }
        @_alwaysEmitIntoClient public var path: String { get { json[string: "path"] } set { json[string: "path"] = newValue } }
        /// Mounts the volume read-only.
        @_alwaysEmitIntoClient public var readOnly: Bool { get { json[bool: "readOnly"] } set { json[bool: "readOnly"] = newValue } }
    }

    public struct Namespace: JSONView, BuiltInKind {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        public static var groupVersionKind: GroupVersionKind { GroupVersionKind("v1", "Namespace") }
        /// The desired state.
        @_alwaysEmitIntoClient public var spec: CoreV1.NamespaceSpec { get { json[view: "spec"] } set { json[view: "spec"] = newValue } }
        /// The observed state.
        @_alwaysEmitIntoClient public var status: CoreV1.NamespaceStatus { get { json[view: "status"] } set { json[view: "status"] = newValue } }
    }

    public struct NamespaceCondition: JSONView {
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

    public struct NamespaceSpec: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var finalizers: [String] { get { json[strings: "finalizers"] } set { json[strings: "finalizers"] = newValue } }
    }

    public struct NamespaceStatus: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var phase: String { get { json[string: "phase"] } set { json[string: "phase"] = newValue } }
        /// The latest observations of its state, by type.
        @_alwaysEmitIntoClient public var conditions: [CoreV1.NamespaceCondition] { get { json[views: "conditions"] } set { json[views: "conditions"] = newValue } }
    }

    public struct Node: JSONView, BuiltInKind {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        public static var groupVersionKind: GroupVersionKind { GroupVersionKind("v1", "Node") }
        /// The desired state.
        @_alwaysEmitIntoClient public var spec: CoreV1.NodeSpec { get { json[view: "spec"] } set { json[view: "spec"] = newValue } }
        /// The observed state.
        @_alwaysEmitIntoClient public var status: CoreV1.NodeStatus { get { json[view: "status"] } set { json[view: "status"] = newValue } }
    }

    public struct NodeAddress: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var type: String { get { json[string: "type"] } set { json[string: "type"] = newValue } }
        @_alwaysEmitIntoClient public var address: String { get { json[string: "address"] } set { json[string: "address"] = newValue } }
    }

    public struct NodeAffinity: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// Must hold for the pod to be scheduled. Running pods are not evicted.
        @_alwaysEmitIntoClient public var requiredDuringSchedulingIgnoredDuringExecution: CoreV1.NodeSelector? { get { json[viewOrNil: "requiredDuringSchedulingIgnoredDuringExecution"] } set { json[viewOrNil: "requiredDuringSchedulingIgnoredDuringExecution"] = newValue } }
        /// The node with the highest sum of matching weights is preferred.
        @_alwaysEmitIntoClient public var preferredDuringSchedulingIgnoredDuringExecution: [CoreV1.PreferredSchedulingTerm] { get { json[views: "preferredDuringSchedulingIgnoredDuringExecution"] } set { json[views: "preferredDuringSchedulingIgnoredDuringExecution"] = newValue } }
    }

    public struct NodeAllocatableMappedResources: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The name.
        @_alwaysEmitIntoClient public var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
        @_alwaysEmitIntoClient public var quantity: Quantity? { get { json[quantity: "quantity"] } set { json[quantity: "quantity"] = newValue } }
    }

    public struct NodeAllocatableOverheadResources: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The name.
        @_alwaysEmitIntoClient public var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
        @_alwaysEmitIntoClient public var perPod: Quantity? { get { json[quantity: "perPod"] } set { json[quantity: "perPod"] = newValue } }
        @_alwaysEmitIntoClient public var perContainer: Quantity? { get { json[quantity: "perContainer"] } set { json[quantity: "perContainer"] = newValue } }
    }

    public struct NodeAllocatableResourceClaimStatus: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var resourceClaimName: String { get { json[string: "resourceClaimName"] } set { json[string: "resourceClaimName"] = newValue } }
        @_alwaysEmitIntoClient public var containers: [String] { get { json[strings: "containers"] } set { json[strings: "containers"] = newValue } }
        @_alwaysEmitIntoClient public var mapping: [CoreV1.NodeAllocatableMappedResources] { get { json[views: "mapping"] } set { json[views: "mapping"] = newValue } }
        @_alwaysEmitIntoClient public var overhead: [CoreV1.NodeAllocatableOverheadResources] { get { json[views: "overhead"] } set { json[views: "overhead"] = newValue } }
    }

    public struct NodeCondition: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The aspect, in CamelCase.
        @_alwaysEmitIntoClient public var type: String { get { json[string: "type"] } set { json[string: "type"] = newValue } }
        /// True, False or Unknown.
        @_alwaysEmitIntoClient public var status: String { get { json[string: "status"] } set { json[string: "status"] = newValue } }
        /// When the condition was last checked.
        @_alwaysEmitIntoClient public var lastHeartbeatTime: WallTime? { get { json[time: "lastHeartbeatTime"] } set { json[time: "lastHeartbeatTime"] = newValue } }
        /// When the status last changed.
        @_alwaysEmitIntoClient public var lastTransitionTime: WallTime? { get { json[time: "lastTransitionTime"] } set { json[time: "lastTransitionTime"] = newValue } }
        /// A short, machine-readable cause in CamelCase.
        @_alwaysEmitIntoClient public var reason: String { get { json[string: "reason"] } set { json[string: "reason"] = newValue } }
        /// A human-readable explanation.
        @_alwaysEmitIntoClient public var message: String { get { json[string: "message"] } set { json[string: "message"] = newValue } }
    }

    public struct NodeConfigSource: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var configMap: CoreV1.ConfigMapNodeConfigSource? { get { json[viewOrNil: "configMap"] } set { json[viewOrNil: "configMap"] = newValue } }
    }

    public struct NodeConfigStatus: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var assigned: CoreV1.NodeConfigSource? { get { json[viewOrNil: "assigned"] } set { json[viewOrNil: "assigned"] = newValue } }
        @_alwaysEmitIntoClient public var active: CoreV1.NodeConfigSource? { get { json[viewOrNil: "active"] } set { json[viewOrNil: "active"] = newValue } }
        @_alwaysEmitIntoClient public var lastKnownGood: CoreV1.NodeConfigSource? { get { json[viewOrNil: "lastKnownGood"] } set { json[viewOrNil: "lastKnownGood"] = newValue } }
        @_alwaysEmitIntoClient public var error: String { get { json[string: "error"] } set { json[string: "error"] = newValue } }
    }

    public struct NodeDaemonEndpoints: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var kubeletEndpoint: CoreV1.DaemonEndpoint { get { json[view: "kubeletEndpoint"] } set { json[view: "kubeletEndpoint"] = newValue } }
    }

    public struct NodeFeatures: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var supplementalGroupsPolicy: Bool? { get { json[boolOrNil: "supplementalGroupsPolicy"] } set { json[boolOrNil: "supplementalGroupsPolicy"] = newValue } }
    }

    public struct NodePodPreemptionPolicy: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var disableResizePreemption: [String] { get { json[strings: "disableResizePreemption"] } set { json[strings: "disableResizePreemption"] = newValue } }
    }

    public struct NodeRuntimeHandler: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The name.
        @_alwaysEmitIntoClient public var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
        @_alwaysEmitIntoClient public var features: CoreV1.NodeRuntimeHandlerFeatures? { get { json[viewOrNil: "features"] } set { json[viewOrNil: "features"] = newValue } }
    }

    public struct NodeRuntimeHandlerFeatures: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var recursiveReadOnlyMounts: Bool? { get { json[boolOrNil: "recursiveReadOnlyMounts"] } set { json[boolOrNil: "recursiveReadOnlyMounts"] = newValue } }
        @_alwaysEmitIntoClient public var userNamespaces: Bool? { get { json[boolOrNil: "userNamespaces"] } set { json[boolOrNil: "userNamespaces"] = newValue } }
    }

    public struct NodeSelector: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// Requirements that must all hold.
        @_alwaysEmitIntoClient public var nodeSelectorTerms: [CoreV1.NodeSelectorTerm] { get { json[views: "nodeSelectorTerms"] } set { json[views: "nodeSelectorTerms"] = newValue } }
    }

    public struct NodeSelectorRequirement: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The label key.
        @_alwaysEmitIntoClient public var key: String { get { json[string: "key"] } set { json[string: "key"] = newValue } }
        /// In, NotIn, Exists or DoesNotExist. For nodes also Gt and Lt.
        @_alwaysEmitIntoClient public var `operator`: String { get { json[string: "operator"] } set { json[string: "operator"] = newValue } }
        /// The values to compare with. Empty for Exists and DoesNotExist.
        @_alwaysEmitIntoClient public var values: [String] { get { json[strings: "values"] } set { json[strings: "values"] = newValue } }
    }

    public struct NodeSelectorTerm: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// A requirement on one label.
        @_alwaysEmitIntoClient public var matchExpressions: [CoreV1.NodeSelectorRequirement] { get { json[views: "matchExpressions"] } set { json[views: "matchExpressions"] = newValue } }
        /// A requirement on one label.
        @_alwaysEmitIntoClient public var matchFields: [CoreV1.NodeSelectorRequirement] { get { json[views: "matchFields"] } set { json[views: "matchFields"] = newValue } }
    }

    public struct NodeSpec: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The address range of its pods.
        @_alwaysEmitIntoClient public var podCIDR: String { get { json[string: "podCIDR"] } set { json[string: "podCIDR"] = newValue } }
        /// The address range of its pods.
        @_alwaysEmitIntoClient public var podCIDRs: [String] { get { json[strings: "podCIDRs"] } set { json[strings: "podCIDRs"] = newValue } }
        @_alwaysEmitIntoClient public var providerID: String { get { json[string: "providerID"] } set { json[string: "providerID"] = newValue } }
        /// No new pods are scheduled to it.
        @_alwaysEmitIntoClient public var unschedulable: Bool { get { json[bool: "unschedulable"] } set { json[bool: "unschedulable"] = newValue } }
        /// A taint repels pods that have no matching toleration.
        @_alwaysEmitIntoClient public var taints: [CoreV1.Taint] { get { json[views: "taints"] } set { json[views: "taints"] = newValue } }
        @_alwaysEmitIntoClient public var configSource: CoreV1.NodeConfigSource? { get { json[viewOrNil: "configSource"] } set { json[viewOrNil: "configSource"] = newValue } }
        @_alwaysEmitIntoClient public var externalID: String { get { json[string: "externalID"] } set { json[string: "externalID"] = newValue } }
        @_alwaysEmitIntoClient public var podPreemptionPolicy: CoreV1.NodePodPreemptionPolicy? { get { json[viewOrNil: "podPreemptionPolicy"] } set { json[viewOrNil: "podPreemptionPolicy"] = newValue } }
    }

    public struct NodeStatus: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// Its total resources.
        @_alwaysEmitIntoClient public var capacity: ResourceAmounts { get { json[amounts: "capacity"] } set { json[amounts: "capacity"] = newValue } }
        /// The resources available to pods.
        @_alwaysEmitIntoClient public var allocatable: ResourceAmounts { get { json[amounts: "allocatable"] } set { json[amounts: "allocatable"] = newValue } }
        @_alwaysEmitIntoClient public var phase: String { get { json[string: "phase"] } set { json[string: "phase"] = newValue } }
        /// The latest observations of its state, by type.
        @_alwaysEmitIntoClient public var conditions: [CoreV1.NodeCondition] { get { json[views: "conditions"] } set { json[views: "conditions"] = newValue } }
        @_alwaysEmitIntoClient public var addresses: [CoreV1.NodeAddress] { get { json[views: "addresses"] } set { json[views: "addresses"] = newValue } }
        @_alwaysEmitIntoClient public var daemonEndpoints: CoreV1.NodeDaemonEndpoints { get { json[view: "daemonEndpoints"] } set { json[view: "daemonEndpoints"] = newValue } }
        @_alwaysEmitIntoClient public var nodeInfo: CoreV1.NodeSystemInfo { get { json[view: "nodeInfo"] } set { json[view: "nodeInfo"] = newValue } }
        @_alwaysEmitIntoClient public var images: [CoreV1.ContainerImage] { get { json[views: "images"] } set { json[views: "images"] = newValue } }
        @_alwaysEmitIntoClient public var volumesInUse: [String] { get { json[strings: "volumesInUse"] } set { json[strings: "volumesInUse"] = newValue } }
        @_alwaysEmitIntoClient public var volumesAttached: [CoreV1.AttachedVolume] { get { json[views: "volumesAttached"] } set { json[views: "volumesAttached"] = newValue } }
        @_alwaysEmitIntoClient public var config: CoreV1.NodeConfigStatus? { get { json[viewOrNil: "config"] } set { json[viewOrNil: "config"] = newValue } }
        @_alwaysEmitIntoClient public var runtimeHandlers: [CoreV1.NodeRuntimeHandler] { get { json[views: "runtimeHandlers"] } set { json[views: "runtimeHandlers"] = newValue } }
        @_alwaysEmitIntoClient public var features: CoreV1.NodeFeatures? { get { json[viewOrNil: "features"] } set { json[viewOrNil: "features"] = newValue } }
        @_alwaysEmitIntoClient public var declaredFeatures: [String] { get { json[strings: "declaredFeatures"] } set { json[strings: "declaredFeatures"] = newValue } }
    }

    public struct NodeSwapStatus: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var capacity: Int? { get { json[intOrNil: "capacity"] } set { json[intOrNil: "capacity"] = newValue } }
    }

    public struct NodeSystemInfo: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var machineID: String { get { json[string: "machineID"] } set { json[string: "machineID"] = newValue } }
        @_alwaysEmitIntoClient public var systemUUID: String { get { json[string: "systemUUID"] } set { json[string: "systemUUID"] = newValue } }
        @_alwaysEmitIntoClient public var bootID: String { get { json[string: "bootID"] } set { json[string: "bootID"] = newValue } }
        @_alwaysEmitIntoClient public var kernelVersion: String { get { json[string: "kernelVersion"] } set { json[string: "kernelVersion"] = newValue } }
        @_alwaysEmitIntoClient public var osImage: String { get { json[string: "osImage"] } set { json[string: "osImage"] = newValue } }
        @_alwaysEmitIntoClient public var containerRuntimeVersion: String { get { json[string: "containerRuntimeVersion"] } set { json[string: "containerRuntimeVersion"] = newValue } }
        @_alwaysEmitIntoClient public var kubeletVersion: String { get { json[string: "kubeletVersion"] } set { json[string: "kubeletVersion"] = newValue } }
        @_alwaysEmitIntoClient public var kubeProxyVersion: String { get { json[string: "kubeProxyVersion"] } set { json[string: "kubeProxyVersion"] = newValue } }
        @_alwaysEmitIntoClient public var operatingSystem: String { get { json[string: "operatingSystem"] } set { json[string: "operatingSystem"] = newValue } }
        @_alwaysEmitIntoClient public var architecture: String { get { json[string: "architecture"] } set { json[string: "architecture"] = newValue } }
        @_alwaysEmitIntoClient public var swap: CoreV1.NodeSwapStatus? { get { json[viewOrNil: "swap"] } set { json[viewOrNil: "swap"] = newValue } }
        @_alwaysEmitIntoClient public var runningInUserNamespace: Bool? { get { json[boolOrNil: "runningInUserNamespace"] } set { json[boolOrNil: "runningInUserNamespace"] = newValue } }
    }

    public struct ObjectFieldSelector: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The API group and version.
        @_alwaysEmitIntoClient public var apiVersion: String { get { json[string: "apiVersion"] } set { json[string: "apiVersion"] = newValue } }
        /// Such as metadata.name or status.podIP.
        @_alwaysEmitIntoClient public var fieldPath: String { get { json[string: "fieldPath"] } set { json[string: "fieldPath"] = newValue } }
    }

    public struct ObjectReference: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The kind of the object.
        @_alwaysEmitIntoClient public var kind: String { get { json[string: "kind"] } set { json[string: "kind"] = newValue } }
        /// The namespace.
        @_alwaysEmitIntoClient public var namespace: String { get { json[string: "namespace"] } set { json[string: "namespace"] = newValue } }
        /// The name.
        @_alwaysEmitIntoClient public var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
        /// The UID of the object.
        @_alwaysEmitIntoClient public var uid: String { get { json[string: "uid"] } set { json[string: "uid"] = newValue } }
        /// The API group and version.
        @_alwaysEmitIntoClient public var apiVersion: String { get { json[string: "apiVersion"] } set { json[string: "apiVersion"] = newValue } }
        /// The version of the object that is meant.
        @_alwaysEmitIntoClient public var resourceVersion: String { get { json[string: "resourceVersion"] } set { json[string: "resourceVersion"] = newValue } }
        /// The part of the object that is meant, such as a container.
        @_alwaysEmitIntoClient public var fieldPath: String { get { json[string: "fieldPath"] } set { json[string: "fieldPath"] = newValue } }
    }

    public struct PersistentVolume: JSONView, BuiltInKind {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        public static var groupVersionKind: GroupVersionKind { GroupVersionKind("v1", "PersistentVolume") }
        /// The desired state.
        @_alwaysEmitIntoClient public var spec: CoreV1.PersistentVolumeSpec { get { json[view: "spec"] } set { json[view: "spec"] = newValue } }
        /// The observed state.
        @_alwaysEmitIntoClient public var status: CoreV1.PersistentVolumeStatus { get { json[view: "status"] } set { json[view: "status"] = newValue } }
    }

    public struct PersistentVolumeClaim: JSONView, BuiltInKind {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        public static var groupVersionKind: GroupVersionKind { GroupVersionKind("v1", "PersistentVolumeClaim") }
        /// The desired state.
        @_alwaysEmitIntoClient public var spec: CoreV1.PersistentVolumeClaimSpec { get { json[view: "spec"] } set { json[view: "spec"] = newValue } }
        /// The observed state.
        @_alwaysEmitIntoClient public var status: CoreV1.PersistentVolumeClaimStatus { get { json[view: "status"] } set { json[view: "status"] = newValue } }
    }

    public struct PersistentVolumeClaimCondition: JSONView {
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

    public struct PersistentVolumeClaimSpec: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// How the volume can be mounted: ReadWriteOnce, ReadOnlyMany, ReadWriteMany or ReadWriteOncePod.
        @_alwaysEmitIntoClient public var accessModes: [String] { get { json[strings: "accessModes"] } set { json[strings: "accessModes"] = newValue } }
        /// Selects objects by label. All requirements must hold; an empty selector matches everything.
        @_alwaysEmitIntoClient public var selector: MetaV1.LabelSelector? { get { json[viewOrNil: "selector"] } set { json[viewOrNil: "selector"] = newValue } }
        /// Requested and maximum amounts of resources.
        @_alwaysEmitIntoClient public var resources: CoreV1.VolumeResourceRequirements { get { json[view: "resources"] } set { json[view: "resources"] = newValue } }
        /// The PersistentVolume that it is bound to.
        @_alwaysEmitIntoClient public var volumeName: String { get { json[string: "volumeName"] } set { json[string: "volumeName"] = newValue } }
        /// The name of the StorageClass.
        @_alwaysEmitIntoClient public var storageClassName: String? { get { json[stringOrNil: "storageClassName"] } set { json[stringOrNil: "storageClassName"] = newValue } }
        /// Filesystem, or Block for a raw device.
        @_alwaysEmitIntoClient public var volumeMode: String? { get { json[stringOrNil: "volumeMode"] } set { json[stringOrNil: "volumeMode"] = newValue } }
        /// A reference to an object in the same namespace.
        @_alwaysEmitIntoClient public var dataSource: CoreV1.TypedLocalObjectReference? { get { json[viewOrNil: "dataSource"] } set { json[viewOrNil: "dataSource"] = newValue } }
        @_alwaysEmitIntoClient public var dataSourceRef: CoreV1.TypedObjectReference? { get { json[viewOrNil: "dataSourceRef"] } set { json[viewOrNil: "dataSourceRef"] = newValue } }
        @_alwaysEmitIntoClient public var volumeAttributesClassName: String? { get { json[stringOrNil: "volumeAttributesClassName"] } set { json[stringOrNil: "volumeAttributesClassName"] = newValue } }
    }

    public struct PersistentVolumeClaimStatus: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var phase: String { get { json[string: "phase"] } set { json[string: "phase"] = newValue } }
        /// How the volume can be mounted: ReadWriteOnce, ReadOnlyMany, ReadWriteMany or ReadWriteOncePod.
        @_alwaysEmitIntoClient public var accessModes: [String] { get { json[strings: "accessModes"] } set { json[strings: "accessModes"] = newValue } }
        @_alwaysEmitIntoClient public var capacity: ResourceAmounts { get { json[amounts: "capacity"] } set { json[amounts: "capacity"] = newValue } }
        /// The latest observations of its state, by type.
        @_alwaysEmitIntoClient public var conditions: [CoreV1.PersistentVolumeClaimCondition] { get { json[views: "conditions"] } set { json[views: "conditions"] = newValue } }
        @_alwaysEmitIntoClient public var allocatedResources: ResourceAmounts { get { json[amounts: "allocatedResources"] } set { json[amounts: "allocatedResources"] = newValue } }
        @_alwaysEmitIntoClient public var allocatedResourceStatuses: StringMap { get { json[view: "allocatedResourceStatuses"] } set { json[view: "allocatedResourceStatuses"] = newValue } }
        @_alwaysEmitIntoClient public var currentVolumeAttributesClassName: String? { get { json[stringOrNil: "currentVolumeAttributesClassName"] } set { json[stringOrNil: "currentVolumeAttributesClassName"] = newValue } }
        @_alwaysEmitIntoClient public var modifyVolumeStatus: CoreV1.ModifyVolumeStatus? { get { json[viewOrNil: "modifyVolumeStatus"] } set { json[viewOrNil: "modifyVolumeStatus"] = newValue } }
        @_alwaysEmitIntoClient public var healthStatus: CoreV1.VolumeHealthStatus? { get { json[viewOrNil: "healthStatus"] } set { json[viewOrNil: "healthStatus"] = newValue } }
    }

    public struct PersistentVolumeClaimTemplate: JSONView, ObjectView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The desired state.
        @_alwaysEmitIntoClient public var spec: CoreV1.PersistentVolumeClaimSpec { get { json[view: "spec"] } set { json[view: "spec"] = newValue } }
    }

    public struct PersistentVolumeClaimVolumeSource: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// A claim in the pod's namespace.
        @_alwaysEmitIntoClient public var claimName: String { get { json[string: "claimName"] } set { json[string: "claimName"] = newValue } }
        /// Mounts the volume read-only.
        @_alwaysEmitIntoClient public var readOnly: Bool { get { json[bool: "readOnly"] } set { json[bool: "readOnly"] = newValue } }
    }

    public struct PersistentVolumeSpec: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// Its size.
        @_alwaysEmitIntoClient public var capacity: ResourceAmounts { get { json[amounts: "capacity"] } set { json[amounts: "capacity"] = newValue } }
        @_alwaysEmitIntoClient public var gcePersistentDisk: CoreV1.GCEPersistentDiskVolumeSource? { get { json[viewOrNil: "gcePersistentDisk"] } set { json[viewOrNil: "gcePersistentDisk"] = newValue } }
        @_alwaysEmitIntoClient public var awsElasticBlockStore: CoreV1.AWSElasticBlockStoreVolumeSource? { get { json[viewOrNil: "awsElasticBlockStore"] } set { json[viewOrNil: "awsElasticBlockStore"] = newValue } }
        /// A file or directory on the node.
        @_alwaysEmitIntoClient public var hostPath: CoreV1.HostPathVolumeSource? { get { json[viewOrNil: "hostPath"] } set { json[viewOrNil: "hostPath"] = newValue } }
        @_alwaysEmitIntoClient public var glusterfs: CoreV1.GlusterfsPersistentVolumeSource? { get { json[viewOrNil: "glusterfs"] } set { json[viewOrNil: "glusterfs"] = newValue } }
        @_alwaysEmitIntoClient public var nfs: CoreV1.NFSVolumeSource? { get { json[viewOrNil: "nfs"] } set { json[viewOrNil: "nfs"] = newValue } }
        @_alwaysEmitIntoClient public var rbd: CoreV1.RBDPersistentVolumeSource? { get { json[viewOrNil: "rbd"] } set { json[viewOrNil: "rbd"] = newValue } }
        @_alwaysEmitIntoClient public var iscsi: CoreV1.ISCSIPersistentVolumeSource? { get { json[viewOrNil: "iscsi"] } set { json[viewOrNil: "iscsi"] = newValue } }
        @_alwaysEmitIntoClient public var cinder: CoreV1.CinderPersistentVolumeSource? { get { json[viewOrNil: "cinder"] } set { json[viewOrNil: "cinder"] = newValue } }
        @_alwaysEmitIntoClient public var cephfs: CoreV1.CephFSPersistentVolumeSource? { get { json[viewOrNil: "cephfs"] } set { json[viewOrNil: "cephfs"] = newValue } }
        @_alwaysEmitIntoClient public var fc: CoreV1.FCVolumeSource? { get { json[viewOrNil: "fc"] } set { json[viewOrNil: "fc"] = newValue } }
        @_alwaysEmitIntoClient public var flocker: CoreV1.FlockerVolumeSource? { get { json[viewOrNil: "flocker"] } set { json[viewOrNil: "flocker"] = newValue } }
        @_alwaysEmitIntoClient public var flexVolume: CoreV1.FlexPersistentVolumeSource? { get { json[viewOrNil: "flexVolume"] } set { json[viewOrNil: "flexVolume"] = newValue } }
        @_alwaysEmitIntoClient public var azureFile: CoreV1.AzureFilePersistentVolumeSource? { get { json[viewOrNil: "azureFile"] } set { json[viewOrNil: "azureFile"] = newValue } }
        @_alwaysEmitIntoClient public var vsphereVolume: CoreV1.VsphereVirtualDiskVolumeSource? { get { json[viewOrNil: "vsphereVolume"] } set { json[viewOrNil: "vsphereVolume"] = newValue } }
        @_alwaysEmitIntoClient public var quobyte: CoreV1.QuobyteVolumeSource? { get { json[viewOrNil: "quobyte"] } set { json[viewOrNil: "quobyte"] = newValue } }
        @_alwaysEmitIntoClient public var azureDisk: CoreV1.AzureDiskVolumeSource? { get { json[viewOrNil: "azureDisk"] } set { json[viewOrNil: "azureDisk"] = newValue } }
        @_alwaysEmitIntoClient public var photonPersistentDisk: CoreV1.PhotonPersistentDiskVolumeSource? { get { json[viewOrNil: "photonPersistentDisk"] } set { json[viewOrNil: "photonPersistentDisk"] = newValue } }
        @_alwaysEmitIntoClient public var portworxVolume: CoreV1.PortworxVolumeSource? { get { json[viewOrNil: "portworxVolume"] } set { json[viewOrNil: "portworxVolume"] = newValue } }
        @_alwaysEmitIntoClient public var scaleIO: CoreV1.ScaleIOPersistentVolumeSource? { get { json[viewOrNil: "scaleIO"] } set { json[viewOrNil: "scaleIO"] = newValue } }
        /// A file or directory on the node.
        @_alwaysEmitIntoClient public var local: CoreV1.LocalVolumeSource? { get { json[viewOrNil: "local"] } set { json[viewOrNil: "local"] = newValue } }
        @_alwaysEmitIntoClient public var storageos: CoreV1.StorageOSPersistentVolumeSource? { get { json[viewOrNil: "storageos"] } set { json[viewOrNil: "storageos"] = newValue } }
        @_alwaysEmitIntoClient public var csi: CoreV1.CSIPersistentVolumeSource? { get { json[viewOrNil: "csi"] } set { json[viewOrNil: "csi"] = newValue } }
        /// How the volume can be mounted: ReadWriteOnce, ReadOnlyMany, ReadWriteMany or ReadWriteOncePod.
        @_alwaysEmitIntoClient public var accessModes: [String] { get { json[strings: "accessModes"] } set { json[strings: "accessModes"] = newValue } }
        /// The claim that it is bound to.
        @_alwaysEmitIntoClient @_disfavoredOverload public var claimRef: CoreV1.ObjectReference? { get { json[viewOrNil: "claimRef"] } set { json[viewOrNil: "claimRef"] = newValue } }
        /// What happens when the claim is deleted. Default Retain.
        @_alwaysEmitIntoClient public var persistentVolumeReclaimPolicy: String { get { json[string: "persistentVolumeReclaimPolicy"] } set { json[string: "persistentVolumeReclaimPolicy"] = newValue } }
        /// The name of the StorageClass.
        @_alwaysEmitIntoClient public var storageClassName: String { get { json[string: "storageClassName"] } set { json[string: "storageClassName"] = newValue } }
        @_alwaysEmitIntoClient public var mountOptions: [String] { get { json[strings: "mountOptions"] } set { json[strings: "mountOptions"] = newValue } }
        /// Filesystem, or Block for a raw device.
        @_alwaysEmitIntoClient public var volumeMode: String? { get { json[stringOrNil: "volumeMode"] } set { json[stringOrNil: "volumeMode"] = newValue } }
        /// The nodes from which it can be used.
        @_alwaysEmitIntoClient public var nodeAffinity: CoreV1.VolumeNodeAffinity? { get { json[viewOrNil: "nodeAffinity"] } set { json[viewOrNil: "nodeAffinity"] = newValue } }
        @_alwaysEmitIntoClient public var volumeAttributesClassName: String? { get { json[stringOrNil: "volumeAttributesClassName"] } set { json[stringOrNil: "volumeAttributesClassName"] = newValue } }
    }

    public struct PersistentVolumeStatus: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var phase: String { get { json[string: "phase"] } set { json[string: "phase"] = newValue } }
        /// A human-readable explanation.
        @_alwaysEmitIntoClient public var message: String { get { json[string: "message"] } set { json[string: "message"] = newValue } }
        /// A short, machine-readable cause in CamelCase.
        @_alwaysEmitIntoClient public var reason: String { get { json[string: "reason"] } set { json[string: "reason"] = newValue } }
        @_alwaysEmitIntoClient public var lastPhaseTransitionTime: WallTime? { get { json[time: "lastPhaseTransitionTime"] } set { json[time: "lastPhaseTransitionTime"] = newValue } }
    }

    public struct PhotonPersistentDiskVolumeSource: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var pdID: String { get { json[string: "pdID"] } set { json[string: "pdID"] = newValue } }
        /// The file system type, such as ext4.
        @_alwaysEmitIntoClient public var fsType: String { get { json[string: "fsType"] } set { json[string: "fsType"] = newValue } }
    }

    public struct Pod: JSONView, BuiltInKind {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        public static var groupVersionKind: GroupVersionKind { GroupVersionKind("v1", "Pod") }
        /// The desired state.
        @_alwaysEmitIntoClient public var spec: CoreV1.PodSpec { get { json[view: "spec"] } set { json[view: "spec"] = newValue } }
        /// The observed state.
        @_alwaysEmitIntoClient public var status: CoreV1.PodStatus { get { json[view: "status"] } set { json[view: "status"] = newValue } }
    }

    public struct PodAffinity: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// Must hold for the pod to be scheduled. Running pods are not evicted.
        @_alwaysEmitIntoClient public var requiredDuringSchedulingIgnoredDuringExecution: [CoreV1.PodAffinityTerm] { get { json[views: "requiredDuringSchedulingIgnoredDuringExecution"] } set { json[views: "requiredDuringSchedulingIgnoredDuringExecution"] = newValue } }
        /// The node with the highest sum of matching weights is preferred.
        @_alwaysEmitIntoClient public var preferredDuringSchedulingIgnoredDuringExecution: [CoreV1.WeightedPodAffinityTerm] { get { json[views: "preferredDuringSchedulingIgnoredDuringExecution"] } set { json[views: "preferredDuringSchedulingIgnoredDuringExecution"] = newValue } }
    }

    public struct PodAffinityTerm: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// Selects objects by label. All requirements must hold; an empty selector matches everything.
        @_alwaysEmitIntoClient public var labelSelector: MetaV1.LabelSelector? { get { json[viewOrNil: "labelSelector"] } set { json[viewOrNil: "labelSelector"] = newValue } }
        /// Namespaces of those pods. Defaults to the pod's own.
        @_alwaysEmitIntoClient public var namespaces: [String] { get { json[strings: "namespaces"] } set { json[strings: "namespaces"] = newValue } }
        /// Nodes with the same value of this label form one domain.
        @_alwaysEmitIntoClient public var topologyKey: String { get { json[string: "topologyKey"] } set { json[string: "topologyKey"] = newValue } }
        /// Selects namespaces by label. An empty selector matches all.
        @_alwaysEmitIntoClient public var namespaceSelector: MetaV1.LabelSelector? { get { json[viewOrNil: "namespaceSelector"] } set { json[viewOrNil: "namespaceSelector"] = newValue } }
        /// Labels whose value must equal this pod's.
        @_alwaysEmitIntoClient public var matchLabelKeys: [String] { get { json[strings: "matchLabelKeys"] } set { json[strings: "matchLabelKeys"] = newValue } }
        /// Labels whose value must differ from this pod's.
        @_alwaysEmitIntoClient public var mismatchLabelKeys: [String] { get { json[strings: "mismatchLabelKeys"] } set { json[strings: "mismatchLabelKeys"] = newValue } }
    }

    public struct PodAntiAffinity: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// Must hold for the pod to be scheduled. Running pods are not evicted.
        @_alwaysEmitIntoClient public var requiredDuringSchedulingIgnoredDuringExecution: [CoreV1.PodAffinityTerm] { get { json[views: "requiredDuringSchedulingIgnoredDuringExecution"] } set { json[views: "requiredDuringSchedulingIgnoredDuringExecution"] = newValue } }
        /// The node with the highest sum of matching weights is preferred.
        @_alwaysEmitIntoClient public var preferredDuringSchedulingIgnoredDuringExecution: [CoreV1.WeightedPodAffinityTerm] { get { json[views: "preferredDuringSchedulingIgnoredDuringExecution"] } set { json[views: "preferredDuringSchedulingIgnoredDuringExecution"] = newValue } }
    }

    public struct PodCertificateProjection: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var signerName: String { get { json[string: "signerName"] } set { json[string: "signerName"] = newValue } }
        @_alwaysEmitIntoClient public var keyType: String { get { json[string: "keyType"] } set { json[string: "keyType"] = newValue } }
        @_alwaysEmitIntoClient public var maxExpirationSeconds: Seconds? { get { json[secondsOrNil: "maxExpirationSeconds"] } set { json[secondsOrNil: "maxExpirationSeconds"] = newValue } }
        @_alwaysEmitIntoClient public var credentialBundlePath: String { get { json[string: "credentialBundlePath"] } set { json[string: "credentialBundlePath"] = newValue } }
        @_alwaysEmitIntoClient public var keyPath: String { get { json[string: "keyPath"] } set { json[string: "keyPath"] = newValue } }
        @_alwaysEmitIntoClient public var certificateChainPath: String { get { json[string: "certificateChainPath"] } set { json[string: "certificateChainPath"] = newValue } }
        @_alwaysEmitIntoClient public var userAnnotations: StringMap { get { json[view: "userAnnotations"] } set { json[view: "userAnnotations"] = newValue } }
        @_alwaysEmitIntoClient public var user: Int? { get { json[intOrNil: "user"] } set { json[intOrNil: "user"] = newValue } }
    }

    public struct PodCondition: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The aspect, in CamelCase.
        @_alwaysEmitIntoClient public var type: String { get { json[string: "type"] } set { json[string: "type"] = newValue } }
        /// The metadata.generation that this status describes.
        @_alwaysEmitIntoClient public var observedGeneration: Int { get { json[int: "observedGeneration"] } set { json[int: "observedGeneration"] = newValue } }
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

    public struct PodDNSConfig: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// Addresses of DNS servers, at most 3.
        @_alwaysEmitIntoClient public var nameservers: [String] { get { json[strings: "nameservers"] } set { json[strings: "nameservers"] = newValue } }
        /// Search domains.
        @_alwaysEmitIntoClient public var searches: [String] { get { json[strings: "searches"] } set { json[strings: "searches"] = newValue } }
        /// Resolver options, such as ndots.
        @_alwaysEmitIntoClient public var options: [CoreV1.PodDNSConfigOption] { get { json[views: "options"] } set { json[views: "options"] = newValue } }
    }

    public struct PodDNSConfigOption: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The name.
        @_alwaysEmitIntoClient public var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
        @_alwaysEmitIntoClient public var value: String? { get { json[stringOrNil: "value"] } set { json[stringOrNil: "value"] = newValue } }
    }

    public struct PodExtendedResourceClaimStatus: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var requestMappings: [CoreV1.ContainerExtendedResourceRequest] { get { json[views: "requestMappings"] } set { json[views: "requestMappings"] = newValue } }
        @_alwaysEmitIntoClient public var resourceClaimName: String { get { json[string: "resourceClaimName"] } set { json[string: "resourceClaimName"] = newValue } }
    }

    public struct PodIP: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// An IP address.
        @_alwaysEmitIntoClient public var ip: String { get { json[string: "ip"] } set { json[string: "ip"] = newValue } }
    }

    public struct PodOS: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The name.
        @_alwaysEmitIntoClient public var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
    }

    public struct PodReadinessGate: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var conditionType: String { get { json[string: "conditionType"] } set { json[string: "conditionType"] = newValue } }
    }

    public struct PodResourceClaim: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The name.
        @_alwaysEmitIntoClient public var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
        @_alwaysEmitIntoClient public var resourceClaimName: String? { get { json[stringOrNil: "resourceClaimName"] } set { json[stringOrNil: "resourceClaimName"] = newValue } }
        @_alwaysEmitIntoClient public var resourceClaimTemplateName: String? { get { json[stringOrNil: "resourceClaimTemplateName"] } set { json[stringOrNil: "resourceClaimTemplateName"] = newValue } }
    }

    public struct PodResourceClaimStatus: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The name.
        @_alwaysEmitIntoClient public var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
        @_alwaysEmitIntoClient public var resourceClaimName: String? { get { json[stringOrNil: "resourceClaimName"] } set { json[stringOrNil: "resourceClaimName"] = newValue } }
    }

    public struct PodSchedulingGate: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The name.
        @_alwaysEmitIntoClient public var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
    }

    public struct PodSchedulingGroup: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var podGroupName: String? { get { json[stringOrNil: "podGroupName"] } set { json[stringOrNil: "podGroupName"] = newValue } }
    }

    public struct PodSecurityContext: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The SELinux context.
        @_alwaysEmitIntoClient public var seLinuxOptions: CoreV1.SELinuxOptions? { get { json[viewOrNil: "seLinuxOptions"] } set { json[viewOrNil: "seLinuxOptions"] = newValue } }
        /// Settings for Windows nodes.
        @_alwaysEmitIntoClient public var windowsOptions: CoreV1.WindowsSecurityContextOptions? { get { json[viewOrNil: "windowsOptions"] } set { json[viewOrNil: "windowsOptions"] = newValue } }
        /// The UID of the process.
        @_alwaysEmitIntoClient public var runAsUser: Int? { get { json[intOrNil: "runAsUser"] } set { json[intOrNil: "runAsUser"] = newValue } }
        /// The primary GID of the process.
        @_alwaysEmitIntoClient public var runAsGroup: Int? { get { json[intOrNil: "runAsGroup"] } set { json[intOrNil: "runAsGroup"] = newValue } }
        /// Refuses to start the container as UID 0.
        @_alwaysEmitIntoClient public var runAsNonRoot: Bool? { get { json[boolOrNil: "runAsNonRoot"] } set { json[boolOrNil: "runAsNonRoot"] = newValue } }
        /// Additional GIDs of the process.
        @_alwaysEmitIntoClient public var supplementalGroups: [Int] { get { json[ints: "supplementalGroups"] } set { json[ints: "supplementalGroups"] = newValue } }
        @_alwaysEmitIntoClient public var supplementalGroupsPolicy: String? { get { json[stringOrNil: "supplementalGroupsPolicy"] } set { json[stringOrNil: "supplementalGroupsPolicy"] = newValue } }
        /// A supplemental GID that owns the pod's volumes.
        @_alwaysEmitIntoClient public var fsGroup: Int? { get { json[intOrNil: "fsGroup"] } set { json[intOrNil: "fsGroup"] = newValue } }
        /// Namespaced kernel parameters.
        @_alwaysEmitIntoClient public var sysctls: [CoreV1.Sysctl] { get { json[views: "sysctls"] } set { json[views: "sysctls"] = newValue } }
        /// When the ownership of volumes is changed.
        @_alwaysEmitIntoClient public var fsGroupChangePolicy: String? { get { json[stringOrNil: "fsGroupChangePolicy"] } set { json[stringOrNil: "fsGroupChangePolicy"] = newValue } }
        /// A security profile.
        @_alwaysEmitIntoClient public var seccompProfile: CoreV1.SeccompProfile? { get { json[viewOrNil: "seccompProfile"] } set { json[viewOrNil: "seccompProfile"] = newValue } }
        /// A security profile.
        @_alwaysEmitIntoClient public var appArmorProfile: CoreV1.AppArmorProfile? { get { json[viewOrNil: "appArmorProfile"] } set { json[viewOrNil: "appArmorProfile"] = newValue } }
        @_alwaysEmitIntoClient public var seLinuxChangePolicy: String? { get { json[stringOrNil: "seLinuxChangePolicy"] } set { json[stringOrNil: "seLinuxChangePolicy"] = newValue } }
    }

    public struct PodSpec: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// Volumes that containers can mount.
        @_alwaysEmitIntoClient public var volumes: [CoreV1.Volume] { get { json[views: "volumes"] } set { json[views: "volumes"] = newValue } }
        /// Run in order, each to completion, before the containers start. One with restartPolicy Always is a sidecar.
        @_alwaysEmitIntoClient public var initContainers: [CoreV1.Container] { get { json[views: "initContainers"] } set { json[views: "initContainers"] = newValue } }
        /// The containers. At least one is required; none can be added or removed later.
        @_alwaysEmitIntoClient public var containers: [CoreV1.Container] { get { json[views: "containers"] } set { json[views: "containers"] = newValue } }
        /// Debugging containers, added through the ephemeralcontainers subresource.
        @_alwaysEmitIntoClient public var ephemeralContainers: [CoreV1.EphemeralContainer] { get { json[views: "ephemeralContainers"] } set { json[views: "ephemeralContainers"] = newValue } }
        /// When exited containers are restarted: Always (default), OnFailure or Never.
        @_alwaysEmitIntoClient public var restartPolicy: String { get { json[string: "restartPolicy"] } set { json[string: "restartPolicy"] = newValue } }
        /// Seconds between SIGTERM and SIGKILL. Default 30.
        @_alwaysEmitIntoClient public var terminationGracePeriodSeconds: Seconds? { get { json[secondsOrNil: "terminationGracePeriodSeconds"] } set { json[secondsOrNil: "terminationGracePeriodSeconds"] = newValue } }
        /// Seconds after its start at which the pod is stopped and fails.
        @_alwaysEmitIntoClient public var activeDeadlineSeconds: Seconds? { get { json[secondsOrNil: "activeDeadlineSeconds"] } set { json[secondsOrNil: "activeDeadlineSeconds"] = newValue } }
        /// How resolv.conf is built. Default ClusterFirst.
        @_alwaysEmitIntoClient public var dnsPolicy: String { get { json[string: "dnsPolicy"] } set { json[string: "dnsPolicy"] = newValue } }
        /// Labels that the node must have.
        @_alwaysEmitIntoClient public var nodeSelector: StringMap { get { json[view: "nodeSelector"] } set { json[view: "nodeSelector"] = newValue } }
        /// The ServiceAccount that the pod runs as.
        @_alwaysEmitIntoClient public var serviceAccountName: String { get { json[string: "serviceAccountName"] } set { json[string: "serviceAccountName"] = newValue } }
        /// Deprecated alias of serviceAccountName.
        @_alwaysEmitIntoClient public var serviceAccount: String { get { json[string: "serviceAccount"] } set { json[string: "serviceAccount"] = newValue } }
        /// Whether an API token is mounted into the containers.
        @_alwaysEmitIntoClient public var automountServiceAccountToken: Bool? { get { json[boolOrNil: "automountServiceAccountToken"] } set { json[boolOrNil: "automountServiceAccountToken"] = newValue } }
        /// The node that runs the pod. Set by the scheduler; setting it bypasses scheduling.
        @_alwaysEmitIntoClient public var nodeName: String { get { json[string: "nodeName"] } set { json[string: "nodeName"] = newValue } }
        /// Uses the node's network namespace.
        @_alwaysEmitIntoClient public var hostNetwork: Bool { get { json[bool: "hostNetwork"] } set { json[bool: "hostNetwork"] = newValue } }
        /// Uses the node's PID namespace.
        @_alwaysEmitIntoClient public var hostPID: Bool { get { json[bool: "hostPID"] } set { json[bool: "hostPID"] = newValue } }
        /// Uses the node's IPC namespace.
        @_alwaysEmitIntoClient public var hostIPC: Bool { get { json[bool: "hostIPC"] } set { json[bool: "hostIPC"] = newValue } }
        /// The containers share one PID namespace.
        @_alwaysEmitIntoClient public var shareProcessNamespace: Bool? { get { json[boolOrNil: "shareProcessNamespace"] } set { json[boolOrNil: "shareProcessNamespace"] = newValue } }
        /// Privileges and access control. A container's settings override the pod's.
        @_alwaysEmitIntoClient public var securityContext: CoreV1.PodSecurityContext? { get { json[viewOrNil: "securityContext"] } set { json[viewOrNil: "securityContext"] = newValue } }
        /// Secrets with registry credentials.
        @_alwaysEmitIntoClient public var imagePullSecrets: [CoreV1.LocalObjectReference] { get { json[views: "imagePullSecrets"] } set { json[views: "imagePullSecrets"] = newValue } }
        /// The pod's hostname. Defaults to its name.
        @_alwaysEmitIntoClient public var hostname: String { get { json[string: "hostname"] } set { json[string: "hostname"] = newValue } }
        /// With a headless Service of this name, the pod is HOSTNAME.SUBDOMAIN.NAMESPACE.svc in DNS.
        @_alwaysEmitIntoClient public var subdomain: String { get { json[string: "subdomain"] } set { json[string: "subdomain"] = newValue } }
        /// Scheduling constraints.
        @_alwaysEmitIntoClient public var affinity: CoreV1.Affinity? { get { json[viewOrNil: "affinity"] } set { json[viewOrNil: "affinity"] = newValue } }
        /// The scheduler that places the pod. Default default-scheduler.
        @_alwaysEmitIntoClient public var schedulerName: String { get { json[string: "schedulerName"] } set { json[string: "schedulerName"] = newValue } }
        /// Node taints that the pod tolerates.
        @_alwaysEmitIntoClient public var tolerations: [CoreV1.Toleration] { get { json[views: "tolerations"] } set { json[views: "tolerations"] = newValue } }
        /// Extra entries of /etc/hosts.
        @_alwaysEmitIntoClient public var hostAliases: [CoreV1.HostAlias] { get { json[views: "hostAliases"] } set { json[views: "hostAliases"] = newValue } }
        /// The PriorityClass of the pod.
        @_alwaysEmitIntoClient public var priorityClassName: String { get { json[string: "priorityClassName"] } set { json[string: "priorityClassName"] = newValue } }
        /// The priority, resolved from priorityClassName. Higher is scheduled first.
        @_alwaysEmitIntoClient public var priority: Int? { get { json[intOrNil: "priority"] } set { json[intOrNil: "priority"] = newValue } }
        /// Additions to resolv.conf.
        @_alwaysEmitIntoClient public var dnsConfig: CoreV1.PodDNSConfig? { get { json[viewOrNil: "dnsConfig"] } set { json[viewOrNil: "dnsConfig"] = newValue } }
        /// Extra conditions that must be True before the pod is ready.
        @_alwaysEmitIntoClient public var readinessGates: [CoreV1.PodReadinessGate] { get { json[views: "readinessGates"] } set { json[views: "readinessGates"] = newValue } }
        /// The RuntimeClass of the pod.
        @_alwaysEmitIntoClient public var runtimeClassName: String? { get { json[stringOrNil: "runtimeClassName"] } set { json[stringOrNil: "runtimeClassName"] = newValue } }
        /// Whether Services of the namespace appear as environment variables. Default true.
        @_alwaysEmitIntoClient public var enableServiceLinks: Bool? { get { json[boolOrNil: "enableServiceLinks"] } set { json[boolOrNil: "enableServiceLinks"] = newValue } }
        /// Whether the pod may preempt pods of lower priority.
        @_alwaysEmitIntoClient public var preemptionPolicy: String? { get { json[stringOrNil: "preemptionPolicy"] } set { json[stringOrNil: "preemptionPolicy"] = newValue } }
        /// Resources that the sandbox uses in addition to the containers.
        @_alwaysEmitIntoClient public var overhead: ResourceAmounts { get { json[amounts: "overhead"] } set { json[amounts: "overhead"] = newValue } }
        /// How matching pods are spread across topology domains.
        @_alwaysEmitIntoClient public var topologySpreadConstraints: [CoreV1.TopologySpreadConstraint] { get { json[views: "topologySpreadConstraints"] } set { json[views: "topologySpreadConstraints"] = newValue } }
        /// Uses the fully qualified name as the hostname.
        @_alwaysEmitIntoClient public var setHostnameAsFQDN: Bool? { get { json[boolOrNil: "setHostnameAsFQDN"] } set { json[boolOrNil: "setHostnameAsFQDN"] = newValue } }
        /// The operating system that the pod needs.
        @_alwaysEmitIntoClient public var os: CoreV1.PodOS? { get { json[viewOrNil: "os"] } set { json[viewOrNil: "os"] = newValue } }
        /// If false, the pod gets a user namespace of its own.
        @_alwaysEmitIntoClient public var hostUsers: Bool? { get { json[boolOrNil: "hostUsers"] } set { json[boolOrNil: "hostUsers"] = newValue } }
        /// The pod is not scheduled until this list is empty.
        @_alwaysEmitIntoClient public var schedulingGates: [CoreV1.PodSchedulingGate] { get { json[views: "schedulingGates"] } set { json[views: "schedulingGates"] = newValue } }
        /// ResourceClaims that the containers can use.
        @_alwaysEmitIntoClient public var resourceClaims: [CoreV1.PodResourceClaim] { get { json[views: "resourceClaims"] } set { json[views: "resourceClaims"] = newValue } }
        /// Requested and maximum amounts of resources.
        @_alwaysEmitIntoClient public var resources: CoreV1.ResourceRequirements? { get { json[viewOrNil: "resources"] } set { json[viewOrNil: "resources"] = newValue } }
        @_alwaysEmitIntoClient public var hostnameOverride: String? { get { json[stringOrNil: "hostnameOverride"] } set { json[stringOrNil: "hostnameOverride"] = newValue } }
        @_alwaysEmitIntoClient public var schedulingGroup: CoreV1.PodSchedulingGroup? { get { json[viewOrNil: "schedulingGroup"] } set { json[viewOrNil: "schedulingGroup"] = newValue } }
        @_alwaysEmitIntoClient public var evictionResponders: [CoreV1.EvictionResponder] { get { json[views: "evictionResponders"] } set { json[views: "evictionResponders"] = newValue } }
    }

    public struct PodStatus: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The metadata.generation that this status describes.
        @_alwaysEmitIntoClient public var observedGeneration: Int { get { json[int: "observedGeneration"] } set { json[int: "observedGeneration"] = newValue } }
        /// Pending, Running, Succeeded, Failed or Unknown.
        @_alwaysEmitIntoClient public var phase: PodPhase? { get { json[enumeration: "phase"] } set { json[enumeration: "phase"] = newValue } }
        /// The latest observations of its state, by type.
        @_alwaysEmitIntoClient public var conditions: [CoreV1.PodCondition] { get { json[views: "conditions"] } set { json[views: "conditions"] = newValue } }
        /// A human-readable explanation.
        @_alwaysEmitIntoClient public var message: String { get { json[string: "message"] } set { json[string: "message"] = newValue } }
        /// A short, machine-readable cause in CamelCase.
        @_alwaysEmitIntoClient public var reason: String { get { json[string: "reason"] } set { json[string: "reason"] = newValue } }
        /// The node on which pods are being preempted for this one.
        @_alwaysEmitIntoClient public var nominatedNodeName: String { get { json[string: "nominatedNodeName"] } set { json[string: "nominatedNodeName"] = newValue } }
        /// The address of the node.
        @_alwaysEmitIntoClient public var hostIP: String { get { json[string: "hostIP"] } set { json[string: "hostIP"] = newValue } }
        /// The address of the node.
        @_alwaysEmitIntoClient public var hostIPs: [CoreV1.HostIP] { get { json[views: "hostIPs"] } set { json[views: "hostIPs"] = newValue } }
        /// The address of the pod.
        @_alwaysEmitIntoClient public var podIP: String { get { json[string: "podIP"] } set { json[string: "podIP"] = newValue } }
        /// The address of the pod.
        @_alwaysEmitIntoClient public var podIPs: [CoreV1.PodIP] { get { json[views: "podIPs"] } set { json[views: "podIPs"] = newValue } }
        /// When the node accepted the pod.
        @_alwaysEmitIntoClient public var startTime: WallTime? { get { json[time: "startTime"] } set { json[time: "startTime"] = newValue } }
        /// The observed state of a container.
        @_alwaysEmitIntoClient public var initContainerStatuses: [CoreV1.ContainerStatus] { get { json[views: "initContainerStatuses"] } set { json[views: "initContainerStatuses"] = newValue } }
        /// The observed state of a container.
        @_alwaysEmitIntoClient public var containerStatuses: [CoreV1.ContainerStatus] { get { json[views: "containerStatuses"] } set { json[views: "containerStatuses"] = newValue } }
        /// Guaranteed, Burstable or BestEffort.
        @_alwaysEmitIntoClient public var qosClass: QOSClass? { get { json[enumeration: "qosClass"] } set { json[enumeration: "qosClass"] = newValue } }
        /// The observed state of a container.
        @_alwaysEmitIntoClient public var ephemeralContainerStatuses: [CoreV1.ContainerStatus] { get { json[views: "ephemeralContainerStatuses"] } set { json[views: "ephemeralContainerStatuses"] = newValue } }
        @_alwaysEmitIntoClient public var resize: String { get { json[string: "resize"] } set { json[string: "resize"] = newValue } }
        @_alwaysEmitIntoClient public var resourceClaimStatuses: [CoreV1.PodResourceClaimStatus] { get { json[views: "resourceClaimStatuses"] } set { json[views: "resourceClaimStatuses"] = newValue } }
        @_alwaysEmitIntoClient public var extendedResourceClaimStatus: CoreV1.PodExtendedResourceClaimStatus? { get { json[viewOrNil: "extendedResourceClaimStatus"] } set { json[viewOrNil: "extendedResourceClaimStatus"] = newValue } }
        @_alwaysEmitIntoClient public var allocatedResources: ResourceAmounts { get { json[amounts: "allocatedResources"] } set { json[amounts: "allocatedResources"] = newValue } }
        /// Requested and maximum amounts of resources.
        @_alwaysEmitIntoClient public var resources: CoreV1.ResourceRequirements? { get { json[viewOrNil: "resources"] } set { json[viewOrNil: "resources"] = newValue } }
        @_alwaysEmitIntoClient public var nodeAllocatableResourceClaimStatuses: [CoreV1.NodeAllocatableResourceClaimStatus] { get { json[views: "nodeAllocatableResourceClaimStatuses"] } set { json[views: "nodeAllocatableResourceClaimStatuses"] = newValue } }
        @_alwaysEmitIntoClient public var volumeHealth: [CoreV1.PodVolumeHealth] { get { json[views: "volumeHealth"] } set { json[views: "volumeHealth"] = newValue } }
    }

    public struct PodTemplate: JSONView, BuiltInKind {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        public static var groupVersionKind: GroupVersionKind { GroupVersionKind("v1", "PodTemplate") }
        /// The template of the pods.
        @_alwaysEmitIntoClient public var template: CoreV1.PodTemplateSpec { get { json[view: "template"] } set { json[view: "template"] = newValue } }
    }

    public struct PodTemplateSpec: JSONView, ObjectView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The desired state.
        @_alwaysEmitIntoClient public var spec: CoreV1.PodSpec { get { json[view: "spec"] } set { json[view: "spec"] = newValue } }
    }

    public struct PodVolumeHealth: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The name.
        @_alwaysEmitIntoClient public var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
        @_alwaysEmitIntoClient public var healthConditions: [CoreV1.VolumeHealthCondition] { get { json[views: "healthConditions"] } set { json[views: "healthConditions"] = newValue } }
        /// When the status last changed.
        @_alwaysEmitIntoClient public var lastTransitionTime: WallTime? { get { json[time: "lastTransitionTime"] } set { json[time: "lastTransitionTime"] = newValue } }
    }

    public struct PortStatus: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var port: Int { get { json[int: "port"] } set { json[int: "port"] = newValue } }
        /// TCP, UDP or SCTP. Default TCP.
        @_alwaysEmitIntoClient public var `protocol`: String { get { json[string: "protocol"] } set { json[string: "protocol"] = newValue } }
        @_alwaysEmitIntoClient public var error: String? { get { json[stringOrNil: "error"] } set { json[stringOrNil: "error"] = newValue } }
    }

    public struct PortworxVolumeSource: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var volumeID: String { get { json[string: "volumeID"] } set { json[string: "volumeID"] = newValue } }
        /// The file system type, such as ext4.
        @_alwaysEmitIntoClient public var fsType: String { get { json[string: "fsType"] } set { json[string: "fsType"] = newValue } }
        /// Mounts the volume read-only.
        @_alwaysEmitIntoClient public var readOnly: Bool { get { json[bool: "readOnly"] } set { json[bool: "readOnly"] = newValue } }
    }

    public struct PreferredSchedulingTerm: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// 1 to 100.
        @_alwaysEmitIntoClient public var weight: Int { get { json[int: "weight"] } set { json[int: "weight"] = newValue } }
        /// Requirements that must all hold.
        @_alwaysEmitIntoClient public var preference: CoreV1.NodeSelectorTerm { get { json[view: "preference"] } set { json[view: "preference"] = newValue } }
    }

    public struct Probe: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// Runs a command in the container. Exit status 0 is success.
        @_alwaysEmitIntoClient public var exec: CoreV1.ExecAction? { get { json[viewOrNil: "exec"] } set { json[viewOrNil: "exec"] = newValue } }
        /// Connects to a port of the container. For HTTP, status 200 to 399 is success.
        @_alwaysEmitIntoClient public var httpGet: CoreV1.HTTPGetAction? { get { json[viewOrNil: "httpGet"] } set { json[viewOrNil: "httpGet"] = newValue } }
        /// Connects to a port of the container. For HTTP, status 200 to 399 is success.
        @_alwaysEmitIntoClient public var tcpSocket: CoreV1.TCPSocketAction? { get { json[viewOrNil: "tcpSocket"] } set { json[viewOrNil: "tcpSocket"] = newValue } }
        /// Calls the gRPC health service.
        @_alwaysEmitIntoClient public var grpc: CoreV1.GRPCAction? { get { json[viewOrNil: "grpc"] } set { json[viewOrNil: "grpc"] = newValue } }
        /// Seconds before the first check.
        @_alwaysEmitIntoClient public var initialDelaySeconds: Seconds { get { json[seconds: "initialDelaySeconds"] } set { json[seconds: "initialDelaySeconds"] = newValue } }
        /// Seconds after which a check fails. Default 1.
        @_alwaysEmitIntoClient public var timeoutSeconds: Seconds { get { json[seconds: "timeoutSeconds"] } set { json[seconds: "timeoutSeconds"] = newValue } }
        /// Seconds between checks. Default 10.
        @_alwaysEmitIntoClient public var periodSeconds: Seconds { get { json[seconds: "periodSeconds"] } set { json[seconds: "periodSeconds"] = newValue } }
        /// Consecutive successes that end a failure. Default 1.
        @_alwaysEmitIntoClient public var successThreshold: Int { get { json[int: "successThreshold"] } set { json[int: "successThreshold"] = newValue } }
        /// Consecutive failures after which the probe fails. Default 3.
        @_alwaysEmitIntoClient public var failureThreshold: Int { get { json[int: "failureThreshold"] } set { json[int: "failureThreshold"] = newValue } }
        /// Overrides the pod's grace period when this probe fails.
        @_alwaysEmitIntoClient public var terminationGracePeriodSeconds: Seconds? { get { json[secondsOrNil: "terminationGracePeriodSeconds"] } set { json[secondsOrNil: "terminationGracePeriodSeconds"] = newValue } }
    }

    public struct ProjectedVolumeSource: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// Several sources of files in one directory.
        @_alwaysEmitIntoClient public var sources: [CoreV1.VolumeProjection] { get { json[views: "sources"] } set { json[views: "sources"] = newValue } }
        /// Permission bits of the files, 0 to 0777. Default 0644.
        @_alwaysEmitIntoClient public var defaultMode: Int? { get { json[intOrNil: "defaultMode"] } set { json[intOrNil: "defaultMode"] = newValue } }
        @_alwaysEmitIntoClient public var defaultUser: Int? { get { json[intOrNil: "defaultUser"] } set { json[intOrNil: "defaultUser"] = newValue } }
    }

    public struct QuobyteVolumeSource: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var registry: String { get { json[string: "registry"] } set { json[string: "registry"] = newValue } }
        @_alwaysEmitIntoClient public var volume: String { get { json[string: "volume"] } set { json[string: "volume"] = newValue } }
        /// Mounts the volume read-only.
        @_alwaysEmitIntoClient public var readOnly: Bool { get { json[bool: "readOnly"] } set { json[bool: "readOnly"] = newValue } }
        @_alwaysEmitIntoClient public var user: String { get { json[string: "user"] } set { json[string: "user"] = newValue } }
        @_alwaysEmitIntoClient public var group: String { get { json[string: "group"] } set { json[string: "group"] = newValue } }
        @_alwaysEmitIntoClient public var tenant: String { get { json[string: "tenant"] } set { json[string: "tenant"] = newValue } }
    }

    public struct RBDPersistentVolumeSource: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var monitors: [String] { get { json[strings: "monitors"] } set { json[strings: "monitors"] = newValue } }
        @_alwaysEmitIntoClient public var image: String { get { json[string: "image"] } set { json[string: "image"] = newValue } }
        /// The file system type, such as ext4.
        @_alwaysEmitIntoClient public var fsType: String { get { json[string: "fsType"] } set { json[string: "fsType"] = newValue } }
        @_alwaysEmitIntoClient public var pool: String { get { json[string: "pool"] } set { json[string: "pool"] = newValue } }
        @_alwaysEmitIntoClient public var user: String { get { json[string: "user"] } set { json[string: "user"] = newValue } }
        @_alwaysEmitIntoClient public var keyring: String { get { json[string: "keyring"] } set { json[string: "keyring"] = newValue } }
        /// The Secret with the credentials.
        @_alwaysEmitIntoClient public var secretRef: CoreV1.SecretReference? { get { json[viewOrNil: "secretRef"] } set { json[viewOrNil: "secretRef"] = newValue } }
        /// Mounts the volume read-only.
        @_alwaysEmitIntoClient public var readOnly: Bool { get { json[bool: "readOnly"] } set { json[bool: "readOnly"] = newValue } }
    }

    public struct RBDVolumeSource: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var monitors: [String] { get { json[strings: "monitors"] } set { json[strings: "monitors"] = newValue } }
        @_alwaysEmitIntoClient public var image: String { get { json[string: "image"] } set { json[string: "image"] = newValue } }
        /// The file system type, such as ext4.
        @_alwaysEmitIntoClient public var fsType: String { get { json[string: "fsType"] } set { json[string: "fsType"] = newValue } }
        @_alwaysEmitIntoClient public var pool: String { get { json[string: "pool"] } set { json[string: "pool"] = newValue } }
        @_alwaysEmitIntoClient public var user: String { get { json[string: "user"] } set { json[string: "user"] = newValue } }
        @_alwaysEmitIntoClient public var keyring: String { get { json[string: "keyring"] } set { json[string: "keyring"] = newValue } }
        /// The Secret with the credentials.
        @_alwaysEmitIntoClient public var secretRef: CoreV1.LocalObjectReference? { get { json[viewOrNil: "secretRef"] } set { json[viewOrNil: "secretRef"] = newValue } }
        /// Mounts the volume read-only.
        @_alwaysEmitIntoClient public var readOnly: Bool { get { json[bool: "readOnly"] } set { json[bool: "readOnly"] = newValue } }
    }

    public struct ReplicationController: JSONView, BuiltInKind {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        public static var groupVersionKind: GroupVersionKind { GroupVersionKind("v1", "ReplicationController") }
        /// The desired state.
        @_alwaysEmitIntoClient public var spec: CoreV1.ReplicationControllerSpec { get { json[view: "spec"] } set { json[view: "spec"] = newValue } }
        /// The observed state.
        @_alwaysEmitIntoClient public var status: CoreV1.ReplicationControllerStatus { get { json[view: "status"] } set { json[view: "status"] = newValue } }
    }

    public struct ReplicationControllerCondition: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var type: String { get { json[string: "type"] } set { json[string: "type"] = newValue } }
        /// The observed state.
        @_alwaysEmitIntoClient public var status: String { get { json[string: "status"] } set { json[string: "status"] = newValue } }
        /// When the status last changed.
        @_alwaysEmitIntoClient public var lastTransitionTime: WallTime? { get { json[time: "lastTransitionTime"] } set { json[time: "lastTransitionTime"] = newValue } }
        /// A short, machine-readable cause in CamelCase.
        @_alwaysEmitIntoClient public var reason: String { get { json[string: "reason"] } set { json[string: "reason"] = newValue } }
        /// A human-readable explanation.
        @_alwaysEmitIntoClient public var message: String { get { json[string: "message"] } set { json[string: "message"] = newValue } }
    }

    public struct ReplicationControllerSpec: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// Desired number of pods. Default 1.
        @_alwaysEmitIntoClient public var replicas: Int? { get { json[intOrNil: "replicas"] } set { json[intOrNil: "replicas"] = newValue } }
        /// Seconds for which a pod must be ready before it counts as available.
        @_alwaysEmitIntoClient public var minReadySeconds: Seconds { get { json[seconds: "minReadySeconds"] } set { json[seconds: "minReadySeconds"] = newValue } }
        /// Selects the workload's pods. Must match the template's labels.
        @_alwaysEmitIntoClient public var selector: StringMap { get { json[view: "selector"] } set { json[view: "selector"] = newValue } }
        /// The template of the pods.
        @_alwaysEmitIntoClient public var template: CoreV1.PodTemplateSpec? { get { json[viewOrNil: "template"] } set { json[viewOrNil: "template"] = newValue } }
    }

    public struct ReplicationControllerStatus: JSONView {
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
        /// The metadata.generation that this status describes.
        @_alwaysEmitIntoClient public var observedGeneration: Int { get { json[int: "observedGeneration"] } set { json[int: "observedGeneration"] = newValue } }
        /// The latest observations of its state, by type.
        @_alwaysEmitIntoClient public var conditions: [CoreV1.ReplicationControllerCondition] { get { json[views: "conditions"] } set { json[views: "conditions"] = newValue } }
    }

    public struct ResourceClaim: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The name.
        @_alwaysEmitIntoClient public var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
        @_alwaysEmitIntoClient public var request: String { get { json[string: "request"] } set { json[string: "request"] = newValue } }
    }

    public struct ResourceFieldSelector: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The container. Required in volumes.
        @_alwaysEmitIntoClient public var containerName: String { get { json[string: "containerName"] } set { json[string: "containerName"] = newValue } }
        /// Such as limits.cpu or requests.memory.
        @_alwaysEmitIntoClient public var resource: String { get { json[string: "resource"] } set { json[string: "resource"] = newValue } }
        /// The unit of the result. Default 1.
        @_alwaysEmitIntoClient public var divisor: Quantity? { get { json[quantity: "divisor"] } set { json[quantity: "divisor"] = newValue } }
    }

    public struct ResourceHealth: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var resourceID: String { get { json[string: "resourceID"] } set { json[string: "resourceID"] = newValue } }
        @_alwaysEmitIntoClient public var health: String { get { json[string: "health"] } set { json[string: "health"] = newValue } }
        /// A human-readable explanation.
        @_alwaysEmitIntoClient public var message: String? { get { json[stringOrNil: "message"] } set { json[stringOrNil: "message"] = newValue } }
    }

    public struct ResourceQuota: JSONView, BuiltInKind {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        public static var groupVersionKind: GroupVersionKind { GroupVersionKind("v1", "ResourceQuota") }
        /// The desired state.
        @_alwaysEmitIntoClient public var spec: CoreV1.ResourceQuotaSpec { get { json[view: "spec"] } set { json[view: "spec"] = newValue } }
        /// The observed state.
        @_alwaysEmitIntoClient public var status: CoreV1.ResourceQuotaStatus { get { json[view: "status"] } set { json[view: "status"] = newValue } }
    }

    public struct ResourceQuotaSpec: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var hard: ResourceAmounts { get { json[amounts: "hard"] } set { json[amounts: "hard"] = newValue } }
        @_alwaysEmitIntoClient public var scopes: [String] { get { json[strings: "scopes"] } set { json[strings: "scopes"] = newValue } }
        @_alwaysEmitIntoClient public var scopeSelector: CoreV1.ScopeSelector? { get { json[viewOrNil: "scopeSelector"] } set { json[viewOrNil: "scopeSelector"] = newValue } }
    }

    public struct ResourceQuotaStatus: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var hard: ResourceAmounts { get { json[amounts: "hard"] } set { json[amounts: "hard"] = newValue } }
        @_alwaysEmitIntoClient public var used: ResourceAmounts { get { json[amounts: "used"] } set { json[amounts: "used"] = newValue } }
    }

    public struct ResourceRequirements: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The most that may be used.
        @_alwaysEmitIntoClient public var limits: ResourceAmounts { get { json[amounts: "limits"] } set { json[amounts: "limits"] = newValue } }
        /// The amount that is reserved. In a pod it defaults to the limit.
        @_alwaysEmitIntoClient public var requests: ResourceAmounts { get { json[amounts: "requests"] } set { json[amounts: "requests"] = newValue } }
        /// Entries of the pod's resourceClaims to use.
        @_alwaysEmitIntoClient public var claims: [CoreV1.ResourceClaim] { get { json[views: "claims"] } set { json[views: "claims"] = newValue } }
    }

    public struct ResourceStatus: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The name.
        @_alwaysEmitIntoClient public var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
        @_alwaysEmitIntoClient public var resources: [CoreV1.ResourceHealth] { get { json[views: "resources"] } set { json[views: "resources"] = newValue } }
    }

    public struct SELinuxOptions: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var user: String { get { json[string: "user"] } set { json[string: "user"] = newValue } }
        @_alwaysEmitIntoClient public var role: String { get { json[string: "role"] } set { json[string: "role"] = newValue } }
        @_alwaysEmitIntoClient public var type: String { get { json[string: "type"] } set { json[string: "type"] = newValue } }
        @_alwaysEmitIntoClient public var level: String { get { json[string: "level"] } set { json[string: "level"] = newValue } }
    }

    public struct ScaleIOPersistentVolumeSource: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var gateway: String { get { json[string: "gateway"] } set { json[string: "gateway"] = newValue } }
        @_alwaysEmitIntoClient public var system: String { get { json[string: "system"] } set { json[string: "system"] = newValue } }
        /// The Secret with the credentials.
        @_alwaysEmitIntoClient public var secretRef: CoreV1.SecretReference? { get { json[viewOrNil: "secretRef"] } set { json[viewOrNil: "secretRef"] = newValue } }
        @_alwaysEmitIntoClient public var sslEnabled: Bool { get { json[bool: "sslEnabled"] } set { json[bool: "sslEnabled"] = newValue } }
        @_alwaysEmitIntoClient public var protectionDomain: String { get { json[string: "protectionDomain"] } set { json[string: "protectionDomain"] = newValue } }
        @_alwaysEmitIntoClient public var storagePool: String { get { json[string: "storagePool"] } set { json[string: "storagePool"] = newValue } }
        @_alwaysEmitIntoClient public var storageMode: String { get { json[string: "storageMode"] } set { json[string: "storageMode"] = newValue } }
        @_alwaysEmitIntoClient public var volumeName: String { get { json[string: "volumeName"] } set { json[string: "volumeName"] = newValue } }
        /// The file system type, such as ext4.
        @_alwaysEmitIntoClient public var fsType: String { get { json[string: "fsType"] } set { json[string: "fsType"] = newValue } }
        /// Mounts the volume read-only.
        @_alwaysEmitIntoClient public var readOnly: Bool { get { json[bool: "readOnly"] } set { json[bool: "readOnly"] = newValue } }
    }

    public struct ScaleIOVolumeSource: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var gateway: String { get { json[string: "gateway"] } set { json[string: "gateway"] = newValue } }
        @_alwaysEmitIntoClient public var system: String { get { json[string: "system"] } set { json[string: "system"] = newValue } }
        /// The Secret with the credentials.
        @_alwaysEmitIntoClient public var secretRef: CoreV1.LocalObjectReference? { get { json[viewOrNil: "secretRef"] } set { json[viewOrNil: "secretRef"] = newValue } }
        @_alwaysEmitIntoClient public var sslEnabled: Bool { get { json[bool: "sslEnabled"] } set { json[bool: "sslEnabled"] = newValue } }
        @_alwaysEmitIntoClient public var protectionDomain: String { get { json[string: "protectionDomain"] } set { json[string: "protectionDomain"] = newValue } }
        @_alwaysEmitIntoClient public var storagePool: String { get { json[string: "storagePool"] } set { json[string: "storagePool"] = newValue } }
        @_alwaysEmitIntoClient public var storageMode: String { get { json[string: "storageMode"] } set { json[string: "storageMode"] = newValue } }
        @_alwaysEmitIntoClient public var volumeName: String { get { json[string: "volumeName"] } set { json[string: "volumeName"] = newValue } }
        /// The file system type, such as ext4.
        @_alwaysEmitIntoClient public var fsType: String { get { json[string: "fsType"] } set { json[string: "fsType"] = newValue } }
        /// Mounts the volume read-only.
        @_alwaysEmitIntoClient public var readOnly: Bool { get { json[bool: "readOnly"] } set { json[bool: "readOnly"] = newValue } }
    }

    public struct ScopeSelector: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var matchExpressions: [CoreV1.ScopedResourceSelectorRequirement] { get { json[views: "matchExpressions"] } set { json[views: "matchExpressions"] = newValue } }
    }

    public struct ScopedResourceSelectorRequirement: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var scopeName: String { get { json[string: "scopeName"] } set { json[string: "scopeName"] = newValue } }
        @_alwaysEmitIntoClient public var `operator`: String { get { json[string: "operator"] } set { json[string: "operator"] = newValue } }
        @_alwaysEmitIntoClient public var values: [String] { get { json[strings: "values"] } set { json[strings: "values"] = newValue } }
    }

    public struct SeccompProfile: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// RuntimeDefault, Localhost or Unconfined.
        @_alwaysEmitIntoClient public var type: String { get { json[string: "type"] } set { json[string: "type"] = newValue } }
        /// The profile on the node, for type Localhost.
        @_alwaysEmitIntoClient public var localhostProfile: String? { get { json[stringOrNil: "localhostProfile"] } set { json[stringOrNil: "localhostProfile"] = newValue } }
    }

    public struct Secret: JSONView, BuiltInKind {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        public static var groupVersionKind: GroupVersionKind { GroupVersionKind("v1", "Secret") }
        /// If true, the data cannot be changed, only deleted.
        @_alwaysEmitIntoClient public var immutable: Bool? { get { json[boolOrNil: "immutable"] } set { json[boolOrNil: "immutable"] = newValue } }
        /// Base64-encoded values by key.
        @_alwaysEmitIntoClient @_disfavoredOverload public var data: StringMap { get { json[view: "data"] } set { json[view: "data"] = newValue } }
        /// Plain values that are merged into data. Never returned.
        @_alwaysEmitIntoClient public var stringData: StringMap { get { json[view: "stringData"] } set { json[view: "stringData"] = newValue } }
        /// Determines the required keys. Default Opaque.
        @_alwaysEmitIntoClient public var type: String { get { json[string: "type"] } set { json[string: "type"] = newValue } }
    }

    public struct SecretEnvSource: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The name.
        @_alwaysEmitIntoClient public var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
        /// Whether the referenced object or key may be missing.
        @_alwaysEmitIntoClient public var optional: Bool? { get { json[boolOrNil: "optional"] } set { json[boolOrNil: "optional"] = newValue } }
    }

    public struct SecretKeySelector: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The name.
        @_alwaysEmitIntoClient public var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
        /// The key.
        @_alwaysEmitIntoClient public var key: String { get { json[string: "key"] } set { json[string: "key"] = newValue } }
        /// Whether the referenced object or key may be missing.
        @_alwaysEmitIntoClient public var optional: Bool? { get { json[boolOrNil: "optional"] } set { json[boolOrNil: "optional"] = newValue } }
    }

    public struct SecretProjection: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The name.
        @_alwaysEmitIntoClient public var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
        /// Only these keys, at these paths.
        @_alwaysEmitIntoClient public var items: [CoreV1.KeyToPath] { get { json[views: "items"] } set { json[views: "items"] = newValue } }
        /// Whether the referenced object or key may be missing.
        @_alwaysEmitIntoClient public var optional: Bool? { get { json[boolOrNil: "optional"] } set { json[boolOrNil: "optional"] = newValue } }
    }

    public struct SecretReference: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The name.
        @_alwaysEmitIntoClient public var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
        /// The namespace.
        @_alwaysEmitIntoClient public var namespace: String { get { json[string: "namespace"] } set { json[string: "namespace"] = newValue } }
    }

    public struct SecretVolumeSource: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The name of the Secret.
        @_alwaysEmitIntoClient public var secretName: String { get { json[string: "secretName"] } set { json[string: "secretName"] = newValue } }
        /// Only these keys, at these paths.
        @_alwaysEmitIntoClient public var items: [CoreV1.KeyToPath] { get { json[views: "items"] } set { json[views: "items"] = newValue } }
        /// Permission bits of the files, 0 to 0777. Default 0644.
        @_alwaysEmitIntoClient public var defaultMode: Int? { get { json[intOrNil: "defaultMode"] } set { json[intOrNil: "defaultMode"] = newValue } }
        /// Whether the referenced object or key may be missing.
        @_alwaysEmitIntoClient public var optional: Bool? { get { json[boolOrNil: "optional"] } set { json[boolOrNil: "optional"] = newValue } }
        @_alwaysEmitIntoClient public var defaultUser: Int? { get { json[intOrNil: "defaultUser"] } set { json[intOrNil: "defaultUser"] = newValue } }
    }

    public struct SecurityContext: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// Linux capabilities to add to or drop from the runtime's default set.
        @_alwaysEmitIntoClient public var capabilities: CoreV1.Capabilities? { get { json[viewOrNil: "capabilities"] } set { json[viewOrNil: "capabilities"] = newValue } }
        /// Runs with all of the host's capabilities and devices.
        @_alwaysEmitIntoClient public var privileged: Bool? { get { json[boolOrNil: "privileged"] } set { json[boolOrNil: "privileged"] = newValue } }
        /// The SELinux context.
        @_alwaysEmitIntoClient public var seLinuxOptions: CoreV1.SELinuxOptions? { get { json[viewOrNil: "seLinuxOptions"] } set { json[viewOrNil: "seLinuxOptions"] = newValue } }
        /// Settings for Windows nodes.
        @_alwaysEmitIntoClient public var windowsOptions: CoreV1.WindowsSecurityContextOptions? { get { json[viewOrNil: "windowsOptions"] } set { json[viewOrNil: "windowsOptions"] = newValue } }
        /// The UID of the process.
        @_alwaysEmitIntoClient public var runAsUser: Int? { get { json[intOrNil: "runAsUser"] } set { json[intOrNil: "runAsUser"] = newValue } }
        /// The primary GID of the process.
        @_alwaysEmitIntoClient public var runAsGroup: Int? { get { json[intOrNil: "runAsGroup"] } set { json[intOrNil: "runAsGroup"] = newValue } }
        /// Refuses to start the container as UID 0.
        @_alwaysEmitIntoClient public var runAsNonRoot: Bool? { get { json[boolOrNil: "runAsNonRoot"] } set { json[boolOrNil: "runAsNonRoot"] = newValue } }
        /// Mounts the root file system read-only.
        @_alwaysEmitIntoClient public var readOnlyRootFilesystem: Bool? { get { json[boolOrNil: "readOnlyRootFilesystem"] } set { json[boolOrNil: "readOnlyRootFilesystem"] = newValue } }
        /// If false, sets no_new_privs.
        @_alwaysEmitIntoClient public var allowPrivilegeEscalation: Bool? { get { json[boolOrNil: "allowPrivilegeEscalation"] } set { json[boolOrNil: "allowPrivilegeEscalation"] = newValue } }
        /// Default, or Unmasked to expose all of /proc.
        @_alwaysEmitIntoClient public var procMount: String? { get { json[stringOrNil: "procMount"] } set { json[stringOrNil: "procMount"] = newValue } }
        /// A security profile.
        @_alwaysEmitIntoClient public var seccompProfile: CoreV1.SeccompProfile? { get { json[viewOrNil: "seccompProfile"] } set { json[viewOrNil: "seccompProfile"] = newValue } }
        /// A security profile.
        @_alwaysEmitIntoClient public var appArmorProfile: CoreV1.AppArmorProfile? { get { json[viewOrNil: "appArmorProfile"] } set { json[viewOrNil: "appArmorProfile"] = newValue } }
    }

    public struct Service: JSONView, BuiltInKind {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        public static var groupVersionKind: GroupVersionKind { GroupVersionKind("v1", "Service") }
        /// The desired state.
        @_alwaysEmitIntoClient public var spec: CoreV1.ServiceSpec { get { json[view: "spec"] } set { json[view: "spec"] = newValue } }
        /// The observed state.
        @_alwaysEmitIntoClient @_disfavoredOverload public var status: CoreV1.ServiceStatus { get { json[view: "status"] } set { json[view: "status"] = newValue } }
    }

    public struct ServiceAccount: JSONView, BuiltInKind {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        public static var groupVersionKind: GroupVersionKind { GroupVersionKind("v1", "ServiceAccount") }
        /// A reference to an object.
        @_alwaysEmitIntoClient public var secrets: [CoreV1.ObjectReference] { get { json[views: "secrets"] } set { json[views: "secrets"] = newValue } }
        /// A reference to an object in the same namespace.
        @_alwaysEmitIntoClient @_disfavoredOverload public var imagePullSecrets: [CoreV1.LocalObjectReference] { get { json[views: "imagePullSecrets"] } set { json[views: "imagePullSecrets"] = newValue } }
        @_alwaysEmitIntoClient public var automountServiceAccountToken: Bool? { get { json[boolOrNil: "automountServiceAccountToken"] } set { json[boolOrNil: "automountServiceAccountToken"] = newValue } }
    }

    public struct ServiceAccountTokenProjection: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The token's audience.
        @_alwaysEmitIntoClient public var audience: String { get { json[string: "audience"] } set { json[string: "audience"] = newValue } }
        /// The token's lifetime. Default 3600, at least 600.
        @_alwaysEmitIntoClient public var expirationSeconds: Seconds? { get { json[secondsOrNil: "expirationSeconds"] } set { json[secondsOrNil: "expirationSeconds"] = newValue } }
        /// The relative path of the file.
        @_alwaysEmitIntoClient public var path: String { get { json[string: "path"] } set { json[string: "path"] = newValue } }
        @_alwaysEmitIntoClient public var user: Int? { get { json[intOrNil: "user"] } set { json[intOrNil: "user"] = newValue } }
    }

    public struct ServicePort: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// A DNS label. Required if there are several ports.
        @_alwaysEmitIntoClient public var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
        /// TCP, UDP or SCTP. Default TCP.
        @_alwaysEmitIntoClient public var `protocol`: String { get { json[string: "protocol"] } set { json[string: "protocol"] = newValue } }
        /// The application protocol, such as http or kubernetes.io/h2c.
        @_alwaysEmitIntoClient public var appProtocol: String? { get { json[stringOrNil: "appProtocol"] } set { json[stringOrNil: "appProtocol"] = newValue } }
        /// The port on the Service's address.
        @_alwaysEmitIntoClient public var port: Int { get { json[int: "port"] } set { json[int: "port"] = newValue } }
        /// The number or name of the port on the pods. Defaults to port.
        @_alwaysEmitIntoClient public var targetPort: JSON? { get { json["targetPort"] } set { json["targetPort"] = newValue } }
        /// The port on every node, for NodePort and LoadBalancer Services. Allocated if unset.
        @_alwaysEmitIntoClient public var nodePort: Int { get { json[int: "nodePort"] } set { json[int: "nodePort"] = newValue } }
    }

    public struct ServiceSpec: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The ports that it exposes.
        @_alwaysEmitIntoClient public var ports: [CoreV1.ServicePort] { get { json[views: "ports"] } set { json[views: "ports"] = newValue } }
        /// Labels of the pods that receive its traffic.
        @_alwaysEmitIntoClient @_disfavoredOverload public var selector: StringMap { get { json[view: "selector"] } set { json[view: "selector"] = newValue } }
        /// The virtual address, allocated if unset. None makes the Service headless.
        @_alwaysEmitIntoClient public var clusterIP: String { get { json[string: "clusterIP"] } set { json[string: "clusterIP"] = newValue } }
        /// The virtual address, allocated if unset. None makes the Service headless.
        @_alwaysEmitIntoClient public var clusterIPs: [String] { get { json[strings: "clusterIPs"] } set { json[strings: "clusterIPs"] = newValue } }
        /// ClusterIP (default), NodePort, LoadBalancer or ExternalName.
        @_alwaysEmitIntoClient public var type: String { get { json[string: "type"] } set { json[string: "type"] = newValue } }
        /// Further addresses at which nodes accept its traffic.
        @_alwaysEmitIntoClient public var externalIPs: [String] { get { json[strings: "externalIPs"] } set { json[strings: "externalIPs"] = newValue } }
        /// ClientIP sends each client to one pod. Default None.
        @_alwaysEmitIntoClient public var sessionAffinity: String { get { json[string: "sessionAffinity"] } set { json[string: "sessionAffinity"] = newValue } }
        @_alwaysEmitIntoClient public var loadBalancerIP: String { get { json[string: "loadBalancerIP"] } set { json[string: "loadBalancerIP"] = newValue } }
        @_alwaysEmitIntoClient public var loadBalancerSourceRanges: [String] { get { json[strings: "loadBalancerSourceRanges"] } set { json[strings: "loadBalancerSourceRanges"] = newValue } }
        /// The CNAME target of an ExternalName Service.
        @_alwaysEmitIntoClient public var externalName: String { get { json[string: "externalName"] } set { json[string: "externalName"] = newValue } }
        /// Cluster (default), or Local to use only pods on the receiving node.
        @_alwaysEmitIntoClient public var externalTrafficPolicy: String { get { json[string: "externalTrafficPolicy"] } set { json[string: "externalTrafficPolicy"] = newValue } }
        @_alwaysEmitIntoClient public var healthCheckNodePort: Int { get { json[int: "healthCheckNodePort"] } set { json[int: "healthCheckNodePort"] = newValue } }
        /// Treats unready pods as ready endpoints.
        @_alwaysEmitIntoClient public var publishNotReadyAddresses: Bool { get { json[bool: "publishNotReadyAddresses"] } set { json[bool: "publishNotReadyAddresses"] = newValue } }
        @_alwaysEmitIntoClient public var sessionAffinityConfig: CoreV1.SessionAffinityConfig? { get { json[viewOrNil: "sessionAffinityConfig"] } set { json[viewOrNil: "sessionAffinityConfig"] = newValue } }
        /// The IP families of its addresses. Keelson allocates IPv4.
        @_alwaysEmitIntoClient public var ipFamilies: [String] { get { json[strings: "ipFamilies"] } set { json[strings: "ipFamilies"] = newValue } }
        /// The IP families of its addresses. Keelson allocates IPv4.
        @_alwaysEmitIntoClient public var ipFamilyPolicy: String? { get { json[stringOrNil: "ipFamilyPolicy"] } set { json[stringOrNil: "ipFamilyPolicy"] = newValue } }
        @_alwaysEmitIntoClient public var allocateLoadBalancerNodePorts: Bool? { get { json[boolOrNil: "allocateLoadBalancerNodePorts"] } set { json[boolOrNil: "allocateLoadBalancerNodePorts"] = newValue } }
        @_alwaysEmitIntoClient public var loadBalancerClass: String? { get { json[stringOrNil: "loadBalancerClass"] } set { json[stringOrNil: "loadBalancerClass"] = newValue } }
        /// Cluster (default), or Local to use only pods on the receiving node.
        @_alwaysEmitIntoClient public var internalTrafficPolicy: String? { get { json[stringOrNil: "internalTrafficPolicy"] } set { json[stringOrNil: "internalTrafficPolicy"] = newValue } }
        @_alwaysEmitIntoClient public var trafficDistribution: String? { get { json[stringOrNil: "trafficDistribution"] } set { json[stringOrNil: "trafficDistribution"] = newValue } }
    }

    public struct ServiceStatus: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var loadBalancer: CoreV1.LoadBalancerStatus { get { json[view: "loadBalancer"] } set { json[view: "loadBalancer"] = newValue } }
        /// The latest observations of its state, by type.
        @_alwaysEmitIntoClient public var conditions: [MetaV1.Condition] { get { json[views: "conditions"] } set { json[views: "conditions"] = newValue } }
    }

    public struct SessionAffinityConfig: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var clientIP: CoreV1.ClientIPConfig? { get { json[viewOrNil: "clientIP"] } set { json[viewOrNil: "clientIP"] = newValue } }
    }

    public struct SleepAction: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// How long.
        @_alwaysEmitIntoClient public var seconds: Int { get { json[int: "seconds"] } set { json[int: "seconds"] = newValue } }
    }

    public struct StorageOSPersistentVolumeSource: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var volumeName: String { get { json[string: "volumeName"] } set { json[string: "volumeName"] = newValue } }
        @_alwaysEmitIntoClient public var volumeNamespace: String { get { json[string: "volumeNamespace"] } set { json[string: "volumeNamespace"] = newValue } }
        /// The file system type, such as ext4.
        @_alwaysEmitIntoClient public var fsType: String { get { json[string: "fsType"] } set { json[string: "fsType"] = newValue } }
        /// Mounts the volume read-only.
        @_alwaysEmitIntoClient public var readOnly: Bool { get { json[bool: "readOnly"] } set { json[bool: "readOnly"] = newValue } }
        /// The Secret with the credentials.
        @_alwaysEmitIntoClient public var secretRef: CoreV1.ObjectReference? { get { json[viewOrNil: "secretRef"] } set { json[viewOrNil: "secretRef"] = newValue } }
    }

    public struct StorageOSVolumeSource: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var volumeName: String { get { json[string: "volumeName"] } set { json[string: "volumeName"] = newValue } }
        @_alwaysEmitIntoClient public var volumeNamespace: String { get { json[string: "volumeNamespace"] } set { json[string: "volumeNamespace"] = newValue } }
        /// The file system type, such as ext4.
        @_alwaysEmitIntoClient public var fsType: String { get { json[string: "fsType"] } set { json[string: "fsType"] = newValue } }
        /// Mounts the volume read-only.
        @_alwaysEmitIntoClient public var readOnly: Bool { get { json[bool: "readOnly"] } set { json[bool: "readOnly"] = newValue } }
        /// The Secret with the credentials.
        @_alwaysEmitIntoClient public var secretRef: CoreV1.LocalObjectReference? { get { json[viewOrNil: "secretRef"] } set { json[viewOrNil: "secretRef"] = newValue } }
    }

    public struct Sysctl: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The name.
        @_alwaysEmitIntoClient public var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
        @_alwaysEmitIntoClient public var value: String { get { json[string: "value"] } set { json[string: "value"] = newValue } }
    }

    public struct TCPSocketAction: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// A port number or name.
        @_alwaysEmitIntoClient public var port: JSON? { get { json["port"] } set { json["port"] = newValue } }
        /// Defaults to the pod's address.
        @_alwaysEmitIntoClient public var host: String { get { json[string: "host"] } set { json[string: "host"] = newValue } }
    }

    public struct Taint: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The taint's key. In a toleration, empty matches all.
        @_alwaysEmitIntoClient public var key: String { get { json[string: "key"] } set { json[string: "key"] = newValue } }
        /// The taint's value.
        @_alwaysEmitIntoClient public var value: String { get { json[string: "value"] } set { json[string: "value"] = newValue } }
        /// NoSchedule, PreferNoSchedule or NoExecute. In a toleration, empty matches all.
        @_alwaysEmitIntoClient public var effect: TaintEffect? { get { json[enumeration: "effect"] } set { json[enumeration: "effect"] = newValue } }
        @_alwaysEmitIntoClient public var timeAdded: WallTime? { get { json[time: "timeAdded"] } set { json[time: "timeAdded"] = newValue } }
    }

    public struct Toleration: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The taint's key. In a toleration, empty matches all.
        @_alwaysEmitIntoClient public var key: String { get { json[string: "key"] } set { json[string: "key"] = newValue } }
        /// Equal (default) or Exists.
        @_alwaysEmitIntoClient public var `operator`: String { get { json[string: "operator"] } set { json[string: "operator"] = newValue } }
        /// The taint's value.
        @_alwaysEmitIntoClient public var value: String { get { json[string: "value"] } set { json[string: "value"] = newValue } }
        /// NoSchedule, PreferNoSchedule or NoExecute. In a toleration, empty matches all.
        @_alwaysEmitIntoClient public var effect: TaintEffect? { get { json[enumeration: "effect"] } set { json[enumeration: "effect"] = newValue } }
        /// How long the pod stays on a node with a NoExecute taint.
        @_alwaysEmitIntoClient public var tolerationSeconds: Seconds? { get { json[secondsOrNil: "tolerationSeconds"] } set { json[secondsOrNil: "tolerationSeconds"] = newValue } }
    }

    public struct TopologySelectorLabelRequirement: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var key: String { get { json[string: "key"] } set { json[string: "key"] = newValue } }
        @_alwaysEmitIntoClient public var values: [String] { get { json[strings: "values"] } set { json[strings: "values"] = newValue } }
    }

    public struct TopologySelectorTerm: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var matchLabelExpressions: [CoreV1.TopologySelectorLabelRequirement] { get { json[views: "matchLabelExpressions"] } set { json[views: "matchLabelExpressions"] = newValue } }
    }

    public struct TopologySpreadConstraint: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The largest allowed difference in the number of pods between domains.
        @_alwaysEmitIntoClient public var maxSkew: Int { get { json[int: "maxSkew"] } set { json[int: "maxSkew"] = newValue } }
        /// Nodes with the same value of this label form one domain.
        @_alwaysEmitIntoClient public var topologyKey: String { get { json[string: "topologyKey"] } set { json[string: "topologyKey"] = newValue } }
        /// DoNotSchedule or ScheduleAnyway.
        @_alwaysEmitIntoClient public var whenUnsatisfiable: String { get { json[string: "whenUnsatisfiable"] } set { json[string: "whenUnsatisfiable"] = newValue } }
        /// Selects objects by label. All requirements must hold; an empty selector matches everything.
        @_alwaysEmitIntoClient public var labelSelector: MetaV1.LabelSelector? { get { json[viewOrNil: "labelSelector"] } set { json[viewOrNil: "labelSelector"] = newValue } }
        /// With fewer domains than this, the smallest count is taken as 0.
        @_alwaysEmitIntoClient public var minDomains: Int? { get { json[intOrNil: "minDomains"] } set { json[intOrNil: "minDomains"] = newValue } }
        @_alwaysEmitIntoClient public var nodeAffinityPolicy: String? { get { json[stringOrNil: "nodeAffinityPolicy"] } set { json[stringOrNil: "nodeAffinityPolicy"] = newValue } }
        @_alwaysEmitIntoClient public var nodeTaintsPolicy: String? { get { json[stringOrNil: "nodeTaintsPolicy"] } set { json[stringOrNil: "nodeTaintsPolicy"] = newValue } }
        @_alwaysEmitIntoClient public var matchLabelKeys: [String] { get { json[strings: "matchLabelKeys"] } set { json[strings: "matchLabelKeys"] = newValue } }
    }

    public struct TypedLocalObjectReference: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The API group of the referenced object. Empty for the core group.
        @_alwaysEmitIntoClient public var apiGroup: String? { get { json[stringOrNil: "apiGroup"] } set { json[stringOrNil: "apiGroup"] = newValue } }
        /// The kind of the object.
        @_alwaysEmitIntoClient public var kind: String { get { json[string: "kind"] } set { json[string: "kind"] = newValue } }
        /// The name.
        @_alwaysEmitIntoClient public var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
    }

    public struct TypedObjectReference: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The API group of the referenced object. Empty for the core group.
        @_alwaysEmitIntoClient public var apiGroup: String? { get { json[stringOrNil: "apiGroup"] } set { json[stringOrNil: "apiGroup"] = newValue } }
        /// The kind of the object.
        @_alwaysEmitIntoClient public var kind: String { get { json[string: "kind"] } set { json[string: "kind"] = newValue } }
        /// The name.
        @_alwaysEmitIntoClient public var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
        /// The namespace.
        @_alwaysEmitIntoClient public var namespace: String? { get { json[stringOrNil: "namespace"] } set { json[stringOrNil: "namespace"] = newValue } }
    }

    public struct Volume: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The name.
        @_alwaysEmitIntoClient public var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
        /// A file or directory on the node.
        @_alwaysEmitIntoClient public var hostPath: CoreV1.HostPathVolumeSource? { get { json[viewOrNil: "hostPath"] } set { json[viewOrNil: "hostPath"] = newValue } }
        /// A directory that starts empty and is deleted with the pod.
        @_alwaysEmitIntoClient public var emptyDir: CoreV1.EmptyDirVolumeSource? { get { json[viewOrNil: "emptyDir"] } set { json[viewOrNil: "emptyDir"] = newValue } }
        @_alwaysEmitIntoClient public var gcePersistentDisk: CoreV1.GCEPersistentDiskVolumeSource? { get { json[viewOrNil: "gcePersistentDisk"] } set { json[viewOrNil: "gcePersistentDisk"] = newValue } }
        @_alwaysEmitIntoClient public var awsElasticBlockStore: CoreV1.AWSElasticBlockStoreVolumeSource? { get { json[viewOrNil: "awsElasticBlockStore"] } set { json[viewOrNil: "awsElasticBlockStore"] = newValue } }
        @_alwaysEmitIntoClient public var gitRepo: CoreV1.GitRepoVolumeSource? { get { json[viewOrNil: "gitRepo"] } set { json[viewOrNil: "gitRepo"] = newValue } }
        /// The keys of a ConfigMap or Secret as files.
        @_alwaysEmitIntoClient public var secret: CoreV1.SecretVolumeSource? { get { json[viewOrNil: "secret"] } set { json[viewOrNil: "secret"] = newValue } }
        @_alwaysEmitIntoClient public var nfs: CoreV1.NFSVolumeSource? { get { json[viewOrNil: "nfs"] } set { json[viewOrNil: "nfs"] = newValue } }
        @_alwaysEmitIntoClient public var iscsi: CoreV1.ISCSIVolumeSource? { get { json[viewOrNil: "iscsi"] } set { json[viewOrNil: "iscsi"] = newValue } }
        @_alwaysEmitIntoClient public var glusterfs: CoreV1.GlusterfsVolumeSource? { get { json[viewOrNil: "glusterfs"] } set { json[viewOrNil: "glusterfs"] = newValue } }
        /// The volume of a PersistentVolumeClaim.
        @_alwaysEmitIntoClient public var persistentVolumeClaim: CoreV1.PersistentVolumeClaimVolumeSource? { get { json[viewOrNil: "persistentVolumeClaim"] } set { json[viewOrNil: "persistentVolumeClaim"] = newValue } }
        @_alwaysEmitIntoClient public var rbd: CoreV1.RBDVolumeSource? { get { json[viewOrNil: "rbd"] } set { json[viewOrNil: "rbd"] = newValue } }
        @_alwaysEmitIntoClient public var flexVolume: CoreV1.FlexVolumeSource? { get { json[viewOrNil: "flexVolume"] } set { json[viewOrNil: "flexVolume"] = newValue } }
        @_alwaysEmitIntoClient public var cinder: CoreV1.CinderVolumeSource? { get { json[viewOrNil: "cinder"] } set { json[viewOrNil: "cinder"] = newValue } }
        @_alwaysEmitIntoClient public var cephfs: CoreV1.CephFSVolumeSource? { get { json[viewOrNil: "cephfs"] } set { json[viewOrNil: "cephfs"] = newValue } }
        @_alwaysEmitIntoClient public var flocker: CoreV1.FlockerVolumeSource? { get { json[viewOrNil: "flocker"] } set { json[viewOrNil: "flocker"] = newValue } }
        /// Fields of the pod as files.
        @_alwaysEmitIntoClient public var downwardAPI: CoreV1.DownwardAPIVolumeSource? { get { json[viewOrNil: "downwardAPI"] } set { json[viewOrNil: "downwardAPI"] = newValue } }
        @_alwaysEmitIntoClient public var fc: CoreV1.FCVolumeSource? { get { json[viewOrNil: "fc"] } set { json[viewOrNil: "fc"] = newValue } }
        @_alwaysEmitIntoClient public var azureFile: CoreV1.AzureFileVolumeSource? { get { json[viewOrNil: "azureFile"] } set { json[viewOrNil: "azureFile"] = newValue } }
        /// The keys of a ConfigMap or Secret as files.
        @_alwaysEmitIntoClient public var configMap: CoreV1.ConfigMapVolumeSource? { get { json[viewOrNil: "configMap"] } set { json[viewOrNil: "configMap"] = newValue } }
        @_alwaysEmitIntoClient public var vsphereVolume: CoreV1.VsphereVirtualDiskVolumeSource? { get { json[viewOrNil: "vsphereVolume"] } set { json[viewOrNil: "vsphereVolume"] = newValue } }
        @_alwaysEmitIntoClient public var quobyte: CoreV1.QuobyteVolumeSource? { get { json[viewOrNil: "quobyte"] } set { json[viewOrNil: "quobyte"] = newValue } }
        @_alwaysEmitIntoClient public var azureDisk: CoreV1.AzureDiskVolumeSource? { get { json[viewOrNil: "azureDisk"] } set { json[viewOrNil: "azureDisk"] = newValue } }
        @_alwaysEmitIntoClient public var photonPersistentDisk: CoreV1.PhotonPersistentDiskVolumeSource? { get { json[viewOrNil: "photonPersistentDisk"] } set { json[viewOrNil: "photonPersistentDisk"] = newValue } }
        /// Several sources of files in one directory.
        @_alwaysEmitIntoClient public var projected: CoreV1.ProjectedVolumeSource? { get { json[viewOrNil: "projected"] } set { json[viewOrNil: "projected"] = newValue } }
        @_alwaysEmitIntoClient public var portworxVolume: CoreV1.PortworxVolumeSource? { get { json[viewOrNil: "portworxVolume"] } set { json[viewOrNil: "portworxVolume"] = newValue } }
        @_alwaysEmitIntoClient public var scaleIO: CoreV1.ScaleIOVolumeSource? { get { json[viewOrNil: "scaleIO"] } set { json[viewOrNil: "scaleIO"] = newValue } }
        @_alwaysEmitIntoClient public var storageos: CoreV1.StorageOSVolumeSource? { get { json[viewOrNil: "storageos"] } set { json[viewOrNil: "storageos"] = newValue } }
        @_alwaysEmitIntoClient public var csi: CoreV1.CSIVolumeSource? { get { json[viewOrNil: "csi"] } set { json[viewOrNil: "csi"] = newValue } }
        @_alwaysEmitIntoClient public var ephemeral: CoreV1.EphemeralVolumeSource? { get { json[viewOrNil: "ephemeral"] } set { json[viewOrNil: "ephemeral"] = newValue } }
        @_alwaysEmitIntoClient public var image: CoreV1.ImageVolumeSource? { get { json[viewOrNil: "image"] } set { json[viewOrNil: "image"] = newValue } }
    }

    public struct VolumeDevice: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The name.
        @_alwaysEmitIntoClient public var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
        @_alwaysEmitIntoClient public var devicePath: String { get { json[string: "devicePath"] } set { json[string: "devicePath"] = newValue } }
    }

    public struct VolumeHealthCondition: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The observed state.
        @_alwaysEmitIntoClient public var status: String { get { json[string: "status"] } set { json[string: "status"] = newValue } }
        /// A short, machine-readable cause in CamelCase.
        @_alwaysEmitIntoClient public var reason: String { get { json[string: "reason"] } set { json[string: "reason"] = newValue } }
        /// A human-readable explanation.
        @_alwaysEmitIntoClient public var message: String { get { json[string: "message"] } set { json[string: "message"] = newValue } }
    }

    public struct VolumeHealthStatus: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var healthConditions: [CoreV1.VolumeHealthCondition] { get { json[views: "healthConditions"] } set { json[views: "healthConditions"] = newValue } }
        /// When the status last changed.
        @_alwaysEmitIntoClient public var lastTransitionTime: WallTime? { get { json[time: "lastTransitionTime"] } set { json[time: "lastTransitionTime"] = newValue } }
    }

    public struct VolumeMount: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The name of one of the pod's volumes.
        @_alwaysEmitIntoClient public var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
        /// Mounts the volume read-only.
        @_alwaysEmitIntoClient public var readOnly: Bool { get { json[bool: "readOnly"] } set { json[bool: "readOnly"] = newValue } }
        @_alwaysEmitIntoClient public var recursiveReadOnly: String? { get { json[stringOrNil: "recursiveReadOnly"] } set { json[stringOrNil: "recursiveReadOnly"] = newValue } }
        /// The path in the container.
        @_alwaysEmitIntoClient public var mountPath: String { get { json[string: "mountPath"] } set { json[string: "mountPath"] = newValue } }
        /// Mounts this path within the volume instead of its root.
        @_alwaysEmitIntoClient public var subPath: String { get { json[string: "subPath"] } set { json[string: "subPath"] = newValue } }
        /// None, HostToContainer or Bidirectional.
        @_alwaysEmitIntoClient public var mountPropagation: String? { get { json[stringOrNil: "mountPropagation"] } set { json[stringOrNil: "mountPropagation"] = newValue } }
        /// Like subPath, with $(VAR) expanded.
        @_alwaysEmitIntoClient public var subPathExpr: String { get { json[string: "subPathExpr"] } set { json[string: "subPathExpr"] = newValue } }
        @_alwaysEmitIntoClient public var bindMountOptions: [String] { get { json[strings: "bindMountOptions"] } set { json[strings: "bindMountOptions"] = newValue } }
    }

    public struct VolumeMountStatus: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The name.
        @_alwaysEmitIntoClient public var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
        @_alwaysEmitIntoClient public var mountPath: String { get { json[string: "mountPath"] } set { json[string: "mountPath"] = newValue } }
        /// Mounts the volume read-only.
        @_alwaysEmitIntoClient public var readOnly: Bool { get { json[bool: "readOnly"] } set { json[bool: "readOnly"] = newValue } }
        @_alwaysEmitIntoClient public var recursiveReadOnly: String? { get { json[stringOrNil: "recursiveReadOnly"] } set { json[stringOrNil: "recursiveReadOnly"] = newValue } }
        @_alwaysEmitIntoClient public var volumeStatus: CoreV1.VolumeStatus? { get { json[viewOrNil: "volumeStatus"] } set { json[viewOrNil: "volumeStatus"] = newValue } }
    }

    public struct VolumeNodeAffinity: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// Selects nodes that match any term.
        @_alwaysEmitIntoClient public var required: CoreV1.NodeSelector? { get { json[viewOrNil: "required"] } set { json[viewOrNil: "required"] = newValue } }
    }

    public struct VolumeProjection: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The keys of a ConfigMap or Secret as files.
        @_alwaysEmitIntoClient public var secret: CoreV1.SecretProjection? { get { json[viewOrNil: "secret"] } set { json[viewOrNil: "secret"] = newValue } }
        /// Fields of the pod as files.
        @_alwaysEmitIntoClient public var downwardAPI: CoreV1.DownwardAPIProjection? { get { json[viewOrNil: "downwardAPI"] } set { json[viewOrNil: "downwardAPI"] = newValue } }
        /// The keys of a ConfigMap or Secret as files.
        @_alwaysEmitIntoClient public var configMap: CoreV1.ConfigMapProjection? { get { json[viewOrNil: "configMap"] } set { json[viewOrNil: "configMap"] = newValue } }
        /// A ServiceAccount token as a file.
        @_alwaysEmitIntoClient public var serviceAccountToken: CoreV1.ServiceAccountTokenProjection? { get { json[viewOrNil: "serviceAccountToken"] } set { json[viewOrNil: "serviceAccountToken"] = newValue } }
        @_alwaysEmitIntoClient public var clusterTrustBundle: CoreV1.ClusterTrustBundleProjection? { get { json[viewOrNil: "clusterTrustBundle"] } set { json[viewOrNil: "clusterTrustBundle"] = newValue } }
        @_alwaysEmitIntoClient public var podCertificate: CoreV1.PodCertificateProjection? { get { json[viewOrNil: "podCertificate"] } set { json[viewOrNil: "podCertificate"] = newValue } }
    }

    public struct VolumeResourceRequirements: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The most that may be used.
        @_alwaysEmitIntoClient public var limits: ResourceAmounts { get { json[amounts: "limits"] } set { json[amounts: "limits"] = newValue } }
        /// The amount that is reserved. In a pod it defaults to the limit.
        @_alwaysEmitIntoClient public var requests: ResourceAmounts { get { json[amounts: "requests"] } set { json[amounts: "requests"] = newValue } }
    }

    public struct VolumeStatus: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var image: CoreV1.ImageVolumeStatus? { get { json[viewOrNil: "image"] } set { json[viewOrNil: "image"] = newValue } }
    }

    public struct VsphereVirtualDiskVolumeSource: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var volumePath: String { get { json[string: "volumePath"] } set { json[string: "volumePath"] = newValue } }
        /// The file system type, such as ext4.
        @_alwaysEmitIntoClient public var fsType: String { get { json[string: "fsType"] } set { json[string: "fsType"] = newValue } }
        @_alwaysEmitIntoClient public var storagePolicyName: String { get { json[string: "storagePolicyName"] } set { json[string: "storagePolicyName"] = newValue } }
        @_alwaysEmitIntoClient public var storagePolicyID: String { get { json[string: "storagePolicyID"] } set { json[string: "storagePolicyID"] = newValue } }
    }

    public struct WeightedPodAffinityTerm: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// 1 to 100.
        @_alwaysEmitIntoClient public var weight: Int { get { json[int: "weight"] } set { json[int: "weight"] = newValue } }
        /// A set of pods to be placed with, or apart from.
        @_alwaysEmitIntoClient public var podAffinityTerm: CoreV1.PodAffinityTerm { get { json[view: "podAffinityTerm"] } set { json[view: "podAffinityTerm"] = newValue } }
    }

    public struct WindowsSecurityContextOptions: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var gmsaCredentialSpecName: String? { get { json[stringOrNil: "gmsaCredentialSpecName"] } set { json[stringOrNil: "gmsaCredentialSpecName"] = newValue } }
        @_alwaysEmitIntoClient public var gmsaCredentialSpec: String? { get { json[stringOrNil: "gmsaCredentialSpec"] } set { json[stringOrNil: "gmsaCredentialSpec"] = newValue } }
        @_alwaysEmitIntoClient public var runAsUserName: String? { get { json[stringOrNil: "runAsUserName"] } set { json[stringOrNil: "runAsUserName"] = newValue } }
        @_alwaysEmitIntoClient public var hostProcess: Bool? { get { json[boolOrNil: "hostProcess"] } set { json[boolOrNil: "hostProcess"] = newValue } }
    }
}
