"""On a stock Kubernetes: the idle memory of the controller and a gateway, and waking from zero beside a plain Deployment."""

import contextlib
import glob
import socket
import statistics
import time

from chatting import send
from serving import Served, apply, get, k, runtime, same, thing, until

ROUNDS = 7


def memory(role):
    """The resident MiB of the largest process with that role, the binary's shared pages included."""
    sizes = []
    for path in glob.glob("/proc/[0-9]*/"):
        with contextlib.suppress(OSError), open(path + "cmdline") as command, open(path + "status") as status:
            if f"model-container\0{role}\0" in command.read():
                sizes += [int(line.split()[1]) / 1024 for line in status if line.startswith("VmRSS")]
    return max(sizes)


def timed(work):
    start = time.monotonic()
    work()
    return time.monotonic() - start


def scale_plain():
    k("scale", "deployment/plain", "--replicas=1")
    # Until kube-proxy has the endpoint, a SYN may be dropped, and its retransmission would take a second.
    until(lambda: socket.create_connection((plain, 80), timeout=0.05).close() is None, 0.02)
    until(lambda: send(plain, "POST", "/", "x")[0] == 200, 0.02)


apply(runtime("stub"))
model = Served("idle", "one", minReplicas=0, scaleDownDelaySeconds=1, template={"spec": {"terminationGracePeriodSeconds": 2}})
until(lambda: len(model.gateways()) == 2 and model.status("latestReadyRevision"))
labels = {"app": "plain"}
pod = {"metadata": {"labels": labels}, "spec": get("deployment", model.status("latestReadyRevision"))["spec"]["template"]["spec"]}
apply(thing("Deployment", "plain", {"replicas": 0, "selector": {"matchLabels": labels}, "template": pod}, "apps/v1"),
      thing("Service", "plain", {"selector": labels, "ports": [{"port": 80, "targetPort": 8080}]}, "v1"))
plain = get("service/plain")["spec"]["clusterIP"]
ours: list[float] = []
theirs: list[float] = []
for _ in range(ROUNDS):
    for times, work in ((ours, lambda: same(model.ask()[0], 200)), (theirs, scale_plain)):
        k("scale", "deployment/plain", "--replicas=0")
        until(lambda: not model.pods() and not get("pods", "-l", "app=plain")["items"])
        time.sleep(2)
        times.append(timed(work))
    print(f"model {ours[-1]:.2f} s, plain Deployment {theirs[-1]:.2f} s", flush=True)
our_median, their_median = statistics.median(ours), statistics.median(theirs)
print(f"waking from zero: {our_median:.2f} s; a plain Deployment: {their_median:.2f} s; ratio {our_median / their_median:.2f} (target 1.2)")
controller, gateway = memory("controller"), memory("gateway")
print(f"controller {controller:.0f} MiB, gateway {gateway:.0f} MiB, together {controller + gateway:.0f} MiB (target 120)")
