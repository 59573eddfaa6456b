"""The registry of port 5000 at port 5001, behind the password in a file. The first layer of `stalling` breaks off in silence."""

import base64
import http.server
import pathlib
import sys
import time
import urllib.request

stalls = [3600]


class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        login = base64.b64encode(b"AWS:" + pathlib.Path(sys.argv[1]).read_bytes().strip()).decode()
        if self.headers["Authorization"] != f"Basic {login}":
            self.send_response(401)
            self.send_header("WWW-Authenticate", 'Basic realm="test"')
            return self.end_headers()
        request = urllib.request.Request(f"http://127.0.0.1:5000{self.path}", headers={"Accept": self.headers["Accept"]}, method=self.command)
        with urllib.request.urlopen(request) as response:
            body = response.read()
        self.send_response(200)
        for name in ("Content-Type", "Content-Length", "Docker-Content-Digest"):
            self.send_header(name, response.headers[name])
        self.end_headers()
        self.wfile.write(body[:10000])
        if "stalling" in self.path and len(body) > 10000 and stalls:
            time.sleep(stalls.pop())
        self.wfile.write(body[10000:])

    do_HEAD = do_GET


http.server.ThreadingHTTPServer(("127.0.0.1", 5001), Handler).serve_forever()
