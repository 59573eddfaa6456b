"""Steps that follow docs/guides/INSTALLING.md."""

import re

import workloads
from api import CORE, Object, container_status
from checks import eventually, expect, expect_equal, expect_in
from lab import Lab
from manual import follow
from vm import Machine
from workloads import GREETING


def install(lab: Lab) -> None:
    lab.client = None
    machine: Machine = lab.boot(2)
    expect_equal("the cgroup tree", machine.run("stat -fc %T /sys/fs/cgroup"), "cgroup2fs")
    # Installing containerd starts Debian's own, which must not be in the way.
    machine.run("systemctl start containerd")
    follow(machine, "install")
    follow(machine, "check")
    follow(machine, "start")
    lab.connect()
    expect_in("condition met", follow(machine, "first-pod"))
    workloads.ready_pod(lab, "nginx")
    expect(
        re.search(r"^one +Ready", follow(machine, "kubectl"), re.MULTILINE), "kubectl shows no node"
    )
    expect_in(GREETING, follow(machine, "image"))
    lab.api.cli("delete", "deployment/nginx", "deployment/hello", "service/hello")
    machine.run("systemctl stop containerd")
    expect_in("All is well", follow(machine, "stuck"))


def backup(lab: Lab) -> None:
    def names() -> set[str]:
        return {each["metadata"]["name"] for each in lab.api.get(f"{CORE}/configmaps")["items"]}

    workloads.site(lab)
    page: str = workloads.response(lab, "site")
    lab.api.cli("create", "configmap", "saved")
    follow(lab.server, "backup")
    lab.api.cli("create", "configmap", "too-late")
    follow(lab.server, "restore")
    expect_equal("the ConfigMaps", eventually("the API", names) & {"saved", "too-late"}, {"saved"})
    # The controllers and the node act on the restored objects, and the volume is still the claim's.
    lab.api.cli("delete", "pod", workloads.ready_pod(lab, "site")["metadata"]["name"])
    expect_equal("the volume's page", workloads.site_by_name(lab), page)


def join_agent(lab: Lab) -> Machine:
    printed: str = follow(lab.server, "listen")
    command: re.Match[str] | None = re.search(r"agent --join (\S+) --token (\S+)", printed)
    expect(command, f"no command to join with in:\n{printed}")
    agent: Machine = lab.boot(3)
    agent.run("echo two > /etc/hostname; hostname two")
    follow(agent, "install")
    follow(agent, "join", {"https://10.0.0.1:6443": command[1], "K1.…": command[2]})
    lab.ready_node("two")
    return agent


def join(lab: Lab) -> None:
    workloads.site(lab)
    agent: Machine = join_agent(lab)

    spec: Object = workloads.web_server(workloads.PULLED, nodeName="two")
    spec["containers"][0]["command"][2] = "echo started; exec httpd -f -p 8080 -h /www"
    lab.api.apply(*workloads.served("far", spec))
    far: Object = workloads.ready_pod(lab, "far")
    expect_in(GREETING, workloads.response(lab, "far"))
    expect_equal("the log", lab.api.cli("logs", far["metadata"]["name"]), "started")
    expect_equal("the page", workloads.site_by_name(lab, "far"), workloads.response(lab, "site"))

    processes: str = agent.run("pgrep -x httpd")
    agent.run("systemctl restart keelson-agent")
    eventually("exec works again", lambda: lab.api.exec(far, "echo ok"))
    expect_equal("the agent's web server", agent.run("pgrep -x httpd"), processes)

    workloads.remove(lab, "far")
    lab.api.cli("node", "remove", "two")
    remove_package(agent, "agent")
    lab.machines.pop(3).cut_power()


def removal(lab: Lab) -> None:
    workloads.site(lab)
    lab.client = None
    remove_package(lab.server, "server")
    lab.server.run("test -d /var/lib/keelson/server/member; ls /var/lib/keelson/backups/*")
    lab.close()


def remove_package(machine: Machine, node: str) -> None:
    follow(machine, "remove")
    expect_nothing_left(machine)
    machine.run(f"test ! -e /usr/bin/keelson; test -d /var/lib/keelson/{node}")


def expect_nothing_left(machine: Machine) -> None:
    leftovers: str = (
        "ps -eo pid,comm | grep -E 'keelson|containerd|pause|httpd|busybox';"
        " ip -o link | grep -E 'kbr0|kvx0|veth'; ip route show proto 107; ip netns;"
        " nft list tables | grep keelson; grep -E 'keelson|containerd' /proc/mounts;"
        " find /etc/systemd /run/systemd/system -name '*keelson*';"
        " find /sys/fs/cgroup -name 'keelson*' -o -name 'cri-containerd*'"
    )
    eventually(
        "nothing is left",
        lambda: (
            expect_equal("what is left", machine.attempt(f"set +e; {leftovers}")[1], "") is None
        ),
        pause=5,
    )


def upgrade(lab: Lab) -> None:
    lab.install("previous")
    lab.api.apply(
        *workloads.served("old", workloads.host_server()),
        *workloads.served("pulled", workloads.web_server(workloads.PULLED)),
    )
    before: Object = workloads.ready_pod(lab, "old")
    expect_equal("the page", workloads.response(lab, "old", "/hostname"), "one")
    process: int = workloads.process_of(lab, before)

    lab.copy_package(lab.server, "current")
    follow(lab.server, "upgrade")
    lab.server.run(
        "test /usr/bin/keelson -ef /proc/$(systemctl show -P MainPID keelson-server)/exe"
    )
    workloads.ready_pod(lab, "pulled")
    expect_in(GREETING, workloads.response(lab, "pulled"))
    after: Object = workloads.ready_pod(lab, "old")
    expect_equal("the pod", after["metadata"]["uid"], before["metadata"]["uid"])
    expect_equal("its restart count", container_status(after)["restartCount"], 0)
    expect_equal("its process", workloads.process_of(lab, after), process)
    expect_equal("the page", workloads.response(lab, "old", "/hostname"), "one")
    workloads.remove(lab, "old")
    eventually("its process ends", lambda: lab.server.attempt(f"test -e /proc/{process}")[0] != 0)
    lab.close()


def rolling(lab: Lab) -> None:
    """`keelson upgrade`, with a power cut on the agent while dpkg replaces its files."""
    lab.install()
    agent: Machine = join_agent(lab)
    lab.api.apply(*workloads.served("kept", workloads.web_server(workloads.PULLED, nodeName="one")))
    process: int = workloads.process_of(lab, workloads.ready_pod(lab, "kept"))
    lab.copy_package(lab.server, "next")
    lab.server.run("sudo keelson upgrade ./.build/package/keelson_*.deb --no-wait --timeout 20m", user="user")
    state: str = "/var/lib/keelson/agent/upgrade/state"
    for wanted in ("Staged", "Installing"):
        agent.run(f"until grep -qs {wanted} {state}; do sleep 1; done")
    agent.run("until [ -e /usr/bin/keelson.dpkg-new ]; do sleep 0.2; done")
    agent.cut_power()
    agent.start()
    expect_in("The upgrade is confirmed", follow(lab.server, "rolling"))
    for machine, unit in ((lab.server, "keelson-server"), (agent, "keelson-agent")):
        running: str = f"/proc/$(systemctl show -P MainPID {unit})/exe"
        expect_equal("the release", machine.run(f"tail -c 5 {running}"), "next")
        expect_equal("dpkg's complaints", machine.run("dpkg --audit; dpkg --verify keelson"), "")
    expect_equal("the pod's process", workloads.process_of(lab, workloads.ready_pod(lab, "kept")), process)
    expect_in(GREETING, workloads.response(lab, "kept"))
    lab.close()
