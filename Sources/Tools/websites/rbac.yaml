# What the example operator of docs/guides/OPERATORS.md needs when it runs in a pod.
apiVersion: v1
kind: ServiceAccount
metadata: {name: websites, namespace: default}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: websites}
rules:
- apiGroups: [example.org]
  resources: [websites, websites/status, websites/finalizers]
  verbs: [list, watch, patch, update]
- apiGroups: [apps]
  resources: [deployments]
  verbs: [list, watch, create, patch]
- apiGroups: [""]
  resources: [services]
  verbs: [list, watch, create, patch]
- apiGroups: [""]
  resources: [configmaps]
  verbs: [list, watch, create, patch, delete]
- apiGroups: [""]
  resources: [events]
  verbs: [create, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: websites}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: websites}
subjects: [{kind: ServiceAccount, name: websites, namespace: default}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: websites-leader-election, namespace: default}
rules:
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  verbs: [get, create, update]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: websites-leader-election, namespace: default}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: websites-leader-election}
subjects: [{kind: ServiceAccount, name: websites, namespace: default}]
