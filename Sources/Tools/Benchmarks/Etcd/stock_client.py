"""Measures Keelson and etcd under etcd's own load generator: `make benchmark-etcd`.

Every run has a new data directory. The figures are medians of the rounds.
"""
import argparse
import contextlib
import itertools
import os
import re
import shlex
import socket
import statistics
import subprocess
import tempfile
import threading
import time
import urllib.request
from collections.abc import Callable, Iterator, Sequence
from concurrent.futures import Future, ThreadPoolExecutor
from functools import partial
from pathlib import Path

PUT: str = "put --key-size 8 --sequential-keys --key-space-size 1000000"
MANY: str = "--conns 10 --clients 100"
USER: str = "--user=app:secret"
WRITERS: str = f"{PUT} --val-size 256 {MANY}"
GROUPS: Iterator[int] = itertools.count(60_000)
Figures = dict[str, float]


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
    for _ in range(6000):
        try:
            urllib.request.urlopen(f"{url}/v3/kv/put", body, timeout=5).close()
            return
        except OSError:
            time.sleep(0.01)
    raise SystemExit(f"no store answers at {url}")


def enable_authentication(url: str) -> None:
    """Adds a user whose role may read and write all keys."""
    for command in (
        "user add root:secret", "user grant-role root root", "role add app", "user add app:secret",
        "role grant-permission app readwrite --from-key ''", "user grant-role app app", "auth enable",
    ):
        subprocess.run(["etcdctl", f"--endpoints={url}", *shlex.split(command)], check=True, capture_output=True)


class Store:
    """The members of one cluster, and the load generator that drives them."""

    def __init__(self, program: Sequence[str], generator: str, directory: Path, members: int) -> None:
        self.generator: str = generator
        self.directory: Path = directory
        self.urls: list[str] = [free_url() for _ in range(members)]
        peers: list[str] = [free_url() for _ in range(members)]
        cluster: str = ",".join(f"m{number}={peer}" for number, peer in enumerate(peers))
        self.commands: list[list[str]] = [
            [*program, f"--name=m{number}", f"--data-dir={directory}/m{number}", f"--listen-client-urls={url}",
             f"--advertise-client-urls={url}", f"--listen-peer-urls={peer}", f"--initial-advertise-peer-urls={peer}",
             f"--initial-cluster={cluster}", "--bcrypt-cost=4"]
            for number, (url, peer) in enumerate(zip(self.urls, peers, strict=True))]
        self.processes: list[subprocess.Popen[bytes]] = []
        # As root, each member gets a group ID of its own, by which a firewall can tell its packets.
        self.groups: list[int] = [next(GROUPS) if os.geteuid() == 0 else os.getegid() for _ in range(members)]

    def launch(self, member: int) -> subprocess.Popen[bytes]:
        return subprocess.Popen(self.commands[member], stderr=subprocess.DEVNULL, group=self.groups[member])

    def start(self) -> None:
        self.processes = [self.launch(member) for member in range(len(self.commands))]
        for url in self.urls:
            put_first_key(url)

    def cpu_seconds(self) -> float:
        return sum(cpu_seconds(process.pid) for process in self.processes)

    def load(self, total: int, arguments: str) -> Figures:
        """Runs the generator. For `watch`, `total` is the number of events that its arguments cause."""
        watches: bool = arguments.startswith("watch")
        spent: float = self.cpu_seconds()
        report: str = subprocess.check_output(
            [self.generator, f"--endpoints={','.join(self.urls)}", "--precise", *arguments.split(),
             *([] if watches else [f"--total={total}"])], text=True, stderr=subprocess.DEVNULL)
        spent = self.cpu_seconds() - spent
        if "Error distribution" in report:
            raise SystemExit(report)
        # `watch` first reports the creation of its watchers, and does not time the delivery of an event.
        rate, p99 = (float(re.findall(rf"{name}\s*([\d.e+-]*\d)", report)[-1]) for name in ("Requests/sec:", "99% in"))
        return {"per second": rate, **({} if watches else {"p99, ms": p99 * 1e3}), "CPU for each, µs": spent * 1e6 / total}


@contextlib.contextmanager
def running(program: Sequence[str], generator: str, members: int = 1) -> Iterator[Store]:
    with tempfile.TemporaryDirectory() as directory:
        store: Store = Store(program, generator, Path(directory), members)
        try:
            store.start()
            yield store
        finally:
            for process in store.processes:
                process.kill()
                process.wait()


def requests(total: int, arguments: str, program: Sequence[str], generator: str, members: int = 1) -> Figures:
    with running(program, generator, members) as store:
        if USER in arguments:
            enable_authentication(store.urls[0])
        return store.load(total, arguments)


def many_keys(program: Sequence[str], generator: str) -> Figures:
    """Resident memory after the load, and the time of a restart whose data is not in the page cache."""
    with running(program, generator) as store:
        store.load(300000, WRITERS)
        # Both stores write back and free memory for some seconds.
        time.sleep(4)
        (process,) = store.processes
        kibibytes: int = int(re.findall(r"VmRSS:\s*(\d+)", Path(f"/proc/{process.pid}/status").read_text())[0])
        process.terminate()
        process.wait()
        for path in filter(Path.is_file, store.directory.rglob("*")):
            with path.open("rb") as file:
                os.fsync(file.fileno())
                os.posix_fadvise(file.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)
        began: float = time.monotonic()
        store.start()
        return {"memory, MiB": kibibytes / 1024, "restart, s": time.monotonic() - began}


def write_rate(store: Store) -> float:
    return store.load(100000, WRITERS)["per second"]


def kept_with_continuous_backup(keelson: str, generator: str, turn: int) -> float:
    """The share of their rate that writers keep. The order alternates, so that the machine's drift cancels out."""
    rates: dict[bool, float] = {}
    with tempfile.TemporaryDirectory() as directory:
        Path(directory, "key").write_bytes(b"\1" * 32)
        flags: list[str] = [f"--backup-dir={directory}/backups", "--backup-continuous", f"--encryption-key-file={directory}/key"]
        for archives in (turn % 2 == 0, turn % 2 == 1):
            with running([keelson, "store", *(flags if archives else [])], generator) as store:
                rates[archives] = write_rate(store)
        if not Path(directory, "backups/segments").exists():
            raise SystemExit("nothing was archived")
    return rates[True] / rates[False]


def kept_beside_snapshots(keelson: str, generator: str, _turn: int) -> float:
    """The same while one snapshot follows another. The store grows, so writers run alone before and after."""
    done: threading.Event = threading.Event()
    with running([keelson, "store"], generator) as store, ThreadPoolExecutor() as pool:
        def save() -> None:
            while not done.is_set():
                subprocess.run([keelson, "snapshot", "save", f"{store.directory}/backup", "--force", f"--endpoints={store.urls[0]}"],
                               check=True, capture_output=True)

        store.load(200000, WRITERS)
        before: float = write_rate(store)
        saving: Future[None] = pool.submit(save)
        try:
            beside: float = write_rate(store)
        finally:
            done.set()
        saving.result()
        return beside / statistics.mean([before, write_rate(store)])


COMPARISONS: dict[str, Callable[[Sequence[str], str], Figures]] = {
    "put, 1 client": partial(requests, 4000, f"{PUT} --val-size 256"),
    "put, 100 clients": partial(requests, 40000, WRITERS),
    "get, 100 clients": partial(requests, 60000, f"range key {MANY}"),
    "put of 8 kB, 100 clients": partial(requests, 15000, f"{PUT} --val-size 8192 {MANY}"),
    "put as a user, 100 clients": partial(requests, 40000, f"{WRITERS} {USER}"),
    "get as a user, 100 clients": partial(requests, 60000, f"range key {MANY} {USER}"),
    "put, 100 clients, three members": partial(requests, 40000, WRITERS, members=3),
    "events to 1,000 watchers of one key": partial(
        requests, 500000, "watch --conns 10 --clients 10 --streams 10 --watch-per-stream 100 --put-total 500 --put-rate 1000000"),
    "300,000 keys": many_keys,
}
BACKUPS: dict[str, Callable[[str, str, int], float]] = {
    "continuous backup": kept_with_continuous_backup,
    "snapshots": kept_beside_snapshots,
}


def main() -> None:
    parser: argparse.ArgumentParser = argparse.ArgumentParser(description=__doc__)
    for name in ("keelson", "etcd", "generator"):
        parser.add_argument(f"--{name}", required=True)
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--backup-rounds", type=int, default=10, help="one round may be off by a fifth on a shared machine")
    parser.add_argument("--only", nargs="+", default=[""], help="rows whose name has one of these texts")
    options: argparse.Namespace = parser.parse_args()
    if options.rounds < 1 or options.backup_rounds < 2:
        parser.error("--rounds must be at least 1, and --backup-rounds at least 2")
    for text in options.only:
        if not any(text in name for name in [*COMPARISONS, *BACKUPS]):
            parser.error(f"no row has {text!r} in its name")
    print(subprocess.check_output([options.etcd, "--version"], text=True).splitlines()[0])
    print("\n| measurement | Keelson | etcd | ratio |\n|---|---|---|---|")
    for name in (name for name in COMPARISONS if any(text in name for text in options.only)):
        rounds: list[list[Figures]] = [
            [COMPARISONS[name](program, options.generator) for program in ([options.keelson, "store"], [options.etcd])]
            for _ in range(options.rounds)]
        for figure in rounds[0][0]:
            ours, theirs = (statistics.median(turn[side][figure] for turn in rounds) for side in (0, 1))
            print(f"| {name}: {figure} | {ours:,.2f} | {theirs:,.2f} | {ours / theirs:.2f} |", flush=True)
    for name in (name for name in BACKUPS if any(text in name for text in options.only)):
        kept: list[float] = [BACKUPS[name](options.keelson, options.generator, turn) for turn in range(options.backup_rounds)]
        error: float = statistics.stdev(kept) / len(kept) ** 0.5
        print(f"| {name}: rate that 100 writers keep | {statistics.mean(kept):.1%}, standard error {error:.1%} | | |", flush=True)


if __name__ == "__main__":
    main()
