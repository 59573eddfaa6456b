"""A web server with models, good and bad. Prints its port; ends with its standard input."""

import hashlib
import http.server
import io
import json
import sys
import tarfile
import threading
import urllib.parse
import zipfile

counts = {}
OBJECTS = {"iris/a": b"1", "iris/d/": b"", "iris/d/b": b"22", "iris2/c": b"3"}


def archive(name):
    files = {
        "good": {"./\u00e4": b"1", "d/b": b"2"}, "climbing": {"d/../../x": b"1"},
        "absolute": {"/x": b"1"}, "link": {"x": b""}, "bomb": {"x": bytes(100_000)},
    }.get(name.split(".")[0])
    buffer = io.BytesIO()
    if not files:
        return b"text"
    if name.endswith(".zip"):
        with zipfile.ZipFile(buffer, "w") as packed:
            for path, data in files.items():
                packed.writestr(path, data)
        return buffer.getvalue()
    with tarfile.open(fileobj=buffer, mode="w:gz") as packed:
        for path, data in files.items():
            entry = tarfile.TarInfo(path)
            entry.size = len(data)
            if name == "link.tar":
                entry.type, entry.linkname = tarfile.SYMTYPE, ".."
            packed.addfile(entry, io.BytesIO(data))
    return buffer.getvalue()


class Handler(http.server.BaseHTTPRequestHandler):
    def log_message(self, *_):
        pass

    def head(self, status, *headers):
        self.send_response(status)
        for name, value in headers:
            self.send_header(name, value)
        self.end_headers()

    def send(self, data, *headers, status=200):
        self.head(status, ("Content-Length", str(len(data))), *headers)
        if self.command == "GET":
            self.wfile.write(data)

    def hub(self):
        """Lists in two pages, and redirects large files to another host, which gets no token."""
        port = self.server.server_address[1]
        if self.headers["Authorization"] != "Bearer secret":
            self.head(401)
        elif self.path.endswith("/revision/main"):
            self.send(b'{"sha": "c0"}')
        elif self.path.endswith("/tree/c0?recursive=true"):
            entry = {"type": "file", "path": "config.json", "size": 2,
                     "oid": hashlib.sha1(b"blob 2\0{}").hexdigest()}
            link = '<http://127.0.0.1:%d%s&cursor=2>; rel="next"' % (port, self.path)
            self.send(json.dumps([{"type": "directory", "path": "onnx"}, entry]).encode(), ("Link", link))
        elif self.path.endswith("&cursor=2"):
            large = {"oid": hashlib.sha256(b"weights").hexdigest(), "size": 7}
            self.send(json.dumps([{"type": "file", "path": "onnx/a b.onnx", "lfs": large}]).encode())
        elif self.path.endswith("/resolve/c0/config.json"):
            self.send(b"[]" if "forged" in self.path else b"{}")
        elif self.path.endswith("/resolve/c0/onnx/a%20b.onnx"):
            self.head(302, ("Location", "http://localhost:%d/cdn" % port))
        else:
            self.head(404)

    def bucket(self):
        url = urllib.parse.urlsplit(self.path)
        query, key = urllib.parse.parse_qs(url.query), url.path[len("/bucket/"):]
        if "Credential=id/" not in self.headers.get("Authorization", ""):
            self.head(403)
        elif "prefix" in query:
            items = "".join(
                '<Contents><Key>%s</Key><Size>%d</Size><ETag>"e"</ETag></Contents>' % (name, len(data))
                for name, data in OBJECTS.items() if name.startswith(query["prefix"][0]))
            self.send(("<ListBucketResult>%s</ListBucketResult>" % items).encode())
        elif key not in OBJECTS:
            self.send(b"", status=404)
        elif "Range" in self.headers:
            size = len(OBJECTS[key])
            whole = "bytes 0-%d/%d" % (size - 1, size)
            self.send(OBJECTS[key], ("ETag", '"e"'), ("Content-Range", whole), status=206)
        else:
            self.send(OBJECTS[key], ("ETag", '"e"'))

    def do_HEAD(self):
        self.bucket()

    def do_GET(self):
        if self.path.startswith("http://"):  # As a proxy.
            self.path = urllib.parse.urlsplit(self.path).path
        counts[self.path] = counts.get(self.path, 0) + 1
        parts = self.path.split("/")
        if parts[1] == "model":
            self.head(200, ("Content-Length", "3"))
            self.wfile.write(b"abc")
        elif parts[1] == "archive":
            self.send(archive(parts[2]))
        elif parts[1] in ("api", "o"):
            self.hub()
        elif parts[1] == "cdn":
            self.send(b"leaked!" if "Authorization" in self.headers else b"weights")
        elif parts[1].startswith("bucket"):
            self.bucket()
        elif parts[1] == "bytewise":
            start = int(self.headers["Range"][6:-1]) if self.headers["If-Range"] == '"v"' else 0
            self.head(206 if start else 200, ("ETag", '"v"'), ("Content-Length", str(6 - start)),
                      ("Content-Range", "bytes %d-5/6" % start))
            self.wfile.write(b"abcdef"[start:start + 1])
        elif parts[1] == "count":
            text = str(counts.get("/" + parts[2], 0)).encode()
            self.head(200, ("Content-Length", str(len(text))))
            self.wfile.write(text)
        elif parts[1] == "redirect":
            count = int(parts[2])
            self.head(302, ("Location", "/redirect/%d" % (count - 1) if count else "/model"))
        elif parts[1] == "to":
            self.head(302, ("Location", self.path[len("/to/"):]))
        elif parts[1] == "local":
            self.head(302, ("Location", "file:///etc/hostname"))
        elif parts[1] == "large":
            self.head(200, ("Content-Length", "1000000"))
        elif parts[1] == "endless":
            self.head(200)
            while True:
                self.wfile.write(b"x" * 1000)
        elif parts[1] == "cut":
            self.head(200, ("Content-Length", "100"))
            self.wfile.write(b"short")
        elif parts[1] == "stall":
            self.head(200, ("Content-Length", "100"))
            self.wfile.write(b"x")
            self.wfile.flush()
            self.rfile.read(1)
        else:
            self.head(404)


class Server(http.server.ThreadingHTTPServer):
    daemon_threads = True

    def handle_error(self, *_):
        pass


server = Server(("127.0.0.1", 0), Handler)
threading.Thread(target=server.serve_forever, daemon=True).start()
print(server.server_address[1], flush=True)
sys.stdin.read()
