"""Counts the instructions and allocations of a request with callgrind, for each program that is given.

One client sends the requests in turn, so nothing is batched. The kernel's instructions are not counted.
"""

import argparse
import contextlib
import http.server
import json
import pathlib
import re
import shutil
import subprocess
import threading
from collections.abc import Callable, Iterator
from functools import partial

import servers
import writes
from reads import PODS, TABLE

COUNT = 250
# Requests to the store and the gateway are cheap, and among fewer of them the periodic work would show.
SMALL_COUNT: int = 3000
Figures = dict[str, tuple[float, float]]


class Counter:
    def __init__(self, directory: str, profiles: str | None) -> None:
        self.directory, self.profiles = pathlib.Path(directory), profiles
        self.figures: Figures = {}
        self.pid = 0

    @contextlib.contextmanager
    def running(self, *command: str) -> Iterator[servers.Process]:
        with servers.process(["valgrind", "--tool=callgrind", "--instr-atstart=no", "--compress-strings=no", "--fair-sched=yes",
                              f"--callgrind-out-file={self.directory}/out", *command], self.directory) as child:
            self.pid = child.pid
            yield child

    def control(self, *words: str) -> None:
        subprocess.run(["vgdb", f"--pid={self.pid}", *words], check=True, capture_output=True)

    def count(self, what: str, requests: int, work: Callable[[], object]) -> None:
        self.control("instrumentation", "on")
        self.control("zero")
        work()
        self.control("dump")
        (dump,) = self.directory.glob("out.*")
        text = dump.read_text(errors="replace")
        allocations = sum(map(int, re.findall(r"^cfn=(?:malloc|calloc|realloc)\ncalls=(\d+)", text, re.MULTILINE)))
        self.figures[what] = int(re.findall(r"^totals: (\d+)", text, re.MULTILINE)[0]) / requests, allocations / requests
        if self.profiles:
            shutil.copy(dump, f"{self.profiles}/{what.replace(' ', '-')}.callgrind")
        dump.unlink()


def measure_api(program: str, counter: Counter) -> None:
    port = servers.free_port()
    with counter.running(program, "server", "--roles=store,api", f"--data-dir={counter.directory}/server", f"--api-listen=127.0.0.1:{port}",
                         f"--token-auth-file={counter.directory}/tokens") as child:
        server = servers.wait_until_ready(port, child)
        server.create_account("default")
        server.get(PODS + "?resourceVersion=0")
        first, names = ([f"{prefix}-{number}" for number in range(COUNT)] for prefix in ("first", "pod"))
        writes.run(server, writes.create, first, 1)
        for what, write in (("API create", writes.create), ("API patch", writes.patch)):
            counter.count(what, COUNT, partial(writes.run, server, write, names, 1))
        pods = {pod["metadata"]["name"]: json.loads(json.dumps(pod).replace("backend", "frontend")) for pod in server.get(PODS)["items"]}
        counter.count("API put", COUNT, lambda: writes.run(server, lambda name: ("PUT", f"{PODS}/{name}", "json", pods[name]), names, 1))
        counter.count("API get", COUNT, lambda: [server.get(f"{PODS}/{name}") for name in names])
        counter.count("table row", 2 * COUNT, lambda: server.get(PODS + "?limit=500", TABLE))


def measure_store(program: str, counter: Counter) -> None:
    url = f"http://127.0.0.1:{servers.free_port()}"
    key, value = b"\x0a\x03key", b"\x12\x80\x02" + b"v" * 256

    def call(method: str, message: bytes) -> bool:
        body = counter.directory / "body"
        body.write_bytes(len(message).to_bytes(5, "big") + message)
        output = subprocess.run(["h2load", f"-n{SMALL_COUNT}", "-d", body, "-H", "content-type: application/grpc", f"{url}/etcdserverpb.KV/{method}"],
                                capture_output=True, text=True).stdout
        # A refusal has no body.
        return f"{SMALL_COUNT} 2xx" in output and "(0) data" not in output

    def demand(method: str, message: bytes) -> None:
        if not call(method, message):
            raise RuntimeError(f"{method} failed")

    with counter.running(program, "store", f"--data-dir={counter.directory}/store", f"--listen-client-urls={url}", f"--advertise-client-urls={url}",
                         f"--listen-peer-urls=http://127.0.0.1:{servers.free_port()}") as child:
        child.until("a put", lambda: call("Put", key + value), patience=300)
        counter.count("store put", SMALL_COUNT, partial(demand, "Put", key + value))
        counter.count("store get", SMALL_COUNT, partial(demand, "Range", key))


class Backend(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def do_GET(self) -> None:
        self.wfile.write(b"HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok")


def measure_gateway(program: str, counter: Counter) -> None:
    port: int = servers.free_port()
    ingress_port: int = servers.free_port()

    def call(port: int) -> bool:
        return f"{SMALL_COUNT} 2xx" in subprocess.run(["h2load", "--h1", f"-n{SMALL_COUNT}", f"http://127.0.0.1:{port}/"], capture_output=True, text=True).stdout

    def demand(port: int) -> None:
        if not call(port):
            raise RuntimeError("a request through the gateway failed")

    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Backend) as backend:
        threading.Thread(target=backend.serve_forever, daemon=True).start()
        replica: dict[str, object] = {"address": "127.0.0.1", "revision": "", "ports": {"http": backend.server_port}}
        route: dict[str, object] = {"namespace": "n", "name": "web", "model": "", "mainPort": "http", "http2Ports": [], "shares": {"": 100},
                                    "replicas": [replica], "queueLimit": 0, "queueSeconds": 120}
        listener: dict[str, object] = {"address": "127.0.0.1", "port": port, "target": {"route": {"key": "n/web", "port": "http"}}}
        entry: dict[str, object] = {"address": "127.0.0.1", "port": ingress_port, "target": {"ingress": {"usesTLS": False}}}
        ingress: dict[str, object] = {"certificates": {}, "rules": [{"host": "", "path": "/", "isExact": False, "target": listener["target"]}]}
        (counter.directory / "routes.json").write_text(json.dumps({"routes": {"n/web": route}, "listeners": [listener, entry], "ingress": ingress}))
        with counter.running(program, "model-gateway", str(counter.directory)) as child:
            for what, each in ("gateway request", port), ("Ingress request", ingress_port):
                child.until("a response", partial(call, each), patience=300)
                counter.count(what, SMALL_COUNT, partial(demand, each))
        backend.shutdown()


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("programs", nargs="+", help="the ratio is of the last to the first")
    parser.add_argument("--profiles", help="a directory for the last program's profiles")
    options = parser.parse_args()
    results: list[Figures] = []
    for program in options.programs:
        with servers.scratch() as directory:
            counter = Counter(directory, options.profiles)
            measure_api(program, counter)
            measure_store(program, counter)
            measure_gateway(program, counter)
            results.append(counter.figures)
    print("| request | instructions (allocations) |" + " |" * (len(results) - 1) + " ratio |\n|" + "---|" * (len(results) + 2))
    for what in results[0]:
        cells = " | ".join("{:,.0f} ({:,.0f})".format(*result[what]) for result in results)
        print(f"| {what} | {cells} | {results[-1][what][0] / results[0][what][0]:.2f} |")


if __name__ == "__main__":
    main()
