"""The applications of oracle.py, and the mistakes that are made with them."""
import collections
import contextlib
import http.client
import itertools
import json
import os
import pathlib
import select
import ssl
import subprocess
import sys
import threading

sys.path.append(os.path.dirname(os.path.abspath(__file__)) + "/../Harness")
from harness import until

VERSIONS = {kind: version for version, kinds in {
    "v1": "ConfigMap Secret Service ServiceAccount Pod ResourceQuota PersistentVolumeClaim PersistentVolume Namespace",
    "apps/v1": "Deployment ReplicaSet StatefulSet", "batch/v1": "Job CronJob", "rbac.authorization.k8s.io/v1": "Role RoleBinding",
    "example.org/v1": "Database"}.items() for kind in kinds.split()}
CLUSTER_SCOPED = "PersistentVolume", "Namespace"
# Set on a stock Kubernetes with a kubelet.
DISKS = os.environ.get("DISKS")
TLS, local = ssl._create_unverified_context(), threading.local()


def call(method, kind, namespace=None, name="", body=None, query=""):
    """None if there is no such object."""
    path = ("/api/" if VERSIONS[kind] == "v1" else "/apis/") + VERSIONS[kind]
    path += (f"/namespaces/{namespace}" if namespace and kind not in CLUSTER_SCOPED else "") + f"/{kind.lower()}s/{name}".rstrip("/")
    if not hasattr(local, "connection"):
        local.connection = http.client.HTTPSConnection("127.0.0.1", 6443 if DISKS else 7443, context=TLS)
    if local.connection.sock and select.select([local.connection.sock], [], [], 0)[0]:
        # The server has closed an idle connection.
        local.connection.close()
    local.connection.request(method, path + query, body and json.dumps(body), {
        "Authorization": "Bearer " + os.environ["TOKEN"], "Content-Type": "application/" + "merge-patch+" * (method == "PATCH") + "json"})
    response = local.connection.getresponse()
    text = response.read()
    if response.status == 404 and method != "POST":
        return None
    assert response.status < 300, f"{method} {path}: {text}"
    return json.loads(text)


class App:
    """Objects with one name and the label app=NAME. Each method whose name starts with `mistake` is one."""

    def __init__(self, namespace, name, random, number):
        self.namespace, self.name, self.random, self.number, self.kinds = namespace, name, random, number, []
        self.labels = {"app": name}

    def create(self, kind, metadata=None, **fields):
        self.kinds.append(kind)
        return call("POST", kind, self.namespace, body={
            "apiVersion": VERSIONS[kind], "kind": kind, "metadata": {"name": self.name, "labels": self.labels, **(metadata or {})}, **fields})

    def get(self, kind):
        return call("GET", kind, self.namespace, self.name)

    def patch(self, kind, subresource="", **fields):
        call("PATCH", kind, self.namespace, self.name + subresource, fields)

    def delete(self, kind, policy="Background"):
        call("DELETE", kind, self.namespace, self.name, {"propagationPolicy": policy})
        until(f"{kind} {self.name} to go", lambda: not self.get(kind), pause=0.2)

    def template(self, image, **spec):
        return {"metadata": {"labels": self.labels}, "spec": {"containers": [{"name": "c", "image": image}], "schedulerName": "none", **spec}}

    def run_pod(self, image, phase="Running"):
        """Stands in for a node."""
        pod = until(f"a pod of {self.name}", lambda: [pod for pod in call("GET", "Pod", self.namespace, query="?labelSelector=app%3D" + self.name)["items"]
                                                      if pod["spec"]["containers"][0]["image"] == image], pause=0.2)[0]
        call("PATCH", "Pod", self.namespace, pod["metadata"]["name"] + "/status",
             {"status": {"phase": phase, "conditions": [{"type": "Ready", "status": str(phase == "Running")}]}})

    def rescue(self):
        pass

    def mistake_delete(self):
        self.rescue()
        self.delete(self.random.choice(self.kinds))

    def mistake_annotate(self):
        self.patch(self.random.choice(self.kinds), metadata={"annotations": {"wrong": "yes"}})


class Settings(App):
    def build(self):
        self.create("ConfigMap", data={"value": str(self.random.random())}, immutable=self.random.random() < 0.6)

    def mistake_recreate(self):
        self.delete("ConfigMap")
        self.build()


class Access(App):
    def build(self):
        self.create("ServiceAccount")
        self.create("Secret", {"annotations": {"kubernetes.io/service-account.name": self.name}}, type="kubernetes.io/service-account-token")
        self.create("Role", rules=[{"apiGroups": [""], "resources": ["pods"], "verbs": ["get"]}])
        self.bind("Role", self.name)

    def bind(self, kind, name):
        self.create("RoleBinding", roleRef={"kind": kind, "name": name}, subjects=[{"kind": "ServiceAccount", "name": self.name}])

    def mistake_delete(self):
        for kind in ("Secret", "ServiceAccount", "Role", "RoleBinding")[:self.random.randint(1, 4)]:
            self.delete(kind)

    def mistake_rebind(self):
        self.delete("RoleBinding")
        self.bind("ClusterRole", "view")


class Web(App):
    def build(self):
        self.create("Service", spec={"type": "NodePort", "selector": self.labels, "ports": [{"port": 80, "nodePort": 30000 + self.number % 2700}]})
        self.create("Deployment", spec={"selector": {"matchLabels": self.labels}, "template": self.template("one")})
        self.run_pod("one")
        state = self.random.choice(["healthy", "paused", "rolling"])
        if state != "healthy":
            self.patch("Deployment", spec={"paused": state == "paused", "template": self.template("two")})
        if state == "rolling":
            self.run_pod("two", "Pending")

    def mistake_image(self):
        self.patch("Deployment", spec={"replicas": 2, "template": self.template("wrong")})

    def mistake_delete_workload(self):
        self.delete("Deployment")


class Stateful(App):
    def build(self, service="first"):
        self.create("StatefulSet", spec={"replicas": 0, "serviceName": service, "selector": {"matchLabels": self.labels}, "template": self.template("one"),
                                         "volumeClaimTemplates": [{"metadata": {"name": "data"}, "spec": Disk.CLAIM}]})

    def mistake_recreate(self):
        self.delete("StatefulSet")
        self.build("second")


class Canary(App):
    """A StatefulSet whose first pod still has the old template."""

    def build(self):
        strategy = self.random.choice([{"type": "OnDelete"}, {"rollingUpdate": {"partition": 1}}])
        self.create("StatefulSet", spec={"replicas": 1, "podManagementPolicy": "Parallel", "updateStrategy": strategy,
                                         "selector": {"matchLabels": self.labels}, "template": self.template("one")})
        self.run_pod("one")
        until("the first revision", lambda: self.get("StatefulSet")["status"].get("readyReplicas"), pause=0.2)
        self.patch("StatefulSet", spec={"replicas": 2, "template": self.template("two")})
        self.run_pod("two", "Pending")
        until("the second revision", lambda: self.get("StatefulSet")["status"]["observedGeneration"] == 2, pause=0.2)


class Batch(App):
    def build(self, image="one", metadata=None):
        self.create("Job", metadata, spec={"backoffLimit": 0, "template": self.template(image, restartPolicy="Never")})
        phase = self.random.choice(["Running", "Succeeded", "Failed"])
        self.run_pod(image, phase)
        until("the Job to end", lambda: phase == "Running" or outcome(self.get("Job")), pause=0.2)

    def mistake_recreate(self):
        self.delete("Job")
        self.build("wrong")


def outcome(job):
    return [one["type"] for one in job.get("status", {}).get("conditions", []) if one["type"] in ("Complete", "Failed") and one["status"] == "True"]


class Chores(App):
    def build(self):
        self.create("Pod", spec=self.template("one")["spec"])
        if self.random.random() < 0.5:
            self.patch("Pod", "/ephemeralcontainers", spec={"ephemeralContainers": [{"name": "debugger", "image": "one"}]})
        self.create("ResourceQuota", spec={"hard": {"pods": "50"}})
        self.run_pod("one", self.random.choice(["Pending", "Succeeded", "Failed"]))

    def mistake_recreate(self):
        self.delete("Pod")
        self.create("Pod", spec={"schedulerName": "none", "containers": [{"name": "other", "image": "wrong"}]})


class Nightly(Batch):
    def build(self, image="one"):
        owner = self.get("CronJob") or self.create("CronJob", spec={
            "schedule": "0 0 1 1 *", "suspend": True, "jobTemplate": {"spec": {"template": self.template("one", restartPolicy="Never")}}})
        super().build(image, owned_by(owner))


def owned_by(owner):
    return {"ownerReferences": [{"apiVersion": owner["apiVersion"], "kind": owner["kind"], "controller": True,
                                 "name": owner["metadata"]["name"], "uid": owner["metadata"]["uid"]}]}


class Operated(App):
    def build(self):
        owner = self.create("Database", spec={"size": 1})
        self.patch("Database", "/status", status={"instance": str(self.random.random())})
        self.create("Secret", owned_by(owner), stringData={"password": str(self.random.random())})

    def mistake_orphan(self):
        self.delete("Database", "Orphan")

    def mistake_resize(self):
        self.patch("Database", spec={"size": 0})


class Disk(App):
    CLAIM = {"storageClassName": "", "accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}}

    def build(self):
        self.volume = f"{self.namespace}-{self.name}"
        self.create("PersistentVolume", {"name": self.volume, "annotations": {"pv.kubernetes.io/provisioned-by": "disk.test"}}, spec={
            "accessModes": ["ReadWriteOnce"], "capacity": {"storage": "1Gi"}, "persistentVolumeReclaimPolicy": "Delete",
            "csi": {"driver": "disk.test", "volumeHandle": self.volume}})
        self.kinds.clear()
        self.create("PersistentVolumeClaim", spec={**self.CLAIM, "volumeName": self.volume})

    def rescue(self):
        call("PATCH", "PersistentVolume", name=self.volume, body={"spec": {"persistentVolumeReclaimPolicy": "Retain"}})

    def is_lost(self):
        """A provisioner erases a volume whose claim is gone, unless it is retained."""
        volume, claim = call("GET", "PersistentVolume", name=self.volume), self.get("PersistentVolumeClaim")
        return not volume or (volume["spec"]["persistentVolumeReclaimPolicy"] != "Retain"
                              and (not claim or claim["metadata"]["uid"] != volume["spec"]["claimRef"]["uid"]))


class Saboteur(threading.Thread):
    """Once restic runs for a namespace, kills its pod, or the recorder. A second kill of that in a row would only wait for its back-off."""

    kills, lock = collections.Counter(), threading.Lock()

    def __init__(self, namespace, random, phase):
        super().__init__()
        self.phase = phase
        self.namespace, self.delay, self.done = namespace, random.uniform(0, 0.3), threading.Event()

    def __enter__(self):
        self.start()

    def __exit__(self, *_):
        self.done.set()
        self.join()

    @staticmethod
    def processes(pattern, *options):
        return subprocess.run(["pgrep", *options, "--full", pattern], capture_output=True, text=True).stdout.split()

    def run(self):
        while not self.done.wait(0.2):
            pods = call("GET", "Pod", self.namespace, query="?labelSelector=backup.keelson.dev/worker")["items"]
            for pod, pid in itertools.product(pods, self.processes("restic --quiet") if pods else []):
                with contextlib.suppress(OSError):
                    if self.phase in pod["metadata"]["name"] and pod["metadata"]["uid"] in pathlib.Path(f"/proc/{pid}/mountinfo").read_text():
                        return self.kill(self.processes("volume-worker wait", "--ns", pid, "--nslist", "pid"))

    def kill(self, worker):
        self.done.wait(self.delay)
        with self.lock:
            victim = "worker" if self.kills[self.phase, "recorder"] or not self.kills[self.phase, "worker"] else "recorder"
            self.kills[self.phase, victim] += 1
        subprocess.run(["kill", "-9", *(worker if victim == "worker" else self.processes("^/usr/local/bin/keelson backup run"))], capture_output=True)


class Ledger(App):
    """A pod that really runs, and a file in its volume."""

    CLASS = "disks" if DISKS else "local-path"

    def build(self, backs_up=True):
        notes = {"backup.keelson.dev/snapshot": self.random.choice(["true", "false"])} if DISKS else {}
        self.create("PersistentVolumeClaim", {"annotations": notes}, spec={**Disk.CLAIM, "storageClassName": self.CLASS})
        self.create("Deployment", spec={"selector": {"matchLabels": self.labels}, "template": {"metadata": {"labels": self.labels}, "spec": {
            "terminationGracePeriodSeconds": 0, "volumes": [{"name": "data", "persistentVolumeClaim": {"claimName": self.name}}],
            "containers": [{"name": "c", "image": "localhost/hello:1" if DISKS else "host", "command": ["sleep", "9999"],
                            "volumeMounts": [{"name": "data", "mountPath": "/run/data"}]}]}}})
        until("the ledger's pod", lambda: self.get("Deployment").get("status", {}).get("readyReplicas"), pause=0.2)
        self.mistake_write()
        if not backs_up:
            return
        command = [os.environ["KEELSON"], "volume", "backup", self.name, "-n", self.namespace]
        if DISKS:
            with Saboteur(self.namespace, self.random, "backup"):
                if subprocess.run(command, capture_output=True).returncode == 0:
                    return
            until("a backup", lambda: subprocess.run(command, capture_output=True).returncode == 0, pause=2)
        else:
            subprocess.run(command, check=True, stdout=subprocess.DEVNULL)

    @staticmethod
    def file(claim):
        return pathlib.Path(DISKS or os.environ["T"] + "/s1/node/volumes", claim["spec"]["volumeName"], "rows")

    def mistake_write(self):
        self.file(self.get("PersistentVolumeClaim")).write_text(str(self.random.random()))

    def mistake_delete(self):
        self.delete("Deployment")
        self.delete("PersistentVolumeClaim")

    def mistake_recreate(self):
        self.mistake_delete()
        self.build(backs_up=False)


APPS = Settings, Access, Web, Stateful, Canary, Batch, Nightly, Chores, Operated, Disk
