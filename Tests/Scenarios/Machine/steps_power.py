"""Steps in which the machine goes down."""

import itertools
import random
import re
import threading
import time

import network
import workloads
from api import CORE, Object, container_status
from checks import ERRORS, compare, eventually, expect_equal, expect_in, mismatches
from lab import Lab
from workloads import GREETING

GRACE_SECONDS: int = 15
# Room for a slow guest, yet well below systemd's timeout of 90 s.
LONGEST_LIFE_SECONDS: int = 60
# As ifupdown and DHCP clients do. networkd alone would leave a static address to the very end.
DROP_ADDRESS_AT_SHUTDOWN: str = (
    "systemd-run --unit test-address --remain-after-exit -p Before=network.target"
    " -p 'ExecStop=ip address flush to 192.0.2.0/24' true"
)
POWER_CUTS: int = 10
# About the time in which a node brings its pods back here.
LATEST_CUT_SECONDS: int = 20


def reboot(lab: Lab) -> None:
    signal: str = f"wget -qO /dev/null http://{network.GATEWAY}/signal"
    stubborn: Object = workloads.pod_spec(
        workloads.PULLED,
        f"trap '{signal}/SIGTERM; while sleep 1; do {signal}/alive; done' TERM;"
        f" {signal}/started; sleep 100000 & wait",
        {"lifecycle": {"preStop": {"exec": {"command": ["sh", "-c", f"{signal}/preStop"]}}}},
        terminationGracePeriodSeconds=GRACE_SECONDS,
    )

    def heard() -> list[str]:
        return [name for name, _ in lab.peer.signals if name != "alive"]

    site: Object = workloads.site(lab)
    page: str = workloads.response(lab, "site")
    lab.peer.signals.clear()
    lab.api.apply(workloads.pod("stubborn", stubborn))
    pods: list[Object] = [site, workloads.ready_pod(lab, "stubborn")]
    eventually("the pod has set its trap", heard)

    processes: list[int] = [workloads.process_of(lab, pod) for pod in pods]
    lab.server.run("systemctl restart keelson-server")
    expect_equal("the page after a restart", workloads.site_by_name(lab), page)
    expect_equal("the processes", [workloads.process_of(lab, pod) for pod in pods], processes)
    expect_equal("the pod's signals after a restart", heard(), ["started"])

    lab.server.run(DROP_ADDRESS_AT_SHUTDOWN)
    start: float = time.monotonic()
    console: str = lab.server.shut_down()
    took: float = time.monotonic() - start
    signals: list[str] = heard()
    times: list[float] = [moment for name, moment in lab.peer.signals if name != "started"]
    life: float = max(times, default=0) - min(times, default=0)
    print(f"  shut down in {took:.0f} s; the pod used {life:.0f} of its {GRACE_SECONDS} s of grace")
    lab.power_on()
    journal: str = lab.server.run("journalctl --boot -1 --no-hostname --lines 200")
    compare("the pod's signals", signals, ["started", "preStop", "SIGTERM"])
    waits: list[str] = re.findall(
        r".*(?:Waiting for process|systemd.*timed out).*", console + journal
    )
    compare("what systemd waited for", waits, [])
    compare(
        f"a life of {life:.0f} s after preStop being too long",
        life >= LONGEST_LIFE_SECONDS,
        False,
    )
    if mismatches:
        print(f"-- the journal of the shutdown\n{journal}\n{console[-2000:]}")
    expect_equal("the page after a reboot", workloads.site_by_name(lab), page)
    eventually("the pod runs again", lambda: heard()[-1] == "started")
    expect_equal("the pod", workloads.ready_pod(lab, "stubborn")["metadata"]["uid"], uid(pods[1]))
    lab.api.cli("delete", "pod", "stubborn", "--grace-period=1")


def uid(item: Object) -> str:
    return item["metadata"]["uid"]


def write_until_cut(lab: Lab, cut: int, seconds: float, acknowledged: dict[str, str]) -> None:
    """Writes ConfigMaps, and cuts the power that long after the first."""
    is_cut: threading.Event = threading.Event()

    def cut_power() -> None:
        is_cut.set()
        lab.server.cut_power()
        lab.api.interrupt()

    timer: threading.Timer = threading.Timer(seconds, cut_power)
    try:
        for index in itertools.count():
            metadata: Object = {"name": f"cut-{cut}-{index}", "labels": {"test": "cuts"}}
            item: Object = {"metadata": metadata, "data": {"value": metadata["name"] * 20}}
            acknowledged[metadata["name"]] = uid(
                lab.api.request("POST", f"{CORE}/configmaps", item)
            )
            if index == 0:
                timer.start()
                deadline: float = time.monotonic() + seconds
            # The node gets most of the processor, but the cut falls among writes.
            if deadline - time.monotonic() > 1:
                time.sleep(0.5)
    except ERRORS:
        if not is_cut.is_set():
            timer.cancel()
            raise
    timer.join()


def expect_kept(lab: Lab, acknowledged: dict[str, str]) -> None:
    items: list[Object] = lab.api.get(f"{CORE}/configmaps?labelSelector=test%3Dcuts")["items"]
    kept: dict[str, str] = {
        item["metadata"]["name"]: uid(item)
        for item in items
        if item["data"]["value"] == item["metadata"]["name"] * 20
    }
    expect_equal("what is lost", sorted(acknowledged.items() - kept.items()), [])


def power_cuts(lab: Lab) -> None:
    apps: tuple[str, ...] = ("site", "imported", "host")
    lab.api.apply(*workloads.served("host", workloads.host_server()))
    workloads.site(lab)
    page: str = workloads.response(lab, "site")
    workloads.ready_pod(lab, "host")
    # No registry has this image, and the first cut comes before the kernel would write it back.
    lab.server.run(
        "/usr/share/doc/keelson/manifests/quickstart/containers/build-image /tmp/hello.tar;"
        " keelson image import /tmp/hello.tar"
    )
    lab.api.apply(*workloads.served("imported", workloads.web_server(workloads.IMPORTED)))

    moments: random.Random = random.Random(lab.seed)
    acknowledged: dict[str, str] = {}
    for cut in range(POWER_CUTS):
        write_until_cut(lab, cut, moments.uniform(0, LATEST_CUT_SECONDS), acknowledged)
        lab.power_on()
        expect_kept(lab, acknowledged)
        print(f"  cut {cut + 1} of seed {lab.seed}: {len(acknowledged)} acknowledged writes kept")

    # A status may be from before the cut; a response is not.
    expect_equal("the volume's page", workloads.site_by_name(lab), page)
    expect_in(GREETING, workloads.response(lab, "imported"))
    expect_equal("the host pod's page", workloads.response(lab, "host", "/hostname"), "one")
    for app in apps:
        expect_in("running", str(container_status(workloads.ready_pod(lab, app))["state"]))
    eventually("one sandbox a pod", lambda: lab.server.run("pgrep -cx pause") == str(len(apps)))
    workloads.remove(lab, "imported", "host")
