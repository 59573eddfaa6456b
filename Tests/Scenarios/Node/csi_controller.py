"""The provisioner, attacher, resizer and snapshotter of the CSI driver disks.test.

    csi_controller.py DISKS [snapshots]

It acts on the same annotations and phases as kubernetes-csi's sidecars. While DISKS/small exists, a new disk has 20 MiB.
"""

import base64
import contextlib
import json
import os
import re
import shutil
import signal
import ssl
import subprocess
import sys
import time
import urllib.request
from pathlib import Path
from typing import Any

NAME: str = "disks.test"
DISKS: Path = Path(sys.argv[1])
KUBECONFIG: str = Path(os.environ["KUBECONFIG"]).read_text()
VOLUMES: str = "/api/v1/persistentvolumes"
ATTACHMENTS: str = "/apis/storage.k8s.io/v1/volumeattachments"
SNAPSHOTS: str = "/apis/snapshot.storage.k8s.io/v1"
SECRET: dict[str, str] = {"namespace": "kube-system", "name": "array"}

Object = dict[str, Any]


def setting(name: str) -> str:
    return re.findall(rf'{name}"?: "?([^\s",]+)', KUBECONFIG)[0]


def pem(name: str) -> str:
    return base64.b64decode(setting(f"{name}-data")).decode()


TLS: ssl.SSLContext = ssl._create_unverified_context()
HEADERS: dict[str, str] = {}
if "client-certificate" in KUBECONFIG:
    (DISKS / "admin.pem").write_text(pem("client-certificate") + pem("client-key"))
    TLS.load_cert_chain(DISKS / "admin.pem")
else:
    HEADERS["Authorization"] = "Bearer " + setting("token")


def call(method: str, path: str, body: Object | None = None) -> Object:
    kind: str = "merge-patch+json" if method == "PATCH" else "json"
    data: bytes | None = None if body is None else json.dumps(body).encode()
    request = urllib.request.Request(
        setting("server") + path, data, {"Content-Type": f"application/{kind}"} | HEADERS, method=method
    )
    with urllib.request.urlopen(request, timeout=60, context=TLS) as response:
        return json.load(response)


def provision(claim: Object) -> None:
    metadata, spec = claim["metadata"], claim["spec"]
    notes: Object = metadata.get("annotations", {})
    if notes.get("volume.kubernetes.io/storage-provisioner") != NAME or "volume.kubernetes.io/selected-node" not in notes:
        return
    node: Object = call("GET", "/api/v1/nodes/" + notes["volume.kubernetes.io/selected-node"])
    rack: str = node["metadata"]["labels"][f"{NAME}/rack"]
    term: Object = {"key": f"{NAME}/rack", "operator": "In", "values": [rack]}
    name: str = "pvc-" + metadata["uid"]
    if "dataSource" in spec and not (DISKS / name).exists():
        # As with TopoLVM, a clone can only be made where its source is. With one node, only the pod's affinity shows that it would be.
        pods: list[Object] = call("GET", f"/api/v1/namespaces/{metadata['namespace']}/pods")["items"]
        if not any(metadata["name"] in str(pod["spec"].get("volumes")) and term["key"] in str(pod["spec"].get("affinity")) for pod in pods):
            return
        subprocess.run(["cp", "-al", DISKS / spec["dataSource"]["name"], DISKS / name], check=True)
    (DISKS / name).mkdir(exist_ok=True)
    if (DISKS / "small").exists() and not (DISKS / name).is_mount():
        subprocess.run(["mount", "-t", "tmpfs", "-o", "size=20m", "tmpfs", DISKS / name], check=True)
    volume: Object = {key: spec[key] for key in ("accessModes", "storageClassName", "volumeMode")}
    volume |= {
        "capacity": spec["resources"]["requests"],
        "claimRef": {key: metadata[key] for key in ("namespace", "name", "uid")},
        "csi": {"driver": NAME, "volumeHandle": name, "fsType": "ext4"}
        | {f"node{step}SecretRef": SECRET for step in ("Stage", "Expand")},
        "mountOptions": ["noatime"],
        "nodeAffinity": {"required": {"nodeSelectorTerms": [{"matchExpressions": [term]}]}},
        "persistentVolumeReclaimPolicy": call("GET", "/apis/storage.k8s.io/v1/storageclasses/" + spec["storageClassName"])["reclaimPolicy"],
    }
    call("POST", VOLUMES, {"metadata": {"name": name, "annotations": {"pv.kubernetes.io/provisioned-by": NAME}}, "spec": volume})


def resize(claim: Object, volume: Object) -> None:
    wanted: Object = claim["spec"]["resources"]["requests"]
    if volume["spec"]["capacity"] == wanted:
        return
    status: Object = {
        "allocatedResources": wanted,
        "allocatedResourceStatuses": {"storage": "NodeResizePending"},
        "conditions": [{"type": "FileSystemResizePending", "status": "True"}],
    }
    path: str = "/api/v1/namespaces/{namespace}/persistentvolumeclaims/{name}/status"
    call("PATCH", path.format(**claim["metadata"]), {"status": status})
    call("PATCH", f"{VOLUMES}/{volume['metadata']['name']}", {"spec": {"capacity": wanted}})


def attach(attachment: Object) -> None:
    path: str = f"{ATTACHMENTS}/{attachment['metadata']['name']}"
    node: str = attachment["spec"]["nodeName"]
    volume: str = attachment["spec"]["source"]["persistentVolumeName"]
    holder: Path = DISKS / f"{volume}.attached"
    violation: str = ""
    if "deletionTimestamp" in attachment["metadata"]:
        if (DISKS / f"{volume}.staged").exists():
            violation = "detached while it is staged"
        holder.unlink(missing_ok=True)
        call("PATCH", path, {"metadata": {"finalizers": None}})
    elif not attachment["status"]["attached"]:
        if holder.exists() and holder.read_text() != node:
            violation = "attached to two nodes"
        call("PATCH", path, {"metadata": {"finalizers": [f"{NAME}/attacher"]}})
        holder.write_text(node)
        status: Object = {"attached": True, "attachmentMetadata": {"node": node}}
        call("PATCH", path + "/status", {"status": status})
    if violation:
        with (DISKS / "violations").open("a") as file:
            file.write(f"{node} {volume}: {violation}\n")


def signal_users(volume: str, number: int) -> None:
    """Those in containers, which do not see the staging mount."""
    for process in Path("/proc").glob("[0-9]*"):
        with contextlib.suppress(OSError):
            if volume in (mounts := (process / "mountinfo").read_text()) and "globalmount" not in mounts:
                os.kill(int(process.name), number)


def cut(snapshot: Object) -> None:
    """A copy while the volume's users are stopped is of one instant, as a disk's snapshot is."""
    owner: Object = {key: snapshot["metadata"][key] for key in ("namespace", "name", "uid")}
    path: str = "{}/namespaces/{namespace}/volumesnapshots/{name}".format(SNAPSHOTS, **owner)
    if snapshot["spec"]["volumeSnapshotClassName"] == "broken":
        call("PATCH", path, {"status": {"readyToUse": False, "error": {"message": "no backup target"}}})
        return
    claim: str = snapshot["spec"]["source"]["persistentVolumeClaimName"]
    volume: str = call("GET", f"/api/v1/namespaces/{owner['namespace']}/persistentvolumeclaims/{claim}")["spec"]["volumeName"]
    policy: str = call("GET", f"{SNAPSHOTS}/volumesnapshotclasses/{snapshot['spec']['volumeSnapshotClassName']}")["deletionPolicy"]
    call("POST", SNAPSHOTS + "/volumesnapshotcontents", {
        "apiVersion": snapshot["apiVersion"], "kind": "VolumeSnapshotContent", "metadata": {"name": "snapcontent-" + owner["uid"], "finalizers": [f"{NAME}/copy"]},
        "spec": {"deletionPolicy": policy, "volumeSnapshotRef": owner}})
    # The second round stops what was forked during the first.
    for _ in range(2):
        signal_users(volume, signal.SIGSTOP)
    subprocess.run(["cp", "-a", DISKS / volume, DISKS / owner["name"]], check=True)
    signal_users(volume, signal.SIGCONT)
    call("PATCH", path, {"status": {"readyToUse": True}})


def reconcile_snapshots() -> None:
    snapshots: list[Object] = call("GET", SNAPSHOTS + "/volumesnapshots")["items"]
    for snapshot in snapshots:
        if "status" not in snapshot:
            cut(snapshot)
    for content in call("GET", SNAPSHOTS + "/volumesnapshotcontents")["items"]:
        path: str = f"{SNAPSHOTS}/volumesnapshotcontents/{content['metadata']['name']}"
        owner, deletes = content["spec"]["volumeSnapshotRef"], content["spec"]["deletionPolicy"] == "Delete"
        if "deletionTimestamp" in content["metadata"]:
            if deletes:
                shutil.rmtree(DISKS / owner["name"], ignore_errors=True)
            call("PATCH", path, {"metadata": {"finalizers": None}})
        elif deletes and all(each["metadata"]["uid"] != owner["uid"] for each in snapshots):
            call("DELETE", path)


def reconcile() -> None:
    claims: list[Object] = call("GET", "/api/v1/persistentvolumeclaims")["items"]
    volumes: dict[str, Object] = {
        each["metadata"]["name"]: each
        for each in call("GET", VOLUMES)["items"]
        if "csi" in each["spec"]
    }
    for claim in claims:
        volume: Object | None = volumes.get("pvc-" + claim["metadata"]["uid"])
        if volume is None and "volumeName" not in claim["spec"]:
            provision(claim)
        elif volume is not None and claim["status"]["phase"] == "Bound":
            resize(claim, volume)
    for attachment in call("GET", ATTACHMENTS)["items"]:
        attach(attachment)
    for name, volume in volumes.items():
        if (volume["status"]["phase"], volume["spec"]["persistentVolumeReclaimPolicy"]) == ("Released", "Delete") and not (DISKS / f"{name}.attached").exists():
            call("DELETE", f"{VOLUMES}/{name}")
            shutil.rmtree(DISKS / name, ignore_errors=True)


while True:
    try:
        reconcile()
        if sys.argv[2:]:
            reconcile_snapshots()
    except (OSError, KeyError, subprocess.CalledProcessError) as error:
        print(repr(error), flush=True)
    time.sleep(0.5)
