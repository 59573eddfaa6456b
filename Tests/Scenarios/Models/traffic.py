"""Clients on several nodes, and the changes that must cost them no request."""

import contextlib
import ctypes
import http.client
import os
import signal
import subprocess
import threading
import time

from serving import SCRATCH, k, patch, same, until

NODES = ["s1", "a1", "a2"]


def enter(node):
    """Moves this thread to a machine."""
    with open("/run/netns/" + node) as namespace:
        same(ctypes.CDLL(None).setns(namespace.fileno(), 0), 0)


def post(model, *paths):
    return [lambda path=path: model.ask(path=path) for path in paths]


@contextlib.contextmanager
def clients(nodes, requests, pause=0.03):
    """Repeats each request on each node. Yields a list of (status, start, end); a cut stream has status 0."""
    answers, ends = [], threading.Event()

    def client(node, request):
        enter(node)
        while not ends.wait(pause):
            start = time.monotonic()
            try:
                status = request()
            except (OSError, http.client.HTTPException) as error:
                status = (0, repr(error))
            answers.append((200 if status[0] == 200 else (node, *status), start, time.monotonic()))

    threads = [threading.Thread(target=client, args=(node, request)) for node in nodes for request in requests]
    for thread in threads:
        thread.start()
    try:
        yield answers
    finally:
        ends.set()
        for thread in threads:
            thread.join()


def everywhere(condition):
    for node in reversed(NODES):
        enter(node)
        until(condition)


def ready_everywhere(model):
    everywhere(model.ready)
    return model


def scale(model, replicas):
    model.change(replicas=replicas)
    until(lambda: len(model.settled().pods()) == replicas)


def drain(model):
    node = model.pods()[0]["spec"]["nodeName"]
    patch("node/" + node, {"spec": {"unschedulable": True}})
    for pod in model.pods():
        if pod["spec"]["nodeName"] == node:
            k("delete", "pod", pod["metadata"]["name"])
    patch("node/" + node, {"spec": {"unschedulable": False}})


def replace_gateway(node):
    with open(f"{SCRATCH}/{node}/node/gateway/pid") as file:
        gateway = int(file.read())
    os.kill(gateway, signal.SIGTERM)
    until(lambda: not os.path.exists(f"/proc/{gateway}/fd/0"))


@contextlib.contextmanager
def cut_off(node):
    """Yields the time of the cut."""
    def link(state):
        subprocess.run(["nsenter", "--net=/proc/1/ns/net", "ip", "link", "set", "to-" + node, state], check=True)

    link("down")
    try:
        yield time.monotonic()
    finally:
        link("up")


def change_everything(model, requests, rollouts):
    with clients(NODES, requests) as answers:
        for version in range(2, rollouts + 2):
            model.change(version)
            model.settled()
        scale(model, 4)
        scale(model, 2)
        drain(model)
        replace_gateway("a1")
    print(len(answers), "requests")
    same([answer for answer in answers if answer[0] != 200], [])


def lose_a_node(model, requests):
    replicas = len(model.pods())
    lost = next(pod["spec"]["nodeName"] for pod in model.pods() if pod["spec"]["nodeName"] != "s1")
    with clients(["s1"], requests) as answers:
        time.sleep(3)
        with cut_off(lost) as cut:
            until(lambda: sum(p["spec"].get("nodeName") != lost and "podIP" in p["status"] for p in model.pods()) == replicas)
            print(f"replaced after {time.monotonic() - cut:.0f} s")
    failed = [(status, start - cut, end - cut) for status, start, end in answers if status != 200]
    print(len(answers), "requests; failed:", failed)
    assert all(start < 3 and end < 15 for _, start, end in failed), failed
    k("wait", "--for=condition=Ready", "node/" + lost, "--timeout=180s")
