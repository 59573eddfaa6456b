"""An admission webhook on port 8443: `webhook.py DIRECTORY`, which has cert.pem and key.pem."""
import base64
import http.server
import json
import ssl
import sys
import time

STAMP = json.dumps([{"op": "add", "path": "/data", "value": {"stamped": "yes"}}]).encode()
RESPONSES = {
    "/stamp": {"allowed": True, "patchType": "JSONPatch", "patch": base64.b64encode(STAMP).decode()},
    "/deny": {"allowed": False, "status": {"message": "not today"}},
}


class Handler(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        review = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        path = self.path.partition("?")[0]
        if path == "/hang":
            return time.sleep(600)
        review["response"] = {"uid": review.pop("request")["uid"], **RESPONSES[path]}
        body = json.dumps(review).encode()
        self.send_response(200)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
context.load_cert_chain(sys.argv[1] + "/cert.pem", sys.argv[1] + "/key.pem")
server = http.server.ThreadingHTTPServer(("0.0.0.0", 8443), Handler)
server.socket = context.wrap_socket(server.socket, server_side=True, do_handshake_on_connect=False)
server.serve_forever()
