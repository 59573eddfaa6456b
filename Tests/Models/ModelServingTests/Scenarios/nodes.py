"""No request is lost, whichever node it came through. The replicas exit at once on SIGTERM."""

import contextlib
import ctypes
import os
import signal
import subprocess
import threading
import time

from serving import SCRATCH, Served, apply, k, patch, run, runtime, same, until

NODES = ["s1", "a1", "a2"]


def enter(node):
    """Moves this thread to a machine."""
    with open("/run/netns/" + node) as namespace:
        same(ctypes.CDLL(None).setns(namespace.fileno(), 0), 0)


@contextlib.contextmanager
def clients(model, nodes, paths):
    """Yields a list of (status, start, end)."""
    answers, ends = [], threading.Event()

    def client(node, path):
        enter(node)
        while not ends.wait(0.03):
            start = time.monotonic()
            try:
                status = model.ask(path=path)
            except OSError as error:
                status = (0, repr(error))
            answers.append((status[0] if status[0] == 200 else status, start, time.monotonic()))

    threads = [threading.Thread(target=client, args=(node, path)) for node in nodes for path in paths]
    for thread in threads:
        thread.start()
    try:
        yield answers
    finally:
        ends.set()
        for thread in threads:
            thread.join()


def ready_everywhere(model):
    for node in NODES:
        enter(node)
        model.ready()
    enter("s1")
    return model


def rollouts_scaling_a_drain_and_a_new_gateway_lose_no_request():
    count = 30
    model = ready_everywhere(Served("busy", *["text"] * (count + 1), replicas=2, rollout={"verifySeconds": 1}))
    with clients(model, NODES, ["/", "/sleep/0.3", "/sleep/4"]) as answers:
        for version in range(2, count + 2):
            model.change(version)
            model.settled()
        for replicas in (4, 2):
            model.change(replicas=replicas)
            until(lambda wanted=replicas: len(model.settled().pods()) == wanted)
        node = model.pods()[0]["spec"]["nodeName"]
        patch("node/" + node, {"spec": {"unschedulable": True}})
        for pod in model.pods():
            if pod["spec"]["nodeName"] == node:
                k("delete", "pod", pod["metadata"]["name"])
        patch("node/" + node, {"spec": {"unschedulable": False}})
        with open(f"{SCRATCH}/a1/node/gateway/pid") as file:
            gateway = int(file.read())
        os.kill(gateway, signal.SIGTERM)
        until(lambda: not os.path.exists(f"/proc/{gateway}/fd/0"))
    print(len(answers), "requests")
    same([answer for answer in answers if answer[0] != 200], [])
    k("delete", model.what)


def a_lost_node_fails_only_the_requests_that_were_there():
    model = ready_everywhere(Served("spread", "text", replicas=3))
    lost = next(pod["spec"]["nodeName"] for pod in model.pods() if pod["spec"]["nodeName"] != "s1")
    with clients(model, ["s1"], ["/sleep/0.2", "/sleep/2"] * 3) as answers:
        time.sleep(3)
        subprocess.run(["nsenter", "--net=/proc/1/ns/net", "ip", "link", "set", "to-" + lost, "down"], check=True)
        cut = time.monotonic()
        until(lambda: sum(p["spec"].get("nodeName") != lost and "podIP" in p["status"] for p in model.pods()) == 3)
        print(f"replaced after {time.monotonic() - cut:.0f} s")
    subprocess.run(["nsenter", "--net=/proc/1/ns/net", "ip", "link", "set", "to-" + lost, "up"], check=True)
    failed = [(status, start - cut, end - cut) for status, start, end in answers if status != 200]
    print(len(answers), "requests; failed:", failed)
    assert all(start < 3 and end < 15 for _, start, end in failed), failed


apply(runtime("stub"))
run([rollouts_scaling_a_drain_and_a_new_gateway_lose_no_request], [a_lost_node_fails_only_the_requests_that_were_there])
