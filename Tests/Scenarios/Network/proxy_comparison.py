"""proxy_comparison.py FIRST COUNT DELAY: the sequences of proxy-comparison.sh.

Each seed is one Service, whose fields and endpoints change in steps. After each step the same clients call it in both
networks. Keelson differs on purpose in one way: an endpoint may see the client's address where kube-proxy hides it.
"""
import asyncio
import collections
import contextlib
import json
import os
import random
import subprocess
import sys
import time

from proxy_network import ADDRESSES, ENDPOINTS, PORT, Client, Network

STEPS, PATHS, BATCH = 4, 6, 25
CLIENTS = ["pod11", "pod21", "node1", "node2", "outside", "outside"]
CONDITIONS = {
    "ready": {"ready": True, "serving": True, "terminating": False},
    "starting": {"ready": False, "serving": False, "terminating": False},
    "terminating": {"ready": False, "serving": True, "terminating": True},
    "stopped": {"ready": False, "serving": False, "terminating": True},
}
FIELDS = {
    "type": ["ClusterIP", "NodePort", "LoadBalancer", "LoadBalancer"],
    "internalTrafficPolicy": ["Cluster", "Cluster", "Local"],
    "externalTrafficPolicy": ["Cluster", "Local"],
    "sessionAffinity": ["None", "None", "ClientIP"],
    "hasExternalIP": [False, True],
    "sourceRanges": [None, None, None, ["10.9.0.9/32"], ["10.244.0.0/16", "10.9.0.1/32"]],
}
KEELSON, STOCK = NETWORKS = Network(""), Network("twin-")
differences, transfers, seen = [], [], collections.Counter()


async def keelson(*arguments, objects=()):
    text = "\n---\n".join(map(json.dumps, objects))
    await asyncio.to_thread(subprocess.run, [os.environ["KEELSON"], *arguments], input=text, text=True, check=True, stdout=subprocess.DEVNULL)


class Sequence:
    def __init__(self, seed, number):
        self.name, self.number, self.random = f"seed-{seed}", number, random.Random(seed)
        self.protocol = self.random.choice(["TCP", "TCP", "UDP"])
        self.fields = {name: self.random.choice(values) for name, values in FIELDS.items()}
        self.endpoints, self.open, self.has_transfer, self.cluster_ip = {}, [], False, None

    def change(self):
        for name in self.random.sample(sorted(FIELDS), self.random.choice([0, 1, 2])):
            self.fields[name] = self.random.choice(FIELDS[name])
        names = self.random.sample(sorted(ENDPOINTS), self.random.choice([0, 1, 1, 2, 2, 3, 4]))
        self.endpoints = {name: self.random.choice(["ready"] * 4 + ["terminating", *CONDITIONS]) for name in names}

    def targets(self):
        port, host = 1000 + self.number, 1 + self.number % 250
        targets = {"cluster": (self.cluster_ip, port)}
        if self.fields["type"] != "ClusterIP":
            targets |= {node: (ADDRESSES[node], 30000 + self.number % 1000) for node in ("node1", "node2")}
        if self.fields["type"] == "LoadBalancer":
            targets["balancer"] = (f"198.51.100.{host}", port)
        if self.fields["hasExternalIP"]:
            targets["external"] = (f"203.0.113.{host}", port)
        return targets

    def objects(self):
        targets = self.targets()
        port = {"port": targets["cluster"][1], "protocol": self.protocol}
        spec = {name: self.fields[name] for name in ("type", "internalTrafficPolicy", "sessionAffinity")} | {"ports": [port]}
        if len(targets) > 1:
            spec["externalTrafficPolicy"] = self.fields["externalTrafficPolicy"]
        if "node1" in targets:
            port["nodePort"] = targets["node1"][1]
        if "external" in targets:
            spec["externalIPs"] = [targets["external"][0]]
        if "balancer" in targets:
            spec["loadBalancerSourceRanges"] = self.fields["sourceRanges"]
            if spec["externalTrafficPolicy"] == "Local":
                spec["healthCheckNodePort"] = port["nodePort"] + 1000
        metadata = {"name": self.name, "labels": {"kubernetes.io/service-name": self.name, "seeded": "yes"}}
        endpoints = [
            {"addresses": [ENDPOINTS[name]], "conditions": CONDITIONS[state], "nodeName": name if "node" in name else "node" + name[3]}
            for name, state in self.endpoints.items()]
        return [
            {"apiVersion": "v1", "kind": "Service", "metadata": metadata, "spec": spec},
            {"apiVersion": "discovery.k8s.io/v1", "kind": "EndpointSlice", "metadata": metadata, "addressType": "IPv4",
             "ports": [{"name": "", "port": PORT, "protocol": self.protocol}], "endpoints": endpoints}]

    async def publish_address(self):
        if balancer := self.targets().get("balancer"):
            status = {"status": {"loadBalancer": {"ingress": [{"ip": balancer[0]}]}}}
            await keelson("patch", "service", self.name, "--subresource=status", "--type=merge", "-p", json.dumps(status))

    def differs(self, path, text):
        differences.append(f"{self.name}: {path[0]} -> {path[1]} over {self.protocol}: {text}\n    {self.fields}\n    {self.endpoints}")

    def client(self, network, path):
        return Client(network, path[0], self.protocol, self.targets()[path[1]])

    async def observe(self, network, path, count, seconds):
        answers = set()
        for _ in range(count):
            with contextlib.closing(self.client(network, path)) as client:
                answers.add(await client.ask(seconds))
            if ("silent", None) in answers:
                break
        return answers

    def difference(self, path, ours, theirs):
        def outcome(answers):
            names = sorted({name for name, _ in answers})
            is_sticky = self.fields["sessionAffinity"] == "ClientIP" and len(names) == 1 and self.serves(names[0])
            return "one endpoint" if is_sticky else names

        if outcome(ours) != outcome(theirs):
            return f"Keelson has {outcome(ours)}, and kube-proxy {outcome(theirs)}"
        # A node has several addresses, so only the other clients can be recognised.
        address = ADDRESSES[path[0]]
        hidden = [name for name, source in ours if source != address and (name, address) in theirs]
        return f"Keelson hides the client's address from {hidden}" if hidden and "node" not in path[0] else None

    def serves(self, name):
        return self.endpoints.get(name) in ("ready", "terminating")

    async def compare(self, path):
        """Returns whether the path leads to an endpoint. Chance or a busy machine can spoil a small sample, so it is repeated."""
        for count, seconds in ((12, 1), (80, 3), (80, 10)):
            ours, theirs = await asyncio.gather(*(self.observe(network, path, count, seconds) for network in NETWORKS))
            if not (text := self.difference(path, ours, theirs)):
                seen.update({name if source is None else "answered" for name, source in theirs})
                return all(source for _, source in theirs)
        self.differs(path, text)
        return False

    async def compare_open(self, path, clients):
        """A connection of an earlier step lives on, and a UDP flow moves to an endpoint that serves."""
        if self.protocol == "UDP" and not (path[1] in self.targets() and await self.compare(path)):
            return
        for _ in range(5):
            ours, theirs = [name for name, _ in await asyncio.gather(*(client.ask(3) for client in clients))]
            works = self.serves if self.protocol == "UDP" else ENDPOINTS.__contains__
            if works(ours) and works(theirs):
                break
            await asyncio.sleep(1)
        seen["open " + self.protocol] += works(theirs)
        if works(ours) != works(theirs):
            self.differs(path, f"an open connection has {ours} with Keelson, and {theirs} with kube-proxy")

    async def compare_health(self, node):
        async def status(network):
            target = (ADDRESSES[node], self.objects()[0]["spec"]["healthCheckNodePort"])
            with contextlib.closing(Client(network, "outside", "TCP", target)) as client, contextlib.suppress(OSError):
                await client.send(b"GET /healthz HTTP/1.1\r\nHost: node\r\n\r\n")
                return (await client.receive()).split()[1:2]

        for _ in range(10):
            if (ours := await status(KEELSON)) == (theirs := await status(STOCK)):
                return seen.update(["health check"])
            await asyncio.sleep(1)
        self.differs(("outside", node), f"the health check has {ours} with Keelson, and {theirs} with kube-proxy")

    async def transfer(self, path, clients):
        data = os.urandom(2 << 20)
        received = await asyncio.gather(*(client.echo(data, int(sys.argv[3])) for client in clients))
        seen["transfer"] += 1
        if received != [data, data]:
            self.differs(path, f"a half-closed transfer returns {len(received[0])} bytes with Keelson, and {len(received[1])} with kube-proxy")
        for client in clients:
            client.close()

    async def connect(self, path, seconds):
        clients = [self.client(network, path) for network in NETWORKS]
        await asyncio.gather(*(client.ask(seconds) for client in clients))
        return path, clients

    async def check(self):
        paths = [(client, target) for client in CLIENTS for target in self.targets() if (client, target) != ("outside", "cluster")]
        paths = self.random.sample(paths, min(PATHS, len(paths)))
        checks = [self.compare(path) for path in paths] + [self.compare_open(*flow) for flow in self.open]
        if "healthCheckNodePort" in self.objects()[0]["spec"]:
            checks += [self.compare_health(node) for node in ("node1", "node2")]
        working = [path for path, works in zip(paths, await asyncio.gather(*checks)) if works]
        if self.protocol == "UDP":
            self.open.append(await self.connect(paths[0], 0.3))
        elif working:
            self.open.append(await self.connect(working[0], 30))
            if not self.has_transfer:
                self.has_transfer = True
                path = min(working, key=lambda path: path[0] != "outside")
                transfers.append(asyncio.create_task(self.transfer(*await self.connect(path, 30))))


async def await_rules(sequences):
    """Both proxies apply changes in their order, so all are in force once a new Service answers on every node."""
    marker = Sequence(time.time_ns(), 0)
    marker.protocol, marker.endpoints = "TCP", {"pod12": "ready"}
    marker.fields = {name: values[0] for name, values in FIELDS.items()}
    await keelson("create", "-f", "-", objects=marker.objects())
    services = json.loads(subprocess.check_output([os.environ["KEELSON"], "get", "services", "-o", "json"]))["items"]
    addresses = {service["metadata"]["name"]: service["spec"]["clusterIP"] for service in services}
    for sequence in [marker, *sequences]:
        sequence.cluster_ip = addresses[sequence.name]
    async with asyncio.timeout(int(os.environ["PATIENCE"])):
        for network in NETWORKS:
            for client in ("pod11", "pod21"):
                while (await marker.observe(network, (client, "cluster"), 1, 0.5)).pop()[0] != "pod12":
                    await asyncio.sleep(0.1)


async def main(first, count):
    for network in NETWORKS:
        await network.serve()
    for start in range(0, count, BATCH):
        sequences = [Sequence(first + number, number) for number in range(start, min(count, start + BATCH))]
        for step in range(STEPS):
            for sequence in sequences:
                sequence.change()
            await keelson("replace" if step else "create", "-f", "-", objects=[item for sequence in sequences for item in sequence.objects()])
            for sequence in sequences:
                await sequence.publish_address()
            await await_rules(sequences)
            await asyncio.gather(*(sequence.check() for sequence in sequences))
            if differences:
                break
        for client in (client for sequence in sequences for _, clients in sequence.open for client in clients):
            client.close()
        await keelson("delete", "services,endpointslices", "-l", "seeded", "--wait=false")
    await asyncio.gather(*transfers)
    print(*differences[:20], f"{len(differences)} differences in {count} sequences; compared: {dict(seen)}", sep="\n")
    return 1 if differences or not seen["answered"] else 0


sys.exit(asyncio.run(main(int(sys.argv[1]), int(sys.argv[2]))))
