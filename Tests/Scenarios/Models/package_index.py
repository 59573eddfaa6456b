"""python3 package_index.py ADDRESS PORT [DIRECTORY]: a private package index with the wheels of releases.py. Its password is `hunter2`."""

import base64
import functools
import hashlib
import http.server
import pathlib
import re
import socket
import sys
import threading
import zipfile

from releases import WHEELS


def wheel(directory, name, version, *requires):
    """Its module has only VERSION."""
    pathlib.Path(directory).mkdir(parents=True, exist_ok=True)
    with zipfile.ZipFile(f"{directory}/{name}-{version}-py3-none-any.whl", "w") as archive:
        info = f"{name}-{version}.dist-info/"
        archive.writestr(name + ".py", f"VERSION = {version!r}")
        archive.writestr(info + "METADATA", f"Metadata-Version: 2.1\nName: {name}\nVersion: {version}\n" + "".join(f"Requires-Dist: {other}\n" for other in requires))
        archive.writestr(info + "WHEEL", "Wheel-Version: 1.0\nRoot-Is-Purelib: true\nTag: py3-none-any\n")
        archive.writestr(info + "RECORD", "")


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
    Index(sys.argv[1], int(sys.argv[2]), *map(pathlib.Path, sys.argv[3:]))
