"""Measures how long writes pause after kill -9 of the leader, beside etcd: `make benchmark-failover`.

Both stores have their default timeouts. A client writes to a follower without a pause, and gives up a request after
50 ms, since etcd loses what it has passed on to a dead leader. The pause lasts from the kill to the first
acknowledgement of a write that began after it.
"""
import argparse
import contextlib
import http.client
import json
import random
import statistics
import subprocess
import threading
import time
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


def pause(store: Store) -> float:
    """Kills the leader and starts it again. Returns milliseconds."""
    leader: int = leader_of(store)
    follower: str = random.choice([url for number, url in enumerate(store.urls) if number != leader])
    killed = threading.Event()
    with ThreadPoolExecutor() as pool:
        resumed = pool.submit(write_until_resumed, follower, killed)
        time.sleep(random.uniform(0.2, 0.3))
        began: float = time.monotonic()
        store.processes[leader].kill()
        store.processes[leader].wait()
        killed.set()
        seconds: float = resumed.result() - began
    store.processes[leader] = subprocess.Popen(store.commands[leader], stderr=subprocess.DEVNULL)
    put_first_key(store.urls[leader])
    return seconds * 1e3


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    for name in ("keelson", "etcd"):
        parser.add_argument(f"--{name}", required=True)
    parser.add_argument("--rounds", type=int, default=20)
    options: argparse.Namespace = parser.parse_args()
    print(subprocess.check_output([options.etcd, "--version"], text=True).splitlines()[0])
    print("\n| cluster | Keelson: median, longest | etcd: median, longest | ratio (target 0.1) |\n|---|---|---|---|")
    for members in 3, 5:
        with running([options.keelson, "store"], "", members) as keelson, running([options.etcd], "", members) as etcd:
            time.sleep(2)
            # Each cluster recovers while the other has its turn.
            ours, theirs = zip(*[(pause(keelson), pause(etcd)) for _ in range(options.rounds)], strict=True)
        cells: str = " | ".join(f"{statistics.median(side):,.0f} ms, {max(side):,.0f} ms" for side in (ours, theirs))
        print(f"| {members} members | {cells} | {statistics.median(ours) / statistics.median(theirs):.3f} |", flush=True)


if __name__ == "__main__":
    main()
