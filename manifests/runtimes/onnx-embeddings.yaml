# Sentence embeddings from a repository with tokenizer.json and an .onnx file, mean-pooled and
# normalised, as POST /v1/embeddings of the OpenAI API.
#
# It runs the node's own Python: pip install onnxruntime 'tokenizers<1', and put that `python3` on
# the PATH below.
apiVersion: models.keelson.dev/v1alpha1
kind: ServingRuntime
metadata: {name: onnx-embeddings}
spec:
  supportedModelFormats: [{name: onnx-embeddings, autoSelect: true}]
  protocolVersions: [openai]
  unpackArchives: true
  containers:
    - name: server
      command: [python3, -u, -c]
      args:
        - |
          import glob, json, os, socket, numpy, onnxruntime, tokenizers
          from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
          onnxruntime.disable_telemetry_events()
          root = os.environ["MODEL_PATH"]
          tokenizer = tokenizers.Tokenizer.from_file(root + "/tokenizer.json")
          tokenizer.no_padding()
          tokenizer.enable_truncation(512)
          session = onnxruntime.InferenceSession(min(glob.glob(root + "/**/*.onnx", recursive=True)))

          def embed(text):
              tokens = tokenizer.encode(text)
              given = {"input_ids": tokens.ids, "attention_mask": tokens.attention_mask,
                       "token_type_ids": tokens.type_ids}
              feed = {i.name: numpy.array([given[i.name]]) for i in session.get_inputs()}
              vector = session.run(None, feed)[0][0].mean(axis=0)
              return (vector / numpy.linalg.norm(vector)).tolist(), len(tokens.ids)

          class Handler(BaseHTTPRequestHandler):
              protocol_version, disable_nagle_algorithm = "HTTP/1.1", True

              def reply(self, status, value):
                  body = json.dumps(value).encode()
                  self.send_response(status)
                  self.send_header("Content-Type", "application/json")
                  self.send_header("Content-Length", str(len(body)))
                  self.end_headers()
                  self.wfile.write(body)

              def do_GET(self):
                  self.reply(200, {})

              def do_POST(self):
                  try:
                      texts = json.loads(self.rfile.read(int(self.headers["Content-Length"])))["input"]
                      results = [embed(t) for t in ([texts] if isinstance(texts, str) else texts)]
                  except (KeyError, TypeError, ValueError) as error:
                      return self.reply(400, {"error": {"message": f"bad request: {error!r}"}})
                  count = sum(n for _, n in results)
                  self.reply(200, {
                      "object": "list", "model": os.environ["MODEL_NAME"],
                      "usage": {"prompt_tokens": count, "total_tokens": count},
                      "data": [{"object": "embedding", "index": i, "embedding": vector}
                               for i, (vector, _) in enumerate(results)]})

          socket.getfqdn = str  # No reverse lookup of the address.
          ThreadingHTTPServer.request_queue_size = 1024
          ThreadingHTTPServer((os.environ["POD_IP"], 8080), Handler).serve_forever()
      env:
        - {name: PATH, value: "/opt/keelson/runtimes/onnx-embeddings/bin:/usr/local/bin:/usr/bin:/bin"}
        - {name: ORT_DISABLE_TELEMETRY, value: "1"}
        - {name: POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
