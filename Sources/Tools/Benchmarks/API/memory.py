"""Measures memory through a restart, with Secrets as Helm keeps them and custom resources as an image scanner does.

Memory is what no file backs, summed over the processes and sampled every 10 ms. A restart lasts until a new Deployment has a pod, the garbage
collector has acted on both kinds, and both have been listed whole. Beside that, kube-controller-manager runs on the same objects.
"""

import argparse
import base64
import contextlib
import json
import os
import pathlib
import re
import subprocess
import threading
import time
from collections.abc import Iterator

import servers
from reads import AUTHORIZATION, Load

SECRETS, REPORTS = "/api/v1/namespaces/default/secrets", "/apis/example.org/v1/namespaces/default/reports"
DEFINITION = {"metadata": {"name": "reports.example.org"}, "spec": {
    "group": "example.org", "scope": "Namespaced", "names": {"kind": "Report", "plural": "reports"},
    "versions": [{"name": "v1", "served": True, "storage": True, "schema": {"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": True}}}]}}
FINDING = {"id": "CVE-2024-1", "package": "libexample", "installed": "1.2.3-4", "severity": "MEDIUM", "score": 5, "links": [], "title": "a read past the end"}


def descendants(pid: int) -> list[str]:
    found, level = [], [str(pid)]
    while level := subprocess.run(["pgrep", "--parent", ",".join(level)], capture_output=True, text=True).stdout.split():
        found += level
    return [child for child in found if os.path.exists(f"/proc/{child}")]


@contextlib.contextmanager
def peaks(**commands: str) -> Iterator[dict[str, float]]:
    """For each name, the peak in MiB of this program's descendants whose command lines match."""
    result, done = dict.fromkeys(commands, 0.0), threading.Event()

    def sample() -> None:
        listed = 0.0
        while not done.wait(0.01):
            if time.monotonic() - listed > 0.2:
                pids, listed = descendants(os.getpid()), time.monotonic()
            # A process may end at any time.
            with contextlib.suppress(OSError):
                texts = [[pathlib.Path(f"/proc/{pid}/{file}").read_text() for file in ("cmdline", "status")] for pid in pids]
                for name, pattern in commands.items():
                    sizes = [size for line, status in texts if re.search(pattern, line) for size in re.findall(r"RssAnon:\s*(\d+)", status)]
                    result[name] = max(result[name], sum(map(int, sizes)) / 1024)

    thread = threading.Thread(target=sample)
    thread.start()
    try:
        yield result
    finally:
        done.set()
        thread.join()


def fill(server: servers.Server, count: int, size: int) -> None:
    server.request("POST", "/apis/apiextensions.k8s.io/v1/customresourcedefinitions", DEFINITION)
    servers.until("reports", lambda: server.request("GET", REPORTS)[0] == 200)
    named = {"metadata": {"generateName": "object-"}}
    Load(server, SECRETS, {**named, "type": "helm.sh/release.v1", "data": {"release": base64.b64encode(os.urandom(size * 3 // 4)).decode()}}, count, 2).wait()
    findings = [FINDING] * (size // (len(json.dumps(FINDING, separators=(",", ":"))) + 1))
    Load(server, REPORTS, {**named, "apiVersion": "example.org/v1", "kind": "Report", "findings": findings}, count, 2).wait()


def await_controllers(server: servers.Server, name: str) -> None:
    labels = {"app": name}
    server.request("POST", "/apis/apps/v1/namespaces/default/deployments", {"metadata": {"name": name}, "spec": {
        "selector": {"matchLabels": labels}, "template": {"metadata": {"labels": labels}, "spec": {"containers": [{"name": "c", "image": "none"}]}}}})
    servers.until("a pod", lambda: server.get(f"/api/v1/pods?labelSelector=app%3D{name}")["items"], patience=300)
    for path, version, kind in ((SECRETS, "v1", "Secret"), (REPORTS, "example.org/v1", "Report")):
        owner = {"apiVersion": version, "kind": kind, "name": "gone", "uid": "gone"}
        assert server.request("POST", path, {"apiVersion": version, "kind": kind, "metadata": {"name": name, "ownerReferences": [owner]}})[0] == 201
    servers.until("collection", lambda: all(server.request("GET", f"{path}/{name}")[0] == 404 for path in (SECRETS, REPORTS)), patience=300)


def measure(program: str, count: int, size: int, has_peer: bool) -> str:
    with servers.scratch() as directory:
        port = servers.free_port()

        @contextlib.contextmanager
        def serving(roles: str) -> Iterator[servers.Server]:
            with servers.process([program, "server", f"--roles={roles}", f"--data-dir={directory}/data", f"--api-listen=127.0.0.1:{port}",
                                  f"--token-auth-file={directory}/tokens"], directory) as child:
                yield servers.wait_until_ready(port, child)

        everything = "^(?!curl|h2load)"
        with peaks(all=everything) as writing, serving("store,api,controllers") as server:
            fill(server, count, size)
        start = time.monotonic()
        with peaks(all=everything, controllers="^keelson\0controller") as restart, serving("store,api,controllers") as server:
            await_controllers(server, "ours")
            for path in (SECRETS, REPORTS):
                subprocess.run(["curl", "-sSfk", "-o", "/dev/null", "-H", AUTHORIZATION, f"https://127.0.0.1:{port}{path}"], check=True)
            seconds = time.monotonic() - start
        peer = ""
        if has_peer:
            with serving("store,api") as server, peaks(manager="kube-controller-manager") as stock, servers.stock_controllers(server):
                await_controllers(server, "stock")
            peer = f"{stock['manager']:.0f}"
    data = 2 * count * size / 2**20
    return f"{data:.0f} | {writing['all']:.0f} | {restart['all']:.0f} | {restart['all'] / data:.2f} | {seconds:.1f} | {restart['controllers']:.0f} | {peer}"


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("keelson")
    parser.add_argument("--previous", help="an earlier release, to run as well")
    parser.add_argument("--objects", type=int, nargs="+", default=[100, 1_000], help="of each kind")
    parser.add_argument("--bytes", type=int, default=150_000, help="of each object")
    options = parser.parse_args()
    print("| program | data, MiB | peak while writing | peak through a restart | ÷ data | seconds | controllers | kube-controller-manager |\n|" + "---|" * 8)
    for count in options.objects:
        print(f"| keelson | {measure(options.keelson, count, options.bytes, True)} |", flush=True)
    if options.previous:
        print(f"| previous | {measure(options.previous, options.objects[-1], options.bytes, False)} |")


if __name__ == "__main__":
    main()
