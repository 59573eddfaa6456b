# A ConfigMap, a Secret and the downward API as variables and files. The Job prints them all.
#
#   keelson apply -f manifests/examples/02-configuration.yaml --wait
#   keelson logs job/configuration
apiVersion: v1
kind: ConfigMap
metadata:
  name: settings
data:
  COLOUR: blue
  greeting.txt: |
    Good morning
---
apiVersion: v1
kind: Secret
metadata:
  name: credentials
# Values are base64. `stringData` takes plain text, but kubectl then patches it on every apply.
data:
  password: c2VzYW1l               # sesame
---
apiVersion: batch/v1
kind: Job
metadata:
  name: configuration
spec:
  template:
    metadata:
      labels: {app: configuration}
    spec:
      restartPolicy: Never
      containers:
        - name: show
          image: host
          command: [sh, -c]
          args:
            - |
              echo "colour $COLOUR, password $PASSWORD, pod $POD_NAME, memory $MEMORY"
              cd /tmp/keelson-examples && tail settings/* credentials/* self/*
          envFrom:
            - configMapRef: {name: settings}    # COLOUR; greeting.txt is no name for one
          env:
            - name: PASSWORD
              valueFrom: {secretKeyRef: {name: credentials, key: password}}
            - name: POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: MEMORY
              valueFrom: {resourceFieldRef: {resource: limits.memory, divisor: 1Mi}}
          resources:
            limits: {memory: 64Mi}
          volumeMounts:
            # Each is made on this machine if it is not there, and seen by the container alone.
            - {name: settings, mountPath: /tmp/keelson-examples/settings}
            - {name: credentials, mountPath: /tmp/keelson-examples/credentials}
            - {name: self, mountPath: /tmp/keelson-examples/self}
      volumes:
        # Files follow their sources within a few seconds, while the container runs.
        - name: settings
          configMap: {name: settings, items: [{key: greeting.txt, path: greeting}]}
        - name: credentials
          secret: {secretName: credentials, defaultMode: 0400}
        - name: self
          downwardAPI:
            items: [{path: labels, fieldRef: {apiVersion: v1, fieldPath: metadata.labels}}]
