"""Syncs public manifests and charts from a git server on loopback, and then checks that nothing is written any more."""

import argparse
import collections
import json
import pathlib
import time

from cases import Site
from world import SETS, WORK, Cluster, thing, write

parser = argparse.ArgumentParser(description=__doc__)
parser.add_argument("paths", nargs="+", type=pathlib.Path, help="a file of manifests, or the directory of a chart")
parser.add_argument("--quiet-seconds", type=int, default=600)
parser.add_argument("--secret", action="append", default=[], metavar="NAMESPACE/NAME/KEY", help="one that an install's own pods would create")
options = parser.parse_args()
policy = {"apiVersion": "audit.k8s.io/v1", "kind": "Policy", "omitStages": ["RequestReceived"],
          "rules": [{"level": "Metadata", "verbs": ["create", "update", "patch", "delete", "deletecollection"]}]}
cluster = Cluster("main", "--audit-policy-file", write("policy.json", json.dumps(policy)), "--audit-log-path", WORK + "/audit")
for namespace, name, key in (text.split("/") for text in options.secret):
    cluster.create(thing("Namespace", namespace))
    cluster.create(thing("Secret", name, stringData={key: "x"}), namespace)
for place in options.paths:
    site = Site(cluster, place.stem + "-chart" * place.is_dir())
    files = {str(file.relative_to(place)): file for file in place.rglob("*") if file.is_file()} if place.is_dir() else {place.name: place}
    site.commit(files={name: file.read_text() for name, file in files.items()})
    site.add("--cluster-admin", "--interval=20s", "--timeout=40s")
print(cluster.k("sync"), flush=True)


def writes(log):
    events = map(json.loads, log.readlines())
    return collections.Counter(event["requestURI"] for event in events if "dryRun" not in event["requestURI"] and (
        "keelson-sync" in event["requestURI"] or "impersonatedUser" in event))


with open(WORK + "/audit") as audit:
    time.sleep(2)
    before = writes(audit)
    # A new controller compares everything again.
    cluster.kill_controller()
    time.sleep(options.quiet_seconds)
    after = writes(audit)
print(f"{before.total()} writes to sync, and {after.total()} in the next {options.quiet_seconds} s")
assert before and not after, after
for item in cluster.get(SETS)["items"]:
    assert item["status"]["conditions"][0]["reason"] == "Ready", item["status"]
