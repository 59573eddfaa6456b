"""`cloud_buckets.py DIRECTORY` serves, on port 9000, what rclone needs of GCS (/storage), of GKE's metadata server, and of Azure Blob (/account).

They are stand-ins that check no signature. Each has one bucket, a subdirectory.
"""

import base64
import email.utils
import hashlib
import http.server
import json
import pathlib
import re
import sys
import urllib.parse

ROOT, BLOCKS, DATE = pathlib.Path(sys.argv[1]), {}, email.utils.formatdate(usegmt=True)


def md5(file):
    return base64.b64encode(hashlib.md5(file.read_bytes()).digest()).decode()


def store(file, data):
    file.parent.mkdir(parents=True, exist_ok=True)
    draft = ROOT / str(id(data))
    draft.write_bytes(data)
    draft.rename(file)


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version, disable_nagle_algorithm = "HTTP/1.1", True

    def body(self):
        if "Transfer-Encoding" not in self.headers:
            return self.rfile.read(int(self.headers.get("Content-Length", 0)))
        return b"".join(iter(lambda: self.rfile.read(int(self.rfile.readline(), 16) + 2)[:-2], b""))

    def respond(self):
        url = urllib.parse.urlsplit(self.path)
        self.query, path, body = dict(urllib.parse.parse_qsl(url.query)), urllib.parse.unquote(url.path), self.body()
        code, content, headers = self.azure(path, body) if path.startswith("/account/") else self.google(path, body)
        content = content if isinstance(content, bytes) else json.dumps(content).encode()
        if code == 200 and (asked := re.fullmatch(r"bytes=(\d+)-(\d*)", self.headers.get("x-ms-range", self.headers.get("Range", "")))):
            first, last = int(asked[1]), min(int(asked[2] or len(content)), len(content) - 1)
            code, content, headers = 206, content[first:last + 1], {"Content-Range": f"bytes {first}-{last}/{len(content)}", "Last-Modified": DATE}
        self.send_response(code)
        for header in {"Content-Length": len(content), **headers}.items():
            self.send_header(*header)
        self.end_headers()
        self.wfile.write(content * (self.command != "HEAD"))

    do_GET = do_HEAD = do_PUT = do_POST = do_DELETE = respond

    def listed(self, root):
        prefix = self.query.get("prefix", "")
        names = sorted(str(file.relative_to(root)) for file in root.rglob("*") if file.is_file())
        return [name for name in names if name.startswith(prefix) and not ("delimiter" in self.query and "/" in name[len(prefix):])]

    def google(self, path, body):
        root = ROOT / "gs"

        def described(name):
            return {"name": name, "size": str((root / name).stat().st_size), "md5Hash": md5(root / name), "updated": "2026-01-01T00:00:00Z",
                    "mediaLink": f"http://{self.headers['Host']}/storage/v1/b/bucket/o/{urllib.parse.quote(name)}?alt=media"}

        if path.startswith("/computeMetadata/"):
            return (200, {"access_token": "of-the-pod", "expires_in": 3600, "token_type": "Bearer"}, {}) if path.endswith("/token") else (404, b"", {})
        if self.headers["Authorization"] != "Bearer of-the-pod" or "predefinedAcl" in self.query:
            return 403, {"error": {"code": 403, "message": "not with this token, or with uniform access"}}, {}
        _, is_known, name = path.partition("/b/bucket/o")
        if is_known and self.command == "POST":
            head, data = (part.split(b"\r\n\r\n", 1)[1][:-2] for part in body.split(b"--" + self.headers.get_boundary().encode())[1:3])
            store(root / (name := json.loads(head)["name"]), data)
            return 200, described(name), {}
        if is_known and not name:
            return 200, {"items": list(map(described, self.listed(root)))}, {}
        if not (file := root / name[1:]).is_file():
            return 404, {"error": {"code": 404, "message": "not found"}}, {}
        if self.command == "DELETE":
            file.unlink()
            return 204, b"", {}
        return 200, file.read_bytes() if self.query.get("alt") == "media" else described(name[1:]), {}

    def azure(self, path, body):
        root = ROOT / "azblob"
        file = root / path.removeprefix("/account/bucket").lstrip("/")
        if not self.headers.get("Authorization", "").startswith("SharedKey account:") and "sig=shared" not in self.path:
            return 403, b"", {"x-ms-error-code": "AuthenticationFailed"}
        match self.command, self.query.get("comp"):
            case "GET", "list":
                blobs = "".join(f"<Blob><Name>{name}</Name><Properties><Last-Modified>{DATE}</Last-Modified><Content-Type>a/b</Content-Type>"
                                f"<Content-Length>{(root / name).stat().st_size}</Content-Length></Properties></Blob>" for name in self.listed(root))
                return 200, f"<EnumerationResults><Blobs>{blobs}</Blobs><NextMarker/></EnumerationResults>".encode(), {}
            case "PUT", "block":
                BLOCKS[file, self.query["blockid"]] = body
            case "PUT", "blocklist":
                store(file, b"".join(BLOCKS.pop((file, block)) for block in re.findall("<Latest>(.*?)<", body.decode())))
            case "PUT", None:
                store(file, body)
            case _ if not file.is_file():
                return 404, b"", {"x-ms-error-code": "BlobNotFound"}
            case "DELETE", _:
                file.unlink()
                return 202, b"", {}
            case _:
                return 200, file.read_bytes(), {"Last-Modified": DATE, "Content-MD5": md5(file)}
        return 201, b"", {}


http.server.ThreadingHTTPServer(("", 9000), Handler).serve_forever()
