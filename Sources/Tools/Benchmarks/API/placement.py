"""Measures the CPU that a server's processes take to place a pod among many nodes, beside an earlier release.

The pods belong to ReplicaSets, so the default spread over nodes and zones applies. They wait behind scheduling gates
until all exist. The figures include the patch that removes a gate.
"""

import argparse
import os
import pathlib
import statistics
import time
from typing import Any

import servers
from reads import PODS

REPLICAS = 100


def cpu_seconds(pid: int) -> dict[str, float]:
    """Of the server itself, and of its children."""
    totals: dict[str, float] = {"server": 0, "controllers": 0}
    children: list[str] = [child for path in pathlib.Path(f"/proc/{pid}/task").glob("*/children") for child in path.read_text().split()]
    for process in [str(pid), *children]:
        ticks: list[str] = pathlib.Path(f"/proc/{process}/stat").read_text().rsplit(")", 1)[1].split()[11:13]
        totals["controllers" if process in children else "server"] += sum(map(int, ticks)) / os.sysconf("SC_CLK_TCK")
    return totals


def write(server: servers.Server, method: str, path: str, body: dict[str, Any]) -> None:
    code, answer, _ = server.request(method, path, body, "application/merge-patch+json" if method == "PATCH" else "application/json")
    if code >= 300:
        raise RuntimeError(f"{method} {path}: {answer}")


def measure(program: str, nodes: int, pods: int) -> dict[str, float]:
    """Microseconds for each pod."""
    with servers.keelson(program, "store,api,controllers") as server:
        for number in range(pods // REPLICAS):
            labels: dict[str, str] = {"app": f"a{number}"}
            write(server, "POST", "/apis/apps/v1/namespaces/default/replicasets", {"metadata": {"name": labels["app"]}, "spec": {
                "replicas": REPLICAS, "selector": {"matchLabels": labels}, "template": {"metadata": {"labels": labels}, "spec": {
                    "schedulingGates": [{"name": "wait"}],
                    "containers": [{"name": "c", "image": "x", "resources": {"requests": {"cpu": "100m", "memory": "64Mi"}}}]}}}})
        servers.until("the pods", lambda: len(server.get(PODS)["items"]) == pods, pause=1)
        names: list[str] = [pod["metadata"]["name"] for pod in server.get(PODS)["items"]]
        for number in range(nodes):
            write(server, "POST", "/api/v1/nodes", {
                "metadata": {"name": f"n{number}", "labels": {"kubernetes.io/hostname": f"n{number}", "topology.kubernetes.io/zone": f"z{number % 3}"}},
                "status": {"allocatable": {"cpu": "8", "memory": "32Gi", "pods": "110"}, "conditions": [{"type": "Ready", "status": "True"}]}})
        time.sleep(3)
        before: dict[str, float] = cpu_seconds(server.processes[0].pid)
        for name in names:
            write(server, "PATCH", f"{PODS}/{name}", {"spec": {"schedulingGates": None}})
        servers.until("the placements", lambda: not server.get(PODS + "?limit=1&fieldSelector=spec.nodeName=")["items"], pause=0.5)
        return {part: (after - before[part]) / pods * 1e6 for part, after in cpu_seconds(server.processes[0].pid).items()}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("keelson", help="the keelson program")
    parser.add_argument("previous", help="that of an earlier release")
    parser.add_argument("--nodes", type=int, default=1_000)
    parser.add_argument("--pods", type=int, default=2_000)
    parser.add_argument("--rounds", type=int, default=3)
    options = parser.parse_args()
    rounds: list[list[dict[str, float]]] = [
        [measure(program, options.nodes, options.pods) for program in (options.previous, options.keelson)] for _ in range(options.rounds)]
    print("| CPU for each pod, µs | previous | Keelson | ratio |\n|---|---|---|---|")
    for part in ("controllers", "server"):
        theirs, ours = (statistics.median(each[side][part] for each in rounds) for side in range(2))
        print(f"| {part} | {theirs:,.0f} | {ours:,.0f} | {ours / theirs:.2f} |")


if __name__ == "__main__":
    main()
