"""Runs seeded sequences on Keelson's controllers and on kube-controller-manager with kube-scheduler, side by side in many
namespaces. After each step, once both are quiet, it compares them. A difference is shrunk to its shortest sequence."""

import argparse
import collections
import concurrent.futures
import contextlib
import itertools
import json
import random
import re
import sys
import time

import observing
import playing
import servers
import stories
from playing import MERGE, STRATEGIC, path

# The path, Kubernetes' value, Keelson's, and how that helps users. An absent value is empty.
ACCEPTED = [
    (r"\w+\(.*\)\.status\.conditions\.Reconciled", "", '"False WriteRefused"', "a refused write shows in its owner's status"),
    (r"Event\(\w+\)\.WriteRefused", "", '"exists"', "a refused write has the same Event for every kind"),
    (r"ControllerRevision\(.*\)\.labels\.controller-revision-hash", "", '"chosen"', "one label finds the revisions of StatefulSets and DaemonSets"),
    (r"Job\(w\)\.labels\.(batch.kubernetes.io/)?(controller-uid|job-name)", '"(chosen|w)"', "", "a Job's own labels do not depend on whether a webhook patched it"),
    (r"Job\(w\)\.status\.startTime", '"chosen"', "", "a suspended Job shows no growing duration"),
]


def perform(side, namespace, step):
    """Returns the status code."""
    kind, name = step.get("kind"), step.get("name")
    match step["do"]:
        case "all":
            return [perform(side, namespace, inner) for inner in step["steps"]]
        case "create":
            return side.send("POST", path(kind, namespace), {"metadata": {"name": name, **step["metadata"]}, "spec": step["spec"]})[0]
        case "patch":
            return side.send("PATCH", path(kind, namespace, name), step["body"], MERGE)[0]
        case "delete":
            return side.send("DELETE", path(kind, namespace, name), {"propagationPolicy": step["policy"]})[0]
        case "condition":
            return side.send("PATCH", path("Node", name=name) + "/status", {"status": {"conditions": [{key: step[key] for key in ("type", "status")}]}}, STRATEGIC)[0]
        case "taint":
            taints = [each for each in side.objects[namespace]["Node", name]["spec"].get("taints", []) if each["key"] != "own"]
            return side.send("PATCH", path("Node", name=name), {"spec": {"taints": taints + [{"key": "own", "effect": step["effect"]}] * bool(step["effect"])}}, MERGE)[0]
    pods = sorted((pod for pod in side.all(namespace, "Pod") if pod["status"]["phase"] == "Running"), key=observing.identity)
    if not pods:
        return None
    pod = pods[step["index"] % len(pods)]
    name = pod["metadata"]["name"]
    method, suffix, *body = {
        "delete-pod": ("DELETE", ""), "evict": ("POST", "/eviction", {"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": name}}),
        "unready": ("PATCH", "", {"metadata": {"annotations": {"unready": ""}}}, MERGE), "relabel": ("PATCH", "", {"metadata": {"labels": {"app": "other"}}}, MERGE),
        "fail": ("PATCH", "/status", {"status": playing.ended(pod, 1)}, STRATEGIC), "succeed": ("PATCH", "/status", {"status": playing.ended(pod, 0)}, STRATEGIC),
    }[step["do"]]
    return side.send(method, path("Pod", namespace, name) + suffix, *body)[0]


class Comparison:
    def __init__(self, sides, options):
        self.sides, self.options = sides, options
        self.numbers, self.counts, self.reported = itertools.count(), collections.Counter(), set()

    @contextlib.contextmanager
    def namespace(self):
        namespace, room = f"s{next(self.numbers)}", {"cpu": "4", "memory": "8Gi", "pods": "110"}
        for side in self.sides:
            side.send("POST", "/api/v1/namespaces", {"metadata": {"name": namespace}})
            side.send("POST", f"/api/v1/namespaces/{namespace}/serviceaccounts", {"metadata": {"name": "default"}})
            for role, zone in stories.NODES.items():
                labels = {"sequence": namespace, "role": role, "kubernetes.io/hostname": f"{namespace}-{role}", "topology.kubernetes.io/zone": zone}
                code, body = side.send("POST", path("Node"), {"metadata": {"name": f"{namespace}-{role}", "labels": labels}, "status": {
                    "capacity": room, "allocatable": room, "conditions": [{"type": "Ready", "status": "True"}]}})
                assert code == 201, body
            servers.until("the nodes", lambda: len(side.all(namespace, "Node")) == len(stories.NODES))
        yield namespace
        # Deleting the namespace would cost Kubernetes more than the whole sequence.
        for side, kind in itertools.product(self.sides, "Service PodDisruptionBudget Deployment ReplicaSet ReplicationController StatefulSet DaemonSet Job Pod "
                                                        "PersistentVolumeClaim PersistentVolume Node".split()):
            for item in side.all(namespace, kind):
                side.send("DELETE", path(kind, namespace, item["metadata"]["name"]), {"gracePeriodSeconds": 0, "propagationPolicy": "Background"})

    def settle(self, namespace):
        """The differences that remain. Controllers have timers, so those get much longer than agreement does."""
        start = time.monotonic()
        while True:
            time.sleep(0.5)
            waited = time.monotonic() - start
            quiet = min(waited, *(side.quiet_seconds(namespace) for side in self.sides))
            is_over = quiet > self.options.timeout or waited > 4 * self.options.timeout
            if quiet < 1.5 and not is_over:
                continue
            real, ours = (observing.snapshot(side, namespace) for side in self.sides)
            found = [(key, real.get(key, ""), ours.get(key, "")) for key in sorted(real.keys() | ours.keys()) if real.get(key) != ours.get(key)]
            excuses = [next((rule[3] for rule in ACCEPTED if all(map(re.fullmatch, rule, difference))), None) for difference in found]
            if all(excuses) or is_over:
                self.counts.update(f"accepted: {excuse}" for excuse in excuses if excuse)
                found = [difference for difference, excuse in zip(found, excuses) if not excuse] + [("quiet", "", "")] * (quiet < 1.5)
                absent = tuple(key + "." for key, *_ in found if key.endswith(")"))
                return [difference for difference in found if not difference[0].startswith(absent)]

    def difference(self, sequence, planted=None):
        """None, or the steps up to the first difference, and that. `planted` is a step that only Keelson gets, with the last one."""
        with self.namespace() as namespace:
            for index, step in enumerate(json.loads(json.dumps(sequence).replace("NS", namespace))):
                codes = [perform(side, namespace, step) for side in self.sides]
                if planted and index == len(sequence) - 1:
                    perform(self.sides[1], namespace, json.loads(json.dumps(planted).replace("NS", namespace)))
                self.counts["steps"] += 1
                if found := [("code", *codes)] if codes[0] != codes[1] else self.settle(namespace):
                    return sequence[:index + 1], found
        return None

    def run(self, number):
        chance = random.Random(f"{self.options.seed} {number}")
        family = chance.choice([name for name in stories.FAMILIES if re.match(self.options.families, name)])
        self.counts["sequences"] += 1
        if not (result := self.difference(getattr(stories.Story(chance), family)())):
            return
        self.counts["sequences that differ"] += 1

        def signature(found):
            return frozenset(re.sub(r"\(.*\)", "", difference[0]) for difference in found)

        if signature(result[1]) <= self.reported:
            return
        self.reported |= signature(result[1])
        for index in reversed(range(len(result[0]) - 1) if self.options.shrink else []):
            shorter = self.difference(result[0][:index] + result[0][index + 1:])
            result = shorter if shorter and signature(shorter[1]) == signature(result[1]) else result
        lines = [" ".join(json.dumps(value, separators=",:").replace('"', "") for value in step.values()) for step in result[0]]
        lines = [re.sub(r",ports:\[\{name:http.*?100Mi\}\}|automountServiceAccountToken:false,|metadata:\{labels:\{app:w\}\},", "", line)[:600] for line in lines]
        lines += [f"=> {key}: {real or 'absent'} in Kubernetes, {ours or 'absent'} in Keelson" for key, real, ours in result[1][:12]]
        print("\n  ".join([f"{family}, sequence {number}:", *lines]), flush=True)

    def plant(self, step):
        first = stories.Story(random.Random()).workload("Deployment", replicas=2)
        self.counts["planted differences " + ("found" if self.difference([first, stories.patch("Deployment")], step) else "that went unnoticed")] += 1


PLANTED = [stories.patch("Deployment", spec={"replicas": 3}), {"do": "unready", "index": 0}, {"do": "taint", "name": "NS-b", "effect": "NoSchedule"},
           stories.patch("Deployment", metadata={"labels": {"a": "b"}})]


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("keelson", help="the keelson program")
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--sequences", type=int, default=100)
    parser.add_argument("--families", default="", help="a regular expression")
    parser.add_argument("--width", type=int, default=20, help="sequences at a time")
    parser.add_argument("--timeout", type=int, default=40, help="quiet seconds after which a difference counts")
    parser.add_argument("--shrink", action=argparse.BooleanOptionalAction, default=True)
    options = parser.parse_args()
    with (servers.kubernetes() as real, servers.keelson(options.keelson, "store,api,controllers") as ours,
          servers.stock_controllers(real, "--pvclaimbinder-sync-period=3s", "--node-monitor-grace-period=10m")):
        comparison = Comparison([playing.Side(real), playing.Side(ours)], options)
        servers.until("the controllers", lambda: all(server.request("GET", "/api/v1/namespaces/default/serviceaccounts/default")[0] == 200 for server in (real, ours)))
        with concurrent.futures.ThreadPoolExecutor(options.width + len(PLANTED)) as pool:
            list(itertools.chain(pool.map(comparison.plant, PLANTED), pool.map(comparison.run, range(options.sequences))))
        for side in comparison.sides:
            side.is_running = False
    print(", ".join(f"{count} {name}" for name, count in comparison.counts.items()))
    return any(" that " in name and not name.startswith("accepted") for name in comparison.counts)


if __name__ == "__main__":
    sys.exit(main())
