"""One user's latency while another floods the API: `make benchmark-fairness`.

The flood lists 2,000 ConfigMaps of 1 KB on half of its connections and patches on the others, and
ignores Retry-After. It runs in a process of its own at the lowest priority, as it stands for another
machine. Meanwhile one user gets and patches an object, and a node renews its Lease each second.
"""
import argparse
import asyncio
import collections
import multiprocessing
import os
import resource
import socket
import subprocess
import tempfile
import time

from scale import LEASES, Connection

TOKENS = 'token,admin,1,system:masters\nflood,flood,2\nquiet,quiet,3\nnode,system:node:n,4,system:nodes\n'
OBJECTS = 2000


def maps(namespace):
    return f"/api/v1/namespaces/{namespace}/configmaps"


async def prepare(port):
    admin = Connection(port, [])
    for _ in range(600):
        try:
            await admin.call("GET", "/readyz")
            break
        except (OSError, RuntimeError):
            await asyncio.sleep(0.2)
    for user, count in [("flood", OBJECTS), ("quiet", 1)]:
        await admin.call("POST", "/api/v1/namespaces", {"metadata": {"name": user}})
        await admin.call("POST", f"/apis/rbac.authorization.k8s.io/v1/namespaces/{user}/rolebindings", {
            "metadata": {"name": user}, "roleRef": {"kind": "ClusterRole", "name": "edit"},
            "subjects": [{"kind": "User", "name": user}]})
        creators = [Connection(port, []) for _ in range(16)]
        await asyncio.gather(*(
            creators[index % 16].call("POST", maps(user), {"metadata": {"name": f"m{index}"}, "data": {"a": "x" * 1000}})
            for index in range(count)))
    await admin.call("POST", LEASES, {"metadata": {"name": "n"}, "spec": {"holderIdentity": "n"}})


def flood(port, connections, ready, done):
    statuses = collections.Counter()

    async def client(index, connection):
        while True:
            patch = ("PATCH", f"{maps('flood')}/m{index}", {"data": {"b": str(time.monotonic())}})
            status, head = await connection.send(*(patch if index % 2 else ("GET", maps("flood"))))
            async for _ in connection.pieces(head):
                pass
            statuses["patch" if index % 2 else "list", status] += 1

    async def run():
        opened = []
        for _ in range(connections):
            connection = Connection(port, [], "flood")
            await connection.call("GET", "/livez")
            opened.append(connection)
        clients = [asyncio.create_task(client(*pair)) for pair in enumerate(opened)]
        os.nice(19)
        ready.set()
        while not done.is_set():
            await asyncio.sleep(0.2)
        print("flood:", dict(statuses), "lost connections:", sum(task.done() for task in clients))

    asyncio.run(run())


async def measure(port, seconds):
    """The latencies of gets, patches and lease renewals."""
    gets, patches, renewals = [], [], []
    end = time.monotonic() + seconds

    async def repeat(token, latencies, pause, method, path):
        connection = Connection(port, latencies, token)
        while time.monotonic() < end:
            change = {"metadata": {"annotations": {"at": str(time.monotonic())}}}
            await connection.call(method, path, change if method == "PATCH" else None)
            await asyncio.sleep(pause)

    await asyncio.gather(repeat("quiet", gets, 0.02, "GET", maps("quiet") + "/m0"),
                         repeat("quiet", patches, 0.03, "PATCH", maps("quiet") + "/m0"),
                         repeat("node", renewals, 1, "PATCH", LEASES + "/n"))
    return {"get": gets, "patch": patches, "lease": renewals}


def percentile(latencies, share):
    return 1000 * sorted(latencies)[int(len(latencies) * share)]


def peak_mib(process):
    with open(f"/proc/{process.pid}/status") as file:
        return next(int(line.split()[1]) // 1024 for line in file if line.startswith("VmHWM"))


def free_port():
    with socket.socket() as probe:
        probe.bind(("127.0.0.1", 0))
        return probe.getsockname()[1]


def compare(server, port, arguments):
    asyncio.run(prepare(port))
    idle = asyncio.run(measure(port, arguments.seconds))
    before = peak_mib(server)
    ready, done = multiprocessing.Event(), multiprocessing.Event()
    flooder = multiprocessing.Process(target=flood, args=(port, arguments.connections, ready, done))
    flooder.start()
    try:
        ready.wait()
        loaded = asyncio.run(measure(port, arguments.seconds))
    finally:
        done.set()
        flooder.join()
    for name in idle:
        median, quiet, busy = (percentile(idle[name], 0.5), percentile(idle[name], 0.99),
                               percentile(loaded[name], 0.99))
        print(f"{name}: p50 {median:.1f} -> {percentile(loaded[name], 0.5):.1f} ms, "
              f"p99 {quiet:.1f} -> {busy:.1f} ms ({busy / quiet:.1f}x)")
    print(f"peak memory: {before} -> {peak_mib(server)} MiB")


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--keelson", required=True)
    parser.add_argument("--seconds", type=int, default=30)
    parser.add_argument("--connections", type=int, default=500)
    arguments = parser.parse_args()
    resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)
    with tempfile.TemporaryDirectory() as directory:
        with open(directory + "/tokens", "w") as file:
            file.write(TOKENS)
        port, store = free_port(), f"http://127.0.0.1:{free_port()}"
        server = subprocess.Popen(
            [os.path.abspath(arguments.keelson), "server", "--data-dir", "data", "--roles", "store,api,controllers",
             "--api-listen", f"127.0.0.1:{port}", "--token-auth-file", "tokens", "--listen-client-urls", store,
             "--advertise-client-urls", store], cwd=directory, stderr=subprocess.DEVNULL)
        try:
            compare(server, port, arguments)
        finally:
            server.kill()
            server.wait()


if __name__ == "__main__":
    main()
