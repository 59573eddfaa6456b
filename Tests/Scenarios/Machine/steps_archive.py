"""The step that follows docs/guides/INSTALLING.md with the archive of `make dist`."""

import json
import re

import workloads
from api import Object
from checks import eventually, expect_equal, expect_in
from lab import Lab
from manual import ROOT, follow
from steps_install import expect_nothing_left
from vm import Machine
from workloads import GREETING


def archive(lab: Lab) -> None:
    def expect_responses() -> None:
        request: bytes = (ROOT / "manifests/iris-request.json").read_bytes()
        result: Object = json.loads(workloads.response(lab, "iris", "/v2/models/iris/infer", request))
        expect_equal("the classes", result["outputs"][0]["data"], ["setosa", "versicolor"])
        expect_in("Directory listing", workloads.response(lab, "web"))
        expect_in(GREETING, workloads.response(lab, "pulled"))

    lab.client = None
    machine: Machine = lab.boot(2, "dist")
    follow(machine, "archive")
    lab.connect()
    # First, since the quickstart's probes leave an emulated processor no time for a pull.
    lab.api.apply(*workloads.served("pulled", workloads.web_server(workloads.PULLED)))
    expect_in(GREETING, workloads.response(lab, "pulled"))
    follow(machine, "quickstart")
    expect_responses()
    machine.shut_down()
    lab.power_on()
    expect_responses()

    process: str = machine.run("pgrep -x httpd")
    follow(machine, "archive")
    expect_responses()
    expect_equal("the web server after an upgrade", machine.run("pgrep -x httpd"), process)
    eventually("all is well", lambda: "All is well" in machine.attempt("/usr/local/bin/keelson status")[1])

    lab.client = None
    follow(machine, "uninstall")
    expect_nothing_left(machine)
    machine.run("test ! -e /usr/local/bin/keelson; test -d /var/lib/keelson/server/member")
    lab.close()


def wireguard(lab: Lab) -> None:
    lab.client = None
    unpack: str = "tar -xf .build/dist/*.tar.gz && sudo keelson-*/install.sh"
    server: Machine = lab.boot(2, "dist")
    server.run(f"{unpack} server --api-listen 0.0.0.0:6443", user="user")
    lab.connect()
    flags: str = re.search(r"--join \S+ --token \S+", lab.api.cli("token", "create", "--role", "agent"))[0]
    lab.api.cli("annotate", "namespace", "kube-system", "keelson.dev/pod-routing=wireguard")
    agent: Machine = lab.boot(3, "dist")
    agent.run(f"{unpack} agent {flags} --node-name two", user="user")
    for node in ("one", "two"):
        lab.api.apply(*workloads.served(node, workloads.web_server(workloads.PULLED, nodeName=node)))
    expect_in(GREETING, workloads.response(lab, "two"))
    far: Object = workloads.ready_pod(lab, "two")
    eventually("a pod reaches the other node's", lambda: GREETING in lab.api.exec(far, "busybox wget -qO- http://one"))
    for machine in (server, agent):
        expect_in("kwg", machine.run("ip link show type wireguard"))
        expect_in("dev kwg", machine.run("ip route show proto 107"))
    eventually("all is well", lambda: "All is well" in server.attempt("/usr/local/bin/keelson status")[1])
    lab.close()


def selinux(lab: Lab) -> None:
    """Permissive, since the disk has no labels: it shows the labels that containers and volumes get."""
    lab.client = None
    machine: Machine = lab.boot(2, "dist", "lsm=selinux selinux=1 enforcing=0 audit=0")
    follow(machine, "archive")
    lab.connect()
    confined: Object = workloads.web_server(
        workloads.PULLED,
        securityContext={"seLinuxOptions": {"level": "s0:c12,c34"}},
        volumes=[{"name": "own", "emptyDir": {}}, {"name": "host", "hostPath": {"path": "/srv"}}],
    )
    confined["containers"][0]["volumeMounts"] = [{"name": name, "mountPath": f"/{name}"} for name in ("own", "host")]
    before: str = machine.run("stat -c %C /srv")
    lab.api.apply(*workloads.served("confined", confined), *workloads.served("plain", workloads.web_server(workloads.PULLED)))
    labels: dict[str, str] = {
        name: lab.api.exec(workloads.ready_pod(lab, name), "busybox cat /proc/1/attr/current") for name in ("confined", "plain")
    }
    warnings: str = lab.api.cli("get", "events", "--field-selector=reason=SELinuxNotApplied")
    if lab.release == "12":
        # Its policy has no types for containers, although its contexts file names them.
        expect_in("no SELinux policy for containers", warnings)
    else:
        expect_equal("whether the label was reported as not applied", "seLinuxOptions" in warnings, False)
        expect_in("container_t:s0:c12,c34", labels["confined"])
        expect_in("spc_t", labels["plain"])
        expect_in("container_file_t:s0:c12,c34", machine.run("stat -c %C /var/lib/keelson/server/node/pods/*/volumes/own"))
    expect_equal("the label of a host path", machine.run("stat -c %C /srv"), before)
    lab.close()
