"""The device plugin API, with device_plugin.py in a pod."""

import json
import os
import signal
import subprocess

from serving import HERE, ROOT, SCRATCH, Served, apply, get, k, node, run, runtime, same, server_down, thing, until

WIDGET, STATE, SOCKETS = "example.com/widget", SCRATCH + "/widgets", SCRATCH + "/sockets"
HAS_IMAGES = os.environ["RUNTIME"] == "containerd"


def set_health(name, health):
    with open(SCRATCH + "/health", "w") as file:
        file.write(health)
    os.rename(file.name, f"{STATE}/{name}")


def node_has(capacity, allocatable):
    until(lambda: same([node()["status"][part].get(WIDGET) for part in ("capacity", "allocatable")], [capacity, allocatable]))


def container(name, count, script="exec sleep 3600", image="host"):
    return {"name": name, "image": image, "command": ["sh", "-c", 'echo "$WIDGETS"; ' + script], "resources": {"limits": {WIDGET: count}}}


def pod(name, *containers, **spec):
    apply(thing("Pod", name, {"containers": containers, "terminationGracePeriodSeconds": 1, **spec}, "v1"))


def says(name, text, *flags):
    until(lambda: same(k("logs", name, *flags).split(), text.split()))


def devices_are_counted_allocated_and_released():
    for name in ("w0", "w1", "w2"):
        set_health(name, "Healthy")
    command = ["/usr/bin/python3", HERE + "/device_plugin.py", SOCKETS, STATE]
    pod("plugin", {"name": "main", "image": "host", "command": command, "volumeMounts": [{"name": "sockets", "mountPath": SOCKETS}]},
        volumes=[{"name": "sockets", "hostPath": {"path": "/var/lib/kubelet/device-plugins"}}])
    node_has("3", "3")
    until(lambda: k("logs", "plugin").count("refused:") >= 3)

    model = Served("served", "one", resources={"limits": {WIDGET: 1}}).ready()
    same(model.ask("GET", "/env/WIDGETS"), (200, "w2"))
    # A container takes over the devices of an init container, and a finished pod holds none.
    pod("job", container("main", 2, "ls /mnt"), initContainers=[container("first", 1, "true")], restartPolicy="Never")
    says("job", "w0,w1 w0 w1 w2", "-c", "main")
    says("job", "w1", "-c", "first")
    until(lambda: "reset w0,w1" in k("logs", "plugin"))
    until(lambda: get("pod", "job")["status"]["phase"] == "Succeeded")

    with server_down(signal.SIGKILL):
        pass
    set_health("w1", "Unhealthy")
    node_has("3", "2")
    pod("second", container("main", 1))
    says("second", "w0")
    pod("third", container("main", 1))
    until(lambda: "Insufficient " + WIDGET in json.dumps(get("pod", "third")["status"]))
    k("delete", model.what)
    says("third", "w2")
    command = ["/usr/bin/python3", "-B", HERE + "/pod_resources.py", SOCKETS + "/kubelet.sock"]
    pod("exporter", {"name": "main", "image": "host", "command": command, "volumeMounts": [{"name": "sockets", "mountPath": SOCKETS}]},
        volumes=[{"name": "sockets", "hostPath": {"path": "/var/lib/kubelet/pod-resources", "type": "Directory"}}], restartPolicy="Never")
    says("exporter", f"second/main {WIDGET} w0 third/main {WIDGET} w2 allocatable w0 w2")

    if HAS_IMAGES:
        subprocess.run([ROOT + "/manifests/quickstart/containers/build-image", SCRATCH + "/image.tar"], check=True)
        k("image", "import", "--data-dir", os.environ["DATA"], SCRATCH + "/image.tar")
        set_health("w1", "Healthy")
        reader = container("main", 1, "head -c 3 /dev/widget | wc -c", "localhost/hello:1")
        pod("reader", reader, restartPolicy="Never")
        says("reader", "w1 3")
    k("delete", "pod", "plugin")
    node_has("3", "0")


for directory in (STATE, SOCKETS):
    os.mkdir(directory)
apply(runtime("stub"))
run([devices_are_counted_allocated_and_released])
