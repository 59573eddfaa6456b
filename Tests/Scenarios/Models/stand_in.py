"""A model server. GET gives the model's text, POST its version. Words in the text change that:

broken: POST gives 500.  slow: POST takes 30 s.  heavy: 1 s.  corrupt: it does not load.
fragile: POST /break makes it broken, POST /exit ends it.  picky: POST gives 400.  stall: it never ends.
POST /nonsense gives 500, /sleep/SECONDS takes so long, and /peak gives the most requests it had at once.
POST /stream/SECONDS sends an event every tenth of a second.
"""

import os
import socket
import sys
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

path, version = os.environ["MODEL_PATH"], os.environ["MODEL_VERSION"]
text = " ".join(sorted(os.listdir(path))) if os.path.isdir(path) else open(path).read()
sleeping, counts = set(), [0]
if "--wide" in sys.argv:
    time.sleep(3)
if "corrupt" in text:
    sys.exit("the weights are corrupt")


class Handler(BaseHTTPRequestHandler):
    protocol_version, wbufsize = "HTTP/1.1", -1

    def say(self, status, body):
        self.send_response(status)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body.encode())

    def do_GET(self):
        if self.path == "/arguments":
            return self.say(200, " ".join(sys.argv[1:]))
        if self.path.startswith("/env/"):
            return self.say(200, os.environ.get(self.path[5:], ""))
        self.say(200, str(self.headers) if self.path.endswith("/headers") else text)

    def do_POST(self):
        global text
        self.rfile.read(int(self.headers.get("Content-Length", 0)))
        if "fragile" in text and self.path == "/exit":
            os._exit(1)
        if "fragile" in text and self.path == "/break":
            text = "broken"
        if self.path == "/peak":
            return self.say(200, str(max(counts)))
        if self.path.startswith("/stream/"):
            self.wfile.write(b"HTTP/1.1 200 OK\r\nContent-Type: text/event-stream\r\nTransfer-Encoding: chunked\r\n\r\n")
            for _ in range(10 * int(self.path[8:])):
                self.wfile.write(b"9\r\ndata: .\n\n\r\n")
                self.wfile.flush()
                time.sleep(0.1)
            return self.wfile.write(b"0\r\n\r\n")
        if self.path.startswith("/sleep/"):
            sleeping.add(self)
            counts.append(len(sleeping))
            time.sleep(float(self.path[7:]))
            sleeping.remove(self)
        if self.path == "/nonsense" or "picky" in text:
            return self.say(500 if self.path == "/nonsense" else 400, version)
        time.sleep(3600 if "stall" in text else 30 if "slow" in text else 1 if "heavy" in text else 0)
        self.say(500 if "broken" in text else 200, version)

    def log_message(self, *_):
        pass


address = "0.0.0.0" if "--wide" in sys.argv else os.environ["POD_IP"]
if "--grpc" in sys.argv:
    import concurrent.futures
    import grpc

    methods = {"Version": grpc.unary_unary_rpc_method_handler(lambda *_: version.encode())}
    second = grpc.server(concurrent.futures.ThreadPoolExecutor(2), [grpc.method_handlers_generic_handler("t", methods)])
    second.add_insecure_port(address + ":8081")
    second.start()
socket.getfqdn = str  # No reverse lookup of the address.
ThreadingHTTPServer.request_queue_size = 128
ThreadingHTTPServer((address, 8080), Handler).serve_forever()
