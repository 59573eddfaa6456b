"""The machines' link, in a network namespace with no route out, and the servers on it."""

import ctypes
import hashlib
import http.client
import json
import ssl
import subprocess
import tarfile
import threading
import time
from functools import partial
from http.server import SimpleHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any

from checks import expect

GATEWAY: str = "192.0.2.1"
CLONE_NEWNET: int = 0x40000000
OCI: str = "application/vnd.oci.image"


def isolate() -> None:
    """Moves this process into a new namespace, with a bridge and a tap for each machine."""
    if ctypes.CDLL(None).unshare(CLONE_NEWNET) != 0:
        raise SystemExit("cannot create a network namespace: run as root")
    commands: list[str] = [
        "link set lo up",
        "link add lan up address 52:54:00:00:00:01 type bridge",
        f"address add {GATEWAY}/24 dev lan",
    ]
    for tap in ("tap2", "tap3", "tap4", "tap5"):
        commands += [f"tuntap add {tap} mode tap", f"link set {tap} master lan up"]
    subprocess.run(["ip", "-batch", "-"], input="\n".join(commands), text=True, check=True)
    # The bridge is a switch: this namespace's netfilter has no say in it.
    for setting in Path("/proc/sys/net/bridge").glob("bridge-nf-call-*"):
        setting.write_text("0")


def route_services(address: str) -> None:
    subprocess.check_call(["ip", "route", "replace", "10.96.0.0/16", "via", address])


def fetch(host: str, path: str = "/", body: bytes | None = None) -> str:
    connection: http.client.HTTPConnection = http.client.HTTPConnection(host, timeout=20)
    try:
        connection.request("GET" if body is None else "POST", path, body)
        response: http.client.HTTPResponse = connection.getresponse()
        text: str = response.read().decode()
        expect(response.status == 200, f"http://{host}{path}: {response.status} {text}")
        return text.strip()
    finally:
        connection.close()


class Peer:
    """What the machines find at their gateway: files, a log of signals, and a registry.

    The guests' /etc/hosts leads Docker Hub's name here, where every image is busybox's web server.
    """

    def __init__(self, files: Path, image: Path) -> None:
        self.files: Path = files
        # A request for /signal/NAME adds (NAME, the time).
        self.signals: list[tuple[str, float]] = []
        self.blobs: dict[str, bytes] = {}
        with tarfile.open(image) as archive:
            config, layer = (
                archive.extractfile(name).read() for name in ("config.json", "layer.tar")
            )
        # Another configuration makes it another image than the imported one.
        config = json.dumps(json.loads(config) | {"author": "registry"}).encode()
        self.manifest: bytes = json.dumps(
            {
                "schemaVersion": 2,
                "mediaType": f"{OCI}.manifest.v1+json",
                "config": self.add_blob(f"{OCI}.config.v1+json", config),
                "layers": [self.add_blob(f"{OCI}.layer.v1.tar", layer)],
            }
        ).encode()
        self.serve(80, None)
        self.serve(443, self.certificate())

    def add_blob(self, kind: str, data: bytes) -> dict[str, object]:
        self.blobs[digest(data)] = data
        return {"mediaType": kind, "digest": digest(data), "size": len(data)}

    def certificate(self) -> ssl.SSLContext:
        pair: list[Path] = [self.files / "registry.crt", self.files.parent / "registry.key"]
        subprocess.run(
            [
                *("openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=test"),
                *("-addext", "subjectAltName=DNS:registry-1.docker.io"),
                *("-out", pair[0], "-keyout", pair[1]),
            ],
            check=True,
            capture_output=True,
        )
        context: ssl.SSLContext = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(*pair)
        return context

    def serve(self, port: int, tls: ssl.SSLContext | None) -> None:
        server: ThreadingHTTPServer = QuietServer((GATEWAY, port), partial(Handler, self))
        if tls is not None:
            server.socket = tls.wrap_socket(
                server.socket, server_side=True, do_handshake_on_connect=False
            )
        threading.Thread(target=server.serve_forever, daemon=True).start()


def digest(data: bytes) -> str:
    return "sha256:" + hashlib.sha256(data).hexdigest()


class QuietServer(ThreadingHTTPServer):
    def handle_error(self, *_: object) -> None:
        """Clients vanish when their machine loses power."""


class Handler(SimpleHTTPRequestHandler):
    protocol_version: str = "HTTP/1.1"

    def __init__(self, peer: Peer, *arguments: Any) -> None:
        self.peer: Peer = peer
        super().__init__(*arguments, directory=str(peer.files))

    def do_GET(self) -> None:
        name: str = self.path.split("?")[0].rsplit("/", 1)[1]
        if self.path.startswith("/signal/"):
            self.peer.signals.append((name, time.monotonic()))
            self.respond("text/plain", b"")
        elif "/manifests/" in self.path:
            self.respond(f"{OCI}.manifest.v1+json", self.peer.manifest)
        elif name in self.peer.blobs:
            self.respond("application/octet-stream", self.peer.blobs[name])
        else:
            super().do_GET()

    def do_HEAD(self) -> None:
        self.do_GET()

    def respond(self, kind: str, body: bytes) -> None:
        self.send_response(200)
        self.send_header("Content-Type", kind)
        self.send_header("Content-Length", str(len(body)))
        self.send_header("Docker-Content-Digest", digest(body))
        self.end_headers()
        if self.command == "GET":
            self.wfile.write(body)

    def log_message(self, *_: object) -> None:
        pass
