apiVersion: v1
kind: ConfigMap
metadata: {name: files}
data:
  nginx.conf: |
    events {}
    http { server { listen 80; location / { proxy_pass http://app; } } }
  app.py: |
    import http.server, os, signal, socket

    def count():
        with socket.create_connection(("redis", 6379)) as redis:
            redis.sendall(b"INCR visits\r\n")
            return f"{os.environ['VERSION']} {int(redis.recv(99)[1:])}"

    class Handler(http.server.BaseHTTPRequestHandler):
        def do_GET(self):
            text = count()
            self.send_response(200)
            self.end_headers()
            self.wfile.write(text.encode() + b"\n")

    signal.signal(signal.SIGTERM, lambda *_: os._exit(0))
    http.server.ThreadingHTTPServer(("", 8080), Handler).serve_forever()
---
apiVersion: v1
kind: Service
metadata: {name: redis}
spec: {selector: {app: redis}, ports: [{port: 6379}]}
---
apiVersion: v1
kind: Service
metadata: {name: app}
spec: {selector: {app: app}, ports: [{port: 80, targetPort: 8080}]}
---
apiVersion: v1
kind: Service
metadata: {name: front}
spec: {type: NodePort, selector: {app: front}, ports: [{port: 80, nodePort: 30080}]}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: redis}
spec:
  serviceName: redis
  selector: {matchLabels: {app: redis}}
  template:
    metadata: {labels: {app: redis}}
    spec:
      containers:
        - {name: redis, image: "redis:1", volumeMounts: [{name: data, mountPath: /data}]}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: app}
spec:
  replicas: 2
  selector: {matchLabels: {app: app}}
  template:
    metadata: {labels: {app: app}}
    spec:
      volumes: [{name: files, configMap: {name: files}}]
      containers:
        - name: app
          image: python:1
          args: [python3, /files/app.py]
          env: [{name: VERSION, value: one}]
          volumeMounts: [{name: files, mountPath: /files}]
          readinessProbe: {tcpSocket: {port: 8080}, periodSeconds: 1, timeoutSeconds: 10}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: front}
spec:
  selector: {matchLabels: {app: front}}
  template:
    metadata: {labels: {app: front}}
    spec:
      volumes: [{name: files, configMap: {name: files}}]
      containers:
        - name: nginx
          image: nginx:1
          volumeMounts: [{name: files, mountPath: /etc/nginx}]
          readinessProbe: {tcpSocket: {port: 80}, periodSeconds: 1, timeoutSeconds: 10}
