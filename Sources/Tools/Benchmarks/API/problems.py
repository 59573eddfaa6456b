"""Measures a server with its controllers beside a release without Problems: memory, and CPU under churn.

This program stands in for the nodes. Churn deletes a pod and reports its replacement as ready, at a fixed rate.
At the end a node with 100 pods falls silent, and the messages about it are counted.
"""

import argparse
import collections
import concurrent.futures
import os
import pathlib
import re
import subprocess
import sys
import threading
import time
from typing import Any

import servers
import writes
from memory import descendants
from placement import cpu_seconds, write
from reads import PODS

REPLICAS: int = 50
LEASES: str = "/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases"
RECEIVER: pathlib.Path = pathlib.Path(__file__).parents[4] / "Tests/Scenarios/Harness/receiver.py"

# The nodes whose Leases were renewed, by the server's port.
RENEWALS: dict[int, list[str]] = collections.defaultdict(list)


def start_pending(server: servers.Server, application: str) -> int:
    pods: list[dict[str, Any]] = server.get(f"{PODS}?resourceVersion=0&labelSelector=app%3D{application}")["items"]
    if pending := [pod["metadata"]["name"] for pod in pods if pod["status"]["phase"] == "Pending"]:
        writes.run(server, writes.update_status, pending, 1)
    return len(pods)


def keep_alive(server: servers.Server, nodes: set[str]) -> None:
    while names := list(nodes):
        renewal: dict[str, Any] = {"spec": {"renewTime": time.strftime("%Y-%m-%dT%H:%M:%S.000000Z", time.gmtime())}}
        writes.run(server, lambda name: ("PATCH", f"{LEASES}/{name}", "merge-patch+json", renewal), names, 1)
        RENEWALS[server.port] += names
        time.sleep(10)


def fill(server: servers.Server, nodes: set[str], applications: list[str]) -> None:
    for node in nodes:
        write(server, "POST", "/api/v1/nodes", {"metadata": {"name": node}, "status": {"conditions": [{"type": "Ready", "status": "True"}]}})
        write(server, "POST", LEASES, {"metadata": {"name": node}, "spec": {"holderIdentity": node}})
    threading.Thread(target=keep_alive, args=(server, nodes), daemon=True).start()
    for number, name in enumerate(applications):
        labels: dict[str, str] = {"app": name}
        pod: dict[str, Any] = {**writes.pod(name)["spec"], "nodeName": "small" if number * REPLICAS < 100 else "large"}
        write(server, "POST", "/apis/apps/v1/namespaces/default/deployments", {"metadata": {"name": name}, "spec": {
            "replicas": REPLICAS, "selector": {"matchLabels": labels}, "template": {"metadata": {"labels": labels}, "spec": pod}}})
        servers.until("the pods", lambda: start_pending(server, name) == REPLICAS, pause=0.2)


def churn(server: servers.Server, applications: list[str], seconds: int, rate: int) -> None:
    start: float = time.monotonic()
    for second in range(seconds):
        name: str = applications[-1 - second % len(applications)]
        for pod in server.get(f"{PODS}?resourceVersion=0&labelSelector=app%3D{name}")["items"][:rate]:
            server.request("DELETE", f"{PODS}/{pod['metadata']['name']}?gracePeriodSeconds=0")
        time.sleep(max(0.5, start + second + 1 - time.monotonic()))
        servers.until("the replacements", lambda: start_pending(server, name) == REPLICAS, pause=0.2)


def idle_writes(server: servers.Server, seconds: int) -> int:
    """The store's revisions in that time, apart from this program's renewals of the nodes' Leases."""
    def revision() -> int:
        return int(server.get("/api/v1/namespaces?limit=1")["metadata"]["resourceVersion"])

    first, renewed = revision(), len(RENEWALS[server.port])
    time.sleep(seconds)
    return revision() - first - (len(RENEWALS[server.port]) - renewed)


def count_messages(server: servers.Server, nodes: set[str]) -> int:
    port: int = servers.free_port()
    with subprocess.Popen([sys.executable, RECEIVER, "127.0.0.1", str(port)], stdout=subprocess.PIPE, text=True) as receiver:
        try:
            write(server, "POST", "/api/v1/namespaces/kube-system/secrets", {"metadata": {"name": "hook"}, "stringData": {"url": f"http://127.0.0.1:{port}"}})
            write(server, "PATCH", "/apis/keelson.dev/v1alpha1/clustersettings/default", {"spec": {"notifications": {"secretName": "hook", "format": "ntfy"}}})
            nodes.remove("small")
            time.sleep(150)
        finally:
            receiver.kill()
        return len(receiver.communicate()[0].splitlines())


def measure(program: str, options: argparse.Namespace, together: threading.Barrier) -> dict[str, float]:
    nodes: set[str] = {"small", "large"}
    applications: list[str] = [f"app-{number}" for number in range(options.pods // REPLICAS)]
    with servers.keelson(program, "store,api,controllers") as server:
        pid: int = server.processes[0].pid
        fill(server, nodes, applications)
        together.wait(1800)
        before: float = sum(cpu_seconds(pid).values())
        churn(server, applications, options.seconds, options.rate)
        states: str = "".join(pathlib.Path(f"/proc/{one}/status").read_text() for one in [pid, *descendants(pid)])
        figures: dict[str, float] = {
            "CPU under churn, s": sum(cpu_seconds(pid).values()) - before,
            "memory, MiB": sum(map(int, re.findall(r"RssAnon:\s*(\d+)", states))) / 1024}
        time.sleep(5)
        print(f"writes of {program} in an idle minute:", idle_writes(server, 60))
        if os.path.samefile(program, options.keelson):
            print("Problems of the healthy cluster:", len(server.get("/apis/keelson.dev/v1alpha1/problems")["items"]))
            print("messages for a lost node with 100 pods:", count_messages(server, nodes))
        nodes.clear()
        return figures


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("keelson")
    parser.add_argument("previous")
    parser.add_argument("--pods", type=int, default=10_000)
    parser.add_argument("--seconds", type=int, default=90)
    parser.add_argument("--rate", type=int, default=10, help="pods that are replaced each second")
    options: argparse.Namespace = parser.parse_args()
    together = threading.Barrier(2)
    with concurrent.futures.ThreadPoolExecutor() as pool:
        ours, theirs = pool.map(lambda program: measure(program, options, together), (options.keelson, options.previous))
    print("| what | Keelson | previous | ratio |\n|---|---|---|---|")
    for what, value in ours.items():
        print(f"| {what} | {value:,.1f} | {theirs[what]:,.1f} | {value / theirs[what]:.2f} |")


if __name__ == "__main__":
    main()
