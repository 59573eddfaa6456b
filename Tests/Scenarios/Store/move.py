"""Moves three members to Keelson and back, and kills a process at each step. See move.sh."""

import hashlib
import random
import re
import shutil
import sys
import time
import urllib.request

from harness import Process, until
from members import (
    KEELSON, NAMES, T, Traffic, await_quorum, call, encoded, fill, identity, migrate, run, start, start_api,
    stop_all, succeed, url,
)

ETCD = {name: T / f"etcd-{name}" for name in NAMES}
STORE = {name: T / f"store-{name}" for name in NAMES}
PRIVATE_PORT = 2479
LOST_WATCH = "watch chan error: etcdserver: no leader"


def step(text):
    print(f"[{time.monotonic() - BEGAN:.0f}s] {text}", flush=True)


def digest(directory):
    return {path: hashlib.sha256(path.read_bytes()).digest() for path in directory.rglob("*") if path.is_file()}


def begin(name):
    return migrate(name, ETCD[name], STORE[name])


def kill_soon(process, seconds=0.05):
    time.sleep(random.uniform(0, seconds))
    process.crash()


def prepare(names=NAMES):
    return {name: process.await_log("Ready") for name, process in {name: begin(name) for name in names}.items()}


def is_leader(name):
    status = call(name, "maintenance/status", {})
    return status.get("leader") == status["header"]["member_id"]


def roster():
    answer = call("a", "cluster/member/list", {})
    return answer["header"]["cluster_id"], sorted(answer["members"], key=lambda member: member["name"])


def move_in(etcds, api, traffic):
    members = roster()
    step("the command is killed at each step of its preparation")
    for line in ("Copying", "Comparing", "Ready"):
        kill_soon(begin("a").await_log(line))
    migrations = prepare()
    traffic.advance()

    step("etcd stops, and starts again on its own directory")
    stop_all(etcds)
    for process in migrations.values():
        process.await_log("Waiting for a store")
    migrations["a"].crash()
    etcds = {name: start("etcd", name, ETCD[name]) for name in NAMES}
    await_quorum()
    traffic.advance()
    early = start("store", "a", STORE["a"])
    assert early.wait(60) != 0 and "etcd has run on" in early.log(), early.log()

    step("one member stops early, and the others are killed while they take writes")
    for name in "bc":
        migrations[name].until("a second Ready", lambda name=name: migrations[name].log().count("Ready") == 2)
        migrations[name].crash()
    migrations = prepare()
    # etcd ends the watches that reconnect during an election, so the leader stays.
    late, second, third = sorted(random.sample(NAMES, 3), key=is_leader)
    etcds[late].crash()
    traffic.advance()
    stop_all(etcds)
    before = {name: digest(ETCD[name]) for name in NAMES}
    kill_soon(migrations[second], 0.1)
    migrations[third].await_log("etcd has stopped").crash()
    migrations.update({name: begin(name) for name in (second, third)})
    for name in (second, third):
        migrations[name].await_log("etcd has stopped")

    step("the member that is behind starts first, and one is killed while it starts")
    failures = api.log().count(LOST_WATCH)
    stores = {late: start("store", late, STORE[late])}
    migrations[late].await_log("waits for a majority")
    # A watch that reconnects before the first election must be asked to try again.
    until("a reconnected watch", lambda: re.search(
        r'grpc_server_handled_total{.*"Unavailable".*"Watch".*} [1-9]', urllib.request.urlopen(url(late) + "/metrics").read().decode()))
    time.sleep(0.2)
    assert api.log().count(LOST_WATCH) == failures, "kube-apiserver has lost a watch"
    kill_soon(start("store", second, STORE[second]), 0.3)
    stores[second] = start("store", second, STORE[second])
    traffic.advance()
    stores[third] = start("store", third, STORE[third])
    for process in migrations.values():
        succeed(process)
    succeed(begin(late))
    traffic.advance()
    assert roster() == members, (roster(), members)
    assert before == {name: digest(ETCD[name]) for name in NAMES}, "etcd's directory has changed"
    return stores


def move_back(stores):
    step("the stores leave their clients, and the export is killed and repeated")
    stop_all(stores)
    stores = {name: start("store", name, STORE[name], PRIVATE_PORT) for name in NAMES}
    await_quorum(PRIVATE_PORT)
    for command in (
        ["save", T / "last.snapshot", f"--endpoints=127.0.0.1:{PRIVATE_PORT}"],
        ["export", "--format=etcd", "--bump-revision=0", T / "last.snapshot", T / "last.db"],
    ):
        kill_soon(Process([KEELSON, "snapshot", *command], T / "snapshot.log"), 0.15)
        # The killed command may have been complete.
        (T / ("last.db" if command[0] == "export" else "last.snapshot")).unlink(missing_ok=True)
        run(KEELSON, "snapshot", *command)
    stop_all(stores)
    for name in NAMES:
        shutil.rmtree(ETCD[name])
        shutil.rmtree(STORE[name])
        run("etcdutl", "snapshot", "restore", T / "last.db", f"--data-dir={ETCD[name]}", *identity(name))
    etcds = {name: start("etcd", name, ETCD[name]) for name in NAMES}
    await_quorum()
    return etcds


def main(rounds=1, seed=1):
    random.seed(seed)
    etcds = {name: start("etcd", name, ETCD[name]) for name in NAMES}
    await_quorum()
    fill(10)
    api = start_api("--etcd-compaction-interval=15s")
    # A leader as Patroni elects one: a key with a lease, which its holder renews.
    lease = call("a", "lease/grant", {"TTL": 600})["ID"]
    call("a", "kv/put", {"key": encoded("leader"), "value": encoded("one"), "lease": lease})
    leader = call("a", "kv/range", {"key": encoded("leader")})["kvs"]
    traffic = Traffic("moving")
    traffic.advance()

    def check_leader():
        assert call("b", "kv/range", {"key": encoded("leader")})["kvs"] == leader
        renewed = until("a renewal", lambda: call("c", "lease/keepalive", {"ID": lease}).get("result"), ignoring=OSError)
        assert renewed["TTL"] == "600", renewed

    for _ in range(rounds):
        stores = move_in(etcds, api, traffic)
        check_leader()
        etcds = move_back(stores)
        traffic.advance()
        check_leader()
    traffic.check()


if __name__ == "__main__":
    BEGAN = time.monotonic()
    main(*map(int, sys.argv[1:]))
