"""The step that follows docs/guides/RECOVERY.md on three servers and an agent."""

import re
import subprocess
import sys
from collections.abc import Sequence
from concurrent.futures import Future, ThreadPoolExecutor

import network
from checks import eventually, expect, expect_equal, expect_in
from lab import Lab
from manual import ROOT, follow
from vm import Machine

GUIDE: str = (ROOT / "docs/guides/RECOVERY.md").read_text()
ALL: range = range(1, 5)
# Four emulated machines on two cores pause for seconds at a time.
SLOW_MACHINES: str = r"ETCD_HEARTBEAT_INTERVAL=1000\nETCD_ELECTION_TIMEOUT=10000\n"


class Cluster:
    """The guide's machine-N is host N + 1 of the test's network, whose gateway is host 1."""

    def __init__(self, lab: Lab, endpoint: str) -> None:
        self.lab: Lab = lab
        self.endpoint: str = endpoint
        self.tokens: dict[str, str] = {}

    def machine(self, number: int) -> Machine:
        return self.lab.machines[number + 1]

    def install(self, numbers: Sequence[int]) -> None:
        """Replaces these machines by blank ones, and installs the package on them."""
        # A guest ends with the thread that has started it, so only the installations run in a pool.
        with ThreadPoolExecutor() as pool:
            installations: list[Future[str]] = []
            for number in numbers:
                machine: Machine = self.lab.boot(number + 1)
                machine.run(f"echo machine-{number} > /etc/hostname; hostname machine-{number}")
                installations.append(pool.submit(follow, machine, "install"))
            for installation in installations:
                installation.result()
        for number in numbers:
            self.machine(number).run(f"printf '{SLOW_MACHINES}' >> /etc/default/keelson-server")

    def follow(self, heading: str, part: slice = slice(None)) -> None:
        """Runs the blocks of a section, each on the machines that it names."""
        section: str = GUIDE.split(f"\n## {heading}\n")[1].split("\n## ")[0]
        blocks: list[tuple[str, str]] = re.findall(r"(?ms)^```sh (machine.*?)\n(.*?)^```", section)
        expect(blocks[part], f"the section {heading} has no such blocks")
        for names, script in blocks[part]:
            for number in re.findall(r"\d", names):
                output: str = self.machine(int(number)).run(self.filled_in(script))
                self.tokens |= dict(re.findall(r"--service (server|agent) .*(K1\.\S+)", output))

    def filled_in(self, script: str) -> str:
        role: str = "agent" if "--service agent" in script else "server"
        for placeholder, value in {
            "10.0.0.1": self.machine(1).address,
            "https://s3.example.org": self.endpoint,
            "s3://backups/": "s3://bucket/",
            "=KEY-ID": "=test",
            "=SECRET-KEY": "=secret",
            "K1.…": self.tokens.get(role, ""),
        }.items():
            script = script.replace(placeholder, value)
        return script

    def expect_whole(self, *config_maps: str) -> None:
        first: Machine = self.machine(1)
        eventually("four nodes are Ready", lambda: first.run("keelson get nodes").count(" Ready") == 4, pause=5)
        health: str = eventually("the store is healthy", lambda: first.run("keelson endpoint health --cluster"), pause=5)
        expect_equal("the number of healthy members", health.count("is healthy"), 3)
        first.run("keelson get configmap " + " ".join(config_maps))


def recovery(lab: Lab) -> None:
    lab.close()
    mock: list[str] = [sys.executable, "-B", f"{ROOT}/Tests/Base/MockS3/s3.py", network.GATEWAY]
    with subprocess.Popen(mock, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as bucket:
        assert bucket.stdout is not None
        lose_and_recover(Cluster(lab, f"http://{network.GATEWAY}:{int(bucket.stdout.readline())}"))
    lab.close()


def lose_and_recover(cluster: Cluster) -> None:
    cluster.install(ALL)
    cluster.follow("The cluster of this page")
    cluster.machine(1).run("keelson create configmap first")
    cluster.expect_whole("first")

    cluster.machine(3).cut_power()
    cluster.follow("Replace a server", slice(0, 1))
    cluster.install([3])
    cluster.follow("Replace a server", slice(1, None))
    cluster.machine(1).run("keelson create configmap second")
    cluster.expect_whole("first", "second")

    cluster.machine(1).run("keelson backup now")
    key: str = cluster.machine(1).run("cat /etc/keelson/backup.key")
    cluster.lab.close()
    cluster.install(ALL)
    cluster.machine(1).run(f"echo {key} | install -D -m 600 /dev/stdin /etc/keelson/backup.key")
    cluster.follow("Restore onto new machines")
    cluster.machine(1).run("keelson create configmap third")
    cluster.expect_whole("first", "second", "third")

    with ThreadPoolExecutor(len(ALL)) as pool:
        machines: list[Machine] = [cluster.machine(number) for number in ALL]
        list(pool.map(Machine.shut_down, machines))
    for machine in machines:
        machine.start()
    cluster.expect_whole("first", "second", "third")
    expect_in("All is well", eventually("the status", lambda: cluster.machine(1).run("keelson status"), pause=5))
