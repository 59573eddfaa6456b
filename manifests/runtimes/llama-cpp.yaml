# GGUF models on llama.cpp, with the OpenAI API. The model is one file, or a directory or hf://
# repository whose first .gguf file is taken. A deployment's `args` go to llama-server.
#
# It runs the node's own program: put `llama-server` on the PATH below.
apiVersion: models.keelson.dev/v1alpha1
kind: ServingRuntime
metadata: {name: llama-cpp}
spec:
  supportedModelFormats: [{name: gguf, autoSelect: true}]
  protocolVersions: [openai]
  containers:
    - name: server
      command:
        - sh
        - -c
        - |
          file=$MODEL_PATH
          [ -f "$file" ] || file=`find "$MODEL_PATH" -name '*.gguf' | sort | head -n 1`
          exec llama-server -m "$file" --host "$POD_IP" --port 8080 "$@"
        - llama-server
      args: [--alias, "{{.Name}}"]
      readinessProbe: {httpGet: {path: /health, port: 8080}, periodSeconds: 1}
      env:
        - {name: PATH, value: "/opt/keelson/runtimes/llama-cpp/bin:/usr/local/bin:/usr/bin:/bin"}
        - {name: POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
