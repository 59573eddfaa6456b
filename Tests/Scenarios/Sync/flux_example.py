"""Syncs a checkout of fluxcd/flux2-kustomize-helm-example as it is, with the command of FROM-FLUX.md and from servers on loopback.

No image runs, so this script does what cert-manager would: it answers the webhooks, injects their CA, and marks the issuer as ready."""

import argparse
import base64
import http.server
import json
import pathlib
import re
import threading
import time

import hosts
from world import SETS, Cluster, Repository, run

parser = argparse.ArgumentParser(description=__doc__)
parser.add_argument("checkout", type=pathlib.Path)
parser.add_argument("packages", nargs="+", type=pathlib.Path, help="NAME-VERSION.tgz of each chart that it names")
parser.add_argument("--cluster", default="production", help="or staging")
options = parser.parse_args()
urls = {url for file in options.checkout.glob("[ai]*/**/*.yaml") for url in re.findall(r"(?m)^  url: (\S+)", file.read_text())}
hosts.serve({url: next(one for one in options.packages if one.name.startswith(url.rpartition("/")[2] + "-")) for url in urls}, ["cert-manager-webhook.cert-manager.svc"])
git = ["git", "--git-dir", Repository("fleet").directory, "--work-tree", options.checkout, "-c", "user.name=test", "-c", "user.email=test@example.org"]
run(*git, "add", "--all")
run(*git, "commit", "-qm", "example")
cluster = Cluster("main")


class Webhook(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        review = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        body = json.dumps({**review, "request": None, "response": {"uid": review["request"]["uid"], "allowed": True}}).encode()
        self.wfile.write(b"HTTP/1.0 200 OK\r\nContent-Type: application/json\r\nContent-Length: %d\r\n\r\n" % len(body) + body)


def stand_in():
    authority = base64.b64encode(pathlib.Path(hosts.CERTIFICATE).read_bytes()).decode()
    while True:
        for kind in "validating", "mutating":
            cluster.patch(f"/apis/admissionregistration.k8s.io/v1/{kind}webhookconfigurations/cert-manager-webhook",
                          {"webhooks": [{"name": "webhook.cert-manager.io", "clientConfig": {"caBundle": authority}}]}, "cainjector", "strategic-merge", (404, 409))
        cluster.patch("/apis/cert-manager.io/v1/clusterissuers/letsencrypt/status", {"status": {"conditions": [{"type": "Ready", "status": "True"}]}}, "cert-manager", allowed=(404, 409, 500))
        time.sleep(1)


run("ip", "address", "add", "192.0.2.9/32", "dev", "lo")
hosts.listen("192.0.2.9", 10250, Webhook)
threading.Thread(target=stand_in, daemon=True).start()
command = [word.replace("production", options.cluster) for word in hosts.command_of_the_guide()]
print(cluster.k(*command))
try:
    print(cluster.k(*command[:-1]))
finally:
    for item in cluster.get(SETS)["items"]:
        print(cluster.k("sync", "show", item["metadata"]["name"]))
assert [item["status"]["conditions"][0]["reason"] for item in cluster.get(SETS)["items"]] == ["Ready"] * 4
releases = json.loads(run("helm", "--kubeconfig", cluster.config, "list", "-A", "-o", "json"))
assert sorted((one["name"], one["status"]) for one in releases) == [(name, "deployed") for name in ("cert-manager", "envoy-gateway", "podinfo")], releases
assert cluster.get("/apis/gateway.networking.k8s.io/v1/namespaces/podinfo/httproutes/podinfo")["spec"]["hostnames"] == ["podinfo." + options.cluster]
assert ("staging" in cluster.get("/apis/cert-manager.io/v1/clusterissuers/letsencrypt")["spec"]["acme"]["server"]) == (options.cluster == "staging")
