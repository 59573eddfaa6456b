# The reference application: nginx in front of an API, with PostgreSQL, a volume of uploads and a migration.
apiVersion: v1
kind: Secret
metadata: {name: db}
stringData: {PGPASSWORD: first}
---
apiVersion: v1
kind: Service
metadata: {name: db}
spec: {selector: {app: db}, ports: [{port: 5432}]}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: db}
spec:
  selector: {matchLabels: {app: db}}
  volumeClaimTemplates: [{metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}]
  template:
    metadata: {labels: {app: db}}
    spec:
      terminationGracePeriodSeconds: 2
      containers:
      - name: postgres
        image: localhost/postgres:1
        envFrom: [{secretRef: {name: db}}]
        command:
        - sh
        - -ec
        - |
          if [ ! -d $PGDATA ]; then
            echo "$PGPASSWORD" > /tmp/password
            initdb -U postgres --data-checksums --pwfile /tmp/password --auth scram-sha-256
            echo 'host all all all scram-sha-256' >> $PGDATA/pg_hba.conf
          fi
          exec postgres -h '*' -k '' -c dynamic_shared_memory_type=mmap
        readinessProbe: {tcpSocket: {port: 5432}, periodSeconds: 1}
        volumeMounts: [{name: data, mountPath: /data}]
---
apiVersion: batch/v1
kind: Job
metadata: {name: migrate}
spec:
  template:
    spec:
      restartPolicy: OnFailure
      containers:
      - name: migrate
        image: localhost/shop-api:1
        args: [migrate]
        envFrom: [{configMapRef: {name: settings}}, {secretRef: {name: db}}]
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: uploads}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 4Gi}}}
---
apiVersion: v1
kind: Service
metadata: {name: api}
spec: {selector: {app: api}, ports: [{port: 8000}]}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: api}
spec:
  selector: {matchLabels: {app: api}}
  template:
    metadata: {labels: {app: api}}
    spec:
      terminationGracePeriodSeconds: 1
      volumes: [{name: uploads, persistentVolumeClaim: {claimName: uploads}}]
      containers:
      - name: api
        image: localhost/shop-api:1
        envFrom: [{configMapRef: {name: settings}}, {secretRef: {name: db}}]
        readinessProbe: {tcpSocket: {port: 8000}, periodSeconds: 1}
        volumeMounts: [{name: uploads, mountPath: /uploads}]
---
apiVersion: v1
kind: Service
metadata: {name: web}
spec: {selector: {app: web}, ports: [{port: 80, targetPort: 8080}]}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      terminationGracePeriodSeconds: 1
      volumes: [{name: config, configMap: {name: nginx}}]
      containers:
      - name: nginx
        image: localhost/shop-web:1
        args: [-e, stderr, -c, /config/nginx.conf]
        readinessProbe: {tcpSocket: {port: 8080}, periodSeconds: 1}
        volumeMounts: [{name: config, mountPath: /config}]
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: shop}
spec:
  rules:
  - host: shop.test
    http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}]}
