"""Webhooks and an aggregated API for tests, over TLS on a free loopback port, which it prints.

Usage: extension_server.py CERTIFICATE KEY [CLIENT_CA]
It exits when its standard input closes.
"""
import base64
import http.server
import json
import ssl
import sys
import threading

REVIEWS = []
PARTS = {"/apis/extra.example.com/v1/namespaces/" + name for name in ("team/parts/a", "team/parts/b", "default/parts/c")}
RELEASE = threading.Event()


def patch(*operations):
    text = base64.b64encode(json.dumps(operations).encode()).decode()
    return {"allowed": True, "patchType": "JSONPatch", "patch": text}


def converted(widget, version):
    old, new = ("size", "length") if version.endswith("/v2") else ("length", "size")
    return {**widget, "apiVersion": version, "spec": {new: widget["spec"][old]}}


def respond(action, request):
    if action == "hang":
        RELEASE.wait()
    if action.startswith("append-"):
        trail = request["object"]["data"]["trail"] + action[-1]
        return patch({"op": "replace", "path": "/data/trail", "value": trail})
    if action == "convert":
        objects = [converted(each, request["desiredAPIVersion"]) for each in request["objects"]]
        return {"result": {"status": "Success"}, "convertedObjects": objects}
    return {
        "deny": {"allowed": False, "status": {"code": 403, "message": "no"}, "warnings": ["sorry"]},
        "wrong-uid": {"allowed": True, "uid": "other"},
        "bad-patch": patch({"op": "remove", "path": "/absent"}),
        "three": patch({"op": "replace", "path": "/spec/replicas", "value": 3}),
    }.get(action, {"allowed": True})


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def log_message(self, *_):
        pass

    def reply(self, value):
        body = json.dumps(value).encode()
        self.send_response(200)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def do_POST(self):
        review = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        if self.path.startswith("/apis/"):
            return self.reply({"type": self.headers["Content-Type"]})
        request = review.pop("request")
        action = self.path[1:].partition("?")[0]
        if action == "reviews":
            return self.reply(REVIEWS)
        REVIEWS.append(request)
        self.reply({**review, "response": {"uid": request["uid"], **respond(action, request)}})

    def do_DELETE(self):
        PARTS.remove(self.path)
        self.reply({"status": "Success"})

    def do_GET(self):
        if (collection := self.path.partition("?")[0]).endswith("/parts"):
            return self.reply({"items": [{"metadata": {"name": part[-1]}} for part in PARTS if part.startswith(collection)]})
        if self.path == "/openapi/v2":
            return self.reply({"definitions": {"Thing": {"type": "object"}}})
        if self.headers["Upgrade"]:
            self.wfile.write(b"HTTP/1.1 101 OK\r\nConnection: Upgrade\r\nUpgrade: echo\r\n\r\n")
            users = self.headers.get_all("X-Remote-User")
            self.wfile.write(f"{users} ".encode() + self.rfile.readline())
            self.close_connection = True
            return None
        if self.path == "/apis/extra.example.com/v1":
            things = {"name": "things", "kind": "Thing", "namespaced": False, "verbs": ["list"]}
            parts = {"name": "parts", "kind": "Part", "namespaced": True, "verbs": ["list", "delete"]}
            return self.reply({"kind": "APIResourceList", "resources": [things, parts]})
        self.reply({
            "path": self.path, "users": self.headers.get_all("X-Remote-User"),
            "groups": self.headers.get_all("X-Remote-Group"),
            "authorization": self.headers["Authorization"],
            "client": self.connection.getpeercert()["subject"][0][0][1]})


context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
context.load_cert_chain(sys.argv[1], sys.argv[2])
if len(sys.argv) > 3:
    context.load_verify_locations(sys.argv[3])
    context.verify_mode = ssl.CERT_REQUIRED
server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler)
server.handle_error = lambda *_: None
server.socket = context.wrap_socket(server.socket, server_side=True, do_handshake_on_connect=False)
threading.Thread(target=server.serve_forever, daemon=True).start()
print(server.server_port, flush=True)
sys.stdin.read()
