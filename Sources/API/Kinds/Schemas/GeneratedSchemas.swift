// Generated for Kubernetes 1.37 by `make schemas`. Do not edit.
// swift-format-ignore-file

let generatedResources: String = #"""
admissionregistration.v1.MutatingWebhookConfiguration admissionregistration.k8s.io/v1 mutatingwebhookconfigurations categories=api-extensions
admissionregistration.v1.ValidatingAdmissionPolicy admissionregistration.k8s.io/v1 validatingadmissionpolicies status categories=api-extensions
admissionregistration.v1.ValidatingAdmissionPolicyBinding admissionregistration.k8s.io/v1 validatingadmissionpolicybindings categories=api-extensions
admissionregistration.v1.ValidatingWebhookConfiguration admissionregistration.k8s.io/v1 validatingwebhookconfigurations categories=api-extensions
apiregistration.v1.APIService apiregistration.k8s.io/v1 apiservices status categories=api-extensions
apps.v1.ControllerRevision apps/v1 controllerrevisions namespaced
apps.v1.DaemonSet apps/v1 daemonsets namespaced status shortNames=ds categories=all
apps.v1.Deployment apps/v1 deployments namespaced status shortNames=deploy categories=all
apps.v1.ReplicaSet apps/v1 replicasets namespaced status shortNames=rs categories=all
apps.v1.StatefulSet apps/v1 statefulsets namespaced status shortNames=sts categories=all
autoscaling.v1.HorizontalPodAutoscaler autoscaling/v1 horizontalpodautoscalers namespaced status shortNames=hpa categories=all
autoscaling.v2.HorizontalPodAutoscaler autoscaling/v2 horizontalpodautoscalers namespaced status shortNames=hpa categories=all
batch.v1.CronJob batch/v1 cronjobs namespaced status shortNames=cj categories=all
batch.v1.Job batch/v1 jobs namespaced status categories=all
certificates.v1.CertificateSigningRequest certificates.k8s.io/v1 certificatesigningrequests status shortNames=csr
coordination.v1.Lease coordination.k8s.io/v1 leases namespaced
discovery.v1.EndpointSlice discovery.k8s.io/v1 endpointslices namespaced
events.v1.Event events.k8s.io/v1 events namespaced shortNames=ev
flowcontrol.v1.FlowSchema flowcontrol.apiserver.k8s.io/v1 flowschemas status
flowcontrol.v1.PriorityLevelConfiguration flowcontrol.apiserver.k8s.io/v1 prioritylevelconfigurations status
networking.v1.IngressClass networking.k8s.io/v1 ingressclasses
networking.v1.Ingress networking.k8s.io/v1 ingresses namespaced status shortNames=ing
networking.v1.IPAddress networking.k8s.io/v1 ipaddresses shortNames=ip
networking.v1.NetworkPolicy networking.k8s.io/v1 networkpolicies namespaced shortNames=netpol
networking.v1.ServiceCIDR networking.k8s.io/v1 servicecidrs status
node.v1.RuntimeClass node.k8s.io/v1 runtimeclasses
policy.v1.PodDisruptionBudget policy/v1 poddisruptionbudgets namespaced status shortNames=pdb
rbac.v1.ClusterRoleBinding rbac.authorization.k8s.io/v1 clusterrolebindings
rbac.v1.ClusterRole rbac.authorization.k8s.io/v1 clusterroles
rbac.v1.RoleBinding rbac.authorization.k8s.io/v1 rolebindings namespaced
rbac.v1.Role rbac.authorization.k8s.io/v1 roles namespaced
resource.v1.DeviceClass resource.k8s.io/v1 deviceclasses
resource.v1.ResourceClaim resource.k8s.io/v1 resourceclaims namespaced status
resource.v1.ResourceClaimTemplate resource.k8s.io/v1 resourceclaimtemplates namespaced
resource.v1.ResourceSlice resource.k8s.io/v1 resourceslices
scheduling.v1.PriorityClass scheduling.k8s.io/v1 priorityclasses shortNames=pc
storage.v1.CSIDriver storage.k8s.io/v1 csidrivers
storage.v1.CSINode storage.k8s.io/v1 csinodes status
storage.v1.CSIStorageCapacity storage.k8s.io/v1 csistoragecapacities namespaced
storage.v1.StorageClass storage.k8s.io/v1 storageclasses shortNames=sc
storage.v1.VolumeAttachment storage.k8s.io/v1 volumeattachments status
storage.v1.VolumeAttributesClass storage.k8s.io/v1 volumeattributesclasses shortNames=vac
core.v1.Binding v1 bindings namespaced
core.v1.ComponentStatus v1 componentstatuses shortNames=cs
core.v1.ConfigMap v1 configmaps namespaced shortNames=cm
core.v1.Endpoints v1 endpoints namespaced shortNames=ep
core.v1.Event v1 events namespaced shortNames=ev
core.v1.LimitRange v1 limitranges namespaced shortNames=limits
core.v1.Namespace v1 namespaces status shortNames=ns
core.v1.Node v1 nodes status shortNames=no
core.v1.PersistentVolumeClaim v1 persistentvolumeclaims namespaced status shortNames=pvc
core.v1.PersistentVolume v1 persistentvolumes status shortNames=pv
core.v1.Pod v1 pods namespaced status shortNames=po categories=all
core.v1.PodTemplate v1 podtemplates namespaced
core.v1.ReplicationController v1 replicationcontrollers namespaced status shortNames=rc categories=all
core.v1.ResourceQuota v1 resourcequotas namespaced status shortNames=quota
core.v1.Secret v1 secrets namespaced
core.v1.ServiceAccount v1 serviceaccounts namespaced shortNames=sa
core.v1.Service v1 services namespaced status shortNames=svc categories=all
admissionregistration.v1.MutatingAdmissionPolicy admissionregistration.k8s.io/v1 mutatingadmissionpolicies categories=api-extensions since=36
admissionregistration.v1.MutatingAdmissionPolicyBinding admissionregistration.k8s.io/v1 mutatingadmissionpolicybindings categories=api-extensions since=36
certificates.v1.ClusterTrustBundle certificates.k8s.io/v1 clustertrustbundles since=37
certificates.v1.PodCertificateRequest certificates.k8s.io/v1 podcertificaterequests namespaced status since=37
resource.v1.DeviceTaintRule resource.k8s.io/v1 devicetaintrules status since=37
storagemigration.v1.StorageVersionMigration storagemigration.k8s.io/v1 storageversionmigrations status since=37
"""#

let generatedTypes: String = #"""
io.k8s.apimachinery.pkg.apis.meta.v1.ManagedFieldsEntry
 manager 1 string omitempty
 operation 2 string omitempty
 apiVersion 3 string omitempty
 time 4 time pointer
 fieldsType 6 string omitempty
 fieldsV1 7 raw pointer
 subresource 8 string omitempty
io.k8s.apimachinery.pkg.apis.meta.v1.OwnerReference atomic
 apiVersion 5 string always required
 kind 1 string always required
 name 3 string always required
 uid 4 string always required
 controller 6 boolean pointer
 blockOwnerDeletion 7 boolean pointer
io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta
 name 1 string omitempty
 generateName 2 string omitempty
 namespace 3 string omitempty
 selfLink 4 string omitempty
 uid 5 string omitempty
 resourceVersion 6 string omitempty
 generation 7 int64 omitempty
 creationTimestamp 8 time omitempty
 deletionTimestamp 9 time pointer
 deletionGracePeriodSeconds 10 int64 pointer
 labels 11 {string omitempty
 annotations 12 {string omitempty
 ownerReferences 13 [meta.v1.OwnerReference omitempty keys=uid merge=uid
 finalizers 14 [string omitempty set merge=
 managedFields 17 [meta.v1.ManagedFieldsEntry omitempty
io.k8s.api.admissionregistration.v1.ServiceReference
 namespace 1 string always required
 name 2 string always required
 path 3 string pointer
 port 4 int32 pointer
io.k8s.api.admissionregistration.v1.WebhookClientConfig
 url 3 string pointer
 service 1 admissionregistration.v1.ServiceReference pointer
 caBundle 2 bytes omitempty
io.k8s.api.admissionregistration.v1.MatchCondition
 name 1 string always required
 expression 2 string always required
io.k8s.apimachinery.pkg.apis.meta.v1.LabelSelectorRequirement
 key 1 string always required
 operator 2 string always required
 values 3 [string omitempty
io.k8s.apimachinery.pkg.apis.meta.v1.LabelSelector atomic
 matchLabels 1 {string omitempty
 matchExpressions 2 [meta.v1.LabelSelectorRequirement omitempty
io.k8s.api.admissionregistration.v1.RuleWithOperations
 operations 1 [string omitempty enum=*,CONNECT,CREATE,DELETE,UPDATE
 apiGroups 2.1 [string omitempty
 apiVersions 2.2 [string omitempty
 resources 2.3 [string omitempty
 scope 2.4 string pointer
io.k8s.api.admissionregistration.v1.MutatingWebhook
 name 1 string always required
 clientConfig 2 admissionregistration.v1.WebhookClientConfig always required
 rules 3 [admissionregistration.v1.RuleWithOperations omitempty
 failurePolicy 4 string pointer enum=Fail,Ignore
 matchPolicy 9 string pointer enum=Equivalent,Exact
 namespaceSelector 5 meta.v1.LabelSelector pointer
 objectSelector 11 meta.v1.LabelSelector pointer
 sideEffects 6 string pointer required enum=None,NoneOnDryRun,Some,Unknown
 timeoutSeconds 7 int32 pointer
 admissionReviewVersions 8 [string always required
 reinvocationPolicy 10 string pointer
 matchConditions 12 [admissionregistration.v1.MatchCondition omitempty keys=name merge=name
io.k8s.api.admissionregistration.v1.MutatingWebhookConfiguration
 apiVersion 0 string omitempty
 kind 0 string omitempty
 metadata 1 meta.v1.ObjectMeta always
 webhooks 2 [admissionregistration.v1.MutatingWebhook omitempty keys=name merge=name
io.k8s.api.admissionregistration.v1.AuditAnnotation
 key 1 string always required
 valueExpression 2 string always required
io.k8s.api.admissionregistration.v1.NamedRuleWithOperations atomic
 resourceNames 1 [string omitempty
 operations 2.1 [string omitempty enum=*,CONNECT,CREATE,DELETE,UPDATE
 apiGroups 2.2.1 [string omitempty
 apiVersions 2.2.2 [string omitempty
 resources 2.2.3 [string omitempty
 scope 2.2.4 string pointer
io.k8s.api.admissionregistration.v1.MatchResources atomic
 namespaceSelector 1 meta.v1.LabelSelector pointer
 objectSelector 2 meta.v1.LabelSelector pointer
 resourceRules 3 [admissionregistration.v1.NamedRuleWithOperations omitempty
 excludeResourceRules 4 [admissionregistration.v1.NamedRuleWithOperations omitempty
 matchPolicy 7 string pointer enum=Equivalent,Exact
io.k8s.api.admissionregistration.v1.ParamKind atomic
 apiVersion 1 string omitempty
 kind 2 string omitempty
io.k8s.api.admissionregistration.v1.Validation
 expression 1 string always required
 message 2 string omitempty
 reason 3 string pointer
 messageExpression 4 string omitempty
io.k8s.api.admissionregistration.v1.Variable atomic
 name 1 string always required
 expression 2 string always required
io.k8s.api.admissionregistration.v1.ValidatingAdmissionPolicySpec
 paramKind 1 admissionregistration.v1.ParamKind pointer
 matchConstraints 2 admissionregistration.v1.MatchResources pointer
 validations 3 [admissionregistration.v1.Validation omitempty
 failurePolicy 4 string pointer enum=Fail,Ignore
 auditAnnotations 5 [admissionregistration.v1.AuditAnnotation omitempty
 matchConditions 6 [admissionregistration.v1.MatchCondition omitempty keys=name merge=name
 variables 7 [admissionregistration.v1.Variable omitempty keys=name merge=name
io.k8s.apimachinery.pkg.apis.meta.v1.Condition
 type 1 string always required
 status 2 string always required
 observedGeneration 3 int64 omitempty
 lastTransitionTime 4 time always required
 reason 5 string always required
 message 6 string always required
io.k8s.api.admissionregistration.v1.ExpressionWarning
 fieldRef 2 string always required
 warning 3 string always required
io.k8s.api.admissionregistration.v1.TypeChecking
 expressionWarnings 1 [admissionregistration.v1.ExpressionWarning omitempty
io.k8s.api.admissionregistration.v1.ValidatingAdmissionPolicyStatus
 observedGeneration 1 int64 omitempty
 typeChecking 2 admissionregistration.v1.TypeChecking pointer
 conditions 3 [meta.v1.Condition omitempty keys=type
io.k8s.api.admissionregistration.v1.ValidatingAdmissionPolicy
 apiVersion 0 string omitempty
 kind 0 string omitempty
 metadata 1 meta.v1.ObjectMeta always
 spec 2 admissionregistration.v1.ValidatingAdmissionPolicySpec always
 status 3 admissionregistration.v1.ValidatingAdmissionPolicyStatus always
io.k8s.api.admissionregistration.v1.ParamRef atomic
 name 1 string omitempty
 namespace 2 string omitempty
 selector 3 meta.v1.LabelSelector pointer
 parameterNotFoundAction 4 string pointer
io.k8s.api.admissionregistration.v1.ValidatingAdmissionPolicyBindingSpec
 policyName 1 string omitempty
 paramRef 2 admissionregistration.v1.ParamRef pointer
 matchResources 3 admissionregistration.v1.MatchResources pointer
 validationActions 4 [string omitempty enum=Audit,Deny,Warn set
io.k8s.api.admissionregistration.v1.ValidatingAdmissionPolicyBinding
 apiVersion 0 string omitempty
 kind 0 string omitempty
 metadata 1 meta.v1.ObjectMeta always
 spec 2 admissionregistration.v1.ValidatingAdmissionPolicyBindingSpec always
io.k8s.api.admissionregistration.v1.ValidatingWebhook
 name 1 string always required
 clientConfig 2 admissionregistration.v1.WebhookClientConfig always required
 rules 3 [admissionregistration.v1.RuleWithOperations omitempty
 failurePolicy 4 string pointer enum=Fail,Ignore
 matchPolicy 9 string pointer enum=Equivalent,Exact
 namespaceSelector 5 meta.v1.LabelSelector pointer
 objectSelector 10 meta.v1.LabelSelector pointer
 sideEffects 6 string pointer required enum=None,NoneOnDryRun,Some,Unknown
 timeoutSeconds 7 int32 pointer
 admissionReviewVersions 8 [string always required
 matchConditions 11 [admissionregistration.v1.MatchCondition omitempty keys=name merge=name
io.k8s.api.admissionregistration.v1.ValidatingWebhookConfiguration
 apiVersion 0 string omitempty
 kind 0 string omitempty
 metadata 1 meta.v1.ObjectMeta always
 webhooks 2 [admissionregistration.v1.ValidatingWebhook omitempty keys=name merge=name
io.k8s.kube-aggregator.pkg.apis.apiregistration.v1.ServiceReference
 namespace 1 string omitempty
 name 2 string omitempty
 port 3 int32 pointer
io.k8s.kube-aggregator.pkg.apis.apiregistration.v1.APIServiceSpec
 service 1 apiregistration.v1.ServiceReference pointer
 group 2 string omitempty
 version 3 string omitempty
 insecureSkipTLSVerify 4 boolean omitempty
 caBundle 5 bytes omitempty
 groupPriorityMinimum 7 int32 always required
 versionPriority 8 int32 always required
io.k8s.kube-aggregator.pkg.apis.apiregistration.v1.APIServiceCondition
 type 1 string always required
 status 2 string always required
 lastTransitionTime 3 time omitempty
 reason 4 string omitempty
 message 5 string omitempty
io.k8s.kube-aggregator.pkg.apis.apiregistration.v1.APIServiceStatus
 conditions 1 [apiregistration.v1.APIServiceCondition omitempty keys=type merge=type
io.k8s.kube-aggregator.pkg.apis.apiregistration.v1.APIService
 apiVersion 0 string omitempty
 kind 0 string omitempty
 metadata 1 meta.v1.ObjectMeta always
 spec 2 apiregistration.v1.APIServiceSpec always
 status 3 apiregistration.v1.APIServiceStatus always
io.k8s.api.apps.v1.ControllerRevision
 apiVersion 0 string omitempty
 kind 0 string omitempty
 metadata 1 meta.v1.ObjectMeta always
 data 2 raw always
 revision 3 int64 always required
io.k8s.api.core.v1.NodeSelectorRequirement
 key 1 string always required
 operator 2 string always required enum=DoesNotExist,Exists,Gt,In,Lt,NotIn
 values 3 [string omitempty
io.k8s.api.core.v1.NodeSelectorTerm atomic
 matchExpressions 1 [core.v1.NodeSelectorRequirement omitempty
 matchFields 2 [core.v1.NodeSelectorRequirement omitempty
io.k8s.api.core.v1.PreferredSchedulingTerm
 weight 1 int32 always required
 preference 2 core.v1.NodeSelectorTerm always required
io.k8s.api.core.v1.NodeSelector atomic
 nodeSelectorTerms 1 [core.v1.NodeSelectorTerm always required
io.k8s.api.core.v1.NodeAffinity
 requiredDuringSchedulingIgnoredDuringExecution 1 core.v1.NodeSelector pointer
 preferredDuringSchedulingIgnoredDuringExecution 2 [core.v1.PreferredSchedulingTerm omitempty
io.k8s.api.core.v1.PodAffinityTerm
 labelSelector 1 meta.v1.LabelSelector pointer
 namespaces 2 [string omitempty
 topologyKey 3 string always required
 namespaceSelector 4 meta.v1.LabelSelector pointer
 matchLabelKeys 5 [string omitempty
 mismatchLabelKeys 6 [string omitempty
io.k8s.api.core.v1.WeightedPodAffinityTerm
 weight 1 int32 always required
 podAffinityTerm 2 core.v1.PodAffinityTerm always required
io.k8s.api.core.v1.PodAffinity
 requiredDuringSchedulingIgnoredDuringExecution 1 [core.v1.PodAffinityTerm omitempty
 preferredDuringSchedulingIgnoredDuringExecution 2 [core.v1.WeightedPodAffinityTerm omitempty
io.k8s.api.core.v1.PodAntiAffinity
 requiredDuringSchedulingIgnoredDuringExecution 1 [core.v1.PodAffinityTerm omitempty
 preferredDuringSchedulingIgnoredDuringExecution 2 [core.v1.WeightedPodAffinityTerm omitempty
io.k8s.api.core.v1.Affinity
 nodeAffinity 1 core.v1.NodeAffinity pointer
 podAffinity 2 core.v1.PodAffinity pointer
 podAntiAffinity 3 core.v1.PodAntiAffinity pointer
io.k8s.api.core.v1.ConfigMapKeySelector atomic
 name 1.1 string omitempty
 key 2 string always required
 optional 3 boolean pointer
io.k8s.api.core.v1.ObjectFieldSelector atomic
 apiVersion 1 string omitempty
 fieldPath 2 string always required
io.k8s.api.core.v1.FileKeySelector atomic
 volumeName 1 string always required
 path 2 string always required
 key 3 string always required
 optional 4 boolean pointer
io.k8s.api.core.v1.ResourceFieldSelector atomic
 containerName 1 string omitempty
 resource 2 string always required
 divisor 3 quantity omitempty
io.k8s.api.core.v1.SecretKeySelector atomic
 name 1.1 string omitempty
 key 2 string always required
 optional 3 boolean pointer
io.k8s.api.core.v1.EnvVarSource
 fieldRef 1 core.v1.ObjectFieldSelector pointer
 resourceFieldRef 2 core.v1.ResourceFieldSelector pointer
 configMapKeyRef 3 core.v1.ConfigMapKeySelector pointer
 secretKeyRef 4 core.v1.SecretKeySelector pointer
 fileKeyRef 5 core.v1.FileKeySelector pointer
io.k8s.api.core.v1.EnvVar
 name 1 string always required
 value 2 string omitempty
 valueFrom 3 core.v1.EnvVarSource pointer
io.k8s.api.core.v1.ConfigMapEnvSource
 name 1.1 string omitempty
 optional 2 boolean pointer
io.k8s.api.core.v1.SecretEnvSource
 name 1.1 string omitempty
 optional 2 boolean pointer
io.k8s.api.core.v1.EnvFromSource
 prefix 1 string omitempty
 configMapRef 2 core.v1.ConfigMapEnvSource pointer
 secretRef 3 core.v1.SecretEnvSource pointer
io.k8s.api.core.v1.ExecAction
 command 1 [string omitempty
io.k8s.api.core.v1.HTTPHeader
 name 1 string always required
 value 2 string always required
io.k8s.api.core.v1.HTTPGetAction
 path 1 string omitempty
 port 2 intOrString always required
 host 3 string omitempty
 scheme 4 string omitempty enum=HTTP,HTTPS
 httpHeaders 5 [core.v1.HTTPHeader omitempty
 protocol 6 string pointer
io.k8s.api.core.v1.SleepAction
 seconds 1 int64 always required
io.k8s.api.core.v1.TCPSocketAction
 port 1 intOrString always required
 host 2 string omitempty
io.k8s.api.core.v1.LifecycleHandler
 exec 1 core.v1.ExecAction pointer
 httpGet 2 core.v1.HTTPGetAction pointer
 tcpSocket 3 core.v1.TCPSocketAction pointer
 sleep 4 core.v1.SleepAction pointer
io.k8s.api.core.v1.Lifecycle
 postStart 1 core.v1.LifecycleHandler pointer
 preStop 2 core.v1.LifecycleHandler pointer
 stopSignal 3 string pointer enum=SIGABRT,SIGALRM,SIGBUS,SIGCHLD,SIGCLD,SIGCONT,SIGFPE,SIGHUP,SIGILL,SIGINT,SIGIO,SIGIOT,SIGKILL,SIGPIPE,SIGPOLL,SIGPROF,SIGPWR,SIGQUIT,SIGRTMAX,SIGRTMAX-1,SIGRTMAX-10,SIGRTMAX-11,SIGRTMAX-12,SIGRTMAX-13,SIGRTMAX-14,SIGRTMAX-2,SIGRTMAX-3,SIGRTMAX-4,SIGRTMAX-5,SIGRTMAX-6,SIGRTMAX-7,SIGRTMAX-8,SIGRTMAX-9,SIGRTMIN,SIGRTMIN+1,SIGRTMIN+10,SIGRTMIN+11,SIGRTMIN+12,SIGRTMIN+13,SIGRTMIN+14,SIGRTMIN+15,SIGRTMIN+2,SIGRTMIN+3,SIGRTMIN+4,SIGRTMIN+5,SIGRTMIN+6,SIGRTMIN+7,SIGRTMIN+8,SIGRTMIN+9,SIGSEGV,SIGSTKFLT,SIGSTOP,SIGSYS,SIGTERM,SIGTRAP,SIGTSTP,SIGTTIN,SIGTTOU,SIGURG,SIGUSR1,SIGUSR2,SIGVTALRM,SIGWINCH,SIGXCPU,SIGXFSZ
io.k8s.api.core.v1.GRPCAction
 port 1 int32 always required
 service 2 string pointer
 mode 3 string pointer
io.k8s.api.core.v1.Probe
 exec 1.1 core.v1.ExecAction pointer
 httpGet 1.2 core.v1.HTTPGetAction pointer
 tcpSocket 1.3 core.v1.TCPSocketAction pointer
 grpc 1.4 core.v1.GRPCAction pointer
 initialDelaySeconds 2 int32 omitempty
 timeoutSeconds 3 int32 omitempty
 periodSeconds 4 int32 omitempty
 successThreshold 5 int32 omitempty
 failureThreshold 6 int32 omitempty
 terminationGracePeriodSeconds 7 int64 pointer
io.k8s.api.core.v1.ContainerPort
 name 1 string omitempty
 hostPort 2 int32 omitempty
 containerPort 3 int32 always required
 protocol 4 string omitempty default="TCP" enum=SCTP,TCP,UDP
 hostIP 5 string omitempty
io.k8s.api.core.v1.ContainerResizePolicy
 resourceName 1 string always required
 restartPolicy 2 string always required
io.k8s.api.core.v1.ResourceClaim
 name 1 string always required
 request 2 string omitempty
io.k8s.api.core.v1.ResourceRequirements
 limits 1 {quantity omitempty
 requests 2 {quantity omitempty
 claims 3 [core.v1.ResourceClaim omitempty keys=name
io.k8s.api.core.v1.ContainerRestartRuleOnExitCodes
 operator 1 string omitempty required
 values 2 [int32 omitempty set
io.k8s.api.core.v1.ContainerRestartRule
 action 1 string omitempty required
 exitCodes 2 core.v1.ContainerRestartRuleOnExitCodes pointer
io.k8s.api.core.v1.AppArmorProfile
 type 1 string always required enum=Localhost,RuntimeDefault,Unconfined
 localhostProfile 2 string pointer
io.k8s.api.core.v1.Capabilities
 add 1 [string omitempty
 drop 2 [string omitempty
io.k8s.api.core.v1.SELinuxOptions
 user 1 string omitempty
 role 2 string omitempty
 type 3 string omitempty
 level 4 string omitempty
io.k8s.api.core.v1.SeccompProfile
 type 1 string always required enum=Localhost,RuntimeDefault,Unconfined
 localhostProfile 2 string pointer
io.k8s.api.core.v1.WindowsSecurityContextOptions
 gmsaCredentialSpecName 1 string pointer
 gmsaCredentialSpec 2 string pointer
 runAsUserName 3 string pointer
 hostProcess 4 boolean pointer
io.k8s.api.core.v1.SecurityContext
 capabilities 1 core.v1.Capabilities pointer
 privileged 2 boolean pointer
 seLinuxOptions 3 core.v1.SELinuxOptions pointer
 windowsOptions 10 core.v1.WindowsSecurityContextOptions pointer
 runAsUser 4 int64 pointer
 runAsGroup 8 int64 pointer
 runAsNonRoot 5 boolean pointer
 readOnlyRootFilesystem 6 boolean pointer
 allowPrivilegeEscalation 7 boolean pointer
 procMount 9 string pointer enum=Default,Unmasked
 seccompProfile 11 core.v1.SeccompProfile pointer
 appArmorProfile 12 core.v1.AppArmorProfile pointer
io.k8s.api.core.v1.VolumeDevice
 name 1 string always required
 devicePath 2 string always required
io.k8s.api.core.v1.VolumeMount
 name 1 string always required
 readOnly 2 boolean omitempty
 recursiveReadOnly 7 string pointer
 mountPath 3 string always required
 subPath 4 string omitempty
 mountPropagation 5 string pointer enum=Bidirectional,HostToContainer,None
 subPathExpr 6 string omitempty
 bindMountOptions 8 [string omitempty set
io.k8s.api.core.v1.Container
 name 1 string always required
 image 2 string omitempty
 command 3 [string omitempty
 args 4 [string omitempty
 workingDir 5 string omitempty
 ports 6 [core.v1.ContainerPort omitempty keys=containerPort,protocol merge=containerPort
 envFrom 19 [core.v1.EnvFromSource omitempty
 env 7 [core.v1.EnvVar omitempty keys=name merge=name
 resources 8 core.v1.ResourceRequirements always
 resizePolicy 23 [core.v1.ContainerResizePolicy omitempty
 restartPolicy 24 string pointer
 restartPolicyRules 25 [core.v1.ContainerRestartRule omitempty
 volumeMounts 9 [core.v1.VolumeMount omitempty keys=mountPath merge=mountPath
 volumeDevices 21 [core.v1.VolumeDevice omitempty keys=devicePath merge=devicePath
 livenessProbe 10 core.v1.Probe pointer
 readinessProbe 11 core.v1.Probe pointer
 startupProbe 22 core.v1.Probe pointer
 lifecycle 12 core.v1.Lifecycle pointer
 terminationMessagePath 13 string omitempty
 terminationMessagePolicy 20 string omitempty enum=FallbackToLogsOnError,File
 imagePullPolicy 14 string omitempty enum=Always,IfNotPresent,Never
 securityContext 15 core.v1.SecurityContext pointer
 stdin 16 boolean omitempty
 stdinOnce 17 boolean omitempty
 tty 18 boolean omitempty
io.k8s.api.core.v1.PodDNSConfigOption
 name 1 string omitempty
 value 2 string pointer
io.k8s.api.core.v1.PodDNSConfig
 nameservers 1 [string omitempty
 searches 2 [string omitempty
 options 3 [core.v1.PodDNSConfigOption omitempty
io.k8s.api.core.v1.EphemeralContainer
 name 1.1 string always required
 image 1.2 string omitempty
 command 1.3 [string omitempty
 args 1.4 [string omitempty
 workingDir 1.5 string omitempty
 ports 1.6 [core.v1.ContainerPort omitempty keys=containerPort,protocol merge=containerPort
 envFrom 1.19 [core.v1.EnvFromSource omitempty
 env 1.7 [core.v1.EnvVar omitempty keys=name merge=name
 resources 1.8 core.v1.ResourceRequirements always
 resizePolicy 1.23 [core.v1.ContainerResizePolicy omitempty
 restartPolicy 1.24 string pointer
 restartPolicyRules 1.25 [core.v1.ContainerRestartRule omitempty
 volumeMounts 1.9 [core.v1.VolumeMount omitempty keys=mountPath merge=mountPath
 volumeDevices 1.21 [core.v1.VolumeDevice omitempty keys=devicePath merge=devicePath
 livenessProbe 1.10 core.v1.Probe pointer
 readinessProbe 1.11 core.v1.Probe pointer
 startupProbe 1.22 core.v1.Probe pointer
 lifecycle 1.12 core.v1.Lifecycle pointer
 terminationMessagePath 1.13 string omitempty
 terminationMessagePolicy 1.20 string omitempty enum=FallbackToLogsOnError,File
 imagePullPolicy 1.14 string omitempty enum=Always,IfNotPresent,Never
 securityContext 1.15 core.v1.SecurityContext pointer
 stdin 1.16 boolean omitempty
 stdinOnce 1.17 boolean omitempty
 tty 1.18 boolean omitempty
 targetContainerName 2 string omitempty
io.k8s.api.core.v1.EvictionResponder atomic
 name 1 string always required
 priority 2 int32 pointer required
io.k8s.api.core.v1.HostAlias
 ip 1 string always required
 hostnames 2 [string omitempty
io.k8s.api.core.v1.LocalObjectReference atomic
 name 1 string omitempty
io.k8s.api.core.v1.PodOS
 name 1 string always required
io.k8s.api.core.v1.PodReadinessGate
 conditionType 1 string always required
io.k8s.api.core.v1.PodResourceClaim
 name 1 string always required
 resourceClaimName 3 string pointer
 resourceClaimTemplateName 4 string pointer
io.k8s.api.core.v1.PodSchedulingGate
 name 1 string always required
io.k8s.api.core.v1.PodSchedulingGroup
 podGroupName 1 string pointer
io.k8s.api.core.v1.Sysctl
 name 1 string always required
 value 2 string always required
io.k8s.api.core.v1.PodSecurityContext
 seLinuxOptions 1 core.v1.SELinuxOptions pointer
 windowsOptions 8 core.v1.WindowsSecurityContextOptions pointer
 runAsUser 2 int64 pointer
 runAsGroup 6 int64 pointer
 runAsNonRoot 3 boolean pointer
 supplementalGroups 4 [int64 omitempty
 supplementalGroupsPolicy 12 string pointer enum=Merge,Strict
 fsGroup 5 int64 pointer
 sysctls 7 [core.v1.Sysctl omitempty
 fsGroupChangePolicy 9 string pointer enum=Always,OnRootMismatch
 seccompProfile 10 core.v1.SeccompProfile pointer
 appArmorProfile 11 core.v1.AppArmorProfile pointer
 seLinuxChangePolicy 13 string pointer
io.k8s.api.core.v1.Toleration
 key 1 string omitempty
 operator 2 string omitempty enum=Equal,Exists
 value 3 string omitempty
 effect 4 string omitempty enum=NoExecute,NoSchedule,PreferNoSchedule
 tolerationSeconds 5 int64 pointer
io.k8s.api.core.v1.TopologySpreadConstraint
 maxSkew 1 int32 always required
 topologyKey 2 string always required
 whenUnsatisfiable 3 string always required enum=DoNotSchedule,ScheduleAnyway
 labelSelector 4 meta.v1.LabelSelector pointer
 minDomains 5 int32 pointer
 nodeAffinityPolicy 6 string pointer enum=Honor,Ignore
 nodeTaintsPolicy 7 string pointer enum=Honor,Ignore
 matchLabelKeys 8 [string omitempty
io.k8s.api.core.v1.AWSElasticBlockStoreVolumeSource
 volumeID 1 string always required
 fsType 2 string omitempty
 partition 3 int32 omitempty
 readOnly 4 boolean omitempty
io.k8s.api.core.v1.AzureDiskVolumeSource
 diskName 1 string always required
 diskURI 2 string always required
 cachingMode 3 string pointer default="ReadWrite" enum=None,ReadOnly,ReadWrite
 fsType 4 string pointer default="ext4"
 readOnly 5 boolean pointer
 kind 6 string pointer default="Shared" enum=Dedicated,Managed,Shared
io.k8s.api.core.v1.AzureFileVolumeSource
 secretName 1 string always required
 shareName 2 string always required
 readOnly 3 boolean omitempty
io.k8s.api.core.v1.CephFSVolumeSource
 monitors 1 [string always required
 path 2 string omitempty
 user 3 string omitempty
 secretFile 4 string omitempty
 secretRef 5 core.v1.LocalObjectReference pointer
 readOnly 6 boolean omitempty
io.k8s.api.core.v1.CinderVolumeSource
 volumeID 1 string always required
 fsType 2 string omitempty
 readOnly 3 boolean omitempty
 secretRef 4 core.v1.LocalObjectReference pointer
io.k8s.api.core.v1.KeyToPath
 key 1 string always required
 path 2 string always required
 mode 3 int32 pointer
 user 4 int64 pointer
io.k8s.api.core.v1.ConfigMapVolumeSource
 name 1.1 string omitempty
 items 2 [core.v1.KeyToPath omitempty
 defaultMode 3 int32 pointer
 optional 4 boolean pointer
 defaultUser 5 int64 pointer
io.k8s.api.core.v1.CSIVolumeSource
 driver 1 string always required
 readOnly 2 boolean pointer
 fsType 3 string pointer
 volumeAttributes 4 {string omitempty
 nodePublishSecretRef 5 core.v1.LocalObjectReference pointer
io.k8s.api.core.v1.DownwardAPIVolumeFile
 path 1 string always required
 fieldRef 2 core.v1.ObjectFieldSelector pointer
 resourceFieldRef 3 core.v1.ResourceFieldSelector pointer
 mode 4 int32 pointer
 user 5 int64 pointer
io.k8s.api.core.v1.DownwardAPIVolumeSource
 items 1 [core.v1.DownwardAPIVolumeFile omitempty
 defaultMode 2 int32 pointer
 defaultUser 3 int64 pointer
io.k8s.api.core.v1.EmptyDirVolumeSource
 medium 1 string omitempty
 sizeLimit 2 quantity pointer
 mode 3 int32 pointer
io.k8s.api.core.v1.TypedLocalObjectReference atomic
 apiGroup 1 string pointer
 kind 2 string always required
 name 3 string always required
io.k8s.api.core.v1.TypedObjectReference
 apiGroup 1 string pointer
 kind 2 string always required
 name 3 string always required
 namespace 4 string pointer
io.k8s.api.core.v1.VolumeResourceRequirements
 limits 1 {quantity omitempty
 requests 2 {quantity omitempty
io.k8s.api.core.v1.PersistentVolumeClaimSpec
 accessModes 1 [string omitempty enum=ReadOnlyMany,ReadWriteMany,ReadWriteOnce,ReadWriteOncePod
 selector 4 meta.v1.LabelSelector pointer
 resources 2 core.v1.VolumeResourceRequirements always
 volumeName 3 string omitempty
 storageClassName 5 string pointer
 volumeMode 6 string pointer enum=Block,Filesystem
 dataSource 7 core.v1.TypedLocalObjectReference pointer
 dataSourceRef 8 core.v1.TypedObjectReference pointer
 volumeAttributesClassName 9 string pointer
io.k8s.api.core.v1.PersistentVolumeClaimTemplate
 metadata 1 meta.v1.ObjectMeta always
 spec 2 core.v1.PersistentVolumeClaimSpec always required
io.k8s.api.core.v1.EphemeralVolumeSource
 volumeClaimTemplate 1 core.v1.PersistentVolumeClaimTemplate pointer
io.k8s.api.core.v1.FCVolumeSource
 targetWWNs 1 [string omitempty
 lun 2 int32 pointer
 fsType 3 string omitempty
 readOnly 4 boolean omitempty
 wwids 5 [string omitempty
io.k8s.api.core.v1.FlexVolumeSource
 driver 1 string always required
 fsType 2 string omitempty
 secretRef 3 core.v1.LocalObjectReference pointer
 readOnly 4 boolean omitempty
 options 5 {string omitempty
io.k8s.api.core.v1.FlockerVolumeSource
 datasetName 1 string omitempty
 datasetUUID 2 string omitempty
io.k8s.api.core.v1.GCEPersistentDiskVolumeSource
 pdName 1 string always required
 fsType 2 string omitempty
 partition 3 int32 omitempty
 readOnly 4 boolean omitempty
io.k8s.api.core.v1.GitRepoVolumeSource
 repository 1 string always required
 revision 2 string omitempty
 directory 3 string omitempty
io.k8s.api.core.v1.GlusterfsVolumeSource
 endpoints 1 string always required
 path 2 string always required
 readOnly 3 boolean omitempty
io.k8s.api.core.v1.HostPathVolumeSource
 path 1 string always required
 type 2 string pointer enum=,BlockDevice,CharDevice,Directory,DirectoryOrCreate,File,FileOrCreate,Socket
io.k8s.api.core.v1.ImageVolumeSource
 reference 1 string omitempty
 pullPolicy 2 string omitempty enum=Always,IfNotPresent,Never
io.k8s.api.core.v1.ISCSIVolumeSource
 targetPortal 1 string always required
 iqn 2 string always required
 lun 3 int32 always required
 iscsiInterface 4 string omitempty default="default"
 fsType 5 string omitempty
 readOnly 6 boolean omitempty
 portals 7 [string omitempty
 chapAuthDiscovery 8 boolean omitempty
 chapAuthSession 11 boolean omitempty
 secretRef 10 core.v1.LocalObjectReference pointer
 initiatorName 12 string pointer
io.k8s.api.core.v1.NFSVolumeSource
 server 1 string always required
 path 2 string always required
 readOnly 3 boolean omitempty
io.k8s.api.core.v1.PersistentVolumeClaimVolumeSource
 claimName 1 string always required
 readOnly 2 boolean omitempty
io.k8s.api.core.v1.PhotonPersistentDiskVolumeSource
 pdID 1 string always required
 fsType 2 string omitempty
io.k8s.api.core.v1.PortworxVolumeSource
 volumeID 1 string always required
 fsType 2 string omitempty
 readOnly 3 boolean omitempty
io.k8s.api.core.v1.ClusterTrustBundleProjection
 name 1 string pointer
 signerName 2 string pointer
 labelSelector 3 meta.v1.LabelSelector pointer
 optional 5 boolean pointer
 path 4 string always required
 user 6 int64 pointer
io.k8s.api.core.v1.ConfigMapProjection
 name 1.1 string omitempty
 items 2 [core.v1.KeyToPath omitempty
 optional 4 boolean pointer
io.k8s.api.core.v1.DownwardAPIProjection
 items 1 [core.v1.DownwardAPIVolumeFile omitempty
io.k8s.api.core.v1.PodCertificateProjection
 signerName 1 string omitempty required
 keyType 2 string omitempty required
 maxExpirationSeconds 3 int32 pointer
 credentialBundlePath 4 string omitempty
 keyPath 5 string omitempty
 certificateChainPath 6 string omitempty
 userAnnotations 7 {string omitempty
 user 8 int64 pointer
io.k8s.api.core.v1.SecretProjection
 name 1.1 string omitempty
 items 2 [core.v1.KeyToPath omitempty
 optional 4 boolean pointer
io.k8s.api.core.v1.ServiceAccountTokenProjection
 audience 1 string omitempty
 expirationSeconds 2 int64 pointer
 path 3 string always required
 user 4 int64 pointer
io.k8s.api.core.v1.VolumeProjection
 secret 1 core.v1.SecretProjection pointer
 downwardAPI 2 core.v1.DownwardAPIProjection pointer
 configMap 3 core.v1.ConfigMapProjection pointer
 serviceAccountToken 4 core.v1.ServiceAccountTokenProjection pointer
 clusterTrustBundle 5 core.v1.ClusterTrustBundleProjection pointer
 podCertificate 6 core.v1.PodCertificateProjection pointer
io.k8s.api.core.v1.ProjectedVolumeSource
 sources 1 [core.v1.VolumeProjection always
 defaultMode 2 int32 pointer
 defaultUser 3 int64 pointer
io.k8s.api.core.v1.QuobyteVolumeSource
 registry 1 string always required
 volume 2 string always required
 readOnly 3 boolean omitempty
 user 4 string omitempty
 group 5 string omitempty
 tenant 6 string omitempty
io.k8s.api.core.v1.RBDVolumeSource
 monitors 1 [string always required
 image 2 string always required
 fsType 3 string omitempty
 pool 4 string omitempty default="rbd"
 user 5 string omitempty default="admin"
 keyring 6 string omitempty default="/etc/ceph/keyring"
 secretRef 7 core.v1.LocalObjectReference pointer
 readOnly 8 boolean omitempty
io.k8s.api.core.v1.ScaleIOVolumeSource
 gateway 1 string always required
 system 2 string always required
 secretRef 3 core.v1.LocalObjectReference pointer required
 sslEnabled 4 boolean omitempty
 protectionDomain 5 string omitempty
 storagePool 6 string omitempty
 storageMode 7 string omitempty default="ThinProvisioned"
 volumeName 8 string omitempty
 fsType 9 string omitempty default="xfs"
 readOnly 10 boolean omitempty
io.k8s.api.core.v1.SecretVolumeSource
 secretName 1 string omitempty
 items 2 [core.v1.KeyToPath omitempty
 defaultMode 3 int32 pointer
 optional 4 boolean pointer
 defaultUser 5 int64 pointer
io.k8s.api.core.v1.StorageOSVolumeSource
 volumeName 1 string omitempty
 volumeNamespace 2 string omitempty
 fsType 3 string omitempty
 readOnly 4 boolean omitempty
 secretRef 5 core.v1.LocalObjectReference pointer
io.k8s.api.core.v1.VsphereVirtualDiskVolumeSource
 volumePath 1 string always required
 fsType 2 string omitempty
 storagePolicyName 3 string omitempty
 storagePolicyID 4 string omitempty
io.k8s.api.core.v1.Volume
 name 1 string always required
 hostPath 2.1 core.v1.HostPathVolumeSource pointer
 emptyDir 2.2 core.v1.EmptyDirVolumeSource pointer
 gcePersistentDisk 2.3 core.v1.GCEPersistentDiskVolumeSource pointer
 awsElasticBlockStore 2.4 core.v1.AWSElasticBlockStoreVolumeSource pointer
 gitRepo 2.5 core.v1.GitRepoVolumeSource pointer
 secret 2.6 core.v1.SecretVolumeSource pointer
 nfs 2.7 core.v1.NFSVolumeSource pointer
 iscsi 2.8 core.v1.ISCSIVolumeSource pointer
 glusterfs 2.9 core.v1.GlusterfsVolumeSource pointer
 persistentVolumeClaim 2.10 core.v1.PersistentVolumeClaimVolumeSource pointer
 rbd 2.11 core.v1.RBDVolumeSource pointer
 flexVolume 2.12 core.v1.FlexVolumeSource pointer
 cinder 2.13 core.v1.CinderVolumeSource pointer
 cephfs 2.14 core.v1.CephFSVolumeSource pointer
 flocker 2.15 core.v1.FlockerVolumeSource pointer
 downwardAPI 2.16 core.v1.DownwardAPIVolumeSource pointer
 fc 2.17 core.v1.FCVolumeSource pointer
 azureFile 2.18 core.v1.AzureFileVolumeSource pointer
 configMap 2.19 core.v1.ConfigMapVolumeSource pointer
 vsphereVolume 2.20 core.v1.VsphereVirtualDiskVolumeSource pointer
 quobyte 2.21 core.v1.QuobyteVolumeSource pointer
 azureDisk 2.22 core.v1.AzureDiskVolumeSource pointer
 photonPersistentDisk 2.23 core.v1.PhotonPersistentDiskVolumeSource pointer
 projected 2.26 core.v1.ProjectedVolumeSource pointer
 portworxVolume 2.24 core.v1.PortworxVolumeSource pointer
 scaleIO 2.25 core.v1.ScaleIOVolumeSource pointer
 storageos 2.27 core.v1.StorageOSVolumeSource pointer
 csi 2.28 core.v1.CSIVolumeSource pointer
 ephemeral 2.29 core.v1.EphemeralVolumeSource pointer
 image 2.30 core.v1.ImageVolumeSource pointer
io.k8s.api.core.v1.PodSpec
 volumes 1 [core.v1.Volume omitempty keys=name merge=name retainKeys
 initContainers 20 [core.v1.Container omitempty keys=name merge=name
 containers 2 [core.v1.Container always required keys=name merge=name
 ephemeralContainers 34 [core.v1.EphemeralContainer omitempty keys=name merge=name
 restartPolicy 3 string omitempty enum=Always,Never,OnFailure
 terminationGracePeriodSeconds 4 int64 pointer
 activeDeadlineSeconds 5 int64 pointer
 dnsPolicy 6 string omitempty enum=ClusterFirst,ClusterFirstWithHostNet,Default,None
 nodeSelector 7 {string omitempty atomic
 serviceAccountName 8 string omitempty
 serviceAccount 9 string omitempty
 automountServiceAccountToken 21 boolean pointer
 nodeName 10 string omitempty
 hostNetwork 11 boolean omitempty
 hostPID 12 boolean omitempty
 hostIPC 13 boolean omitempty
 shareProcessNamespace 27 boolean pointer
 securityContext 14 core.v1.PodSecurityContext pointer
 imagePullSecrets 15 [core.v1.LocalObjectReference omitempty keys=name merge=name
 hostname 16 string omitempty
 subdomain 17 string omitempty
 affinity 18 core.v1.Affinity pointer
 schedulerName 19 string omitempty
 tolerations 22 [core.v1.Toleration omitempty
 hostAliases 23 [core.v1.HostAlias omitempty keys=ip merge=ip
 priorityClassName 24 string omitempty
 priority 25 int32 pointer
 dnsConfig 26 core.v1.PodDNSConfig pointer
 readinessGates 28 [core.v1.PodReadinessGate omitempty
 runtimeClassName 29 string pointer
 enableServiceLinks 30 boolean pointer
 preemptionPolicy 31 string pointer enum=Never,PreemptLowerPriority
 overhead 32 {quantity omitempty
 topologySpreadConstraints 33 [core.v1.TopologySpreadConstraint omitempty keys=topologyKey,whenUnsatisfiable merge=topologyKey
 setHostnameAsFQDN 35 boolean pointer
 os 36 core.v1.PodOS pointer
 hostUsers 37 boolean pointer
 schedulingGates 38 [core.v1.PodSchedulingGate omitempty keys=name merge=name
 resourceClaims 39 [core.v1.PodResourceClaim omitempty keys=name merge=name retainKeys
 resources 40 core.v1.ResourceRequirements pointer
 hostnameOverride 41 string pointer
 schedulingGroup 43 core.v1.PodSchedulingGroup pointer
 evictionResponders 44 [core.v1.EvictionResponder omitempty keys=name merge=name
io.k8s.api.core.v1.PodTemplateSpec
 metadata 1 meta.v1.ObjectMeta always
 spec 2 core.v1.PodSpec always
io.k8s.api.apps.v1.RollingUpdateDaemonSet
 maxUnavailable 1 intOrString pointer
 maxSurge 2 intOrString pointer
io.k8s.api.apps.v1.DaemonSetUpdateStrategy
 type 1 string omitempty enum=OnDelete,RollingUpdate
 rollingUpdate 2 apps.v1.RollingUpdateDaemonSet pointer
io.k8s.api.apps.v1.DaemonSetSpec
 selector 1 meta.v1.LabelSelector pointer required
 template 2 core.v1.PodTemplateSpec always required
 updateStrategy 3 apps.v1.DaemonSetUpdateStrategy always
 minReadySeconds 4 int32 omitempty
 revisionHistoryLimit 6 int32 pointer
io.k8s.api.apps.v1.DaemonSetCondition
 type 1 string always required
 status 2 string always required
 lastTransitionTime 3 time omitempty
 reason 4 string omitempty
 message 5 string omitempty
io.k8s.api.apps.v1.DaemonSetStatus
 currentNumberScheduled 1 int32 always required
 numberMisscheduled 2 int32 always required
 desiredNumberScheduled 3 int32 always required
 numberReady 4 int32 always required
 observedGeneration 5 int64 omitempty
 updatedNumberScheduled 6 int32 omitempty
 numberAvailable 7 int32 omitempty
 numberUnavailable 8 int32 omitempty
 collisionCount 9 int32 pointer
 conditions 10 [apps.v1.DaemonSetCondition omitempty keys=type merge=type
io.k8s.api.apps.v1.DaemonSet
 apiVersion 0 string omitempty
 kind 0 string omitempty
 metadata 1 meta.v1.ObjectMeta always
 spec 2 apps.v1.DaemonSetSpec always
 status 3 apps.v1.DaemonSetStatus always
io.k8s.api.apps.v1.RollingUpdateDeployment
 maxUnavailable 1 intOrString pointer
 maxSurge 2 intOrString pointer
io.k8s.api.apps.v1.DeploymentStrategy
 type 1 string omitempty enum=Recreate,RollingUpdate
 rollingUpdate 2 apps.v1.RollingUpdateDeployment pointer
io.k8s.api.apps.v1.DeploymentSpec
 replicas 1 int32 pointer
 selector 2 meta.v1.LabelSelector pointer required
 template 3 core.v1.PodTemplateSpec always required
 strategy 4 apps.v1.DeploymentStrategy always retainKeys
 minReadySeconds 5 int32 omitempty
 revisionHistoryLimit 6 int32 pointer
 paused 7 boolean omitempty
 progressDeadlineSeconds 9 int32 pointer
io.k8s.api.apps.v1.DeploymentCondition
 type 1 string always required
 status 2 string always required
 lastUpdateTime 6 time omitempty
 lastTransitionTime 7 time omitempty
 reason 4 string omitempty
 message 5 string omitempty
io.k8s.api.apps.v1.DeploymentStatus
 observedGeneration 1 int64 omitempty
 replicas 2 int32 omitempty
 updatedReplicas 3 int32 omitempty
 readyReplicas 7 int32 omitempty
 availableReplicas 4 int32 omitempty
 unavailableReplicas 5 int32 omitempty
 terminatingReplicas 9 int32 pointer
 conditions 6 [apps.v1.DeploymentCondition omitempty keys=type merge=type
 collisionCount 8 int32 pointer
io.k8s.api.apps.v1.Deployment
 apiVersion 0 string omitempty
 kind 0 string omitempty
 metadata 1 meta.v1.ObjectMeta always
 spec 2 apps.v1.DeploymentSpec always
 status 3 apps.v1.DeploymentStatus always
io.k8s.api.apps.v1.ReplicaSetSpec
 replicas 1 int32 pointer
 minReadySeconds 4 int32 omitempty
 selector 2 meta.v1.LabelSelector pointer required
 template 3 core.v1.PodTemplateSpec always
io.k8s.api.apps.v1.ReplicaSetCondition
 type 1 string always required
 status 2 string always required
 lastTransitionTime 3 time omitempty
 reason 4 string omitempty
 message 5 string omitempty
io.k8s.api.apps.v1.ReplicaSetStatus
 replicas 1 int32 always required
 fullyLabeledReplicas 2 int32 omitempty
 readyReplicas 4 int32 omitempty
 availableReplicas 5 int32 omitempty
 terminatingReplicas 7 int32 pointer
 observedGeneration 3 int64 omitempty
 conditions 6 [apps.v1.ReplicaSetCondition omitempty keys=type merge=type
io.k8s.api.apps.v1.ReplicaSet
 apiVersion 0 string omitempty
 kind 0 string omitempty
 metadata 1 meta.v1.ObjectMeta always
 spec 2 apps.v1.ReplicaSetSpec always
 status 3 apps.v1.ReplicaSetStatus always
io.k8s.api.apps.v1.StatefulSetOrdinals
 start 1 int32 always
io.k8s.api.apps.v1.StatefulSetPersistentVolumeClaimRetentionPolicy
 whenDeleted 1 string omitempty
 whenScaled 2 string omitempty
io.k8s.api.apps.v1.RollingUpdateStatefulSetStrategy
 partition 1 int32 pointer
 maxUnavailable 2 intOrString pointer
io.k8s.api.apps.v1.StatefulSetUpdateStrategy
 type 1 string omitempty enum=OnDelete,RollingUpdate
 rollingUpdate 2 apps.v1.RollingUpdateStatefulSetStrategy pointer
io.k8s.api.core.v1.PersistentVolumeClaimCondition
 type 1 string always required
 status 2 string always required
 lastProbeTime 3 time omitempty
 lastTransitionTime 4 time omitempty
 reason 5 string omitempty
 message 6 string omitempty
io.k8s.api.core.v1.VolumeHealthCondition
 status 1 string always required
 reason 2 string always required
 message 3 string omitempty
io.k8s.api.core.v1.VolumeHealthStatus
 healthConditions 1 [core.v1.VolumeHealthCondition omitempty keys=status,reason merge=status
 lastTransitionTime 2 time omitempty
io.k8s.api.core.v1.ModifyVolumeStatus
 targetVolumeAttributesClassName 1 string omitempty
 status 2 string always required enum=InProgress,Infeasible,Pending
io.k8s.api.core.v1.PersistentVolumeClaimStatus
 phase 1 string omitempty enum=Bound,Lost,Pending
 accessModes 2 [string omitempty enum=ReadOnlyMany,ReadWriteMany,ReadWriteOnce,ReadWriteOncePod
 capacity 3 {quantity omitempty
 conditions 4 [core.v1.PersistentVolumeClaimCondition omitempty keys=type merge=type
 allocatedResources 5 {quantity omitempty
 allocatedResourceStatuses 7 {string omitempty granular
 currentVolumeAttributesClassName 8 string pointer
 modifyVolumeStatus 9 core.v1.ModifyVolumeStatus pointer
 healthStatus 10 core.v1.VolumeHealthStatus pointer
io.k8s.api.core.v1.PersistentVolumeClaim
 apiVersion 0 string omitempty
 kind 0 string omitempty
 metadata 1 meta.v1.ObjectMeta always
 spec 2 core.v1.PersistentVolumeClaimSpec always
 status 3 core.v1.PersistentVolumeClaimStatus always
io.k8s.api.apps.v1.StatefulSetSpec
 replicas 1 int32 pointer
 selector 2 meta.v1.LabelSelector pointer required
 template 3 core.v1.PodTemplateSpec always required
 volumeClaimTemplates 4 [core.v1.PersistentVolumeClaim omitempty
 serviceName 5 string always
 podManagementPolicy 6 string omitempty enum=OrderedReady,Parallel
 updateStrategy 7 apps.v1.StatefulSetUpdateStrategy always
 revisionHistoryLimit 8 int32 pointer
 minReadySeconds 9 int32 omitempty
 persistentVolumeClaimRetentionPolicy 10 apps.v1.StatefulSetPersistentVolumeClaimRetentionPolicy pointer
 ordinals 11 apps.v1.StatefulSetOrdinals pointer
io.k8s.api.apps.v1.StatefulSetCondition
 type 1 string always required
 status 2 string always required
 lastTransitionTime 3 time omitempty
 reason 4 string omitempty
 message 5 string omitempty
io.k8s.api.apps.v1.StatefulSetStatus
 observedGeneration 1 int64 omitempty
 replicas 2 int32 always required
 readyReplicas 3 int32 omitempty
 currentReplicas 4 int32 omitempty
 updatedReplicas 5 int32 omitempty
 currentRevision 6 string omitempty
 updateRevision 7 string omitempty
 collisionCount 9 int32 pointer
 conditions 10 [apps.v1.StatefulSetCondition omitempty keys=type merge=type
 availableReplicas 11 int32 always
io.k8s.api.apps.v1.StatefulSet
 apiVersion 0 string omitempty
 kind 0 string omitempty
 metadata 1 meta.v1.ObjectMeta always
 spec 2 apps.v1.StatefulSetSpec always
 status 3 apps.v1.StatefulSetStatus always
io.k8s.api.autoscaling.v1.CrossVersionObjectReference atomic
 kind 1 string always required
 name 2 string always required
 apiVersion 3 string omitempty
io.k8s.api.autoscaling.v1.HorizontalPodAutoscalerSpec
 scaleTargetRef 1 autoscaling.v1.CrossVersionObjectReference always required
 minReplicas 2 int32 pointer
 maxReplicas 3 int32 always required
 targetCPUUtilizationPercentage 4 int32 pointer
io.k8s.api.autoscaling.v1.HorizontalPodAutoscalerStatus
 observedGeneration 1 int64 pointer
 lastScaleTime 2 time pointer
 currentReplicas 3 int32 always required
 desiredReplicas 4 int32 always required
 currentCPUUtilizationPercentage 5 int32 pointer
io.k8s.api.autoscaling.v1.HorizontalPodAutoscaler
 apiVersion 0 string omitempty
 kind 0 string omitempty
 metadata 1 meta.v1.ObjectMeta always
 spec 2 autoscaling.v1.HorizontalPodAutoscalerSpec always
 status 3 autoscaling.v1.HorizontalPodAutoscalerStatus always
io.k8s.api.autoscaling.v2.HPAScalingPolicy
 type 1 string always required
 value 2 int32 always required
 periodSeconds 3 int32 always required
io.k8s.api.autoscaling.v2.HPAScalingRules
 stabilizationWindowSeconds 3 int32 pointer
 selectPolicy 1 string pointer
 policies 2 [autoscaling.v2.HPAScalingPolicy omitempty
 tolerance 4 quantity pointer
io.k8s.api.autoscaling.v2.HorizontalPodAutoscalerBehavior
 scaleUp 1 autoscaling.v2.HPAScalingRules pointer
 scaleDown 2 autoscaling.v2.HPAScalingRules pointer
io.k8s.api.autoscaling.v2.MetricTarget
 type 1 string always required
 value 2 quantity pointer
 averageValue 3 quantity pointer
 averageUtilization 4 int32 pointer
io.k8s.api.autoscaling.v2.ContainerResourceMetricSource
 name 1 string always required
 target 2 autoscaling.v2.MetricTarget always required
 container 3 string always required
io.k8s.api.autoscaling.v2.MetricIdentifier
 name 1 string always required
 selector 2 meta.v1.LabelSelector pointer
io.k8s.api.autoscaling.v2.ExternalMetricSource
 metric 1 autoscaling.v2.MetricIdentifier always required
 target 2 autoscaling.v2.MetricTarget always required
io.k8s.api.autoscaling.v2.CrossVersionObjectReference
 kind 1 string always required
 name 2 string always required
 apiVersion 3 string omitempty
io.k8s.api.autoscaling.v2.ObjectMetricSource
 describedObject 1 autoscaling.v2.CrossVersionObjectReference always required
 target 2 autoscaling.v2.MetricTarget always required
 metric 3 autoscaling.v2.MetricIdentifier always required
io.k8s.api.autoscaling.v2.PodsMetricSource
 metric 1 autoscaling.v2.MetricIdentifier always required
 target 2 autoscaling.v2.MetricTarget always required
io.k8s.api.autoscaling.v2.ResourceMetricSource
 name 1 string always required
 target 2 autoscaling.v2.MetricTarget always required
io.k8s.api.autoscaling.v2.MetricSpec
 type 1 string always required
 object 2 autoscaling.v2.ObjectMetricSource pointer
 pods 3 autoscaling.v2.PodsMetricSource pointer
 resource 4 autoscaling.v2.ResourceMetricSource pointer
 containerResource 7 autoscaling.v2.ContainerResourceMetricSource pointer
 external 5 autoscaling.v2.ExternalMetricSource pointer
io.k8s.api.autoscaling.v2.HorizontalPodAutoscalerSpec
 scaleTargetRef 1 autoscaling.v2.CrossVersionObjectReference always required
 minReplicas 2 int32 pointer
 maxReplicas 3 int32 always required
 metrics 4 [autoscaling.v2.MetricSpec omitempty
 behavior 5 autoscaling.v2.HorizontalPodAutoscalerBehavior pointer
io.k8s.api.autoscaling.v2.HorizontalPodAutoscalerCondition
 type 1 string always required
 status 2 string always required
 lastTransitionTime 3 time omitempty
 reason 4 string omitempty
 message 5 string omitempty
 observedGeneration 6 int64 pointer
io.k8s.api.autoscaling.v2.MetricValueStatus
 value 1 quantity pointer
 averageValue 2 quantity pointer
 averageUtilization 3 int32 pointer
io.k8s.api.autoscaling.v2.ContainerResourceMetricStatus
 name 1 string always required
 current 2 autoscaling.v2.MetricValueStatus always required
 container 3 string always required
io.k8s.api.autoscaling.v2.ExternalMetricStatus
 metric 1 autoscaling.v2.MetricIdentifier always required
 current 2 autoscaling.v2.MetricValueStatus always required
io.k8s.api.autoscaling.v2.ObjectMetricStatus
 metric 1 autoscaling.v2.MetricIdentifier always required
 current 2 autoscaling.v2.MetricValueStatus always required
 describedObject 3 autoscaling.v2.CrossVersionObjectReference always required
io.k8s.api.autoscaling.v2.PodsMetricStatus
 metric 1 autoscaling.v2.MetricIdentifier always required
 current 2 autoscaling.v2.MetricValueStatus always required
io.k8s.api.autoscaling.v2.ResourceMetricStatus
 name 1 string always required
 current 2 autoscaling.v2.MetricValueStatus always required
io.k8s.api.autoscaling.v2.MetricStatus
 type 1 string always required
 object 2 autoscaling.v2.ObjectMetricStatus pointer
 pods 3 autoscaling.v2.PodsMetricStatus pointer
 resource 4 autoscaling.v2.ResourceMetricStatus pointer
 containerResource 7 autoscaling.v2.ContainerResourceMetricStatus pointer
 external 5 autoscaling.v2.ExternalMetricStatus pointer
io.k8s.api.autoscaling.v2.HorizontalPodAutoscalerStatus
 observedGeneration 1 int64 pointer
 lastScaleTime 2 time pointer
 currentReplicas 3 int32 omitempty
 desiredReplicas 4 int32 always required
 currentMetrics 5 [autoscaling.v2.MetricStatus always
 conditions 6 [autoscaling.v2.HorizontalPodAutoscalerCondition omitempty keys=type merge=type
io.k8s.api.autoscaling.v2.HorizontalPodAutoscaler
 apiVersion 0 string omitempty
 kind 0 string omitempty
 metadata 1 meta.v1.ObjectMeta always
 spec 2 autoscaling.v2.HorizontalPodAutoscalerSpec always
 status 3 autoscaling.v2.HorizontalPodAutoscalerStatus always
io.k8s.api.batch.v1.PodFailurePolicyOnExitCodesRequirement
 containerName 1 string pointer
 operator 2 string always required enum=In,NotIn
 values 3 [int32 always required set
io.k8s.api.batch.v1.PodFailurePolicyOnPodConditionsPattern
 type 1 string always required
 status 2 string always required
io.k8s.api.batch.v1.PodFailurePolicyRule
 action 1 string always required enum=Count,FailIndex,FailJob,Ignore
 onExitCodes 2 batch.v1.PodFailurePolicyOnExitCodesRequirement pointer
 onPodConditions 3 [batch.v1.PodFailurePolicyOnPodConditionsPattern omitempty
io.k8s.api.batch.v1.PodFailurePolicy
 rules 1 [batch.v1.PodFailurePolicyRule always required
io.k8s.api.scheduling.v1alpha3.WorkloadPodGroupAllDisruptionMode
io.k8s.api.scheduling.v1alpha3.WorkloadPodGroupSingleDisruptionMode
io.k8s.api.scheduling.v1alpha3.WorkloadPodGroupDisruptionMode
 single 1 scheduling.v1alpha3.WorkloadPodGroupSingleDisruptionMode pointer
 all 2 scheduling.v1alpha3.WorkloadPodGroupAllDisruptionMode pointer
io.k8s.api.scheduling.v1alpha3.WorkloadPodGroupResourceClaim
 name 1 string always required
 resourceClaimName 2 string pointer
 resourceClaimTemplateName 3 string pointer
io.k8s.api.scheduling.v1alpha3.TopologyConstraint
 key 1 string always required
io.k8s.api.scheduling.v1alpha3.WorkloadPodGroupSchedulingConstraints
 topology 1 [scheduling.v1alpha3.TopologyConstraint omitempty
io.k8s.api.scheduling.v1alpha3.WorkloadPodGroupBasicSchedulingPolicy
io.k8s.api.scheduling.v1alpha3.WorkloadPodGroupGangSchedulingPolicy
 minCount 1 int32 pointer
io.k8s.api.scheduling.v1alpha3.WorkloadPodGroupSchedulingPolicy
 basic 1 scheduling.v1alpha3.WorkloadPodGroupBasicSchedulingPolicy pointer
 gang 2 scheduling.v1alpha3.WorkloadPodGroupGangSchedulingPolicy pointer
io.k8s.api.batch.v1.JobSchedulingConfiguration
 schedulingPolicy 1 scheduling.v1alpha3.WorkloadPodGroupSchedulingPolicy pointer
 schedulingConstraints 2 scheduling.v1alpha3.WorkloadPodGroupSchedulingConstraints pointer
 disruptionMode 3 scheduling.v1alpha3.WorkloadPodGroupDisruptionMode pointer
 resourceClaims 4 [scheduling.v1alpha3.WorkloadPodGroupResourceClaim omitempty keys=name merge=name
io.k8s.api.batch.v1.SuccessPolicyRule
 succeededIndexes 1 string pointer
 succeededCount 2 int32 pointer
io.k8s.api.batch.v1.SuccessPolicy
 rules 1 [batch.v1.SuccessPolicyRule always required
io.k8s.api.batch.v1.JobSpec
 parallelism 1 int32 pointer
 completions 2 int32 pointer
 activeDeadlineSeconds 3 int64 pointer
 podFailurePolicy 11 batch.v1.PodFailurePolicy pointer
 successPolicy 16 batch.v1.SuccessPolicy pointer
 backoffLimit 7 int32 pointer
 backoffLimitPerIndex 12 int32 pointer
 maxFailedIndexes 13 int32 pointer
 selector 4 meta.v1.LabelSelector pointer
 manualSelector 5 boolean pointer
 template 6 core.v1.PodTemplateSpec always required
 ttlSecondsAfterFinished 8 int32 pointer
 completionMode 9 string pointer enum=Indexed,NonIndexed
 suspend 10 boolean pointer
 podReplacementPolicy 14 string pointer enum=Failed,TerminatingOrFailed
 managedBy 15 string pointer
 scheduling 17 batch.v1.JobSchedulingConfiguration pointer
io.k8s.api.batch.v1.JobTemplateSpec
 metadata 1 meta.v1.ObjectMeta always
 spec 2 batch.v1.JobSpec always
io.k8s.api.batch.v1.CronJobSpec
 schedule 1 string always required
 timeZone 8 string pointer
 startingDeadlineSeconds 2 int64 pointer
 concurrencyPolicy 3 string omitempty enum=Allow,Forbid,Replace
 suspend 4 boolean pointer
 jobTemplate 5 batch.v1.JobTemplateSpec always required
 successfulJobsHistoryLimit 6 int32 pointer
 failedJobsHistoryLimit 7 int32 pointer
io.k8s.api.core.v1.ObjectReference atomic
 kind 1 string omitempty
 namespace 2 string omitempty
 name 3 string omitempty
 uid 4 string omitempty
 apiVersion 5 string omitempty
 resourceVersion 6 string omitempty
 fieldPath 7 string omitempty
io.k8s.api.batch.v1.CronJobStatus
 active 1 [core.v1.ObjectReference omitempty
 lastScheduleTime 4 time pointer
 lastSuccessfulTime 5 time pointer
io.k8s.api.batch.v1.CronJob
 apiVersion 0 string omitempty
 kind 0 string omitempty
 metadata 1 meta.v1.ObjectMeta always
 spec 2 batch.v1.CronJobSpec always
 status 3 batch.v1.CronJobStatus always
io.k8s.api.batch.v1.JobCondition
 type 1 string always required
 status 2 string always required
 lastProbeTime 3 time omitempty
 lastTransitionTime 4 time omitempty
 reason 5 string omitempty
 message 6 string omitempty
io.k8s.api.batch.v1.UncountedTerminatedPods
 succeeded 1 [string omitempty set
 failed 2 [string omitempty set
io.k8s.api.batch.v1.JobStatus
 conditions 1 [batch.v1.JobCondition omitempty merge=type
 startTime 2 time pointer
 completionTime 3 time pointer
 active 4 int32 omitempty
 succeeded 5 int32 omitempty
 failed 6 int32 omitempty
 terminating 11 int32 pointer
 completedIndexes 7 string omitempty
 failedIndexes 10 string pointer
 uncountedTerminatedPods 8 batch.v1.UncountedTerminatedPods pointer
 ready 9 int32 pointer
io.k8s.api.batch.v1.Job
 apiVersion 0 string omitempty
 kind 0 string omitempty
 metadata 1 meta.v1.ObjectMeta always
 spec 2 batch.v1.JobSpec always
 status 3 batch.v1.JobStatus always
io.k8s.api.certificates.v1.CertificateSigningRequestSpec
 request 1 bytes always required
 signerName 7 string always required
 expirationSeconds 8 int32 pointer
 usages 5 [string omitempty enum=any,cert~sign,client~auth,code~signing,content~commitment,crl~sign,data~encipherment,decipher~only,digital~signature,email~protection,encipher~only,ipsec~end~system,ipsec~tunnel,ipsec~user,key~agreement,key~encipherment,microsoft~sgc,netscape~sgc,ocsp~signing,s/mime,server~auth,signing,timestamping
 username 2 string omitempty
 uid 3 string omitempty
 groups 4 [string omitempty
 extra 6 {[string omitempty
io.k8s.api.certificates.v1.CertificateSigningRequestCondition
 type 1 string always required
 status 6 string always required
 reason 2 string omitempty
 message 3 string omitempty
 lastUpdateTime 4 time omitempty
 lastTransitionTime 5 time omitempty
io.k8s.api.certificates.v1.CertificateSigningRequestStatus
 conditions 1 [certificates.v1.CertificateSigningRequestCondition omitempty keys=type
 certificate 2 bytes omitempty
io.k8s.api.certificates.v1.CertificateSigningRequest
 apiVersion 0 string omitempty
 kind 0 string omitempty
 metadata 1 meta.v1.ObjectMeta always
 spec 2 certificates.v1.CertificateSigningRequestSpec always required
 status 3 certificates.v1.CertificateSigningRequestStatus always
io.k8s.api.coordination.v1.LeaseSpec
 holderIdentity 1 string pointer
 leaseDurationSeconds 2 int32 pointer
 acquireTime 3 microTime pointer
 renewTime 4 microTime pointer
 leaseTransitions 5 int32 pointer
 strategy 6 string pointer
 preferredHolder 7 string pointer
io.k8s.api.coordination.v1.Lease
 apiVersion 0 string omitempty
 kind 0 string omitempty
 metadata 1 meta.v1.ObjectMeta always
 spec 2 coordination.v1.LeaseSpec always
io.k8s.api.discovery.v1.EndpointConditions
 ready 1 boolean pointer
 serving 2 boolean pointer
 terminating 3 boolean pointer
io.k8s.api.discovery.v1.ForNode
 name 1 string always required
io.k8s.api.discovery.v1.ForZone
 name 1 string always required
io.k8s.api.discovery.v1.EndpointHints
 forZones 1 [discovery.v1.ForZone omitempty
 forNodes 2 [discovery.v1.ForNode omitempty
io.k8s.api.discovery.v1.Endpoint
 addresses 1 [string always required set
 conditions 2 discovery.v1.EndpointConditions always
 hostname 3 string pointer
 targetRef 4 core.v1.ObjectReference pointer
 deprecatedTopology 5 {string omitempty
 nodeName 6 string pointer
 zone 7 string pointer
 hints 8 discovery.v1.EndpointHints pointer
io.k8s.api.discovery.v1.EndpointPort atomic
 name 1 string pointer
 protocol 2 string pointer enum=SCTP,TCP,UDP
 port 3 int32 pointer
 appProtocol 4 string pointer
io.k8s.api.discovery.v1.EndpointSlice
 apiVersion 0 string omitempty
 kind 0 string omitempty
 metadata 1 meta.v1.ObjectMeta always
 addressType 4 string always required enum=FQDN,IPv4,IPv6
 endpoints 2 [discovery.v1.Endpoint always required
 ports 3 [discovery.v1.EndpointPort always
io.k8s.api.core.v1.EventSource
 component 1 string omitempty
 host 2 string omitempty
io.k8s.api.events.v1.EventSeries
 count 1 int32 always required
 lastObservedTime 2 microTime always required
io.k8s.api.events.v1.Event
 apiVersion 0 string omitempty
 kind 0 string omitempty
 metadata 1 meta.v1.ObjectMeta always
 eventTime 2 microTime always required
 series 3 events.v1.EventSeries pointer
 reportingController 4 string omitempty
 reportingInstance 5 string omitempty
 action 6 string omitempty
 reason 7 string omitempty
 regarding 8 core.v1.ObjectReference always
 related 9 core.v1.ObjectReference pointer
 note 10 string omitempty
 type 11 string omitempty
 deprecatedSource 12 core.v1.EventSource always
 deprecatedFirstTimestamp 13 time omitempty
 deprecatedLastTimestamp 14 time omitempty
 deprecatedCount 15 int32 omitempty
io.k8s.api.flowcontrol.v1.FlowDistinguisherMethod
 type 1 string always required
io.k8s.api.flowcontrol.v1.PriorityLevelConfigurationReference
 name 1 string always required
io.k8s.api.flowcontrol.v1.NonResourcePolicyRule
 verbs 1 [string always required set
 nonResourceURLs 6 [string always required set
io.k8s.api.flowcontrol.v1.ResourcePolicyRule
 verbs 1 [string always required set
 apiGroups 2 [string always required set
 resources 3 [string always required set
 clusterScope 4 boolean omitempty
 namespaces 5 [string always set
io.k8s.api.flowcontrol.v1.GroupSubject
 name 1 string always required
io.k8s.api.flowcontrol.v1.ServiceAccountSubject
 namespace 1 string always required
 name 2 string always required
io.k8s.api.flowcontrol.v1.UserSubject
 name 1 string always required
io.k8s.api.flowcontrol.v1.Subject
 kind 1 string always required
 user 2 flowcontrol.v1.UserSubject pointer
 group 3 flowcontrol.v1.GroupSubject pointer
 serviceAccount 4 flowcontrol.v1.ServiceAccountSubject pointer
io.k8s.api.flowcontrol.v1.PolicyRulesWithSubjects
 subjects 1 [flowcontrol.v1.Subject always required
 resourceRules 2 [flowcontrol.v1.ResourcePolicyRule omitempty
 nonResourceRules 3 [flowcontrol.v1.NonResourcePolicyRule omitempty
io.k8s.api.flowcontrol.v1.FlowSchemaSpec
 priorityLevelConfiguration 1 flowcontrol.v1.PriorityLevelConfigurationReference always required
 matchingPrecedence 2 int32 always
 distinguisherMethod 3 flowcontrol.v1.FlowDistinguisherMethod pointer
 rules 4 [flowcontrol.v1.PolicyRulesWithSubjects omitempty
io.k8s.api.flowcontrol.v1.FlowSchemaCondition
 type 1 string omitempty
 status 2 string omitempty
 lastTransitionTime 3 time omitempty
 reason 4 string omitempty
 message 5 string omitempty
io.k8s.api.flowcontrol.v1.FlowSchemaStatus
 conditions 1 [flowcontrol.v1.FlowSchemaCondition omitempty keys=type merge=type
io.k8s.api.flowcontrol.v1.FlowSchema
 apiVersion 0 string omitempty
 kind 0 string omitempty
 metadata 1 meta.v1.ObjectMeta always
 spec 2 flowcontrol.v1.FlowSchemaSpec always
 status 3 flowcontrol.v1.FlowSchemaStatus always
io.k8s.api.flowcontrol.v1.ExemptPriorityLevelConfiguration
 nominalConcurrencyShares 1 int32 pointer
 lendablePercent 2 int32 pointer
io.k8s.api.flowcontrol.v1.QueuingConfiguration
 queues 1 int32 always
 handSize 2 int32 always
 queueLengthLimit 3 int32 always
io.k8s.api.flowcontrol.v1.LimitResponse
 type 1 string always required
 queuing 2 flowcontrol.v1.QueuingConfiguration pointer
io.k8s.api.flowcontrol.v1.LimitedPriorityLevelConfiguration
 nominalConcurrencyShares 1 int32 pointer
 limitResponse 2 flowcontrol.v1.LimitResponse always
 lendablePercent 3 int32 pointer
 borrowingLimitPercent 4 int32 pointer
io.k8s.api.flowcontrol.v1.PriorityLevelConfigurationSpec
 type 1 string always required
 limited 2 flowcontrol.v1.LimitedPriorityLevelConfiguration pointer
 exempt 3 flowcontrol.v1.ExemptPriorityLevelConfiguration pointer
io.k8s.api.flowcontrol.v1.PriorityLevelConfigurationCondition
 type 1 string omitempty
 status 2 string omitempty
 lastTransitionTime 3 time omitempty
 reason 4 string omitempty
 message 5 string omitempty
io.k8s.api.flowcontrol.v1.PriorityLevelConfigurationStatus
 conditions 1 [flowcontrol.v1.PriorityLevelConfigurationCondition omitempty keys=type merge=type
io.k8s.api.flowcontrol.v1.PriorityLevelConfiguration
 apiVersion 0 string omitempty
 kind 0 string omitempty
 metadata 1 meta.v1.ObjectMeta always
 spec 2 flowcontrol.v1.PriorityLevelConfigurationSpec always
 status 3 flowcontrol.v1.PriorityLevelConfigurationStatus always
io.k8s.api.networking.v1.IngressClassParametersReference
 apiGroup 1 string pointer
 kind 2 string always required
 name 3 string always required
 scope 4 string pointer
 namespace 5 string pointer
io.k8s.api.networking.v1.IngressClassSpec
 controller 1 string omitempty
 parameters 2 networking.v1.IngressClassParametersReference pointer
io.k8s.api.networking.v1.IngressClass
 apiVersion 0 string omitempty
 kind 0 string omitempty
 metadata 1 meta.v1.ObjectMeta always
 spec 2 networking.v1.IngressClassSpec always
io.k8s.api.networking.v1.ServiceBackendPort atomic
 name 1 string omitempty
 number 2 int32 omitempty
io.k8s.api.networking.v1.IngressServiceBackend
 name 1 string always required
 port 2 networking.v1.ServiceBackendPort always
io.k8s.api.networking.v1.IngressBackend
 service 4 networking.v1.IngressServiceBackend pointer
 resource 3 core.v1.TypedLocalObjectReference pointer
io.k8s.api.networking.v1.HTTPIngressPath
 path 1 string omitempty
 pathType 3 string pointer required enum=Exact,ImplementationSpecific,Prefix
 backend 2 networking.v1.IngressBackend always required
io.k8s.api.networking.v1.HTTPIngressRuleValue
 paths 1 [networking.v1.HTTPIngressPath always required
io.k8s.api.networking.v1.IngressRule
 host 1 string omitempty
 http 2.1 networking.v1.HTTPIngressRuleValue pointer
io.k8s.api.networking.v1.IngressTLS
 hosts 1 [string omitempty
 secretName 2 string omitempty
io.k8s.api.networking.v1.IngressSpec
 ingressClassName 4 string pointer
 defaultBackend 1 networking.v1.IngressBackend pointer
 tls 2 [networking.v1.IngressTLS omitempty
 rules 3 [networking.v1.IngressRule omitempty
io.k8s.api.networking.v1.IngressPortStatus
 port 1 int32 always required
 protocol 2 string always required enum=SCTP,TCP,UDP
 error 3 string pointer
io.k8s.api.networking.v1.IngressLoadBalancerIngress
 ip 1 string omitempty
 hostname 2 string omitempty
 ports 4 [networking.v1.IngressPortStatus omitempty
io.k8s.api.networking.v1.IngressLoadBalancerStatus
 ingress 1 [networking.v1.IngressLoadBalancerIngress omitempty
io.k8s.api.networking.v1.IngressStatus
 loadBalancer 1 networking.v1.IngressLoadBalancerStatus always
io.k8s.api.networking.v1.Ingress
 apiVersion 0 string omitempty
 kind 0 string omitempty
 metadata 1 meta.v1.ObjectMeta always
 spec 2 networking.v1.IngressSpec always
 status 3 networking.v1.IngressStatus always
io.k8s.api.networking.v1.ParentReference
 group 1 string omitempty
 resource 2 string omitempty required
 namespace 3 string omitempty
 name 4 string omitempty required
io.k8s.api.networking.v1.IPAddressSpec
 parentRef 1 networking.v1.ParentReference pointer required
io.k8s.api.networking.v1.IPAddress
 apiVersion 0 string omitempty
 kind 0 string omitempty
 metadata 1 meta.v1.ObjectMeta always
 spec 2 networking.v1.IPAddressSpec always
io.k8s.api.networking.v1.NetworkPolicyPort
 protocol 1 string pointer enum=SCTP,TCP,UDP
 port 2 intOrString pointer
 endPort 3 int32 pointer
io.k8s.api.networking.v1.IPBlock
 cidr 1 string always required
 except 2 [string omitempty
io.k8s.api.networking.v1.NetworkPolicyPeer
 podSelector 1 meta.v1.LabelSelector pointer
 namespaceSelector 2 meta.v1.LabelSelector pointer
 ipBlock 3 networking.v1.IPBlock pointer
io.k8s.api.networking.v1.NetworkPolicyEgressRule
 ports 1 [networking.v1.NetworkPolicyPort omitempty
 to 2 [networking.v1.NetworkPolicyPeer omitempty
io.k8s.api.networking.v1.NetworkPolicyIngressRule
 ports 1 [networking.v1.NetworkPolicyPort omitempty
 from 2 [networking.v1.NetworkPolicyPeer omitempty
io.k8s.api.networking.v1.NetworkPolicySpec
 podSelector 1 meta.v1.LabelSelector always
 ingress 2 [networking.v1.NetworkPolicyIngressRule omitempty
 egress 3 [networking.v1.NetworkPolicyEgressRule omitempty
 policyTypes 4 [string omitempty enum=Egress,Ingress
io.k8s.api.networking.v1.NetworkPolicy
 apiVersion 0 string omitempty
 kind 0 string omitempty
 metadata 1 meta.v1.ObjectMeta always
 spec 2 networking.v1.NetworkPolicySpec always
io.k8s.api.networking.v1.ServiceCIDRSpec
 cidrs 1 [string omitempty
io.k8s.api.networking.v1.ServiceCIDRStatus
 conditions 1 [meta.v1.Condition omitempty keys=type merge=type
io.k8s.api.networking.v1.ServiceCIDR
 apiVersion 0 string omitempty
 kind 0 string omitempty
 metadata 1 meta.v1.ObjectMeta always
 spec 2 networking.v1.ServiceCIDRSpec always
 status 3 networking.v1.ServiceCIDRStatus always
io.k8s.api.node.v1.Overhead
 podFixed 1 {quantity omitempty
io.k8s.api.node.v1.Scheduling
 nodeSelector 1 {string omitempty atomic
 tolerations 2 [core.v1.Toleration omitempty
io.k8s.api.node.v1.RuntimeClass
 apiVersion 0 string omitempty
 kind 0 string omitempty
 metadata 1 meta.v1.ObjectMeta always
 handler 2 string always required
 overhead 3 node.v1.Overhead pointer
 scheduling 4 node.v1.Scheduling pointer
io.k8s.api.policy.v1.PodDisruptionBudgetSpec
 minAvailable 1 intOrString pointer
 selector 2 meta.v1.LabelSelector pointer
 maxUnavailable 3 intOrString pointer
 unhealthyPodEvictionPolicy 4 string pointer enum=AlwaysAllow,IfHealthyBudget
io.k8s.api.policy.v1.PodDisruptionBudgetStatus
 observedGeneration 1 int64 omitempty
 disruptedPods 2 {time omitempty
 disruptionsAllowed 3 int32 always required
 currentHealthy 4 int32 always required
 desiredHealthy 5 int32 always required
 expectedPods 6 int32 always required
 conditions 7 [meta.v1.Condition omitempty keys=type merge=type
io.k8s.api.policy.v1.PodDisruptionBudget
 apiVersion 0 string omitempty
 kind 0 string omitempty
 metadata 1 meta.v1.ObjectMeta always
 spec 2 policy.v1.PodDisruptionBudgetSpec always
 status 3 policy.v1.PodDisruptionBudgetStatus always
io.k8s.api.rbac.v1.RoleRef atomic
 apiGroup 1 string always required
 kind 2 string always required
 name 3 string always required
io.k8s.api.rbac.v1.Subject atomic
 kind 1 string always required
 apiGroup 2 string omitempty
 name 3 string always required
 namespace 4 string omitempty
io.k8s.api.rbac.v1.ClusterRoleBinding
 apiVersion 0 string omitempty
 kind 0 string omitempty
 metadata 1 meta.v1.ObjectMeta always
 subjects 2 [rbac.v1.Subject omitempty
 roleRef 3 rbac.v1.RoleRef always required
io.k8s.api.rbac.v1.AggregationRule
 clusterRoleSelectors 1 [meta.v1.LabelSelector omitempty
io.k8s.api.rbac.v1.PolicyRule
 verbs 1 [string always required
 apiGroups 2 [string omitempty
 resources 3 [string omitempty
 resourceNames 4 [string omitempty
 nonResourceURLs 5 [string omitempty
io.k8s.api.rbac.v1.ClusterRole
 apiVersion 0 string omitempty
 kind 0 string omitempty
 metadata 1 meta.v1.ObjectMeta always
 rules 2 [rbac.v1.PolicyRule always
 aggregationRule 3 rbac.v1.AggregationRule pointer
io.k8s.api.rbac.v1.RoleBinding
 apiVersion 0 string omitempty
 kind 0 string omitempty
 metadata 1 meta.v1.ObjectMeta always
 subjects 2 [rbac.v1.Subject omitempty
 roleRef 3 rbac.v1.RoleRef always required
io.k8s.api.rbac.v1.Role
 apiVersion 0 string omitempty
 kind 0 string omitempty
 metadata 1 meta.v1.ObjectMeta always
 rules 2 [rbac.v1.PolicyRule always
io.k8s.api.resource.v1.OpaqueDeviceConfiguration
 driver 1 string always required
 parameters 2 raw always required
io.k8s.api.resource.v1.DeviceClassConfiguration
 opaque 1.1 resource.v1.OpaqueDeviceConfiguration pointer
io.k8s.api.resource.v1.CELDeviceSelector
 expression 1 string always required
io.k8s.api.resource.v1.DeviceSelector
 cel 1 resource.v1.CELDeviceSelector pointer
io.k8s.api.resource.v1.DeviceClassSpec
 selectors 1 [resource.v1.DeviceSelector omitempty
 config 2 [resource.v1.DeviceClassConfiguration omitempty
 extendedResourceName 4 string pointer
io.k8s.api.resource.v1.DeviceClass
 apiVersion 0 string omitempty
 kind 0 string omitempty
 metadata 1 meta.v1.ObjectMeta always
 spec 2 resource.v1.DeviceClassSpec always required
io.k8s.api.resource.v1.DeviceClaimConfiguration
 requests 1 [string omitempty
 opaque 2.1 resource.v1.OpaqueDeviceConfiguration pointer
io.k8s.api.resource.v1.DeviceConstraint
 requests 1 [string omitempty
 matchAttribute 2 string pointer
 distinctAttribute 3 string pointer
io.k8s.api.resource.v1.CapacityRequirements
 requests 1 {quantity omitempty
io.k8s.api.resource.v1.DeviceDerivedAttribute
 name 1 string always required
 expression 2 string always required
io.k8s.api.resource.v1.DeviceToleration
 key 1 string omitempty
 operator 2 string omitempty default="Equal" enum=Equal,Exists
 value 3 string omitempty
 effect 4 string omitempty enum=NoExecute,NoSchedule
 tolerationSeconds 5 int64 pointer
io.k8s.api.resource.v1.ExactDeviceRequest
 deviceClassName 1 string always required
 selectors 2 [resource.v1.DeviceSelector omitempty
 allocationMode 3 string omitempty
 count 4 int64 omitempty
 adminAccess 5 boolean pointer
 tolerations 6 [resource.v1.DeviceToleration omitempty
 capacity 7 resource.v1.CapacityRequirements pointer
 derivedAttributes 8 [resource.v1.DeviceDerivedAttribute omitempty
io.k8s.api.resource.v1.DeviceSubRequest
 name 1 string always required
 deviceClassName 2 string always required
 selectors 3 [resource.v1.DeviceSelector omitempty
 allocationMode 4 string omitempty
 count 5 int64 omitempty
 tolerations 6 [resource.v1.DeviceToleration omitempty
 capacity 7 resource.v1.CapacityRequirements pointer
 derivedAttributes 8 [resource.v1.DeviceDerivedAttribute omitempty
io.k8s.api.resource.v1.DeviceRequest
 name 1 string always required
 exactly 2 resource.v1.ExactDeviceRequest pointer
 firstAvailable 3 [resource.v1.DeviceSubRequest omitempty
io.k8s.api.resource.v1.DeviceClaim
 requests 1 [resource.v1.DeviceRequest always
 constraints 2 [resource.v1.DeviceConstraint omitempty
 config 3 [resource.v1.DeviceClaimConfiguration omitempty
io.k8s.api.resource.v1.ResourceClaimSpec
 devices 1 resource.v1.DeviceClaim always
io.k8s.api.resource.v1.DeviceAllocationConfiguration
 source 1 string always required
 requests 2 [string omitempty
 opaque 3.1 resource.v1.OpaqueDeviceConfiguration pointer
io.k8s.api.resource.v1.DeviceRequestAllocationResult
 request 1 string always required
 driver 2 string always required
 pool 3 string always required
 device 4 string always required
 adminAccess 5 boolean pointer
 tolerations 6 [resource.v1.DeviceToleration omitempty
 bindingConditions 7 [string omitempty
 bindingFailureConditions 8 [string omitempty
 shareID 9 string pointer
 consumedCapacity 10 {quantity omitempty
 skipNodeOperations 11 [string omitempty set
io.k8s.api.resource.v1.DeviceAllocationResult
 results 1 [resource.v1.DeviceRequestAllocationResult omitempty
 config 2 [resource.v1.DeviceAllocationConfiguration omitempty
io.k8s.api.resource.v1.AllocationResult
 devices 1 resource.v1.DeviceAllocationResult always
 nodeSelector 3 core.v1.NodeSelector pointer
 allocationTimestamp 5 time pointer
io.k8s.api.resource.v1.NetworkDeviceData
 interfaceName 1 string omitempty
 ips 2 [string omitempty
 hardwareAddress 3 string omitempty
io.k8s.api.resource.v1.AllocatedDeviceStatus
 driver 1 string always required
 pool 2 string always required
 device 3 string always required
 shareID 7 string pointer
 conditions 4 [meta.v1.Condition always keys=type
 data 5 raw pointer
 networkData 6 resource.v1.NetworkDeviceData pointer
io.k8s.api.resource.v1.ResourceClaimConsumerReference
 apiGroup 1 string omitempty
 resource 3 string always required
 name 4 string always required
 uid 5 string always required
io.k8s.api.resource.v1.ResourceClaimStatus
 allocation 1 resource.v1.AllocationResult pointer
 reservedFor 2 [resource.v1.ResourceClaimConsumerReference omitempty keys=uid merge=uid
 devices 4 [resource.v1.AllocatedDeviceStatus omitempty keys=driver,device,pool,shareID
io.k8s.api.resource.v1.ResourceClaim
 apiVersion 0 string omitempty
 kind 0 string omitempty
 metadata 1 meta.v1.ObjectMeta always
 spec 2 resource.v1.ResourceClaimSpec always required
 status 3 resource.v1.ResourceClaimStatus always
io.k8s.api.resource.v1.ResourceClaimTemplateSpec
 metadata 1 meta.v1.ObjectMeta always
 spec 2 resource.v1.ResourceClaimSpec always required
io.k8s.api.resource.v1.ResourceClaimTemplate
 apiVersion 0 string omitempty
 kind 0 string omitempty
 metadata 1 meta.v1.ObjectMeta always
 spec 2 resource.v1.ResourceClaimTemplateSpec always required
io.k8s.api.resource.v1.DeviceAttribute
 int 2 int64 pointer
 bool 3 boolean pointer
 string 4 string pointer
 version 5 string pointer
 ints 6 [int64 omitempty
 bools 7 [boolean omitempty
 strings 8 [string omitempty
 versions 9 [string omitempty
io.k8s.api.resource.v1.CapacityRequestPolicyRange
 min 1 quantity pointer required
 max 2 quantity pointer
 step 3 quantity pointer
io.k8s.api.resource.v1.CapacityRequestPolicy
 default 1 quantity pointer
 validValues 3 [quantity omitempty
 validRange 4 resource.v1.CapacityRequestPolicyRange pointer
io.k8s.api.resource.v1.DeviceCapacity
 value 1 quantity always required
 requestPolicy 2 resource.v1.CapacityRequestPolicy pointer
io.k8s.api.resource.v1.Counter
 value 1 quantity always required
io.k8s.api.resource.v1.DeviceCounterConsumption
 counterSet 1 string always required
 counters 2 {resource.v1.Counter omitempty required
 compatibilityGroups 3 [string omitempty
io.k8s.api.resource.v1.NodeAllocatableMapping
 capacityKey 1 string pointer
 capacityMultiplier 2 quantity pointer
 deviceMultiplier 3 quantity pointer
io.k8s.api.resource.v1.NodeAllocatableOverhead
 perPod 1 quantity pointer
 perContainer 2 quantity pointer
io.k8s.api.resource.v1.NodeAllocatableResource
 mapping 3 resource.v1.NodeAllocatableMapping pointer
 overhead 4 resource.v1.NodeAllocatableOverhead pointer
io.k8s.api.resource.v1.DeviceTaint
 key 1 string always required
 value 2 string omitempty
 effect 3 string always required enum=NoExecute,NoSchedule
 timeAdded 4 time pointer
io.k8s.api.resource.v1.Device
 name 1 string always required
 attributes 2 {resource.v1.DeviceAttribute omitempty
 capacity 3 {resource.v1.DeviceCapacity omitempty
 consumesCounters 4 [resource.v1.DeviceCounterConsumption omitempty
 nodeName 5 string pointer
 nodeSelector 6 core.v1.NodeSelector pointer
 allNodes 7 boolean pointer
 taints 8 [resource.v1.DeviceTaint omitempty
 bindsToNode 9 boolean pointer
 bindingConditions 10 [string omitempty
 bindingFailureConditions 11 [string omitempty
 allowMultipleAllocations 12 boolean pointer
 nodeAllocatableResources 14 {resource.v1.NodeAllocatableResource omitempty
io.k8s.api.resource.v1.ResourcePool
 name 1 string always required
 generation 2 int64 always required
 resourceSliceCount 3 int64 always required
io.k8s.api.resource.v1.CounterSet
 name 1 string always required
 counters 2 {resource.v1.Counter omitempty required
io.k8s.api.resource.v1.ResourceSliceSpec
 driver 1 string always required
 pool 2 resource.v1.ResourcePool always required
 nodeName 3 string pointer
 nodeSelector 4 core.v1.NodeSelector pointer
 allNodes 5 boolean pointer
 devices 6 [resource.v1.Device omitempty
 perDeviceNodeSelection 7 boolean pointer
 sharedCounters 8 [resource.v1.CounterSet omitempty
 partitionTypeAttribute 9 string pointer
 skipNodeOperations 10 [string omitempty set
io.k8s.api.resource.v1.ResourceSlice
 apiVersion 0 string omitempty
 kind 0 string omitempty
 metadata 1 meta.v1.ObjectMeta always
 spec 2 resource.v1.ResourceSliceSpec always required
io.k8s.api.scheduling.v1.PriorityClass
 apiVersion 0 string omitempty
 kind 0 string omitempty
 metadata 1 meta.v1.ObjectMeta always
 value 2 int32 always required
 globalDefault 3 boolean omitempty
 description 4 string omitempty
 preemptionPolicy 5 string pointer enum=Never,PreemptLowerPriority
io.k8s.api.storage.v1.TokenRequest
 audience 1 string always required
 expirationSeconds 2 int64 pointer
io.k8s.api.storage.v1.CSIDriverSpec
 attachRequired 1 boolean pointer
 podInfoOnMount 2 boolean pointer
 volumeLifecycleModes 3 [string omitempty set
 storageCapacity 4 boolean pointer
 fsGroupPolicy 5 string pointer
 tokenRequests 6 [storage.v1.TokenRequest omitempty
 requiresRepublish 7 boolean pointer
 seLinuxMount 8 boolean pointer
 nodeAllocatableUpdatePeriodSeconds 9 int64 pointer
 serviceAccountTokenInSecrets 10 boolean pointer
 preventPodSchedulingIfMissing 11 boolean pointer
io.k8s.api.storage.v1.CSIDriver
 apiVersion 0 string omitempty
 kind 0 string omitempty
 metadata 1 meta.v1.ObjectMeta always
 spec 2 storage.v1.CSIDriverSpec always required
io.k8s.api.storage.v1.VolumeNodeResources
 count 1 int32 pointer
io.k8s.api.storage.v1.CSINodeDriver
 name 1 string always required
 nodeID 2 string always required
 topologyKeys 3 [string always
 allocatable 4 storage.v1.VolumeNodeResources pointer
io.k8s.api.storage.v1.CSINodeSpec
 drivers 1 [storage.v1.CSINodeDriver always required keys=name merge=name
io.k8s.api.storage.v1.StorageHealthCondition
 status 1 string always required
 reason 2 string always required
 message 3 string omitempty
 accessMode 4 string pointer
 volumeMode 5 string pointer
 lastTransitionTime 6 time omitempty
io.k8s.api.storage.v1.StorageHealth
 name 1 string always required
 healthConditions 2 [storage.v1.StorageHealthCondition omitempty
io.k8s.api.storage.v1.CSINodeStatus
 storageHealth 1 [storage.v1.StorageHealth omitempty keys=name merge=name
io.k8s.api.storage.v1.CSINode
 apiVersion 0 string omitempty
 kind 0 string omitempty
 metadata 1 meta.v1.ObjectMeta always
 spec 2 storage.v1.CSINodeSpec always required
 status 3 storage.v1.CSINodeStatus always
io.k8s.api.storage.v1.CSIStorageCapacity
 apiVersion 0 string omitempty
 kind 0 string omitempty
 metadata 1 meta.v1.ObjectMeta always
 nodeTopology 2 meta.v1.LabelSelector pointer
 storageClassName 3 string always required
 capacity 4 quantity pointer
 maximumVolumeSize 5 quantity pointer
io.k8s.api.core.v1.TopologySelectorLabelRequirement
 key 1 string always required
 values 2 [string always required
io.k8s.api.core.v1.TopologySelectorTerm atomic
 matchLabelExpressions 1 [core.v1.TopologySelectorLabelRequirement omitempty
io.k8s.api.storage.v1.StorageClass
 apiVersion 0 string omitempty
 kind 0 string omitempty
 metadata 1 meta.v1.ObjectMeta always
 provisioner 2 string always required
 parameters 3 {string omitempty
 reclaimPolicy 4 string pointer enum=Delete,Recycle,Retain
 mountOptions 5 [string omitempty
 allowVolumeExpansion 6 boolean pointer
 volumeBindingMode 7 string pointer enum=Immediate,WaitForFirstConsumer
 allowedTopologies 8 [core.v1.TopologySelectorTerm omitempty
io.k8s.api.core.v1.AzureFilePersistentVolumeSource
 secretName 1 string always required
 shareName 2 string always required
 readOnly 3 boolean omitempty
 secretNamespace 4 string pointer
io.k8s.api.core.v1.SecretReference atomic
 name 1 string omitempty
 namespace 2 string omitempty
io.k8s.api.core.v1.CephFSPersistentVolumeSource
 monitors 1 [string always required
 path 2 string omitempty
 user 3 string omitempty
 secretFile 4 string omitempty
 secretRef 5 core.v1.SecretReference pointer
 readOnly 6 boolean omitempty
io.k8s.api.core.v1.CinderPersistentVolumeSource
 volumeID 1 string always required
 fsType 2 string omitempty
 readOnly 3 boolean omitempty
 secretRef 4 core.v1.SecretReference pointer
io.k8s.api.core.v1.CSIPersistentVolumeSource
 driver 1 string always required
 volumeHandle 2 string always required
 readOnly 3 boolean omitempty
 fsType 4 string omitempty
 volumeAttributes 5 {string omitempty
 controllerPublishSecretRef 6 core.v1.SecretReference pointer
 nodeStageSecretRef 7 core.v1.SecretReference pointer
 nodePublishSecretRef 8 core.v1.SecretReference pointer
 controllerExpandSecretRef 9 core.v1.SecretReference pointer
 nodeExpandSecretRef 10 core.v1.SecretReference pointer
io.k8s.api.core.v1.FlexPersistentVolumeSource
 driver 1 string always required
 fsType 2 string omitempty
 secretRef 3 core.v1.SecretReference pointer
 readOnly 4 boolean omitempty
 options 5 {string omitempty
io.k8s.api.core.v1.GlusterfsPersistentVolumeSource
 endpoints 1 string always required
 path 2 string always required
 readOnly 3 boolean omitempty
 endpointsNamespace 4 string pointer
io.k8s.api.core.v1.ISCSIPersistentVolumeSource
 targetPortal 1 string always required
 iqn 2 string always required
 lun 3 int32 always required
 iscsiInterface 4 string omitempty default="default"
 fsType 5 string omitempty
 readOnly 6 boolean omitempty
 portals 7 [string omitempty
 chapAuthDiscovery 8 boolean omitempty
 chapAuthSession 11 boolean omitempty
 secretRef 10 core.v1.SecretReference pointer
 initiatorName 12 string pointer
io.k8s.api.core.v1.LocalVolumeSource
 path 1 string always required
 fsType 2 string pointer
io.k8s.api.core.v1.VolumeNodeAffinity
 required 1 core.v1.NodeSelector pointer
io.k8s.api.core.v1.RBDPersistentVolumeSource
 monitors 1 [string always required
 image 2 string always required
 fsType 3 string omitempty
 pool 4 string omitempty default="rbd"
 user 5 string omitempty default="admin"
 keyring 6 string omitempty default="/etc/ceph/keyring"
 secretRef 7 core.v1.SecretReference pointer
 readOnly 8 boolean omitempty
io.k8s.api.core.v1.ScaleIOPersistentVolumeSource
 gateway 1 string always required
 system 2 string always required
 secretRef 3 core.v1.SecretReference pointer required
 sslEnabled 4 boolean omitempty
 protectionDomain 5 string omitempty
 storagePool 6 string omitempty
 storageMode 7 string omitempty default="ThinProvisioned"
 volumeName 8 string omitempty
 fsType 9 string omitempty default="xfs"
 readOnly 10 boolean omitempty
io.k8s.api.core.v1.StorageOSPersistentVolumeSource
 volumeName 1 string omitempty
 volumeNamespace 2 string omitempty
 fsType 3 string omitempty
 readOnly 4 boolean omitempty
 secretRef 5 core.v1.ObjectReference pointer
io.k8s.api.core.v1.PersistentVolumeSpec
 capacity 1 {quantity omitempty
 gcePersistentDisk 2.1 core.v1.GCEPersistentDiskVolumeSource pointer
 awsElasticBlockStore 2.2 core.v1.AWSElasticBlockStoreVolumeSource pointer
 hostPath 2.3 core.v1.HostPathVolumeSource pointer
 glusterfs 2.4 core.v1.GlusterfsPersistentVolumeSource pointer
 nfs 2.5 core.v1.NFSVolumeSource pointer
 rbd 2.6 core.v1.RBDPersistentVolumeSource pointer
 iscsi 2.7 core.v1.ISCSIPersistentVolumeSource pointer
 cinder 2.8 core.v1.CinderPersistentVolumeSource pointer
 cephfs 2.9 core.v1.CephFSPersistentVolumeSource pointer
 fc 2.10 core.v1.FCVolumeSource pointer
 flocker 2.11 core.v1.FlockerVolumeSource pointer
 flexVolume 2.12 core.v1.FlexPersistentVolumeSource pointer
 azureFile 2.13 core.v1.AzureFilePersistentVolumeSource pointer
 vsphereVolume 2.14 core.v1.VsphereVirtualDiskVolumeSource pointer
 quobyte 2.15 core.v1.QuobyteVolumeSource pointer
 azureDisk 2.16 core.v1.AzureDiskVolumeSource pointer
 photonPersistentDisk 2.17 core.v1.PhotonPersistentDiskVolumeSource pointer
 portworxVolume 2.18 core.v1.PortworxVolumeSource pointer
 scaleIO 2.19 core.v1.ScaleIOPersistentVolumeSource pointer
 local 2.20 core.v1.LocalVolumeSource pointer
 storageos 2.21 core.v1.StorageOSPersistentVolumeSource pointer
 csi 2.22 core.v1.CSIPersistentVolumeSource pointer
 accessModes 3 [string omitempty enum=ReadOnlyMany,ReadWriteMany,ReadWriteOnce,ReadWriteOncePod
 claimRef 4 core.v1.ObjectReference pointer granular
 persistentVolumeReclaimPolicy 5 string omitempty enum=Delete,Recycle,Retain
 storageClassName 6 string omitempty
 mountOptions 7 [string omitempty
 volumeMode 8 string pointer enum=Block,Filesystem
 nodeAffinity 9 core.v1.VolumeNodeAffinity pointer
 volumeAttributesClassName 10 string pointer
io.k8s.api.storage.v1.VolumeAttachmentSource
 persistentVolumeName 1 string pointer
 inlineVolumeSpec 2 core.v1.PersistentVolumeSpec pointer
io.k8s.api.storage.v1.VolumeAttachmentSpec
 attacher 1 string always required
 source 2 storage.v1.VolumeAttachmentSource always required
 nodeName 3 string always required
io.k8s.api.storage.v1.VolumeError
 time 1 time omitempty
 message 2 string omitempty
 errorCode 3 int32 pointer
io.k8s.api.storage.v1.VolumeAttachmentStatus
 attached 1 boolean always required
 attachmentMetadata 2 {string omitempty
 attachError 3 storage.v1.VolumeError pointer
 detachError 4 storage.v1.VolumeError pointer
io.k8s.api.storage.v1.VolumeAttachment
 apiVersion 0 string omitempty
 kind 0 string omitempty
 metadata 1 meta.v1.ObjectMeta always
 spec 2 storage.v1.VolumeAttachmentSpec always required
 status 3 storage.v1.VolumeAttachmentStatus always
io.k8s.api.storage.v1.VolumeAttributesClass
 apiVersion 0 string omitempty
 kind 0 string omitempty
 metadata 1 meta.v1.ObjectMeta always
 driverName 2 string always required
 parameters 3 {string omitempty
io.k8s.api.core.v1.Binding
 apiVersion 0 string omitempty
 kind 0 string omitempty
 metadata 1 meta.v1.ObjectMeta always
 target 2 core.v1.ObjectReference always required
io.k8s.api.core.v1.ComponentCondition
 type 1 string always required
 status 2 string always required
 message 3 string omitempty
 error 4 string omitempty
io.k8s.api.core.v1.ComponentStatus
 apiVersion 0 string omitempty
 kind 0 string omitempty
 metadata 1 meta.v1.ObjectMeta always
 conditions 2 [core.v1.ComponentCondition omitempty keys=type merge=type
io.k8s.api.core.v1.ConfigMap
 apiVersion 0 string omitempty
 kind 0 string omitempty
 metadata 1 meta.v1.ObjectMeta always
 immutable 4 boolean pointer
 data 2 {string omitempty
 binaryData 3 {bytes omitempty
io.k8s.api.core.v1.EndpointAddress atomic
 ip 1 string always required
 hostname 3 string omitempty
 nodeName 4 string pointer
 targetRef 2 core.v1.ObjectReference pointer
io.k8s.api.core.v1.EndpointPort atomic
 name 1 string omitempty
 port 2 int32 always required
 protocol 3 string omitempty enum=SCTP,TCP,UDP
 appProtocol 4 string pointer
io.k8s.api.core.v1.EndpointSubset
 addresses 1 [core.v1.EndpointAddress omitempty
 notReadyAddresses 2 [core.v1.EndpointAddress omitempty
 ports 3 [core.v1.EndpointPort omitempty
io.k8s.api.core.v1.Endpoints
 apiVersion 0 string omitempty
 kind 0 string omitempty
 metadata 1 meta.v1.ObjectMeta always
 subsets 2 [core.v1.EndpointSubset omitempty
io.k8s.api.core.v1.EventSeries
 count 1 int32 omitempty
 lastObservedTime 2 microTime omitempty
io.k8s.api.core.v1.Event
 apiVersion 0 string omitempty
 kind 0 string omitempty
 metadata 1 meta.v1.ObjectMeta always required
 involvedObject 2 core.v1.ObjectReference always required
 reason 3 string omitempty
 message 4 string omitempty
 source 5 core.v1.EventSource always
 firstTimestamp 6 time omitempty
 lastTimestamp 7 time omitempty
 count 8 int32 omitempty
 type 9 string omitempty
 eventTime 10 microTime omitempty
 series 11 core.v1.EventSeries pointer
 action 12 string omitempty
 related 13 core.v1.ObjectReference pointer
 reportingComponent 14 string always
 reportingInstance 15 string always
io.k8s.api.core.v1.LimitRangeItem
 type 1 string always required
 max 2 {quantity omitempty
 min 3 {quantity omitempty
 default 4 {quantity omitempty
 defaultRequest 5 {quantity omitempty
 maxLimitRequestRatio 6 {quantity omitempty
io.k8s.api.core.v1.LimitRangeSpec
 limits 1 [core.v1.LimitRangeItem always required
io.k8s.api.core.v1.LimitRange
 apiVersion 0 string omitempty
 kind 0 string omitempty
 metadata 1 meta.v1.ObjectMeta always
 spec 2 core.v1.LimitRangeSpec always
io.k8s.api.core.v1.NamespaceSpec
 finalizers 1 [string omitempty
io.k8s.api.core.v1.NamespaceCondition
 type 1 string always required
 status 2 string always required
 lastTransitionTime 4 time omitempty
 reason 5 string omitempty
 message 6 string omitempty
io.k8s.api.core.v1.NamespaceStatus
 phase 1 string omitempty enum=Active,Terminating
 conditions 2 [core.v1.NamespaceCondition omitempty keys=type merge=type
io.k8s.api.core.v1.Namespace
 apiVersion 0 string omitempty
 kind 0 string omitempty
 metadata 1 meta.v1.ObjectMeta always
 spec 2 core.v1.NamespaceSpec always
 status 3 core.v1.NamespaceStatus always
io.k8s.api.core.v1.ConfigMapNodeConfigSource
 namespace 1 string always required
 name 2 string always required
 uid 3 string omitempty
 resourceVersion 4 string omitempty
 kubeletConfigKey 5 string always required
io.k8s.api.core.v1.NodeConfigSource
 configMap 2 core.v1.ConfigMapNodeConfigSource pointer
io.k8s.api.core.v1.NodePodPreemptionPolicy
 disableResizePreemption 1 [string omitempty set
io.k8s.api.core.v1.Taint
 key 1 string always required
 value 2 string omitempty
 effect 3 string always required enum=NoExecute,NoSchedule,PreferNoSchedule
 timeAdded 4 time pointer
io.k8s.api.core.v1.NodeSpec
 podCIDR 1 string omitempty
 podCIDRs 7 [string omitempty set merge=
 providerID 3 string omitempty
 unschedulable 4 boolean omitempty
 taints 5 [core.v1.Taint omitempty
 configSource 6 core.v1.NodeConfigSource pointer
 externalID 2 string omitempty
 podPreemptionPolicy 8 core.v1.NodePodPreemptionPolicy pointer
io.k8s.api.core.v1.NodeAddress
 type 1 string always required
 address 2 string always required
io.k8s.api.core.v1.NodeCondition
 type 1 string always required
 status 2 string always required
 lastHeartbeatTime 3 time omitempty
 lastTransitionTime 4 time omitempty
 reason 5 string omitempty
 message 6 string omitempty
io.k8s.api.core.v1.NodeConfigStatus
 assigned 1 core.v1.NodeConfigSource pointer
 active 2 core.v1.NodeConfigSource pointer
 lastKnownGood 3 core.v1.NodeConfigSource pointer
 error 4 string omitempty
io.k8s.api.core.v1.DaemonEndpoint
 Port 1 int32 always required
io.k8s.api.core.v1.NodeDaemonEndpoints
 kubeletEndpoint 1 core.v1.DaemonEndpoint always
io.k8s.api.core.v1.NodeFeatures
 supplementalGroupsPolicy 1 boolean pointer
io.k8s.api.core.v1.ContainerImage
 names 1 [string always
 sizeBytes 2 int64 omitempty
io.k8s.api.core.v1.NodeSwapStatus
 capacity 1 int64 pointer
io.k8s.api.core.v1.NodeSystemInfo
 machineID 1 string always required
 systemUUID 2 string always required
 bootID 3 string always required
 kernelVersion 4 string always required
 osImage 5 string always required
 containerRuntimeVersion 6 string always required
 kubeletVersion 7 string always required
 kubeProxyVersion 8 string always required
 operatingSystem 9 string always required
 architecture 10 string always required
 swap 11 core.v1.NodeSwapStatus pointer
 runningInUserNamespace 12 boolean pointer
io.k8s.api.core.v1.NodeRuntimeHandlerFeatures
 recursiveReadOnlyMounts 1 boolean pointer
 userNamespaces 2 boolean pointer
io.k8s.api.core.v1.NodeRuntimeHandler
 name 1 string always
 features 2 core.v1.NodeRuntimeHandlerFeatures pointer
io.k8s.api.core.v1.AttachedVolume
 name 1 string always required
 devicePath 2 string always required
io.k8s.api.core.v1.NodeStatus
 capacity 1 {quantity omitempty
 allocatable 2 {quantity omitempty
 phase 3 string omitempty enum=Pending,Running,Terminated
 conditions 4 [core.v1.NodeCondition omitempty keys=type merge=type
 addresses 5 [core.v1.NodeAddress omitempty keys=type merge=type
 daemonEndpoints 6 core.v1.NodeDaemonEndpoints always
 nodeInfo 7 core.v1.NodeSystemInfo always
 images 8 [core.v1.ContainerImage omitempty
 volumesInUse 9 [string omitempty
 volumesAttached 10 [core.v1.AttachedVolume omitempty
 config 11 core.v1.NodeConfigStatus pointer
 runtimeHandlers 12 [core.v1.NodeRuntimeHandler omitempty
 features 13 core.v1.NodeFeatures pointer
 declaredFeatures 14 [string omitempty
io.k8s.api.core.v1.Node
 apiVersion 0 string omitempty
 kind 0 string omitempty
 metadata 1 meta.v1.ObjectMeta always
 spec 2 core.v1.NodeSpec always
 status 3 core.v1.NodeStatus always
io.k8s.api.core.v1.PersistentVolumeStatus
 phase 1 string omitempty enum=Available,Bound,Failed,Pending,Released
 message 2 string omitempty
 reason 3 string omitempty
 lastPhaseTransitionTime 4 time pointer
io.k8s.api.core.v1.PersistentVolume
 apiVersion 0 string omitempty
 kind 0 string omitempty
 metadata 1 meta.v1.ObjectMeta always
 spec 2 core.v1.PersistentVolumeSpec always
 status 3 core.v1.PersistentVolumeStatus always
io.k8s.api.core.v1.PodCondition
 type 1 string always required
 observedGeneration 7 int64 omitempty
 status 2 string always required
 lastProbeTime 3 time omitempty
 lastTransitionTime 4 time omitempty
 reason 5 string omitempty
 message 6 string omitempty
io.k8s.api.core.v1.ResourceHealth
 resourceID 1 string always required
 health 2 string omitempty
 message 6 string pointer
io.k8s.api.core.v1.ResourceStatus
 name 1 string always required
 resources 2 [core.v1.ResourceHealth omitempty keys=resourceID
io.k8s.api.core.v1.ContainerStateRunning
 startedAt 1 time omitempty
io.k8s.api.core.v1.ContainerStateTerminated
 exitCode 1 int32 always required
 signal 2 int32 omitempty
 reason 3 string omitempty
 message 4 string omitempty
 startedAt 5 time omitempty
 finishedAt 6 time omitempty
 containerID 7 string omitempty
io.k8s.api.core.v1.ContainerStateWaiting
 reason 1 string omitempty
 message 2 string omitempty
io.k8s.api.core.v1.ContainerState
 waiting 1 core.v1.ContainerStateWaiting pointer
 running 2 core.v1.ContainerStateRunning pointer
 terminated 3 core.v1.ContainerStateTerminated pointer
io.k8s.api.core.v1.LinuxContainerUser
 uid 1 int64 always required
 gid 2 int64 always required
 supplementalGroups 3 [int64 omitempty
io.k8s.api.core.v1.ContainerUser
 linux 1 core.v1.LinuxContainerUser pointer
io.k8s.api.core.v1.ImageVolumeStatus
 imageRef 1 string omitempty required
io.k8s.api.core.v1.VolumeStatus
 image 1 core.v1.ImageVolumeStatus pointer
io.k8s.api.core.v1.VolumeMountStatus
 name 1 string always required
 mountPath 2 string always required
 readOnly 3 boolean omitempty
 recursiveReadOnly 4 string pointer
 volumeStatus 5 core.v1.VolumeStatus pointer
io.k8s.api.core.v1.ContainerStatus
 name 1 string always required
 state 2 core.v1.ContainerState always
 lastState 3 core.v1.ContainerState always
 ready 4 boolean always required
 restartCount 5 int32 always required
 image 6 string always required
 imageID 7 string always required
 containerID 8 string omitempty
 started 9 boolean pointer
 allocatedResources 10 {quantity omitempty
 resources 11 core.v1.ResourceRequirements pointer
 volumeMounts 12 [core.v1.VolumeMountStatus omitempty keys=mountPath merge=mountPath
 user 13 core.v1.ContainerUser pointer
 allocatedResourcesStatus 14 [core.v1.ResourceStatus omitempty keys=name merge=name
 stopSignal 15 string pointer enum=SIGABRT,SIGALRM,SIGBUS,SIGCHLD,SIGCLD,SIGCONT,SIGFPE,SIGHUP,SIGILL,SIGINT,SIGIO,SIGIOT,SIGKILL,SIGPIPE,SIGPOLL,SIGPROF,SIGPWR,SIGQUIT,SIGRTMAX,SIGRTMAX-1,SIGRTMAX-10,SIGRTMAX-11,SIGRTMAX-12,SIGRTMAX-13,SIGRTMAX-14,SIGRTMAX-2,SIGRTMAX-3,SIGRTMAX-4,SIGRTMAX-5,SIGRTMAX-6,SIGRTMAX-7,SIGRTMAX-8,SIGRTMAX-9,SIGRTMIN,SIGRTMIN+1,SIGRTMIN+10,SIGRTMIN+11,SIGRTMIN+12,SIGRTMIN+13,SIGRTMIN+14,SIGRTMIN+15,SIGRTMIN+2,SIGRTMIN+3,SIGRTMIN+4,SIGRTMIN+5,SIGRTMIN+6,SIGRTMIN+7,SIGRTMIN+8,SIGRTMIN+9,SIGSEGV,SIGSTKFLT,SIGSTOP,SIGSYS,SIGTERM,SIGTRAP,SIGTSTP,SIGTTIN,SIGTTOU,SIGURG,SIGUSR1,SIGUSR2,SIGVTALRM,SIGWINCH,SIGXCPU,SIGXFSZ
io.k8s.api.core.v1.ContainerExtendedResourceRequest
 containerName 1 string always required
 resourceName 2 string always required
 requestName 3 string always required
io.k8s.api.core.v1.PodExtendedResourceClaimStatus
 requestMappings 1 [core.v1.ContainerExtendedResourceRequest always required
 resourceClaimName 2 string always required
io.k8s.api.core.v1.HostIP
 ip 1 string always required
io.k8s.api.core.v1.NodeAllocatableMappedResources
 name 1 string always required
 quantity 2 quantity pointer required
io.k8s.api.core.v1.NodeAllocatableOverheadResources
 name 1 string always required
 perPod 2 quantity pointer
 perContainer 3 quantity pointer
io.k8s.api.core.v1.NodeAllocatableResourceClaimStatus
 resourceClaimName 1 string always required
 containers 2 [string omitempty set
 mapping 4 [core.v1.NodeAllocatableMappedResources omitempty keys=name merge=name
 overhead 5 [core.v1.NodeAllocatableOverheadResources omitempty keys=name merge=name
io.k8s.api.core.v1.PodIP
 ip 1 string always required
io.k8s.api.core.v1.PodResourceClaimStatus
 name 1 string always required
 resourceClaimName 2 string pointer
io.k8s.api.core.v1.PodVolumeHealth
 name 1 string always required
 healthConditions 2 [core.v1.VolumeHealthCondition omitempty keys=status,reason merge=status
 lastTransitionTime 3 time omitempty
io.k8s.api.core.v1.PodStatus
 observedGeneration 17 int64 omitempty
 phase 1 string omitempty enum=Failed,Pending,Running,Succeeded,Unknown
 conditions 2 [core.v1.PodCondition omitempty keys=type merge=type
 message 3 string omitempty
 reason 4 string omitempty
 nominatedNodeName 11 string omitempty
 hostIP 5 string omitempty
 hostIPs 16 [core.v1.HostIP omitempty merge=ip
 podIP 6 string omitempty
 podIPs 12 [core.v1.PodIP omitempty keys=ip merge=ip
 startTime 7 time pointer
 initContainerStatuses 10 [core.v1.ContainerStatus omitempty
 containerStatuses 8 [core.v1.ContainerStatus omitempty
 qosClass 9 string omitempty enum=BestEffort,Burstable,Guaranteed
 ephemeralContainerStatuses 13 [core.v1.ContainerStatus omitempty
 resize 14 string omitempty
 resourceClaimStatuses 15 [core.v1.PodResourceClaimStatus omitempty keys=name merge=name retainKeys
 extendedResourceClaimStatus 18 core.v1.PodExtendedResourceClaimStatus pointer
 allocatedResources 19 {quantity omitempty
 resources 20 core.v1.ResourceRequirements pointer
 nodeAllocatableResourceClaimStatuses 21 [core.v1.NodeAllocatableResourceClaimStatus omitempty keys=resourceClaimName merge=resourceClaimName
 volumeHealth 22 [core.v1.PodVolumeHealth omitempty keys=name
io.k8s.api.core.v1.Pod
 apiVersion 0 string omitempty
 kind 0 string omitempty
 metadata 1 meta.v1.ObjectMeta always
 spec 2 core.v1.PodSpec always
 status 3 core.v1.PodStatus always
io.k8s.api.core.v1.PodTemplate
 apiVersion 0 string omitempty
 kind 0 string omitempty
 metadata 1 meta.v1.ObjectMeta always
 template 2 core.v1.PodTemplateSpec always
io.k8s.api.core.v1.ReplicationControllerSpec
 replicas 1 int32 pointer default=1
 minReadySeconds 4 int32 omitempty
 selector 2 {string omitempty atomic
 template 3 core.v1.PodTemplateSpec pointer
io.k8s.api.core.v1.ReplicationControllerCondition
 type 1 string always required
 status 2 string always required
 lastTransitionTime 3 time omitempty
 reason 4 string omitempty
 message 5 string omitempty
io.k8s.api.core.v1.ReplicationControllerStatus
 replicas 1 int32 always required
 fullyLabeledReplicas 2 int32 omitempty
 readyReplicas 4 int32 omitempty
 availableReplicas 5 int32 omitempty
 observedGeneration 3 int64 omitempty
 conditions 6 [core.v1.ReplicationControllerCondition omitempty keys=type merge=type
io.k8s.api.core.v1.ReplicationController
 apiVersion 0 string omitempty
 kind 0 string omitempty
 metadata 1 meta.v1.ObjectMeta always
 spec 2 core.v1.ReplicationControllerSpec always
 status 3 core.v1.ReplicationControllerStatus always
io.k8s.api.core.v1.ScopedResourceSelectorRequirement
 scopeName 1 string always required enum=BestEffort,CrossNamespacePodAffinity,NotBestEffort,NotTerminating,PriorityClass,Terminating,VolumeAttributesClass
 operator 2 string always required enum=DoesNotExist,Exists,In,NotIn
 values 3 [string omitempty
io.k8s.api.core.v1.ScopeSelector atomic
 matchExpressions 1 [core.v1.ScopedResourceSelectorRequirement omitempty
io.k8s.api.core.v1.ResourceQuotaSpec
 hard 1 {quantity omitempty
 scopes 2 [string omitempty enum=BestEffort,CrossNamespacePodAffinity,NotBestEffort,NotTerminating,PriorityClass,Terminating,VolumeAttributesClass
 scopeSelector 3 core.v1.ScopeSelector pointer
io.k8s.api.core.v1.ResourceQuotaStatus
 hard 1 {quantity omitempty
 used 2 {quantity omitempty
io.k8s.api.core.v1.ResourceQuota
 apiVersion 0 string omitempty
 kind 0 string omitempty
 metadata 1 meta.v1.ObjectMeta always
 spec 2 core.v1.ResourceQuotaSpec always
 status 3 core.v1.ResourceQuotaStatus always
io.k8s.api.core.v1.Secret
 apiVersion 0 string omitempty
 kind 0 string omitempty
 metadata 1 meta.v1.ObjectMeta always
 immutable 5 boolean pointer
 data 2 {bytes omitempty
 stringData 4 {string omitempty
 type 3 string omitempty
io.k8s.api.core.v1.ServiceAccount
 apiVersion 0 string omitempty
 kind 0 string omitempty
 metadata 1 meta.v1.ObjectMeta always
 secrets 2 [core.v1.ObjectReference omitempty keys=name merge=name
 imagePullSecrets 3 [core.v1.LocalObjectReference omitempty
 automountServiceAccountToken 4 boolean pointer
io.k8s.api.core.v1.ServicePort
 name 1 string omitempty
 protocol 2 string omitempty default="TCP" enum=SCTP,TCP,UDP
 appProtocol 6 string pointer
 port 3 int32 always required
 targetPort 4 intOrString omitempty
 nodePort 5 int32 omitempty
io.k8s.api.core.v1.ClientIPConfig
 timeoutSeconds 1 int32 pointer
io.k8s.api.core.v1.SessionAffinityConfig
 clientIP 1 core.v1.ClientIPConfig pointer
io.k8s.api.core.v1.ServiceSpec
 ports 1 [core.v1.ServicePort omitempty keys=port,protocol merge=port
 selector 2 {string omitempty atomic
 clusterIP 3 string omitempty
 clusterIPs 18 [string omitempty
 type 4 string omitempty enum=ClusterIP,ExternalName,LoadBalancer,NodePort
 externalIPs 5 [string omitempty
 sessionAffinity 7 string omitempty enum=ClientIP,None
 loadBalancerIP 8 string omitempty
 loadBalancerSourceRanges 9 [string omitempty
 externalName 10 string omitempty
 externalTrafficPolicy 11 string omitempty enum=Cluster,Local
 healthCheckNodePort 12 int32 omitempty
 publishNotReadyAddresses 13 boolean omitempty
 sessionAffinityConfig 14 core.v1.SessionAffinityConfig pointer
 ipFamilies 19 [string omitempty enum=,IPv4,IPv6
 ipFamilyPolicy 17 string pointer enum=PreferDualStack,RequireDualStack,SingleStack
 allocateLoadBalancerNodePorts 20 boolean pointer
 loadBalancerClass 21 string pointer
 internalTrafficPolicy 22 string pointer enum=Cluster,Local
 trafficDistribution 23 string pointer
io.k8s.api.core.v1.PortStatus
 port 1 int32 always required
 protocol 2 string always required enum=SCTP,TCP,UDP
 error 3 string pointer
io.k8s.api.core.v1.LoadBalancerIngress
 ip 1 string omitempty
 hostname 2 string omitempty
 ipMode 3 string pointer
 ports 4 [core.v1.PortStatus omitempty
io.k8s.api.core.v1.LoadBalancerStatus
 ingress 1 [core.v1.LoadBalancerIngress omitempty
io.k8s.api.core.v1.ServiceStatus
 loadBalancer 1 core.v1.LoadBalancerStatus always
 conditions 2 [meta.v1.Condition omitempty keys=type merge=type
io.k8s.api.core.v1.Service
 apiVersion 0 string omitempty
 kind 0 string omitempty
 metadata 1 meta.v1.ObjectMeta always
 spec 2 core.v1.ServiceSpec always
 status 3 core.v1.ServiceStatus always
io.k8s.apimachinery.pkg.apis.meta.v1.Preconditions
 uid 1 string pointer
 resourceVersion 2 string pointer
io.k8s.apimachinery.pkg.apis.meta.v1.DeleteOptions
 apiVersion 0 string omitempty
 kind 0 string omitempty
 gracePeriodSeconds 1 int64 pointer
 preconditions 2 meta.v1.Preconditions pointer
 orphanDependents 3 boolean pointer
 propagationPolicy 4 string pointer
 dryRun 5 [string omitempty
 ignoreStoreReadErrorWithClusterBreakingPotential 6 boolean pointer
io.k8s.api.policy.v1.Eviction
 apiVersion 0 string omitempty
 kind 0 string omitempty
 metadata 1 meta.v1.ObjectMeta always
 deleteOptions 2 meta.v1.DeleteOptions pointer
io.k8s.api.admissionregistration.v1.ApplyConfiguration
 expression 1 string omitempty
io.k8s.api.admissionregistration.v1.JSONPatch
 expression 1 string omitempty
io.k8s.api.admissionregistration.v1.Mutation
 patchType 2 string always required
 applyConfiguration 3 admissionregistration.v1.ApplyConfiguration pointer
 jsonPatch 4 admissionregistration.v1.JSONPatch pointer
io.k8s.api.admissionregistration.v1.MutatingAdmissionPolicySpec
 paramKind 1 admissionregistration.v1.ParamKind pointer
 matchConstraints 2 admissionregistration.v1.MatchResources pointer
 variables 3 [admissionregistration.v1.Variable omitempty
 mutations 4 [admissionregistration.v1.Mutation omitempty
 failurePolicy 5 string pointer
 matchConditions 6 [admissionregistration.v1.MatchCondition omitempty keys=name merge=name
 reinvocationPolicy 7 string omitempty
io.k8s.api.admissionregistration.v1.MutatingAdmissionPolicy
 apiVersion 0 string omitempty enum=admissionregistration.k8s.io/v1
 kind 0 string omitempty enum=MutatingAdmissionPolicy
 metadata 1 meta.v1.ObjectMeta always
 spec 2 admissionregistration.v1.MutatingAdmissionPolicySpec always
io.k8s.api.admissionregistration.v1.MutatingAdmissionPolicyBindingSpec
 policyName 1 string omitempty
 paramRef 2 admissionregistration.v1.ParamRef pointer
 matchResources 3 admissionregistration.v1.MatchResources pointer
io.k8s.api.admissionregistration.v1.MutatingAdmissionPolicyBinding
 apiVersion 0 string omitempty enum=admissionregistration.k8s.io/v1
 kind 0 string omitempty enum=MutatingAdmissionPolicyBinding
 metadata 1 meta.v1.ObjectMeta always
 spec 2 admissionregistration.v1.MutatingAdmissionPolicyBindingSpec always
io.k8s.api.certificates.v1.ClusterTrustBundleSpec
 signerName 1 string omitempty
 trustBundle 2 string always required
io.k8s.api.certificates.v1.ClusterTrustBundle
 apiVersion 0 string omitempty enum=certificates.k8s.io/v1
 kind 0 string omitempty enum=ClusterTrustBundle
 metadata 1 meta.v1.ObjectMeta always
 spec 2 certificates.v1.ClusterTrustBundleSpec always required
io.k8s.api.certificates.v1.PodCertificateRequestSpec
 signerName 1 string always required
 podName 2 string always required
 podUID 3 string always required
 serviceAccountName 4 string always required
 serviceAccountUID 5 string always required
 nodeName 6 string always required
 nodeUID 7 string always required
 maxExpirationSeconds 8 int32 pointer
 stubPKCS10Request 12 bytes always required
 unverifiedUserAnnotations 11 {string omitempty
io.k8s.api.certificates.v1.PodCertificateRequestStatus
 conditions 1 [meta.v1.Condition omitempty keys=type merge=type
 certificateChain 2 string omitempty
 notBefore 4 time pointer
 beginRefreshAt 5 time pointer
 notAfter 6 time pointer
io.k8s.api.certificates.v1.PodCertificateRequest
 apiVersion 0 string omitempty enum=certificates.k8s.io/v1
 kind 0 string omitempty enum=PodCertificateRequest
 metadata 1 meta.v1.ObjectMeta always
 spec 2 certificates.v1.PodCertificateRequestSpec always required
 status 3 certificates.v1.PodCertificateRequestStatus always
io.k8s.api.resource.v1.DeviceTaintSelector
 driver 2 string pointer
 pool 3 string pointer
 device 4 string pointer
io.k8s.api.resource.v1.DeviceTaintRuleSpec
 deviceSelector 1 resource.v1.DeviceTaintSelector pointer
 taint 2 resource.v1.DeviceTaint always required
io.k8s.api.resource.v1.DeviceTaintRuleStatus
 conditions 1 [meta.v1.Condition omitempty keys=type merge=type
io.k8s.api.resource.v1.DeviceTaintRule
 apiVersion 0 string omitempty enum=resource.k8s.io/v1
 kind 0 string omitempty enum=DeviceTaintRule
 metadata 1 meta.v1.ObjectMeta always
 spec 2 resource.v1.DeviceTaintRuleSpec always required
 status 3 resource.v1.DeviceTaintRuleStatus always
io.k8s.apimachinery.pkg.apis.meta.v1.GroupResource
 group 1 string always required
 resource 2 string always required
io.k8s.api.storagemigration.v1.StorageVersionMigrationSpec
 resource 1 meta.v1.GroupResource always required
io.k8s.api.storagemigration.v1.StorageVersionMigrationStatus
 conditions 1 [meta.v1.Condition omitempty keys=type merge=type
 resourceVersion 2 string omitempty
io.k8s.api.storagemigration.v1.StorageVersionMigration
 apiVersion 0 string omitempty enum=storagemigration.k8s.io/v1
 kind 0 string omitempty enum=StorageVersionMigration
 metadata 1 meta.v1.ObjectMeta always
 spec 2 storagemigration.v1.StorageVersionMigrationSpec always
 status 3 storagemigration.v1.StorageVersionMigrationStatus always
"""#
