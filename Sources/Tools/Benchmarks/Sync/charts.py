"""Compares the first sync of a chart with `helm install`. Tests/Scenarios/Sync/run.sh starts it."""

import argparse
import os
import pathlib
import statistics
import time
from collections.abc import Iterator
from typing import Any

from world import SETS, WORK, Cluster, Repository, run, thing


def measure(name: str, chart: pathlib.Path, repository: Repository | None) -> float:
    """The seconds until all objects are written and all hooks have run, in a new cluster."""
    cluster = Cluster(name, is_on_disk=True)
    cluster.k("create", "clusterrolebinding", "sync", "--clusterrole=cluster-admin", "--serviceaccount=default:default")
    events: Iterator[Any] = cluster.watch(SETS)
    start: float = time.monotonic()
    if repository:
        account: dict[str, str] = {"namespace": "default", "name": "default"}
        cluster.create(thing("ManifestSet", chart.name, spec={"git": {"url": repository.url}, "serviceAccount": account}))
        states: Iterator[Any] = (event["object"].get("status", {}) for event in events)
        status: Any = next(one for one in states if one.get("applied") or one.get("problems"))
        assert status.get("applied"), status
    else:
        run("helm", "--kubeconfig", cluster.config, "install", chart.name, chart, env={"HOME": WORK, "PATH": os.environ["PATH"]})
    seconds: float = time.monotonic() - start
    cluster.server.stop()
    return seconds


parser = argparse.ArgumentParser(description=__doc__)
parser.add_argument("charts", nargs="+", type=pathlib.Path, help="the directory of a chart with its dependencies")
parser.add_argument("--rounds", type=int, default=3)
options: argparse.Namespace = parser.parse_args()
print("| chart | helm install | first sync | of Helm (≤ 1.3) |\n" + "|---" * 4 + "|")
for place in options.charts:
    source = Repository(place.name)
    git: list[str] = ["git", "--git-dir", source.directory, "--work-tree", str(place), "-c", "user.name=test", "-c", "user.email=test@example.org"]
    run(*git, "add", "--all", "--force")
    run(*git, "commit", "-qm", "chart")
    run(*git, "repack", "-adq")
    rounds = [[measure(f"{place.name}-{turn}-{side}", place, source if side else None) for side in (0, 1)] for turn in range(options.rounds)]
    theirs, ours = (statistics.median(side) for side in zip(*rounds))
    print(f"| {place.name} | {theirs:.2f} s | {ours:.2f} s | {ours / theirs:.2f} |", flush=True)
