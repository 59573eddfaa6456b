"""A server with KServe's arguments. It answers with its name and the files in /mnt/models, or, as a
transformer, with its predictor's answer."""

import argparse
import json
import os
import pathlib
import socket
import urllib.request
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

parser = argparse.ArgumentParser()
for flag in "--model_name", "--predictor_host", "--http_port":
    parser.add_argument(flag)
arguments = parser.parse_args()


class Handler(BaseHTTPRequestHandler):
    def do_POST(self):
        body = self.rfile.read(int(self.headers["Content-Length"]))
        answer = {"name": arguments.model_name, "files": {path.name: path.read_text() for path in pathlib.Path("/mnt/models").iterdir()}}
        if arguments.predictor_host:
            request = urllib.request.Request(f"http://{arguments.predictor_host}/", body, {"X-Team": "a"})
            answer = {"transformed": json.load(urllib.request.urlopen(request))}
        self.send_response(200)
        self.end_headers()
        self.wfile.write(json.dumps(answer).encode())


socket.getfqdn = str
ThreadingHTTPServer((os.environ["POD_IP"], 8080), Handler).serve_forever()
