"""Steps about the node on its machine."""

import re

import network
import workloads
from api import CORE, Object
from checks import compare, eventually, expect, expect_equal, expect_in
from lab import Lab
from manual import follow
from steps_pods import oom_scores


def protection(lab: Lab) -> None:
    pod: Object = workloads.site(lab)
    for program in ("keelson server", "containerd .*keelson"):
        compare(f"the OOM score of {program}", oom_scores(lab, program), {-999})
    score, profile = lab.api.exec(pod, "cat /proc/1/oom_score_adj /proc/1/attr/current").split("\n")
    compare("a BestEffort pod's OOM score", score, "1000")
    compare("its AppArmor profile", profile, "cri-containerd.apparmor.d (enforce)")
    system: str = lab.server.run('. /etc/os-release; echo "$PRETTY_NAME"')
    compare("OS-IMAGE", lab.ready_node("one")["status"]["nodeInfo"]["osImage"], system)


def doctor(lab: Lab) -> None:
    follow(lab.server, "doctor")
    lab.server.run("test -s /home/user/report.tar.gz")


def status(lab: Lab) -> str:
    return lab.server.attempt("keelson status")[1]


def all_is_well(lab: Lab) -> None:
    eventually("all is well", lambda: expect_in("All is well", status(lab)) is None, pause=5)


def firewall(lab: Lab) -> None:
    def remedy() -> list[str]:
        text: str = status(lab)
        commands: list[str] = re.findall(r"ufw (?:route )?allow [\w ./:-]*\w", text)
        expect(commands, f"no command of ufw in:\n{text}")
        return commands

    workloads.site(lab)
    page: str = workloads.site_by_name(lab)
    # The port is the test's own way to the API.
    lab.server.run("ufw allow 16443/tcp; ufw --force enable")
    lab.server.run("\n".join(eventually("status names ufw", remedy, pause=5)))
    expect_equal("the page", workloads.site_by_name(lab), page)
    all_is_well(lab)
    lab.server.shut_down()
    lab.power_on()
    expect_in("Status: active", lab.server.run("ufw status"))
    expect_equal("the page after a reboot", workloads.site_by_name(lab), page)
    all_is_well(lab)
    lab.server.run("ufw disable")


def identity(lab: Lab) -> None:
    def internal_address() -> str:
        addresses: list[Object] = lab.ready_node("one")["status"]["addresses"]
        return next(each["address"] for each in addresses if each["type"] == "InternalIP")

    def balanced_address() -> str | None:
        balancer: Object = lab.api.get(f"{CORE}/services/outside")["status"]["loadBalancer"]
        return balancer.get("ingress", [{}])[0].get("ip")

    def move(address: str) -> None:
        lab.server.run(
            f"sed -i 's|^Address=.*|Address={address}/24|' /etc/systemd/network/2.network;"
            " networkctl reload"
        )
        lab.server.address = address
        lab.connect()
        eventually(f"the Node has {address}", lambda: internal_address() == address)
        eventually(f"the LoadBalancer has {address}", lambda: balanced_address() == address)

    # Only an API that other machines reach has the machine's address in its certificate.
    follow(lab.server, "listen")
    workloads.site(lab)
    page: str = workloads.response(lab, "site")
    service: Object = workloads.served("site", {})[1]
    service["metadata"] = {"name": "outside"}
    service["spec"]["type"] = "LoadBalancer"
    lab.api.apply(service)

    main_process: str = "systemctl show -P MainPID keelson-server"
    before: str = lab.server.run(main_process)
    move("192.0.2.77")
    expect_equal("the page", eventually("port 80", lambda: network.fetch("192.0.2.77")), page)
    eventually("the certificate has the new address", lab.api.verify_address)
    expect_equal("the server's process", lab.server.run(main_process), before)
    move("192.0.2.2")
    lab.api.cli("delete", "service", "outside")

    lab.server.run("hostname renamed; systemctl restart keelson-server")
    # A new pod shows that the node has registered again.
    lab.api.cli("delete", "pod", workloads.ready_pod(lab, "site")["metadata"]["name"])
    expect_equal("the pod's node", workloads.ready_pod(lab, "site")["spec"]["nodeName"], "one")
    expect_equal("the Nodes", lab.api.cli("get", "nodes", "-o", "name"), "node/one")
    lab.server.run("hostname one")
