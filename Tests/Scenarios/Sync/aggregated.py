"""An aggregated API that does not answer gets no request from a chart's commit, and so cannot slow it."""

import json
import pathlib
import socket
import time

from cases import Site
from world import WORK, Cluster, run, thing, until, workload, write

POLICY = write("policy.json", json.dumps({"apiVersion": "audit.k8s.io/v1", "kind": "Policy", "rules": [{"level": "Metadata", "verbs": ["get", "list"]}]}))
cluster = Cluster("main", "--audit-policy-file", POLICY, "--audit-log-path", WORK + "/audit")
site = Site(cluster, "shop")
# The stand-in node's pods accept connections, and say nothing.
run("ip", "address", "add", "192.0.2.9/32", "dev", "lo")
listener = socket.create_server(("192.0.2.9", 80), backlog=1_000)


def timed(what, work):
    start = time.monotonic()
    work()
    print(f"{what}: {time.monotonic() - start:.1f} s", flush=True)


def chart(text):
    return {"Chart.yaml": "{apiVersion: v2, name: shop, version: 1.0.0}", "templates/settings.yaml": json.dumps(thing("ConfigMap", "settings", data={"text": text}))}


site.commit(files=chart("first"))
site.add()
timed("a commit", lambda: site.push(files=chart("second")))
cluster.create(workload("extension"), "default")
cluster.create(thing("Service", "extension", spec={"selector": {"app": "extension"}, "ports": [{"port": 443, "targetPort": 80}]}), "default")
SERVICES = "/apis/apiregistration.k8s.io/v1/apiservices"
cluster.call("POST", SERVICES, {"apiVersion": "apiregistration.k8s.io/v1", "kind": "APIService", "metadata": {"name": "v1.silent.example.org"}, "spec": {
    "group": "silent.example.org", "version": "v1", "groupPriorityMinimum": 100, "versionPriority": 100, "insecureSkipTLSVerify": True,
    "service": {"namespace": "default", "name": "extension"}}})
until("its condition", lambda: cluster.get(SERVICES + "/v1.silent.example.org")["status"]["conditions"], ignoring=KeyError)
timed("a commit beside the silent API", lambda: site.push(files=chart("third")))
assert site.get("ConfigMap", "settings")["data"] == {"text": "third"}
events = [json.loads(line) for line in pathlib.Path(WORK, "audit").read_text().splitlines(keepends=True) if line.endswith("\n")]
assert any(event["requestURI"].startswith("/apis?") and "impersonatedUser" in event for event in events), "the log lacks Helm's discovery"
assert not [event for event in events if event["requestURI"].startswith("/apis/silent.example.org")]
for words in ("get", "pods"), ("api-resources",), ("status", "--brief"), ("drift", "--set", site.name):
    timed("keelson " + " ".join(words), lambda words=words: cluster.k(*words, code=None))
