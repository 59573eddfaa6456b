"""A model server whose POST streams two events in OpenAI's format, the second once the file in its body exists."""

import json
import os
import socket
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer


class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(200)
        self.end_headers()

    def event(self, text):
        self.wfile.write(f"data: {json.dumps({'choices': [{'delta': {'content': text}}]})}\n\n".encode())

    def do_POST(self):
        awaited = self.rfile.read(int(self.headers["Content-Length"]))
        self.send_response(200)
        self.send_header("Content-Type", "text/event-stream")
        self.end_headers()
        self.event(open(os.environ["MODEL_PATH"]).read())
        while not os.path.exists(awaited):
            time.sleep(0.1)
        self.event(" the end")


socket.getfqdn = str  # No reverse lookup of the address.
ThreadingHTTPServer((os.environ["POD_IP"], 8080), Handler).serve_forever()
