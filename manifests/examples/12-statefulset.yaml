# Replicas with stable names and volumes. `journal-0` starts first, and a replaced pod finds its
# data. The volume is a directory on the node, deleted with its claim, not with the StatefulSet.
#
#   keelson apply -f manifests/examples/12-statefulset.yaml --wait
#   keelson get persistentvolumeclaims; keelson logs journal-0
#   keelson delete pod journal-0; keelson rollout status statefulset/journal; keelson logs journal-0
apiVersion: v1
kind: Service
metadata:
  name: journal
spec:
  # None for all of them together: to the name service each copy has a name, as in
  # journal-0.journal.default.svc.cluster.local.
  clusterIP: None
  selector: {app: journal}
  ports:
    - {name: http, port: 8080}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: journal
spec:
  serviceName: journal
  replicas: 2
  selector:
    matchLabels: {app: journal}
  template:
    metadata:
      labels: {app: journal}
    spec:
      terminationGracePeriodSeconds: 5
      containers:
        - name: journal
          image: host
          command: [sh, -c]
          args:
            - |
              cd /tmp/keelson-examples/journal
              echo "$POD_NAME starts" >> log
              cat log
              exec python3 -m http.server 8080 --bind "$POD_IP"
          env:
            - name: POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: POD_IP
              valueFrom: {fieldRef: {fieldPath: status.podIP}}
          ports:
            - {name: http, containerPort: 8080}
          readinessProbe:          # the next copy waits for it
            tcpSocket: {port: http}
            periodSeconds: 1
          volumeMounts:
            # Made on this machine if it is not there, and seen by the container alone.
            - {name: data, mountPath: /tmp/keelson-examples/journal}
  volumeClaimTemplates:            # makes the claims data-journal-0 and data-journal-1
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 10Mi}
