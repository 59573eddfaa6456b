"""unchanged.py BEFORE AFTER: compares two lists of objects, and fails with what an upgrade must not change."""
import json
import sys

# A new one of these is a rollout, or a volume that replaces another.
NO_NEW = {"Pod", "ReplicaSet", "ControllerRevision", "Deployment", "PersistentVolume"}
KEPT = [("metadata", "generation"), ("metadata", "labels"), ("metadata", "ownerReferences"), ("spec",), ("data",),
        ("status", "currentRevision"), ("status", "updateRevision")]


def load(path):
    with open(path) as file:
        return {item["metadata"]["uid"]: item for item in json.load(file)["items"]}


def title(item):
    return f"{item['kind']} {item['metadata']['name']}"


def differences(old, new, place):
    """A later version may add fields, but not change or drop one."""
    if isinstance(old, dict) and isinstance(new, dict):
        for key, value in old.items():
            yield from differences(value, new.get(key), f"{place}.{key}")
    elif isinstance(old, list) and isinstance(new, list) and len(old) == len(new):
        for index, pair in enumerate(zip(old, new)):
            yield from differences(*pair, f"{place}[{index}]")
    elif old != new:
        yield f"{place} was {old!r}, and is {new!r}"


def problems(before, after):
    if not NO_NEW <= {item["kind"] for item in before.values()}:
        yield "the earlier list is incomplete"
    for uid, item in before.items():
        if uid not in after or "deletionTimestamp" in after[uid]["metadata"]:
            yield f"{title(item)} is deleted"
        # These hold the cluster CA, which a recorded cluster gets anew.
        elif item["metadata"]["name"] not in ("kube-root-ca.crt", "keelson-server-cas"):
            for path in KEPT:
                old, new = item, after[uid]
                for key in path:
                    old, new = (old or {}).get(key), (new or {}).get(key)
                if old is not None:
                    yield from differences(old, new, f"{title(item)}: {'.'.join(path)}")
    for uid, item in after.items():
        if uid not in before and item["kind"] in NO_NEW:
            yield f"{title(item)} is new"


sys.exit("\n".join(problems(*map(load, sys.argv[1:]))) or None)
