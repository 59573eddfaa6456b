"""Simulates nodes against Keelson and against stock Kubernetes: `make benchmark-scale`.

The nodes are those of `nodesim`, and get the CPU time that the servers leave; that takes root. Beside the pods there are Services whose
endpoints change, and a NetworkPolicy for one pod in a hundred. No container runs. At the end the API server is killed and started again.
"""
import argparse
import asyncio
import itertools
import json
import os
import re
import resource
import socket
import ssl
import subprocess
import tempfile
import time

TLS = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
TLS.check_hostname, TLS.verify_mode = False, ssl.CERT_NONE
SERVICES = 100
SLICES = "/apis/discovery.k8s.io/v1/namespaces/default/endpointslices"
NODES_IN_A_PROCESS = 100
CREATORS = 16
RESTART_SECONDS_MAX = 300
# Creators that run further ahead of the nodes take their CPU, until those of one process miss their heartbeats.
PENDING_MAX = 50
CGROUPS = "/sys/fs/cgroup/cpu" if os.path.exists("/sys/fs/cgroup/cpu/cpu.shares") else "/sys/fs/cgroup"
# Each node is a thread, so a low priority of each would leave a thousand of them most of the machine.
IDLE_CGROUP = f"{CGROUPS}/keelson-scale-{os.getpid()}"
BESIDE = ["sh", "-c", 'echo $$ > "$0/cgroup.procs" && exec "$@"', IDLE_CGROUP]


class Connection:
    """HTTP/1.1, one request at a time."""

    def __init__(self, port, latencies, token="token"):
        self.token = token
        self.port, self.latencies, self.lock, self.writer = port, latencies, asyncio.Lock(), None

    async def send(self, method, path, body=None):
        if self.writer is None or self.reader.at_eof():
            self.reader, self.writer = await asyncio.open_connection("127.0.0.1", self.port, ssl=TLS)
        data = json.dumps(body).encode() if body else b""
        kind = "merge-patch+json" if method == "PATCH" else "json"
        self.began = time.monotonic()
        self.writer.write(
            f"{method} {path} HTTP/1.1\r\nHost: localhost\r\nAuthorization: Bearer {self.token}\r\n"
            f"Content-Type: application/{kind}\r\nContent-Length: {len(data)}\r\n\r\n".encode() + data)
        head = (await self.reader.readuntil(b"\r\n\r\n")).lower()
        return int(head[9:12]), head

    async def pieces(self, head):
        if b"content-length:" in head:
            yield await self.reader.readexactly(int(head.split(b"content-length:")[1].split()[0]))
            return
        size = 1
        while size:
            size = int(await self.reader.readline(), 16)
            yield (await self.reader.readexactly(size + 2))[:-2]

    async def call(self, method, path, body=None):
        async with self.lock:
            began = None
            while True:
                status, head = await self.send(method, path, body)
                began = began or self.began
                text = b"".join([piece async for piece in self.pieces(head)])
                if status != 429:
                    break
                await asyncio.sleep(1)
            self.latencies.append(time.monotonic() - began)
        if status >= 300:
            raise RuntimeError(f"{method} {path}: {status} {text[:300]}")
        return text


def endpoints(version):
    return [{"addresses": [f"12.0.0.{number + 1}"], "conditions": {"ready": number != version % 10}} for number in range(10)]


class Simulation:
    def __init__(self, port, nodes, options, nodesim):
        self.nodesim = nodesim
        self.port, self.nodes, self.options, self.pods = port, nodes, options, nodes * options.pods
        self.latencies, self.tasks, self.simulators = [], [], []
        self.created, self.running = 0, 0

    def connection(self):
        return Connection(self.port, self.latencies)

    async def prepare(self, api):
        await api.call("POST", "/api/v1/namespaces", {"metadata": {"name": "guarded"}})
        await api.call("POST", "/apis/networking.k8s.io/v1/namespaces/guarded/networkpolicies", {
            "metadata": {"name": "own"}, "spec": {"podSelector": {}, "ingress": [{"from": [{"podSelector": {}}]}]}})
        for number in range(SERVICES):
            await api.call("POST", "/api/v1/namespaces/default/services", {
                "metadata": {"name": f"s-{number}"}, "spec": {"ports": [{"port": 80}]}})
            await api.call("POST", SLICES, {
                "metadata": {"name": f"s-{number}", "labels": {"kubernetes.io/service-name": f"s-{number}"}},
                "addressType": "IPv4", "ports": [{"port": 80}], "endpoints": endpoints(0)})

    async def credentials(self, api):
        if not os.path.exists("client-ca.crt"):
            created = await api.call("POST", "/keelson/v1/tokens", {"role": "agent", "ttlSeconds": 86400})
            return ["--token", json.loads(created)["token"]]
        # What kube-proxy and a network plugin read with their own accounts.
        rbac = "rbac.authorization.k8s.io"
        await api.call("POST", f"/apis/{rbac}/v1/clusterroles", {"metadata": {"name": "agent"}, "rules": [
            {"apiGroups": ["*"], "resources": ["*"], "verbs": ["list", "watch"]}]})
        await api.call("POST", f"/apis/{rbac}/v1/clusterrolebindings", {
            "metadata": {"name": "agent"}, "roleRef": {"apiGroup": rbac, "kind": "ClusterRole", "name": "agent"},
            "subjects": [{"apiGroup": rbac, "kind": "Group", "name": "system:nodes"}]})
        return ["--client-ca", "client-ca", "--server-ca", "pki/apiserver.crt"]

    async def start_nodes(self, flags):
        """All register before any lists the others, and few start at a time."""
        async def expect(simulator, word):
            if await simulator.stdout.readline() != word:
                raise RuntimeError("a simulator has ended")

        async def register(first):
            async with turns:
                self.simulators.append(await asyncio.create_subprocess_exec(
                    *BESIDE, self.nodesim, "--server", f"https://127.0.0.1:{self.port}", "--first", str(first),
                    "--count", str(min(NODES_IN_A_PROCESS, self.nodes - first)), *flags,
                    stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=open("log", "a")))
                await expect(self.simulators[-1], b"registered\n")

        async def watch(simulator):
            async with turns:
                simulator.stdin.write(b"\n")
                await expect(simulator, b"watching\n")
            self.tasks.append(asyncio.create_task(self.count_pods(simulator)))

        turns = asyncio.Semaphore(5)
        await asyncio.gather(*map(register, range(0, self.nodes, NODES_IN_A_PROCESS)))
        await asyncio.gather(*map(watch, self.simulators))

    async def count_pods(self, simulator):
        while dots := await simulator.stdout.read(4096):
            self.running += len(dots)
        raise RuntimeError("a simulator has ended")

    async def change_endpoints(self):
        api = self.connection()
        for number in itertools.count():
            await api.call("PATCH", f"{SLICES}/s-{number % SERVICES}", {"endpoints": endpoints(number // SERVICES + 1)})
            await asyncio.sleep(1)

    async def read(self):
        api = self.connection()
        for number in itertools.count():
            await api.call("GET", f"/api/v1/nodes/node-{number % self.nodes}")
            await asyncio.sleep(0.05)

    async def create_pods(self, numbers):
        api = self.connection()
        for number in numbers:
            while self.created > self.running + PENDING_MAX:
                await asyncio.sleep(0.02)
            await api.call("POST", f"/api/v1/namespaces/{'default' if number % 100 else 'guarded'}/pods", {
                "apiVersion": "v1", "kind": "Pod", "metadata": {"name": f"pod-{number}"},
                "spec": {"automountServiceAccountToken": False, "containers": [{
                    "name": "c", "image": "pause",
                    "resources": {"requests": {"cpu": "100m", "memory": "128Mi"}}}]}})
            self.created += 1

    async def load(self, numbers, seconds):
        """Creates pods, and returns when they run or the time is up."""
        deadline, total = time.monotonic() + seconds, self.created + len(numbers)
        creators = [self.create_pods(numbers[first::CREATORS]) for first in range(CREATORS)]
        work = list(map(asyncio.create_task, [self.change_endpoints(), self.read(), *creators]))
        try:
            while self.running < total and time.monotonic() < deadline:
                await asyncio.sleep(0.1)
                for task in self.tasks + work:
                    if task.done():
                        task.result()
        finally:
            for task in work:
                task.cancel()
        return self.running >= total

    async def restart(self, servers):
        """The seconds from a kill of the API server until as many new pods run as there are nodes, and all nodes are ready."""
        began = time.monotonic()
        index = next(index for index, server in enumerate(servers) if f"{self.port}" in " ".join(server.args))
        servers[index].kill()
        servers[index].wait()
        servers[index] = start(servers[index].args)
        await self.until_ready()
        is_done = await self.load(range(self.pods, self.pods + self.nodes), RESTART_SECONDS_MAX)
        while is_done and time.monotonic() - began < RESTART_SECONDS_MAX:
            nodes = json.loads(await self.connection().call("GET", "/api/v1/nodes"))["items"]
            if all(node["status"]["conditions"][0]["status"] == "True" for node in nodes):
                result = f"{time.monotonic() - began:.1f}, with {cpu_seconds(servers[index:index + 1]):.1f} of the server's CPU"
                counts = re.findall(rb"^apiserver_tls_handshakes_total.resumed=.(\w+).. (\d+)", await self.connection().call("GET", "/metrics"), re.MULTILINE)
                return result + "".join(f", {int(count)} {'resumed' if kind == b'true' else 'full'} handshakes" for kind, count in counts)
            await asyncio.sleep(3)
        return f"over {RESTART_SECONDS_MAX}"

    async def run(self, servers):
        os.mkdir(IDLE_CGROUP)
        try:
            with open(f"{IDLE_CGROUP}/cpu.idle", "w") as file:
                file.write("1")
            return await self.measure(servers)
        finally:
            for task in self.tasks:
                task.cancel()
            for simulator in self.simulators:
                if simulator.returncode is None:
                    simulator.kill()
                await simulator.wait()
            os.rmdir(IDLE_CGROUP)

    async def until_ready(self):
        deadline = time.monotonic() + RESTART_SECONDS_MAX
        while time.monotonic() < deadline:
            try:
                api = self.connection()
                await api.call("GET", "/api/v1/namespaces/kube-node-lease")
                await api.call("GET", "/readyz")
                return api
            except (OSError, RuntimeError, asyncio.IncompleteReadError):
                await asyncio.sleep(0.2)
        raise RuntimeError("the API server is not ready")

    async def measure(self, servers):
        api = await self.until_ready()
        await self.prepare(api)
        await self.start_nodes(await self.credentials(api))
        await asyncio.sleep(15)
        spent = cpu_seconds(servers)
        await asyncio.sleep(20)
        beat = f"{(cpu_seconds(servers) - spent) * 1e3 / (2 * self.nodes):.2f}"
        if not self.pods:
            return f"0 | | | {peak_mebibytes(servers):.0f} | | {beat} |"
        self.latencies.clear()
        began, spent = time.monotonic(), cpu_seconds(servers)
        await self.load(range(self.pods), self.options.seconds)
        if not self.running:
            raise RuntimeError("no pod was scheduled")
        row = (f"{self.running} of {self.pods} | {self.running / (time.monotonic() - began):.0f} | "
               f"{sorted(self.latencies)[len(self.latencies) * 99 // 100] * 1e3:.0f} | "
               f"{peak_mebibytes(servers):.0f} | {(cpu_seconds(servers) - spent) * 1e3 / self.running:.2f} | {beat}")
        print(row, file=open("log", "a"), flush=True)
        return f"{row} | {await self.restart(servers)}"


def start(command):
    return subprocess.Popen(command, stderr=open("log", "a"))


def with_children(servers):
    pids = [str(server.pid) for server in servers]
    return pids + subprocess.run(["pgrep", "--parent", ",".join(pids)], capture_output=True, text=True).stdout.split()


def cpu_seconds(servers):
    fields = [open(f"/proc/{pid}/stat").read().rsplit(")", 1)[1].split() for pid in with_children(servers)]
    return sum(int(field[11]) + int(field[12]) for field in fields) / os.sysconf("SC_CLK_TCK")


def peak_mebibytes(servers):
    texts = [open(f"/proc/{pid}/status").read() for pid in with_children(servers)]
    return sum(int(text.split("VmHWM:")[1].split()[0]) for text in texts) / 1024


def free_port():
    with socket.socket() as probe:
        probe.bind(("127.0.0.1", 0))
        return probe.getsockname()[1]


def previous(options, port):
    return keelson(options, port, options.previous)


def keelson(options, port, program=None):
    return [f"{program or options.keelson} server --data-dir data --api-listen 127.0.0.1:{port} "
            "--token-auth-file tokens --roles store,api,controllers"]


def kubernetes(options, port):
    """etcd, the API server and the scheduler without its client's rate limit. No controller manager."""
    store, peers = (f"http://127.0.0.1:{free_port()}" for _ in range(2))
    subprocess.run("openssl genrsa -out key 2048".split(), check=True, capture_output=True)
    subprocess.run("openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=nodes "
                   "-keyout client-ca.key -out client-ca.crt".split(), check=True, capture_output=True)
    with open("kubeconfig", "w") as file:
        json.dump({"clusters": [{"name": "c", "cluster": {
                      "server": f"https://127.0.0.1:{port}", "insecure-skip-tls-verify": True}}],
                   "users": [{"name": "u", "user": {"token": "token"}}], "current-context": "c",
                   "contexts": [{"name": "c", "context": {"cluster": "c", "user": "u"}}]}, file)
    return [
        f"{options.etcd} --data-dir data --listen-client-urls {store} "
        f"--advertise-client-urls {store} --listen-peer-urls {peers}",
        f"{options.tools}/kubernetes/bin/kube-apiserver --etcd-servers {store} --cert-dir pki "
        f"--bind-address 127.0.0.1 --advertise-address 192.0.2.1 --endpoint-reconciler-type none "
        f"--secure-port {port} --token-auth-file tokens --client-ca-file client-ca.crt --authorization-mode Node,RBAC "
        "--service-account-issuer local --service-account-key-file key --service-account-signing-key-file key "
        "--service-cluster-ip-range 10.96.0.0/16 --disable-admission-plugins ServiceAccount,TaintNodesByCondition",
        f"{options.tools}/kubernetes/bin/kube-scheduler --kubeconfig kubeconfig --secure-port 0 "
        "--leader-elect=false --kube-api-qps 5000 --kube-api-burst 5000"]


def measure(system, nodes, options):
    with tempfile.TemporaryDirectory() as directory:
        os.chdir(directory)
        with open("tokens", "w") as file:
            file.write("token,admin,1,system:masters\n")
        port, servers = free_port(), []
        try:
            for command in system(options, port):
                if "kube-scheduler" in command:
                    # It backs off for long from an API server that is not there yet.
                    time.sleep(8)
                servers.append(start(command.split()))
            nodesim = system is previous and options.previous_nodesim or options.nodesim
            return asyncio.run(Simulation(port, nodes, options, nodesim).run(servers))
        except Exception:
            print(open("log").read()[-2000:])
            raise
        finally:
            for server in servers:
                server.kill()
                server.wait()
            os.chdir("/")


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--keelson", type=os.path.abspath, required=True)
    parser.add_argument("--nodesim", type=os.path.abspath, required=True)
    parser.add_argument("--previous", type=os.path.abspath, help="an earlier release, to run as well")
    parser.add_argument("--previous-nodesim", type=os.path.abspath, help="its agents; by default it gets today's")
    parser.add_argument("--tools", type=os.path.abspath, help="where `make tools` put Kubernetes")
    parser.add_argument("--etcd", type=os.path.abspath, help="the program under Kubernetes")
    parser.add_argument("--pods", type=int, default=30, help="for each node")
    parser.add_argument("--seconds", type=int, default=1800, help="after which a run is cut short")
    parser.add_argument("--peer-nodes-max", type=int, default=1000, help="the largest run of Kubernetes")
    parser.add_argument("--only", choices=["keelson", "previous", "kubernetes"])
    parser.add_argument("nodes", type=int, nargs="+")
    options = parser.parse_args()
    resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)
    print("| system | nodes | pods running | pods a second | API p99, ms | peak memory, MiB | CPU for each pod, ms "
          "| CPU for each heartbeat, ms | restart, s |")
    print("|---|---|---|---|---|---|---|---|---|")
    for system in [keelson] + ([previous] if options.previous else []) + ([kubernetes] if options.tools else []):
        for nodes in options.nodes if options.only in (None, system.__name__) else []:
            if system is kubernetes and nodes > options.peer_nodes_max:
                continue
            print(f"| {system.__name__} | {nodes} | {measure(system, nodes, options)} |", flush=True)


if __name__ == "__main__":
    main()
