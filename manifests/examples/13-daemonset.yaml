# One pod on every node, later ones included. It logs its node's disk usage every minute.
#
#   keelson apply -f manifests/examples/13-daemonset.yaml --wait
#   keelson get pods -l app=disk -o wide; keelson logs -l app=disk --prefix
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: disk
spec:
  selector:
    matchLabels: {app: disk}
  template:
    metadata:
      labels: {app: disk}
    spec:
      tolerations:
        - {operator: Exists}       # whatever taints a node has
      terminationGracePeriodSeconds: 1
      containers:
        - name: disk
          image: host
          command: [sh, -c, "while df -h /; do sleep 60; done"]
          resources:
            requests: {cpu: 10m, memory: 8Mi}
