"""One server that stands in for GCS, S3, an OCI registry, a hub's mirror, MLflow and a sink."""

import base64
import hashlib
import io
import json
import os
import re
import socket
import ssl
import subprocess
import tarfile
import threading
import time
import urllib.parse
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from serving import IS_STOCK, SCRATCH

LARGE = os.urandom(3 << 20)
BUCKET = {"one/iris.joblib": b"first", "two/iris.joblib": b"second", "tree/": b"", "tree/a b": b"1", "tree/d/large": LARGE, "tree2/x": b"2",
          "digits": b"123456789"}
KEY = SCRATCH + "/google.key"
subprocess.run(["openssl", "genpkey", "-quiet", "-algorithm", "RSA", "-out", KEY], check=True)
blobs, manifests, events, tags, aliases, ranges = {}, {}, [], {}, {}, []
state = {"mlflow": "up", "rate": None, "commit": "c0"}
# The Host and path of each request.
seen = []
sink_is_open = threading.Event()


def blob(data, **fields):
    digest = "sha256:" + hashlib.sha256(data).hexdigest()
    blobs[digest] = data
    return {"digest": digest, "size": len(data), **fields}


def layer(files):
    """A text is the target of a symbolic link, or after `=` of a hard link."""
    buffer = io.BytesIO()
    with tarfile.open(fileobj=buffer, mode="w:gz") as packed:
        for name, data in files.items():
            entry = tarfile.TarInfo(name)
            if isinstance(data, str):
                entry.type, entry.linkname, data = tarfile.LNKTYPE if data[0] == "=" else tarfile.SYMTYPE, data.lstrip("="), b""
            entry.size = len(data)
            packed.addfile(entry, io.BytesIO(data))
    return blob(buffer.getvalue(), mediaType="application/vnd.oci.image.layer.v1.tar+gzip")


def image(tag, *layers, config="application/vnd.oci.image.config.v1+json"):
    entry = blob(json.dumps({"config": {"mediaType": config}, "layers": layers}).encode(), platform={"os": "linux"})
    manifests[entry["digest"]] = blobs[entry["digest"]]
    manifests[tag] = json.dumps({"manifests": [entry]}).encode()
    manifests[blob(manifests[tag])["digest"]] = manifests[tag]
    return entry["digest"]


def is_signed(assertion):
    signed, signature = assertion.rsplit(".", 1)
    with open(f"{KEY}.{threading.get_ident()}", "wb") as file:
        file.write(base64.urlsafe_b64decode(signature + "=="))
    return subprocess.run(["openssl", "dgst", "-sha256", "-prverify", KEY, "-signature", file.name],
                          input=signed.encode(), capture_output=True).returncode == 0


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def say(self, body=b"", status=200, **headers):
        body = body if isinstance(body, bytes) else json.dumps(body).encode()
        self.send_response(status)
        for name, value in {"Content_Length": len(body), **headers}.items():
            self.send_header(name.replace("_", "-"), value)
        self.end_headers()
        for start in range(0, len(body) if self.command != "HEAD" else 0, 1 << 16):
            self.wfile.write(body[start:start + (1 << 16)])
            time.sleep((1 << 16) / state["rate"] if state["rate"] else 0)

    def file(self, data):
        asked = re.match(r"bytes=(\d+)-(\d*)", self.headers.get("Range", ""))
        if not asked:
            return self.say(data, ETag='"e"', Accept_Ranges="bytes")
        first, last = int(asked[1]), int(asked[2] or len(data) - 1)
        ranges.append(self.path)
        self.say(data[first:last + 1], 206, ETag='"e"', Content_Range=f"bytes {first}-{last}/{len(data)}")

    def do_GET(self):
        url = urllib.parse.urlsplit(self.path)
        self.query, self.key = dict(urllib.parse.parse_qsl(url.query)), self.headers.get("Authorization", "")
        self.body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        service, _, rest = urllib.parse.unquote(url.path[1:]).partition("/")
        seen.append((self.headers["Host"], url.path))
        getattr(self, "serve_" + service)(rest)

    do_POST = do_HEAD = do_GET

    def is_first(self):
        return [path for _, path in seen].count(self.path.split("?")[0]) == 1

    def serve_web(self, path):
        if path == "private.bin" and self.headers["X-Key"] != "sesame":
            return self.say(status=403)
        if path == "greedy" and re.search(r"-\d", self.headers.get("Range", "")) and not self.headers["Range"].startswith("bytes=0-"):
            return self.say(status=429)
        self.file(BUCKET.get(path, LARGE))

    def serve_sink(self, path):
        if path == "stuck":
            sink_is_open.wait()
        events.append((path, self.headers, self.body))
        self.say()

    def serve_token(self, _):
        is_right = is_signed(urllib.parse.parse_qs(self.body.decode())["assertion"][0])
        self.say({"access_token": "google"} if is_right else {}, 200 if is_right else 400)

    def serve_storage(self, path):
        _, _, bucket, _, *name = path.split("/", 4)
        if bucket == "private" and self.key != "Bearer google":
            return self.say(status=401)
        if bucket == "expiring" and "alt" in self.query and self.is_first():
            return self.say(status=401)
        items = [{"name": key, "size": str(len(data) + (bucket == "short")), "generation": "7"} for key, data in BUCKET.items()]
        # The check value of CRC32C.
        items[-1]["crc32c"] = "AAAAAA==" if bucket == "damaged" else "4waSgw=="
        if not name:
            start, found = int(self.query.get("pageToken", 0)), [item for item in items if item["name"].startswith(self.query.get("prefix", ""))]
            return self.say({"items": found[start:start + 2], **({"nextPageToken": str(start + 2)} if found[start + 2:] else {})})
        if name[0] not in BUCKET:
            return self.say(status=404)
        self.file(BUCKET[name[0]]) if "alt" in self.query else self.say(next(item for item in items if item["name"] == name[0]))

    def serve_bucket(self, key):
        """S3, for a key that may list only a prefix: what does not exist is forbidden."""
        if "Credential=id/" not in self.key or ("prefix" not in self.query and key not in BUCKET):
            return self.say(status=403)
        if "prefix" not in self.query:
            return self.file(BUCKET[key])
        items = (f'<Contents><Key>{name}</Key><Size>{len(data)}</Size><ETag>"e"</ETag></Contents>'
                 for name, data in BUCKET.items() if name.startswith(self.query["prefix"]))
        self.say(f"<ListBucketResult>{''.join(items)}</ListBucketResult>".encode())

    def serve_v2(self, path):
        if path == "token":
            return self.say({"token": "pull"} if self.key == "Basic " + base64.b64encode(b"jane:s3cr3t").decode() else {})
        if self.key != "Bearer pull":
            return self.say(status=401, WWW_Authenticate=f'Bearer realm="{URL}/v2/token",service="mock"')
        self.file((manifests if "/manifests/" in path else blobs)[path.split("/")[-1]])

    def serve_limited(self, path):
        """A hub that has each request wait once, and whose first address on its CDN has expired."""
        if self.is_first():
            return self.say(status=429, **({"RateLimit": '"api";r=0;t=1'} if "api/" in path else {"Retry_After": 1}))
        if "/revision/" in path:
            return self.say({"sha": "c0"})
        if "/tree/" in path:
            return self.say([{"type": "file", "path": "large", "lfs": {"oid": hashlib.sha256(LARGE).hexdigest(), "size": len(LARGE)}}])
        self.say(status=302, Location=f"http://localhost:{server.server_port}/cdn/large")

    def serve_cdn(self, _):
        self.say(status=403) if self.key or self.is_first() else self.file(LARGE)

    def serve_hub(self, path):
        if "/revision/" in path:
            return self.say({"sha": state["commit"] if path.endswith("moving/revision/main") else path.split("/")[-1].replace("main", "c0")})
        if "/resolve/" in path:
            return self.say(status=403, X_Error_Code="GatedRepo") if "gated" in path else self.say(b"w")
        entry = {"type": "file", "path": self.query.get("cursor", "a"), "lfs": {"oid": hashlib.sha256(b"w").hexdigest(), "size": 1}}
        self.say([entry], **({} if "cursor" in self.query else {"Link": f'<https://origin.invalid/{path}?cursor=b>; rel="next"'}))

    def serve_api(self, path):
        """MLflow. Version N holds one file, named for how stand_in.py is to behave."""
        name = path.split("/", 2)[2]
        if state["mlflow"] != "up" or self.key != "Bearer s3cr3t-token":
            return self.say({"error_code": "UNAVAILABLE", "message": "down for " + self.key}, 503)
        if name == "registered-models/alias" and self.query["alias"] not in aliases:
            return self.say({"error_code": "INVALID_PARAMETER_VALUE", "message": "alias not found"}, 400)
        if name in ("registered-models/alias", "model-versions/get"):
            return self.say({"model_version": {"version": self.query.get("version") or aliases[self.query["alias"]], "run_id": "r1"}})
        if name == "model-versions/get-download-uri":
            return self.say({"artifact_uri": {"8": "s3://bucket/tree", "9": SCRATCH}.get(self.query["version"], "mlflow-artifacts:/" + self.query["version"])})
        if name == "runs/get":
            return self.say({"run": {"info": {"artifact_uri": "mlflow-artifacts:/0"}, "data": {"metrics": [{"key": "accuracy", "value": 0.5}]}}})
        if name == "model-versions/set-tag":
            tag = json.loads(self.body)
            tags[tag["version"], tag["key"]] = tag["value"]
            return self.say({})
        if name == "artifacts":
            return self.say({"files": [{"path": "picky" if self.query["path"] == "3" else "good", "file_size": 2 if self.query["path"] == "7" else 1}]})
        self.file(b"w")

    def log_message(self, *_):
        pass


class Server(ThreadingHTTPServer):
    request_queue_size = 128

    def handle_error(self, *_):
        """Clients close a response that they go on with in ranges."""


socket.getfqdn = str
# Pods download from the scenario's own uplink, and a registry that is not on loopback needs TLS.
ADDRESS, CERTIFICATE = "192.0.2.2" if IS_STOCK else "127.0.0.1", SCRATCH + "/clouds.crt"
server = Server((ADDRESS, 0), Handler)
HOST = f"{ADDRESS}:{server.server_port}"
URL = ("https://" if IS_STOCK else "http://") + HOST
if IS_STOCK:
    subprocess.run(["openssl", "req", "-x509", "-key", KEY, "-subj", "/CN=clouds", "-addext", "subjectAltName=IP:" + ADDRESS,
                    "-out", CERTIFICATE], check=True)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(CERTIFICATE, KEY)
    server.socket = context.wrap_socket(server.socket, server_side=True)
threading.Thread(target=server.serve_forever, daemon=True).start()


def google_key(key=KEY):
    return json.dumps({"client_email": "a@b.invalid", "private_key": open(key).read(), "token_uri": URL + "/token"})
