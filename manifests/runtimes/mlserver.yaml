# scikit-learn models (.joblib, .pkl, or a directory with model.joblib) on MLServer, over the Open
# Inference Protocol: HTTP on the Service's port 80, gRPC on 8081.
#
# It runs the node's own program: pip install mlserver mlserver-sklearn, and put `mlserver` on the
# PATH below. With containerd you can add `image: seldonio/mlserver:1.7.1` instead (not run).
apiVersion: models.keelson.dev/v1alpha1
kind: ServingRuntime
metadata: {name: mlserver}
spec:
  supportedModelFormats: [{name: sklearn, autoSelect: true}]
  protocolVersions: [v2, grpc-v2]
  unpackArchives: true
  containers:
    - name: server
      # MLServer writes into its working directory. It exits with 0 when the model does not load,
      # which would keep the reason out of the status.
      command: [sh, -c, 'cd "$(mktemp -d)"; trap "kill \$!; wait; exit" TERM; mlserver start . & wait; exit 1']
      ports:
        - {name: http, containerPort: 8080}
        - {name: grpc, containerPort: 8081}
        - {name: metrics, containerPort: 8082}
      env:
        - {name: PATH, value: "/opt/keelson/runtimes/mlserver/bin:/opt/conda/bin:/usr/local/bin:/usr/bin:/bin"}
        - {name: MLSERVER_HOST, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
        - {name: MLSERVER_MODEL_IMPLEMENTATION, value: mlserver_sklearn.SKLearnModel}
        - {name: MLSERVER_MODEL_NAME, value: $(MODEL_NAME)}
        - {name: MLSERVER_MODEL_VERSION, value: $(MODEL_VERSION)}
        - {name: MLSERVER_MODEL_URI, value: $(MODEL_PATH)}
        - {name: MLSERVER_PARALLEL_WORKERS, value: "0"}
---
# MLflow directories on the same server: pip install mlserver-mlflow and the model's requirements.txt.
# A model without a signature needs `"parameters": {"content_type": "np"}` or `"pd"` in its requests.
apiVersion: models.keelson.dev/v1alpha1
kind: ServingRuntime
metadata: {name: mlserver-mlflow}
spec:
  supportedModelFormats: [{name: mlflow, autoSelect: true}]
  protocolVersions: [v2, grpc-v2]
  unpackArchives: true
  containers:
    - name: server
      command: [sh, -c, 'cd "$(mktemp -d)"; trap "kill \$!; wait; exit" TERM; mlserver start . & wait; exit 1']
      ports:
        - {name: http, containerPort: 8080}
        - {name: grpc, containerPort: 8081}
        - {name: metrics, containerPort: 8082}
      env:
        - {name: PATH, value: "/opt/keelson/runtimes/mlserver/bin:/opt/conda/bin:/usr/local/bin:/usr/bin:/bin"}
        - {name: MLSERVER_HOST, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
        - {name: MLSERVER_MODEL_IMPLEMENTATION, value: mlserver_mlflow.MLflowRuntime}
        - {name: MLSERVER_MODEL_NAME, value: $(MODEL_NAME)}
        - {name: MLSERVER_MODEL_VERSION, value: $(MODEL_VERSION)}
        - {name: MLSERVER_MODEL_URI, value: $(MODEL_PATH)}
        - {name: MLSERVER_PARALLEL_WORKERS, value: "0"}
        - {name: MLFLOW_DISABLE_TELEMETRY, value: "true"}
