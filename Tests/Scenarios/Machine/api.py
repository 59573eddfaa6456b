"""A client of the API server that runs outside of the guest, on one connection."""

import base64
import contextlib
import http.client
import json
import re
import socket
import ssl
import subprocess
from pathlib import Path
from typing import Any

from checks import ERRORS, PATIENCE_SECONDS, expect

Object = dict[str, Any]

# Guest/test-api.socket
PORT: int = 16443
CORE: str = "/api/v1/namespaces/default"


class API:
    def __init__(self, keelson: Path, kubeconfig: str, address: str, directory: Path) -> None:
        self.keelson: Path = keelson
        self.kubeconfig: Path = directory / "kubeconfig"
        self.kubeconfig.write_text(
            re.sub(
                r"( +)server: .*",
                rf"\1server: https://{address}:{PORT}\n\1tls-server-name: localhost",
                kubeconfig,
            )
        )
        pem: dict[str, str] = {
            name: base64.b64decode(data).decode()
            for name, data in re.findall(r'([a-z-]+)-data: "?([\w+/=]+)', kubeconfig)
        }
        client: Path = directory / "client.pem"
        client.write_text(pem["client-certificate"] + "\n" + pem["client-key"])
        self.tls: ssl.SSLContext = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        self.tls.load_verify_locations(cadata=pem["certificate-authority"])
        self.tls.load_cert_chain(client)
        self.tls.check_hostname = False
        self.connection: http.client.HTTPSConnection = http.client.HTTPSConnection(
            address, PORT, context=self.tls, timeout=60
        )

    def disconnect(self) -> None:
        self.connection.close()

    def interrupt(self) -> None:
        """Fails a request of another thread, which a machine without power never responds to."""
        connected: socket.socket | None = self.connection.sock
        if connected is not None:
            with contextlib.suppress(OSError):
                socket.socket.shutdown(connected, socket.SHUT_RDWR)

    def verify_address(self) -> Object:
        """Sends a request only if the server's certificate is valid for its address."""
        self.disconnect()
        self.tls.check_hostname = True
        try:
            return self.get("/version")
        finally:
            self.tls.check_hostname = False

    def request(self, method: str, path: str, body: Object | None = None) -> Object:
        try:
            data: bytes | None = None if body is None else json.dumps(body).encode()
            self.connection.request(method, path, data, {"Content-Type": "application/json"})
            response: http.client.HTTPResponse = self.connection.getresponse()
            text: str = response.read().decode()
        except ERRORS:
            self.disconnect()
            raise
        expect(response.status < 300, f"{method} {path}: {response.status} {text}")
        return json.loads(text)

    def get(self, path: str) -> Object:
        try:
            return self.request("GET", path)
        except (ConnectionError, ssl.SSLError):
            # The server has closed an idle connection, or was restarted.
            return self.request("GET", path)

    def pods(self, app: str) -> list[Object]:
        return self.get(f"{CORE}/pods?labelSelector=app%3D{app}")["items"]

    def cli(self, *arguments: str, stdin: str = "", code: int = 0) -> str:
        """Runs `keelson` on the host, and expects this exit code."""
        result: subprocess.CompletedProcess[str] = subprocess.run(
            ["timeout", str(PATIENCE_SECONDS), self.keelson, *arguments],
            env={"KUBECONFIG": str(self.kubeconfig), "HOME": str(self.kubeconfig.parent)},
            input=stdin,
            text=True,
            capture_output=True,
            check=False,
        )
        expect(result.returncode == code, f"keelson {arguments}: {result.stdout}{result.stderr}")
        return (result.stdout + (result.stderr if code else "")).strip()

    def apply(self, *objects: Object) -> None:
        self.cli("apply", "-f", "-", stdin="\n---\n".join(map(json.dumps, objects)))

    def exec(self, pod: Object, script: str) -> str:
        return self.cli("exec", pod["metadata"]["name"], "--", "sh", "-ec", script)


def has_condition(item: Object, kind: str = "Ready") -> bool:
    conditions: list[Object] = item.get("status", {}).get("conditions", [])
    return any(each["type"] == kind and each["status"] == "True" for each in conditions)


def container_status(pod: Object) -> Object:
    return pod.get("status", {}).get("containerStatuses", [{}])[0]
