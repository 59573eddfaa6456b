# Requests, in order: [METHOD, PATH, BODY]. A PATCH is a merge patch. record.py writes them, with
# kube-apiserver's responses, to admission.json.
- [POST, /api/v1/namespaces, {metadata: {name: wrong, labels: {pod-security.kubernetes.io/enforce: strict}}}]
- [POST, /api/v1/namespaces, {metadata: {name: wrong, labels: {pod-security.kubernetes.io/warn-version: "1.30"}}}]
- [POST, /api/v1/namespaces, {metadata: {name: base, labels: {pod-security.kubernetes.io/enforce: baseline, pod-security.kubernetes.io/warn: restricted}}}]
- [POST, /api/v1/namespaces, {metadata: {name: strict, labels: {pod-security.kubernetes.io/enforce: restricted}}}]
- [POST, /api/v1/namespaces, {metadata: {name: older, labels: {pod-security.kubernetes.io/enforce: restricted, pod-security.kubernetes.io/enforce-version: v1.21}}}]
- [POST, /api/v1/namespaces/base/pods, &plain {metadata: {name: a}, spec: &spec {containers: [{name: c, image: i}]}}]
- [POST, /api/v1/namespaces/strict/pods, *plain]
- [POST, /api/v1/namespaces/older/pods, *plain]
- - POST
  - /api/v1/namespaces/base/pods
  - &bad
    metadata: {name: bad}
    spec:
      hostPID: true
      hostIPC: true
      securityContext: {runAsUser: 0, runAsNonRoot: false, seccompProfile: {type: Unconfined}, sysctls: [{name: net.core.somaxconn, value: "1"}], seLinuxOptions: {type: spc_t, user: u}}
      volumes: [{name: h, hostPath: {path: /}}, {name: f, nfs: {server: s, path: /}}, {name: e, emptyDir: {}}]
      initContainers: [{name: i, image: i, securityContext: {privileged: true, appArmorProfile: {type: Unconfined}}}]
      containers:
        - {name: c, image: i, ports: [{containerPort: 80, hostPort: 80}], securityContext: {privileged: true, capabilities: {add: [SYS_ADMIN, CHOWN]}}, livenessProbe: {tcpSocket: {host: example.com, port: 1}}}
- [POST, /api/v1/namespaces/strict/pods, *bad]
- [POST, /api/v1/namespaces/strict/pods, {metadata: {name: good}, spec: {securityContext: {runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}, containers: [{name: c, image: i, securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}}]}}]
- [POST, /apis/apps/v1/namespaces/strict/deployments, &deployment {metadata: {name: d}, spec: {replicas: 5, selector: {matchLabels: {a: b}}, template: {metadata: {labels: {a: b}}, spec: *spec}}}]
- [PATCH, /api/v1/namespaces/base, {metadata: {labels: {pod-security.kubernetes.io/enforce: restricted}}}]
- [PATCH, /api/v1/namespaces/base/pods/a, {metadata: {labels: {a: b}}}]
- [PATCH, /api/v1/namespaces/base/pods/a, {spec: {containers: [{name: c, image: other}]}}]
# LimitRange
- [POST, /api/v1/namespaces, {metadata: {name: limited}}]
- [POST, /api/v1/namespaces/limited/limitranges, {metadata: {name: l}, spec: {limits: [{type: Container, min: {cpu: 100m}, max: {cpu: "2", memory: 1Gi}, default: {cpu: 500m}, defaultRequest: {cpu: 250m}, maxLimitRequestRatio: {cpu: "4"}}, {type: Pod, max: {memory: 1536Mi}}, {type: PersistentVolumeClaim, min: {storage: 1Gi}, max: {storage: 2Gi}}]}}]
- [POST, /api/v1/namespaces/limited/pods, *plain]
- [POST, /api/v1/namespaces/limited/pods, {metadata: {name: b}, spec: {containers: [{name: c, image: i, resources: {requests: {cpu: 90m}, limits: {cpu: "3"}}}]}}]
- [POST, /api/v1/namespaces/limited/pods, {metadata: {name: b}, spec: {containers: [{name: c, image: i}, {name: d, image: i}]}}]
- [POST, /api/v1/namespaces/limited/persistentvolumeclaims, {metadata: {name: a}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 3Gi}}}}]
# Priority
- [POST, /api/v1/namespaces, {metadata: {name: plain}}]
- [POST, /api/v1/namespaces/plain/pods, {metadata: {name: a}, spec: {<<: *spec, priorityClassName: high}}]
- [POST, /api/v1/namespaces/plain/pods, {metadata: {name: a}, spec: {<<: *spec, priority: 5}}]
- [POST, /api/v1/namespaces/plain/pods, {metadata: {name: a}, spec: {<<: *spec, priorityClassName: system-node-critical}}]
- [POST, /apis/scheduling.k8s.io/v1/priorityclasses, {metadata: {name: high}, value: 7, globalDefault: true, preemptionPolicy: Never}]
- [POST, /apis/scheduling.k8s.io/v1/priorityclasses, {metadata: {name: low}, value: 1, globalDefault: true}]
- [POST, /api/v1/namespaces/plain/pods, {metadata: {name: b}, spec: *spec}]
# ValidatingAdmissionPolicy
- [POST, &policies /apis/admissionregistration.k8s.io/v1/validatingadmissionpolicies, {metadata: {name: wrong}, spec: {matchConstraints: &match {resourceRules: [{apiGroups: [apps], apiVersions: [v1], operations: [CREATE, UPDATE], resources: [deployments]}]}, validations: [{expression: params.a == 1}]}}]
- [POST, *policies, {metadata: {name: wrong}, spec: {matchConstraints: *match, validations: [{expression: object.spec.paused}]}}]
- - POST
  - *policies
  - metadata: {name: p}
    spec:
      paramKind: {apiVersion: v1, kind: ConfigMap}
      matchConstraints: *match
      matchConditions: [{name: c, expression: "object.metadata.name != 'exempt'"}]
      variables: [{name: most, expression: int(params.data.most)}]
      validations:
        - {expression: object.spec.replicas <= variables.most, messageExpression: "'at most %d in %s'.format([variables.most, namespaceObject.metadata.name])"}
        - {expression: oldObject == null || object.spec.replicas != 0, reason: Forbidden}
        - {expression: "object.spec.replicas != 2 || object.spec.absent == 1"}
        - {expression: "authorizer.requestResource.check('get').allowed() && !authorizer.serviceAccount('a', 'b').group('').resource('pods').check('get').allowed()"}
- [POST, /apis/admissionregistration.k8s.io/v1/validatingadmissionpolicybindings, {metadata: {name: b}, spec: {policyName: p, validationActions: [Deny], paramRef: {name: limits, parameterNotFoundAction: Deny}, matchResources: {namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: plain}}}}}]
- [POST, /apis/apps/v1/namespaces/plain/deployments, *deployment]
- [POST, /apis/apps/v1/namespaces/limited/deployments, *deployment]
- [POST, /api/v1/namespaces/plain/configmaps, {metadata: {name: limits}, data: {most: "3"}}]
- [POST, /apis/apps/v1/namespaces/plain/deployments, *deployment]
- [POST, /apis/apps/v1/namespaces/plain/deployments, {<<: *deployment, metadata: {name: exempt}}]
- [PATCH, /api/v1/namespaces/plain/configmaps/limits, {data: {most: "5"}}]
- [POST, /apis/apps/v1/namespaces/plain/deployments, *deployment]
- [PATCH, /apis/apps/v1/namespaces/plain/deployments/d, {spec: {replicas: 0}}]
- [PATCH, /apis/apps/v1/namespaces/plain/deployments/d, {spec: {replicas: 2}}]
- [PATCH, /apis/admissionregistration.k8s.io/v1/validatingadmissionpolicybindings/b, {spec: {validationActions: [Warn]}}]
- [PATCH, /apis/apps/v1/namespaces/plain/deployments/d, {spec: {replicas: 6}}]
# ResourceQuota. The status is written here, since kube-apiserver leaves that to a controller.
- [POST, /api/v1/namespaces, {metadata: {name: quota}}]
- [POST, /api/v1/namespaces/quota/resourcequotas, {metadata: {name: q}, spec: {hard: &hard {pods: "2", requests.cpu: "1", limits.memory: 1Gi, services.nodeports: "0", count/deployments.apps: "0"}}}]
- [PATCH, /api/v1/namespaces/quota/resourcequotas/q/status, {status: {hard: *hard, used: {pods: "0", requests.cpu: "0", limits.memory: "0", services.nodeports: "0", count/deployments.apps: "0"}}}]
- [POST, /api/v1/namespaces/quota/pods, *plain]
- [POST, /api/v1/namespaces/quota/pods, {metadata: {name: a}, spec: &sized {containers: [{name: c, image: i, resources: {limits: {cpu: 600m, memory: 600Mi}}}]}}]
- [POST, /api/v1/namespaces/quota/pods, {metadata: {name: b}, spec: *sized}]
- [POST, /api/v1/namespaces/quota/services, {metadata: {name: s}, spec: {type: NodePort, ports: [{port: 80}]}}]
- [POST, /apis/apps/v1/namespaces/quota/deployments, *deployment]
- [GET, /api/v1/namespaces/quota/resourcequotas/q, null]
