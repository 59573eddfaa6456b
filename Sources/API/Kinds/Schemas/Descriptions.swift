// swift-format-ignore-file

/// The texts of `kubectl explain`: `TYPES: text`, then indented `FIELDS: text`. A field without a
/// text takes that of its name under `*`, else that of its type.
let typeDescriptions: [String] = [commonDescriptions, podDescriptions, kindDescriptions]

private let commonDescriptions: String = #"""
*: Fields of many types.
 apiVersion: The API group and version.
 kind: The kind of the object.
 metadata: Name, labels and other metadata.
 spec: The desired state.
 status: The observed state.
 name: The name.
 namespace: The namespace.
 uid: The UID of the object.
 conditions: The latest observations of its state, by type.
 reason: A short, machine-readable cause in CamelCase.
 message: A human-readable explanation.
 lastTransitionTime: When the status last changed.
 lastProbeTime,lastUpdateTime,lastHeartbeatTime: When the condition was last checked.
 observedGeneration: The metadata.generation that this status describes.
 collisionCount: Counts hash collisions. Part of the name of the next revision.
 optional: Whether the referenced object or key may be missing.
 readOnly: Mounts the volume read-only.
 fsType: The file system type, such as ext4.
 secretRef: The Secret with the credentials.
 defaultMode: Permission bits of the files, 0 to 0777. Default 0644.
 mode: Permission bits of this file, 0 to 0777.
 protocol: TCP, UDP or SCTP. Default TCP.
 appProtocol: The application protocol, such as http or kubernetes.io/h2c.
 apiGroup: The API group of the referenced object. Empty for the core group.
 nodeName: The name of the node.
 minReadySeconds: Seconds for which a pod must be ready before it counts as available.
 revisionHistoryLimit: Number of old revisions to keep for rollback. Default 10.
 readyReplicas: Number of ready pods.
 availableReplicas: Number of pods that have been ready for minReadySeconds.
 updatedReplicas: Number of pods with the current template.
 terminatingReplicas: Number of terminating pods.
 fullyLabeledReplicas: Number of pods that have all labels of the template.
 replicas: Number of pods.
 template: The template of the pods.
 immutable: If true, the data cannot be changed, only deleted.
 caBundle: PEM-encoded CA certificates that verify the server.
 storageClassName: The name of the StorageClass.
 accessModes: How the volume can be mounted: ReadWriteOnce, ReadOnlyMany, ReadWriteMany or ReadWriteOncePod.
 volumeMode: Filesystem, or Block for a raw device.
 namespaceSelector: Selects namespaces by label. An empty selector matches all.
 ip: An IP address.
ObjectMeta: Metadata that every stored object has.
 name: Unique among objects of the kind in the namespace. Cannot be changed.
 generateName: A prefix from which the server generates the name if none is given.
 namespace: The namespace of the object. Empty for cluster-scoped kinds.
 selfLink: No longer set.
 uid: Set by the server. Distinguishes objects that had the same name.
 resourceVersion: Opaque version for optimistic concurrency and watches.
 generation: Incremented by the server when the desired state changes.
 creationTimestamp: CreationTimestamp is a timestamp that the server sets when it first stores the object.
 deletionTimestamp: Set when deletion is requested. The object stays until its finalizers are removed.
 deletionGracePeriodSeconds: Seconds that the object is given to terminate.
 labels: Key-value pairs that selectors match.
 annotations: Key-value pairs for tools. Selectors do not match them.
 ownerReferences: The owners. The object is garbage-collected when all of them are gone.
 finalizers: Must be empty before the object is removed.
 managedFields: Which field manager owns which fields, for server-side apply.
OwnerReference: An owner in the same namespace, or a cluster-scoped one.
 controller: Whether this owner is the managing controller.
 blockOwnerDeletion: Whether foreground deletion of the owner waits for this object.
ManagedFieldsEntry: The fields that one field manager owns.
 manager: The name of the field manager.
 operation: Apply or Update.
 time: When the manager last changed its fields.
 fieldsType: Always FieldsV1.
 fieldsV1: The set of fields.
 subresource: The subresource that was written.
LabelSelector: Selects objects by label. All requirements must hold; an empty selector matches everything.
 matchLabels: Labels that must have exactly these values.
 matchExpressions: Further requirements on labels.
LabelSelectorRequirement,NodeSelectorRequirement: A requirement on one label.
 key: The label key.
 operator: In, NotIn, Exists or DoesNotExist. For nodes also Gt and Lt.
 values: The values to compare with. Empty for Exists and DoesNotExist.
Condition,PodCondition,NodeCondition,JobCondition,DeploymentCondition,DaemonSetCondition,ReplicaSetCondition,StatefulSetCondition,NamespaceCondition,PersistentVolumeClaimCondition: One aspect of an object's state.
 type: The aspect, in CamelCase.
 status: True, False or Unknown.
ObjectReference: A reference to an object.
 fieldPath: The part of the object that is meant, such as a container.
 resourceVersion: The version of the object that is meant.
LocalObjectReference,TypedLocalObjectReference: A reference to an object in the same namespace.
"""#

private let podDescriptions: String = #"""
Pod: A group of containers that run together on one node and share a network and volumes.
PodTemplate: A stored pod template.
PodTemplateSpec: The metadata and spec of the pods that a controller creates.
PodSpec: The containers, volumes and scheduling constraints of a pod.
 volumes: Volumes that containers can mount.
 initContainers: Run in order, each to completion, before the containers start. One with restartPolicy Always is a sidecar.
 containers: The containers. At least one is required; none can be added or removed later.
 ephemeralContainers: Debugging containers, added through the ephemeralcontainers subresource.
 restartPolicy: When exited containers are restarted: Always (default), OnFailure or Never.
 terminationGracePeriodSeconds: Seconds between SIGTERM and SIGKILL. Default 30.
 activeDeadlineSeconds: Seconds after its start at which the pod is stopped and fails.
 dnsPolicy: How resolv.conf is built. Default ClusterFirst.
 nodeSelector: Labels that the node must have.
 serviceAccountName: The ServiceAccount that the pod runs as.
 serviceAccount: Deprecated alias of serviceAccountName.
 automountServiceAccountToken: Whether an API token is mounted into the containers.
 nodeName: The node that runs the pod. Set by the scheduler; setting it bypasses scheduling.
 hostNetwork: Uses the node's network namespace.
 hostPID: Uses the node's PID namespace.
 hostIPC: Uses the node's IPC namespace.
 hostUsers: If false, the pod gets a user namespace of its own.
 shareProcessNamespace: The containers share one PID namespace.
 imagePullSecrets: Secrets with registry credentials.
 hostname: The pod's hostname. Defaults to its name.
 subdomain: With a headless Service of this name, the pod is HOSTNAME.SUBDOMAIN.NAMESPACE.svc in DNS.
 setHostnameAsFQDN: Uses the fully qualified name as the hostname.
 schedulerName: The scheduler that places the pod. Default default-scheduler.
 tolerations: Node taints that the pod tolerates.
 hostAliases: Extra entries of /etc/hosts.
 priorityClassName: The PriorityClass of the pod.
 priority: The priority, resolved from priorityClassName. Higher is scheduled first.
 preemptionPolicy: Whether the pod may preempt pods of lower priority.
 readinessGates: Extra conditions that must be True before the pod is ready.
 runtimeClassName: The RuntimeClass of the pod.
 enableServiceLinks: Whether Services of the namespace appear as environment variables. Default true.
 overhead: Resources that the sandbox uses in addition to the containers.
 topologySpreadConstraints: How matching pods are spread across topology domains.
 schedulingGates: The pod is not scheduled until this list is empty.
 resourceClaims: ResourceClaims that the containers can use.
Container,EphemeralContainer: A container of a pod.
 name: A DNS label, unique in the pod.
 image: The container image.
 command: Replaces the image's entrypoint. Not run in a shell; $(VAR) is expanded.
 args: Replaces the image's arguments. $(VAR) is expanded.
 workingDir: The working directory.
 ports: Ports that the container listens on.
 envFrom: ConfigMaps and Secrets whose keys become environment variables.
 env: Environment variables. They override envFrom.
 resizePolicy: Whether a change of a resource restarts the container.
 restartPolicy: Always makes an init container a sidecar.
 volumeMounts: Where the pod's volumes are mounted.
 volumeDevices: Block volumes to expose as devices.
 livenessProbe: The container is restarted when this probe fails.
 readinessProbe: The pod leaves Service endpoints while this probe fails.
 startupProbe: The other probes wait until this one succeeds.
 terminationMessagePath: The file whose content becomes the termination message.
 terminationMessagePolicy: File, or FallbackToLogsOnError to use the end of the log.
 imagePullPolicy: Always, IfNotPresent or Never. Default Always for the tag latest, else IfNotPresent.
 stdin: Keeps standard input open.
 stdinOnce: Closes standard input after the first attach.
 tty: Allocates a terminal.
 targetContainerName: The container whose namespaces are joined.
ContainerPort: A network port of a container.
 name: A name that Services and probes can refer to.
 containerPort: The port on the pod's address.
 hostPort: A port on the node that forwards to it.
 hostIP: The node address that hostPort binds to.
EnvVar: An environment variable.
 value: Its value. $(VAR) refers to an earlier variable; $$ is a literal $.
EnvVarSource: The source of a variable's value. Exactly one field is set.
EnvFromSource: A ConfigMap or Secret as a set of variables.
 prefix: Put before each variable's name.
ConfigMapKeySelector,SecretKeySelector: One key of a ConfigMap or Secret in the pod's namespace.
 key: The key.
ConfigMapEnvSource,SecretEnvSource: All keys of a ConfigMap or Secret in the pod's namespace.
ObjectFieldSelector: A field of the pod.
 fieldPath: Such as metadata.name or status.podIP.
ResourceFieldSelector: A request or limit of a container.
 containerName: The container. Required in volumes.
 resource: Such as limits.cpu or requests.memory.
 divisor: The unit of the result. Default 1.
ResourceRequirements,VolumeResourceRequirements: Requested and maximum amounts of resources.
 limits: The most that may be used.
 requests: The amount that is reserved. In a pod it defaults to the limit.
 claims: Entries of the pod's resourceClaims to use.
Probe: A periodic health check. Exactly one action is set.
 initialDelaySeconds: Seconds before the first check.
 timeoutSeconds: Seconds after which a check fails. Default 1.
 periodSeconds: Seconds between checks. Default 10.
 successThreshold: Consecutive successes that end a failure. Default 1.
 failureThreshold: Consecutive failures after which the probe fails. Default 3.
 terminationGracePeriodSeconds: Overrides the pod's grace period when this probe fails.
Lifecycle: Hooks around the container's life.
 postStart: Runs right after the container starts. A failure kills the container.
 preStop: Runs before SIGTERM, within the grace period.
LifecycleHandler: A hook. Exactly one action is set.
ExecAction: Runs a command in the container. Exit status 0 is success.
 command: The program and its arguments. Not run in a shell.
HTTPGetAction,TCPSocketAction: Connects to a port of the container. For HTTP, status 200 to 399 is success.
 path: The URL path.
 port: A port number or name.
 host: Defaults to the pod's address.
 scheme: HTTP (default) or HTTPS.
HTTPHeader: A request header.
 value: Its value.
GRPCAction: Calls the gRPC health service.
 port: The port number.
 service: The service name in the request.
SleepAction: Waits.
 seconds: How long.
SecurityContext,PodSecurityContext: Privileges and access control. A container's settings override the pod's.
 privileged: Runs with all of the host's capabilities and devices.
 runAsUser: The UID of the process.
 runAsGroup: The primary GID of the process.
 runAsNonRoot: Refuses to start the container as UID 0.
 readOnlyRootFilesystem: Mounts the root file system read-only.
 allowPrivilegeEscalation: If false, sets no_new_privs.
 procMount: Default, or Unmasked to expose all of /proc.
 supplementalGroups: Additional GIDs of the process.
 fsGroup: A supplemental GID that owns the pod's volumes.
 fsGroupChangePolicy: When the ownership of volumes is changed.
 sysctls: Namespaced kernel parameters.
Capabilities: Linux capabilities to add to or drop from the runtime's default set.
 add: Capabilities to add.
 drop: Capabilities to drop, or ALL.
SeccompProfile,AppArmorProfile: A security profile.
 type: RuntimeDefault, Localhost or Unconfined.
 localhostProfile: The profile on the node, for type Localhost.
SELinuxOptions: The SELinux context.
WindowsSecurityContextOptions: Settings for Windows nodes.
PodDNSConfig: Additions to resolv.conf.
 nameservers: Addresses of DNS servers, at most 3.
 searches: Search domains.
 options: Resolver options, such as ndots.
PodOS: The operating system that the pod needs.
Affinity: Scheduling constraints.
NodeAffinity,PodAffinity,PodAntiAffinity: Required and preferred rules for the choice of a node.
 requiredDuringSchedulingIgnoredDuringExecution: Must hold for the pod to be scheduled. Running pods are not evicted.
 preferredDuringSchedulingIgnoredDuringExecution: The node with the highest sum of matching weights is preferred.
NodeSelector: Selects nodes that match any term.
NodeSelectorTerm: Requirements that must all hold.
PreferredSchedulingTerm,WeightedPodAffinityTerm: A weighted preference.
 weight: 1 to 100.
PodAffinityTerm: A set of pods to be placed with, or apart from.
 topologyKey: Nodes with the same value of this label form one domain.
 namespaces: Namespaces of those pods. Defaults to the pod's own.
 matchLabelKeys: Labels whose value must equal this pod's.
 mismatchLabelKeys: Labels whose value must differ from this pod's.
TopologySpreadConstraint: Spreads matching pods evenly across domains.
 maxSkew: The largest allowed difference in the number of pods between domains.
 topologyKey: Nodes with the same value of this label form one domain.
 whenUnsatisfiable: DoNotSchedule or ScheduleAnyway.
 minDomains: With fewer domains than this, the smallest count is taken as 0.
Toleration,Taint: A taint repels pods that have no matching toleration.
 key: The taint's key. In a toleration, empty matches all.
 operator: Equal (default) or Exists.
 value: The taint's value.
 effect: NoSchedule, PreferNoSchedule or NoExecute. In a toleration, empty matches all.
 tolerationSeconds: How long the pod stays on a node with a NoExecute taint.
Volume: A named volume. Exactly one source is set.
VolumeMount: A volume mounted into a container.
 name: The name of one of the pod's volumes.
 mountPath: The path in the container.
 subPath: Mounts this path within the volume instead of its root.
 subPathExpr: Like subPath, with $(VAR) expanded.
 mountPropagation: None, HostToContainer or Bidirectional.
EmptyDirVolumeSource: A directory that starts empty and is deleted with the pod.
 medium: Memory for a tmpfs.
 sizeLimit: The maximum size.
HostPathVolumeSource,LocalVolumeSource: A file or directory on the node.
 path: The path on the node.
 type: What must exist at the path, such as Directory or FileOrCreate.
ConfigMapVolumeSource,SecretVolumeSource,ConfigMapProjection,SecretProjection: The keys of a ConfigMap or Secret as files.
 secretName: The name of the Secret.
 items: Only these keys, at these paths.
KeyToPath: A key as a file.
 key: The key.
 path: The relative path of the file.
DownwardAPIVolumeSource,DownwardAPIProjection,DownwardAPIVolumeFile: Fields of the pod as files.
ProjectedVolumeSource,VolumeProjection: Several sources of files in one directory.
ServiceAccountTokenProjection: A ServiceAccount token as a file.
 audience: The token's audience.
 expirationSeconds: The token's lifetime. Default 3600, at least 600.
 path: The relative path of the file.
PersistentVolumeClaimVolumeSource: The volume of a PersistentVolumeClaim.
 claimName: A claim in the pod's namespace.
PodStatus: The observed state of a pod.
 phase: Pending, Running, Succeeded, Failed or Unknown.
 nominatedNodeName: The node on which pods are being preempted for this one.
 hostIP,hostIPs: The address of the node.
 podIP,podIPs: The address of the pod.
 startTime: When the node accepted the pod.
 qosClass: Guaranteed, Burstable or BestEffort.
ContainerStatus: The observed state of a container.
 state: The current state.
 lastState: The state in which the previous instance ended.
 ready: Whether its readiness probe passes.
 started: Whether its startup probe has passed.
 restartCount: Number of restarts.
 image,imageID: The image that runs.
 containerID: The runtime's ID of the container.
ContainerState: Waiting, running or terminated.
ContainerStateWaiting: The container is not running yet.
ContainerStateRunning: The container is running.
ContainerStateTerminated: The container has exited.
 exitCode: The exit status.
"""#

private let kindDescriptions: String = #"""
Deployment: Runs replicas of a pod template and rolls out changes to it.
DeploymentSpec,ReplicaSetSpec,ReplicationControllerSpec,DaemonSetSpec,StatefulSetSpec: The desired state of a workload.
 replicas: Desired number of pods. Default 1.
 selector: Selects the workload's pods. Must match the template's labels.
 paused: Pauses rollouts. Scaling continues.
 progressDeadlineSeconds: Seconds without progress after which a rollout is reported as failed. Default 600.
 volumeClaimTemplates: Each pod gets one PersistentVolumeClaim from each template.
 serviceName: The headless Service that gives the pods their DNS names.
 podManagementPolicy: OrderedReady (default) or Parallel.
DeploymentStrategy: How old pods are replaced by new ones.
 type: RollingUpdate (default), or Recreate to stop all old pods first.
DaemonSetUpdateStrategy,StatefulSetUpdateStrategy: How old pods are replaced by new ones.
 type: RollingUpdate (default), or OnDelete to replace only deleted pods.
RollingUpdateDeployment,RollingUpdateDaemonSet,RollingUpdateStatefulSetStrategy: The pace of a rolling update.
 maxUnavailable: Number or percentage of pods that may be unavailable during the update.
 maxSurge: Number or percentage of pods that may exist above the desired count.
 partition: Only pods with at least this ordinal are updated.
ReplicaSet: Keeps a number of identical pods running.
ReplicationController: The predecessor of ReplicaSet, with an equality-based selector.
StatefulSet: Runs pods with stable names and their own volumes.
StatefulSetOrdinals: The numbering of the pods.
 start: The first ordinal. Default 0.
StatefulSetPersistentVolumeClaimRetentionPolicy: Whether claims outlive their pods.
 whenDeleted: Retain (default) or Delete, when the StatefulSet is deleted.
 whenScaled: Retain (default) or Delete, when it is scaled down.
DaemonSet: Runs one pod on each matching node.
ControllerRevision: An immutable revision of a StatefulSet's or DaemonSet's template.
 data: The template, as a patch.
 revision: The revision number.
Job: Runs pods until a number of them succeed.
JobTemplateSpec: The metadata and spec of the Jobs that a CronJob creates.
JobSpec: The desired state of a Job.
 parallelism: The most pods that run at once. Default 1.
 completions: Number of pods that must succeed. If unset, the first success completes the Job.
 activeDeadlineSeconds: Seconds after its start at which the Job fails.
 backoffLimit: Number of retries before the Job fails. Default 6.
 backoffLimitPerIndex: Number of retries for each index of an Indexed Job.
 maxFailedIndexes: The Job fails when more indexes than this have failed.
 manualSelector: Uses the given selector instead of a generated one.
 ttlSecondsAfterFinished: Seconds after which a finished Job is deleted.
 completionMode: NonIndexed (default), or Indexed to give each pod an index.
 suspend: Deletes the running pods and creates none until it is cleared.
 podReplacementPolicy: Whether a terminating pod is replaced at once or only after it has failed.
 managedBy: The controller that runs this Job.
PodFailurePolicy,PodFailurePolicyRule: Decides what a pod's failure means for the Job. The first matching rule applies.
 action: FailJob, FailIndex, Ignore or Count.
SuccessPolicy,SuccessPolicyRule: Completes an Indexed Job when certain indexes have succeeded.
CronJob: Creates Jobs on a schedule.
CronJobSpec: The desired state of a CronJob.
 schedule: The schedule in cron format.
 timeZone: The IANA time zone of the schedule. Default UTC.
 startingDeadlineSeconds: A run that is later than this many seconds is skipped.
 concurrencyPolicy: Allow (default), Forbid or Replace, if the previous Job is still running.
 suspend: Suspends later runs. Running Jobs are not affected.
 successfulJobsHistoryLimit: Number of successful Jobs to keep. Default 3.
 failedJobsHistoryLimit: Number of failed Jobs to keep. Default 1.
HorizontalPodAutoscaler: Scales a workload by metrics.
HorizontalPodAutoscalerSpec: The target, bounds and metrics of an autoscaler.
 scaleTargetRef: The workload to scale.
 minReplicas: The lower bound. Default 1.
 maxReplicas: The upper bound.
 targetCPUUtilizationPercentage: Average CPU use to aim for, in percent of the pods' requests. Default 80.
 metrics: The metric that asks for the most replicas wins. Default 80% CPU utilization.
 behavior: Limits on the rate of scaling.
PodDisruptionBudget: Limits how many of a set of pods can be evicted at once.
PodDisruptionBudgetSpec: The pods and their budget.
 minAvailable: Number or percentage of pods that must stay available.
 maxUnavailable: Number or percentage of pods that may be unavailable.
 unhealthyPodEvictionPolicy: Whether unready pods can be evicted while the budget is violated.
Eviction: A request to delete a pod if its disruption budget allows it.
Binding: Assigns a pod to a node.
Service: A stable address and DNS name for a set of pods.
ServiceSpec: The desired state of a Service.
 ports: The ports that it exposes.
 selector: Labels of the pods that receive its traffic.
 clusterIP,clusterIPs: The virtual address, allocated if unset. None makes the Service headless.
 type: ClusterIP (default), NodePort, LoadBalancer or ExternalName.
 externalIPs: Further addresses at which nodes accept its traffic.
 sessionAffinity: ClientIP sends each client to one pod. Default None.
 externalName: The CNAME target of an ExternalName Service.
 externalTrafficPolicy,internalTrafficPolicy: Cluster (default), or Local to use only pods on the receiving node.
 publishNotReadyAddresses: Treats unready pods as ready endpoints.
 ipFamilies,ipFamilyPolicy: The IP families of its addresses. Keelson allocates IPv4.
ServicePort: A port of a Service.
 name: A DNS label. Required if there are several ports.
 port: The port on the Service's address.
 targetPort: The number or name of the port on the pods. Defaults to port.
 nodePort: The port on every node, for NodePort and LoadBalancer Services. Allocated if unset.
Endpoints: The addresses behind a Service. Superseded by EndpointSlice.
EndpointSlice: A subset of the addresses behind a Service.
 addressType: IPv4, IPv6 or FQDN.
 endpoints: The endpoints, at most 1000.
 ports: The ports of every endpoint.
Ingress: Routes external HTTP traffic to Services.
IngressSpec: The routes of an Ingress.
 ingressClassName: The IngressClass that implements it.
 defaultBackend: Receives requests that match no rule.
 tls: Certificates by host.
 rules: Routes by host and path.
HTTPIngressPath: A path and its backend.
 path: The URL path.
 pathType: Exact, Prefix or ImplementationSpecific.
IngressBackend: The Service or resource that receives the requests.
IngressClass: Names the controller that implements Ingresses.
NetworkPolicy: Restricts the traffic to and from a set of pods.
IPAddress: An allocated Service address.
ServiceCIDR: A range of Service addresses.
ConfigMap: Configuration that pods read as files or environment variables.
 data: UTF-8 values by key.
 binaryData: Base64-encoded values by key.
Secret: Confidential data that pods read as files or environment variables.
 data: Base64-encoded values by key.
 stringData: Plain values that are merged into data. Never returned.
 type: Determines the required keys. Default Opaque.
ServiceAccount: An identity for processes in pods.
Namespace: A scope for names, permissions and quotas.
Node: A machine that runs pods.
NodeSpec: The desired state of a node.
 podCIDR,podCIDRs: The address range of its pods.
 unschedulable: No new pods are scheduled to it.
NodeStatus: The observed state of a node.
 capacity: Its total resources.
 allocatable: The resources available to pods.
Event: A report of something that happened to an object.
 message,note: A human-readable description.
 type: Normal or Warning.
 involvedObject,regarding: The object that the event is about.
 action: What was done or attempted.
 eventTime: When the event was first observed.
 reportingComponent,reportingController: The controller that reported it.
 reportingInstance: The instance of that controller.
EventSeries: Repetitions of an event.
 count: Number of occurrences.
 lastObservedTime: When the last one was observed.
Lease: A lock with a timeout, for leader election and node heartbeats.
LeaseSpec: The holder and the timing of a lease.
 holderIdentity: The current holder.
 leaseDurationSeconds: Seconds after renewTime at which the lease expires.
 acquireTime: When the holder acquired it.
 renewTime: When the holder last renewed it.
 leaseTransitions: Number of changes of the holder.
PersistentVolume: A piece of storage in the cluster.
PersistentVolumeSpec: The source, size and policies of a volume.
 capacity: Its size.
 claimRef: The claim that it is bound to.
 persistentVolumeReclaimPolicy: What happens when the claim is deleted. Default Retain.
 nodeAffinity: The nodes from which it can be used.
PersistentVolumeClaim: A request for storage.
PersistentVolumeClaimSpec: The storage that is requested.
 volumeName: The PersistentVolume that it is bound to.
StorageClass: A kind of storage that can be provisioned.
 provisioner: What creates its volumes.
 parameters: Settings for the provisioner.
 reclaimPolicy: The reclaim policy of its volumes. Default Delete.
 volumeBindingMode: Immediate (default) or WaitForFirstConsumer.
 allowVolumeExpansion: Whether claims can be enlarged.
Role: RBAC permissions in one namespace.
ClusterRole: RBAC permissions for the cluster, or for any namespace in which they are bound.
RoleBinding: Grants a role in one namespace.
ClusterRoleBinding: Grants a ClusterRole in the whole cluster.
RoleRef: The role that is granted. Cannot be changed.
Subject: A user, group or ServiceAccount.
AggregationRule: Selects ClusterRoles whose rules are copied into this one.
PolicyRule: Allows verbs on resources or URLs. * matches all.
 verbs: Such as get, list, watch, create, update, patch and delete.
 apiGroups: API groups. The empty string is the core group.
 resources: Such as pods or pods/log.
 resourceNames: Restricts the rule to these objects.
 nonResourceURLs: Paths such as /metrics. Only in ClusterRoles.
ResourceQuota: Limits the total resources and objects of a namespace.
LimitRange: Default, minimum and maximum resources of the objects in a namespace.
PriorityClass: A named pod priority.
 value: The priority. Higher is scheduled first.
 globalDefault: Applies to pods without a priorityClassName.
RuntimeClass: A container runtime configuration that pods can select.
MutatingWebhookConfiguration: Admission webhooks that can change objects.
ValidatingWebhookConfiguration: Admission webhooks that can reject requests.
MutatingWebhook,ValidatingWebhook: An admission webhook.
 clientConfig: The URL or Service to call.
 rules: The operations and resources that it is called for.
 failurePolicy: Fail (default) or Ignore, if the call fails.
 sideEffects: None or NoneOnDryRun.
 timeoutSeconds: 1 to 30. Default 10.
 admissionReviewVersions: The AdmissionReview versions that it accepts.
 matchConditions: CEL expressions that must all be true for it to be called.
ValidatingAdmissionPolicy: Validates requests with CEL expressions.
ValidatingAdmissionPolicyBinding: Applies a ValidatingAdmissionPolicy to resources.
MutatingAdmissionPolicy: Changes objects on admission with CEL expressions.
MutatingAdmissionPolicyBinding: Applies a MutatingAdmissionPolicy to resources.
ClusterTrustBundle: CA certificates that any pod can mount.
PodCertificateRequest: A kubelet's request for a pod's X.509 certificate.
StorageVersionMigration: Rewrites all objects of a resource in its storage version.
DeviceTaintRule: Taints the devices that match a selector.
APIService: Registers the server of an API group and version.
CertificateSigningRequest: A request for an X.509 certificate.
FlowSchema: Assigns API requests to a priority level.
PriorityLevelConfiguration: A share of the API server's concurrency.
CSIDriver: The capabilities of a CSI driver.
CSINode: The CSI drivers on a node.
CSIStorageCapacity: The capacity that a CSI driver has in one topology segment.
VolumeAttachment: A request to attach a volume to a node.
VolumeAttributesClass: Mutable attributes of CSI volumes.
DeviceClass: A category of devices that can be claimed.
ResourceClaim: A request for devices.
ResourceClaimTemplate: A template from which each pod gets a ResourceClaim.
ResourceSlice: Devices that a driver offers.
ComponentStatus: The health of a control plane component. Deprecated.
"""#
