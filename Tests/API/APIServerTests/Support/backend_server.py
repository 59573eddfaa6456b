"""A server behind the proxy subresources, on two free loopback ports, which it prints: HTTP, then HTTPS.

Usage: backend_server.py CERTIFICATE KEY
It exits when its standard input closes.
"""
import http.server
import json
import ssl
import sys
import threading


class Handler(http.server.BaseHTTPRequestHandler):
    """HTTP/1.0: the end of the connection ends a response."""

    def log_message(self, *_):
        pass

    def respond(self):
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        if self.headers["Upgrade"]:
            self.wfile.write(b"HTTP/1.1 101 Switching\r\nConnection: Upgrade\r\nUpgrade: shout\r\n\r\n")
            self.wfile.write(self.rfile.readline().upper())
            return
        self.send_response({"/moved": 302, "/locked": 401}.get(self.path, 200))
        self.send_header("Location", f"http://{self.headers['Host']}/there")
        self.end_headers()
        if self.command != "HEAD":
            self.wfile.write(json.dumps({
                "method": self.command, "path": self.path, "body": body.decode(),
                "headers": {name.lower(): value for name, value in self.headers.items()}}).encode())

    do_GET = do_HEAD = do_POST = do_PUT = do_PATCH = do_DELETE = respond


plain, secure = (http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler) for _ in range(2))
context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
context.load_cert_chain(sys.argv[1], sys.argv[2])
secure.socket = context.wrap_socket(secure.socket, server_side=True, do_handshake_on_connect=False)
for server in plain, secure:
    threading.Thread(target=server.serve_forever, daemon=True).start()
print(plain.server_port, secure.server_port, flush=True)
sys.stdin.read()
