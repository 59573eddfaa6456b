# One address for all models of a namespace: the gateway lists them at /v1/models and routes every
# other request by the `model` field of its body.
apiVersion: v1
kind: Service
metadata:
  name: openai
  annotations: {models.keelson.dev/endpoint: openai}
spec:
  ports: [{name: http, port: 80}]
