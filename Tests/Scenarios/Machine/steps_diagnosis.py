"""The step that breaks an application in ways that need cgroup v2 and AppArmor."""

import re
import shlex

import workloads
from api import Object
from checks import eventually, expect_in
from lab import Lab


def greedy_server() -> Object:
    limits: Object = {"resources": {"limits": {"memory": "32Mi"}}, "readinessProbe": {"tcpSocket": {"port": 8080}}}
    return workloads.pod_spec(workloads.PULLED, "exec dd if=/dev/zero of=/dev/null bs=200M count=1", limits)


def diagnosis(lab: Lab) -> None:
    def finding(cause: str) -> str:
        text: str = lab.api.cli("status", "service/shop", code=1)
        expect_in(cause, text)
        return text

    profile: Object = {"appArmorProfile": {"type": "Localhost", "localhostProfile": "absent-profile"}}
    lab.api.apply(*workloads.served("shop", workloads.web_server(workloads.PULLED)))
    for cause, spec in ("OOMKilled", greedy_server()), ("absent-profile", workloads.web_server(workloads.PULLED, securityContext=profile)):
        workloads.ready_pod(lab, "shop")
        eventually("all is well", lambda: lab.api.cli("status", "service/shop"))
        lab.api.apply(*workloads.served("shop", spec))
        text: str = eventually(f"status names {cause}", lambda cause=cause: finding(cause), pause=5)
        expect_in("Undo: keelson", text)
        lab.api.cli(*shlex.split(re.findall("Undo: keelson (.*)", text)[0]), "--yes")
        expect_in(workloads.GREETING, workloads.response(lab, "shop"))
    workloads.remove(lab, "shop")
