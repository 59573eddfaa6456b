"""A server of the OpenAI protocol. It counts ten prompt tokens and `max_tokens` (3) for each request,
and tells in `system_fingerprint` what it has got. With `slow` in its model, a first token takes 5 s.
POST /queue/N sets its metric `engine:waiting`.
"""

import json
import os
import socket
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

text, waiting = open(os.environ["MODEL_PATH"]).read(), "0"


class Handler(BaseHTTPRequestHandler):
    protocol_version, disable_nagle_algorithm = "HTTP/1.1", True

    def say(self, body):
        self.send_response(200)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body.encode())

    def event(self, value):
        line = f"data: {value if isinstance(value, str) else json.dumps(value)}\n\n".encode()
        self.wfile.write(b"%x\r\n%s\r\n" % (len(line), line))

    def do_GET(self):
        self.say(f'# TYPE engine:waiting gauge\nengine:waiting{{model="a b"}} {waiting}\n')

    def do_POST(self):
        global waiting
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        if self.path.startswith("/queue/"):
            waiting = self.path[7:]
        seen = {"pod": os.environ["POD_IP"], "body": body.decode("latin-1"), "headers": {name.lower(): value for name, value in self.headers.items()}}
        request = json.loads(body) if body.startswith(b"{") else {}
        count = request.get("max_tokens", 3)
        usage = {"prompt_tokens": 10, "completion_tokens": count, "prompt_tokens_details": {"cached_tokens": 0}}
        if not request.get("stream"):
            return self.say(json.dumps({"choices": [{"message": {"content": "Hello"}}] if "greets" in text else [], "usage": usage, "system_fingerprint": seen}))
        self.send_response(200)
        self.send_header("Content-Type", "text/event-stream")
        self.send_header("Transfer-Encoding", "chunked")
        self.end_headers()
        time.sleep(5 if "slow" in text else 0)
        for _ in range(count):
            self.event({"choices": [{"delta": {"content": '"usage": {"prompt_tokens": 0}'}}], "usage": None})
            time.sleep(request.get("pause", 0))
        if request.get("stream_options", {}).get("include_usage"):
            self.event({"choices": [], "usage": usage})
        self.event("[DONE]")
        self.wfile.write(b"0\r\n\r\n")
        if request.get("hang_up"):
            time.sleep(0.5)
            self.close_connection = True

    def log_message(self, *_):
        pass


socket.getfqdn = str  # No reverse lookup of the address.
ThreadingHTTPServer.request_queue_size = 128
ThreadingHTTPServer((os.environ["POD_IP"], 8080), Handler).serve_forever()
