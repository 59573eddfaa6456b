"""Compares a ManifestSet with `kubectl apply --server-side`. Tests/Scenarios/Sync/run.sh starts it."""

import argparse
import json
import shutil
import statistics
import time
from collections.abc import Iterator
from typing import Any

from world import SETS, WORK, Cluster, Repository, path, run, thing, workload, write


def objects(count: int) -> Iterator[dict[str, Any]]:
    """Applications of four objects. They have no replicas, since kubectl waits for no pods."""
    for number in range(count // 4):
        name: str = f"app-{number}"
        deployment: dict[str, Any] = workload(name)
        deployment["spec"]["replicas"] = 0
        yield deployment
        yield thing("ConfigMap", name, data={"colour": "blue", "text": "x" * 500})
        yield thing("Secret", name, stringData={"word": name})
        yield thing("Service", name, spec={"selector": {"app": name}, "ports": [{"port": 80}]})


def resident_mib(cluster: Cluster) -> float:
    with open(f"/proc/{cluster.controller_pid()}/status") as status:
        return next(int(line.split()[1]) for line in status if line.startswith("VmHWM")) / 1024


def correction_seconds(cluster: Cluster, name: str) -> float:
    events: Iterator[Any] = cluster.watch(path("ConfigMap", "default"), "fieldSelector=metadata.name=" + name)
    next(events)
    start: float = time.monotonic()
    cluster.patch(path("ConfigMap", "default", name), {"data": {"colour": "red"}})
    next(event for event in events if event["object"]["data"]["colour"] == "blue")
    return time.monotonic() - start


def measure(name: str, text: str, uses_set: bool) -> dict[str, float]:
    """Each run has a new cluster, with its store on the disk."""
    cluster = Cluster(name, is_on_disk=True)
    repository = Repository(name)
    repository.commit(files={"all.yaml": text})
    file: str = write("all.yaml", text)
    cluster.k("create", "rolebinding", "sync", "--clusterrole=edit", "--serviceaccount=default:default")
    events: Iterator[Any] = cluster.watch(SETS)
    result: dict[str, float] = {}
    start: float = time.monotonic()
    if uses_set:
        account: dict[str, str] = {"namespace": "default", "name": "default"}
        cluster.create(thing("ManifestSet", name, spec={"git": {"url": repository.url}, "serviceAccount": account}))
        states: Iterator[Any] = (event["object"]["status"] for event in events if "status" in event["object"])
        status: Any = next(one for one in states if one.get("applied") or one.get("problems"))
        result["applied"] = time.monotonic() - start
        while not status.get("lastReady"):
            assert not status.get("problems"), status
            status = next(states)
        result["ready"] = time.monotonic() - start
        result["correction"] = statistics.median(correction_seconds(cluster, f"app-{n}") for n in range(11))
    else:
        run("kubectl", "--kubeconfig", cluster.config, "apply", "--server-side", "-f", file)
        result["applied"] = time.monotonic() - start
    result["memory"] = resident_mib(cluster)
    cluster.server.stop()
    shutil.rmtree(f"{WORK}/git/{name}")
    return result


def medians(count: int, rounds: int) -> list[dict[str, float]]:
    text: str = "".join(f"---\n{json.dumps(item)}\n" for item in objects(count))
    runs = [[measure(f"run-{count}-{turn}-{side}", text, side == 1) for side in (0, 1)] for turn in range(rounds)]
    return [{key: statistics.median(one[key] for one in side) for key in side[0]} for side in zip(*runs)]


parser = argparse.ArgumentParser(description=__doc__)
parser.add_argument("--objects", type=int, nargs="+", default=[1_000, 10_000])
parser.add_argument("--rounds", type=int, default=3)
options: argparse.Namespace = parser.parse_args()
print("| objects | kubectl | first sync | of kubectl (≤ 0.4) | until Ready | correction | of the sync (≤ 0.1) | added memory |")
print("|---" * 8 + "|")
for size in options.objects:
    theirs, ours = medians(size, options.rounds)
    print(
        f"| {size:,} | {theirs['applied']:.2f} s | {ours['applied']:.2f} s | {ours['applied'] / theirs['applied']:.2f} "
        f"| {ours['ready']:.2f} s | {ours['correction'] * 1000:.0f} ms | {ours['correction'] / ours['applied']:.3f} "
        f"| {ours['memory'] - theirs['memory']:.0f} MiB |",
        flush=True,
    )
