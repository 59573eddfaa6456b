"""Three members that run etcd or Keelson at the same addresses, and clients that check them."""

import base64
import http.client
import json
import os
import ssl
import subprocess
import threading
import time
import urllib.request
from pathlib import Path

from harness import PATIENCE, Failure, Process, until

T = Path(os.environ["T"])
KEELSON = os.environ["KEELSON"]
NAMES = "abc"
CONFIGMAPS = "/api/v1/namespaces/default/configmaps"


def url(name, port=2379):
    return f"http://127.0.0.{NAMES.index(name) + 1}:{port}"


ENDPOINTS = ",".join(map(url, NAMES))
PEERS = ",".join(f"{name}={url(name, 2380)}" for name in NAMES)


def run(*command):
    done = subprocess.run(list(map(str, command)), capture_output=True, text=True, timeout=PATIENCE)
    if done.returncode:
        raise Failure(f"{command} failed:\n{done.stdout}{done.stderr}")
    return done.stdout


def encoded(text):
    return base64.b64encode(text if isinstance(text, bytes) else text.encode()).decode()


def call(name, method, body, port=2379):
    """One request to a member's JSON gateway."""
    with urllib.request.urlopen(f"{url(name, port)}/v3/{method}", json.dumps(body).encode(), timeout=30) as answer:
        return json.load(answer)


def identity(name):
    return [f"--name={name}", f"--initial-advertise-peer-urls={url(name, 2380)}", f"--initial-cluster={PEERS}"]


def start(program, name, directory, port=2379):
    """Starts `etcd` or `store`."""
    command = [os.environ["ETCD_PROGRAM"]] if program == "etcd" else [KEELSON, "store", "--initial-corrupt-check"]
    flags = [
        f"--data-dir={directory}", f"--listen-peer-urls={url(name, 2380)}", f"--listen-client-urls={url(name, port)}",
        f"--advertise-client-urls={url(name)}", "--quota-backend-bytes=8000000000",
    ]
    return Process(command + identity(name) + flags, T / f"{program}-{name}.log")


def migrate(name, source, target):
    return Process([KEELSON, "migrate", source, "--data-dir", target, "--endpoints", url(name)], T / f"migrate-{name}.log")


def await_quorum(port=2379, names=NAMES):
    for name in names:
        until(f"a read at {name}", lambda name=name: call(name, "kv/range", {"key": "AA=="}, port), ignoring=OSError)


def stop_all(processes):
    """Kills them at once. Asked to stop, etcd first spends seconds on its clients and its leadership."""
    for process in processes.values():
        process.kill()
    for process in processes.values():
        process.wait()


def succeed(process):
    if process.wait(PATIENCE) != 0:
        raise Failure(f"{process.args} exited with {process.returncode}:\n{process.log()}")


def connect(timeout):
    return http.client.HTTPSConnection("127.0.0.1", 7443, timeout=timeout, context=ssl._create_unverified_context())


def request(connection, method, path, body=None):
    headers = {"Authorization": "Bearer admin", "Content-Type": "application/json"}
    connection.request(method, path, body and json.dumps(body), headers)
    return connection.getresponse()


def start_api(*flags):
    key = T / "accounts.key"
    if not key.exists():
        run("openssl", "genrsa", "-out", key, "2048")
        (T / "tokens").write_text("admin,admin,1,system:masters\n")
    server = Process([
        "kube-apiserver", f"--etcd-servers={ENDPOINTS}", "--bind-address=127.0.0.1", "--advertise-address=127.0.0.1",
        "--secure-port=7443", f"--cert-dir={T}/certs", f"--token-auth-file={T}/tokens", "--endpoint-reconciler-type=none",
        "--service-cluster-ip-range=10.96.0.0/16", "--service-account-issuer=stock", f"--service-account-key-file={key}",
        f"--service-account-signing-key-file={key}", *flags], T / "kube-apiserver.log")
    server.until("kube-apiserver", lambda: request(connect(5), "GET", "/readyz").status == 200, ignoring=OSError, pause=0.2)
    return server


class Traffic:
    """Creates ConfigMaps through kube-apiserver, and watches them there without ever listing again."""

    def __init__(self, prefix, watches=True):
        self.acknowledged = {}
        self.moments = []
        self.events = []
        self.problem = None
        self.is_over = False
        self.writers = [threading.Thread(target=self.write, args=(f"{prefix}-{n}",), daemon=True) for n in range(2)]
        self.first = json.load(request(connect(30), "GET", CONFIGMAPS))["metadata"]["resourceVersion"]
        self.watches = watches
        for thread in self.writers + ([threading.Thread(target=self.watch, daemon=True)] if watches else []):
            thread.start()

    def write(self, prefix):
        connection = connect(PATIENCE)
        number = 0
        while not self.is_over:
            number += 1
            name = f"{prefix}-{number}"
            try:
                answer = request(connection, "POST", CONFIGMAPS, {"metadata": {"name": name}, "data": {"name": name}})
                created = json.load(answer)
                if answer.status == 201:
                    self.acknowledged[name] = created["metadata"]["resourceVersion"]
                    self.moments.append(time.monotonic())
            except (OSError, http.client.HTTPException):
                connection = connect(PATIENCE)
            time.sleep(0.02)

    def watch(self):
        version = self.first
        while not self.problem:
            try:
                for line in request(connect(None), "GET", f"{CONFIGMAPS}?watch=1&resourceVersion={version}"):
                    event = json.loads(line)
                    if event.get("type") != "ADDED":
                        self.problem = f"the watch from {version} got {event}"
                        return
                    version = event["object"]["metadata"]["resourceVersion"]
                    self.events.append((event["object"]["metadata"]["name"], version))
            except (OSError, http.client.HTTPException):
                time.sleep(0.1)

    def advance(self, count=20):
        goal = len(self.moments) + count
        until("more writes", lambda: len(self.moments) >= goal)

    def longest_pause(self, since):
        moments = sorted(self.moments)
        return max(end - begin for begin, end in zip(moments, moments[1:]) if end > since)

    def check(self):
        """Ends the writes. Every member must have each that was acknowledged, and the watch all that any has."""
        self.is_over = True
        for thread in self.writers:
            thread.join()
        prefix = "/registry/configmaps/default/"
        query = {"key": encoded(prefix), "range_end": encoded(prefix[:-1] + "0"), "keys_only": True}
        for member in NAMES:
            stored = {
                base64.b64decode(each["key"]).decode().removeprefix(prefix): each["mod_revision"]
                for each in call(member, "kv/range", query)["kvs"] if int(each["mod_revision"]) > int(self.first)}
            if lost := self.acknowledged.items() - stored.items():
                raise Failure(f"{member} lacks {len(lost)} acknowledged writes, such as {min(lost)}")
        if self.watches:
            until("the last events", lambda: self.problem or len(self.events) >= len(stored))
            if self.problem or self.events != sorted(stored.items(), key=lambda pair: int(pair[1])):
                raise Failure(self.problem or f"the watch differs from the store in {set(self.events) ^ stored.items()}")
        print(f"{len(self.acknowledged)} acknowledged writes are kept; the watch has {len(self.events)} events", flush=True)


def fill(megabytes):
    """Adds keys of 10 kB."""
    for batch in range(megabytes):
        puts = [{"request_put": {"key": encoded(f"/bulk/{batch}/{n}"), "value": encoded(os.urandom(10_000))}} for n in range(100)]
        until("a transaction", lambda puts=puts: call("a", "kv/txn", {"success": puts}), ignoring=OSError)
