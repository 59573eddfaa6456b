"""The backends of public-site.sh. They answer with the request that they got."""

import concurrent.futures
import hashlib
import http.server
import json
import os
import pathlib
import socket
import ssl
import threading

import grpc

ADDRESS, SCRATCH = "10.9.1.254", pathlib.Path(os.environ["T"])


class Echo(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        while "Transfer-Encoding" in self.headers and (piece := self.rfile.read(int(self.rfile.readline() or "0", 16) + 2)[:-2]):
            body += piece
        if self.path == "/verdict":
            vouched = f"X-User: {self.headers['X-Original-Method']} {self.headers['X-Original-URL']}\r\nWWW-Authenticate: Bearer"
            self.wfile.write(f"HTTP/1.0 {self.headers['X-Verdict']} Verdict\r\n{vouched}\r\n\r\n".encode())
            return
        seen = {name.lower(): value for name, value in self.headers.items()} | {"target": self.path, "body": hashlib.sha256(body).hexdigest()}
        if isinstance(self.connection, ssl.SSLSocket):
            seen.update(tls=self.connection.version(), cipher=self.connection.cipher()[0], sni=self.connection.sni)
        self.wfile.write(b"HTTP/1.0 200 OK\r\n\r\n" + json.dumps(seen).encode())

    do_GET = do_POST


class Server(http.server.ThreadingHTTPServer):
    request_queue_size = 128


for port in 8000, 8001, 8002:
    server = Server((ADDRESS, port), Echo)
    if port > 8000:
        context = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH, cafile=SCRATCH / "client.crt")
        context.load_cert_chain(SCRATCH / "backend.crt", SCRATCH / "backend.key")
        context.verify_mode = ssl.CERT_REQUIRED if port == 8002 else ssl.CERT_NONE
        context.sni_callback = lambda connection, name, _: setattr(connection, "sni", name)
        server.socket = context.wrap_socket(server.socket, server_side=True)
    threading.Thread(target=server.serve_forever).start()
silent = socket.create_server((ADDRESS, 8003))
calls = grpc.server(concurrent.futures.ThreadPoolExecutor(1), [grpc.method_handlers_generic_handler("t", {"Echo": grpc.unary_unary_rpc_method_handler(lambda data, _: data)})])
calls.add_secure_port(ADDRESS + ":8004", grpc.ssl_server_credentials([((SCRATCH / "backend.key").read_bytes(), (SCRATCH / "backend.crt").read_bytes())]))
calls.start()
calls.wait_for_termination()
