# A web page with two replicas behind a Service. The containers run the host's Python, so they need
# no image, and bind their pod's address.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
spec:
  replicas: 2
  selector:
    matchLabels: {app: web}
  template:
    metadata:
      labels: {app: web}
    spec:
      containers:
        - name: web
          image: host                  # images are not looked at by the `process` runtime
          command: [python3, -m, http.server, --bind, $(POD_IP), "8080"]
          workingDir: /usr/share/doc
          env:
            - name: POD_IP
              valueFrom: {fieldRef: {fieldPath: status.podIP}}
          ports:
            - containerPort: 8080
          readinessProbe:
            tcpSocket: {port: 8080}
            periodSeconds: 1
---
# Its stable address and its name, web.default.svc.cluster.local.
apiVersion: v1
kind: Service
metadata:
  name: web
spec:
  selector: {app: web}
  ports:
    - port: 80
      targetPort: 8080
