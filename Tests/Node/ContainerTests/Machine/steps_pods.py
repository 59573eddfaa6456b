"""Steps about what pods get from the machine."""

import json

import workloads
from api import CORE, Object, container_status, has_condition
from checks import eventually, expect, expect_equal, expect_in
from lab import Lab
from manual import ROOT

MEBIBYTE: int = 1 << 20
QUICKSTART: str = "/usr/share/doc/keelson/manifests/quickstart"


def deployment(lab: Lab) -> None:
    first: Object = workloads.site(lab)
    page: str = workloads.response(lab, "site")
    expect_equal("the page by the Service's name", workloads.site_by_name(lab), page)
    # Other names go to systemd-resolved, on the machine's loopback interface.
    expect_in("192.0.2.1", lab.api.exec(first, "nslookup -type=a registry-1.docker.io."))
    lab.api.cli("delete", "pod", first["metadata"]["name"])
    expect(workloads.ready_pod(lab, "site")["metadata"]["uid"] != first["metadata"]["uid"], "same")
    expect_equal("the next pod's page", workloads.response(lab, "site"), page)


def model(lab: Lab) -> None:
    lab.server.run(f"keelson apply -f {QUICKSTART}/2-model.yaml")
    path: str = "/apis/models.keelson.dev/v1alpha1/namespaces/default/modeldeployments/iris"
    eventually("iris is Ready", lambda: has_condition(lab.api.get(path)))
    request: bytes = (ROOT / "manifests/iris-request.json").read_bytes()
    result: Object = json.loads(workloads.response(lab, "iris", "/v2/models/iris/infer", request))
    expect_equal("the classes", result["outputs"][0]["data"], ["setosa", "versicolor"])
    expect_equal("the gateway's OOM score", oom_scores(lab, "keelson.* gateway"), {-999})
    lab.api.cli("delete", "modeldeployment", "iris", "--cascade=foreground")


def oom_scores(lab: Lab, pattern: str) -> set[int]:
    """Of the guest's processes whose command line matches."""
    script: str = f"for p in $(pgrep -f '^[^ ]*{pattern}'); do cat /proc/$p/oom_score_adj; done"
    return set(map(int, lab.server.run(script).split()))


def cgroup_of(lab: Lab, pod: Object) -> str:
    return lab.server.run(f"cat /proc/{workloads.process_of(lab, pod)}/cgroup").removeprefix("0::")


def pod_slice(pod: Object) -> str:
    """Where the kubelet's systemd driver puts a pod."""
    uid: str = pod["metadata"]["uid"].replace("-", "_")
    qos: str = pod["status"]["qosClass"].lower()
    if qos == "guaranteed":
        return f"/kubepods.slice/kubepods-pod{uid}.slice"
    return f"/kubepods.slice/kubepods-{qos}.slice/kubepods-{qos}-pod{uid}.slice"


def limits(lab: Lab) -> None:
    guaranteed: Object = workloads.pod_spec(
        workloads.PULLED,
        "exec sleep 100000",
        {
            "resources": {"limits": {"memory": "64Mi", "cpu": "900m"}},
            "volumeMounts": [{"name": "memory", "mountPath": "/memory"}],
        },
        volumes=[{"name": "memory", "emptyDir": {"medium": "Memory"}}],
    )
    greedy: Object = workloads.pod_spec(
        workloads.PULLED,
        "exec dd if=/dev/zero of=/dev/null bs=200M count=1",
        {"resources": {"limits": {"memory": "32Mi"}}},
        restartPolicy="Never",
    )
    lab.api.apply(workloads.pod("limited", guaranteed), workloads.pod("greedy", greedy))
    ended: Object = eventually(
        "the greedy pod ends",
        lambda: (
            container_status(lab.api.get(f"{CORE}/pods/greedy")).get("state", {}).get("terminated")
        ),
    )
    expect_equal("its end", (ended["reason"], ended["exitCode"]), ("OOMKilled", 137))

    limited: Object = workloads.ready_pod(lab, "limited")
    inside: str = lab.api.exec(
        limited,
        "cd /sys/fs/cgroup; cat memory.max cpu.max memory.oom.group /proc/1/oom_score_adj;"
        " stat -fc '%b*%S' /memory",
    )
    wanted: list[str] = [str(64 * MEBIBYTE), "90000 100000", "1", "-997", "16384*4096"]
    expect_equal("limits, OOM group and score, emptyDir", inside.splitlines(), wanted)
    for pod in (limited, workloads.site(lab)):
        expect_in(f"{pod_slice(pod)}/cri-containerd-", cgroup_of(lab, pod))
    # systemd undoes at a reload what was written behind its back.
    directory: str = f"/sys/fs/cgroup{pod_slice(limited)}"
    found: str = lab.server.run(f"systemctl daemon-reload; cd {directory}; cat memory.max cpu.max")
    expect_equal("the pod's own limits", found.splitlines(), wanted[:2])
    workloads.remove(lab, "limited", "greedy")
    eventually("its cgroup is gone", lambda: lab.server.attempt(f"test -e {directory}")[0] != 0)


def host(lab: Lab) -> None:
    lab.api.apply(*workloads.served("host", workloads.host_server()))
    pod: Object = workloads.ready_pod(lab, "host")
    version: str = workloads.response(lab, "host", "/debian_version")
    expect_equal("the machine's release", version.split(".")[0], lab.release)

    # Under systemd a program may make cgroups only below a unit with Delegate=yes.
    cgroup: str = cgroup_of(lab, pod)
    units: list[str] = [part for part in cgroup.split("/") if part.endswith((".service", ".scope"))]
    expect(units, f"the process is in {cgroup}, which belongs to no unit")
    expect_equal("Delegate", lab.server.run(f"systemctl show -P Delegate '{units[0]}'"), "yes")
    limit: str = lab.server.run(f"systemctl daemon-reload; cat '/sys/fs/cgroup{cgroup}/memory.max'")
    expect_equal("its memory limit", limit, str(64 * MEBIBYTE))
    score: str = lab.server.run(f"cat /proc/{workloads.process_of(lab, pod)}/oom_score_adj")
    expect(int(score) > 0, f"a Burstable pod has the OOM score {score}")
    workloads.remove(lab, "host")
