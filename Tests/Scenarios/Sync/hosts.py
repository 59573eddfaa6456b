"""Servers on loopback that answer, with TLS, to the names of a repository's hosts. Import it before a cluster starts."""

import http.server
import json
import os
import pathlib
import re
import shlex
import ssl
import subprocess
import threading

from world import WORK, Process, run, until, write

WEB, REGISTRY = "127.0.0.2", "127.0.0.3"
SITES, KEY, CERTIFICATE = pathlib.Path(WORK, "sites"), WORK + "/hosts.key", WORK + "/hosts.crt"


class Handler(http.server.SimpleHTTPRequestHandler):
    """git.example.org has the repositories, and any other host the files in its directory."""

    def do_GET(self):
        if self.headers["Host"] != "git.example.org":
            self.directory = str(SITES / self.headers["Host"])
            return super().do_GET()
        place, _, query = self.path.partition("?")
        output = subprocess.run(["git", "http-backend"], input=self.rfile.read(int(self.headers["Content-Length"] or 0)), capture_output=True, env={
            "GIT_PROJECT_ROOT": WORK + "/git", "GIT_HTTP_EXPORT_ALL": "1", "PATH_INFO": place, "QUERY_STRING": query, "REQUEST_METHOD": self.command,
            "CONTENT_TYPE": self.headers["Content-Type"] or "", "GIT_PROTOCOL": self.headers["Git-Protocol"] or ""}).stdout
        self.wfile.write(b"HTTP/1.0 200 OK\r\nContent-Length: %d\r\n" % len(output.partition(b"\r\n\r\n")[2]) + output)

    do_POST = do_GET

    def log_message(self, *_):
        pass


def listen(address, port, handler):
    context, server = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER), http.server.ThreadingHTTPServer((address, port), handler)
    context.load_cert_chain(CERTIFICATE, KEY)
    server.socket = context.wrap_socket(server.socket, server_side=True)
    threading.Thread(target=server.serve_forever, daemon=True).start()


def serve(charts, names=()):
    """`charts` has the package for each oci:// URL of a chart, and each https:// URL of a chart repository. The certificate has the further names too."""
    hosts = {"git.example.org": WEB, **{url.split("/")[2]: REGISTRY if url.startswith("oci:") else WEB for url in charts}}
    if "docker.io" in hosts:
        hosts["registry-1.docker.io"] = REGISTRY
    run("openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj", "/CN=hosts", "-keyout", KEY, "-out", CERTIFICATE,
        "-addext", "subjectAltName=" + ",".join("DNS:" + name for name in [*hosts, *names]))
    os.environ["SSL_CERT_FILE"] = CERTIFICATE
    # The scenario has a mount namespace of its own.
    run("mount", "--bind", write("hosts", "127.0.0.1 localhost\n" + "".join(f"{address} {name}\n" for name, address in hosts.items())), "/etc/hosts")
    listen(WEB, 443, Handler)
    settings = {"version": "0.1", "storage": {"inmemory": {}}, "http": {"addr": REGISTRY + ":443", "tls": {"certificate": CERTIFICATE, "key": KEY}}}
    Process(["docker-registry", "serve", write("registry.yaml", json.dumps(settings))], WORK + "/registry.log")
    for url, package in charts.items():
        if url.startswith("oci:"):
            until("the registry", lambda url=url, package=package: run("helm", "push", package, url.rpartition("/")[0]) or True, ignoring=AssertionError)
        else:
            place = SITES / url.removeprefix("https://")
            place.mkdir(parents=True)
            run("cp", package, place)
            run("helm", "repo", "index", place, "--url", url)


def command_of_the_guide():
    """The arguments of the first command in FROM-FLUX.md, which is a dry run."""
    guide = pathlib.Path(__file__).parents[3].joinpath("docs/guides/FROM-FLUX.md").read_text()
    words = shlex.split(re.search(r"(?m)^    keelson (.*)", guide.replace("\\\n", ""))[1])
    assert words[-1] == "--dry-run", words
    return words
