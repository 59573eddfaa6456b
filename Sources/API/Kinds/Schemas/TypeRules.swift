// swift-format-ignore-file

/// Defaults and constraints of single fields, beyond those that the generated schemas have.
///
/// A line of one word sets the group and version. The others are `TYPES FIELDS WORDS`, with commas
/// between several types or fields. `FieldRules` reads the words; one that it does not know is a
/// `TextFormat`. The field `.` takes `one=a,b` (exactly one is set) and `atMostOne=a,b`.
/// Rules across fields are in `typeDefaults` and `typeChecks`.
let typeRules: String = #"""
meta.v1
LabelSelector matchLabels labels
LabelSelectorRequirement key qualifiedName
LabelSelectorRequirement values labelValue
GroupResource group optional subdomain
GroupResource resource label

core.v1
PodSpec restartPolicy default="Always"
PodSpec terminationGracePeriodSeconds default=30
PodSpec dnsPolicy default="ClusterFirst"
PodSpec securityContext default={}
PodSpec schedulerName default="default-scheduler"
PodSpec schedulingGates,resourceClaims unique
PodSpec overhead keyFormat=containerResource min=0
PodSpec runtimeClassName subdomain
PodSpec resourceClaims,schedulingGroup,evictionResponders inert
PodSpec hostnameOverride subdomain size=64 since=35
PodSchedulingGate name qualifiedName
PodReadinessGate conditionType qualifiedName
PodResourceClaim name label
PodResourceClaim resourceClaimName,resourceClaimTemplateName subdomain
PodResourceClaim . one=resourceClaimName,resourceClaimTemplateName
PodDNSConfig nameservers ip size=3
PodDNSConfig searches size=32
PodDNSConfigOption name required
PodSecurityContext,SecurityContext runAsUser,runAsGroup min=0 max=2147483647
PodSecurityContext fsGroup,supplementalGroups min=0 max=2147483647
PodSecurityContext sysctls unique
PodSecurityContext seLinuxChangePolicy enum=MountOption,Recursive
Sysctl name sysctl size=253
Sysctl,HTTPHeader value optional
WindowsSecurityContextOptions gmsaCredentialSpecName subdomain
WindowsSecurityContextOptions gmsaCredentialSpec,runAsUserName nonEmpty
SeccompProfile localhostProfile relativePath
Container,EphemeralContainer terminationMessagePath default="/dev/termination-log"
Container,EphemeralContainer terminationMessagePolicy default="File"
Container,EphemeralContainer restartPolicy enum=Always,Never,OnFailure
Container,EphemeralContainer restartPolicyRules size=20 since=35
ContainerRestartRule action enum=Restart,RestartAllContainers
ContainerRestartRule exitCodes required
ContainerRestartRuleOnExitCodes operator enum=In,NotIn
ContainerRestartRuleOnExitCodes values size=255
Container,EphemeralContainer volumeDevices unique
ContainerResizePolicy resourceName enum=cpu,memory
ContainerResizePolicy restartPolicy enum=NotRequired,RestartContainer
ResourceRequirements limits,requests keyFormat=containerResource
ResourceRequirements claims unique
Lifecycle stopSignal inert
EnvVarSource fileKeyRef since=35
FileKeySelector volumeName label
FileKeySelector path relativePath
FileKeySelector optional default=false
VolumeMount bindMountOptions inert
HTTPGetAction protocol inert
GRPCAction,EmptyDirVolumeSource mode inert
ConfigMapVolumeSource,SecretVolumeSource,DownwardAPIVolumeSource,ProjectedVolumeSource defaultUser inert
KeyToPath,DownwardAPIVolumeFile,ServiceAccountTokenProjection,ClusterTrustBundleProjection,PodCertificateProjection user inert
ObjectFieldSelector apiVersion default="v1" enum=v1
ConfigMapKeySelector,SecretKeySelector,ConfigMapEnvSource,SecretEnvSource name subdomain
VolumeMount recursiveReadOnly enum=Disabled,Enabled,IfPossible
Probe timeoutSeconds,successThreshold default=1
Probe periodSeconds default=10
Probe failureThreshold default=3
HTTPGetAction path default="/"
HTTPGetAction scheme default="HTTP"
HTTPHeader name httpHeader
GRPCAction service default=""
SleepAction seconds min=0
Toleration value labelValue
NodeSelectorRequirement key qualifiedName
PodAffinityTerm namespaces label
PodAffinityTerm,TopologySpreadConstraint matchLabelKeys qualifiedName
PodAffinityTerm mismatchLabelKeys qualifiedName
TopologySpreadConstraint minDomains min=1
ConfigMapVolumeSource,SecretVolumeSource,DownwardAPIVolumeSource,ProjectedVolumeSource defaultMode default=420
ServiceAccountTokenProjection expirationSeconds default=3600 min=600 max=4294967296
HostPathVolumeSource type default=""
EmptyDirVolumeSource sizeLimit min=0
VolumeProjection podCertificate since=37
PodCertificateProjection signerName domainPath
PodCertificateProjection keyType enum=ECDSAP256,ECDSAP384,ECDSAP521,ED25519,RSA3072,RSA4096
PodCertificateProjection credentialBundlePath,keyPath,certificateChainPath relativePath
VolumeProjection clusterTrustBundle,podCertificate since=37
ClusterTrustBundleProjection . one=name,signerName atMostOne=name,labelSelector
ClusterTrustBundleProjection name nonEmpty
ClusterTrustBundleProjection signerName domainPath
ClusterTrustBundleProjection path relativePath
Volume gitRepo inert
Volume,PersistentVolumeSpec gcePersistentDisk,awsElasticBlockStore,iscsi,glusterfs,rbd inert
Volume,PersistentVolumeSpec flexVolume,cinder,cephfs,flocker,fc,azureFile,vsphereVolume inert
Volume,PersistentVolumeSpec quobyte,azureDisk,photonPersistentDisk,portworxVolume,scaleIO inert
Volume,PersistentVolumeSpec storageos inert
AWSElasticBlockStoreVolumeSource,GCEPersistentDiskVolumeSource partition min=0 max=255
AzureDiskVolumeSource readOnly default=false
ISCSIVolumeSource,ISCSIPersistentVolumeSource,FCVolumeSource lun min=0 max=255
FCVolumeSource . one=targetWWNs,wwids
FlockerVolumeSource . one=datasetName,datasetUUID
GitRepoVolumeSource directory relativePath
NFSVolumeSource path absolutePath
ScaleIOVolumeSource,ScaleIOPersistentVolumeSource volumeName required
ScaleIOVolumeSource,ScaleIOPersistentVolumeSource secretRef optional
StorageOSVolumeSource,StorageOSPersistentVolumeSource volumeName required label
StorageOSVolumeSource,StorageOSPersistentVolumeSource volumeNamespace label
CSIVolumeSource,CSIPersistentVolumeSource driver driver
PersistentVolumeSpec,PersistentVolumeClaimSpec volumeMode default="Filesystem"
PersistentVolumeSpec,PersistentVolumeClaimSpec accessModes unchecked
PersistentVolumeSpec persistentVolumeReclaimPolicy default="Retain"
PersistentVolumeSpec storageClassName,volumeAttributesClassName subdomain
PersistentVolumeSpec capacity min=0 size=1
PersistentVolumeClaimStatus,PersistentVolumeStatus phase default="Pending"
ContainerStatus state,lastState default={}
NodeStatus daemonEndpoints default={}
NodeDaemonEndpoints kubeletEndpoint default={"Port":0}
NodeSpec podCIDR,podCIDRs cidr
NodeSpec podPreemptionPolicy inert
NodeSpec podCIDRs size=2 unique
NamespaceStatus phase default="Active"
LinuxContainerUser uid,gid,supplementalGroups min=0 max=2147483647
NamespaceSpec finalizers qualifiedName
ServiceSpec type default="ClusterIP"
ServiceSpec sessionAffinity default="None"
ServiceSpec ipFamilies unique size=2
ServiceSpec clusterIPs size=2
ServiceSpec trafficDistribution enum=PreferClose,PreferSameNode,PreferSameZone
ServiceSpec loadBalancerIP inert
ServiceSpec loadBalancerClass qualifiedName
ServiceStatus loadBalancer default={}
ClientIPConfig timeoutSeconds default=10800
EndpointAddress ip ip
EndpointAddress hostname label
EndpointAddress nodeName subdomain
EndpointPort protocol default="TCP"
EndpointPort name label
EndpointPort port port
EndpointPort appProtocol qualifiedName
ReplicationControllerSpec replicas,minReadySeconds min=0
ReplicationControllerSpec selector,template required
ResourceQuotaSpec hard keyFormat=quotaResource min=0
LimitRangeSpec limits optional
LimitRangeItem type qualifiedName
LimitRangeItem max,min,default,defaultRequest,maxLimitRequestRatio keyFormat=qualifiedName
TopologySelectorLabelRequirement key qualifiedName
TopologySelectorLabelRequirement values unique

apps.v1
DeploymentSpec,ReplicaSetSpec,StatefulSetSpec replicas default=1
DeploymentSpec,DaemonSetSpec,StatefulSetSpec revisionHistoryLimit default=10
DaemonSetSpec revisionHistoryLimit min=0
DeploymentSpec progressDeadlineSeconds default=600
DeploymentStrategy,DaemonSetUpdateStrategy type default="RollingUpdate"
RollingUpdateDaemonSet maxUnavailable default=1
RollingUpdateDaemonSet maxSurge default=0
StatefulSetSpec podManagementPolicy default="OrderedReady"
StatefulSetSpec persistentVolumeClaimRetentionPolicy default={}
StatefulSetSpec serviceName label
RollingUpdateStatefulSetStrategy partition default=0
RollingUpdateStatefulSetStrategy maxUnavailable default=1 since=37
DeploymentStatus,ReplicaSetStatus terminatingReplicas since=35
StatefulSetPersistentVolumeClaimRetentionPolicy whenDeleted,whenScaled default="Retain" enum=Delete,Retain
StatefulSetStatus availableReplicas default=0

batch.v1
JobSpec managedBy domainPath size=63
JobSpec backoffLimitPerIndex immutable
JobSpec scheduling inert
PodFailurePolicy rules optional size=20
PodFailurePolicyOnExitCodesRequirement values unique size=255
PodFailurePolicyOnPodConditionsPattern status default="True" enum=False,True,Unknown
PodFailurePolicyOnPodConditionsPattern type qualifiedName
SuccessPolicy rules size=20
SuccessPolicyRule succeededCount min=0
CronJobSpec concurrencyPolicy default="Allow"
CronJobSpec suspend default=false
CronJobSpec successfulJobsHistoryLimit default=3
CronJobSpec failedJobsHistoryLimit default=1

autoscaling.v1
HorizontalPodAutoscalerSpec minReplicas default=1 min=1
HorizontalPodAutoscalerSpec maxReplicas,targetCPUUtilizationPercentage min=1
CrossVersionObjectReference kind,name pathSegment

autoscaling.v2
HorizontalPodAutoscalerSpec minReplicas default=1 min=0
HPAScalingRules tolerance min=0 since=35
HorizontalPodAutoscalerSpec maxReplicas min=1
CrossVersionObjectReference kind,name pathSegment
MetricSpec type enum=ContainerResource,External,Object,Pods,Resource
MetricTarget type enum=AverageValue,Utilization,Value
MetricTarget averageUtilization min=1
MetricIdentifier name pathSegment
MetricIdentifier selector unchecked
ContainerResourceMetricSource container label
ContainerResourceMetricSource name containerResource
HPAScalingRules selectPolicy default="Max" enum=Disabled,Max,Min
HPAScalingRules stabilizationWindowSeconds min=0 max=3600
HPAScalingRules policies required
HPAScalingPolicy type enum=Percent,Pods
HPAScalingPolicy value min=1
HPAScalingPolicy periodSeconds min=1 max=1800

policy.v1
PodDisruptionBudgetSpec minAvailable,maxUnavailable share
PodDisruptionBudgetSpec . atMostOne=minAvailable,maxUnavailable

rbac.v1
RoleRef apiGroup default="rbac.authorization.k8s.io"
RoleRef name pathSegment

coordination.v1
LeaseSpec strategy,preferredHolder inert

discovery.v1
EndpointSlice endpoints optional
Endpoint nodeName subdomain
EndpointHints forZones,forNodes size=8 unique
ForZone name labelValue
ForNode name subdomain
EndpointPort name default=""
EndpointPort protocol default="TCP"
EndpointPort appProtocol qualifiedName

networking.v1
IngressSpec ingressClassName subdomain
IngressRule host host
IngressTLS hosts host
IngressTLS secretName subdomain
IngressBackend . one=service,resource
IngressServiceBackend name label
ServiceBackendPort . one=name,number
ServiceBackendPort name portOrName
ServiceBackendPort number port
IngressClassSpec controller required domainPath size=250 immutable
IngressClassParametersReference scope default="Cluster" enum=Cluster,Namespace
IngressClassParametersReference kind,name pathSegment
IngressClassParametersReference apiGroup subdomain
IngressClassParametersReference namespace label
NetworkPolicySpec policyTypes size=2
NetworkPolicyPort protocol default="TCP"
NetworkPolicyPort port portOrName
NetworkPolicyPort endPort port
IPBlock cidr,except cidr
IPAddressSpec parentRef immutable
ParentReference group subdomain
ParentReference resource,namespace,name pathSegment
ServiceCIDRSpec cidrs required cidr size=2

node.v1
RuntimeClass handler label immutable
Overhead podFixed keyFormat=containerResource min=0
Scheduling nodeSelector labels
Scheduling tolerations unique

scheduling.v1
PriorityClass preemptionPolicy default="PreemptLowerPriority" immutable
PriorityClass value immutable

certificates.v1
CertificateSigningRequestSpec signerName domainPath
CertificateSigningRequestSpec expirationSeconds min=600
CertificateSigningRequestSpec usages required unique
ClusterTrustBundleSpec,PodCertificateRequestSpec signerName domainPath immutable
PodCertificateRequest spec immutable
PodCertificateRequestSpec maxExpirationSeconds default=86400 min=3600 max=7862400

storagemigration.v1
StorageVersionMigration spec immutable

apiregistration.v1
ServiceReference port default=443 port
ServiceReference namespace,name required
APIServiceSpec version required label
APIServiceSpec group subdomain
APIServiceSpec groupPriorityMinimum min=1 max=20000
APIServiceSpec versionPriority min=1 max=1000

admissionregistration.v1
MutatingWebhookConfiguration,ValidatingWebhookConfiguration webhooks unique
MutatingWebhook,ValidatingWebhook,ValidatingAdmissionPolicySpec,MutatingAdmissionPolicySpec failurePolicy default="Fail"
MutatingWebhook,ValidatingWebhook,ValidatingAdmissionPolicySpec,MutatingAdmissionPolicySpec matchConditions unique size=64
MutatingWebhook,ValidatingWebhook,MatchResources matchPolicy default="Equivalent"
MutatingWebhook,ValidatingWebhook,MatchResources namespaceSelector,objectSelector default={}
MutatingWebhook,ValidatingWebhook timeoutSeconds default=10 min=1 max=30
MutatingWebhook,ValidatingWebhook sideEffects enum=None,NoneOnDryRun
MutatingWebhook,ValidatingWebhook admissionReviewVersions unique label
MutatingWebhook,ValidatingWebhook name subdomain
MutatingWebhook reinvocationPolicy default="Never" enum=IfNeeded,Never
WebhookClientConfig . one=url,service
ServiceReference port default=443 port
RuleWithOperations,NamedRuleWithOperations scope default="*" enum=*,Cluster,Namespaced
RuleWithOperations,NamedRuleWithOperations operations,apiGroups,apiVersions,resources required
RuleWithOperations,NamedRuleWithOperations apiVersions,resources nonEmpty
NamedRuleWithOperations resourceNames unique pathSegment
MatchCondition name qualifiedName
ValidatingAdmissionPolicySpec,MutatingAdmissionPolicySpec matchConstraints required
ParamKind apiVersion,kind required
Validation reason enum=Forbidden,Invalid,RequestEntityTooLarge,Unauthorized
Variable name identifier
AuditAnnotation key qualifiedName
MutatingAdmissionPolicySpec failurePolicy enum=Fail,Ignore
MutatingAdmissionPolicySpec reinvocationPolicy required enum=IfNeeded,Never
MutatingAdmissionPolicySpec mutations required
Mutation patchType enum=ApplyConfiguration,JSONPatch
ApplyConfiguration,JSONPatch expression required
ValidatingAdmissionPolicyBindingSpec,MutatingAdmissionPolicyBindingSpec policyName required subdomain
ValidatingAdmissionPolicyBindingSpec validationActions required unique
ParamRef . one=name,selector
ParamRef name pathSegment
ParamRef parameterNotFoundAction required enum=Allow,Deny

storage.v1
StorageClass reclaimPolicy default="Delete" enum=Delete,Retain
StorageClass volumeBindingMode default="Immediate"
StorageClass,VolumeAttributesClass parameters keyFormat=nonEmpty size=512
CSIDriverSpec attachRequired default=true immutable
CSIDriverSpec podInfoOnMount,storageCapacity,requiresRepublish,seLinuxMount default=false
CSIDriverSpec fsGroupPolicy default="ReadWriteOnceWithFSType" enum=File,None,ReadWriteOnceWithFSType
CSIDriverSpec volumeLifecycleModes default=["Persistent"] enum=Ephemeral,Persistent immutable
TokenRequest audience optional
TokenRequest expirationSeconds min=600 max=4294967296
CSIDriverSpec nodeAllocatableUpdatePeriodSeconds inert min=10 since=35
CSIDriverSpec serviceAccountTokenInSecrets since=35
CSIDriverSpec preventPodSchedulingIfMissing since=37
CSINode status since=37
CSINodeSpec drivers optional unique
CSINodeDriver name driver
CSINodeDriver nodeID size=256
CSINodeDriver topologyKeys unique qualifiedName
VolumeNodeResources count min=0
CSIStorageCapacity storageClassName subdomain immutable
CSIStorageCapacity nodeTopology immutable
CSIStorageCapacity capacity min=0
VolumeAttachment spec immutable
VolumeAttachmentSpec attacher driver
VolumeAttachmentSpec nodeName subdomain
VolumeAttachmentSource . one=persistentVolumeName,inlineVolumeSpec
VolumeAttachmentSource persistentVolumeName subdomain
VolumeAttributesClass driverName,parameters required immutable
VolumeAttributesClass parameters nonEmpty

resource.v1
ResourceClaim,ResourceClaimTemplate spec immutable
DeviceSelector cel required
DeviceClassConfiguration,DeviceClaimConfiguration opaque required
OpaqueDeviceConfiguration driver driver
DeviceClaim requests unique size=32
DeviceRequest,DeviceSubRequest,Device name label
DeviceRequest . one=exactly,firstAvailable
DeviceRequest firstAvailable unique size=8
ExactDeviceRequest,DeviceSubRequest deviceClassName subdomain
ExactDeviceRequest,DeviceSubRequest allocationMode default="ExactCount" enum=All,ExactCount
ExactDeviceRequest,DeviceSubRequest count min=1
ExactDeviceRequest,DeviceSubRequest capacity since=36
DeviceAllocationConfiguration source enum=FromClaim,FromClass
DeviceAllocationConfiguration opaque required
DeviceRequestAllocationResult driver driver
DeviceRequestAllocationResult device label
DeviceConstraint matchAttribute prefixedName
DeviceConstraint . one=matchAttribute,distinctAttribute
DeviceAttribute . one=int,bool,string,version,ints,bools,strings,versions
ResourceSliceSpec driver driver immutable
ResourceSliceSpec nodeName subdomain immutable
ResourceSliceSpec . one=nodeName,nodeSelector,allNodes,perDeviceNodeSelection
ResourceSliceSpec devices unique size=128
ResourcePool generation min=0
ResourcePool name immutable
ResourcePool resourceSliceCount min=1

flowcontrol.v1
FlowSchemaSpec matchingPrecedence default=1000 min=1 max=10000
FlowDistinguisherMethod type enum=ByNamespace,ByUser
PriorityLevelConfigurationReference name subdomain
Subject kind enum=Group,ServiceAccount,User
Subject . one=user,group,serviceAccount
PriorityLevelConfigurationSpec type enum=Exempt,Limited
LimitedPriorityLevelConfiguration nominalConcurrencyShares default=30 min=0
LimitedPriorityLevelConfiguration,ExemptPriorityLevelConfiguration lendablePercent default=0 min=0 max=100
LimitedPriorityLevelConfiguration borrowingLimitPercent min=0
ExemptPriorityLevelConfiguration nominalConcurrencyShares default=0 min=0
LimitResponse type enum=Queue,Reject
QueuingConfiguration queues default=64 min=1
QueuingConfiguration handSize default=8 min=1
QueuingConfiguration queueLengthLimit default=50 min=1
"""#
