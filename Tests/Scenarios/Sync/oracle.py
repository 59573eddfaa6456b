"""Each seed makes commits and edits by hand in a namespace of its own, while the controller is killed again and again.

In the end, its objects must equal those that `kubectl apply` of the right commit gives in a second, empty cluster.
No claim, and nothing that was never declared, may have been deleted.
"""

import argparse
import collections
import concurrent.futures
import copy
import json
import random
import sys
import threading

from world import SETS, Cluster, Repository, claim, path, run, template, thing, until, workload

parser = argparse.ArgumentParser(description=__doc__)
parser.add_argument("--first", type=int, default=1, help="seed")
parser.add_argument("--seeds", type=int, default=300)
parser.add_argument("--steps", type=int, default=6)
parser.add_argument("--width", type=int, default=30, help="seeds at a time")
parser.add_argument("--stock", action="store_true")
parser.add_argument("--spec", type=json.loads, default={}, help='a wrong setting that the oracle must notice, such as {"prune": "All"}')
options = parser.parse_args()


def containers(*items):
    return {"spec": {"template": {"spec": {"containers": list(items)}}}}


EDITS = {
    "ConfigMap": [{"data": {"a": "edited"}}, {"data": {"extra": "x"}}, {"data": None}],
    "Secret": [{"stringData": {"a": "edited"}}, {"stringData": {"extra": "x"}}],
    "Service": [{"spec": {"type": "NodePort"}}, {"spec": {"ports": [{"name": "debug", "port": 9}]}}, {"spec": {"sessionAffinity": "ClientIP"}}],
    "NetworkPolicy": [{"spec": {"ingress": [{}]}}],
    "CronJob": [{"spec": {"suspend": True}}, {"spec": {"schedule": "1 1 29 2 *"}}],
    "Deployment": [
        {"spec": {"replicas": 2}}, {"spec": {"paused": True}}, {"spec": {"strategy": {"type": "Recreate", "rollingUpdate": None}}},
        containers({"name": "side", "image": "side:1", "securityContext": {"privileged": True}}), containers({"name": "main", "image": "broken"}),
        containers({"name": "main", "env": [{"name": "DEBUG", "value": "1"}]}), containers({"name": "main", "readinessProbe": None}),
        containers({"name": "main", "readinessProbe": {"tcpSocket": None, "exec": {"command": ["true"]}}})],
    "PersistentVolumeClaim": [],
}
INVALID = [
    "a: [", json.dumps(thing("Mystery", "x")), json.dumps(thing("ConfigMap", "x", dtaa={})), json.dumps(thing("ConfigMap", "UPPER")),
    json.dumps(thing("Service", "x", spec={"ports": [{"port": 70000}]})), json.dumps(thing("ConfigMap", "x", {"namespace": "kube-system"})), json.dumps(workload("web"))]


def content(item):
    """Without what a cluster allocates, and the bookkeeping of the two tools and the Deployment controller."""
    own = ("applyset.kubernetes.io/part-of", "keelson.dev/manifest-set", "kubectl.kubernetes.io/last-applied-configuration", "deployment.kubernetes.io/revision")
    result = {key: value for key, value in item.items() if key not in ("metadata", "status", "kind", "apiVersion")}
    for field in "labels", "annotations":
        result[field] = {key: value for key, value in item["metadata"].get(field, {}).items() if key not in own}
    for field in "clusterIP", "clusterIPs":
        result.get("spec", {}).pop(field, None)
    return result


class Story:
    def __init__(self, seed):
        self.random, self.name, self.log = random.Random(seed), f"seed-{seed}", []
        self.repository = Repository(self.name)
        # The objects and the hash of the last good commit, and the state that the newest commit must lead to.
        self.objects, self.commit, self.state = [workload("web")], None, "Ready"
        # By path, the UID of each object that must never be deleted.
        self.protected = {}
        self.serial = 0

    def generate(self, kind=None, name=None):
        self.serial += 1
        kind, name, number = kind or self.random.choice(list(EDITS)), name or f"n{self.serial}", self.random.randrange(1, 50)
        data = {key: str(number) for key in self.random.sample("abc", 2)}
        item = {
            "ConfigMap": thing(kind, name, data=data), "Secret": thing(kind, name, stringData=data), "PersistentVolumeClaim": claim(name),
            "Service": thing(kind, name, spec={"selector": {"app": "web"}, "ports": [{"name": "http", "port": 100 + number, "targetPort": 80}]}),
            "NetworkPolicy": thing(kind, name, spec={"podSelector": {"matchLabels": data}, "policyTypes": ["Ingress"]}),
            "CronJob": thing(kind, name, spec={"schedule": f"{number} 3 29 2 *", "jobTemplate": {"spec": {"template": template(name, "job:1", restartPolicy="Never")}}}),
            "Deployment": workload(name, f"app:{number}" if number % 5 else "app"),
        }[kind]
        if number % 2:
            item["metadata"]["labels"] = data
        return item

    def changed(self):
        """The objects after a few additions, changes, renames and removals. `web` stays the first."""
        objects = copy.deepcopy(self.objects)
        for action in self.random.choices(["add", "change", "rename", "remove"], k=3):
            index = self.random.randrange(len(objects))
            old = objects[index]
            if action == "add":
                objects.append(self.generate())
            elif action == "change" or index == 0:
                objects[index] = self.generate(old["kind"], old["metadata"]["name"])
            else:
                objects[index:index + 1] = [self.generate(old["kind"])] * (action == "rename")
        return objects

    def push(self, *objects, **files):
        self.repository.commit(*objects, **files)
        cluster.trigger(self.name)
        return self.repository.head

    def settle(self):
        return cluster.await_set(self.name, self.state, self.commit)

    def good(self):
        self.objects, self.state = self.changed(), "Ready"
        self.commit = self.push(*self.objects)

    def invalid(self):
        self.settle()
        self.state = "Invalid"
        self.push(*self.changed(), thing("ConfigMap", "a-never-written"), files={"z.yaml": self.random.choice(INVALID)})

    def empty(self):
        self.settle()
        self.state = "Invalid"
        self.push(files={"README": "nothing"})

    def never_ready(self):
        """The timeout is short only for this commit, so that a slow machine fails no good one."""
        self.settle()
        bad = self.push(workload("web", "broken"), *self.changed()[1:])
        cluster.await_set(self.name, "Progressing", bad)
        if self.random.random() < 0.3:
            return self.good()
        cluster.patch(f"{SETS}/{self.name}", {"spec": {"timeout": "1s"}})
        self.state = "RolledBack"
        assert bad[:8] in self.settle()["problems"][0]["message"]
        cluster.patch(f"{SETS}/{self.name}", {"spec": {"timeout": "1h"}})
        self.settle()

    def edit(self):
        if self.random.random() < 0.7:
            self.settle()
        item = self.random.choice(self.objects)
        target = path(item["kind"], self.name, item["metadata"]["name"])
        change = self.random.choice([{"metadata": {"labels": {"by": "hand"}}}, *EDITS[item["kind"]], *[None] * bool(EDITS[item["kind"]])])
        self.log.append((target, change))
        if change:
            cluster.patch(target, change, style="strategic-merge")
        else:
            cluster.call("DELETE", target)

    def away(self):
        self.settle()
        state, self.state = self.state, "SourceUnavailable"
        with self.repository.away():
            cluster.trigger(self.name)
            self.settle()
            cluster.call("DELETE", path("Deployment", self.name, "web"))
            until("the correction", lambda: cluster.get(path("Deployment", self.name, "web")), pause=0.25)
        self.state = state
        cluster.trigger(self.name)

    def bystander(self):
        """An undeclared object with the labels and annotations of a declared one, as a copy has them."""
        model = until("web", lambda: cluster.get(path("Deployment", self.name, "web")), pause=0.25)["metadata"]
        item = self.generate(self.random.choice(["ConfigMap", "Secret"]))
        item["metadata"].update(labels=model["labels"], annotations=model["annotations"])
        self.protected[path(item["kind"], self.name, item["metadata"]["name"])] = cluster.create(item, self.name)["metadata"]["uid"]

    def read(self, source):
        return {path(kind, self.name, item["metadata"]["name"]): content(item)
                for kind in EDITS for item in source.get(path(kind, self.name))["items"] if item["metadata"]["name"] != "kube-root-ca.crt"}

    def verify(self):
        self.settle()
        run("kubectl", "--kubeconfig", reference.config, "apply", "--validate=false", "-n", self.name, "-f", "-", text="\n".join(map(json.dumps, self.objects)))
        expected = self.read(reference)

        def is_equal():
            found = {key: value for key, value in self.read(cluster).items() if key in expected or not (key in self.protected or "claims" in key)}
            assert found == expected, {key: (found.get(key), expected.get(key)) for key in {*found, *expected} if found.get(key) != expected.get(key)}
            return True
        until("the objects of the commit", is_equal, pause=0.5, ignoring=AssertionError)
        for target, uid in self.protected.items():
            assert (cluster.get(target) or {}).get("metadata", {}).get("uid") == uid, target + " was deleted"
        assert not violations[self.name], violations[self.name]

    def play(self):
        for each in cluster, reference:
            each.create(thing("Namespace", self.name))
        account = {"namespace": self.name, "name": "default"}
        cluster.create(thing("RoleBinding", "sync", roleRef={"kind": "ClusterRole", "name": "edit"}, subjects=[{"kind": "ServiceAccount", **account}]), self.name)
        self.objects += [self.generate() for _ in range(4)]
        self.good()
        cluster.create(thing("ManifestSet", self.name, spec={
            "git": {"url": self.repository.url}, "namespace": self.name, "serviceAccount": account, "interval": "30s", "timeout": "1h", "minReady": "0s", **options.spec}))
        steps = {self.good: 4, self.edit: 6, self.invalid: 2, self.empty: 1, self.never_ready: 2, self.away: 1, self.bystander: 1}
        try:
            for step in self.random.choices(list(steps), list(steps.values()), k=options.steps):
                self.log.append(step.__name__)
                counts[step.__name__] += 1
                step()
                progress.release()
            self.verify()
        except AssertionError as error:
            print(f"FAILED {self.name} after {self.log}: {error}\n{cluster.k('sync', 'show', self.name)}", flush=True)
            return False
        cluster.call("DELETE", f"{SETS}/{self.name}")
        cluster.call("DELETE", path("Namespace", "", self.name))
        return True


def forbid(kind, is_wrong):
    for event in cluster.watch(path(kind), "resourceVersion=0&timeoutSeconds=86400"):
        metadata = event["object"]["metadata"]
        if is_wrong(event["type"], metadata):
            violations[metadata["namespace"]].append((event["type"], kind, metadata["name"]))
    counts["lost watches"] += 1


def kill_repeatedly():
    """Kills follow the seeds' progress, so that they cannot starve them. The seeds are at all kinds of steps by then."""
    source, width = random.Random(options.first), min(options.width, options.seeds)
    while True:
        for _ in range(source.randint(width, 3 * width)):
            progress.acquire()
        cluster.kill_controller()
        counts["kills"] += 1


cluster, reference = Cluster("main", is_stock=options.stock), Cluster("reference", is_stock=options.stock, has_controllers=False)
violations, counts, progress = collections.defaultdict(list), collections.Counter(), threading.Semaphore(0)
for work in (kill_repeatedly, lambda: forbid("PersistentVolumeClaim", lambda event, metadata: event == "DELETED" or "deletionTimestamp" in metadata),
             lambda: forbid("ConfigMap", lambda _, metadata: metadata["name"] == "a-never-written")):
    threading.Thread(target=work, daemon=True).start()
with concurrent.futures.ThreadPoolExecutor(options.width) as pool:
    results = list(pool.map(lambda seed: Story(seed).play(), range(options.first, options.first + options.seeds)))
print(f"{sum(results)} of {len(results)} seeds passed: {dict(counts)}")
sys.exit(not all(results) or not counts["kills"] or counts["lost watches"])
