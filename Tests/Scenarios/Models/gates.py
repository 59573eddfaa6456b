"""A user's own evidence for a rollout, port-forward, and writes that the API refuses."""

import http.client
import json
import os
import re
import subprocess

from chatting import send
from serving import IMAGE, IS_STOCK, RESTRICTED, ROOT, Load, Served, apply, get, k, patch, run, runtime, same, thing, until

# It answers with the verdict that was last PUT, and GET gives what it was last asked.
WEBHOOK = """
import os, socket
from http.server import BaseHTTPRequestHandler, HTTPServer
state = {"PUT": b"{}", "POST": b"null"}
class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        state[self.command] = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        self.send_response(200)
        self.end_headers()
        self.wfile.write(state["POST" if self.command == "GET" else "PUT"])
    do_PUT = do_POST = do_GET
socket.getfqdn = str
HTTPServer((os.environ["POD_IP"], 9000), Handler).serve_forever()
"""


def webhook(name):
    container = {**runtime(name)["spec"]["containers"][0], "image": IMAGE, "command": ["/usr/bin/python3", "-c", WEBHOOK],
                 **({"securityContext": RESTRICTED} if IS_STOCK else {}),
                 "readinessProbe": {"tcpSocket": {"port": 9000}, "periodSeconds": 1}}
    apply(thing("Pod", name, {"containers": [container]}, "v1", labels={"app": name}),
          thing("Service", name, {"selector": {"app": name}, "ports": [{"port": 80, "targetPort": 9000}]}, "v1"))
    return until(lambda: get("service", name)["spec"]["clusterIP"])


def says(hook, verdict, message=""):
    until(lambda: send(hook, "PUT", "/", json.dumps({"verdict": verdict, "message": message}))[0] == 200)


def waits(model, text):
    until(lambda: text in (model.status("rollout.message") or ""))


def a_webhook_holds_passes_and_fails_steps():
    model = Served("hooked", "one", "two", "three").ready()
    model.change(2, rollout={"webhook": {"service": "judge", "path": "/gate"}, "verifySeconds": 1})
    waits(model, "waits for the webhook, a ready pod behind port 80 of Service judge")
    hook = webhook("judge")
    waits(model, 'holds it: its response has no "verdict"')
    says(hook, "hold", "drift is being measured")
    waits(model, "holds it: drift is being measured")
    asked = json.loads(send(hook, "GET", "/")[1])
    same([asked[name] for name in ("name", "version", "stableVersion", "phase", "percent")], ["hooked", "2", "1", "Checking", 0])
    same(model.ask(), (200, "1"))
    says(hook, "pass")
    same(model.settled().ask(), (200, "2"))
    same(json.loads(send(hook, "GET", "/")[1])["phase"], "Verifying")
    says(hook, "fail", "accuracy is 0.6")
    with Load(model, 2) as load:
        model.change(3)
        model.rolled_back()
    same((set(load.answers), model.failure()), ({(200, "2")}, "the webhook failed step 0: accuracy is 0.6"))


def a_webhook_is_only_a_pod_that_its_service_selects():
    hook = webhook("elsewhere")
    says(hook, "pass")
    address = get("pod/elsewhere")["status"]["podIP"]
    apply(thing("Service", "manual", {"ports": [{"port": 80}]}, "v1"), {
        "apiVersion": "discovery.k8s.io/v1", "kind": "EndpointSlice", "addressType": "IPv4", "ports": [{"name": "", "port": 9000}],
        "metadata": {"name": "manual", "labels": {"kubernetes.io/service-name": "manual"}},
        "endpoints": [{"addresses": [address], "nodeName": get("pod/elsewhere")["spec"]["nodeName"]}]})
    model = Served("confined", "one", rollout={"webhook": {"service": "manual"}})
    waits(model, "waits for the webhook")
    # The gateway has had the time to ask once it has served another model's whole rollout.
    Served("witness", "one", rollout={"checks": [{"path": "/"}]}).ready()
    same(send(hook, "GET", "/")[1], "null")
    model.change(rollout={"webhook": {"service": "elsewhere"}})
    model.ready()


def a_first_revision_is_checked_too():
    model = Served("first", "one", rollout={"checks": [{"path": "/", "contains": "two"}]}).rolled_back()
    assert 'expected a body that contains "two"' in model.failure(), model.failure()
    until(lambda: model.ask(over=http.client.HTTPConnection(model.address, timeout=2))[0] == 503)
    model.change(rollout={"checks": [{"path": "/", "contains": "one"}]})
    same((model.ready().failure(), model.ask()), ("", (200, "1")))


def a_forwarded_port_leads_through_the_gateway_and_outlives_a_rollout():
    model = Served("forwarded", "one", "two", rollout={"verifySeconds": 1}).ready()
    command = [ROOT + "/.build/tools/kubectl/bin/kubectl", "--kubeconfig", os.environ["DATA"] + "/kubeconfig",
               "port-forward", "service/forwarded", ":80"]
    with subprocess.Popen(command, text=True, stdout=subprocess.PIPE) as forwarder:
        try:
            address = re.search(r"127\.0\.0\.1:\d+", forwarder.stdout.readline())[0]
            same(send(address, "POST", "/", "x")[2]["x-keelson-revision"], model.status("latestReadyRevision"))
            model.change(2)
            until(lambda: len(model.settled().pods()) == 1)
            same(send(address, "POST", "/", "x")[:2], (200, "2"))
        finally:
            forwarder.kill()


def a_refused_write_shows_on_any_owner_until_it_goes_through():
    k("create", "namespace", "tight")
    apply(thing("ResourceQuota", "q", {"hard": {"pods": "0", "count/replicasets.apps": "0"}}, "v1", namespace="tight"))
    until(lambda: get("-n", "tight", "resourcequota/q").get("status", {}).get("hard"))
    pod = {"containers": [{"name": "main", "image": "host", "command": ["sleep", "3600"]}]}
    owners = {"Deployment": "apps/v1", "StatefulSet": "apps/v1", "DaemonSet": "apps/v1", "Job": "batch/v1"}
    for kind, version in owners.items():
        labels = {"app": kind}
        spec = {"template": {"spec": {**pod, "restartPolicy": "Never"}}} if kind == "Job" else {
            "selector": {"matchLabels": labels}, "template": {"metadata": {"labels": labels}, "spec": pod}}
        apply(thing(kind, "w", spec, version, namespace="tight"))

    def refusal(kind):
        conditions = get("-n", "tight", kind.lower() + "/w").get("status", {}).get("conditions", [])
        return "".join(entry["message"] for entry in conditions if entry["type"] == "Reconciled")

    for kind in owners:
        until(lambda: "exceeded quota" in refusal(kind))
        assert "WriteRefused" in k("get", "events", "-n", "tight", "--field-selector=involvedObject.kind=" + kind)
    k("delete", "-n", "tight", "resourcequota/q")
    for kind in owners:
        # It need not wait for its back-off.
        patch(kind.lower() + "/w", {"metadata": {"annotations": {"try": "again"}}}, "-n", "tight")
        until(lambda: not refusal(kind))


apply(runtime("stub"))
run([
    a_webhook_holds_passes_and_fails_steps, a_webhook_is_only_a_pod_that_its_service_selects, a_first_revision_is_checked_too,
    a_forwarded_port_leads_through_the_gateway_and_outlives_a_rollout, a_refused_write_shows_on_any_owner_until_it_goes_through,
])
