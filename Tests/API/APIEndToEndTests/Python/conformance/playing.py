"""One side of the controllers' comparison: caches all objects of a server, and plays its kubelets, so that no container runs."""

import collections
import datetime
import itertools
import queue
import threading
import time

import observing
import servers

KINDS = {
    "v1": "Pod Node Service Endpoints PersistentVolumeClaim PersistentVolume ResourceQuota ReplicationController Event",
    "apps/v1": "Deployment ReplicaSet StatefulSet DaemonSet ControllerRevision", "batch/v1": "Job CronJob",
    "policy/v1": "PodDisruptionBudget", "discovery.k8s.io/v1": "EndpointSlice"}
VERSIONS = {kind: version for version, kinds in KINDS.items() for kind in kinds.split()}
MERGE, STRATEGIC = "application/merge-patch+json", "application/strategic-merge-patch+json"
# What has happened this long ago is past every back-off and minReadySeconds.
PAST = "2020-01-01T00:00:00Z"


def path(kind, namespace="", name=""):
    scope = f"/namespaces/{namespace}" if namespace and kind not in ("Node", "PersistentVolume") else ""
    return f"{servers.prefix(VERSIONS[kind])}{scope}/{kind.lower().removesuffix('s')}s/{name}".rstrip("/")


def ended(pod, code):
    state = {"terminated": {"exitCode": code, "startedAt": PAST, "finishedAt": PAST}}
    return {"phase": "Failed" if code else "Succeeded", "conditions": [{"type": "Ready", "status": "False"}], "containerStatuses": [
        {"name": each["name"], "image": each["image"], "imageID": "", "ready": False, "restartCount": 0, "state": state}
        for each in pod["spec"]["containers"]]}


def restarted(pod):
    count = sum(each["restartCount"] for each in pod["status"].get("containerStatuses", []))
    return {"containerStatuses": [{"name": "c", "image": "one", "imageID": "", "ready": True, "restartCount": count + 1, "state": {"running": {"startedAt": PAST}}}]}


class Side:
    """A sequence has a namespace, and nodes and volumes whose names begin with that."""

    def __init__(self, server):
        self.server, self.local, self.pods = server, threading.local(), queue.Queue()
        self.objects, self.changed_at = collections.defaultdict(dict), collections.defaultdict(float)
        self.addresses, self.is_running, self.silent = itertools.count(256), True, set()
        for work, *arguments in [*((self.follow, kind) for kind in VERSIONS), *[(self.play,)] * 4, (self.beat,)]:
            threading.Thread(target=self.guarded, args=(work, *arguments), daemon=True).start()

    def guarded(self, work, *arguments):
        try:
            work(*arguments)
        except Exception:
            if self.is_running:
                raise

    def send(self, *request):
        if not hasattr(self.local, "server"):
            self.local.server = servers.Server(self.server.port, tls=self.server.context)
        return self.local.server.request(*request)[:2]

    def all(self, namespace, kind):
        return [item for (other, _), item in list(self.objects[namespace].items()) if other == kind]

    def follow(self, kind):
        version = self.send("GET", path(kind) + "?limit=1")[1]["metadata"]["resourceVersion"]
        selector = "&fieldSelector=type%3DWarning" * (kind == "Event")
        while True:
            for event in self.server.watch(f"{path(kind)}?watch=1&allowWatchBookmarks=true&timeoutSeconds=100&resourceVersion={version}{selector}"):
                item = event["object"]
                assert event["type"] != "ERROR", item
                version, name = item["metadata"]["resourceVersion"], item["metadata"].get("name")
                if event["type"] == "BOOKMARK":
                    continue
                namespace = item["metadata"].get("namespace") or name.split("-")[0]
                old = self.objects[namespace].get((kind, name))
                self.objects[namespace][kind, name] = item
                if event["type"] == "DELETED":
                    del self.objects[namespace][kind, name]
                # The message of a pod that fits nowhere counts the nodes of all sequences.
                is_reworded = kind == "Pod" and event["type"] == "MODIFIED" and "nodeName" not in item["spec"] and old and old["status"].get("conditions") and (
                    dict(observing.leaves(observing.described(kind, old)[1], "")) == dict(observing.leaves(observing.described(kind, item)[1], "")))
                if kind != "Event" and not is_reworded:
                    self.changed_at[namespace] = time.monotonic()
                for pod in [item] if kind == "Pod" else self.all(namespace, "Pod") if kind == "Node" else []:
                    self.pods.put((namespace, pod["metadata"]["name"]))

    def duty(self, namespace, pod):
        """What a kubelet would do next: `remove`, or a status. A pod with the image `broken` never becomes ready."""
        node = self.objects[namespace].get(("Node", pod["spec"].get("nodeName")))
        if not node or not observing.is_ready(node):
            return None
        status, metadata = pod["status"], pod["metadata"]
        if status["phase"] in ("Succeeded", "Failed"):
            return "remove" if metadata.get("deletionGracePeriodSeconds") else None
        if "deletionTimestamp" in metadata:
            return ended(pod, 137)
        ready = str(pod["spec"]["containers"][0]["image"] != "broken" and "unready" not in metadata.get("annotations", {}))
        if status["phase"] == "Running" and any(each["type"] == "Ready" and each["status"] == ready for each in status["conditions"]):
            return None
        address = status.get("podIP") or "10.{}.{}.{}".format(*next(self.addresses).to_bytes(3))
        return {"phase": "Running", "startTime": PAST, "podIP": address, "podIPs": [{"ip": address}],
                "conditions": [{"type": "Ready", "status": ready, "lastTransitionTime": PAST, "reason": None, "message": None}]}

    def play(self):
        while True:
            namespace, name = self.pods.get()
            if not (pod := self.objects[namespace].get(("Pod", name))) or not (duty := self.duty(namespace, pod)):
                continue
            if duty == "remove":
                self.send("DELETE", path("Pod", namespace, name), {"gracePeriodSeconds": 0, "preconditions": {"uid": pod["metadata"]["uid"]}})
            else:
                change = {"metadata": {"resourceVersion": pod["metadata"]["resourceVersion"]}, "status": duty}
                code, body = self.send("PATCH", path("Pod", namespace, name) + "/status", change, STRATEGIC)
                assert code in (200, 404, 409), body

    def beat(self):
        while True:
            start = time.monotonic()
            for namespace in list(self.objects):
                for name in {node["metadata"]["name"] for node in self.all(namespace, "Node")} - self.silent:
                    lease = {"apiVersion": "coordination.k8s.io/v1", "kind": "Lease", "metadata": {"name": name},
                             "spec": {"renewTime": datetime.datetime.now(datetime.UTC).strftime("%FT%T.%fZ")}}
                    self.send("PATCH", f"/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases/{name}?fieldManager=kubelet",
                              lease, "application/apply-patch+yaml")
            time.sleep(max(0, start + 15 - time.monotonic()))

    def awaits_timer(self, namespace):
        """A lost node is tainted, and the pods of a deleted one are collected, only after a while."""
        nodes = {node["metadata"]["name"]: node for node in self.all(namespace, "Node")}
        return any(pod["spec"].get("nodeName") not in (None, *nodes) for pod in self.all(namespace, "Pod")) or any(
            (name in self.silent) != any(each["effect"] == "NoExecute" and each["key"] != "own" for each in node["spec"].get("taints", []))
            for name, node in nodes.items())

    def quiet_seconds(self, namespace):
        is_busy = self.awaits_timer(namespace) or any(self.duty(namespace, pod) for pod in self.all(namespace, "Pod"))
        return 0 if is_busy else time.monotonic() - self.changed_at[namespace]
