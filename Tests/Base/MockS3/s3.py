"""A small S3 service on loopback that checks signatures and injects faults. It ends with stdin.

POST /_faults with a JSON list queues one fault for each of the next requests: "503", "cut" (half
of a response), "lost" (done, but no response), "late" (an error behind status 200), "garbled"
(a damaged request body) or "" (none). Uploads need Content-MD5, as with Object Lock.
POST /_down and /_up refuse and resume all requests. Listings have pages of three keys.
POST /_lock forbids deletion, and /_immutable overwriting. Parts must be of one size, as for R2.
/sts, /container and /latest/ give credentials as AWS's services do, for as many seconds as the
token says; GET /_grants counts them.
"""
import base64
import hashlib
import hmac
import json
import os
import re
import sys
import threading
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import parse_qsl, quote, unquote
from xml.sax.saxutils import escape

objects, uploads, faults, state = {}, {}, [], {"down": False, "uploads": 0, "locked": False, "grants": 0}


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True
    fault = ""

    def log_message(self, *arguments):
        pass

    def reply(self, status, body=b"", **headers):
        body = body.encode() if isinstance(body, str) else body
        self.close_connection = self.fault in ("cut", "lost")
        if self.fault == "lost":
            return
        self.send_response(status)
        self.send_header("Content-Length", len(body))
        for name, value in headers.items():
            self.send_header(name, value)
        self.end_headers()
        if self.command != "HEAD":
            self.wfile.write(body[: len(body) // 2] if self.fault == "cut" else body)

    def error(self, status, code):
        self.reply(status, f"<Error><Code>{code}</Code><Message>mock</Message></Error>")

    def is_signed(self, path, query, body):
        found = re.match(
            r"AWS4-HMAC-SHA256 Credential=test/(\S+), SignedHeaders=(\S+), Signature=(\w+)",
            self.headers.get("Authorization", ""))
        if not found:
            return False
        scope, names, signature = found.groups()
        request = "\n".join([
            self.command, quote(path),
            "&".join(f"{quote(k, '')}={quote(v, '')}" for k, v in sorted(query.items())),
            "".join(f"{name}:{self.headers[name]}\n" for name in names.split(";")),
            names, hashlib.sha256(body).hexdigest()])
        text = "\n".join(["AWS4-HMAC-SHA256", self.headers["x-amz-date"], scope,
                          hashlib.sha256(request.encode()).hexdigest()])
        key = b"AWS4secret"
        for step in scope.split("/") + [text]:
            key = hmac.digest(key, step.encode(), "sha256")
        return key.hex() == signature

    def serve(self):
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        path, _, text = self.path.partition("?")
        path, query = unquote(path), dict(parse_qsl(text, keep_blank_values=True))
        self.fault = ""
        if path == "/_grants":
            return self.reply(200, str(state["grants"]))
        if re.match("/(sts|container|latest/)", path):
            return self.credentials(path, dict(parse_qsl(body.decode())))
        if path.startswith("/_"):
            state["locked"] |= path == "/_lock"
            state["immutable"] = state.get("immutable") or path == "/_immutable"
            faults.extend(json.loads(body or "[]"))
            state["down"] = path == "/_down"
            return self.reply(200, str(len(uploads)))
        self.fault = faults.pop(0) if faults else ""
        if self.fault == "503" or state["down"]:
            return self.error(503, "SlowDown")
        if self.fault == "late":
            return self.error(200, "InternalError")
        if not self.is_signed(path, query, body):
            return self.error(403, "SignatureDoesNotMatch")
        if self.fault == "garbled":
            body += b"x"
        md5 = base64.b64encode(hashlib.md5(body).digest()).decode()
        if self.command == "PUT" and self.headers.get("Content-MD5") != md5:
            return self.error(400, "BadDigest")
        bucket, _, key = path[1:].partition("/")
        if bucket != "bucket":
            return self.error(404, "NoSuchBucket")
        if not key:
            return self.listing(query)
        if "uploads" in query or "uploadId" in query:
            return self.multipart(key, query, body)
        if self.command == "PUT":
            if state.get("immutable") and key in objects:
                return self.error(409, "ObjectLockedByBucketPolicy")
            objects[key] = (body, time.gmtime())
            return self.reply(200)
        if self.command == "DELETE":
            if state["locked"]:
                return self.error(403, "AccessDenied")
            objects.pop(key, None)
            return self.reply(204)
        if key not in objects:
            return self.error(404, "NoSuchKey")
        data = objects[key][0]
        etag = '"%s"' % hashlib.md5(data).hexdigest()
        if self.headers.get("If-Match", etag) != etag:
            return self.error(412, "PreconditionFailed")
        wanted = re.match(r"bytes=(\d+)-(\d*)", self.headers.get("Range", ""))
        if not wanted:
            return self.reply(200, data, ETag=etag)
        if int(wanted[1]) >= len(data):
            return self.error(416, "InvalidRange")
        self.reply(206, data[int(wanted[1]) : int(wanted[2] or len(data)) + 1], ETag=etag)

    def credentials(self, path, form):
        if path == "/latest/api/token" and self.command == "PUT":
            return self.reply(200 if "x-aws-ec2-metadata-token-ttl-seconds" in self.headers else 400, "3600")
        token = form.get("WebIdentityToken") or self.headers["Authorization"] or self.headers["x-aws-ec2-metadata-token"]
        if not (token or "").isdigit():
            return self.error(403, "InvalidIdentityToken")
        if path.endswith("/security-credentials/"):
            return self.reply(200, "backups\n")
        state["grants"] += 1
        fields = {"AccessKeyId": "test", "SecretAccessKey": "secret", "SessionToken" if form else "Token": "session",
                  "Expiration": time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() + int(token)))}
        self.reply(200, "".join(f"<{k}>{v}</{k}>" for k, v in fields.items()) if form else json.dumps(fields))

    def listing(self, query):
        prefix = query.get("prefix", "")
        after = query.get("continuation-token", "+/=" + query.get("start-after", ""))[3:]
        found = sorted((k, v) for k, v in objects.copy().items() if k.startswith(prefix)
                       and k > after and not ("delimiter" in query and "/" in k[len(prefix):]))
        text = "".join(
            f"<Contents><Key>{escape(key)}</Key><Size>{len(data)}</Size><LastModified>"
            f"{time.strftime('%Y-%m-%dT%H:%M:%S.000Z', when)}</LastModified></Contents>"
            for key, (data, when) in found[:3])
        if len(found) > 3:
            text += ("<IsTruncated>true</IsTruncated><NextContinuationToken>"
                     f"+/={escape(found[2][0])}</NextContinuationToken>")
        self.reply(200, f'<ListBucketResult xmlns="s3">{text}</ListBucketResult>')

    def multipart(self, key, query, body):
        if "uploads" in query:
            state["uploads"] += 1
            name = f"u+{state['uploads']}"
            uploads[name] = {}
            return self.reply(200, f"<R><UploadId>{name}</UploadId></R>")
        if query["uploadId"] not in uploads:
            return self.error(404, "NoSuchUpload")
        if self.command == "PUT":
            uploads[query["uploadId"]][query["partNumber"]] = body
            return self.reply(200, ETag='"%s"' % hashlib.md5(body).hexdigest())
        parts = uploads.pop(query["uploadId"])
        if self.command == "DELETE":
            return self.reply(204)
        numbers = re.findall(r"<PartNumber>(\d+)<", body.decode())
        if len({len(parts[number]) for number in numbers[:-1]}) > 1:
            return self.error(400, "InvalidPart")
        objects[key] = (b"".join(parts[number] for number in numbers), time.gmtime())
        self.reply(200, "<CompleteMultipartUploadResult></CompleteMultipartUploadResult>")

    do_GET = do_HEAD = do_PUT = do_POST = do_DELETE = serve


server = ThreadingHTTPServer((sys.argv[1] if len(sys.argv) > 1 else "127.0.0.1", 0), Handler)
server.handle_error = lambda *arguments: None
threading.Thread(target=server.serve_forever, daemon=True).start()
print(server.server_port, flush=True)
sys.stdin.read()
os._exit(0)
