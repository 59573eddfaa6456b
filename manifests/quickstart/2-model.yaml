# A trained Model, a ServingRuntime for it, and a ModelDeployment.
# Two kinds of iris told apart by their petals: a logistic regression, its weights as JSON.
apiVersion: models.keelson.dev/v1alpha1
kind: Model
metadata:
  name: iris-1
spec:
  modelName: iris
  version: "1"
  format: {name: logistic}
  # A small model may stand in its address; others are at file:///… or https://…, with a sha256.
  uri: 'data:application/json,{"weights":[1.5623,2.3293],"bias":-5.75,"classes":["setosa","versicolor"]}'
---
# A server of the Open Inference Protocol in a few lines of Python.
apiVersion: models.keelson.dev/v1alpha1
kind: ServingRuntime
metadata:
  name: logistic
spec:
  supportedModelFormats:
    - {name: logistic, autoSelect: true}
  containers:
    - name: server
      command: [python3, -u, -c]
      args:
        - |
          import json, math, os
          from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
          name = os.environ["MODEL_NAME"]
          with open(os.environ["MODEL_PATH"]) as file:    # where the node has put it
              model = json.load(file)

          def label(row):
              z = model["bias"] + sum(w * x for w, x in zip(model["weights"], row))
              p = 1 / (1 + math.exp(-z))
              return model["classes"][p > 0.5], p

          class Handler(BaseHTTPRequestHandler):
              def answer(self, status, body):
                  data = json.dumps(body).encode()
                  self.send_response(status)
                  self.send_header("Content-Type", "application/json")
                  self.send_header("Content-Length", str(len(data)))
                  self.end_headers()
                  self.wfile.write(data)

              def do_GET(self):
                  ready = ["/v2/health/live", "/v2/health/ready", f"/v2/models/{name}/ready"]
                  self.answer(200 if self.path in ready else 404, {"name": name})

              def do_POST(self):
                  body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
                  if self.path != f"/v2/models/{name}/infer":
                      return self.answer(404, {"error": f"no such path: {self.path}"})
                  try:
                      tensor = json.loads(body)["inputs"][0]
                      rows, columns = tensor["shape"]
                      data = tensor["data"]
                      found = [label(data[i * columns:(i + 1) * columns]) for i in range(rows)]
                  except (ValueError, KeyError, IndexError, TypeError) as error:
                      return self.answer(400, {"error": f"bad request: {error!r}"})
                  self.answer(200, {
                      "model_name": name, "model_version": os.environ["MODEL_VERSION"],
                      "outputs": [
                          {"name": "class", "shape": [rows], "datatype": "BYTES",
                           "data": [c for c, _ in found]},
                          {"name": "probability", "shape": [rows], "datatype": "FP64",
                           "data": [round(p, 4) for _, p in found]}]})

              def log_message(self, form, *arguments):
                  print(form % arguments)

          ThreadingHTTPServer((os.environ["POD_IP"], 8080), Handler).serve_forever()
      env:
        - name: POD_IP
          valueFrom: {fieldRef: {fieldPath: status.podIP}}
      ports:
        - containerPort: 8080
---
apiVersion: models.keelson.dev/v1alpha1
kind: ModelDeployment
metadata:
  name: iris
spec:
  model: {name: iris}
  replicas: 2
