"""What one change of endpoints costs among many Services: `make benchmark-services`.

Each Service selects one pod of its own, which is never scheduled. A change flips a pod's readiness,
and lasts until the kernel's rules accept or refuse connections to the Service.
"""
import asyncio
import json
import random
import socket
import statistics
import sys
import time

from scale import Connection

PODS: str = "/api/v1/namespaces/default/pods"
SERVICES: str = "/api/v1/namespaces/default/services"
CLIENTS, CHANGES = 16, 200
# Every pod claims the bridge's address, on which this script listens.
ADDRESS, PORT = "10.244.0.1", 8080


async def set_ready(api: Connection, number: int, is_ready: bool) -> None:
    await api.call("PATCH", f"{PODS}/pod-{number}/status", {"status": {
        "phase": "Running", "podIP": ADDRESS, "conditions": [{"type": "Ready", "status": str(is_ready)}]}})


async def create(numbers: range, addresses: dict[int, str]) -> None:
    api: Connection = Connection(6443, [])
    for number in numbers:
        labels: dict[str, str] = {"team": "shop", "app": f"app-{number}"}
        await api.call("POST", PODS, {
            "metadata": {"name": f"pod-{number}", "labels": labels},
            "spec": {"schedulerName": "none", "containers": [{"name": "c", "image": "pause"}]}})
        await set_ready(api, number, True)
        service: bytes = await api.call("POST", SERVICES, {
            "metadata": {"name": f"service-{number}"},
            "spec": {"selector": labels, "ports": [{"port": 80, "targetPort": PORT}]}})
        addresses[number] = json.loads(service)["spec"]["clusterIP"]


async def until_reachable(address: str, wanted: bool) -> None:
    deadline: float = time.monotonic() + 600
    while time.monotonic() < deadline:
        with socket.socket() as probe:
            probe.settimeout(0.2)
            if (probe.connect_ex((address, 80)) == 0) == wanted:
                return
        await asyncio.sleep(0.001)
    raise SystemExit(f"the rules of {address} did not change")


def cpu_seconds(pid: str) -> float:
    """With the programs that it has run, such as nft."""
    with open(f"/proc/{pid}/stat") as file:
        return sum(map(int, file.read().rsplit(")", 1)[1].split()[11:15])) / 100


async def main(pid: str, counts: list[int]) -> None:
    listener = await asyncio.start_server(lambda _, writer: writer.close(), ADDRESS, PORT)
    addresses: dict[int, str] = {}
    print("| Services | median time of a change, ms | CPU for each, ms |\n|---|---|---|", flush=True)
    for count in counts:
        first: int = len(addresses)
        await asyncio.gather(*(create(range(first + n, count, CLIENTS), addresses) for n in range(CLIENTS)))
        for address in addresses.values():
            await until_reachable(address, True)
        await asyncio.sleep(5)
        api, times, spent = Connection(6443, []), [], cpu_seconds(pid)
        for number in random.Random(1).choices(range(count), k=CHANGES // 2):
            for is_ready in False, True:
                began: float = time.monotonic()
                await set_ready(api, number, is_ready)
                await until_reachable(addresses[number], is_ready)
                times.append(time.monotonic() - began)
                # The previous transaction of nft must have ended.
                await asyncio.sleep(0.03)
        spent = cpu_seconds(pid) - spent
        print(f"| {count:,} | {statistics.median(times) * 1e3:.1f} | {spent * 1e3 / CHANGES:.1f} |", flush=True)
    listener.close()


asyncio.run(main(sys.argv[1], sorted(map(int, sys.argv[2:]))))
