# A web site with two replicas, its pages in a ConfigMap, with probes, requests and limits.
#
#   keelson apply -f manifests/examples/01-deployment.yaml --wait
#   curl http://$(keelson get service site -o 'jsonpath={.spec.clusterIP}')/
#   keelson rollout restart deployment/site; keelson rollout status deployment/site
apiVersion: v1
kind: ConfigMap
metadata:
  name: site
data:
  index.html: |
    <h1>It works</h1>
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: site
spec:
  replicas: 2
  selector:
    matchLabels: {app: site}
  strategy:
    type: RollingUpdate
    # A new copy is ready before an old one goes.
    rollingUpdate: {maxSurge: 1, maxUnavailable: 0}
  template:
    metadata:
      labels: {app: site}
    spec:
      terminationGracePeriodSeconds: 5
      containers:
        - name: server
          image: host              # not looked at: a container is a process of this machine
          command: [python3, -m, http.server, "8080"]
          # Each pod has an address of its own; a program should listen on that one alone.
          args: [--bind, $(POD_IP), --directory, /tmp/keelson-examples/site]
          env:
            - name: POD_IP
              valueFrom: {fieldRef: {fieldPath: status.podIP}}
          ports:
            - {name: http, containerPort: 8080}
          startupProbe:            # until it has answered once, the others wait
            httpGet: {path: /, port: http}
            periodSeconds: 1
            failureThreshold: 60
          readinessProbe:          # the service leads to copies that answer
            httpGet: {path: /, port: http}
            periodSeconds: 2
          livenessProbe:           # a copy that does not is started anew
            tcpSocket: {port: http}
            periodSeconds: 10
          resources:
            requests: {cpu: 50m, memory: 32Mi}     # the scheduler sets so much aside
            limits: {cpu: "1", memory: 256Mi}      # held to where the node has cgroups
          volumeMounts:
            # Made on this machine if it is not there, and seen by the container alone.
            - {name: pages, mountPath: /tmp/keelson-examples/site}
      volumes:
        - name: pages
          configMap: {name: site}
---
# One address for all ready replicas, and the DNS name site.default.svc.cluster.local.
apiVersion: v1
kind: Service
metadata:
  name: site
spec:
  selector: {app: site}
  ports:
    - {name: http, port: 80, targetPort: http}
