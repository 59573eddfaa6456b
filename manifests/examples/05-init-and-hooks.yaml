# Init containers run to completion, in order. Hooks run after a container starts and before it
# stops. All share an emptyDir.
#
#   keelson apply -f manifests/examples/05-init-and-hooks.yaml --wait
#   keelson logs deployment/steps
apiVersion: apps/v1
kind: Deployment
metadata:
  name: steps
spec:
  selector:
    matchLabels: {app: steps}
  template:
    metadata:
      labels: {app: steps}
    spec:
      terminationGracePeriodSeconds: 10        # hook and SIGTERM together; then SIGKILL
      volumes:
        - {name: work, emptyDir: {}}
      initContainers:
        - name: first
          image: host
          command: [sh, -c, echo first > /tmp/keelson-examples/steps/log]
          volumeMounts: &work
            - {name: work, mountPath: /tmp/keelson-examples/steps}
        - name: second
          image: host
          command: [sh, -c, echo second >> /tmp/keelson-examples/steps/log]
          volumeMounts: *work
      containers:
        - name: main
          image: host
          command: [sh, -c, exec tail -f /tmp/keelson-examples/steps/log]
          volumeMounts: *work
          lifecycle:
            postStart:
              exec: {command: [sh, -c, echo started >> /tmp/keelson-examples/steps/log]}
            preStop:
              exec: {command: [sh, -c, echo ending >> /tmp/keelson-examples/steps/log]}
