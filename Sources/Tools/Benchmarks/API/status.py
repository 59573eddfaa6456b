"""Times `keelson status` beside `keelson get pods -A`, on a healthy cluster and on one that is ten times as large.

Each application has a Deployment, a ReplicaSet, a ConfigMap, a Service and an EndpointSlice. No controller runs.
"""

import argparse
import statistics
import subprocess
import time
from typing import Any

import servers
import writes
from reads import PODS


def add_application(server: servers.Server, name: str, replicas: int) -> None:
    def create(version: str, resource: str, status: Any = None, owners: Any = None, **fields: Any) -> list[dict[str, Any]]:
        path = f"{servers.prefix(version)}/namespaces/default/{resource}"
        metadata = {"name": name, "ownerReferences": owners, "labels": {"kubernetes.io/service-name": name}}
        code, made, _ = server.request("POST", path, {"metadata": metadata, **fields})
        if code != 201:
            raise RuntimeError(made)
        if status:
            server.request("PATCH", f"{path}/{name}/status", {"status": status}, "application/merge-patch+json")
        return [{"apiVersion": version, "kind": made["kind"], "name": name, "uid": made["metadata"]["uid"], "controller": True}]

    labels, pod = {"app": name}, writes.pod(name)["spec"]
    pod["containers"][0]["envFrom"] = [{"configMapRef": {"name": name}}]
    spec = {"replicas": replicas, "selector": {"matchLabels": labels}, "template": {"metadata": {"labels": labels}, "spec": pod}}
    status = {"replicas": replicas, "readyReplicas": replicas, "observedGeneration": 1}
    owners = create("apps/v1", "replicasets", status, create("apps/v1", "deployments", status, spec=spec), spec=spec)
    names = [f"{name}-{number}" for number in range(replicas)]
    create("v1", "configmaps", data={"COLOUR": "blue"})
    create("v1", "services", spec={"selector": labels, "ports": [{"port": 8080}]})
    create("discovery.k8s.io/v1", "endpointslices", addressType="IPv4", endpoints=[
        {"addresses": ["10.0.0.1"], "conditions": {"ready": True}, "targetRef": {"kind": "Pod", "name": one}} for one in names])
    writes.run(server, lambda one: ("POST", PODS, "json", {"metadata": {"name": one, "labels": labels, "ownerReferences": owners}, "spec": pod}), names, 4)
    writes.run(server, writes.update_status, names, 4)


def milliseconds(command: list[str]) -> float:
    start = time.monotonic()
    subprocess.run(command, check=True, stdout=subprocess.DEVNULL)
    return 1000 * (time.monotonic() - start)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program")
    parser.add_argument("--pods", type=int, default=10_000)
    parser.add_argument("--replicas", type=int, default=50)
    options = parser.parse_args()
    port, made = servers.free_port(), 0
    with servers.scratch() as directory, servers.process([
            options.program, "server", "--roles=store,api", f"--data-dir={directory}/server", f"--api-listen=127.0.0.1:{port}",
            f"--token-auth-file={directory}/tokens"], directory) as child:
        server = servers.wait_until_ready(port, child)
        server.create_account("default")
        commands = [[options.program, *words.split(), f"--kubeconfig={directory}/server/kubeconfig"] for words in ("get pods -A", "status")]
        print("| pods | `get pods -A`, ms | `status`, ms | ratio |\n|---|---|---|---|")
        for pods in options.pods // 10, options.pods:
            while made < pods:
                add_application(server, f"app-{made}", options.replicas)
                made += options.replicas
            get, status = map(statistics.median, zip(*(list(map(milliseconds, commands)) for _ in range(7))))
            print(f"| {made:,} | {get:.0f} | {status:.0f} | {status / get:.2f} |")


if __name__ == "__main__":
    main()
