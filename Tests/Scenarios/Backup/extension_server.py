"""extension_server.py CERTIFICATE KEY: a conversion webhook, and an aggregated API whose resource has no `watch`, on port 8443."""
import http.server
import json
import ssl
import sys


class Handler(http.server.BaseHTTPRequestHandler):
    def respond(self, code, body):
        self.send_response(code)
        self.send_header("Content-Type", "application/json")
        self.end_headers()
        self.wfile.write(json.dumps(body).encode())

    def do_GET(self):
        if self.path.split("?")[0] != "/apis/example.net/v1":
            return self.respond(404, {})
        self.respond(200, {"apiVersion": "v1", "kind": "APIResourceList", "groupVersion": "example.net/v1", "resources": [
            {"name": "notes", "singularName": "note", "kind": "Note", "namespaced": True, "verbs": ["create", "get", "list"]}]})

    def do_POST(self):
        review = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        request = review.pop("request")
        self.respond(200, review | {"response": {"uid": request["uid"], "result": {"status": "Success"}, "convertedObjects": [
            item | {"apiVersion": request["desiredAPIVersion"]} for item in request["objects"]]}})


server = http.server.ThreadingHTTPServer(("127.0.0.1", 8443), Handler)
context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
context.load_cert_chain(*sys.argv[1:])
server.socket = context.wrap_socket(server.socket, server_side=True)
server.serve_forever()
