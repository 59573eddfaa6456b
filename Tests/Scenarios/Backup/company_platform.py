"""company_platform.py CERTIFICATE KEY: stands in for what a company puts around a cluster, at the scenario's own address.

Port 8334 is the bucket behind the company's CA. Port 9443 is a mutating webhook. As OpenShift's restricted-v2 does, it gives each pod the
user ID of its namespace and refuses any other. It also gives the recorder its credentials, as the webhooks of pod identities do.
"""
import base64
import http.server
import json
import select
import socket
import socketserver
import ssl
import sys
import threading

ADDRESS, USER = "10.9.9.9", 1_000_650_000
TLS = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
TLS.load_cert_chain(*sys.argv[1:3])


class Bucket(socketserver.BaseRequestHandler):
    def handle(self):
        with socket.create_connection((ADDRESS, 8333)) as bucket:
            while data := (source := select.select([self.request, bucket], [], [])[0][0]).recv(1 << 16):
                (self.request if source is bucket else bucket).sendall(data)


class Admission(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        review = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        request = review.pop("request")
        spec = request["object"]["spec"]
        context = spec.setdefault("securityContext", {})
        is_allowed = all(context.setdefault(field, USER) == USER for field in ("runAsUser", "fsGroup"))
        if spec.get("serviceAccountName") == "recorder":
            spec["containers"][0]["env"] += [{"name": "AWS_ACCESS_KEY_ID", "value": "test"}, {"name": "AWS_SECRET_ACCESS_KEY", "value": "secret"}]
        patch = base64.b64encode(json.dumps([{"op": "replace", "path": "/spec", "value": spec}]).encode()).decode()
        review["response"] = {"uid": request["uid"], "allowed": is_allowed} | (
            {"patchType": "JSONPatch", "patch": patch} if is_allowed else {"status": {"code": 403, "message": f"the user must be {USER}"}})
        body = json.dumps(review).encode()
        self.send_response(200)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


for port, handler in (8334, Bucket), (9443, Admission):
    server = socketserver.ThreadingTCPServer((ADDRESS, port), handler)
    server.socket = TLS.wrap_socket(server.socket, server_side=True)
    threading.Thread(target=server.serve_forever).start()
threading.Event().wait()
