# A model that each node downloads once and verifies by SHA-256 (docs/guides/MODELS.md). It uses the
# runtime of manifests/quickstart (apply that first). The web server is a pod whose Service has a
# fixed ClusterIP, since nodes do not use cluster DNS.
#
#   keelson apply -f manifests/examples/11-model-from-web.yaml --wait
#   keelson get models -o wide; keelson tree modeldeployment/petals
apiVersion: v1
kind: ConfigMap
metadata:
  name: models
data:
  petals.json: '{"weights":[1.5,2.3],"bias":-5.75,"classes":["setosa","versicolor"]}'
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: models
spec:
  selector:
    matchLabels: {app: models}
  template:
    metadata:
      labels: {app: models}
    spec:
      containers:
        - name: server
          image: host
          command: [python3, -m, http.server, "8080"]
          args: [--bind, $(POD_IP), --directory, /tmp/keelson-examples/models]
          env:
            - name: POD_IP
              valueFrom: {fieldRef: {fieldPath: status.podIP}}
          readinessProbe:
            httpGet: {path: /petals.json, port: 8080}
            periodSeconds: 1
          volumeMounts:
            - {name: files, mountPath: /tmp/keelson-examples/models}
      volumes:
        - name: files
          configMap: {name: models}
---
apiVersion: v1
kind: Service
metadata:
  name: models
spec:
  clusterIP: 127.79.79.79          # of 127.64.0.0/12
  selector: {app: models}
  ports:
    - {port: 80, targetPort: 8080}
---
apiVersion: models.keelson.dev/v1alpha1
kind: Model
metadata:
  name: petals-1
spec:
  modelName: petals
  version: "1"
  format: {name: logistic}
  uri: http://127.79.79.79/petals.json
  sha256: 4b426a996682cf2e181cbe5e464ecff8deb0ae734dda86a417bc689cd072d8c6
---
apiVersion: models.keelson.dev/v1alpha1
kind: ModelDeployment
metadata:
  name: petals
spec:
  model: {name: petals, version: "1"}
  replicas: 1
