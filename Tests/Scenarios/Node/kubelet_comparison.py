"""kubelet_comparison.py start|restarted|stop FIRST LAST [planted]: each seed gives one pod to the agent and the same to the kubelet. After
each step, both must come to rest with the same status, Events and signals, and their containers must see the same surroundings. The
container `subject` misbehaves only in its first run."""

import copy
import json
import os
import pathlib
import random
import re
import ssl
import sys
import threading
import time
import urllib.request

SCRATCH = pathlib.Path(os.environ["T"])
NODES, IMAGE = ("stock", "a1"), "localhost/hello:1"
TLS = ssl.create_default_context(cafile=SCRATCH / "s1/pki/ca.crt")
# How long nothing may change before two nodes count as alike, or as different.
ALIKE_SECONDS, DIFFERENT_SECONDS, TIMEOUT_SECONDS = 6, 45, 300
CAUSES = {"main": "exit exit liveness startup postStart image resize deadline readiness deletion debug", "init": "exit exit deadline deletion",
          "sidecar": "exit liveness startup postStart image deadline readiness deletion mainExit"}
# Whether these appear depends on the moment at which a node looks.
TIMED_EVENTS = {"BackOff"}
# The kubelet calls a container unhealthy when containerd could not run its probe. The agent does not.
PROBE_NOT_RUN = "probe errored and resulted in unknown state"
LOST_LOG = "Error on reading termination message from logs"
STATUS_LISTS = ("initContainerStatuses", "containerStatuses", "ephemeralContainerStatuses")
# By pod and container: what the kubelet said first of an ended container of a finished, deleted pod.
LAST_REPORTS = {}
# What a container writes down about its surroundings.
SURROUNDINGS = ("id -u; id -G; pwd; hostname; umask; env | sort; cat /proc/self/oom_score_adj /etc/hosts /files/*; "
                "grep -E '^(CapEff|CapBnd|NoNewPrivs|Seccomp):' /proc/self/status; stat -Lc '%n %a %u %g' /files/* /scratch /dev/termination-log; "
                "awk '$2 !~ /^.sys.fs.cgroup/ {print $2, substr($4, 1, 2)}' /proc/mounts | sort")
POD_OPTIONS = {
    "securityContext": [{"runAsUser": 1000, "runAsGroup": 3000}, {"fsGroup": 2000}, {"runAsUser": 0, "supplementalGroups": [5, 7]},
                        {"seccompProfile": {"type": "RuntimeDefault"}}],
    "hostAliases": [[{"ip": "192.0.2.7", "hostnames": ["one", "two"]}]], "hostname": ["own"], "subdomain": ["group"], "enableServiceLinks": [False]}
CONTAINER_OPTIONS = {
    "securityContext": [{"readOnlyRootFilesystem": True}, {"allowPrivilegeEscalation": False}, {"runAsUser": 7, "runAsNonRoot": True},
                        {"runAsUser": 0, "capabilities": {"drop": ["ALL"], "add": ["CHOWN"]}}],
    "workingDir": ["/scratch", "/www"], "terminationMessagePolicy": ["FallbackToLogsOnError"],
    "resources": [{"requests": {"memory": "20Mi"}}, {"requests": {"cpu": "10m"}, "limits": {"memory": "100Mi"}}],
    "env": [[{"name": "A", "value": "$(B) $$(B)"}, {"name": "B", "value": "b"}, {"name": "C", "value": "$(B)$(A)$(none)"}],
            [{"name": "POD", "valueFrom": {"fieldRef": {"fieldPath": "metadata.name"}}}, {"name": "IP", "valueFrom": {"fieldRef": {"fieldPath": "status.podIP"}}},
             {"name": "MEMORY", "valueFrom": {"resourceFieldRef": {"resource": "requests.memory", "divisor": "1M"}}}]]}
# Each story has one difference, which only the agent's pod gets: (what both get, what the agent gets instead).
PLANTED = [({"policy": "Never", "cause": "exit", "code": 1}, {"policy": "OnFailure"}), ({"cause": "exit", "code": 1}, {"code": 42}),
           ({"cause": "deletion", "has_pre_stop": True}, {"has_pre_stop": False}), ({"cause": "liveness"}, {"cause": "readiness"}),
           ({"cause": "exit", "pod_options": {}}, {"pod_options": {"securityContext": {"fsGroup": 2000}}})]


def connect(method, path, body=None):
    kind = "application/strategic-merge-patch+json" if method == "PATCH" else "application/json"
    request = urllib.request.Request("https://10.9.0.1:6443/api/v1/namespaces/default/" + path, body and json.dumps(body).encode(),
                                     {"Authorization": "Bearer admin", "Content-Type": kind}, method=method)
    return urllib.request.urlopen(request, context=TLS)


def send(*request):
    with connect(*request) as response:
        return json.load(response)


def keep_last_reports(events):
    """While the kubelet removes a deleted pod's containers and logs, it rewrites their statuses from whatever is left."""
    for pod in (json.loads(line)["object"] for line in events):
        if "deletionTimestamp" in pod["metadata"] and pod["status"]["phase"] in ("Succeeded", "Failed"):
            for container in (each for field in STATUS_LISTS for each in pod["status"].get(field, []) if "terminated" in each["state"]):
                LAST_REPORTS.setdefault((pod["metadata"]["name"], container["name"]), container)


def shell(script):
    return {"exec": {"command": ["sh", "-c", script]}}


def state(given):
    return {name: {key: value for key, value in fields.items() if key in ("reason", "exitCode") or (name, key) == ("terminated", "message")}
            for name, fields in given.items()}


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
        self.pod_options, self.container_options = ({name: dice.choice(values) for name, values in options.items() if dice.random() < 0.4}
                                                    for options in (POD_OPTIONS, CONTAINER_OPTIONS))
        self.file_mode, self.last_words = dice.choice([0o644, 0o444, 0o755]), dice.choice(["", "", "> /dev/termination-log"])
        self.planted = {}

    def on(self, node):
        """The story as that node gets it."""
        story = copy.copy(self)
        vars(story).update(self.planted if node == NODES[1] else {})
        return story

    def __str__(self):
        return " ".join(f"{name}={value!r}" for name, value in vars(self).items())

    def name(self, node):
        return f"p{self.seed}-{node}"

    def directory(self, node):
        return SCRATCH / "stories" / self.name(node)

    def container(self, name, on_term):
        script = (f"trap 'echo term >> /v/{name}; {on_term}' TERM; rm -f /v/{name}.sick; "
                  + f"({SURROUNDINGS}) > /v/subject.sees 2>&1; " * (name == "subject") + f"echo farewell {self.last_words}; echo start >> /v/{name}; "
                  f"(read code < /v/{name}.exit; exit $code) & until wait $!; code=$?; ! kill -0 $! 2> /dev/null; do :; done; exit $code")
        return {"name": name, "image": IMAGE, "imagePullPolicy": "Never", "command": ["sh", "-c", script], "volumeMounts": [
            {"name": "v", "mountPath": "/v"}, {"name": "v", "mountPath": "/shown", "readOnly": True}, {"name": "files", "mountPath": "/files"},
            {"name": "scratch", "mountPath": "/scratch"}]}

    def pod(self, node):
        subject = self.container("subject", self.on_term) | self.container_options
        probe = {**shell("[ ! -e /v/subject.sick ]"), "periodSeconds": 4, "failureThreshold": 1, "timeoutSeconds": 20}
        # It fails once the test says so, and succeeds at once in later runs.
        gate = "[ -e /v/passed ] && exit; until [ -e /v/subject.sick ]; do sleep 1; done; touch /v/passed; exit 1"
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
        files = {"defaultMode": self.file_mode, "items": [{"path": "labels", "fieldRef": {"fieldPath": "metadata.labels"}}]}
        return {"metadata": {"name": self.name(node), "labels": {"b": "2", "a": "1"}, "finalizers": ["example.org/last-look"]}, "spec": {
            **lists, **self.pod_options, "nodeName": node, "restartPolicy": self.policy, "terminationGracePeriodSeconds": 12 if self.on_term == ":" else 60,
            "automountServiceAccountToken": False, "dnsPolicy": "Default", "volumes": [
                {"name": "v", "hostPath": {"path": str(self.directory(node))}}, {"name": "files", "downwardAPI": files}, {"name": "scratch", "emptyDir": {}}]}}

    def create(self, node):
        self.directory(node).mkdir(parents=True)
        self.directory(node).chmod(0o777)
        # A container waits for its exit code on a pipe.
        for name in ("subject.exit", "companion.exit"):
            os.mkfifo(self.directory(node) / name)
            (self.directory(node) / name).chmod(0o666)
        send("POST", "pods", self.pod(node))

    def disturb(self, node):
        path, field = "pods/" + self.name(node), "containers" if self.kind == "main" else "initContainers"
        if self.cause in ("exit", "mainExit"):
            pipe = os.open(self.directory(node) / ("subject.exit" if self.cause == "exit" else "companion.exit"), os.O_WRONLY | os.O_NONBLOCK)
            os.write(pipe, f"{self.code}\n".encode())
            os.close(pipe)
        elif self.cause == "image":
            # Another name of the same image.
            send("PATCH", path, {"spec": {field: [{"name": "subject", "image": "localhost/hello:2"}]}})
        elif self.cause == "resize":
            send("PATCH", path + "/resize", {"spec": {field: [{"name": "subject", "resources": {"limits": {"cpu": "90m"}}}]}})
        elif self.cause == "debug":
            debugger = {"name": "debugger", "image": IMAGE, "imagePullPolicy": "Never", "command": ["sh", "-c", f"sleep 2; exit {self.code}"]}
            send("PATCH", path + "/ephemeralcontainers", {"spec": {"ephemeralContainers": [debugger]}})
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
        for latest in (each for field in STATUS_LISTS for each in status.get(field, [])):
            container = LAST_REPORTS.get((self.name(node), latest["name"]), latest)
            fields = {field: container.get(field) for field in ("ready", "started", "restartCount", "volumeMounts", "user")}
            fields.update(state=state(container["state"]), lastState=state(container.get("lastState", {})))
            seen.update({f"{container['name']} {field}": value for field, value in fields.items()})
        for name in ("subject", "companion"):
            log = self.directory(node) / name
            seen[name + " saw"] = log.read_text().split() if log.exists() else []
        if seen["subject saw"]:
            text = (self.directory(node) / "subject.sees").read_text().replace(self.name(node), "POD")
            seen["surroundings"] = re.sub(r"10\.244\.\d+\.\d+", "ADDRESS", text).splitlines()
        seen["events"] = sorted({f"{event['type']} {event['reason']} {event['involvedObject'].get('fieldPath', '')}" for event in events
                                 if event["involvedObject"]["name"] == self.name(node) and event["reason"] not in TIMED_EVENTS
                                 and not (node == NODES[0] and PROBE_NOT_RUN in event["message"])})
        return seen


def without_kept_differences(story, theirs, ours):
    """Where the agent differs because that tells users more."""
    ours = dict(ours)
    # When containerd ends under a postStart hook, the kubelet tries in vain to stop the container and to start the next. The agent waits.
    if story.cause == "postStart" and os.environ["RESTARTS_CONTAINERD"] == "1":
        theirs = {**theirs, "events": [each for each in theirs["events"] if each in ours["events"] or each.split()[1] not in ("Killing", "FailedPreStopHook", "InspectFailed", "Failed")]}
    if theirs["is deleted"] and theirs["phase"] in ("Succeeded", "Failed"):
        for field in theirs:
            # The kubelet forgets the earlier run when it removes the pod's containers.
            if field.endswith(" lastState") and not theirs[field]:
                ours[field] = {}
            # It may remove their logs first, and then has no termination message to take from them.
            if field.endswith((" state", " lastState")) and LOST_LOG in (ended := theirs[field].get("terminated", {})).get("message", ""):
                theirs = {**theirs, field: {"terminated": {**ended, "message": "farewell\n"}}}
            # The kubelet fails a pod that is deleted during initialization, but leaves the reason of these conditions as it was.
            if field in ("condition Ready", "condition ContainersReady") and (theirs[field], ours.get(field)) == (("False", "ContainersNotReady"), ("False", "PodFailed")):
                ours[field] = theirs[field]
    return theirs, ours


def look(stories):
    pods, events = {pod["metadata"]["name"]: pod for pod in send("GET", "pods")["items"]}, send("GET", "events")["items"]
    return {story: without_kept_differences(story, *(story.look(node, pods, events) for node in NODES)) for story in stories}


def awaits_kill(seen):
    return seen["subject saw"][-1:] == ["term"] and "running" in seen.get("subject state", {})


def compare(title, stories, has_begun):
    """Waits until each pair is alike and at rest. Returns the stories that stay different."""
    last, changed, began = {}, time.monotonic(), time.monotonic()
    while True:
        time.sleep(1)
        now = look(stories)
        if now != last:
            last, changed = now, time.monotonic()
        different = [story for story, (theirs, ours) in now.items() if theirs != ours or not has_begun(story, theirs) or awaits_kill(theirs)]
        quiet = time.monotonic() - changed
        is_pending = any(not story.planted or not all(has_begun(story, seen) for seen in now[story]) for story in different)
        if quiet > (DIFFERENT_SECONDS if is_pending else ALIKE_SECONDS) or time.monotonic() - began > TIMEOUT_SECONDS:
            break
    for story in different:
        theirs, ours = last[story]
        print(f"{'PLANTED' if story.planted else 'DIFFERENT'} {title}: {story}")
        for field in sorted(theirs | ours):
            if field in ("events", "surroundings") and sorted(theirs.get(field, [])) != sorted(ours.get(field, [])):
                for node, own, other in (("kubelet", theirs, ours), ("keelson", ours, theirs)):
                    print("".join(f"    {field}: only {node} has {line}\n" for line in own.get(field, []) if line not in other.get(field, [])), end="")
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
            action(story.on(node), node)


def planted_stories():
    for index, (shared, planted) in enumerate(PLANTED):
        story = Story(-1 - index)
        vars(story).update(kind="main", policy="Always", on_term="exit 3", planted=planted)
        vars(story).update(shared)
        yield story


def main(phase, first, last, *with_planted):
    """Returns whether the nodes agree in all stories but the planted ones."""
    stories = [Story(seed) for seed in range(int(first), int(last) + 1)] + list(planted_stories() if with_planted else [])
    if phase != "stop":
        each(stories * (phase == "start"), Story.create)
        different = compare("after the " + phase.removesuffix("ed"), stories, lambda _, seen: seen["subject saw"])
        return all(story.planted for story in different)
    threading.Thread(target=keep_last_reports, args=[connect("GET", "pods?watch=1&fieldSelector=spec.nodeName=" + NODES[0])], daemon=True).start()
    before = look(stories)
    each(stories, Story.disturb)
    # A postStart hook that a restart has cut off cannot fail any more.
    different = compare("after the cause", stories, lambda story, seen: seen != before[story][0] or story.cause == "postStart" and seen["subject started"])
    found = [story for story, (theirs, ours) in look(stories).items() if story.planted and theirs != ours]
    each(stories, lambda story, node: send("DELETE", "pods/" + story.name(node)))
    different += compare("after the deletion", [story for story in stories if story not in different], lambda _, seen: seen["phase"] in ("Succeeded", "Failed"))
    each(stories, lambda story, node: send("PATCH", "pods/" + story.name(node), {"metadata": {"finalizers": None}}))
    send("DELETE", "events")
    if with_planted:
        print(f"{len(found)} of {len(PLANTED)} planted differences were found")
    return all(story.planted for story in different) and len(found) == len(PLANTED) * len(with_planted)


sys.exit(not main(*sys.argv[1:]))
