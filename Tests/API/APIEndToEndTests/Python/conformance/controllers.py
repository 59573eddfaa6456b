"""Runs seeded sequences on Keelson's controllers and on kube-controller-manager with kube-scheduler, side by side in many
namespaces. After each step, once both are quiet, it compares them. A difference is shrunk to its shortest sequence."""

import argparse
import collections
import concurrent.futures
import contextlib
import itertools
import json
import os
import pathlib
import random
import re
import shutil
import subprocess
import sys
import tempfile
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
    (r"Event\(\w+\)\.\w+\.race", '"(object has been modified|already exists|informer cache is out of date|not found|Not Found|status unknown for quota)"', "",
     "a controller that loses a race with its own cache warns nobody"),
    (r"Pod\(.*\)\.status\.conditions\.Ready", '("False",?)+', '("False( NodeNotReady)?",?)+', "a pod says that it is unready because of its node"),
    (r"Pod\(.*\)\.labels\.pod-template-generation", r'"1"(,"\d")*', r'("\d",?)+', "a DaemonSet that adopts its history goes on counting"),
    (r"Deployment\(one\)\.number", "", '"1"', "a revision is claimed before its ReplicaSet is created, so that an outdated controller cannot roll back"),
    (r"Event\(StatefulSet\)\.RecreatingFailedPod", "", '"exists"', "routine Events do not use up an object's allowance for warnings"),
]
# Only while Kubernetes has a pod that is not ready.
ACCEPTED_IN_STALL = [
    (r"PersistentVolumeClaim\(data-w-\d\)\.owners", "", r'\["StatefulSet controller"\]', "an adopted StatefulSet's retention policy also holds behind an unready member"),
    (r"Deployment\(\w+\)\.status\.conditions\.Progressing", '"True (FoundNewReplicaSet|NewReplicaSetCreated)"', '"True ReplicaSetUpdated"',
     "an adopted rollout that has moved says so"),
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
        case "wait":
            return time.sleep(4)
        case "silence":
            return side.silent.add(name)
        case "condition":
            side.silent.discard(name)
            return side.send("PATCH", path("Node", name=name) + "/status", {"status": {"conditions": [
                {"type": step["type"], "status": step["status"], "lastHeartbeatTime": time.strftime("%FT%TZ", time.gmtime())}]}}, STRATEGIC)[0]
        case "taint":
            taints = [each for each in side.objects[namespace]["Node", name]["spec"].get("taints", []) if each["key"] != "own"]
            return side.send("PATCH", path("Node", name=name), {"spec": {"taints": taints + [{"key": "own", "effect": step["effect"]}] * bool(step["effect"])}}, MERGE)[0]
    pods = sorted((pod for pod in side.all(namespace, "Pod") if pod["status"]["phase"] == "Running"), key=lambda pod: (observing.identity(pod), pod["spec"]["nodeName"]))
    if not pods:
        return None
    pod = pods[step["index"] % len(pods)]
    name = pod["metadata"]["name"]
    method, suffix, *body = {
        "delete-pod": ("DELETE", ""), "evict": ("POST", "/eviction", {"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": name}}),
        "unready": ("PATCH", "", {"metadata": {"annotations": {"unready": ""}}}, MERGE), "relabel": ("PATCH", "", {"metadata": {"labels": {"app": "other"}}}, MERGE),
        "restart": ("PATCH", "/status", {"status": playing.restarted(pod)}, STRATEGIC),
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
                    "capacity": room, "allocatable": room, "conditions": [
                        {"type": name, "status": str(name == "Ready")} for name in ("Ready", "MemoryPressure", "DiskPressure", "PIDPressure")]}})
                assert code == 201, body
            servers.until("the nodes", lambda: len(side.all(namespace, "Node")) == len(stories.NODES))
        yield namespace
        # Deleting the namespace would cost Kubernetes more than the whole sequence.
        for side, kind in itertools.product(self.sides, "Service PodDisruptionBudget Deployment ReplicaSet ReplicationController StatefulSet DaemonSet CronJob Job Pod "
                                                        "PersistentVolumeClaim PersistentVolume Node".split()):
            for item in side.all(namespace, kind):
                side.send("DELETE", path(kind, namespace, item["metadata"]["name"]), {"gracePeriodSeconds": 0, "propagationPolicy": "Background"})

    def nudge(self, namespace, found):
        """Kubernetes overlooks a new schedule, a node's NoSchedule taint, room in a quota, or a new size of a budget's workload, until something else changes."""
        for kind in {"CronJob", "DaemonSet", "PodDisruptionBudget", "ReplicaSet", "ReplicationController"} & {key.partition("(")[0] for key, *_ in found}:
            if self.sides[0].send("PATCH", path(kind, namespace, "w"), {"metadata": {"annotations": {"touched": str(time.time())}}}, MERGE)[0] == 200:
                self.counts[f"touches of a {kind} in Kubernetes, which had stalled"] += 1

    def settle(self, namespace, seen):
        """The differences that remain. Controllers have timers, so those get much longer than agreement does."""
        start, compared, found, nudges = time.monotonic(), None, [], 0
        while True:
            time.sleep(0.5)
            waited = time.monotonic() - start
            quiet = min(waited, *(side.quiet_seconds(namespace) for side in self.sides))
            is_over = quiet > self.options.timeout or waited > 120 + self.options.timeout
            if quiet > 3 * (nudges + 1) and compared and nudges < 3:
                nudges += 1
                self.nudge(namespace, found)
            state = [(side.changed_at[namespace], len(side.objects[namespace])) for side in self.sides]
            if (quiet < 1.5 or state == compared) and not is_over:
                continue
            compared = state
            real, ours = (observing.snapshot(side, namespace) for side in self.sides)
            found = [(key, real.get(key, ""), ours.get(key, "")) for key in sorted(real.keys() | ours.keys()) if real.get(key) != ours.get(key)]
            rules = ACCEPTED + ACCEPTED_IN_STALL * (not all(map(observing.is_ready, self.sides[0].all(namespace, "Pod"))))
            excuses = [next((rule[3] for rule in rules if all(map(re.fullmatch, rule, difference))), None) for difference in found]
            if all(excuses) or is_over:
                seen.append(real)
                self.counts.update(f"accepted: {excuse}" for excuse in excuses if excuse)
                found = [difference for difference, excuse in zip(found, excuses) if not excuse] + [("quiet", "", "")] * (quiet < 1.5)
                absent = tuple(key + "." for key, *_ in found if key.endswith(")"))
                return [difference for difference in found if not difference[0].startswith(absent)]

    def difference(self, sequence, planted=None, seen=None):
        """None, or the steps up to the first difference, and that. `planted` is a step that only Keelson gets, with the last one.
        `seen` collects what Kubernetes has after each step."""
        with self.namespace() as namespace:
            for index, step in enumerate(json.loads(json.dumps(sequence).replace("NS", namespace))):
                codes = [perform(side, namespace, step) for side in self.sides]
                if planted and index == len(sequence) - 1:
                    perform(self.sides[1], namespace, json.loads(json.dumps(planted).replace("NS", namespace)))
                self.counts["steps"] += 1
                if found := [("code", *codes)] if codes[0] != codes[1] else self.settle(namespace, [] if seen is None else seen):
                    return sequence[:index + 1], found
        return None

    def is_chance(self, sequence, steps, found):
        """Some outcomes depend on the order in which Kubernetes' controllers hear of changes. Ours must be one of them."""
        is_theirs = has_passed = False
        for _ in range(self.options.repeats):
            seen = []
            has_passed |= not self.difference(sequence, seen=seen)
            is_theirs |= len(seen) >= len(steps) and all(key != "quiet" and seen[len(steps) - 1].get(key, "") == ours for key, _, ours in found)
            if is_theirs and has_passed:
                return True
        return False

    def run(self, number):
        chance = random.Random(f"{self.options.seed} {number}")
        family = chance.choice([name for name in stories.FAMILIES if re.match(self.options.families, name)])
        self.counts["sequences"] += 1
        sequence = getattr(stories.Story(chance), family)()
        if not (result := self.difference(sequence)):
            return
        if self.is_chance(sequence, *result):
            self.counts["accepted: Kubernetes has our outcome too when the sequence is repeated"] += 1
            return
        self.counts["sequences that differ"] += 1

        def signature(found):
            return frozenset(re.sub(r"\(.*\)", "", difference[0]) for difference in found)

        if signature(result[1]) <= self.reported:
            return print(f"{family}, sequence {number}, after {result[0][-1]['do']}:", *result[1][:3], flush=True)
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


@contextlib.contextmanager
def coverage_report(program):
    """With `%c`, the counters are a mapped file and outlast a killed process."""
    with tempfile.TemporaryDirectory() as directory:
        os.environ["LLVM_PROFILE_FILE"] = f"{directory}/%c%p.profraw"
        yield
        tools = pathlib.Path(shutil.which("swift")).resolve().parent
        merged, lines = f"{directory}/merged", pathlib.Path(program).with_name("coverage.txt")
        subprocess.run([tools / "llvm-profdata", "merge", "-o", merged, *pathlib.Path(directory).glob("*.profraw")], check=True)
        subject = [program, "-instr-profile", merged, servers.ROOT / "Sources/Controllers/Planning/Workloads"]
        subprocess.run([tools / "llvm-cov", "report", "-show-region-summary=false", "-show-branch-summary=false", *subject], check=True)
        lines.write_bytes(subprocess.check_output([tools / "llvm-cov", "show", *subject]))
        print("each line's count is in", lines, flush=True)


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("keelson", help="the keelson program")
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--sequences", type=int, default=100)
    parser.add_argument("--families", default="", help="a regular expression")
    parser.add_argument("--width", type=int, default=20, help="sequences at a time")
    parser.add_argument("--timeout", type=int, default=40, help="quiet seconds after which a difference counts")
    parser.add_argument("--shrink", action=argparse.BooleanOptionalAction, default=True)
    parser.add_argument("--repeats", type=int, default=15, help="runs to see whether Kubernetes differs from itself")
    parser.add_argument("--coverage", action="store_true", help="report the planners' lines that were reached, with a program that counts them")
    parser.add_argument("--only", type=int, nargs="+", help="the numbers of the sequences to run")
    options = parser.parse_args()
    flags = ["--pvclaimbinder-sync-period=3s", "--node-eviction-rate=10", "--controllers=*,-ttl,-root-ca-cert-publisher"]
    with (coverage_report(options.keelson) if options.coverage else contextlib.nullcontext(),
          servers.pair(options.keelson, "store,api,controllers") as (real, ours), servers.stock_controllers(real, *flags)):
        comparison = Comparison([playing.Side(real), playing.Side(ours)], options)
        servers.until("the controllers", lambda: all(server.request("GET", "/api/v1/namespaces/default/serviceaccounts/default")[0] == 200 for server in (real, ours)))
        with concurrent.futures.ThreadPoolExecutor(options.width + len(PLANTED)) as pool:
            list(itertools.chain(pool.map(comparison.plant, PLANTED), pool.map(comparison.run, options.only or range(options.sequences))))
        for side in comparison.sides:
            side.is_running = False
    print(*(f"{count} {name}" for name, count in sorted(comparison.counts.items())), sep="\n")
    return any(" that " in name and not name.startswith("accepted") for name in comparison.counts)


if __name__ == "__main__":
    sys.exit(main())
