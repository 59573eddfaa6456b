"""The sets of the last release go on under this one: no pod is replaced, no hook runs, and no Secret changes."""

import argparse
import json
import time

import world
from cases import Site, says
from world import Cluster, job, path, thing, until, workload

parser = argparse.ArgumentParser(description=__doc__)
parser.add_argument("previous", help="the binary of the last release")
current, world.KEELSON = world.KEELSON, parser.parse_args().previous
cluster = Cluster("main")
charted, plain, waiting = sites = [Site(cluster, name) for name in ("charted", "plain", "waiting")]
web = workload("web")
web["spec"]["template"]["metadata"]["annotations"] = {"rollme": "{{ randAlphaNum 9 }}"}
FILES = {
    "chart/Chart.yaml": "{apiVersion: v2, name: shop, version: 1.0.0}", "chart/values.yaml": "word: first", "chart/templates/web.yaml": json.dumps(web),
    "chart/templates/migrate.yaml": json.dumps(job("migrate", annotations={"helm.sh/hook": "pre-install,pre-upgrade"})),
    "chart/templates/token.yaml": json.dumps(thing("Secret", "token", {"annotations": {"helm.sh/hook": "pre-install,pre-upgrade"}}, stringData={"word": "{{ randAlphaNum 9 }}"})),
    "chart/templates/login.yaml": """{apiVersion: v1, kind: Secret, metadata: {name: login}, stringData: {own: {{ randAlphaNum 9 | quote }},
        hash: {{ htpasswd "ann" .Values.word | quote }}, crt: {{ (genCA "ca" 9).Cert | quote }}}}"""}
charted.commit(files=FILES)
charted.add("--path=chart")
objects = [workload("db", kind="StatefulSet"), thing("Secret", "login", stringData={"word": "first"}), job("once", ttlSecondsAfterFinished=0)]
plain.commit(workload("web"), *objects)
plain.add()
says("rolled back", plain.fail(workload("web", "broken"), *objects))
until("the rollback", lambda: len(plain.get("Pod", "")["items"]) == 2)
waiting.commit(workload("web", "broken"))
waiting.add("--no-wait")
until("the pod", lambda: waiting.get("Pod", "")["items"])


def state():
    """Pods and Jobs by their UIDs, and Secrets by their resource versions."""
    return {(site.name, kind, item["metadata"]["name"]): item["metadata"]["resourceVersion" if kind == "Secret" else "uid"]
            for site in sites for kind in ("Pod", "Job", "Secret") for item in cluster.get(path(kind, site.name))["items"]}


before = state()
cluster.server.stop()
world.KEELSON = current
cluster.server = cluster.spawn("server", current, *cluster.server.args[1:])
vars(cluster.local).clear()
until("the API", lambda: cluster.get(world.SETS), ignoring=(OSError, AssertionError))
for site, expected in zip(sites, ["Ready", "RolledBack", "Progressing"]):
    cluster.trigger(site.name)
    cluster.await_set(site.name, expected)
charted.push(files={**FILES, "README": "An unrelated commit."})
plain.push(workload("web"), *objects)
time.sleep(3)
assert state() == before, set(state().items()) ^ set(before.items())
hashed, token = (charted.get("Secret", name)["data"] for name in ("login", "token"))
charted.k("sync", "trigger", charted.name, "--retry")
assert [charted.get("Secret", name)["data"] for name in ("login", "token")] == [hashed, token]
assert all(state().get(key) == uid for key, uid in before.items() if key[2].startswith("web-"))
charted.push(files={**FILES, "chart/values.yaml": "word: second"})
assert [key for key, value in charted.get("Secret", "login")["data"].items() if value != hashed[key]] == ["hash"]
