# Records the cluster that it runs in (docs/guides/RECORDING.md). Put the image where your nodes can pull it, apply this file, and run:
#
#     kubectl create secret generic recorder -n keelson-recorder --from-literal LOCATION=s3://BUCKET/PREFIX \
#         --from-literal AWS_ACCESS_KEY_ID=... --from-literal AWS_SECRET_ACCESS_KEY=...
#     kubectl create secret generic recorder-key -n keelson-recorder --from-file key=backup.key
apiVersion: v1
kind: Namespace
metadata:
  name: keelson-recorder
  labels: {pod-security.kubernetes.io/enforce: restricted}
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: recorder, namespace: keelson-recorder}
---
# Without `get` on everything, which would also open nodes/proxy and pods/exec.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: keelson-recorder}
rules:
  - {apiGroups: ["*"], resources: ["*"], verbs: [list, watch]}
  - {apiGroups: [""], resources: [namespaces], resourceNames: [kube-system], verbs: [get]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: keelson-recorder}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: keelson-recorder}
subjects: [{kind: ServiceAccount, name: recorder, namespace: keelson-recorder}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: leader-election, namespace: keelson-recorder}
rules:
  - {apiGroups: [coordination.k8s.io], resources: [leases], verbs: [create]}
  - {apiGroups: [coordination.k8s.io], resources: [leases], resourceNames: [recorder], verbs: [get, update]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: leader-election, namespace: keelson-recorder}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: leader-election}
subjects: [{kind: ServiceAccount, name: recorder, namespace: keelson-recorder}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: recorder, namespace: keelson-recorder}
spec:
  replicas: 2
  selector:
    matchLabels: {app: keelson-recorder}
  template:
    metadata:
      labels: {app: keelson-recorder}
    spec:
      serviceAccountName: recorder
      securityContext:
        runAsNonRoot: true
        seccompProfile: {type: RuntimeDefault}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {app: keelson-recorder}
      containers:
        - name: recorder
          image: localhost/keelson:VERSION
          args:
            - backup
            - run
            - --to=$(LOCATION)
            - --encryption-key-file=/etc/recorder/key
            - --leader-elect=keelson-recorder/recorder
            - --metrics-listen=:8080
          env: [{name: TMPDIR, value: /scratch}]
          envFrom: [{secretRef: {name: recorder}}]
          ports: [{name: metrics, containerPort: 8080}]
          livenessProbe:
            httpGet: {path: /healthz, port: metrics}
          resources:
            requests: {cpu: 50m, memory: 128Mi}
            limits: {memory: 1Gi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: key, mountPath: /etc/recorder, readOnly: true}
            - {name: scratch, mountPath: /scratch}
      volumes:
        - {name: key, secret: {secretName: recorder-key}}
        - {name: scratch, emptyDir: {}}
