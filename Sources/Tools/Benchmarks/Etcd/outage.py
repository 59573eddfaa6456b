"""How long writes stop when three members move from etcd, with `keelson migrate` and with a snapshot.

`make benchmark-migration` runs it. The argument is the size of the data in MB.
"""

import shutil
import sys
import time
from pathlib import Path

import members
from harness import Process
from members import KEELSON, NAMES, T, Traffic


def start_all(program: str) -> dict[str, Process]:
    return {name: members.start(program, name, T / f"{program}-{name}") for name in NAMES}


def with_migrate(etcds: dict[str, Process], api: Process) -> tuple[dict[str, Process], Process]:
    began: float = time.monotonic()
    # One at a time, since the members share a machine here.
    migrations: list[Process] = [
        members.migrate(name, T / f"etcd-{name}", T / f"store-{name}").await_log("Ready") for name in NAMES
    ]
    print(f"a member was prepared in {(time.monotonic() - began) / len(NAMES):.1f} s", flush=True)
    members.stop_all(etcds)
    stores: dict[str, Process] = start_all("store")
    for migration in migrations:
        members.succeed(migration)
    return stores, api


def with_snapshot(etcds: dict[str, Process], api: Process) -> tuple[dict[str, Process], Process]:
    file: Path = T / "etcd.db"
    api.crash()
    members.run("etcdctl", "snapshot", "save", file)
    members.run(KEELSON, "snapshot", "verify", file)
    members.stop_all(etcds)
    restores: list[Process] = [
        Process([KEELSON, "snapshot", "restore", file, f"--data-dir={T}/store-{name}", *members.identity(name)], T / "restore.log")
        for name in NAMES
    ]
    for restore in restores:
        members.succeed(restore)
    stores: dict[str, Process] = start_all("store")
    members.await_quorum()
    return stores, members.start_api()


def main(megabytes: int) -> None:
    pauses: list[float] = []
    for move in (with_migrate, with_snapshot):
        etcds: dict[str, Process] = start_all("etcd")
        members.await_quorum()
        if not pauses:
            members.fill(megabytes)
        api: Process = members.start_api()
        traffic = Traffic(f"move-{len(pauses)}", watches=move is with_migrate)
        traffic.advance()
        began: float = time.monotonic()
        stores, api = move(etcds, api)
        traffic.advance(200)
        traffic.check()
        pauses.append(traffic.longest_pause(began))
        members.stop_all({**stores, "api": api})
        for name in NAMES:
            shutil.rmtree(T / f"store-{name}")
    print(f"writes stopped for {pauses[0]:.1f} s with migrate and {pauses[1]:.1f} s with a snapshot: {pauses[0] / pauses[1]:.2f}")


if __name__ == "__main__":
    main(int(sys.argv[1]))
