"""takeover.py MILLISECONDS...: times a scale-up after kill -9 of the active one of two kube-controller-managers, with
their default Lease, and compares that with Keelson's times. Kubernetes keeps its API server and its store meanwhile."""

import json
import pathlib
import random
import statistics
import subprocess
import sys
import time

import servers

ROUNDS: int = 3
DEPLOYMENTS: str = "/apis/apps/v1/namespaces/default/deployments"


def scale(server: servers.Server, replicas: int) -> None:
    server.request("PATCH", DEPLOYMENTS + "/web", {"spec": {"replicas": replicas}}, "application/merge-patch+json")
    servers.until("the pods", lambda: len(server.get("/api/v1/namespaces/default/pods")["items"]) == replicas, pause=0.05)


def measure(server: servers.Server, directory: str) -> list[float]:
    kubeconfig = pathlib.Path(directory, "kubeconfig")
    kubeconfig.write_text(json.dumps({
        "current-context": "test", "users": [{"name": "test", "user": {"token": servers.TOKEN}}],
        "clusters": [{"name": "test", "cluster": {"server": f"https://127.0.0.1:{server.port}", "insecure-skip-tls-verify": True}}],
        "contexts": [{"name": "test", "context": {"cluster": "test", "user": "test"}}]}))
    command: list[str] = [str(servers.KUBE_APISERVER.with_name("kube-controller-manager")), f"--kubeconfig={kubeconfig}",
                          "--secure-port=0", "--controllers=deployment,replicaset,serviceaccount"]
    labels: dict[str, str] = {"app": "web"}
    server.request("POST", DEPLOYMENTS, {"metadata": {"name": "web"}, "spec": {"selector": {"matchLabels": labels}, "template": {
        "metadata": {"labels": labels}, "spec": {"containers": [{"name": "web", "image": "web"}]}}}})
    managers: list[subprocess.Popen[bytes]] = [subprocess.Popen(command, stderr=subprocess.DEVNULL)]
    times: list[float] = []
    try:
        scale(server, 1)
        for number in range(ROUNDS):
            managers.append(subprocess.Popen(command, stderr=subprocess.DEVNULL))
            time.sleep(random.uniform(3, 5))
            began: float = time.monotonic()
            managers[number].kill()
            scale(server, number + 2)
            times.append(time.monotonic() - began)
    finally:
        for manager in managers:
            manager.kill()
            manager.wait()
    return times


with servers.kubernetes() as kubernetes, servers.scratch() as scratch:
    theirs: list[float] = measure(kubernetes, scratch)
ours: list[float] = [int(word) / 1e3 for word in sys.argv[1:]]
print("| until | Keelson: median, longest | Kubernetes: median, longest | ratio (target 0.3) |\n|---|---|---|---|")
print("| the new pod exists |", " | ".join(f"{statistics.median(side):.1f} s, {max(side):.1f} s" for side in (ours, theirs)),
      f"| {statistics.median(ours) / statistics.median(theirs):.2f} |")
