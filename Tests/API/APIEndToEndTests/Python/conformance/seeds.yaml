# One valid object of each kind. The seeded run changes one field of one of them at a time.
- apiVersion: v1
  kind: Pod
  spec: &pod
    containers:
      - name: main
        image: "busybox:1"
        ports: [{containerPort: 80}]
        env: [{name: A, value: b}, {name: B, valueFrom: {fieldRef: {fieldPath: metadata.name}}}]
        resources: {requests: {cpu: 100m}, limits: {memory: 1Gi}}
        volumeMounts: [{name: data, mountPath: /data}]
        readinessProbe: {httpGet: {port: 80}}
    volumes: [{name: data, emptyDir: {}}, {name: other}]
- apiVersion: apps/v1
  kind: Deployment
  spec: &workload
    selector: &selector {matchLabels: {app: a}}
    template: &template {metadata: {labels: {app: a}}, spec: *pod}
- {apiVersion: apps/v1, kind: ReplicaSet, spec: *workload}
- {apiVersion: apps/v1, kind: DaemonSet, spec: *workload}
- apiVersion: apps/v1
  kind: StatefulSet
  spec:
    <<: *workload
    volumeClaimTemplates:
      - metadata: {name: disk}
        spec: &claim {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
- {apiVersion: apps/v1, kind: ControllerRevision, data: {a: b}, revision: 1}
- {apiVersion: v1, kind: ReplicationController, spec: {template: *template}}
- {apiVersion: v1, kind: PodTemplate, template: *template}
- apiVersion: batch/v1
  kind: Job
  spec: &job {template: {spec: {<<: *pod, restartPolicy: Never}}}
- {apiVersion: batch/v1, kind: CronJob, spec: {schedule: "@daily", jobTemplate: {spec: *job}}}
- {apiVersion: v1, kind: Service, spec: {selector: {app: a}, ports: [{port: 80}]}}
- {apiVersion: v1, kind: Endpoints, subsets: [{addresses: [{ip: 192.0.2.1}], ports: [{port: 80}]}]}
- apiVersion: discovery.k8s.io/v1
  kind: EndpointSlice
  addressType: IPv4
  endpoints: [{addresses: [192.0.2.1]}]
  ports: [{port: 80}]
- {apiVersion: v1, kind: ConfigMap, data: {a: b}}
- {apiVersion: v1, kind: Secret, stringData: {a: b}}
- {apiVersion: v1, kind: ServiceAccount}
- {apiVersion: v1, kind: Namespace}
- {apiVersion: v1, kind: Node}
- {apiVersion: v1, kind: PersistentVolumeClaim, spec: *claim}
- apiVersion: v1
  kind: PersistentVolume
  spec: {capacity: {storage: 1Gi}, accessModes: [ReadWriteOnce], hostPath: {path: /srv}}
- {apiVersion: v1, kind: LimitRange, spec: {limits: [{type: Container, max: {cpu: "64"}}]}}
- {apiVersion: v1, kind: ResourceQuota, spec: {hard: {pods: "100"}}}
- apiVersion: autoscaling/v2
  kind: HorizontalPodAutoscaler
  spec: {maxReplicas: 3, scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: a}}
- {apiVersion: policy/v1, kind: PodDisruptionBudget, spec: {minAvailable: 1, selector: *selector}}
- apiVersion: networking.k8s.io/v1
  kind: Ingress
  spec:
    rules:
      - host: example.org
        http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: a, port: {number: 80}}}}]}
- {apiVersion: networking.k8s.io/v1, kind: IngressClass, spec: {controller: example.org/a}}
- apiVersion: networking.k8s.io/v1
  kind: NetworkPolicy
  spec: {podSelector: {}, ingress: [{ports: [{port: 80}], from: [{ipBlock: {cidr: 10.0.0.0/8}}]}]}
- {apiVersion: networking.k8s.io/v1, kind: ServiceCIDR, spec: {cidrs: [10.200.0.0/24]}}
- {apiVersion: coordination.k8s.io/v1, kind: Lease, spec: {holderIdentity: a}}
- {apiVersion: node.k8s.io/v1, kind: RuntimeClass, handler: runc}
- {apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, value: 10}
- apiVersion: rbac.authorization.k8s.io/v1
  kind: Role
  rules: &rules [{verbs: [get], apiGroups: [""], resources: [pods]}]
- {apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRole, rules: *rules}
- &binding
  apiVersion: rbac.authorization.k8s.io/v1
  kind: RoleBinding
  roleRef: {kind: ClusterRole, name: view}
  subjects: [{kind: User, name: a}]
- {<<: *binding, kind: ClusterRoleBinding}
- {apiVersion: storage.k8s.io/v1, kind: StorageClass, provisioner: example.org/a}
- {apiVersion: storage.k8s.io/v1, kind: CSIDriver, spec: {}}
- {apiVersion: storage.k8s.io/v1, kind: CSINode, spec: {drivers: [{name: a, nodeID: a}]}}
- {apiVersion: storage.k8s.io/v1, kind: CSIStorageCapacity, storageClassName: a}
- apiVersion: storage.k8s.io/v1
  kind: VolumeAttachment
  spec: {attacher: a, nodeName: a, source: {persistentVolumeName: a}}
- {apiVersion: storage.k8s.io/v1, kind: VolumeAttributesClass, driverName: a, parameters: {a: b}}
- &webhooks
  apiVersion: admissionregistration.k8s.io/v1
  kind: ValidatingWebhookConfiguration
  webhooks:
    - name: a.example.org
      clientConfig: {service: {namespace: a, name: a}}
      sideEffects: None
      admissionReviewVersions: [v1]
      rules: &match [{operations: [CREATE], apiGroups: [example.org], apiVersions: [v1], resources: [as]}]
- {<<: *webhooks, kind: MutatingWebhookConfiguration}
- apiVersion: admissionregistration.k8s.io/v1
  kind: ValidatingAdmissionPolicy
  spec: {matchConstraints: {resourceRules: *match}, validations: [{expression: "true"}]}
- apiVersion: admissionregistration.k8s.io/v1
  kind: ValidatingAdmissionPolicyBinding
  spec: {policyName: a, validationActions: [Deny]}
- {apiVersion: resource.k8s.io/v1, kind: DeviceClass, spec: {}}
- apiVersion: resource.k8s.io/v1
  kind: ResourceClaim
  spec: &devices {devices: {requests: [{name: a, exactly: {deviceClassName: a}}]}}
- {apiVersion: resource.k8s.io/v1, kind: ResourceClaimTemplate, spec: {spec: *devices}}
- apiVersion: resource.k8s.io/v1
  kind: ResourceSlice
  spec: {driver: a, nodeName: a, pool: {name: a, generation: 1, resourceSliceCount: 1}}
- apiVersion: flowcontrol.apiserver.k8s.io/v1
  kind: FlowSchema
  spec: {priorityLevelConfiguration: {name: a}}
- apiVersion: flowcontrol.apiserver.k8s.io/v1
  kind: PriorityLevelConfiguration
  spec: {type: Limited, limited: {limitResponse: {type: Reject}}}
