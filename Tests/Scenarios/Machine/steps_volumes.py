"""Steps about volumes that need the machine's kernel."""

import re

import workloads
from api import Object
from checks import compare, eventually, expect, expect_in
from lab import Lab

# Appends the state of a cgroup, 0 or 1 for frozen, to /run/freezes at the start and at each change.
WATCHER: str = """
import select, sys
events = open(sys.argv[1] + "/cgroup.events", "rb", buffering=0)
changes = select.poll()
changes.register(events, select.POLLPRI)
with open("/run/freezes", "ab", buffering=0) as states:
    while True:
        events.seek(0)
        states.write(events.read().split(b"frozen ")[1][:1])
        changes.poll()
"""


def nfs(lab: Lab) -> None:
    def mounts() -> str:
        return lab.server.run("grep kubernetes.io~nfs /proc/mounts || true")

    address: str = lab.server.address
    lab.server.run(
        "mkdir -p -m 777 /srv/share"
        f" && echo '/srv/share {address}(rw,no_subtree_check)' > /etc/exports"
        " && systemctl start nfs-server"
        # Otherwise no file can be opened for 90 seconds.
        " && { echo Y > /proc/fs/nfsd/v4_end_grace || true; }"
    )
    export: Object = {"server": address, "path": "/srv/share"}
    shared: Object = {"accessModes": ["ReadWriteMany"], "storageClassName": ""}
    size: Object = {"storage": "1Mi"}
    volume: Object = {"capacity": size, "nfs": export, "mountOptions": ["nfsvers=4.1"]}
    spec: Object = workloads.pod_spec(
        workloads.PULLED,
        "exec sleep 100000",
        {"volumeMounts": [{"name": name, "mountPath": f"/{name}"} for name in ("claim", "inline")]},
        volumes=[
            {"name": "claim", "persistentVolumeClaim": {"claimName": "share"}},
            {"name": "inline", "nfs": export | {"readOnly": True}},
        ],
    )
    named: Object = {"apiVersion": "v1", "metadata": {"name": "share"}}
    lab.api.apply(
        named | {"kind": "PersistentVolume", "spec": shared | volume},
        named | {"kind": "PersistentVolumeClaim", "spec": shared | {"resources": {"requests": size}}},
        workloads.pod("share", spec),
    )
    pod: Object = workloads.ready_pod(lab, "share")
    expect_in("kept", lab.api.exec(pod, "echo kept > /claim/file && cat /inline/file"))
    expect_in("Read-only", lab.api.exec(pod, "touch /inline/new 2>&1 || true"))
    for option in ("vers=4.1", "ro,nosuid,nodev"):
        expect_in(option, mounts())
    lab.api.cli("delete", "pod/share", "pvc/share", "pv/share")
    compare("what is still mounted", mounts(), "")
    compare("the export's file", lab.server.run("cat /srv/share/file"), "kept")
    lab.server.run("systemctl stop nfs-server rpcbind.socket rpcbind")


def backup(lab: Lab) -> None:
    def lines() -> int:
        return int(lab.api.exec(pod, "wc -l < /data/lines"))

    def enable_backups(enabled: str) -> None:
        patch: str = f'{{"spec": {{"volumes": {{"enabled": {enabled}}}}}}}'
        lab.api.cli("patch", "backuppolicy", "default", "--type=merge", "-p", patch)

    claim: Object = {
        "apiVersion": "v1",
        "kind": "PersistentVolumeClaim",
        "metadata": {"name": "ledger"},
        "spec": {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Mi"}}},
    }
    spec: Object = workloads.pod_spec(
        workloads.PULLED,
        "while :; do echo >> /data/lines; sleep 1; done",
        {"volumeMounts": [{"name": "data", "mountPath": "/data"}]},
        volumes=[{"name": "data", "persistentVolumeClaim": {"claimName": "ledger"}}],
    )
    lab.api.apply(claim, workloads.pod("ledger", spec))
    pod: Object = workloads.ready_pod(lab, "ledger")
    container: str = pod["status"]["containerStatuses"][0]["containerID"].split("/")[-1]
    scope: str = lab.server.run(f"find /sys/fs/cgroup -name '*{container}.scope'")
    expect(scope, f"systemd has no scope for the container {container}")
    lab.server.run(
        f"rm -f /run/freezes; systemd-run --unit watch-freezes python3 -c '{WATCHER}' {scope}"
    )
    eventually("the watcher runs", lambda: lab.server.run("cat /run/freezes"))
    eventually("the default policy exists", lambda: lab.api.cli("get", "backuppolicy", "default"))
    enable_backups("true")
    printed: str = lab.api.cli("volume", "backup", "ledger")
    expect(re.search("backed up .*frozen for", printed), printed)
    eventually(
        "the kernel has frozen and thawed the container",
        lambda: re.fullmatch("0+(1+0+)+", lab.server.run("cat /run/freezes")),
    )
    written: int = lines()
    eventually("the pod writes again", lambda: lines() > written)
    status: Object = workloads.ready_pod(lab, "ledger")["status"]["containerStatuses"][0]
    compare("the pod's restarts", status["restartCount"], 0)
    enable_backups("false")
    lab.server.run("systemctl stop watch-freezes")
    lab.api.cli("delete", "pod/ledger", "pvc/ledger")
