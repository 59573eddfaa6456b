"""Measures Keelson's API server and kube-apiserver on etcd, in turns, as they fill with pods.

h2load creates the pods and curl lists them, both over HTTP/2 and TLS. Both stores sync every write.
"""

import argparse
import collections
import concurrent.futures
import json
import pathlib
import re
import selectors
import socket
import ssl
import statistics
import subprocess
import sys
import tempfile
import time

import servers

PODS = "/api/v1/namespaces/default/pods"
AUTHORIZATION = f"Authorization: Bearer {servers.TOKEN}"
TABLE = "application/json;as=Table;v=v1;g=meta.k8s.io"
WATCHERS, EVENTS = 100, 500


def pod(group):
    """Its label and its node both select its group."""
    labels = {"app.kubernetes.io/name": "benchmark", "tier": "backend", "group": group}
    return {"apiVersion": "v1", "kind": "Pod",
            "metadata": {"generateName": "pod-", "labels": labels},
            "spec": {"nodeName": group, "containers": [
                {"name": "main", "image": "example.com/image:1", "command": ["sleep", "1000"]}]}}


class Load:
    """h2load, which starts at once."""

    def __init__(self, server, path, object, count, clients=32):
        self.count = count
        self.body = tempfile.NamedTemporaryFile("w")
        json.dump(object, self.body)
        self.body.flush()
        self.process = subprocess.Popen(
            ["h2load", f"-n{count}", "-c1", f"-m{clients}", "-d", self.body.name,
             "-H", AUTHORIZATION, "-H", "Content-Type: application/json",
             f"https://127.0.0.1:{server.port}{path}"], stdout=subprocess.PIPE, text=True)

    def wait(self):
        output = self.process.communicate()[0]
        if f"status codes: {self.count} 2xx" not in output:
            raise RuntimeError(f"not all objects were created:\n{output}")


def fetch(server, query, accept="application/json"):
    """Seconds from the end of the TLS handshake to the last byte."""
    output = subprocess.run(
        ["curl", "--silent", "--show-error", "--fail", "--insecure", "--output", "/dev/null",
         "--write-out", "%{time_pretransfer} %{time_total}", "--header", AUTHORIZATION,
         "--header", f"Accept: {accept}", f"https://127.0.0.1:{server.port}{PODS}?{query}"],
        check=True, stdout=subprocess.PIPE, text=True).stdout
    start, end = map(float, output.split())
    return end - start


def watch_delivery(server):
    """Seconds from the first of many creates until every watcher has seen them all."""
    path = "/api/v1/namespaces/default/configmaps"
    server.connection.close()
    version = server.get(path + "?limit=1")["metadata"]["resourceVersion"]
    context, selector = ssl._create_unverified_context(), selectors.DefaultSelector()
    for _ in range(WATCHERS):
        stream = context.wrap_socket(socket.create_connection(("127.0.0.1", server.port)))
        stream.sendall(f"GET {path}?watch=1&resourceVersion={version} HTTP/1.1\r\n"
                       f"Host: localhost\r\n{AUTHORIZATION}\r\n\r\n".encode())
        assert stream.recv(1 << 16).startswith(b"HTTP/1.1 200")
        selector.register(stream, selectors.EVENT_READ, [0])
    start = time.monotonic()
    # One tilde in each event counts it, wherever the stream is cut.
    load = Load(server, path, {"metadata": {"generateName": "map-"}, "data": {"a": "~"}}, EVENTS, 8)
    while selector.get_map():
        ready = selector.select(60)
        assert ready, "a watch is silent"
        for key, _ in ready:
            data = key.fileobj.recv(1 << 16)
            assert data, "a watch ended"
            key.data[0] += data.count(b"~")
            if key.data[0] == EVENTS:
                selector.unregister(key.fileobj).fileobj.close()
    seconds = time.monotonic() - start
    load.wait()
    return seconds


def megabytes(server, field):
    """Summed over the API server and its store."""
    pids = [str(child.pid) for child in server.processes]
    pids += subprocess.run(["pgrep", "--parent", ",".join(pids)], capture_output=True, text=True).stdout.split()
    texts = [pathlib.Path(f"/proc/{pid}/status").read_text() for pid in pids]
    return sum(int(re.search(field + r":\s*(\d+)", text)[1]) for text in texts) / 1024


def measure(server, sizes):
    """Yields ((pods, what), figure)."""
    yield (0, "start to ready, ms"), server.ready_seconds * 1e3
    yield (0, "resident memory, MB"), megabytes(server, "VmRSS")
    server.create_account("default")
    # As in a cluster, where controllers watch pods, the watch cache is kept from the start.
    fetch(server, "resourceVersion=0")
    present = 0
    for size in sizes:
        count, start = size - present, time.monotonic()
        Load(server, PODS, pod("many"), count - count // 100).wait()
        Load(server, PODS, pod("few"), count // 100).wait()
        yield (size, "create, µs a pod"), (time.monotonic() - start) / count * 1e6
        present = size
        # kube-apiserver has closed the connection if the creates took long.
        server.connection.close()
        selections = {"label": "labelSelector=group%3Dfew",
                      "field": "fieldSelector=spec.nodeName%3Dfew"}
        for name, query in selections.items():
            assert len(server.get(f"{PODS}?{query}")["items"]) == size // 100
            yield (size, f"list 1 % by {name}, ms"), 1e3 * statistics.median(
                fetch(server, query) for _ in range(7))
            # With an etcd before 3.5.13, only this form is served from kube-apiserver's cache.
            yield (size, f"list 1 % by {name}, resourceVersion=0, ms"), 1e3 * statistics.median(
                fetch(server, query + "&resourceVersion=0") for _ in range(7))
        rounds = range(3 if size <= 10_000 else 1)
        yield (size, "list all, ms"), 1e3 * statistics.median(fetch(server, "") for _ in rounds)
        yield (size, "table of 500, ms"), 1e3 * statistics.median(
            fetch(server, "limit=500", TABLE) for _ in range(7))
        start = time.monotonic()
        with concurrent.futures.ThreadPoolExecutor(4) as pool:
            list(pool.map(lambda _: fetch(server, ""), range(4)))
        yield (size, "four lists at once, ms"), (time.monotonic() - start) * 1e3
        yield (size, f"{EVENTS} events to {WATCHERS} watchers, ms"), watch_delivery(server) * 1e3
        yield (size, "peak resident memory, MB"), megabytes(server, "VmHWM")


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("keelson", help="the keelson program")
    parser.add_argument("--objects", type=int, nargs="+", default=[10_000, 100_000],
                        help="numbers of pods, ascending; each a multiple of 100")
    options = parser.parse_args()
    rows = collections.defaultdict(list)
    for start in (lambda: servers.kubernetes(syncs=True), lambda: servers.keelson(options.keelson)):
        with start() as server:
            for row, figure in measure(server, options.objects):
                print(*row, f"{figure:.1f}", file=sys.stderr, flush=True)
                rows[row].append(figure)
    print("| pods | what | Keelson | kube-apiserver and etcd | ratio |\n|---|---|---|---|---|")
    for (size, what), (theirs, ours) in rows.items():
        print(f"| {size:,} | {what} | {ours:,.1f} | {theirs:,.1f} | {ours / theirs:.2f} |")


if __name__ == "__main__":
    main()
