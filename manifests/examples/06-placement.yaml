# Scheduling by node selector, tolerations and affinity. `keelson get nodes --show-labels` shows the
# labels.
#
#   keelson apply -f manifests/examples/06-placement.yaml --wait
#   keelson get pod placed -o wide
apiVersion: v1
kind: Pod
metadata:
  name: placed
spec:
  nodeSelector:
    kubernetes.io/os: linux
  affinity:
    nodeAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        nodeSelectorTerms:
          - matchExpressions:
              - {key: kubernetes.io/arch, operator: In, values: [amd64, arm64]}
  tolerations:
    - {key: maintenance, operator: Exists, effect: NoSchedule}
    # How long it stays on a node that does not answer; 300 seconds without it.
    - key: node.kubernetes.io/unreachable
      operator: Exists
      effect: NoExecute
      tolerationSeconds: 30
    - key: node.kubernetes.io/not-ready
      operator: Exists
      effect: NoExecute
      tolerationSeconds: 30
  terminationGracePeriodSeconds: 1
  containers:
    - {name: sleep, image: host, command: [sleep, infinity]}
