# Two members that keep their state in Endpoints, and find the API server by the Endpoints `kubernetes`.
apiVersion: v1
kind: Service
metadata: {name: orders}
spec: {ports: [{port: 5432}]}
---
apiVersion: v1
kind: Service
metadata: {name: orders-config}
spec: {clusterIP: None}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: patroni}
rules: [{apiGroups: [""], resources: [endpoints], verbs: [create, get, list, patch, update, watch]}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: patroni}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: patroni}
subjects: [{kind: ServiceAccount, name: default}]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: orders}
spec:
  replicas: 2
  selector: {matchLabels: {application: patroni}}
  template:
    metadata: {labels: {application: patroni, cluster-name: orders}}
    spec:
      terminationGracePeriodSeconds: 0
      containers:
      - name: patroni
        image: localhost/patroni:1
        readinessProbe: {httpGet: {path: /readiness, port: 8008}, periodSeconds: 2}
        env:
        - {name: PATRONI_KUBERNETES_POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
        - {name: PATRONI_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
        - {name: PATRONI_KUBERNETES_NAMESPACE, value: default}
        - {name: PATRONI_KUBERNETES_BYPASS_API_SERVICE, value: "true"}
        - {name: PATRONI_KUBERNETES_USE_ENDPOINTS, value: "true"}
        - {name: PATRONI_KUBERNETES_LABELS, value: "{application: patroni, cluster-name: orders}"}
        - {name: PATRONI_SCOPE, value: orders}
        - {name: PATRONI_SUPERUSER_USERNAME, value: postgres}
        - {name: PATRONI_SUPERUSER_PASSWORD, value: secret}
        - {name: PATRONI_REPLICATION_USERNAME, value: standby}
        - {name: PATRONI_REPLICATION_PASSWORD, value: secret}
        - {name: PATRONI_POSTGRESQL_DATA_DIR, value: /tmp/data}
        - {name: PATRONI_POSTGRESQL_PGPASS, value: /tmp/pgpass}
        - {name: PATRONI_POSTGRESQL_LISTEN, value: "0.0.0.0:5432"}
        - {name: PATRONI_RESTAPI_LISTEN, value: "0.0.0.0:8008"}
