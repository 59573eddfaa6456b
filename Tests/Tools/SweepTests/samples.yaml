# What the sweep starts from. A kind needs a sample only if a controller reads it; a field only if it
# is read together with others.
apiVersion: v1
kind: Pod
metadata:
  name: rich
  labels: {app: web}
  annotations: {controller.kubernetes.io/pod-deletion-cost: "1"}
spec:
  activeDeadlineSeconds: 1000
  terminationGracePeriodSeconds: 30
  securityContext: {runAsUser: 1, fsGroup: 1}
  tolerations: [{key: k, operator: Exists, effect: NoExecute, tolerationSeconds: 5}]
  topologySpreadConstraints: [{maxSkew: 1, minDomains: 1, topologyKey: zone, whenUnsatisfiable: DoNotSchedule, labelSelector: {}}]
  volumes: [{name: v, configMap: {name: settings, items: [{key: large, path: p}]}}]
  containers:
    - name: c
      image: c:1
      args: [$(A)]
      env: [{name: A, value: a}]
      ports: [{name: http, containerPort: 80}]
      volumeMounts: [{name: v, mountPath: /v}]
      resources: {requests: {cpu: 1m, memory: 1Mi}}
      readinessProbe: {httpGet: {port: 80}}
      lifecycle: {preStop: {sleep: {seconds: 1}}}
---
apiVersion: v1
kind: Pod
metadata: {name: bound, labels: {app: web}}
spec:
  nodeName: n1
  volumes: [{name: v, emptyDir: {sizeLimit: 1Mi}}]
  initContainers: [{name: i, image: c:1, resources: {limits: {cpu: "1", memory: 1Mi}}}]
  containers:
    - name: c
      image: c:1
      env: [{name: A, valueFrom: {resourceFieldRef: {resource: limits.cpu, divisor: 1m}}}]
      resources: {limits: {cpu: "1", memory: 1Mi, ephemeral-storage: 1Mi}}
      startupProbe: {tcpSocket: {port: 80}}
      livenessProbe: {grpc: {port: 80}}
---
apiVersion: v1
kind: Node
metadata: {name: n1, labels: {zone: z}}
spec: {podCIDR: 10.0.0.0/24, taints: [{key: k, effect: PreferNoSchedule}]}
status:
  allocatable: {cpu: "100", memory: 100Gi, pods: "110"}
  capacity: {cpu: "100", memory: 100Gi, pods: "110"}
  addresses: [{type: InternalIP, address: 192.0.2.1}]
  conditions: [{type: Ready, status: "True", lastHeartbeatTime: "2027-01-15T08:00:00Z"}]
---
{apiVersion: v1, kind: Namespace, metadata: {name: a}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  replicas: 2
  minReadySeconds: 3
  strategy: {rollingUpdate: {maxSurge: 1, maxUnavailable: 0}}
  selector: {matchLabels: {app: d}}
  template: {metadata: {labels: {app: d}}, spec: {containers: [{name: c, image: c:1}]}}
---
apiVersion: apps/v1
kind: ReplicaSet
metadata: {name: set}
spec:
  selector: {matchLabels: {app: r}}
  template: {metadata: {labels: {app: r}}, spec: {containers: [{name: c, image: c:1}]}}
---
apiVersion: v1
kind: ReplicationController
metadata: {name: old}
spec: {template: {metadata: {labels: {app: o}}, spec: {containers: [{name: c, image: c:1}]}}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: db}
spec:
  replicas: 1
  ordinals: {start: 1}
  podManagementPolicy: Parallel
  persistentVolumeClaimRetentionPolicy: {whenDeleted: Delete, whenScaled: Delete}
  selector: {matchLabels: {app: s}}
  template: {metadata: {labels: {app: s}}, spec: {containers: [{name: c, image: c:1}]}}
  volumeClaimTemplates: [{metadata: {name: v}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}]
---
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: agent}
spec:
  updateStrategy: {rollingUpdate: {maxSurge: 1, maxUnavailable: 0}}
  selector: {matchLabels: {app: a}}
  template: {metadata: {labels: {app: a}}, spec: {containers: [{name: c, image: c:1}]}}
---
apiVersion: batch/v1
kind: Job
metadata: {name: plain}
spec:
  activeDeadlineSeconds: 1000
  completions: 1
  template: {spec: {restartPolicy: OnFailure, containers: [{name: c, image: c:1}]}}
---
apiVersion: batch/v1
kind: Job
metadata: {name: indexed}
spec:
  completionMode: Indexed
  completions: 2
  backoffLimitPerIndex: 1
  maxFailedIndexes: 1
  successPolicy: {rules: [{succeededIndexes: 0-1, succeededCount: 2}]}
  template: {metadata: {annotations: {behaviour: fail}}, spec: {restartPolicy: Never, containers: [{name: c, image: c:1}]}}
---
apiVersion: batch/v1
kind: Job
metadata: {name: done}
spec:
  ttlSecondsAfterFinished: 1000
  template: {metadata: {annotations: {behaviour: succeed}}, spec: {restartPolicy: Never, containers: [{name: c, image: c:1}]}}
---
apiVersion: batch/v1
kind: CronJob
metadata: {name: cron}
spec:
  schedule: "@every 13s"
  startingDeadlineSeconds: 100
  jobTemplate: {spec: {template: {spec: {restartPolicy: Never, containers: [{name: c, image: c:1}]}}}}
---
apiVersion: v1
kind: Service
metadata: {name: web, annotations: {keelson.dev/traffic: '{"":1}'}}
spec:
  type: LoadBalancer
  clusterIP: 10.96.0.5
  sessionAffinity: ClientIP
  selector: {app: web}
  ports: [{name: http, port: 80, nodePort: 30080}]
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: web}
spec:
  rules: [{host: a.example, http: {paths: [{path: /a, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}]}}]
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: web}
spec:
  podSelector: {matchLabels: {app: web}}
  ingress: [{from: [{ipBlock: {cidr: 0.0.0.0/0, except: [10.0.0.0/8]}}], ports: [{port: 1, endPort: 65535}]}]
  egress: [{to: [{podSelector: {}}], ports: [{port: http}]}]
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: disk}
spec: {accessModes: [ReadWriteOnce], capacity: {storage: 1Gi}, csi: {driver: d.example, volumeHandle: h}}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: data}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: web}
spec: {maxUnavailable: 1, selector: {matchLabels: {app: d}}}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: web}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}
  maxReplicas: 2147483647
  metrics:
    - {type: Resource, resource: {name: memory, target: {type: Utilization, averageUtilization: 50}}}
    - {type: External, external: {metric: {name: m}, target: {type: Value, value: "1"}}}
  behavior: {scaleUp: {policies: [{type: Percent, value: 100, periodSeconds: 60}]}}
---
apiVersion: v1
kind: LimitRange
metadata: {name: limits}
spec: {limits: [{type: Container, max: {cpu: "1000"}, maxLimitRequestRatio: {memory: "1000"}}, {type: Pod, max: {cpu: "1000"}}]}
---
apiVersion: v1
kind: ResourceQuota
metadata: {name: quota}
spec: {hard: {requests.cpu: "1000", requests.storage: 1Ti, pods: "1000"}}
---
apiVersion: flowcontrol.apiserver.k8s.io/v1
kind: PriorityLevelConfiguration
metadata: {name: level}
spec: {type: Limited, limited: {borrowingLimitPercent: 1, limitResponse: {type: Queue, queuing: {queues: 8, handSize: 2, queueLengthLimit: 1}}}}
---
apiVersion: v1
kind: Secret
metadata: {name: key}
type: models.keelson.dev/api-key
data: {key: YWFhYWFhYWFhYWFhYWFhYWFhYWFhYWFh, models: aXJpcw==, tokensPerMinute: MQ==}
---
apiVersion: models.keelson.dev/v1alpha1
kind: Model
metadata: {name: iris}
spec: {version: "1", format: {name: f}, uri: "data:,m", prefetch: {}}
---
apiVersion: models.keelson.dev/v1alpha1
kind: ServingRuntime
metadata: {name: runtime}
spec:
  supportedModelFormats: [{name: f, autoSelect: true, priority: 1}]
  containers: [{name: server, image: c:1, args: ["{{.URI}}"]}]
---
apiVersion: models.keelson.dev/v1alpha1
kind: ModelDeployment
metadata: {name: iris}
spec:
  model: {name: iris}
  replicas: 1
  maxReplicas: 3
  timeoutSeconds: 60
  scaleMetrics: [queue]
  rollout:
    steps: [{percent: 50, minRequests: 10, minSeconds: 1}]
    analysis: {maxLatencyIncreasePercent: 10}
---
apiVersion: serving.kserve.io/v1alpha1
kind: ServingRuntime
metadata: {name: runtime}
spec:
  supportedModelFormats: [{name: f, autoSelect: true, priority: 1}]
  containers: [{name: kserve-container, image: c:1, args: ["{{.Name}}"]}]
---
apiVersion: serving.kserve.io/v1beta1
kind: InferenceService
metadata: {name: service, annotations: {autoscaling.knative.dev/min-scale: "1", autoscaling.knative.dev/target: "1"}}
spec: {predictor: {timeout: 60, model: {modelFormat: {name: f}, storageUri: "data:,m"}}}
