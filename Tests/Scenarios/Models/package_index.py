"""python3 package_index.py ADDRESS PORT: a private package index with the wheels of releases.py. Its password is `hunter2`."""

import base64
import functools
import hashlib
import http.server
import re
import socket
import sys
import threading

from releases import WHEELS


@functools.cache
def link(path):
    with open(path, "rb") as file:
        return f'<a href="/{path.name}#sha256={hashlib.file_digest(file, "sha256").hexdigest()}">{path.name}</a>'


class Index:
    def __init__(self, address, port=0, directory=WHEELS):
        index = self
        self.requests, self.is_down = [], False

        class Handler(http.server.SimpleHTTPRequestHandler):
            def send_head(self):
                index.requests.append(self.path)
                if index.is_down:
                    return self.send_error(403)
                if self.headers["Authorization"] != "Basic " + base64.b64encode(b"team:hunter2").decode():
                    return self.send_error(401)
                if not self.path.startswith("/simple/"):
                    return super().send_head()
                files = [file for file in directory.iterdir() if re.sub("[_.]", "-", file.name.split("-")[0]).lower() == self.path.split("/")[2]]
                self.send_response(200 if files else 404)
                self.send_header("Content-Type", "text/html")
                self.end_headers()
                self.wfile.write("".join(map(link, files)).encode())

            def log_message(self, *_):
                pass

        socket.getfqdn = str
        http.server.ThreadingHTTPServer.request_queue_size = 128
        server = http.server.ThreadingHTTPServer((address, port), functools.partial(Handler, directory=directory))
        server.handle_error = lambda *_: None
        self.url = f"http://team:hunter2@{address}:{server.server_port}/simple/"
        threading.Thread(target=server.serve_forever, daemon=__name__ != "__main__").start()


if __name__ == "__main__":
    Index(sys.argv[1], int(sys.argv[2]))
