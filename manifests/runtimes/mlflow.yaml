# MLflow model directories (or archives of them) on MLflow's own server: POST /invocations.
#
# It runs the node's own program: pip install mlflow and the model's requirements.txt, and put
# `mlflow` on the PATH below.
apiVersion: models.keelson.dev/v1alpha1
kind: ServingRuntime
metadata: {name: mlflow}
spec:
  supportedModelFormats: [{name: mlflow, autoSelect: true}]
  unpackArchives: true
  containers:
    - name: server
      command: [mlflow, models, serve, -m, "{{.Path}}", --env-manager, local, -h, $(POD_IP), -p, "8080"]
      readinessProbe: {httpGet: {path: /ping, port: 8080}, periodSeconds: 1}
      env:
        - {name: PATH, value: "/opt/keelson/runtimes/mlflow/bin:/usr/local/bin:/usr/bin:/bin"}
        - {name: POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
        - {name: MLFLOW_DISABLE_TELEMETRY, value: "true"}
