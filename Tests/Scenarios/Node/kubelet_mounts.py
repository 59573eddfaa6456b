"""kubelet_mounts.py MANIFEST...: runs each workload's pod on both nodes, with busybox in place of its images, and compares what its containers see.
Host paths and claims become scratch directories, and ConfigMaps and Secrets get the keys that the pod needs."""

import copy
import json
import os
import pathlib
import re
import subprocess
import sys

import yaml
from harness import until

NODES, WIDTH = ("stock", "a1"), 12
TOKEN = "/var/run/secrets/kubernetes.io/serviceaccount"
# A kubelet makes the root of a ConfigMap, Secret or projected volume world-writable, which sshd and others refuse. The agent does not.
LOOK = r"""id -u; id -G; grep -E '^(Cap...|NoNewPrivs|Seccomp):' /proc/self/status
awk '$2 !~ /^.sys.fs.cgroup/ {print $2, substr($4, 1, 2)}' /proc/mounts | sort
find -L "$@" -maxdepth 3 -name '..*' -prune -o -print 2> /dev/null | sort -u | while read -r path; do
    [ -e "$path/..data" ] && mode= || mode=%a
    echo $(stat -Lc "%n %F $mode %u %g" "$path") $([ -f "$path" ] && cat "$path" > /dev/null 2>&1 && echo readable)
done"""


def k(*words, given=None):
    return subprocess.run([os.environ["KEELSON"], *words], input=given, text=True, check=True, stdout=subprocess.PIPE).stdout


def thing(kind, name, **fields):
    return {"apiVersion": "v1", "kind": kind, "metadata": {"name": name}, **fields}


def only(fields, *names):
    return {name: fields[name] for name in names if fields.get(name) is not None}


def shapes(paths):
    """Each distinct pod, reduced to what is compared."""
    found = {}
    for workload in (each for path in paths for each in yaml.safe_load_all(pathlib.Path(path).read_text()) if each):
        if workload["kind"] not in ("Pod", "Deployment", "StatefulSet", "DaemonSet", "Job"):
            continue
        spec = workload["spec"].get("template", workload)["spec"]
        shape = only(spec, "securityContext", "automountServiceAccountToken")
        claims = [{"name": each["metadata"]["name"], "persistentVolumeClaim": {}} for each in workload["spec"].get("volumeClaimTemplates") or []]
        shape["volumes"] = (spec.get("volumes") or []) + claims
        for field in "initContainers", "containers":
            shape[field] = [{"name": f"{field[0]}{index}", **only(each, "securityContext", "volumeMounts")} for index, each in enumerate(spec.get(field) or [])]
        found.setdefault(json.dumps(shape, sort_keys=True), (workload["metadata"]["name"], shape))
    return list(found.values())


def sources(volume, name, node, sub_paths):
    """Points a volume at objects and directories of its own, and yields those objects."""
    for index, part in enumerate((volume.get("projected") or {}).get("sources", [volume])):
        for field, kind, data in ("configMap", "ConfigMap", "data"), ("secret", "Secret", "stringData"):
            if source := part.get(field):
                source["secretName" if "secretName" in source else "name"] = f"{name}-{index}"
                keys = [item["key"] for item in source.get("items") or []] or [f"key{index}", *(path for path in sub_paths if "/" not in path)]
                if not source.get("optional"):
                    yield thing(kind, f"{name}-{index}", **{data: dict.fromkeys(keys, "text")})
    place = pathlib.Path(os.environ["T"], "host", name)
    place.parent.mkdir(exist_ok=True)
    if host := volume.get("hostPath"):
        host["path"] = str(place)
        if host.get("type") == "Directory":
            place.mkdir()
        elif host.get("type") in ("File", "Socket", "CharDevice", "BlockDevice"):
            host["type"] = "File"
            place.touch()
    if "persistentVolumeClaim" in volume:
        place.mkdir()
        volume["persistentVolumeClaim"]["claimName"] = name
        common, size = {"accessModes": ["ReadWriteOnce"], "storageClassName": ""}, {"storage": "1Mi"}
        affinity = {"required": {"nodeSelectorTerms": [{"matchExpressions": [{"key": "kubernetes.io/hostname", "operator": "In", "values": [node]}]}]}}
        yield thing("PersistentVolume", name, spec={**common, "capacity": size, "local": {"path": str(place)}, "nodeAffinity": affinity})
        yield thing("PersistentVolumeClaim", name, spec={**common, "volumeName": name, "resources": {"requests": size}})


def objects(shape, name, node):
    spec = copy.deepcopy(shape)
    containers = spec["initContainers"] + spec["containers"]
    for container in containers:
        mounts = container.setdefault("volumeMounts", [])
        variables = {variable for mount in mounts for variable in re.findall(r"\$\((\w+)\)", mount.get("subPathExpr") or "")}
        container.update(image="localhost/hello:1", command=["sh", "-c", LOOK, "sh", TOKEN, *(mount["mountPath"] for mount in mounts)],
                         env=[{"name": variable, "value": "value"} for variable in variables])
    for index, volume in enumerate(spec["volumes"]):
        sub_paths = [mount["subPath"] for each in containers for mount in each["volumeMounts"] if mount["name"] == volume["name"] and mount.get("subPath")]
        yield from sources(volume, f"{name}-{index}", node, sub_paths)
    # One container runs at a time, since each may create mount points that the others see.
    yield thing("Pod", name, spec={**spec, "initContainers": containers[:-1], "containers": containers[-1:], "nodeName": node, "restartPolicy": "Never", "dnsPolicy": "Default"})


def seen(shape, name):
    return {f"{each['name']}: {line}" for each in shape["initContainers"] + shape["containers"] for line in k("logs", name, "-c", each["name"]).splitlines()}


def main(paths):
    numbered, different = list(enumerate(shapes(paths))), 0
    for batch in (numbered[start:start + WIDTH] for start in range(0, len(numbered), WIDTH)):
        items = [item for number, (_, shape) in batch for node in NODES for item in objects(shape, f"p{number}-{node}", node)]
        k("create", "-f", "-", given=json.dumps({"apiVersion": "v1", "kind": "List", "items": sorted(items, key=lambda item: item["kind"] == "Pod")}))
        until("all pods to succeed", lambda: set(k("get", "pods", "-o", "jsonpath={.items[*].status.phase}").split()) == {"Succeeded"}, pause=1)
        for number, (title, shape) in batch:
            theirs, ours = (seen(shape, f"p{number}-{node}") for node in NODES)
            assert any("CapEff" in line for line in theirs), theirs
            different += theirs != ours
            for line in sorted(theirs ^ ours):
                print(f"{title}: only {'the kubelet' if line in theirs else 'the agent'} has {line}", flush=True)
    print(f"{len(numbered) - different} of {len(numbered)} pods are alike")
    return numbered and not different


sys.exit(not main(sys.argv[1:]))
