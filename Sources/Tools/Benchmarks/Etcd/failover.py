"""Measures how long writes pause after the leader is killed, stopped or cut off, beside etcd: `make benchmark-failover`.

Both stores have their default timeouts. A client writes to a follower without a pause, and gives up a request after
50 ms, since etcd loses what it has passed on to a dead leader. The pause lasts from the fault to the first
acknowledgement of a write that began after it. A stop or a cut lasts for two seconds or more, so that no election
is needless. The program runs in a network namespace of its own, where nftables can cut a member off by its group ID.
"""
import argparse
import contextlib
import http.client
import json
import os
import random
import signal
import statistics
import subprocess
import sys
import threading
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from stock_client import Store, put_first_key, running

PUT: str = '{"key": "a2V5", "value": "dmFsdWU="}'


def call(url: str, path: str, body: str, timeout: float) -> Any:
    with contextlib.closing(http.client.HTTPConnection(url.removeprefix("http://"), timeout=timeout)) as connection:
        connection.request("POST", path, body)
        response: http.client.HTTPResponse = connection.getresponse()
        if response.status != 200:
            raise OSError(f"status {response.status}")
        return json.load(response)


def leader_of(store: Store) -> int:
    states: list[Any] = [call(url, "/v3/maintenance/status", "{}", 5) for url in store.urls]
    return [state["header"]["member_id"] for state in states].index(states[0]["leader"])


def write_until_resumed(url: str, killed: threading.Event) -> float:
    deadline: float = time.monotonic() + 60
    while time.monotonic() < deadline:
        counts: bool = killed.is_set()
        with contextlib.suppress(OSError):
            call(url, "/v3/kv/put", PUT, 0.05)
            if counts:
                return time.monotonic()
    raise SystemExit("writes did not resume within a minute")


@contextlib.contextmanager
def killed(store: Store, member: int) -> Iterator[None]:
    store.processes[member].kill()
    store.processes[member].wait()
    yield
    store.processes[member] = store.launch(member)


@contextlib.contextmanager
def stopped(store: Store, member: int) -> Iterator[None]:
    store.processes[member].send_signal(signal.SIGSTOP)
    yield
    time.sleep(2)
    store.processes[member].send_signal(signal.SIGCONT)


@contextlib.contextmanager
def cut_off(store: Store, member: int) -> Iterator[None]:
    """Drops what the member sends, its acknowledgements too."""
    subprocess.run(["nft", "add table ip cut; add chain ip cut out { type filter hook output priority 0; }; "
                    f"add rule ip cut out meta skgid {store.groups[member]} drop"], check=True)
    yield
    time.sleep(2)
    subprocess.run(["nft", "delete table ip cut"], check=True)


Fault = Callable[[Store, int], contextlib.AbstractContextManager[None]]
FAULTS: dict[str, tuple[Fault, int, float]] = {
    "3 members": (killed, 3, 0.1), "5 members": (killed, 5, 0.1), "SIGSTOP": (stopped, 3, 0.35), "cut link": (cut_off, 3, 0.35),
}


def pause(store: Store, fault: Fault) -> float:
    """Takes the leader away and brings it back. Returns milliseconds."""
    leader: int = leader_of(store)
    follower: str = random.choice([url for number, url in enumerate(store.urls) if number != leader])
    has_begun = threading.Event()
    with ThreadPoolExecutor() as pool:
        resumed = pool.submit(write_until_resumed, follower, has_begun)
        time.sleep(random.uniform(0.2, 0.3))
        began: float = time.monotonic()
        with fault(store, leader):
            has_begun.set()
            seconds: float = resumed.result() - began
    put_first_key(store.urls[leader])
    return seconds * 1e3


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    for name in ("keelson", "etcd"):
        parser.add_argument(f"--{name}", required=True)
    parser.add_argument("--rounds", type=int, default=20)
    parser.add_argument("--only", nargs="+", choices=FAULTS, default=list(FAULTS))
    options: argparse.Namespace = parser.parse_args()
    if "IN_OWN_NETWORK" not in os.environ:
        os.execvpe("unshare", ["unshare", "--net", sys.executable, "-B", *sys.argv], os.environ | {"IN_OWN_NETWORK": "yes"})
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
    print(subprocess.check_output([options.etcd, "--version"], text=True).splitlines()[0])
    print("\n| cluster | Keelson: median, longest | etcd: median, longest | ratio | target |\n|---|---|---|---|---|")
    for name in options.only:
        fault, members, target = FAULTS[name]
        with running([options.keelson, "store"], "", members) as keelson, running([options.etcd], "", members) as etcd:
            time.sleep(2)
            # Each cluster recovers while the other has its turn.
            ours, theirs = zip(*[(pause(keelson, fault), pause(etcd, fault)) for _ in range(options.rounds)], strict=True)
        cells: str = " | ".join(f"{statistics.median(side):,.0f} ms, {max(side):,.0f} ms" for side in (ours, theirs))
        print(f"| {name} | {cells} | {statistics.median(ours) / statistics.median(theirs):.3f} | {target} |", flush=True)


if __name__ == "__main__":
    main()
