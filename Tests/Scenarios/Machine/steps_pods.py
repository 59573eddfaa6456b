"""Steps about what pods get from the machine."""

import itertools
import json

import workloads
from api import CORE, Object, container_status, has_condition
from checks import compare, eventually, expect, expect_in
from lab import Lab
from manual import ROOT

MEBIBYTE: int = 1 << 20
QUICKSTART: str = "/usr/share/doc/keelson/manifests/quickstart"


def deployment(lab: Lab) -> None:
    first: Object = workloads.site(lab)
    page: str = workloads.response(lab, "site")
    compare("the page by the Service's name", workloads.site_by_name(lab), page)
    # Other names go to systemd-resolved, on the machine's loopback interface.
    expect_in("192.0.2.1", lab.api.exec(first, "nslookup -type=a registry-1.docker.io."))
    lab.api.cli("delete", "pod", first["metadata"]["name"])
    expect(workloads.ready_pod(lab, "site")["metadata"]["uid"] != first["metadata"]["uid"], "same")
    compare("the next pod's page", workloads.response(lab, "site"), page)


def model(lab: Lab) -> None:
    lab.server.run(f"keelson apply -f {QUICKSTART}/2-model.yaml")
    path: str = "/apis/models.keelson.dev/v1alpha1/namespaces/default/modeldeployments/iris"
    eventually("iris is Ready", lambda: has_condition(lab.api.get(path)))
    request: bytes = (ROOT / "manifests/iris-request.json").read_bytes()
    result: Object = json.loads(workloads.response(lab, "iris", "/v2/models/iris/infer", request))
    compare("the classes", result["outputs"][0]["data"], ["setosa", "versicolor"])
    compare("the gateway's OOM score", oom_scores(lab, " model-gateway"), {-999})
    lab.api.cli("delete", "modeldeployment", "iris", "--cascade=foreground")


def oom_scores(lab: Lab, pattern: str) -> set[int]:
    """Of the guest's processes whose command line matches."""
    script: str = f"for p in $(pgrep -f '^[^ ]*{pattern}'); do cat /proc/$p/oom_score_adj; done"
    return set(map(int, lab.server.run(script).split()))


def cgroup_of(lab: Lab, pod: Object) -> str:
    return lab.server.run(f"cat /proc/{workloads.process_of(lab, pod)}/cgroup").removeprefix("0::")


def pod_slice(pod: Object) -> str:
    """Where the systemd driver of a kubelet with the cgroup root `keelson` puts a pod."""
    qos: str = pod["status"]["qosClass"].lower()
    levels: list[str] = ["keelson", "kubepods", *([] if qos == "guaranteed" else [qos])]
    levels.append("pod" + pod["metadata"]["uid"].replace("-", "_"))
    return "".join(f"/{name}.slice" for name in itertools.accumulate(levels, "{}-{}".format))


def limits(lab: Lab) -> None:
    guaranteed: Object = workloads.pod_spec(
        workloads.PULLED,
        "exec sleep 100000",
        {
            "resources": {"limits": {"memory": "64Mi", "cpu": "500m"}},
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
    compare("its end", (ended["reason"], ended["exitCode"]), ("OOMKilled", 137))

    limited: Object = workloads.ready_pod(lab, "limited")
    inside: str = lab.api.exec(
        limited,
        "cd /sys/fs/cgroup; cat memory.max cpu.max memory.oom.group /proc/1/oom_score_adj;"
        " stat -fc '%b*%S' /memory",
    )
    wanted: list[str] = [str(64 * MEBIBYTE), "50000 100000", "1", "-997", "16384*4096"]
    compare("limits, OOM group and score, emptyDir", inside.splitlines(), wanted)
    for pod in (limited, workloads.site(lab)):
        compare("its slice", cgroup_of(lab, pod).split("/cri-containerd-")[0], pod_slice(pod))
    # systemd undoes at a reload what was written behind its back.
    directory: str = f"/sys/fs/cgroup{pod_slice(limited)}"
    _, found = lab.server.attempt(f"systemctl daemon-reload; cat {directory}/{{memory,cpu}}.max")
    compare("the pod's own limits", found.splitlines(), wanted[:2])
    workloads.remove(lab, "limited", "greedy")
    eventually("its cgroup is gone", lambda: lab.server.attempt(f"test -e {directory}")[0] != 0)


def host(lab: Lab) -> None:
    lab.api.apply(*workloads.served("host", workloads.host_server()))
    pod: Object = workloads.ready_pod(lab, "host")
    version: str = workloads.response(lab, "host", "/debian_version")
    compare("the machine's release", version.split(".")[0], lab.release)

    # Under systemd a program may make cgroups only below a unit with Delegate=yes.
    cgroup: str = cgroup_of(lab, pod)
    units: list[str] = [part for part in cgroup.split("/") if part.endswith((".service", ".scope"))]
    delegates: list[str] = [lab.server.run(f"systemctl show -P Delegate '{it}'") for it in units]
    compare(f"Delegate of the units of {cgroup}", delegates, ["yes"])
    compare("its slice", cgroup[: len(pod_slice(pod))], pod_slice(pod))
    limit: str = lab.server.run(f"systemctl daemon-reload; cat '/sys/fs/cgroup{cgroup}/memory.max'")
    compare("its memory limit", limit, str(64 * MEBIBYTE))
    score: str = lab.server.run(f"cat /proc/{workloads.process_of(lab, pod)}/oom_score_adj")
    compare(f"a Burstable pod's OOM score of {score} being positive", int(score) > 0, True)
    workloads.remove(lab, "host")
