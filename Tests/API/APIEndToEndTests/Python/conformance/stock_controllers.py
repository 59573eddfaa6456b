"""Runs a Deployment with stock kube-controller-manager and kube-scheduler on Keelson's API server.

Fails unless its pods are scheduled, garbage-collected with it, and neither log names a missing kind.
"""

import re
import sys

import servers

MISSING = re.compile(
    r"could not find the requested resource|no matches for|[Ff]ailed to (list|watch)"
    r"|unable to retrieve the complete list|does not allow this method|cannot be handled as"
    r"|unknown field|field label not supported")
DEPLOYMENTS = "/apis/apps/v1/namespaces/default/deployments"
PODS = "/api/v1/namespaces/default/pods"


def wait_for(what, condition):
    servers.until(what, condition, pause=0.3, patience=300)


def run_deployment(server):
    room = {"cpu": "4", "memory": "8Gi", "pods": "110"}
    node = {"metadata": {"name": "one"}, "status": {
        "capacity": room, "allocatable": room, "conditions": [{"type": "Ready", "status": "True"}]}}
    labels = {"app": "web"}
    deployment = {"metadata": {"name": "web"}, "spec": {
        "replicas": 3, "selector": {"matchLabels": labels},
        "template": {"metadata": {"labels": labels},
                     "spec": {"terminationGracePeriodSeconds": 0,
                              "containers": [{"name": "main", "image": "example.com/web:1"}]}}}}
    for path, object in (("/api/v1/nodes", node), (DEPLOYMENTS, deployment)):
        status, body, _ = server.request("POST", path, object)
        assert status == 201, body

    def pods():
        return server.get(PODS)["items"]

    wait_for("three scheduled pods",
             lambda: [pod["spec"].get("nodeName") for pod in pods()] == ["one"] * 3)
    for pod in pods():
        server.request(
            "PATCH", f"{PODS}/{pod['metadata']['name']}/status",
            {"status": {"phase": "Running", "conditions": [{"type": "Ready", "status": "True"}]}},
            "application/strategic-merge-patch+json")
    wait_for("the Deployment's status", lambda: server.get(DEPLOYMENTS + "/web")
             .get("status", {}).get("readyReplicas") == 3)
    server.request("DELETE", DEPLOYMENTS + "/web")
    wait_for("garbage collection", lambda: not pods())


def main(program):
    # No kubelet sends the node's heartbeats.
    with servers.keelson(program) as server, servers.stock_controllers(server, "--controllers=*,-node-lifecycle-controller") as log:
        run_deployment(server)
        complaints = [line for line in log.read_text().splitlines() if MISSING.search(line)]
        if complaints:
            sys.exit("\n".join(complaints[:20]))


if __name__ == "__main__":
    main(sys.argv[1])
