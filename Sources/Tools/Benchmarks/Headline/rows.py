"""The rows of the headline table, and the benchmarks that measure them."""

import sys
from dataclasses import dataclass
from pathlib import Path

BENCHMARKS: Path = Path(__file__).resolve().parents[1]
ROOT: Path = BENCHMARKS.parents[2]


@dataclass(frozen=True)
class Row:
    title: str
    # The first cell of the benchmark's own row. The next two begin with Keelson's figure and the peer's.
    source: str
    unit: str
    is_charted: bool = False


@dataclass(frozen=True)
class Benchmark:
    subject: str
    peer: str
    command: list[str]
    rows: list[Row]
    # A benchmark that measures each side once is run several times, so that the sides alternate.
    runs: int = 1


def python(script: str, *arguments: str) -> list[str]:
    return [sys.executable, "-B", str(BENCHMARKS / script), *arguments]


def benchmarks(keelson: str, etcd: str, generator: str, tools: str) -> list[Benchmark]:
    stores: list[str] = ["--keelson", keelson, "--etcd", etcd]
    cpu: str = ": CPU for each, µs"
    return [
        Benchmark("Store", "etcd", python("Etcd/stock_client.py", *stores, "--generator", generator, "--only", "client", "key"), [
            Row("CPU per put, 1 client", "put, 1 client" + cpu, "µs"),
            Row("CPU per put, 100 clients", "put, 100 clients" + cpu, "µs", is_charted=True),
            Row("CPU per get, 100 clients", "get, 100 clients" + cpu, "µs", is_charted=True),
            Row("CPU per put of 8 kB", "put of 8 kB, 100 clients" + cpu, "µs"),
            Row("CPU per put with authentication", "put as a user, 100 clients" + cpu, "µs"),
            Row("CPU per get with authentication", "get as a user, 100 clients" + cpu, "µs"),
            Row("CPU per put on three members", "put, 100 clients, three members" + cpu, "µs"),
            Row("puts, 100 clients", "put, 100 clients: per second", "a second"),
            Row("gets, 100 clients", "get, 100 clients: per second", "a second"),
            Row("p99 of a put, 100 clients", "put, 100 clients: p99, ms", "ms"),
            Row("events to 1,000 watchers of one key", "events to 1,000 watchers of one key: per second", "a second"),
            Row("CPU per event to 1,000 watchers", "events to 1,000 watchers of one key" + cpu, "µs", is_charted=True),
            Row("memory with 300,000 keys", "300,000 keys: memory, MiB", "MiB", is_charted=True),
            Row("restart with 300,000 keys", "300,000 keys: restart, s", "s"),
        ]),
        Benchmark("Failover", "etcd", python("Etcd/failover.py", *stores), [
            Row("writes resume, three members", "3 members", "ms", is_charted=True),
            Row("writes resume, five members", "5 members", "ms"),
            Row("writes resume after SIGSTOP of the leader", "SIGSTOP", "ms", is_charted=True),
            Row("writes resume after the leader's link is cut", "cut link", "ms"),
        ]),
        Benchmark("Failover", "Kubernetes", ["bash", str(BENCHMARKS / "API/takeover.sh"), keelson], [
            Row("a scale-up", "the new pod exists", "s", is_charted=True),
        ], runs=2),
        Benchmark("API server", "Kubernetes", python("API/writes.py", keelson), [
            Row("CPU per create", "CPU of a create, µs", "µs", is_charted=True),
            Row("CPU per server-side apply", "CPU of a server-side apply, µs", "µs"),
            Row("peak memory after 10,000 creates", "peak memory with 10,000 pods, MB", "MiB", is_charted=True),
            Row("list of 10,000 pods", "list of all pods, ms", "ms"),
        ], runs=3),
        Benchmark("API server", "Kubernetes", python("API/envtest_start.py", keelson), [
            Row("start under envtest", "envtest: start to a served CRD, ms", "ms"),
        ]),
        Benchmark("Containers", "Kubernetes", python("Containers/compare.py", "--keelson", keelson, "--tools", tools), [
            Row("one pod is ready", "Deployment created to pod Ready, p50", "ms", is_charted=True),
            Row("100 pods are ready", "100 pods Ready", "s", is_charted=True),
            Row("memory with 100 pods", "memory of control plane and node agent", "MiB", is_charted=True),
        ]),
        Benchmark("Restore", "kubectl apply", ["bash", str(BENCHMARKS / "Backup/recording.sh"), keelson, "5000"], [
            Row("5,000 objects on Kubernetes", "restore of 5000 objects; kubectl apply", "s", is_charted=True),
        ], runs=2),
        Benchmark("Gateway", "nginx", [
            "bash", str(ROOT / "Tests/Scenarios/Models/run.sh"), keelson, "process", str(BENCHMARKS / "Models/gateway"),
            "requests", "grpc", "tls",
        ], [
            Row("CPU per HTTP/1.1 request, 1 connection", "HTTP/1.1, 1 connections: CPU per request", "µs"),
            Row("CPU per HTTP/1.1 request, 64 connections", "HTTP/1.1, 64 connections: CPU per request", "µs", is_charted=True),
            Row("CPU per request with TLS, 64 connections", "TLS, HTTP/1.1, 64 connections: CPU per request", "µs"),
            Row("CPU per gRPC request, 64 streams", "gRPC, 4 x 16 streams: CPU per request", "µs", is_charted=True),
        ]),
    ]
