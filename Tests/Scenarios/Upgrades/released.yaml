# The workloads of released-cluster.sh. Each container exits when its file /tmp/exit appears.
apiVersion: v1
kind: ConfigMap
metadata: {name: site}
data:
  index.html: from a ConfigMap
  serve: |
    httpd -p 8080 -h "$1"
    trap exit TERM
    until rm /tmp/exit 2> /dev/null; do sleep 1; done
    exit 1
---
apiVersion: v1
kind: Secret
metadata: {name: site}
stringData: {word: from a Secret}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      nodeSelector: {kubernetes.io/hostname: a1}
      volumes:
      - {name: site, configMap: {name: site}}
      - {name: tmp, emptyDir: {}}
      containers:
      - name: main
        image: localhost/hello:1
        imagePullPolicy: Never
        command: [sh, /site/serve, /site]
        env: [{name: WORD, valueFrom: {secretKeyRef: {name: site, key: word}}}]
        resources: {requests: {cpu: 10m}, limits: {memory: 64Mi}}
        readinessProbe: {httpGet: {port: 8080}, periodSeconds: 2, timeoutSeconds: 30}
        volumeMounts: [{name: site, mountPath: /site}, {name: tmp, mountPath: /tmp}]
---
apiVersion: v1
kind: Service
metadata: {name: web}
spec: {type: NodePort, selector: {app: web}, ports: [{port: 80, targetPort: 8080, nodePort: 30080}]}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: web}
spec:
  rules:
  - host: web.example
    http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}]}
---
apiVersion: v1
kind: Service
metadata: {name: journal}
spec: {clusterIP: None, selector: {app: journal}, ports: [{port: 8080}]}
---
# One replica on s2 and one on a1. Each start adds a line to the volume.
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: journal}
spec:
  serviceName: journal
  replicas: 2
  podManagementPolicy: Parallel
  selector: {matchLabels: {app: journal}}
  volumeClaimTemplates:
  - metadata: {name: data}
    spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}
  template:
    metadata: {labels: {app: journal}}
    spec:
      affinity:
        nodeAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [s2, a1]}]}]
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
          - {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: journal}}}
      volumes:
      - {name: site, configMap: {name: site}}
      - {name: tmp, emptyDir: {medium: Memory}}
      containers:
      - name: main
        image: localhost/hello:1
        imagePullPolicy: Never
        command: [sh, -c, 'echo "$HOSTNAME started" >> /data/index.html; exec sh /site/serve /data']
        resources: {limits: {cpu: 200m, memory: 64Mi}}
        volumeMounts: [{name: site, mountPath: /site}, {name: tmp, mountPath: /tmp}, {name: data, mountPath: /data}]
---
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: each}
spec:
  selector: {matchLabels: {app: each}}
  template:
    metadata: {labels: {app: each}}
    spec:
      volumes:
      - {name: site, configMap: {name: site}}
      - {name: tmp, emptyDir: {}}
      containers:
      - name: main
        image: localhost/hello:1
        imagePullPolicy: Never
        command: [sh, /site/serve, /site]
        volumeMounts: [{name: site, mountPath: /site}, {name: tmp, mountPath: /tmp}]
---
apiVersion: batch/v1
kind: Job
metadata: {name: once}
spec:
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: localhost/hello:1, imagePullPolicy: Never, command: [echo, done]}]
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: journal}
spec:
  podSelector: {matchLabels: {app: journal}}
  ingress: [{from: [{podSelector: {matchLabels: {app: web}}}]}]
---
apiVersion: models.keelson.dev/v1alpha1
kind: Model
metadata: {name: m-1}
spec: {modelName: m, version: "1", format: {name: stub}, uri: "data:,stable"}
---
apiVersion: models.keelson.dev/v1alpha1
kind: Model
metadata: {name: m-2}
spec: {modelName: m, version: "2", format: {name: stub}, uri: "data:,canary"}
---
# A host process, which responds with the model's text.
apiVersion: models.keelson.dev/v1alpha1
kind: ServingRuntime
metadata: {name: stub}
spec:
  supportedModelFormats: [{name: stub, autoSelect: true}]
  containers:
  - name: main
    command:
    - python3
    - -ISc
    - |
      import os, socket, threading
      text = open(os.environ["MODEL_PATH"], "rb").read()
      def respond(client, _):
          with client:
              client.recv(65536)
              client.sendall(b"HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: %d\r\n\r\n%s" % (len(text), text))
      server = socket.create_server(("0.0.0.0", 8080))
      while True:
          threading.Thread(target=respond, args=server.accept()).start()
    resources: {limits: {memory: 256Mi}}
    readinessProbe: {httpGet: {path: /, port: 8080}, periodSeconds: 2, timeoutSeconds: 30}
---
apiVersion: models.keelson.dev/v1alpha1
kind: ModelDeployment
metadata: {name: m}
spec:
  model: {name: m, version: "2", stableVersion: "1"}
  resources: {requests: {cpu: "0.01"}}
  canaryTrafficPercent: 50
  rollout: {analysis: {maxErrorRateIncrease: 100}}
  nodeSelector: {kubernetes.io/hostname: a1}
