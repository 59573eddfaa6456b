"""The reference application's API. `api.py migrate` prepares its database; without an argument it serves.

An order is a row in PostgreSQL, and an upload a file on a volume. Each is durable before it is acknowledged."""

import hashlib
import http.server
import json
import os
import pathlib
import signal
import subprocess
import sys
import urllib.request

UPLOADS = pathlib.Path("/uploads")


def sql(statement):
    return subprocess.run(["psql", "-qAtX", "-v", "ON_ERROR_STOP=1", "-c", statement], check=True, text=True, stdout=subprocess.PIPE).stdout.split()


def digest(path):
    with path.open("rb") as file:
        return hashlib.file_digest(file, "sha256").hexdigest()


def advice():
    request = {"inputs": [{"name": "petals", "shape": [1, 2], "datatype": "FP64", "data": [1.4, 0.2]}]}
    with urllib.request.urlopen(os.environ["MODEL_URL"], json.dumps(request).encode(), timeout=10) as response:
        return json.load(response)["outputs"][0]["data"]


class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        pages = {
            "/": lambda: [os.environ["GREETING"], *sql("select count(*) from orders")],
            "/orders": lambda: sql("select id from orders"),
            "/uploads": lambda: [f"{path.name}={digest(path)}" for path in UPLOADS.iterdir()],
            "/advice": advice,
        }
        self.answer(pages.get(self.path))

    def do_POST(self):
        self.answer(lambda: sql(f"insert into orders values ({int(self.path.rpartition('/')[2])}) returning id"))

    def do_PUT(self):
        def store():
            with (UPLOADS / self.path.rpartition("/")[2]).open("wb") as file:
                file.write(self.rfile.read(int(self.headers["Content-Length"])))
                file.flush()
                os.fsync(file.fileno())
            return []
        self.answer(store)

    def answer(self, work):
        try:
            status, lines = (200, work()) if work else (404, [])
        except (OSError, subprocess.CalledProcessError) as error:
            status, lines = 500, [str(error)]
        self.send_response(status)
        self.end_headers()
        self.wfile.write("".join(line + "\n" for line in lines).encode())


if sys.argv[1:] == ["migrate"]:
    sql("create table if not exists orders (id int primary key)")
else:
    signal.signal(signal.SIGTERM, lambda *_: os._exit(0))
    http.server.ThreadingHTTPServer(("", 8000), Handler).serve_forever()
