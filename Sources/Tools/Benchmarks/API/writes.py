"""Measures what a write costs Keelson and kube-apiserver on etcd, in turns.

Sixteen clients create pods, and then apply, patch and update the status of each, over HTTP/1.1 and
TLS. CPU time is that of the API server and its store. Both stores sync every write.
"""

import argparse
import asyncio
import json
import os
import pathlib
import ssl
import statistics
import time
from collections.abc import Callable, Iterator
from typing import Any

import servers
from reads import PODS, fetch, megabytes

CLIENTS = 16
Request = tuple[str, str, str, Any]


def pod(name: str) -> dict[str, Any]:
    return {"apiVersion": "v1", "kind": "Pod",
            "metadata": {"name": name, "labels": {"app.kubernetes.io/name": "web", "tier": "backend"},
                         "annotations": {"prometheus.io/scrape": "true"}},
            "spec": {"containers": [{
                "name": "main", "image": "example.com/web:1", "args": ["--port=8080"],
                "env": [{"name": "MODE", "value": "production"}, {"name": "LOG", "value": "info"}],
                "ports": [{"name": "http", "containerPort": 8080}],
                "readinessProbe": {"httpGet": {"path": "/ready", "port": "http"}},
                "resources": {"requests": {"cpu": "100m", "memory": "128Mi"}, "limits": {"memory": "256Mi"}}}]}}


def create(name: str) -> Request:
    return "POST", PODS, "json", pod(name)


def apply(name: str) -> Request:
    changed = pod(name)
    changed["metadata"]["labels"]["release"] = "two"
    return "PATCH", f"{PODS}/{name}?fieldManager=applier", "apply-patch+yaml", changed


def patch(name: str) -> Request:
    return "PATCH", f"{PODS}/{name}", "merge-patch+json", {"metadata": {"annotations": {"seen": "yes"}}}


def update_status(name: str) -> Request:
    conditions = [{"type": kind, "status": "True"} for kind in ("Initialized", "Ready", "ContainersReady")]
    return "PATCH", f"{PODS}/{name}/status", "strategic-merge-patch+json", {"status": {
        "phase": "Running", "podIP": "10.0.0.1", "conditions": conditions, "containerStatuses": [{
            "name": "main", "image": "example.com/web:1", "imageID": "", "ready": True, "restartCount": 0,
            "state": {"running": {"startedAt": "2026-01-01T00:00:00Z"}}}]}}


async def client(port: int, requests: Iterator[Request], latencies: list[float]) -> None:
    reader, writer = await asyncio.open_connection("127.0.0.1", port, ssl=ssl._create_unverified_context())
    for method, path, media, body in requests:
        data = json.dumps(body).encode()
        start = time.monotonic()
        writer.write(f"{method} {path} HTTP/1.1\r\nHost: localhost\r\nUser-Agent: benchmark\r\n"
                     f"Authorization: Bearer {servers.TOKEN}\r\nContent-Type: application/{media}\r\n"
                     f"Content-Length: {len(data)}\r\n\r\n".encode() + data)
        head = (await reader.readuntil(b"\r\n\r\n")).lower()
        if b"content-length:" in head:
            text = await reader.readexactly(int(head.split(b"content-length:")[1].split()[0]))
        else:
            text = await reader.readuntil(b"\r\n0\r\n\r\n")
        latencies.append(time.monotonic() - start)
        if head[9:10] != b"2":
            raise RuntimeError(f"{method} {path}: {text!r}")
    writer.close()


def cpu_seconds(server: servers.Server) -> float:
    texts = [pathlib.Path(f"/proc/{child.pid}/stat").read_text() for child in server.processes]
    return sum(int(ticks) for text in texts for ticks in text.rsplit(")", 1)[1].split()[11:13]) / os.sysconf("SC_CLK_TCK")


def run(server: servers.Server, write: Callable[[str], Request], names: list[str], clients: int) -> tuple[float, float]:
    """Microseconds of CPU for each request, and the median latency."""
    requests, before = map(write, names), cpu_seconds(server)
    latencies: list[float] = []

    async def together() -> None:
        await asyncio.gather(*(client(server.port, requests, latencies) for _ in range(clients)))

    asyncio.run(together())
    return (cpu_seconds(server) - before) / len(names) * 1e6, statistics.median(latencies) * 1e6


def measure(server: servers.Server, count: int) -> Iterator[tuple[str, float]]:
    server.create_account("default")
    # As in a cluster, where controllers watch pods, the watch cache is kept from the start.
    fetch(server, "resourceVersion=0")
    names = [f"pod-{number}" for number in range(count)]
    alone = count // 10
    yield "median time of a create, one client, µs", run(server, create, names[:alone], 1)[1]
    yield "CPU of a create, µs", run(server, create, names[alone:], CLIENTS)[0]
    yield f"peak memory with {count:,} pods, MB", megabytes(server, "VmHWM")
    for what, write in (("a server-side apply", apply), ("a patch", patch), ("a status update", update_status)):
        yield f"CPU of {what}, µs", run(server, write, names[:count // 4], CLIENTS)[0]
    yield "list of all pods, ms", statistics.median(fetch(server, "") for _ in range(3)) * 1e3


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("keelson", help="the keelson program")
    parser.add_argument("--pods", type=int, default=10_000)
    options = parser.parse_args()
    with servers.kubernetes(syncs=True) as server:
        theirs = dict(measure(server, options.pods))
    print("| what | Keelson | kube-apiserver and etcd | ratio |\n|---|---|---|---|")
    with servers.keelson(options.keelson) as server:
        for what, ours in measure(server, options.pods):
            print(f"| {what} | {ours:,.0f} | {theirs[what]:,.0f} | {ours / theirs[what]:.2f} |", flush=True)


if __name__ == "__main__":
    main()
