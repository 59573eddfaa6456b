"""kubelet_comparison.py start|stop FIRST LAST: each seed gives one pod to the agent and the same to the kubelet. After each step, both
must come to rest with the same status, Events and signals. The container `subject` misbehaves only in its first run."""

import json
import os
import pathlib
import random
import ssl
import sys
import time
import urllib.request

SCRATCH = pathlib.Path(os.environ["T"])
NODES, IMAGE = ("stock", "a1"), "localhost/hello:1"
TLS = ssl.create_default_context(cafile=SCRATCH / "s1/pki/ca.crt")
QUIET_SECONDS, TIMEOUT_SECONDS = 6, 150
CAUSES = {"main": "exit exit liveness startup postStart image resize deadline readiness deletion", "init": "exit exit deadline deletion",
          "sidecar": "exit liveness startup postStart image deadline readiness deletion mainExit"}
# Whether these appear depends on the moment at which a node looks.
TIMED_EVENTS = {"BackOff"}


def send(method, path, body=None):
    kind = "application/strategic-merge-patch+json" if method == "PATCH" else "application/json"
    request = urllib.request.Request("https://10.9.0.1:6443/api/v1/namespaces/default/" + path, body and json.dumps(body).encode(),
                                     {"Authorization": "Bearer admin", "Content-Type": kind}, method=method)
    with urllib.request.urlopen(request, context=TLS) as response:
        return json.load(response)


def shell(script):
    return {"exec": {"command": ["sh", "-c", script]}}


def state(given):
    return {name: {key: value for key, value in fields.items() if key in ("reason", "exitCode")} for name, fields in given.items()}


class Story:
    def __init__(self, seed):
        dice = random.Random(seed)
        self.seed = seed
        self.policy = dice.choice(["Always", "OnFailure", "Never"])
        self.kind = dice.choice(["main", "main", "main", "init", "sidecar", "sidecar"])
        self.cause = dice.choice(CAUSES[self.kind].split())
        # A pod that never restarts may not ask for a restart.
        if self.cause == "resize" and self.policy == "Never":
            self.cause = "exit"
        self.code = dice.choice([0, 1, 42])
        self.on_term = dice.choice(["exit 0", "exit 3", ":"])
        # The kubelet takes this pod for completed although it has cut its work off. The agent restarts the container.
        if (self.kind, self.cause, self.policy, self.on_term) == ("main", "postStart", "OnFailure", "exit 0"):
            self.on_term = "exit 3"
        self.has_pre_stop = dice.random() < 0.4 and self.kind != "init"
        self.has_companion = self.kind != "main" or dice.random() < 0.3

    def __str__(self):
        return " ".join(f"{name}={value!r}" for name, value in vars(self).items())

    def name(self, node):
        return f"p{self.seed}-{node}"

    def directory(self, node):
        return SCRATCH / "stories" / self.name(node)

    def container(self, name, on_term):
        script = (f"trap 'echo term >> /v/{name}; {on_term}' TERM; rm -f /v/{name}.sick; echo start >> /v/{name}; "
                  f"until [ -s /v/{name}.exit ]; do sleep 0.5; done; read code < /v/{name}.exit; rm /v/{name}.exit; exit $code")
        return {"name": name, "image": IMAGE, "imagePullPolicy": "Never", "command": ["sh", "-c", script],
                "volumeMounts": [{"name": "v", "mountPath": "/v"}, {"name": "v", "mountPath": "/shown", "readOnly": True}]}

    def pod(self, node):
        subject = self.container("subject", self.on_term)
        probe = {**shell("[ ! -e /v/subject.sick ]"), "periodSeconds": 2, "failureThreshold": 1, "timeoutSeconds": 20}
        # It fails once the test says so, and succeeds at once in later runs.
        gate = "[ -e /v/passed ] && exit; until [ -e /v/subject.sick ]; do sleep 0.5; done; touch /v/passed; exit 1"
        subject.update({
            "liveness": {"livenessProbe": probe}, "readiness": {"readinessProbe": probe},
            "startup": {"startupProbe": {**probe, **shell(gate), "timeoutSeconds": 600}},
            "postStart": {"lifecycle": {"postStart": shell(gate)}},
            "resize": {"resources": {"limits": {"cpu": "50m"}}, "resizePolicy": [{"resourceName": "cpu", "restartPolicy": "RestartContainer"}]},
        }.get(self.cause, {}))
        if self.has_pre_stop:
            subject.setdefault("lifecycle", {})["preStop"] = shell("echo preStop >> /v/subject")
        if self.kind == "sidecar":
            subject["restartPolicy"] = "Always"
        others = [self.container("companion", "exit 0")] * self.has_companion
        lists = {"containers": [*others, subject]} if self.kind == "main" else {"initContainers": [subject], "containers": others}
        return {"metadata": {"name": self.name(node), "finalizers": ["example.org/last-look"]}, "spec": {
            **lists, "nodeName": node, "restartPolicy": self.policy, "terminationGracePeriodSeconds": 4, "automountServiceAccountToken": False,
            "dnsPolicy": "Default", "volumes": [{"name": "v", "hostPath": {"path": str(self.directory(node))}}]}}

    def create(self, node):
        self.directory(node).mkdir(parents=True)
        self.directory(node).chmod(0o777)
        send("POST", "pods", self.pod(node))

    def disturb(self, node):
        path, field = "pods/" + self.name(node), "containers" if self.kind == "main" else "initContainers"
        if self.cause in ("exit", "mainExit"):
            (self.directory(node) / ("subject.exit" if self.cause == "exit" else "companion.exit")).write_text(f"{self.code}\n")
        elif self.cause == "image":
            # Another name of the same image.
            send("PATCH", path, {"spec": {field: [{"name": "subject", "image": "localhost/hello:2"}]}})
        elif self.cause == "resize":
            send("PATCH", path + "/resize", {"spec": {field: [{"name": "subject", "resources": {"limits": {"cpu": "90m"}}}]}})
        elif self.cause == "deadline":
            send("PATCH", path, {"spec": {"activeDeadlineSeconds": 1}})
        elif self.cause == "deletion":
            send("DELETE", path)
        else:
            (self.directory(node) / "subject.sick").touch()

    def look(self, node, pods, events):
        status = pods[self.name(node)]["status"]
        seen = {field: status.get(field) for field in ("phase", "reason", "qosClass")}
        seen["is deleted"] = "deletionTimestamp" in pods[self.name(node)]["metadata"]
        for condition in status.get("conditions", []):
            seen["condition " + condition["type"]] = (condition["status"], condition.get("reason"))
        for container in status.get("initContainerStatuses", []) + status.get("containerStatuses", []):
            fields = {field: container.get(field) for field in ("ready", "started", "restartCount", "volumeMounts")}
            fields.update(state=state(container["state"]), lastState=state(container.get("lastState", {})))
            seen.update({f"{container['name']} {field}": value for field, value in fields.items()})
        for name in ("subject", "companion"):
            log = self.directory(node) / name
            seen[name + " saw"] = log.read_text().split() if log.exists() else []
        seen["events"] = sorted({f"{event['type']} {event['reason']} {event['involvedObject'].get('fieldPath', '')}" for event in events
                                 if event["involvedObject"]["name"] == self.name(node) and event["reason"] not in TIMED_EVENTS})
        return seen


def without_kept_differences(theirs, ours):
    """What the agent reports of a deleted pod beyond the kubelet, because it tells users more."""
    ours = dict(ours)
    if theirs["is deleted"] and theirs["phase"] in ("Succeeded", "Failed"):
        for field in theirs:
            # The kubelet forgets the earlier run when it removes the pod's containers.
            if field.endswith(" lastState") and not theirs[field]:
                ours[field] = {}
            # The kubelet fails a pod that is deleted during initialization, but leaves the reason of these conditions as it was.
            if field in ("condition Ready", "condition ContainersReady") and (theirs[field], ours.get(field)) == (("False", "ContainersNotReady"), ("False", "PodFailed")):
                ours[field] = theirs[field]
    return theirs, ours


def look(stories):
    pods, events = {pod["metadata"]["name"]: pod for pod in send("GET", "pods")["items"]}, send("GET", "events")["items"]
    return {story: without_kept_differences(*(story.look(node, pods, events) for node in NODES)) for story in stories}


def compare(title, stories, has_begun):
    """Waits until each pair is alike and at rest. Returns the stories that stay different."""
    last, changed, began = {}, time.monotonic(), time.monotonic()
    while True:
        time.sleep(1)
        now = look(stories)
        if now != last:
            last, changed = now, time.monotonic()
        different = [story for story, (theirs, ours) in now.items() if theirs != ours or not has_begun(story, theirs)]
        quiet = time.monotonic() - changed
        if quiet > (3 * QUIET_SECONDS if different else QUIET_SECONDS) or time.monotonic() - began > TIMEOUT_SECONDS:
            break
    for story in different:
        theirs, ours = last[story]
        print(f"DIFFERENT {title}: {story}")
        for field in sorted(theirs | ours):
            if field == "events":
                for node, own, other in (("kubelet", theirs, ours), ("keelson", ours, theirs)):
                    print("".join(f"    only {node} has the Event {event}\n" for event in own[field] if event not in other[field]), end="")
            elif theirs.get(field) != ours.get(field):
                print(f"    {field}: kubelet {theirs.get(field)}, keelson {ours.get(field)}")
        for event in send("GET", "events?fieldSelector=type=Warning,involvedObject.name=" + story.name(NODES[1]))["items"]:
            print(f"    keelson warned: {event['reason']}: {event.get('message', '')}")
        if not has_begun(story, theirs):
            print("    the step has had no effect on the kubelet")
    return different


def each(stories, action):
    for story in stories:
        for node in NODES:
            action(story, node)


def main(phase, first, last):
    stories = [Story(seed) for seed in range(int(first), int(last) + 1)]
    if phase == "start":
        each(stories, Story.create)
        return compare("after the start", stories, lambda _, seen: seen["subject saw"])
    before = look(stories)
    each(stories, Story.disturb)
    different = compare("after the cause", stories, lambda story, seen: seen != before[story][0])
    each(stories, lambda story, node: send("DELETE", "pods/" + story.name(node)))
    ended = compare("after the deletion", [story for story in stories if story not in different], lambda _, seen: seen["phase"] in ("Succeeded", "Failed"))
    each(stories, lambda story, node: send("PATCH", "pods/" + story.name(node), {"metadata": {"finalizers": None}}))
    return different + ended


sys.exit(bool(main(*sys.argv[1:])))
