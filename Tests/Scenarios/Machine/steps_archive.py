"""The step that follows docs/guides/INSTALLING.md with the archive of `make dist`."""

import json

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
