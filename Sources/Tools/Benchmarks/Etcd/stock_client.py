"""Measures Keelson and etcd under etcd's own load generator: `make benchmark-stock-client`.

Every run has a new data directory. The figures are medians of the rounds.
"""
import argparse
import os
import re
import shlex
import socket
import statistics
import subprocess
import tempfile
import time
import urllib.request

PUT: str = "put --key-size 8 --sequential-keys --key-space-size 1000000"
MANY: str = "--conns 10 --clients 100"
USER: str = "--user=app:secret"
# The name, the number of requests, and the generator's arguments.
ROWS: list[tuple[str, int, str]] = [
    ("put, 1 client", 4000, f"{PUT} --val-size 256"),
    ("put, 100 clients", 40000, f"{PUT} --val-size 256 {MANY}"),
    ("get, 100 clients", 60000, f"range key {MANY}"),
    ("put of 8 kB, 100 clients", 15000, f"{PUT} --val-size 8192 {MANY}"),
    ("put as a user, 100 clients", 40000, f"{PUT} --val-size 256 {MANY} {USER}"),
    ("get as a user, 100 clients", 60000, f"range key {MANY} {USER}"),
]


def free_url() -> str:
    with socket.socket() as probe:
        probe.bind(("127.0.0.1", 0))
        return f"http://127.0.0.1:{probe.getsockname()[1]}"


def cpu_seconds(pid: int) -> float:
    with open(f"/proc/{pid}/stat") as file:
        fields: list[str] = file.read().rsplit(")", 1)[1].split()
    return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")


def put_first_key(url: str) -> None:
    """Waits for the store, and writes the key that the gets read."""
    body: bytes = b'{"key": "a2V5", "value": "' + b"QUFB" * 85 + b'"}'
    for _ in range(300):
        try:
            urllib.request.urlopen(f"{url}/v3/kv/put", body, timeout=5).close()
            return
        except OSError:
            time.sleep(0.05)
    raise SystemExit(f"no store answers at {url}")


def enable_authentication(url: str) -> None:
    """Adds a user whose role may read and write all keys."""
    for command in (
        "user add root:secret", "user grant-role root root", "role add app", "user add app:secret",
        "role grant-permission app readwrite --from-key ''", "user grant-role app app", "auth enable",
    ):
        subprocess.run(["etcdctl", f"--endpoints={url}", *shlex.split(command)], check=True, capture_output=True)


def measure(store: list[str], generator: str, total: int, arguments: str) -> tuple[float, ...]:
    """Requests a second, p99 in ms, and CPU for each request in µs."""
    url: str = free_url()
    with tempfile.TemporaryDirectory() as directory:
        flags: list[str] = [
            f"--data-dir={directory}/data", f"--listen-client-urls={url}",
            f"--advertise-client-urls={url}", f"--listen-peer-urls={free_url()}", "--bcrypt-cost=4"]
        server = subprocess.Popen(store + flags, stderr=subprocess.DEVNULL)
        try:
            put_first_key(url)
            if USER in arguments:
                enable_authentication(url)
            spent: float = cpu_seconds(server.pid)
            report: str = subprocess.check_output(
                [generator, f"--endpoints={url}", "--precise", f"--total={total}", *arguments.split()],
                text=True, stderr=subprocess.DEVNULL)
            spent = cpu_seconds(server.pid) - spent
        finally:
            server.kill()
            server.wait()
    if "Error distribution" in report:
        raise SystemExit(report)
    rate, p99 = (float(re.findall(rf"{name}\s*([\d.e-]*\d)", report)[0]) for name in ("Requests/sec:", "99% in"))
    return rate, p99 * 1e3, spent * 1e6 / total


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    for name in ("keelson", "etcd", "generator"):
        parser.add_argument(f"--{name}", required=True)
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--only", default="", help="rows whose name has this text")
    options = parser.parse_args()
    print("| Keelson / etcd | requests a second | p99, ms | CPU for each request, µs |\n|---|---|---|---|")
    for name, total, arguments in (row for row in ROWS if options.only in row[0]):
        rounds: list[list[tuple[float, ...]]] = [
            [measure(store, options.generator, total, arguments)
             for store in ([options.keelson, "store"], [options.etcd])]
            for _ in range(options.rounds)]
        cells: list[str] = []
        for column, digits in enumerate((0, 2, 1)):
            ours, theirs = (statistics.median(turn[side][column] for turn in rounds) for side in (0, 1))
            cells.append(f"{ours:,.{digits}f} / {theirs:,.{digits}f} = {ours / theirs:.2f}")
        print(f"| {name} | {' | '.join(cells)} |", flush=True)


if __name__ == "__main__":
    main()
