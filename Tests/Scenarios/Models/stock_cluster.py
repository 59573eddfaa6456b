"""Runs the Kubernetes of `make benchmark-containers` until the file `stop` appears, with the stand-ins' image and
a DNS server for its Services."""

import contextlib
import json
import os
import socket
import subprocess
import sys
import threading
import time
import types

import images
from serving import HERE, IMAGE, ROOT, SCRATCH, k

sys.path.append(ROOT + "/Sources/Tools/Benchmarks/Containers")
import compare

WORK, DATA, ADDRESS = SCRATCH + "/stock", os.environ["DATA"], "10.97.0.10"


def serve_names():
    """Answers for SERVICE.NAMESPACE.svc, and knows no other name."""
    with socket.socket(type=socket.SOCK_DGRAM) as server:
        server.bind((ADDRESS, 53))
        while True:
            query, client = server.recvfrom(512)
            labels, end = [], 12
            while query[end]:
                labels.append(query[end + 1:end + 1 + query[end]].decode())
                end += 1 + query[end]
            code, records = 3, []
            with contextlib.suppress(OSError):
                if labels[2:] == ["svc"]:
                    address = json.load(compare.send("GET", f"/api/v1/namespaces/{labels[1]}/services/{labels[0]}"))["spec"]["clusterIP"]
                    if address == "None":
                        subsets = json.load(compare.send("GET", f"/api/v1/namespaces/{labels[1]}/endpoints/{labels[0]}")).get("subsets", [])
                        address = next((one["ip"] for subset in subsets for one in subset.get("addresses", [])), "")
                    record = bytes.fromhex("c00c00010001000000010004") + socket.inet_aton(address)
                    code, records = 0, [record] * (query[end + 2] == 1)
            head = query[:2] + bytes([0x81, 0x80 | code, 0, 1, 0, len(records), 0, 0, 0, 0])
            server.sendto(head + query[12:end + 5] + b"".join(records), client)


stand_ins = {f"{HERE}/{name}": f"{HERE}/{name}" for name in ("stand_in.py", "llm_stand_in.py")}
images.write(WORK + "/image.tar", [IMAGE], {**images.python_files(), **stand_ins, "usr/bin/python3": images.PYTHON}, {"User": "1000"})
k("image", "import", "--data-dir", DATA, WORK + "/image.tar")
# An earlier cluster has left these mounts.
if not os.path.exists(WORK + "/tokens"):
    compare.protect_machine(WORK)
compare.run("ip", "address", "replace", ADDRESS + "/32", "dev", "lo")
compare.write(WORK + "/tokens", f'{compare.TOKEN},admin,1,"system:masters"\n')
cluster = compare.Cluster(types.SimpleNamespace(tools=ROOT + "/.build/tools"), WORK)
cluster.socket = DATA + "/node/runtime-endpoint"
try:
    subprocess.run(["cp", cluster.kubernetes(), WORK + "/admin"], check=True)
    cluster.wait()
    threading.Thread(target=serve_names, daemon=True).start()
    print("the cluster is ready", flush=True)
    while not os.path.exists(WORK + "/stop"):
        time.sleep(0.3)
finally:
    cluster.stop()
    with open("/proc/mounts") as mounts:
        for place in sorted((line.split()[1] for line in mounts), reverse=True):
            if place.startswith(WORK + "/"):
                subprocess.run(["umount", "--lazy", place], check=True)
    os.remove(WORK + "/admin")
