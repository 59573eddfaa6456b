# NOT RUN: written from vLLM's documented flags, on a machine without a GPU.
#
# Hugging Face repositories on vLLM, with the OpenAI API. It needs the containerd runtime, and a
# deployment with `resources: {limits: {nvidia.com/gpu: 1}}`.
apiVersion: models.keelson.dev/v1alpha1
kind: ServingRuntime
metadata: {name: vllm}
spec:
  supportedModelFormats: [{name: huggingface, autoSelect: true}]
  protocolVersions: [openai]
  containers:
    - name: server
      image: vllm/vllm-openai:latest
      command: [vllm, serve, "{{.Path}}", --port, "8080", --served-model-name, "{{.Name}}", "{{.Deployment}}"]
      readinessProbe: {httpGet: {path: /health, port: 8080}, periodSeconds: 2}
      volumeMounts:
        - {name: model, mountPath: /mnt/models}
        - {name: shm, mountPath: /dev/shm}
  volumes: [{name: shm, emptyDir: {medium: Memory}}]
