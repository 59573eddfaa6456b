"""Seeded sequences for the controllers' comparison. Pods are pinned to a node, except where only their spread is compared. Only in the
family `racy` does the outcome depend on the order in which Kubernetes' controllers hear of changes."""

import itertools
import time

LABELS = {"app": "w"}
NODES = {"a": "east", "b": "west", "c": "north"}


def create(kind, spec, name="w", **metadata):
    return {"do": "create", "kind": kind, "name": name, "spec": spec, "metadata": metadata}


def patch(kind, name="w", **body):
    return {"do": "patch", "kind": kind, "name": name, "body": body}


def delete(kind, name="w", policy="Background"):
    return {"do": "delete", "kind": kind, "name": name, "policy": policy}


def containers(image="one"):
    return [{"name": "c", "image": image, "ports": [{"name": "http", "containerPort": 80 + len(image)}],
             "resources": {"requests": {"cpu": "100m", "memory": "100Mi"}}}]


def template(node=None, **spec):
    """NS stands for the sequence's namespace."""
    return {"metadata": {"labels": LABELS}, "spec": {
        "containers": containers(), "automountServiceAccountToken": False,
        "nodeSelector": {"sequence": "NS", **({"role": node} if node else {})}, **spec}}


def claim(size="1Gi", modes=("ReadWriteOnce",), **spec):
    return {"accessModes": list(modes), "resources": {"requests": {"storage": size}}, "storageClassName": "NS", **spec}


def volume(name, size="1Gi", modes=("ReadWriteOnce",), **spec):
    return create("PersistentVolume", {"accessModes": list(modes), "capacity": {"storage": size}, "storageClassName": "NS",
                                       "hostPath": {"path": "/srv"}, **spec}, "NS-" + name)


class Story:
    def __init__(self, chance):
        self.chance, self.is_racy = chance, False
        self.pick = lambda *choices: chance.choice(choices)

    def some(self, **options):
        """Each option with one of its values, or not at all."""
        return {name: self.pick(*values) for name, values in options.items() if self.chance.random() < 0.4}

    def steps(self, first, *makers, count=6):
        return first + [self.pick(*makers)() for _ in range(count)]

    def pod_fault(self, *more):
        return {"do": self.pick("delete-pod", "evict", "unready", *more), "index": self.chance.randrange(6)}

    def node_fault(self):
        name = "NS-" + self.pick("a", "a", "b")
        condition = {"do": "condition", "name": name, "status": self.pick("True", "True", "False"),
                     "type": self.pick("MemoryPressure", "DiskPressure", "PIDPressure", "NetworkUnavailable")}
        return self.pick(condition, patch("Node", name, spec={"unschedulable": self.pick(True, True, False)}),
                         {"do": "taint", "name": name, "effect": self.pick("NoSchedule", "NoExecute", None)})

    def new_image(self, kind, *images):
        return patch(kind, spec={"template": {"spec": {"containers": containers(self.pick(*images or ("one", "second", "broken", "broken")))}}})

    def resize(self, kind):
        return patch(kind, spec={"replicas": self.pick(0, 1, 2, 3, 5)})

    def service(self):
        return create("Service", {"selector": LABELS, "ports": [{"port": 80, "targetPort": self.pick("http", 8080, "absent")}], **self.some(
            clusterIP=["None"], publishNotReadyAddresses=[True], trafficDistribution=["PreferClose", "PreferSameZone", "PreferSameNode"])}, labels={"tier": "a"})

    def budget(self, **spec):
        return create("PodDisruptionBudget", {"selector": {"matchLabels": LABELS}, self.pick("minAvailable", "maxUnavailable"): self.pick(0, 1, 2, "50%"),
                                              **self.some(unhealthyPodEvictionPolicy=["AlwaysAllow"]), **spec})

    def beside(self, **budget):
        return [make() for make in (self.service, lambda: self.budget(**budget)) if self.chance.random() < 0.5]

    def workload(self, kind, node="a", **spec):
        return create(kind, {"selector": {"matchLabels": LABELS}, "template": template(node), **spec})

    def ending(self, first, may_lose_node=True):
        if self.chance.random() < (0.3 if self.is_racy else 0.1) and may_lose_node:
            lost, back = {"do": "silence", "name": "NS-a"}, {"do": "condition", "name": "NS-a", "status": "True", "type": "Ready"}
            # Kubernetes collects a deleted node's pods in any order, and an ordered StatefulSet reacts in between.
            is_ordered = first["kind"] == "StatefulSet" and "podManagementPolicy" not in first["spec"] and not self.is_racy
            return self.pick([lost, back], [lost] * is_ordered + [delete("Node", "NS-a")])
        return self.pick([], [delete(first["kind"], policy=self.pick("Foreground", "Background"))], [delete(first["kind"], policy="Orphan"), first])

    def deployment(self):
        kind = "Deployment"
        rolling = [{"rollingUpdate": {"maxSurge": surge, "maxUnavailable": down}} for surge, down in ((0, 1), (1, 0), ("50%", "50%"), (2, 2))]
        first = self.workload(kind, replicas=self.pick(1, 3, 4), **self.some(
            strategy=[{"type": "Recreate"}, *rolling], revisionHistoryLimit=[0, 1], minReadySeconds=[5]))
        return self.steps([first, *self.beside()], lambda: self.new_image(kind), lambda: self.new_image(kind), lambda: self.resize(kind),
                          lambda: patch(kind, spec={"paused": self.pick(True, False)}), lambda: self.pod_fault("fail"), self.node_fault) + self.ending(first)

    def replicas(self):
        kind = self.pick("ReplicaSet", "ReplicationController")
        first = self.workload(kind, replicas=3, **({"selector": LABELS} if kind != "ReplicaSet" else {}))
        quota = self.pick([], [create("ResourceQuota", {"hard": {"pods": "2", "requests.cpu": "1", "services": "1"}})])
        return self.steps([*quota, first, *self.beside()], lambda: self.resize(kind), lambda: self.pod_fault("fail", "relabel"), self.node_fault,
                          lambda: patch("Service", metadata={"labels": self.pick({"tier": "b"}, {"tier": None})}),
                          lambda: patch("Service", spec={"selector": {"app": self.pick("w", "other")}})) + self.ending(first)

    def stateful(self):
        kind = "StatefulSet"
        policies = [{"whenDeleted": deleted, "whenScaled": scaled} for deleted in ("Retain", "Delete") for scaled in ("Retain", "Delete")]
        first = self.workload(kind, replicas=3, serviceName="w", **self.some(
            podManagementPolicy=["Parallel"], ordinals=[{"start": 2}], revisionHistoryLimit=[0], persistentVolumeClaimRetentionPolicy=policies,
            updateStrategy=[{"type": "RollingUpdate"}, {"type": "OnDelete"}, {"type": "RollingUpdate", "rollingUpdate": {"partition": 1}},
                            {"type": "RollingUpdate", "rollingUpdate": {"maxUnavailable": 2}}],
            volumeClaimTemplates=[[{"metadata": {"name": "data"}, "spec": claim()}]]))
        volumes = [{"do": "all", "steps": [volume(str(number)) for number in range(12)]}] * ("volumeClaimTemplates" in first["spec"])
        # Without that block, the revisions of pods that are lost together depend on the order in which they go.
        has_faults = self.is_racy or first["spec"].get("updateStrategy") != {"type": "RollingUpdate"}
        return self.steps([*volumes, first, *self.beside()], lambda: self.new_image(kind), lambda: self.new_image(kind), lambda: self.resize(kind),
                          lambda: self.pod_fault("fail"), self.pod_fault, *[self.node_fault] * has_faults) + self.ending(first, has_faults)

    def daemons(self):
        kind = "DaemonSet"
        rolling = [{"rollingUpdate": {"maxSurge": surge, "maxUnavailable": down}} for surge, down in ((1, 0), (0, 2), (0, "50%"))]
        first = self.workload(kind, template=template(**self.some(hostNetwork=[True])), **self.some(updateStrategy=[{"type": "OnDelete"}, *rolling]))
        # Which node a stuck update has reached is chance, so nodes fail only beside updates that finish.
        makers = self.pick([lambda: self.new_image(kind), self.pod_fault], [lambda: self.new_image(kind, "one", "second"), self.node_fault])
        if self.is_racy:
            return self.steps([first, *self.beside()], lambda: self.new_image(kind), self.pod_fault, self.node_fault, count=5) + self.ending(first)
        # A budget that needs a replica count keeps the status of any instant in which a DaemonSet had no pod.
        return self.steps([first, *self.beside(minAvailable=1, maxUnavailable=None)], *makers, count=5) + self.ending(first, self.node_fault in makers)

    def job(self):
        rules = [{"action": action, "onExitCodes": {"operator": "In", "values": [1]}} for action in ("FailJob", "Ignore")]
        rules += [{"action": "Ignore", "onPodConditions": [{"type": "DisruptionTarget"}]}]
        # Kubernetes counts the back-off of a terminating pod from its deletion, unless it waits for the pod's end.
        spec = {"template": template("a", restartPolicy="Never"), "parallelism": self.pick(1, 2, 3), "podReplacementPolicy": "Failed", **self.some(
            completions=[1, 3], backoffLimit=[0, 2], suspend=[True], podFailurePolicy=[{"rules": [rule]} for rule in rules])}
        if self.is_racy and "podFailurePolicy" not in spec:
            del spec["podReplacementPolicy"]
        if self.pick(True, False):
            spec.update(completions=3, completionMode="Indexed", **self.some(
                backoffLimitPerIndex=[0, 1], successPolicy=[{"rules": [{"succeededCount": 2}]}, {"rules": [{"succeededIndexes": "0"}]}]))
        return self.steps([create("Job", spec)], *[lambda: self.pod_fault("fail", "fail", "succeed", "succeed", "succeed")] * 4,
                          lambda: patch("Job", spec={"suspend": self.pick(True, False, False)}),
                          lambda: patch("Job", spec={"parallelism": self.pick(0, 4)}), count=7) + [delete("Job", policy=self.pick("Foreground", "Orphan", "Background"))]

    def racy(self):
        self.is_racy = True
        return self.pick(self.stateful, self.daemons, self.job)()

    def job_limits(self):
        """A Job meets one of its limits, or loses its node."""
        spec = {"template": template("a", restartPolicy="Never"), "parallelism": 2, "completions": 3, "podReplacementPolicy": "Failed"}
        indexed = {"completionMode": "Indexed", "backoffLimitPerIndex": 1}
        fail, succeed = ([{"do": do, "index": self.chance.randrange(6)} for _ in range(3)] for do in ("fail", "succeed"))

        def rule(action, **cause):
            return {"podFailurePolicy": {"rules": [{"action": action, **(cause or {"onExitCodes": {"operator": "NotIn", "values": [2], "containerName": "c"}})}]}}

        more, steps = self.pick(
            ({"activeDeadlineSeconds": 900}, [succeed[0], patch("Job", spec={"activeDeadlineSeconds": 1})]),
            ({}, [*succeed, patch("Job", spec={"ttlSecondsAfterFinished": 900}), patch("Job", spec={"ttlSecondsAfterFinished": 0})]),
            ({**indexed, "maxFailedIndexes": self.pick(0, 1), **rule("FailIndex")}, fail), ({**indexed, **rule("FailIndex")}, [fail[0], *succeed]),
            ({**indexed, **rule("Ignore")}, [*fail[:2], *succeed]), ({"backoffLimit": 1, **rule("Count")}, fail),
            ({"completionMode": "Indexed", "parallelism": 3}, [succeed[0], *(patch("Job", spec={"completions": count, "parallelism": count}) for count in (5, 2))]),
            ({"template": template("a", restartPolicy="OnFailure"), "backoffLimit": 2}, [{"do": "restart", "index": 0}] * 3),
            ({"managedBy": "example.org/other"}, [patch("Job", spec={"parallelism": 1})]),
            ({"backoffLimit": 0, **rule("Ignore", onPodConditions=[{"type": "DisruptionTarget"}])}, [delete("Node", "NS-a")]))
        return [create("Job", spec | more), *steps]

    def refusals(self):
        """A quota refuses what a controller creates, until it is raised."""
        kind, counted = self.pick(("Deployment", "pods"), ("Deployment", "count/replicasets.apps"), ("StatefulSet", "pods"), ("DaemonSet", "pods"), ("Job", "pods"))
        first = {"Job": create("Job", {"template": template("a", restartPolicy="Never")}), "DaemonSet": self.workload(kind)}.get(kind) or self.workload(kind, replicas=2)
        return [create("ResourceQuota", {"hard": {counted: "0"}}), first, patch("ResourceQuota", spec={"hard": {counted: "9"}})]

    def mishaps(self):
        """Pods end, claims are deleted and rollouts stall."""
        image = self.new_image
        stateful = self.workload("StatefulSet", replicas=2, serviceName="w", volumeClaimTemplates=[{"metadata": {"name": "data"}, "spec": claim()}], minReadySeconds=5)
        stalled = self.workload("Deployment", replicas=self.pick(3, 4), progressDeadlineSeconds=5, strategy={"rollingUpdate": {"maxSurge": 2, "maxUnavailable": 1}})
        return self.pick(
            [self.workload("DaemonSet", None, minReadySeconds=5), {"do": "fail", "index": 0}, {"do": "succeed", "index": 1}, image("DaemonSet", "second"), image("DaemonSet", "one")],
            [stateful, delete("PersistentVolumeClaim", "data-w-0"), {"do": "all", "steps": [volume("1"), volume("2")]}],
            [stalled, image("Deployment", "broken"), {"do": "wait"}, self.resize("Deployment"), {"do": "wait"}, image("Deployment", "one")])

    def cron(self):
        """Runs are due in the first minutes of this year, so moving the schedule by a minute starts one.
        Kubernetes catches it up at its next sync, and Keelson because the edit is backdated."""
        minutes = itertools.count(1)

        def move():
            minute = next(minutes)
            return patch("CronJob", metadata={"annotations": {"keelson.dev/schedule-changed-at": f"2000-01-01T00:{minute:02}:00Z"}}, spec={"schedule": f"{minute} 0 1 1 *"})

        job = {"metadata": {"labels": LABELS}, "spec": {"template": template("a", restartPolicy="Never"), "backoffLimit": 0, "podReplacementPolicy": "Failed"}}
        first = create("CronJob", {"schedule": "0 0 1 1 *", "timeZone": self.pick("UTC", "Asia/Tokyo"), "jobTemplate": job, **self.some(
            startingDeadlineSeconds=[400 * 86400], concurrencyPolicy=["Forbid", "Replace"], successfulJobsHistoryLimit=[0, 1], failedJobsHistoryLimit=[0])})
        began = patch("CronJob", "w/status", status={"lastScheduleTime": f"{time.gmtime(time.time() - 3600).tm_year - 1}-12-31T00:00:00Z"})
        return self.steps([first, began], move, move,
                          *[lambda: {"do": self.pick("fail", "succeed"), "index": self.chance.randrange(6)}] * 2,
                          lambda: patch("CronJob", spec={"suspend": self.pick(True, False)}), lambda: delete("Job", "")) + [delete("CronJob")]

    def storage(self):
        def modes():
            return self.pick(["ReadWriteOnce"], ["ReadWriteOnce"], ["ReadWriteMany"], ["ReadWriteOnce", "ReadWriteMany"])

        def new_volume(size):
            """The one that may be reserved has one access mode: Kubernetes passes over it for a volume with fewer."""
            return volume(str(size), f"{size}Gi", modes()[:1] if size == 2 else modes(), **self.pick(
                {}, {}, {}, {"volumeMode": "Block"}, {"storageClassName": "NS-other"}, {"claimRef": {"namespace": "NS", "name": "x"}} if size == 2 else {}))

        def new_claim():
            return create("PersistentVolumeClaim", claim(self.pick("1Gi", "3Gi", "50Gi"), modes(), **self.some(volumeName=["NS-1", "NS-2", "NS-4"])), self.pick("x", "y"))

        user = create("Pod", template("a", volumes=[{"name": "v", "persistentVolumeClaim": {"claimName": "x"}}])["spec"])
        return self.steps([{"do": "all", "steps": [new_volume(size) for size in (1, 2, 4)]}, new_claim()], new_claim, new_claim, lambda: user, lambda: delete("Pod"),
                          lambda: delete("PersistentVolumeClaim", self.pick("x", "y")), lambda: delete("PersistentVolume", "NS-" + self.pick(*"124")))

    def spread(self):
        term = {"topologyKey": self.pick("kubernetes.io/hostname", "topology.kubernetes.io/zone"), "labelSelector": {"matchLabels": LABELS}}
        required = {"requiredDuringSchedulingIgnoredDuringExecution": [term]}
        pod = template(**self.pick(
            {}, {"affinity": {"podAntiAffinity": required}}, {"affinity": {"podAffinity": required}}, {"schedulingGates": [{"name": "wait"}]},
            {"topologySpreadConstraints": [{**term, "maxSkew": 1, "whenUnsatisfiable": "DoNotSchedule", **self.some(minDomains=[4], nodeTaintsPolicy=["Honor"])}]},
            {"containers": [{**containers()[0], "resources": {"requests": {"cpu": "1500m"}}}]},
            {"containers": [{**containers()[0], "ports": [{"containerPort": 80, "hostPort": 80}]}]}))
        return [self.node_fault(), self.workload("Deployment", template=pod, replicas=self.pick(2, 3)),
                *(patch("Deployment", spec={"replicas": count}) for count in (self.pick(4, 5), self.pick(6, 7)))]


FAMILIES = "deployment deployment replicas stateful stateful daemons job job cron storage spread job_limits job_limits refusals mishaps racy racy".split()
